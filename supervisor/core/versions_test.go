package core

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// edited gives a tree one spec after the other.
func edited(t *testing.T, level int, runs ...string) *rig {
	t.Helper()
	spec := func(run string) tree.Spec {
		return tree.Spec{Name: "t", Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy(), Children: []tree.ChildSpec{
			{ID: "a", RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{run}}},
		}}
	}
	r, err := newRig(t, spec(runs[0]))
	if err != nil {
		t.Fatal(err)
	}
	r.level = level
	for i, run := range runs[1:] {
		if _, err := r.step(tree.Edit{Spec: spec(run), By: fmt.Sprint("user", i+2)}); err != nil {
			t.Fatal(err)
		}
	}
	r.refresh() // and restored, it has the same
	return r
}

func numbers(t *Tree) (all []int) {
	for _, v := range t.Versions() {
		all = append(all, v.Number)
	}
	return all
}

// TestVersions: the last ten specs are kept, however often the same one was applied; at level 0 none
// is, nor of a tree that was never edited.
func TestVersions(t *testing.T) {
	var runs []string
	for i := range 13 {
		runs = append(runs, fmt.Sprint("v", i+1), fmt.Sprint("v", i+1))
	}
	r := edited(t, 1, runs...)
	if got := numbers(r.tree); !slices.Equal(got, []int{3, 4, 5, 6, 7, 8, 9, 10, 11, 12}) || r.tree.Version() != 13 {
		t.Errorf("kept are %v, and the present version is %d", got, r.tree.Version())
	}
	if v := r.tree.Versions()[0]; v.Spec.Children[0].Program.Argv[0] != "v3" || v.By != "user7" {
		t.Errorf("version 3 is %+v", v)
	}
	for _, r := range []*rig{edited(t, 0, runs...), edited(t, 1, "v1")} {
		if got := numbers(r.tree); got != nil || strings.Contains(encode(t, r.tree), `"versions"`) || strings.Contains(encode(t, r.tree), `"edits"`) {
			t.Errorf("at level %d kept are %v", r.level, got)
		}
	}
}

// TestVersionsInBytes: together they have at most 4 MiB. One that is larger is not kept, and the
// numbers go on.
func TestVersionsInBytes(t *testing.T) {
	mega := strings.Repeat("x", 1<<20)
	r := edited(t, 1, "a"+mega, "b"+mega, "c"+mega, "d"+mega, "e"+mega)
	if got := numbers(r.tree); !slices.Equal(got, []int{2, 3, 4}) {
		t.Errorf("kept are %v", got)
	}
	half := maxVersionBytes/2 - edited(t, 1, "x", "y").tree.Versions()[0].Size + 1
	if r = edited(t, 1, strings.Repeat("x", half), strings.Repeat("y", half), "c"); len(r.tree.Versions()) != 2 {
		t.Errorf("of two that have just 4 MiB, kept are %v", numbers(r.tree))
	}
	r = edited(t, 1, "a", strings.Repeat(mega, 4), "c", "d")
	if got := numbers(r.tree); !slices.Equal(got, []int{3}) || r.tree.Version() != 4 {
		t.Errorf("kept are %v, and the present version is %d", got, r.tree.Version())
	}
}

// TestRevertIsAVersion checks who is named as having replaced a spec that was reverted.
func TestRevertIsAVersion(t *testing.T) {
	for by, directives := range map[string][]string{"ann": {"revert"}, "auto_revert": {"stopped shop/a", "crash shop/a"}} {
		p := newPlayer(t, "shop update=1:10s:revert\n  a", "start", "settle")
		p.edit("shop update=1:10s:revert\n  a run=v2")
		p.play(directives...)
		versions := p.tree.Versions()
		last := versions[len(versions)-1]
		p.expect("2 [v2] "+by, last.Number, last.Spec.Children[0].Program.Argv, last.By)
	}
}

func TestRollbackHasNoCanaries(t *testing.T) {
	const file = "shop update=1:10s:canary1\n  a run=%s\n  b run=%[1]s"
	for restores, wantApproved := range []bool{false, true} {
		p := newPlayer(t, fmt.Sprintf(file, "v2"), "start", "settle")
		spec := newPlayer(t, fmt.Sprintf(file, "v1")).tree.Spec()
		p.rig.level = admissionLevel
		p.must(tree.Edit{Spec: spec, Restores: restores})
		if got := !p.tree.updates.hasCanaries(p.tree.updates.groups[0]); got != wantApproved {
			t.Errorf("with Restores %d, the update needs no approval: %v", restores, got)
		}
	}
}

func TestDropVersions(t *testing.T) {
	p := newPlayerAt(t, 5, "t\n  a", "boot")
	p.edit("t\n  a run=v2")
	p.edit("t\n  a run=v3")
	before := p.tree.Digest(jsonHasher{p.rig})
	p.expect("[1]", p.tree.DropVersions([]int{1, 3, 9}))
	p.expect("1 2", len(p.tree.Versions()), p.tree.Versions()[0].Number)
	if got := p.tree.Digest(jsonHasher{p.rig}); got == before || got != restore(t, encode(t, p.tree)).Digest(jsonHasher{p.rig}) {
		t.Error("the digest is not that of the remaining revisions")
	}
}

func TestOldestRevisionsAreDroppedBeyondTheSizeLimit(t *testing.T) {
	const half = maxVersionBytes / 2
	for _, c := range []struct{ sizes, want []int }{
		{[]int{half, half}, []int{1, 2}},
		{[]int{half, half + 1}, []int{2}},
		{[]int{1, 1, 1, maxVersionBytes}, []int{4}},
	} {
		tr := new(Tree)
		for i, size := range c.sizes {
			tr.revisions.versions = append(tr.revisions.versions, Version{Number: i + 1, Size: size})
		}
		tr.revisions.dropOldVersions()
		if got := numbers(tr); !slices.Equal(got, c.want) {
			t.Errorf("with the sizes %v, got the revisions %v, want %v", c.sizes, got, c.want)
		}
	}
}
