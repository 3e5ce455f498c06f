package api_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
)

// changeVolume commits a change. A change without volumes is about the oldest transfer.
func (w *world) changeVolume(c fsm.VolumeChange) {
	w.t.Helper()
	if len(c.Volumes) == 0 {
		w.nodes[0].machine.View(func(v fsm.View) { c.Transfer = v.Transfers()[0].Generation })
	}
	w.must(fsm.Command{Type: fsm.TypeVolume, Volume: &c})
}

func (w *world) addVolume(name, node string) {
	w.t.Helper()
	w.changeVolume(fsm.VolumeChange{Op: fsm.VolumeImport, Volumes: []string{name}, Node: node})
	w.changeVolume(fsm.VolumeChange{Op: fsm.VolumeCommit})
}

func wantWords(t *testing.T, text string, words ...string) {
	t.Helper()
	for _, word := range words {
		if !strings.Contains(text, word) {
			t.Errorf("%q is missing in %q", word, text)
		}
	}
}

func TestVolumeIsListedThroughAFailedMove(t *testing.T) {
	w := newWorld(t, 2)
	c, ctx := w.nodes[1].client(t), t.Context()
	w.addVolume("t/data", "n1")
	w.addVolume("t/old", "n2")
	must(c.Apply(ctx, "t", "name: t\nchildren: [{id: db, run: x, volumes: [data], ports: {sql: {at: 5432, hold: 7s}}}]\n", "ann"))(t)
	w.start("t/db", w.nodes[0], 42)
	all := must(c.Volumes(ctx))(t)
	if len(all) != 2 || all[0].User != "t/db" || all[0].Node != "n1" || all[0].Status != "ready" || all[1].User != "" {
		t.Fatalf("%+v", all)
	}
	if leaving := must(c.Leaving(ctx, "n1"))(t); len(leaving) != 1 || leaving[0] != (apitype.Leaving{Path: "t/db", HasVolumes: true}) {
		t.Errorf("%+v", leaving)
	}
	wantWords(t, must(c.Verb(ctx, "move", "t/db", "n2"))(t).Message, "the data in the volume t/data is being copied")
	wantWords(t, must(c.Verb(ctx, "move", "t/db", "n1"))(t).Message, "is cancelled; the data stays on n1")
	must(c.Verb(ctx, "move", "t/db", "n2"))(t)
	w.changeVolume(fsm.VolumeChange{Op: fsm.VolumeTarget, Node: w.nodes[1].self.ID})
	v := must(c.Volumes(ctx))(t)[0]
	if v.Status != "moving" || v.Transfer.To != "n2" || v.Transfer.Phase != "copying" || v.Transfer.Hold.Seconds() != 7 {
		t.Errorf("%+v, %+v", v, v.Transfer)
	}
	w.changeVolume(fsm.VolumeChange{Op: fsm.VolumeAbort, Why: "no space"})
	if v := must(c.Volumes(ctx))(t)[0]; v.Status != "ready" || v.Failure == nil || v.Failure.Why != "no space" || v.Failure.To != "n2" {
		t.Errorf("%+v", v)
	}
	w.must(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: w.nodes[0].self.ID, On: true}})
	if v := must(c.Volumes(ctx))(t)[0]; !v.AwaitsRetry {
		t.Errorf("on a drained node: %+v", v)
	}
	_, err := c.RemoveVolume(ctx, "t/data")
	wantCode(t, err, apitype.CodeRefused, "stop it first")
	must(c.RemoveVolume(ctx, "t/old"))(t)
	_, err = c.RemoveVolume(ctx, "t/old")
	wantCode(t, err, apitype.CodeNotFound, "there is no volume")
}

