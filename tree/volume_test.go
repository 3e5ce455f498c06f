package tree

import (
	"fmt"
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

func TestValidateSharedVolumes(t *testing.T) {
	const unshared = "each listing must be shared"
	inImage := func(c *ChildSpec, volumes ...Volume) {
		c.Program.Container, c.Program.Volumes = &Container{Image: "app"}, volumes
	}
	at := func(path, subfolder string) Volume {
		return Volume{Name: "data", Shared: true, Path: path, Subfolder: subfolder}
	}
	for name, c := range map[string]struct {
		want   string
		change func(a, b *ChildSpec)
	}{
		"two workers":           {"", func(_, _ *ChildSpec) {}},
		"twice in an image":     {"", func(a, _ *ChildSpec) { inImage(a, at("/a", ""), at("/b", "sub")) }},
		"twice without":         {unshared, func(a, _ *ChildSpec) { a.Program.Volumes = []Volume{at("", ""), at("", "")} }},
		"first is not shared":   {unshared, func(a, _ *ChildSpec) { a.Program.Volumes[0].Shared = false }},
		"second is not shared":  {unshared, func(_, b *ChildSpec) { b.Program.Volumes[0].Shared = false }},
		"other spelling":        {unshared, func(_, b *ChildSpec) { b.Program.Volumes[0].Name = "DATA" }},
		"each_node":             {"run on one node", func(a, _ *ChildSpec) { a.EachNode = true }},
		"strict spread":         {"run on one node", func(a, _ *ChildSpec) { a.Replicas, a.Placement.Instances = 2, ApartStrictly }},
		"subfolder outside":     {"cannot be a subfolder", func(a, _ *ChildSpec) { inImage(a, at("/a", "../x")) }},
		"subfolder of no image": {"only in a worker with an image", func(a, _ *ChildSpec) { a.Program.Volumes[0].Subfolder = "x" }},
		"read_only of no image": {"only in a worker with an image", func(a, _ *ChildSpec) { a.Program.Volumes[0].ReadOnly = true }},
		"opened":                {"not a valid name", func(a, _ *ChildSpec) { a.Program.Volumes[0].Opened = 1 }},
		"mark":                  {"not a valid name", func(a, _ *ChildSpec) { a.Program.Volumes[0].Mark = 1 }},
	} {
		t.Run(name, func(t *testing.T) {
			a, b := volumeUser("a", nil, "data"), volumeUser("b", nil, "data")
			c.change(&a, &b)
			checkSpec(t, nestedSpec(a, b), c.want)
		})
	}
}

func TestSharedVolumeHasOneNameAndOneVariable(t *testing.T) {
	p := volumeUser("a", nil, "data", "logs", "data").Program
	if name, variables := p.Volumes[0].FullName("shop", "2"), strings.Join(p.Variables(), " "); name != "shop/data" || variables != "VOLUME_DATA VOLUME_LOGS" {
		t.Errorf("the name is %s, and the variables are %s", name, variables)
	}
}

func TestValidatePathsInFiles(t *testing.T) {
	const badPath = "cannot be the path of a volume or a scratch folder"
	var most []string
	for i := range MaxMounts {
		most = append(most, fmt.Sprint("tmp", i))
	}
	for _, c := range []struct {
		scratch      []string
		volume, want string
	}{
		{[]string{"tmp", "data2"}, "data", ""},
		{most, "", ""},
		{append(most, "more"), "", "at most 64 scratch folders"},
		{[]string{""}, "", badPath},
		{[]string{"/tmp"}, "", badPath},
		{nil, "../data", badPath},
		{[]string{"data"}, "data", badPath},
		{[]string{"data"}, "data/a", badPath},
		{[]string{"data/a"}, "data", badPath},
	} {
		checkWorker(t, c.want, func(w *ChildSpec) {
			w.Program.Files, w.Program.Scratch, w.Program.Volumes = []Files{{Path: "x"}}, c.scratch, []Volume{{Name: "data", Path: c.volume}}
		})
	}
	checkWorker(t, "with files can have scratch folders", func(w *ChildSpec) { w.Program.Scratch = []string{"tmp"} })
	checkWorker(t, "scratch is for processes", func(w *ChildSpec) { w.Program = &Program{Func: "f", Scratch: []string{"tmp"}} })
}

func TestVolumeInsideFilesNeedsLevel3(t *testing.T) {
	p := Program{Volumes: []Volume{{Name: "data", Path: "data"}}}
	if need := p.NeedsLevel(); need.Level != 3 {
		t.Errorf("without an image it needs %+v", need)
	}
	p.Container = new(Container)
	if need := p.NeedsLevel(); need.Level != 0 {
		t.Errorf("with an image it needs %+v", need)
	}
}
