package eventcode

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree/message"
)

func TestCodesDoNotDependOnTheWording(t *testing.T) {
	today := maps.Clone(message.Today)
	t.Cleanup(func() { message.Today = today })
	for _, id := range []string{"tree.new", "node.gone", "node.health", "node.draining"} {
		message.Today[id] = "other words"
	}
	for _, level := range []int{0, fsm.MaxLevel} {
		s := statetest.New(t)
		if level > 0 {
			s.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: level}})
		}
		s.Node("n1", nil)
		s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: statetest.Shop("a")})
		s.Says("n1", link.Health{Level: link.HealthUnhealthy, Reason: "x"})
		s.Clock = time.Minute
		s.Says("n1", link.Health{Level: link.HealthDegraded, Reason: "x"})
		s.Clock = time.Hour
		s.Apply(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n1", On: true}, By: "degraded"})
		s.Apply(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "n1", Boot: "b1"}})
		s.Node("n2", nil)
		s.Apply(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "n2", Boot: "b1", Reason: textutil.NodeStopped}})
		s.M.View(func(v fsm.View) {
			var got []string
			for _, r := range v.StoredRecords() {
				if code := TreeOf(&r) + string(NodeChangeOf(&r)); code != "" {
					got = append(got, code)
				}
			}
			if want := []string{"shop", "unhealthy", "degraded", "draining", "lost", "stopped"}; !slices.Equal(got, want) {
				t.Errorf("level %d: got %q, want %q", level, got, want)
			}
			if at := LastChange(v, "n1", Degraded); at != time.Minute {
				t.Errorf("level %d: the node was degraded at %v", level, at)
			}
		})
	}
}
