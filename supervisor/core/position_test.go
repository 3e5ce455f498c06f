package core

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/tree"
)

// newTrees returns trees by name.
func newTrees(t *testing.T, specs ...string) map[string]*Tree {
	trees := make(map[string]*Tree)
	for _, spec := range specs {
		p := newPlayer(t, spec)
		trees[p.tree.Name()] = p.tree
	}
	return trees
}

func TestPosition(t *testing.T) {
	trees := newTrees(t,
		"plain\n  a\n  b",
		"line rest_for_one\n  a\n  b\n  inner supervisor one_for_all\n    c\n    d",
		"app\n  db\n  api replicas=1 starts_after=db:ready\n  web replicas=2 starts_after=api:ready",
		"late after=line/inner,line/b\n  a",
		"last after=late\n  a",
		"orphan after=gone,plain/gone\n  a",
	)
	type indexes = map[string]int
	const all = tree.MaxChildren
	for path, want := range map[string]*tree.Position{
		"plain/b":      nil,
		"line/a":       nil,
		"app/db":       nil,
		"app/unknown":  nil,
		"line/b":       {Index: indexes{"line": 1}, After: indexes{"line": 1}},
		"line/inner/d": {Index: indexes{"line": 2, "line/inner": 1}, After: indexes{"line": 2, "line/inner": 1}},
		"app/web/2":    {After: indexes{"app/api": all, "app/db": all}},
		"last/a":       {After: indexes{"late": all, "line": 2, "line/b": all, "line/inner": all}},
		"orphan/a":     {After: indexes{"gone": all, "plain/gone": all}},
	} {
		if got := trees[tree.TreeName(path)].Position(path, trees); !equalJSON(got, want) {
			t.Errorf("%s: got %+v, want %+v", path, got, want)
		}
	}
}

func TestPositionHasOnlyTheNearestPredecessors(t *testing.T) {
	spec := "t\n  w0"
	for i := range maxPredecessors + 1 {
		spec += fmt.Sprintf("\n  w%d starts_after=w%d:ready", i+1, i)
	}
	trees := newTrees(t, spec)
	after := trees["t"].Position(fmt.Sprint("t/w", maxPredecessors+1), trees).After
	if len(after) != maxPredecessors || after["t/w0"] != 0 {
		t.Errorf("the last worker starts after %v", after)
	}
}
