package core

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// TestPropertiesOfTurns mixes planned operations with all other inputs, on trees that look like applications. No
// operation takes more instances out of service than its policy allows (P24), an Advance that is due always does
// something, and when the faults stop, every operation ends.
func TestPropertiesOfTurns(t *testing.T) {
	ended := reach.NewCounter(t, "trees whose operations must all end")
	reach.Check(t, func(rt *rapid.T) {
		w := newWalk(rt, drawApplication(rt))
		w.level = drawLevel(rt, admissionLevel)
		for did := true; did; {
			did, _ = w.obey(allNodes)
			w.checkGroups()
		}
		for range rapid.IntRange(1, 60).Draw(rt, "steps") {
			switch rapid.IntRange(0, 5).Draw(rt, "kind of step") {
			case 0:
				w.random(rt)
			case 1, 2:
				_ = w.try(w.drawOperation(rt))
			default:
				w.obey(allNodes)
				w.checkGroups()
			}
		}
		w.heal()
		ended.CountIf(w.checkNothingPlanned())
	}, ended)
}

func drawApplication(rt *rapid.T) tree.Spec {
	spec := tree.Spec{
		Name: "t", Strategy: tree.OneForOne, RestartPolicy: drawPolicy(rt), Edition: 2 * rapid.IntRange(0, 1).Draw(rt, "edition"),
		Update: drawTurnPolicy(rt),
	}
	for _, id := range []string{"a", "b", "c"}[:rapid.IntRange(1, 3).Draw(rt, "children")] {
		c := tree.ChildSpec{ID: id, RestartType: tree.Permanent, Replicas: rapid.IntRange(0, 3).Draw(rt, "replicas")}
		c.Program = &tree.Program{
			Argv: []string{"v1"}, SecretEnv: map[string]string{"KEY": "t/key"}, WatchFiles: []string{"/etc/" + id},
			Ports: []tree.Port{{Name: "http", At: 8000 + len(spec.Children)}},
		}
		if c.Replicas > 0 && rapid.Bool().Draw(rt, "own policy") {
			c.Update = drawTurnPolicy(rt)
		}
		if rapid.Bool().Draw(rt, "retries") {
			c.OnExhausted = &tree.Exhausted{RetryAfter: 5 * time.Second, RetryMax: time.Minute}
		}
		spec.Children = append(spec.Children, c)
	}
	return spec
}

func drawTurnPolicy(rt *rapid.T) *tree.UpdatePolicy {
	return &tree.UpdatePolicy{
		Parallel: rapid.IntRange(1, 2).Draw(rt, "parallel"), MinReady: time.Duration(rapid.IntRange(0, 1).Draw(rt, "min_ready")) * time.Second,
		Deadline: time.Minute, AutoRevert: rapid.Bool().Draw(rt, "auto_revert"), Canary: rapid.IntRange(0, 1).Draw(rt, "canary"),
		Order: rapid.SampledFrom([]tree.UpdateOrder{"", tree.StartFirst, tree.StopFirst}).Draw(rt, "order"),
	}
}

// drawOperation draws a planned operation, or a fault of a worker that such an operation has to respect.
func (w *walk) drawOperation(rt *rapid.T) tree.Input {
	path, node := w.drawPath(rt), anyNode.Draw(rt, "node")
	status, _ := w.tree.Child(path)
	event := tree.ChildEvent{Path: path, Epoch: status.Epoch, Restarts: w.alone(path)}
	switch rapid.IntRange(0, 12).Draw(rt, "operation") {
	case 0, 1:
		spec := w.tree.Spec()
		spec.Children = slices.Clone(spec.Children)
		for i := range spec.Children {
			if c := &spec.Children[i]; c.Program != nil && c.Program.Func == "" && rapid.Bool().Draw(rt, "changes") {
				c.Program = shallowCopy(c.Program)
				c.Program.Argv = []string{fmt.Sprint("v", w.index)}
			}
			if c := &spec.Children[i]; c.Program != nil && c.Update == nil && rapid.IntRange(0, 3).Draw(rt, "changes its replicas") == 0 {
				c.Replicas = rapid.IntRange(0, 3).Draw(rt, "replicas")
			}
		}
		return tree.Edit{Spec: spec, By: "ann", Members: w.members}
	case 2:
		return tree.Secrets{List: []tree.Secret{{Name: "t/key", Version: w.index}}, By: "ann"}
	case 3:
		return tree.Restart{Path: path, By: "ann", Rolling: true}
	case 4:
		event.Type, event.Word = tree.EventAsked, tree.VerdictRestart
	case 5:
		return rapid.SampledFrom([]tree.Input{tree.Drain{Node: node}, tree.Undrain{Node: node}, tree.Retry{Path: path}}).Draw(rt, "input")
	case 6:
		cause := rapid.SampledFrom([]tree.CauseKind{tree.CauseDrain, tree.CauseRebalance}).Draw(rt, "cause")
		return tree.Evict{Node: status.Node, Cause: cause, Lives: []tree.Ref{{Path: path, Epoch: status.Epoch}}}
	case 7:
		return tree.Scale{Path: path, Size: rapid.IntRange(0, 4).Draw(rt, "size"), By: "ann"}
	case 8:
		return tree.Rollout{Path: "t", By: "ann", Verb: rapid.SampledFrom([]tree.RolloutVerb{tree.RolloutPause, tree.RolloutResume, tree.RolloutRevert}).Draw(rt, "verb")}
	case 9, 10:
		event.Type, event.NotReady = tree.EventStarted, rapid.SampledFrom([]string{"", "status 503"}).Draw(rt, "not ready")
	default:
		event.Type, event.Reason, event.Code = tree.EventExited, tree.ExitError, 1
	}
	return event
}

