package main

import (
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"testing"
	"time"
)

const sample = "internal/test/mutation/testdata/sample"

// fatesOfSample are all mutants of the sample. What hangs on a seeded bug, or only puts
// something into words, has none.
var fatesOfSample = map[string]fate{
	"Sum, negated: if «len(list) == 0» {":                failed,
	"Sum, off by 1: if len(list) == «0» {":               failed,
	"Sum, dropped: if len(list) == 0 { «return 0, \"\"»": survived, // the rest says the same
	"Sum, off by 1: return «0», \"\"":                    failed,
	"Sum, off by 1: i := «0»":                            failed,
	"Sum, negated: for «i < len(list)» {":                failed,
	"Sum, equal: for «i < len(list)» {":                  panicked,
	"Sum, dropped: «sum += list[i]»":                     failed,
	"Sum, dropped: «i++»":                                hung,
	"Unused, dropped: «n += 2»":                          unreached,
	"Unused, off by 1: n += «2»":                         unreached,
}

// TestFates: mutants are caught by a failure, a panic and the lack of an end, and what
// makes no difference survives.
func TestFates(t *testing.T) {
	t.Chdir("../../..")
	dir := t.TempDir()
	mutants, overlay, err := instrument([]string{sample}, dir)
	if err != nil {
		t.Fatal(err)
	}
	l, err := newLab([]string{sample}, dir, overlay)
	if err != nil {
		t.Fatal(err)
	}
	if err := l.survey(1); err != nil {
		t.Fatal(err)
	}
	got := make(map[string]fate)
	for _, m := range mutants {
		got[m.describe()] = l.tryMutant(&m)
	}
	if !maps.Equal(got, fatesOfSample) {
		for _, key := range slices.Sorted(maps.Keys(got)) {
			t.Errorf("%q: %q", key, got[key])
		}
	}
}

// TestCore: all mutants of the core compile, none of them means any harm as long as it is
// switched off, and the functions that are left out are there.
func TestCore(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the core's tests anew")
	}
	t.Chdir("../../..")
	dir := t.TempDir()
	_, overlay, err := instrument(core, dir)
	if err != nil {
		t.Fatal(err)
	}
	l, err := newLab(core, dir, overlay)
	if err != nil {
		t.Fatal(err)
	}
	if what := l.run("supervisor/core", "^TestScripts$", 0, time.Minute).fate; what != survived {
		t.Errorf("the scripts without any mutant: %s", what)
	}
	left := slices.Clone(wording)
	for _, folder := range core {
		p := pkg{folder: folder, fset: token.NewFileSet()}
		sources, err := p.load()
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range sources {
			for _, d := range s.file.Decls {
				if fn, ok := d.(*ast.FuncDecl); ok {
					left = slices.DeleteFunc(left, func(name string) bool { return name == nameOf(fn) })
				}
			}
		}
	}
	if len(left) > 0 {
		t.Errorf("wording has functions that the core has not: %v", left)
	}
}

// TestDrawSample: the same seed gives the same mutants, none twice.
func TestDrawSample(t *testing.T) {
	all := make([]mutant, 100)
	for i := range all {
		all[i].id = i + 1
	}
	ids := func(o options) (list []int) {
		for _, m := range o.drawSample(all) {
			list = append(list, m.id)
		}
		return list
	}
	a := ids(options{sample: 7, seed: 3})
	if b := ids(options{sample: 7, seed: 3}); len(a) != 7 || !slices.Equal(a, b) || len(slices.Compact(slices.Sorted(slices.Values(a)))) != 7 {
		t.Errorf("%v, then %v", a, b)
	}
	if n := len(ids(options{})); n != len(all) {
		t.Errorf("all: %d", n)
	}
}

func TestShareDecidesTheResult(t *testing.T) {
	for _, c := range []struct {
		sum    tally
		text   string
		passes bool
	}{
		{tally{failed: 80, hung: 10, survived: 10}, "100 mutants, 90 caught, 90.0 %", true},
		{tally{failed: 89, survived: 10, unreached: 1}, "100 mutants, 89 caught, 89.0 %", false},
		{tally{failed: 3, survived: 1}, "4 mutants, 3 caught, 75.0 %", true},
	} {
		if c.sum.String() != c.text || c.sum.passes() != c.passes {
			t.Errorf("%v passes: %v, want %s and %v", c.sum, c.sum.passes(), c.text, c.passes)
		}
	}
}