func TestWhyExplainsAWaitForAVolume(t *testing.T) {
	w := newWorld(t, 2)
	c, ctx := w.nodes[0].client(t), t.Context()
	w.changeVolume(fsm.VolumeChange{Op: fsm.VolumeImport, Volumes: []string{"t/data"}, Node: "n2"})
	must(c.Apply(ctx, "t", "name: t\nchildren: [{id: db, run: x, volumes: [data]}, {id: q, run: x, volumes: [spool]}]\n", "ann"))(t)
	w.assign("t/q", w.nodes[0])
	for path, want := range map[string]string{"t/db": "its volume t/data is being imported", "t/q": "its volume t/spool is being created"} {
		if y := must(c.Why(ctx, path))(t); y.Waiting == nil || y.Waiting.Why != want || y.Child.Nowhere {
			t.Errorf("%s: %+v, %+v", path, y.Child, y.Waiting)
		}
	}
}

func TestAnswersSayWhatHappensToData(t *testing.T) {
	w := newWorld(t, 2)
	c, ctx := w.nodes[0].client(t), t.Context()
	const file = "name: t\nchildren: [{id: q, run: x, replicas: 2, volumes: [data], backup: {schedule: manual}}]\n"
	w.addVolume("t/data", "n1")
	wantWords(t, must(c.Apply(ctx, "t", file, "ann"))(t).Message, "the volume t/data/2 will be created empty")
	w.addVolume("t/data/2", "n2")
	if notes := must(c.Plan(ctx, file))(t).Notes; len(notes) > 0 {
		t.Errorf("the same file has notes: %q", notes)
	}
	mistyped := strings.Join(must(c.Plan(ctx, strings.Replace(file, "data", "dtaa", 1)))(t).Notes, "\n")
	wantWords(t, mistyped, "the volumes t/dtaa and t/dtaa/2 will be created empty", "warning: no child will use the volumes t/data and t/data/2")
	wantWords(t, must(c.Scale(ctx, "t/q", 1))(t).Message, "the data in the volume t/data/2 is kept; `selfware-node volumes remove t/data/2` deletes it")
	must(c.Apply(ctx, "t", strings.Replace(file, "run: x", "run: y", 1), "ann"))(t)
	wantWords(t, must(c.Rollout(ctx, "revert", "t"))(t).Message, "is not rolled back")
	wantWords(t, must(c.Delete(ctx, "t"))(t).Message, "the data in the volumes t/data and t/data/2 is kept")
	if all := must(c.Volumes(ctx))(t); len(all) != 2 {
		t.Errorf("%+v", all)
	}
}

func TestNotesAboutSharedVolumes(t *testing.T) {
	w := newWorld(t, 2)
	c, ctx := w.nodes[0].client(t), t.Context()
	file := func(keys string) string {
		return "name: t\nchildren: [{id: web, run: x, replicas: 2, ports: {http: 80}, volumes: {html: {shared: true}}}, {id: cron, run: x, " + keys + "}]\n"
	}
	plan := func(keys string) string { return strings.Join(must(c.Plan(ctx, file(keys)))(t).Notes, "\n") }
	const sharing = "volumes: {html: {shared: true}, logs: {}}"
	if notes := plan(sharing); strings.Contains(notes, "warning") || !strings.Contains(notes, "the volumes t/html and t/logs will be created empty") {
		t.Errorf("the notes are %q", notes)
	}
	w.addVolume("t/html", "n1")
	w.addVolume("t/logs", "n2")
	wantWords(t, plan(sharing), "warning: t/cron cannot start while t/html is on n1 and t/logs is on n2")
	must(c.Apply(ctx, "t", file(sharing), "ann"))(t)
	if html := must(c.Volumes(ctx))(t)[0]; strings.Join(html.SharedBy(), " ") != "t/cron t/web" {
		t.Errorf("%+v", html)
	}
	wantWords(t, plan("each_node: true, volumes: logs"), "t/logs/NODE will be created empty", "warning: no child will use the volume t/logs")
	wantWords(t, must(c.Verb(ctx, "move", "t/web", "n1"))(t).Message, "take t/cron along", "the volume t/logs is being copied")
}

