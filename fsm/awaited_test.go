package fsm

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestOrdersSayWhatIsAwaited(t *testing.T) {
	h := chain(t)
	inOrder := treeOf("d", "x", "y")
	inOrder.Strategy = tree.RestForOne
	h.must(applyTree(inOrder))
	h.place("n1")
	h.m.View(func(v View) {
		for path, want := range map[string]bool{"a/x": true, "b/x": true, "c/x": false, "d/x": true} {
			if _, o, ok := v.Order(path); !ok || o.Awaited != want {
				t.Errorf("%s is ordered: %v, and awaited: %v", path, ok, o.Awaited)
			}
		}
	})
}
