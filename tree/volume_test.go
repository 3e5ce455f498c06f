package tree

import (
	"strings"
	"testing"
)

func TestVolumeNames(t *testing.T) {
	v := Volume{Name: "pg-data"}
	for instance, want := range map[string]string{"": "shop/pg-data", "1": "shop/pg-data", "2": "shop/pg-data/2", "n1": "shop/pg-data/n1"} {
		if got := v.FullName("shop", instance); got != want || !ValidVolumeName(got) {
			t.Errorf("instance %q has the volume %q (valid: %v), want %q", instance, got, ValidVolumeName(got), want)
		}
	}
	if got := v.Variable(); got != "VOLUME_PG_DATA" {
		t.Errorf("the variable is %s", got)
	}
	for _, name := range []string{"", "shop", "shop/", "/pg", "../pg", "shop/..", "shop/pg/..", "shop/pg/1", "shop/pg/2/3", "shop/p@g"} {
		if ValidVolumeName(name) {
			t.Errorf("%q counts as the name of a volume", name)
		}
	}
}

func TestValidateFilesAndVolumes(t *testing.T) {
	digest := "sha256:" + strings.Repeat("a", 64)
	for _, c := range []struct {
		want   string
		change func(db, api *ChildSpec)
	}{
		{"", func(_, api *ChildSpec) {
			api.Program.Files = []Files{{Arch: "amd64", Digest: digest}, {Arch: "arm64", Path: "x"}}
		}},
		{"", func(_, api *ChildSpec) { api.Program.Files, api.MoveAfter = []Files{{URL: "x"}}, 3 }},
		{"", func(db, _ *ChildSpec) { db.Exits = new(ExitRules) }},
		{"valid digest", func(_, api *ChildSpec) { api.Program.Files = []Files{{}} }},
		{"valid digest", func(_, api *ChildSpec) { api.Program.Files = []Files{{Digest: digest + "a"}} }},
		{"valid digest", func(_, api *ChildSpec) { api.Program.Files = []Files{{Digest: digest[7:]}} }},
		{"valid digest", func(_, api *ChildSpec) { api.Program.Files = []Files{{Digest: digest[:40] + "/" + digest[41:]}} }},
		{"one folder for each", func(_, api *ChildSpec) { api.Program.Files = []Files{{Path: "x"}, {Arch: "arm64", Path: "x"}} }},
		{"one folder for each", func(_, api *ChildSpec) {
			api.Program.Files = []Files{{Arch: "arm64", Path: "x"}, {Arch: "arm64", Path: "y"}}
		}},
		{"only one user", func(_, api *ChildSpec) { api.Program.Volumes = []Volume{{Name: "PG"}} }},
		{"not a valid name", func(db, _ *ChildSpec) { db.Program.Volumes[0].Name = "a/b" }},
		{"not a valid name", func(db, _ *ChildSpec) { db.Program.Volumes[0].Generation = 1 }},
		{"only move and drain", func(db, _ *ChildSpec) { db.MoveAfter = 1 }},
		{"only move and drain", func(db, _ *ChildSpec) { db.Replicas, db.Rebalance = 2, true }},
		{"only move and drain", func(db, _ *ChildSpec) { db.Exits = &ExitRules{MoveOn: []Exit{"3"}} }},
		{"volumes", func(db, _ *ChildSpec) {
			db.Replicas, db.Update = 2, &UpdatePolicy{Parallel: 1, Deadline: DefaultUpdateTime, Order: StartFirst}
		}},
		{"volumes", func(db, _ *ChildSpec) { db.Program.Argv, db.Program.Func = nil, "f" }},
		{"files", func(_, api *ChildSpec) { api.Program = &Program{Func: "f", Files: []Files{{Path: "x"}}} }},
	} {
		db := ChildSpec{ID: "db", RestartType: Permanent, Program: &Program{Argv: []string{"x"}, Volumes: []Volume{{Name: "pg"}}}}
		api := ChildSpec{ID: "api", RestartType: Permanent, Program: &Program{Argv: []string{"x"}}}
		c.change(&db, &api)
		web := ChildSpec{ID: "web", RestartType: Permanent, Children: []ChildSpec{api}}
		web.Supervisor = &SupervisorSpec{Strategy: OneForOne, RestartPolicy: DefaultRestartPolicy()}
		err := Spec{Name: "shop", Strategy: OneForOne, RestartPolicy: DefaultRestartPolicy(), Children: []ChildSpec{db, web}}.Validate()
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v and %+v: got the error %v, want %q", db.Program, api.Program, err, c.want)
		}
	}
}

func TestFilesOfProgram(t *testing.T) {
	p := Program{Argv: []string{"x"}, Files: []Files{{Arch: "amd64", Digest: "a"}, {Arch: "arm64", Digest: "b"}}, Volumes: []Volume{{Name: "pg"}}}
	for arch, want := range map[string]string{"amd64": "a", "arm64": "b", "riscv64": ""} {
		if got, found := FilesFor(p.Files, arch); got.Digest != want || found != (want != "") {
			t.Errorf("%s gets %+v, want the digest %q", arch, got, want)
		}
	}
	if _, found := FilesFor([]Files{{Digest: "c"}}, "riscv64"); !found {
		t.Error("a folder without an architecture is not for all")
	}
	if got := p.Prerequisites().Files; got != "amd64 a\narm64 b" {
		t.Errorf("the prerequisite is %q", got)
	}
	if got := strings.Join(p.Variables(), " "); got != "FILES VOLUME_PG" {
		t.Errorf("the variables are %s", got)
	}
}