func TestWarningAboutSeparateDataBehindOneAddress(t *testing.T) {
	c, ctx := newWorld(t, 2).nodes[0].client(t), t.Context()
	file := func(keys string) string { return "name: t\nchildren: [{id: db, run: x, " + keys + "}]\n" }
	check := func(change, answer string, want bool) {
		t.Helper()
		if strings.Contains(answer, "instances of t/db has its own data") != want {
			t.Errorf("%s: want a warning: %v, got %q", change, want, answer)
		}
	}
	const database = "volumes: [data], ports: {sql: 5432}"
	check("one instance", must(c.Apply(ctx, "t", file(database), "ann"))(t).Message, false)
	for keys, want := range map[string]bool{
		"replicas: 2, " + database:                                           true,
		"replicas: 1, " + database:                                           false,
		"each_node: true, " + database:                                       false,
		"replicas: 2, volumes: [data]":                                       false,
		"replicas: 2, ports: {sql: 5432}":                                    false,
		"replicas: 2, volumes: [data], ports: {sql: {at: 5432, each: true}}": false,
	} {
		check(keys, strings.Join(must(c.Plan(ctx, file(keys)))(t).Notes, "\n"), want)
	}
	check("two instances", must(c.Apply(ctx, "t", file("replicas: 2, "+database), "ann"))(t).Message, true)
	check("scale up", must(c.Scale(ctx, "t/db", 3))(t).Message, true)
	check("another change", must(c.Apply(ctx, "t", file("replicas: 2, env: {A: b}, "+database), "ann"))(t).Message, false)
	check("scale down", must(c.Scale(ctx, "t/db", 2))(t).Message, false)
}

func TestRestoreNamesTheVolumesOfAnotherCluster(t *testing.T) {
	other := &world{t: t}
	other.join(9, nil)
	other.must(fsm.Command{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "other", Generation: 1}})
	other.must(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	other.must(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: other.nodes[0].self}})
	other.addVolume("t/data", "n9")
	backup := apitype.SealSnapshot(must(other.nodes[0].machine.Snapshot())(t))
	c := newWorld(t, 2).nodes[0].client(t)
	done := must(c.RestoreSnapshot(t.Context(), bytes.NewReader(backup)))(t)
	wantWords(t, done.Message, "does not contain the data in the volume t/data", "volumes import t/data FILE --replace")
	if all := must(c.Volumes(t.Context()))(t); len(all) != 1 || all[0].Status != "unavailable" {
		t.Errorf("%+v", all)
	}
}

func TestDefaultNodeOfAnImport(t *testing.T) {
	w := newWorld(t, 2)
	w.addVolume("t/data", "n1")
	w.addVolume("u/data", "n2")
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, "name: v\nchildren: [{id: db, run: x, volumes: [data], needs: {rack: '2'}}]\n")})
	for name, want := range map[string]int{"t/data": 0, "t/wal": 0, "u/data": 1, "u/wal": 1, "v/data": 1, "t/spool/n2": 1} {
		w.nodes[0].machine.View(func(v fsm.View) {
			if node, why := decide.NodeForImport(v, name); node != w.nodes[want].self.ID {
				t.Errorf("%s goes to %q: %s", name, node, why)
			}
		})
	}
}

func TestVolumesOfOtherTreesAreOutOfReach(t *testing.T) {
	w, ask := twoTrees(t, access.Grant{Role: access.Admin, As: "shop"})
	w.addVolume("shop/data", "n1")
	w.addVolume("secret/data", "n1")
	if code, body := ask("GET", "/v1/volumes", ""); code != 200 || strings.Contains(body, "secret") || !strings.Contains(body, "shop/data") {
		t.Errorf("%d %s", code, body)
	}
	for _, method := range []string{"GET", "PUT", "DELETE"} {
		if code, body := ask(method, "/v1/volumes/secret%2Fdata", ""); code != 403 {
			t.Errorf("%s: %d %s", method, code, body)
		}
	}
	if code, body := ask("DELETE", "/v1/volumes/shop/data", ""); code != 200 {
		t.Errorf("%d %s", code, body)
	}
}
