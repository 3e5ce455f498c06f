package simtest

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file has children with a rule for when they cannot be kept running.

// drawOnExhausted gives some children of a plan an on_exhausted rule. It draws from a random stream of its
// own, so the rest of the plan stays the same. A cluster that begins with older builds would refuse the tree.
func (p *Plan) drawOnExhausted() {
	r := chance{rand.New(rand.NewPCG(p.Seed, 0xe8a57))}
	if p.Upgrade {
		return
	}
	rule := func(_ string, c *tree.ChildSpec) {
		if c.RestartType != tree.Temporary && r.odds(25) {
			c.OnExhausted = &tree.Exhausted{RetryAfter: oneOf(r, 0, r.between(2*time.Second, 15*time.Second))}
		}
	}
	for _, t := range p.Trees {
		eachChild(t, rule)
	}
	for _, f := range p.Faults {
		if f.Tree != nil {
			eachChild(*f.Tree, rule)
		}
	}
}

// retryAfterOf returns the delay of a child's on_exhausted rule, or 0.
func retryAfterOf(c *tree.ChildSpec) (after time.Duration) {
	if c.OnExhausted != nil {
		after = c.OnExhausted.RetryAfter
	}
	return after
}

// byRule: the decision answers a failure beyond the budget by the child's own rule.
func byRule(d *tree.Decision) bool {
	return d.Cause.Kind == tree.CauseCrash && strings.Contains(d.Sentence, "on_exhausted")
}

// gaveUp: the worker is down for good because of its rule.
func gaveUp(t *core.Tree, c tree.Status) (gave bool) {
	eachChild(t.Shape(), func(path string, spec *tree.ChildSpec) {
		gave = gave || path == c.Path && c.Phase == tree.PhaseFailed && spec.OnExhausted != nil && spec.OnExhausted.RetryAfter == 0
	})
	return gave
}

// TestExhausted: two jobs that cannot work are tried as often as their budget and their rules say,
// whoever leads when, and the servers beside them never end.
func TestExhausted(t *testing.T) {
	for seed := range uint64(4) {
		bubble(t, options{seed: seed + 1, nodes: 3, profile: gossip.LAN, verbose: verbose(), snapshots: 20 * (seed % 2)}, func(s *sim) {
			s.formCluster()
			spec := flatTree("t", tree.OneForOne, 4)
			spec.RestartPolicy = tree.RestartPolicy{MaxRestarts: 2, MaxSeconds: 10 * time.Second}
			spec.Children[0].OnExhausted = &tree.Exhausted{}
			spec.Children[1].OnExhausted = &tree.Exhausted{RetryAfter: 30 * time.Second}
			for _, path := range []string{"t/c1", "t/c2"} {
				s.procs.Script(path, simproc.Script{Exit: true, ExitAfter: time.Second, Code: 3})
			}
			s.apply(spec)
			time.Sleep(20 * time.Second)
			if seed > 1 {
				s.flapLeadership("leader-flap", 1)
			}
			time.Sleep(30 * time.Second)
			for path, lives := range map[string]int{"t/c1": 3, "t/c2": 6, "t/c3": 1, "t/c4": 1} {
				if st, _ := s.status(path); s.countLives(path) != lives {
					s.failf("%s ran %d times, not %d; it is %s", path, s.countLives(path), lives, st.Phase)
				}
			}
			if st, _ := s.status("t/c1"); st.Phase != tree.PhaseFailed {
				s.failf("t/c1 is %s", st.Phase)
			}
			s.checkPromises()
		})
	}
}
