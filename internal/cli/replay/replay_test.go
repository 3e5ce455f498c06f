package replay

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/test/oldspec"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

const shopFile = `
name: shop
restart_policy: {max_restarts: 3, max_seconds: 60, backoff: {fixed: 0s}}
children:
  - {id: api, run: api}
  - {id: store, run: store}
`

func parse(t *testing.T, text string) tree.Spec {
	t.Helper()
	s, err := oldspec.Parse("tree.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// written makes the data dir of a node whose log has a tree, of which shop/api crashes
// three times. Up to the entry snapshot, if that is not 0, the log is in a snapshot.
func written(t *testing.T, snapshot uint64) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "n1")
	if _, err := node.Init(dir, node.Options{Name: "n1", Bind: "127.0.0.11"}); err != nil {
		t.Fatal(err)
	}
	st, err := raftstore.Open(raftstore.Config{Dir: filepath.Join(dir, "raft")})
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	shop := parse(t, shopFile)
	w := writer{t: t, st: st, m: fsm.New(), snapshot: snapshot}
	w.add(fsm.Command{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "c", Generation: 1}})
	w.add(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: "n1-7f", Name: "n1", Boot: "b", BootSeq: 1}}})
	w.add(fsm.Command{Type: fsm.TypeApplyTree, Tree: &shop, By: "ann"})
	for _, path := range []string{"shop/api", "shop/store"} {
		w.place(path)
	}
	for range 3 {
		w.event("shop/api", tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: 1})
		w.event("shop/api", tree.ChildEvent{Type: tree.EventStarted})
	}
	w.event("shop/store", tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: 2})
	return dir
}

// writer appends to a log what a cluster would, an entry a second.
type writer struct {
	t     *testing.T
	st    *raftstore.Store
	m     *fsm.Machine
	index uint64
	// snapshot is the entry after which one is taken.
	snapshot uint64
}

