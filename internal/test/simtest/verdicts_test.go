package simtest

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file has children that say what should follow from their end, by a word or by
// their exit code.

// drawExitRules gives some workers of a plan exit rules, and lets some request a verdict. It draws from a
// random stream of its own, so the rest of the plan stays the same.
func (p *Plan) drawExitRules() {
	r := chance{rand.New(rand.NewPCG(p.Seed, 0x7e2d))}
	trees := slices.Clone(p.Trees)
	for _, f := range p.Faults {
		if f.Tree != nil {
			trees = append(trees, *f.Tree)
		}
	}
	for _, t := range trees {
		eachChild(t, func(path string, c *tree.ChildSpec) {
			if c.Program != nil && r.odds(25) {
				p.drawExitBehavior(r, path, c)
			}
		})
	}
}

// drawExitBehavior makes a worker exit in a way that a rule covers, or ask to be moved.
func (p *Plan) drawExitBehavior(r chance, path string, c *tree.ChildSpec) {
	codes := rand.New(r).Perm(4)
	exit := func(i int) []tree.Exit {
		return []tree.Exit{[]tree.Exit{"0", "3", "4", "SIGKILL"}[codes[i]]}
	}
	c.Exits = &tree.ExitRules{FinishOn: exit(0), NeverRestartOn: exit(1), MoveOn: exit(2)}
	if r.odds(10) && !p.Benign && !p.Day {
		c.Exits.EscalateOn = exit(3)
	}
	s := p.Scripts[path]
	if s.Exit || s.Fail != "" || p.Benign || p.Day {
		return
	}
	switch {
	case r.odds(30):
		s.Asks = r.between(time.Second, 30*time.Second)
	case r.odds(60):
		s.Exit, s.ExitAfter, s.Code = true, r.between(time.Second, 40*time.Second), oneOf(r, 0, 3, 4, 5)
		if r.odds(40) {
			s.Word = string(oneOf(r, tree.VerdictFinish, tree.VerdictFail, tree.VerdictMove, "sing"))
		}
	}
	p.Scripts[path] = s
}

// isFinalExit reports whether no restart should follow the end of a life, by its own request or else by the
// rules.
func isFinalExit(l simproc.Life, rules *tree.ExitRules) bool {
	switch tree.Verdict(l.Word) {
	case tree.VerdictFinish, tree.VerdictFail:
		return true
	case tree.VerdictMove, tree.VerdictEscalate:
		return false
	}
	exit := tree.Exit(l.Exit)
	return rules != nil && (slices.Contains(rules.FinishOn, exit) || slices.Contains(rules.NeverRestartOn, exit))
}

// endedForGood: the life that a worker is down after ended in a way after which nothing
// was to follow, and it had not been asked to stop.
func (s *sim) endedForGood(t *core.Tree, c tree.Status) (good bool) {
	l, ran := s.procs.Life(tree.Ref{Path: c.Path, Epoch: c.Epoch})
	if !ran || l.End.IsZero() {
		return false
	}
	described := cmp.Or(t.Kin(c.Path), c.Path) // an instance by the child that it is one of
	eachChild(t.Spec(), func(path string, spec *tree.ChildSpec) {
		good = good || path == described && isFinalExit(l, spec.Exits)
	})
	return good
}

// checkExitRequestsRespected checks that no node restarts a life by itself after the life has requested
// another verdict.
func (s *sim) checkExitRequestsRespected() {
	last := make(map[tree.Ref]simproc.Life)
	for _, l := range s.procs.Lives() {
		if was, again := last[l.Ref]; again && forbidsRestart(was.Word) {
			s.failf("%s@%v said %s, ended, and was begun again on %s", l.Path, l.Epoch, was.Word, l.Node)
		}
		last[l.Ref] = l
	}
}

func forbidsRestart(request string) bool {
	return slices.Contains([]string{"finish", "fail", "move", "escalate"}, request)
}