// discardCaseWithDeadExtra makes rapid draw another case if this case has met a fault of the levels below 6: an instance
// that one input both removes and takes back as an extra instance never starts again.
func (r *rig) discardCaseWithDeadExtra() {
	rt, isRandom := r.failer.(*rapid.T)
	if !isRandom || r.tree.level >= deployLevel {
		return
	}
	r.tree.nodes.root.walk(func(n *node) {
		if r.tree.extras.isExtra(n) && n.life.Then == phaseRemoved {
			rt.Skip("the extra instance was removed by the same input")
		}
	})
}

// servingInstances returns the instances that serve and have no turn yet.
func servingInstances(t *Tree) map[*node]bool {
	all := make(map[*node]bool)
	t.nodes.root.walk(func(n *node) {
		if n.instanceParentPath() != "" && n.home == "" && n.life.isServing() && n.watch == nil && !t.extras.isExtra(n) {
			all[n] = true
		}
	})
	return all
}

// checkTurns checks an Advance, which is how all turns but the first begin. If it takes an instance out of service, at
// most Parallel instances of that child lack a stand-in afterwards (P24). Instances without a node are left out, since
// a child may be larger than the cluster.
func (r *rig) checkTurns(served map[*node]bool, ds []tree.Decision) {
	r.Helper()
	if _, advances := r.last.(tree.Advance); !advances || r.level < admissionLevel {
		return
	}
	for _, d := range ds {
		n := r.tree.nodes.byPath[d.Path]
		if !served[n] || n.parent == nil || n.isNamed() || n.life.isServing() || d.Verdict != tree.VerdictRestart && d.Verdict != tree.VerdictMove {
			continue
		}
		_, policy := r.tree.nodes.nearestUpdatePolicy(n)
		if policy == nil || r.tree.updates.rollout != nil && r.tree.updates.rollout.Phase != tree.RolloutUpdating || r.tree.InOrder(n.path) {
			continue // a rollback has the policies of another spec, and a group restarts as a whole
		}
		down := 0
		for _, y := range n.parent.children {
			down += boolToInt(!r.tree.extras.isExtra(y) && y.shouldServe() && !y.life.isServing() && y.life.Phase != tree.PhasePending)
			down -= boolToInt(r.tree.extras.isExtra(y) && y.life.isServing())
		}
		if down > policy.Parallel {
			r.Fatalf("%d instances are out of service after %+v (P24): %+v", down, d, r.tree.Children())
		}
	}
}

// checkNothingPlanned resumes the rollout. Then all that was planned must end. It returns false if it cannot tell.
func (w *walk) checkNothingPlanned() (isChecked bool) {
	w.Helper()
	for range 4 { // a rollout may halt again, for its canaries or a missed deadline
		_ = w.try(tree.Rollout{Path: "t", Verb: tree.RolloutResume, By: "ann"})
		w.heal()
	}
	for _, c := range w.tree.Children() {
		isMigration := strings.HasPrefix(c.Path, "t/migrate")
		if c.Phase == tree.PhaseFailed || c.Phase == tree.PhaseStopped || c.Phase == tree.PhaseFinished && !isMigration {
			return false // that may keep the others waiting
		}
	}
	if planned := w.tree.Planned(); len(planned)+len(w.tree.extras.counts)+len(w.tree.nodes.outgoing) > 0 || w.tree.updates.rollout.isActive() {
		w.Fatalf("left: %+v, extra instances %v, rollout %+v: %+v", planned, w.tree.extras.counts, w.tree.updates.rollout, w.tree.Children())
	}
	return true
}

func TestMoveIsOverIfTheInstanceReturnsToItsNode(t *testing.T) {
	w := runWeb(t, 2, stopFirst)
	run := w.expectOrder("t/web/1", tree.Run)
	w.must(tree.Drain{Node: "n1"})
	w.must(tree.Evict{Node: "n1", Lives: []tree.Ref{run.Ref}, Cause: tree.CauseDrain})
	w.must(tree.ChildEvent{Path: run.Path, Epoch: run.Epoch, Type: tree.EventExited, Reason: tree.ExitNormal, Ordered: true})
	next, _ := w.tree.Request(run.Path)
	w.must(tree.Assign{Path: next.Path, Epoch: next.Epoch, Node: "n1"}) // the drain was cancelled meanwhile
	w.obeyAll()
	if now := w.expectOrder(run.Path, tree.Run); now.Ref != next.Ref {
		t.Errorf("the run %v was replaced by %v", next.Ref, now.Ref)
	}
}