func (w *writer) add(c fsm.Command) {
	w.t.Helper()
	w.index++
	data, err := fsm.Entry{Time: time.Duration(w.index) * time.Second, Wall: 1000 * int64(w.index), Commands: []fsm.Command{c}}.Encode()
	if err == nil {
		_, err = w.m.Apply(w.index, data)
	}
	if err == nil {
		err = w.st.StoreLogs([]*raft.Log{{Index: w.index, Term: 1, Type: raft.LogCommand, Data: data}})
	}
	if err == nil && w.index == w.snapshot {
		err = w.take()
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

// take puts the state into a snapshot, and takes what led to it out of the log.
func (w *writer) take() error {
	state, err := w.m.Snapshot()
	if err != nil {
		return err
	}
	sink, err := w.st.Snapshots().Create(raft.SnapshotVersionMax, w.index, 1, raft.Configuration{}, 1, nil)
	if err == nil {
		_, err = sink.Write(state)
	}
	if err == nil {
		err = sink.Close()
	}
	if err == nil {
		err = w.st.DeleteRange(1, w.index)
	}
	return err
}

func (w *writer) place(path string) {
	var r tree.Request
	w.m.View(func(v fsm.View) { r, _ = v.Tree("shop").Request(path) })
	w.add(fsm.Command{Type: fsm.TypeAssign, Assign: []tree.Assign{{Path: path, Epoch: r.Epoch, Node: "n1-7f"}}})
	w.event(path, tree.ChildEvent{Type: tree.EventStarted})
}

func (w *writer) event(path string, ev tree.ChildEvent) {
	w.m.View(func(v fsm.View) {
		st, _ := v.Tree("shop").Child(path)
		ev.Path, ev.Epoch = path, st.Epoch
	})
	w.add(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{ev}})
}

// verdicts are those of a child, each with its mark.
func verdicts(r Report, path string) (all []string) {
	for _, l := range r.Lines {
		if l.Path == path {
			all = append(all, string(l.Mark)+string(l.Verdict))
		}
	}
	return all
}

// contents are all files of a folder.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := make(map[string]string)
	err := filepath.Walk(dir, func(path string, fi os.FileInfo, err error) error {
		if err != nil || fi.IsDir() {
			all[path] = "dir"
			return err
		}
		data, err := os.ReadFile(path)
		all[path] = string(data) + fi.ModTime().String()
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestRead(t *testing.T) {
	dir := written(t, 0)
	before := contents(t, dir)
	for _, cfg := range []Config{{Dir: dir}, {Log: filepath.Join(dir, "raft", "raft.db")}} {
		r, err := Read(cfg)
		if err != nil {
			t.Fatal(err)
		}
		want := []string{"start", "place", "up", "restart", "up", "restart", "up", "restart", "up"}
		if got := verdicts(r, "shop/api"); !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
		if slices.ContainsFunc(r.Lines, func(l Line) bool { return strings.Contains(l.Node+l.Sentence, "-7f") }) {
			t.Errorf("a node is not called by its name: %+v", r.Lines)
		}
		if r.Last != 14 || r.Entries != 14 || r.Snapshot != 0 || len(r.Departures) > 0 {
			t.Errorf("%+v", r)
		}
	}
	if !reflect.DeepEqual(contents(t, dir), before) {
		t.Error("the data dir was changed")
	}
}

// TestPolicy: with only two restarts allowed, the third crash makes the tree fail.
func TestPolicy(t *testing.T) {
	dir := written(t, 0)
	same, fewer, slower := parse(t, shopFile), parse(t, strings.ReplaceAll(shopFile, "max_restarts: 3", "max_restarts: 2")), parse(t, strings.ReplaceAll(shopFile, "fixed: 0s", "fixed: 2s"))
	r, err := Read(Config{Dir: dir, Policy: &same})
	if err != nil || len(r.Departures) > 0 || slices.ContainsFunc(r.Lines, func(l Line) bool { return l.Mark != Same }) {
		t.Errorf("with the same policy: %+v, %v", r, err)
	}
	if r, err = Read(Config{Dir: dir, Policy: &fewer}); err != nil {
		t.Fatal(err)
	}
	want := []string{"start", "place", "up", "restart", "up", "restart", "up", "-restart", "+escalate", "?up"}
	if got := verdicts(r, "shop/api"); !slices.Equal(got, want) {
		t.Errorf("with fewer restarts: %v, want %v", got, want)
	}
	if got := verdicts(r, "shop/store"); got[len(got)-1] != "?restart" {
		t.Errorf("its sibling, which would have been stopped: %v", got)
	}
	if !slices.Equal(r.Departures, []Departure{{"shop/api", 12}, {"shop", 12}}) {
		t.Errorf("departures: %+v", r.Departures)
	}
	if r, err = Read(Config{Dir: dir, Policy: &slower}); err != nil || r.Departures[0] != (Departure{"shop/api", 8}) {
		t.Errorf("with a longer wait: %+v, %v", r.Departures, err)
	}
}

// TestAllPolicies: exit rules and auto_shutdown are policies, too. What runs, and where, is
// not, and is listed.
func TestAllPolicies(t *testing.T) {
	dir := written(t, 0)
	for _, tt := range []struct {
		swap []string
		want string // of shop/store
		kept []Kept
	}{
		{[]string{"run: store", "run: store, never_restart_on: [2]"}, "start place up -restart +fail", nil},
		{[]string{"name: shop", "name: shop\nauto_shutdown: any", "run: api", "run: api, restart_type: temporary, significant: true"}, "start place up ?restart", nil},
		{[]string{"run: store", "run: other, nodes: [n1]"}, "start place up restart", []Kept{{"shop/store", []string{"placement", "program"}}}},
		{[]string{"id: store", "id: shed"}, "start place up restart", []Kept{{Path: "shop/store"}, {Path: "shop/shed"}}},
	} {
		other := parse(t, strings.NewReplacer(tt.swap...).Replace(shopFile))
		r, err := Read(Config{Dir: dir, Policy: &other})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(verdicts(r, "shop/store"), " "); got != tt.want || !reflect.DeepEqual(r.Kept, tt.kept) {
			t.Errorf("with %v: %s, want %s; kept %v", tt.swap, got, tt.want, r.Kept)
		}
	}
}

// TestWithPolicies: a nested supervisor that ends with its children in the log, and not in
// the other file, makes a valid tree.
func TestWithPolicies(t *testing.T) {
	const text = "name: shop\nchildren:\n  - id: web\n    supervisor: {auto_shutdown: any}\n    children: [{id: api, run: api, restart_type: temporary, significant: true}]\n"
	was, other := parse(t, text), parse(t, strings.NewReplacer("auto_shutdown: any", "", ", significant: true", "").Replace(text))
	tree, kept := withPolicies(was, other)
	if err := tree.Validate(); err != nil || fsm.Tag(tree) != fsm.Tag(other) || kept != nil {
		t.Errorf("%+v, kept %v, %v", tree, kept, err)
	}
}

// TestSnapshot: what is in a snapshot was decided before; another policy counts from it.
func TestSnapshot(t *testing.T) {
	dir := written(t, 9)
	before := contents(t, dir)
	r, err := Read(Config{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	if got := verdicts(r, "shop/api"); !slices.Equal(got, []string{"restart", "up", "restart", "up"}) || r.Snapshot != 9 || r.Last != 14 || r.Entries != 5 {
		t.Errorf("%v, %+v", got, r)
	}
	fewer := parse(t, strings.ReplaceAll(shopFile, "max_restarts: 3", "max_restarts: 2"))
	if r, err = Read(Config{Dir: dir, Policy: &fewer}); err != nil {
		t.Fatal(err)
	}
	if got := verdicts(r, "shop/api"); !slices.Equal(got, []string{"restart", "up", "-restart", "+escalate", "?up"}) {
		t.Errorf("with fewer restarts: %v", got)
	}
	if !reflect.DeepEqual(contents(t, dir), before) {
		t.Error("the data dir was changed")
	}
}

func TestRefused(t *testing.T) {
	dir := written(t, 0)
	fresh := filepath.Join(t.TempDir(), "fresh")
	if _, err := node.Init(fresh, node.Options{Name: "n9"}); err != nil {
		t.Fatal(err)
	}
	other := parse(t, strings.ReplaceAll(shopFile, "name: shop", "name: shed"))
	for want, cfg := range map[string]Config{
		"as a data dir":              {Dir: t.TempDir()},
		"no raft log":                {Dir: fresh},
		"must be named raft.db":      {Log: filepath.Join(dir, "node.json")},
		`no tree "shed"; at the end`: {Dir: dir, Policy: &other},
	} {
		if _, err := Read(cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	running, err := raftstore.Open(raftstore.Config{Dir: filepath.Join(dir, "raft")})
	if err != nil {
		t.Fatal(err)
	}
	defer running.Close()
	if _, err := Read(Config{Dir: dir}); err == nil || !strings.Contains(err.Error(), "is in use by another process; stop its node first") {
		t.Errorf("a store in use: %v", err)
	}
}
