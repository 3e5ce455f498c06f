package spec

import (
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

func TestNewGraceRestartsAtLevel0Only(t *testing.T) {
	with := func(grace time.Duration) *tree.Spec {
		return &tree.Spec{Name: "shop", Children: []tree.ChildSpec{{ID: "db", Program: &tree.Program{Argv: []string{"db"}, Grace: grace}}}}
	}
	for level, want := range []string{Restarts, NoRestart} {
		if got := DiffAt(with(time.Second), with(time.Minute), level); len(got) != 1 || got[0].Effect != want {
			t.Errorf("level %d: %v", level, got)
		}
	}
}
