package api

import (
	"testing"

	"github.com/selfware/selfware/access"
)

func TestOneTreeLeavesExecsToOthers(t *testing.T) {
	s := new(Server)
	for _, c := range []struct {
		tree string
		want int
	}{{"shop", 8}, {"pay", 4}, {"", 4}} {
		got := 0
		for range maxExecs {
			if _, err := s.reserveExec(access.Rights{Role: access.Admin, Tree: c.tree}); err == nil {
				got++
			}
		}
		if got != c.want {
			t.Errorf("the tree %q gets %d commands, want %d", c.tree, got, c.want)
		}
	}
}
