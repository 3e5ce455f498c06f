package main

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	seeds "github.com/selfware/selfware/internal/test/bug"
)

const root = "../../../.."

// TestEveryBugIsHunted: each seed has a row here, and each row a bug.
func TestEveryBugIsHunted(t *testing.T) {
	found, err := seeds.Seeded()
	if err != nil {
		t.Fatal(err)
	}
	seen := make(map[string]bool)
	all := slices.Clone(bugs)
	for _, b := range onMachines {
		b.promise, b.pkg = "-", "internal/test/systemdtest"
		all = append(all, b)
	}
	for _, b := range all {
		if !slices.Contains(found, b.name) {
			t.Errorf("%s is nowhere in the seeds", b.name)
		}
		if seen[b.name] {
			t.Errorf("%s is listed twice", b.name)
		}
		if b.promise == "" || b.what == "" || b.pkg == "" || b.test == "" {
			t.Errorf("%s: the row is not whole", b.name)
		}
		if !tested(t, b) {
			t.Errorf("%s: %s has no %s", b.name, b.pkg, b.test)
		}
		seen[b.name] = true
	}
	for _, name := range found {
		if !seen[name] {
			t.Errorf("%s is hunted by nobody", name)
		}
	}
}

// tested: the bug's checker is there, its subtest by the words of its name.
func tested(t *testing.T, b bug) bool {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, b.pkg, "*_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	top, sub, _ := strings.Cut(b.test, "/")
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(text, []byte("func "+top+"(")) && bytes.Contains(text, []byte(sub)) {
			return true
		}
	}
	return false
}

// TestChoose: the same seed gives the same bugs, no bug twice.
func TestChoose(t *testing.T) {
	names := func(n int, seed uint64) (list []string) {
		chosen, err := choose(n, seed, nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range chosen {
			list = append(list, b.name)
		}
		return list
	}
	a := names(3, 7)
	if b := names(3, 7); !slices.Equal(a, b) || len(a) != 3 || len(slices.Compact(slices.Sorted(slices.Values(a)))) != 3 {
		t.Errorf("%v, then %v", a, b)
	}
	if all := names(0, 1); len(all) != len(bugs) {
		t.Errorf("all: %d of %d", len(all), len(bugs))
	}
	if _, err := choose(0, 1, []string{"no-such-bug"}); err == nil {
		t.Error("an unknown name is taken")
	}
}

// TestVerdict: a bug that escapes fails the hunt, and so does a checker that fails
// without one. A failure on the way to the checker is no catch.
func TestVerdict(t *testing.T) {
	b := bug{name: "x", test: "TestA/b"}
	if b.pattern() != "^TestA$/^b$" || !b.blamed("--- FAIL: TestA (0.00s)") || b.blamed("panic: out of memory") {
		t.Errorf("pattern %s", b.pattern())
	}
	for want, results := range map[int][]result{
		0: {{bug: b, caught: true}}, 1: {{bug: b, caught: true}, {bug: b}}, 2: {{bug: b, err: os.ErrNotExist}},
	} {
		if got := verdict(results); got != want {
			t.Errorf("%+v: %d, want %d", results, got, want)
		}
	}
}
