package agent

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/test/keepertest"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// folderTable records the Specs of processes, and the updates of their folders.
type folderTable struct {
	*notes
	specs   []runner.Spec
	updates []*claim.Folders
}

func (t *folderTable) Start(l Launch) error {
	t.specs = append(t.specs, runnerSpecOf(l))
	return nil
}

func (t *folderTable) UpdateFolders(_ tree.Ref, f *claim.Folders) { t.updates = append(t.updates, f) }

func foldersForTest(treeName, instance string, p *tree.Program) *claim.Folders {
	f := &claim.Folders{Files: "/files/" + treeName}
	for _, v := range p.Volumes {
		name := v.FullName(treeName, instance)
		f.Volumes = append(f.Volumes, claim.Volume{Name: name, Path: "/volumes/" + name, Generation: v.Generation, Opened: v.Opened})
	}
	return f
}

func TestProcessGetsItsFolders(t *testing.T) {
	for _, tt := range []struct {
		expandEnv    bool
		dir, wantDir string
	}{{false, "", "/files/shop"}, {true, "web/static", "/files/shop/web/static"}, {true, "/srv", "/srv"}} {
		a, n := still(t)
		table := &folderTable{notes: n}
		a.cfg.Runner, a.cfg.Folders = table, foldersForTest
		program := tree.Program{
			Argv: []string{"./api", "$(FILES)/conf", "$(VOLUME_MY_DATA)"}, Dir: tt.dir, ExpandEnv: tt.expandEnv, Writes: &tree.Only{List: []string{"/tmp"}},
			Files: []tree.Files{{Digest: "d"}}, Volumes: []tree.Volume{{Name: "my-data", Generation: 3, Opened: 4}},
		}
		order := tree.Order{Path: "shop/api/2", Epoch: 7, Action: tree.Run, Instance: "2", Program: &program}
		a.applyOrders(&link.Down{Full: true, Orders: []link.Order{{Order: order}}}, logPosition{1, 1})
		a.reconcile()
		const data = "/volumes/shop/my-data/2"
		forExec, err := a.buildRunningSpec(order.Ref)
		if len(table.specs) != 1 || err != nil {
			t.Fatalf("%d starts; for exec: %v", len(table.specs), err)
		}
		for _, s := range []runner.Spec{table.specs[0], forExec} {
			hasVariables := slices.Contains(s.Env, "FILES=/files/shop") && slices.Contains(s.Env, "VOLUME_MY_DATA="+data)
			if s.Dir != tt.wantDir || !hasVariables || !slices.Equal(s.Argv, []string{"./api", "/files/shop/conf", data}) ||
				!slices.Equal(s.Writes.List, []string{"/tmp", data}) || s.Folders.Volumes[0].Opened != 4 {
				t.Errorf("%+v: got %+v", tt, s)
			}
		}
		if len(program.Writes.List) != 1 {
			t.Errorf("the order was changed: %v", program.Writes.List)
		}

		reopened := program
		reopened.Volumes = []tree.Volume{{Name: "my-data", Generation: 3, Opened: 9}}
		order.Program = &reopened
		a.applyOrders(&link.Down{Orders: []link.Order{{Order: order}}}, logPosition{1, 2})
		if last := table.updates[len(table.updates)-1]; last.Volumes[0].Opened != 9 {
			t.Errorf("the waiting start got %+v", last)
		}
	}
}

func TestCheckProgram(t *testing.T) {
	dir := t.TempDir()
	_, conns := keepertest.Start(t, dir, 1, keepertest.Options{})
	k, err := runner.Attach(conns[0])
	if err != nil {
		t.Fatal(err)
	}
	defer k.Close()
	r, err := runner.New(runner.Config{Dir: dir, Keeper: k})
	if err != nil {
		t.Fatal(err)
	}
	shipped, sh := []tree.Files{{Digest: "d"}}, []string{"sh"}
	for _, tt := range []struct {
		p    tree.Program
		want string
	}{
		{tree.Program{Argv: sh}, ""},
		{tree.Program{Argv: []string{"./api"}, Files: shipped, Dir: "web", EnvFile: "api.env"}, ""},
		{tree.Program{Argv: []string{"$(VOLUME_BIN)/api"}}, ""},
		{tree.Program{Argv: []string{"api"}, Files: shipped, Env: map[string]string{"PATH": "$(FILES)/bin"}}, ""},
		{tree.Program{Argv: []string{"api"}, Files: shipped, EnvFile: "path.env"}, ""},
		{tree.Program{Argv: []string{"no-such-program"}, Files: shipped}, "not found in PATH"},
		{tree.Program{Argv: []string{"./api"}, Files: shipped, Dir: dir}, "there is no file"},
		{tree.Program{Argv: sh, Dir: "/no/such/dir"}, "does not exist"},
		{tree.Program{Argv: sh, User: "no-such-user"}, "does not exist"},
		{tree.Program{Argv: sh, Files: shipped, EnvFile: "/no/such.env"}, "/no/such.env"},
		{tree.Program{Argv: sh, Writes: &tree.Only{List: []string{"/no/such/dir"}}}, "writes: there is no file"},
		{tree.Program{Argv: sh, BeforeStart: []tree.Hook{{Argv: []string{"/no/such/hook"}}}}, "/no/such/hook"},
	} {
		err := CheckProgram(r, &tt.p, foldersForTest("shop", "", &tt.p))
		if (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%q: got %v, want %q", tt.p.Argv, err, tt.want)
		}
	}
	if err := CheckProgram(r, &tree.Program{Argv: sh}, &claim.Folders{Unfit: "other architecture"}); err == nil {
		t.Error("a program without files for this node was accepted")
	}
}

func TestStartOnSharedVolumeWaitsForRunWithoutOrder(t *testing.T) {
	a, n := still(t)
	table := &folderTable{notes: n}
	a.cfg.Runner, a.cfg.Folders = table, foldersForTest
	program := &tree.Program{Argv: []string{"db"}, Volumes: []tree.Volume{{Name: "data", Shared: true}}}
	old, renamed := tree.Ref{Path: "shop/db", Epoch: 7}, tree.Ref{Path: "shop/sql", Epoch: 8}
	for _, ref := range []tree.Ref{old, renamed} {
		order := link.Order{Ref: ref, Action: tree.Run, Program: program}
		a.applyOrders(&link.Down{Full: true, Orders: []link.Order{order}}, logPosition{1, 1})
		a.reconcile()
	}
	if len(table.specs) != 1 {
		t.Fatalf("%d processes use the volume", len(table.specs))
	}
	e := a.table.children[old.Path]
	a.endLife(e, e.findLife(old.Epoch), tree.ChildEvent{Path: old.Path, Epoch: old.Epoch, Type: tree.EventExited})
	a.reconcile()
	if len(table.specs) != 2 {
		t.Error("the successor has not started after the exit")
	}
}

func TestSharedVolumeLearnsTheUsesOfItsTree(t *testing.T) {
	p := &tree.Program{Files: []tree.Files{{Digest: "d"}}, Volumes: []tree.Volume{{Name: "media", Path: "m", Shared: true}}}
	ofOther := tree.VolumeUse{Volume: "media", Content: "other"}
	a, _ := still(t)
	a.cfg.Folders = foldersForTest
	shared := &tree.VolumeUses{List: []tree.VolumeUse{ofOther, {Volume: "db", Content: "other"}}}
	if got := a.foldersOf("shop/web", "", p, shared).Volumes[0].AllUses; !slices.Equal(got, []tree.VolumeUse{ofOther}) {
		t.Errorf("the volume has the uses %+v", got)
	}
}