// spoken is a tree of independent children, each of which ends after a second in a way of
// its own, once or always.
func spoken() (tree.Spec, map[string]simproc.Script) {
	spec := flatTree("t", tree.OneForOne, 6)
	spec.RestartPolicy.MaxSeconds = 10 * time.Minute
	rules := &tree.ExitRules{
		FinishOn: []tree.Exit{"0", "SIGTERM"}, NeverRestartOn: []tree.Exit{"2", "SIGABRT"}, MoveOn: []tree.Exit{"75"},
	}
	for i := range spec.Children {
		spec.Children[i].Exits = rules
	}
	ends := func(code int, signal, word string) simproc.Script {
		return simproc.Script{Exit: true, ExitAfter: time.Second, Code: code, Signal: signal, Word: word}
	}
	return spec, map[string]simproc.Script{
		"t/c1": ends(0, "", ""), "t/c2": ends(-1, "SIGABRT", ""), "t/c3": ends(1, "", "finish"),
		"t/c4": {Asks: 3 * time.Second}, "t/c5": {},
	}
}

// TestVerdicts: what children say holds, whoever leads when.
func TestVerdicts(t *testing.T) {
	for seed := range uint64(4) {
		bubble(t, options{seed: seed + 1, nodes: 3, profile: gossip.LAN, verbose: verbose(), snapshots: 20 * (seed % 2)}, func(s *sim) {
			s.formCluster()
			spec, scripts := spoken()
			for path, script := range scripts {
				s.procs.Script(path, script)
			}
			s.apply(spec)
			if seed > 1 {
				time.Sleep(900 * time.Millisecond)
				s.flapLeadership("leader-flap", 1)
			}
			s.waitUntilSettled(30 * time.Second)
			time.Sleep(10 * time.Second)
			s.waitUntilSettled(30 * time.Second)
			phases := map[string]tree.Phase{
				"t/c1": tree.PhaseFinished, "t/c2": tree.PhaseFailed, "t/c3": tree.PhaseFinished, "t/c4": tree.PhaseRunning,
			}
			for path, phase := range phases {
				st, _ := s.status(path)
				if st.Phase != phase || st.Budget.Used != 0 || st.Restarts != 0 {
					s.failf("%s is %s, restarts %d, budget %v; want %s for nothing", path, st.Phase, st.Restarts, st.Budget, phase)
				}
			}
			if st, _ := s.status("t/c4"); st.Moves != 1 || s.countLives("t/c4") != 2 {
				s.failf("t/c4 asks to be moved in each life: %d moves, %d lives", st.Moves, s.countLives("t/c4"))
			}
			st, _ := s.status("t/c5")
			for _, m := range s.machines {
				m.p.procs.Exit("t/c5", 75)
			}
			s.waitUntil(10*time.Second, "it runs elsewhere, charged", func() bool {
				now, _ := s.status("t/c5")
				return now.Phase == tree.PhaseRunning && now.Node != st.Node && now.Budget.Used == 1 && now.Moves == 1
			})
			s.waitUntilSettled(10 * time.Second)
			s.checkPromises()
		})
	}
}

// TestVerdictsAlone: a node that is cut off answers no end that says what follows: it tells
// of it when it is back. Elsewhere the child has another life, which has said nothing.
func TestVerdictsAlone(t *testing.T) {
	moves := 0
	for seed := range uint64(4) {
		cutScene(t, seed+1, 3, gossip.Fast, func(s *sim) {
			spec := flatTree("t", tree.OneForOne, 6)
			spec.RestartPolicy.MaxSeconds = 10 * time.Minute
			for i := range spec.Children {
				spec.Children[i].Exits = &tree.ExitRules{FinishOn: []tree.Exit{"3"}}
			}
			s.apply(spec)
			s.waitUntilSettled(10 * time.Second)
			m := s.machines[0]
			s.cut(s.machines[0], "alone") // without a quorum nobody moves what ends
			s.cut(s.machines[1], "pair")
			s.cut(s.machines[2], "alone")
			time.Sleep(10 * time.Second)
			path := s.anyOn(m)
			m.p.procs.Exit(path, 3)
			time.Sleep(20 * time.Second)
			if n := s.countLives(path); n != 1 || s.aloneOf(path) != 0 {
				s.failf("%s ended with a code of finish_on and was begun again: %d lives", path, n)
			}
			s.net.HealAll()
			s.waitUntilSettled(60 * time.Second)
			// The other two nodes may elect a leader and move the child before its node has reconnected.
			want := tree.PhaseFinished
			st, _ := s.status(path)
			if s.countLives(path) == 2 && st.Node != m.id {
				want = tree.PhaseRunning
				moves++
			}
			if st.Phase != want || st.Budget.Used != 0 {
				s.failf("%s is %s, budget %v", path, st.Phase, st.Budget)
			}
		})
	}
	if moves > 2 {
		t.Errorf("the child has moved with %d of 4 seeds", moves)
	}
}
