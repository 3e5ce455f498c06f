package core

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// newPinnedJob starts a tree whose job t/j is pinned to n1, unless change undoes that.
func newPinnedJob(t *testing.T, change func(*tree.ChildSpec)) player {
	const file = "t\n  j schedule=manual stays"
	p := newPlayerAt(t, 8, file, "start")
	spec, err := parseSpec(file)
	if err != nil {
		t.Fatal(err)
	}
	spec.Children[0].Placement.Nodes = []string{"n1"}
	change(&spec.Children[0])
	p.must(tree.Edit{Spec: spec})
	return p
}

func TestMoveOfAPinnedJobChoosesTheNodeOfItsNextRun(t *testing.T) {
	p := newPinnedJob(t, func(*tree.ChildSpec) {})
	l := &p.tree.nodes.byPath["t/j"].life
	epoch := l.Epoch
	p.expect("true", strings.HasPrefix(p.try("move t/j to=n2"), "move: t/j"))
	p.expect("n2 true", l.Last, l.Epoch == epoch)

	p.play("run-job t/j")
	epoch = l.Epoch
	p.play("move t/j to=n3")
	p.expect("pending n3 true", l.Phase, l.Last, l.Epoch > epoch)
}

func TestOtherMovesOfAJobAreRefused(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*tree.ChildSpec)
		steps  []string
		move   string
	}{
		"it is not pinned":   {func(c *tree.ChildSpec) { c.Stays = false }, nil, "move t/j to=n2"},
		"it has a volume":    {func(c *tree.ChildSpec) { c.Program.Volumes = []tree.Volume{{Name: "data"}} }, nil, "move t/j to=n2"},
		"no node is named":   {func(*tree.ChildSpec) {}, nil, "move t/j"},
		"its run has a node": {func(*tree.ChildSpec) {}, []string{"run-job t/j", "place t/j n1"}, "move t/j to=n2"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPinnedJob(t, c.change)
			p.play(c.steps...)
			if out := p.try(c.move); !strings.HasPrefix(out, "refused") {
				t.Errorf("%s: %s", c.move, out)
			}
		})
	}
}

// Trees that come after a job restart when Begun changes.
func TestJobBeginsAgainWhenItIsScheduledButNotForARun(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  j schedule=manual", "start")
	first := p.tree.Dependency("t/j").Begun
	p.play("run-job t/j", "settle now", "exit t/j")
	p.expect("true", p.tree.Dependency("t/j").Begun == first)
	p.play("stop t/j", "start t/j")
	p.expect("true", p.tree.Dependency("t/j").Begun > first)
}
