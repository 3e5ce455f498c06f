package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
)

// changeMirror commits a change of the mirror of t/data, with the numbers of its current record.
func (w *world) changeMirror(op record.Op, node int, why string) {
	w.t.Helper()
	c := record.Change{Op: op, Volume: "t/data", Node: w.nodes[node].self.ID, Why: why}
	w.nodes[0].machine.View(func(v fsm.View) {
		if volume, _ := v.Volume(c.Volume); volume.Mirror != nil {
			c.ID, c.Epoch, c.Version, c.Number = volume.Mirror.ID, volume.Mirror.Epoch, volume.Mirror.Version, volume.Mirror.ID
		}
	})
	w.must(fsm.Command{Type: fsm.TypeMirror, Mirror: &c})
}

// worldWithMirrorHosts has the plain volume t/data on n1.
func worldWithMirrorHosts(t *testing.T) *world {
	w := newWorld(t, 2)
	for _, n := range w.nodes {
		w.must(fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Register, Node: n.self.ID, Host: &record.Host{Node: n.self.ID, Key: "k"}}})
	}
	w.addVolume("t/data", "n1")
	return w
}

func treeWithMirror(key string) string {
	return "name: t\nchildren: [{id: db, run: x, volumes: {data: {shared: true}}" + key + "}, {id: cron, run: x, volumes: {data: {shared: true}}}]\n"
}

func TestAnswersAboutAMirror(t *testing.T) {
	w := worldWithMirrorHosts(t)
	c, ctx := w.nodes[0].client(t), t.Context()
	plan := func(key string) string { return strings.Join(must(c.Plan(ctx, treeWithMirror(key)))(t).Notes, "\n") }
	wantWords(t, must(c.Apply(ctx, "t", treeWithMirror(", mirror: 2GiB"), "ann"))(t).Message, "the volume t/data will be mirrored")
	w.changeMirror(record.Convert, 0, "")
	w.changeMirror(record.Converted, 0, "")
	w.changeMirror(record.Assign, 1, "")
	w.changeMirror(record.Add, 0, "")
	wantWords(t, plan(", mirror: 1GiB"), "ignored for the volume t/data, because a mirror never shrinks")
	wantWords(t, plan(""), "the volume t/data will no longer be mirrored")
	wantWords(t, plan(", mirror: 129GiB, backup: {schedule: manual}"), "its backups will fail once a volume has more than 128")
	if notes := plan(", mirror: 3GiB"); strings.Contains(notes, "mirror") {
		t.Errorf("a larger size has the notes %q", notes)
	}
	if x := must(c.Explain(ctx, "t/db"))(t).Children[0]; !x.Exclusive || !strings.HasPrefix(x.Note, "mirrored") {
		t.Errorf("explain has %+v", x)
	}
	if all := must(c.Why(ctx, "t/db"))(t).Mirrors; len(all) != 1 || all[0].Mirror.State != "protected" || all[0].Mirror.FailedOverFrom != "" {
		t.Errorf("before the failover, why has %+v", all)
	}

	w.changeMirror(record.Yield, 0, "")
	w.changeMirror(record.Offer, 1, "")
	if v := must(c.Why(ctx, "t/db"))(t).Mirrors[0]; v.Node != "n2" || v.Mirror.State != "catching_up" || v.Mirror.FailedOverFrom != "n1" {
		t.Errorf("after the failover, why has %+v and %+v", v, v.Mirror)
	}
	wantWords(t, must(c.Verb(ctx, "move", "t/db", "n1"))(t).Message, "take t/cron along", "until the target has a current copy of the volume t/data")
}

func TestFailedConversionIsReportedUntilTheSizeChanges(t *testing.T) {
	w := worldWithMirrorHosts(t)
	c, ctx := w.nodes[0].client(t), t.Context()
	must(c.Apply(ctx, "t", treeWithMirror(", mirror: 2GiB"), "ann"))(t)
	w.changeMirror(record.Convert, 0, "")
	w.changeMirror(record.Converted, 0, "no space")
	if m := must(c.Volumes(ctx))(t)[0].Mirror; m.ConversionError != "no space" {
		t.Errorf("got %+v", m)
	}
	must(c.Apply(ctx, "t", treeWithMirror(", mirror: 1GiB"), "ann"))(t)
	if m := must(c.Volumes(ctx))(t)[0].Mirror; m.ConversionError != "" {
		t.Errorf("with another size, got %+v", m)
	}
}

func TestLeaveNamesTheImagesThatStay(t *testing.T) {
	w := worldWithMirrorHosts(t)
	c, ctx := w.nodes[0].client(t), t.Context()
	must(c.Apply(ctx, "t", treeWithMirror(", mirror: 2GiB"), "ann"))(t)
	w.changeMirror(record.Convert, 0, "")
	w.changeMirror(record.Converted, 0, "")
	w.changeMirror(record.Assign, 1, "")
	wantWords(t, must(c.Leave(ctx, "n2"))(t).Message, "stay in its store", "t/data (mirrors/")
}
