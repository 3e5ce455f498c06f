package simtest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// whyUnsettled says what is not yet as it should be at rest, or returns "" if everything is.
func (s *sim) whyUnsettled() (why string) {
	switch {
	case !s.isWhole():
		s.resumeReplacedNodes()
		return "the cluster is not whole"
	case !s.client.idle():
		return "a request has no answer"
	}
	if path := s.resumeAll(); path != "" {
		return path + " is paused"
	}
	for _, m := range s.machines {
		if ends := m.procs.Unsettled(); len(ends) > 0 {
			return fmt.Sprintf("the keeper of %s still keeps the ends %v", m.name, ends)
		}
	}
	if s.opt.mirrors {
		why = s.whyMirrorsUnsettled()
	}
	return cmp.Or(why, s.whyChildrenUnsettled())
}

// resumeReplacedNodes ends the pauses of nodes whose machines have lost their disks. A paused node is not declared lost, so
// its machine could not join again under its name.
func (s *sim) resumeReplacedNodes() {
	s.view(func(v fsm.View) {
		for _, n := range v.Nodes() {
			if n.Paused != nil && s.machineNamed(n.Name).id != n.ID && s.client.idle() {
				s.client.send(pauseNodeCommand(n.ID, 0))
			}
		}
	})
}

// whyChildrenUnsettled says which child is not as it should be at rest, or returns "" if all are.
func (s *sim) whyChildrenUnsettled() (why string) {
	s.view(func(v fsm.View) {
		running := make(map[string][]string) // path -> "node epoch" of its lives
		for _, l := range s.procs.Running() {
			running[l.Path] = append(running[l.Path], fmt.Sprintf("%s %v up=%v", s.machineNamed(l.Node).id, l.Epoch, !l.Start.IsZero()))
		}
		for _, name := range v.TreeNames() {
			t := v.Tree(name)
			if _, waits := t.RetryAt(); waits && why == "" {
				why = name + " waits for its retry"
			}
			if hasNextStep(t) && why == "" {
				why = name + " is being updated"
			}
			for _, c := range t.Children() {
				if c.Supervisor {
					continue
				}
				if w := s.whyWorkerUnsettled(t, c, running[c.Path]); w != "" && why == "" && waitsFor(v, t, c) == "" {
					why = w
				}
				delete(running, c.Path)
			}
		}
		for path, lives := range running {
			if why == "" {
				why = fmt.Sprintf("%s runs (%v) and no tree names it", path, lives)
			}
		}
	})
	return why
}

// whyWorkerUnsettled says what is wrong with a worker at rest, or returns "".
func (s *sim) whyWorkerUnsettled(t *core.Tree, c tree.Status, lives []string) string {
	switch c.Phase {
	case tree.PhaseRunning:
		if isSleeper(c.Path) && len(lives) == 0 {
			return ""
		}
		if want := fmt.Sprintf("%s %v up=true", c.Node, c.Epoch); len(lives) != 1 || lives[0] != want {
			return fmt.Sprintf("%s should run once, as %q, but runs as %q", c.Path, want, lives)
		}
	case tree.PhaseFinished, tree.PhaseFailed, tree.PhaseStopped:
		if len(lives) > 0 {
			return fmt.Sprintf("%s is %s but runs as %q", c.Path, c.Phase, lives)
		}
		if c.Phase != tree.PhaseStopped && mustRun(t, c.Path) && !s.endedForGood(t, c) && !gaveUp(t, c) {
			return fmt.Sprintf("%s is permanent, its supervisors run, but it is %s", c.Path, c.Phase)
		}
	case tree.PhaseScheduled:
		if len(lives) > 0 {
			return fmt.Sprintf("%s is not due but runs as %q", c.Path, lives)
		}
	case tree.PhaseAway:
		return fmt.Sprintf("%s waits for its node, and all nodes are there", c.Path)
	default:
		return fmt.Sprintf("%s is still %s", c.Path, c.Phase)
	}
	return ""
}

// mustRun: the child is permanent and no supervisor above it is down.
func mustRun(t *core.Tree, path string) bool {
	permanent := false
	eachChild(t.Shape(), func(p string, c *tree.ChildSpec) {
		if p == path {
			permanent = c.RestartType == tree.Permanent
		}
	})
	if !permanent || t.Status() == tree.TreeFailed || t.Status() == tree.TreeStopped || t.Status() == tree.TreeFinished {
		return false
	}
	for up := parent(path); strings.Contains(up, "/"); up = parent(up) {
		if c, ok := t.Child(up); ok && (c.Phase == tree.PhaseFailed || c.Phase == tree.PhaseStopped || c.Phase == tree.PhaseFinished) {
			return false
		}
	}
	return true
}

// whyReplicasDiffer compares the replicas of the voters at the leader's index. It returns "" if they are
// equal.
func (s *sim) whyReplicasDiffer() string {
	l := s.leader()
	if l == nil {
		return "there is no leader"
	}
	index, hash, err := l.p.node.Machine().Hash()
	if err != nil {
		return err.Error()
	}
	voters := l.voters()
	for _, m := range s.runningMachines() {
		if !slices.Contains(voters, m.id) {
			continue
		}
		i, h, err := m.p.node.Machine().Hash()
		if err != nil || i != index {
			return fmt.Sprintf("%s is at %d and %s at %d (%v)", m.name, i, l.name, index, err)
		}
		if h != hash {
			s.failf("P9: at index %d, %s and %s differ", index, m.name, l.name)
		}
	}
	return ""
}

// checkPromises checks what was acknowledged to the user, and what must never have happened.
func (s *sim) checkPromises() {
	c := s.client
	c.mu.Lock()
	specs, stopped := c.specs, c.stopped
	shapes := make(map[string]tree.Spec)
	for name := range specs {
		shapes[name] = c.acknowledgedSpec(name)
	}
	c.mu.Unlock()
	s.view(func(v fsm.View) {
		for _, name := range v.TreeNames() {
			if _, ok := specs[name]; !ok {
				s.failf("P2: tree %s was deleted, or never applied, and is there", name)
			}
		}
		for name, spec := range specs {
			t := v.Tree(name)
			switch {
			case t == nil:
				s.failf("P2: tree %s was applied and is not there", name)
				continue
			case fmt.Sprintf("%+v", specAsText(t.Spec())) != fmt.Sprintf("%+v", specAsText(spec)):
				s.failf("P2: tree %s has another spec than was applied last", name)
			}
			s.sameInstances(t, shapes[name])
			for _, path := range workers(shapes[name]) {
				if st, ok := t.Child(path); stopped[path] && (!ok || st.Phase != tree.PhaseStopped) {
					s.failf("P11: %s was stopped and is %s", path, st.Phase)
				}
			}
		}
	})
	s.checkExitRequestsRespected()
	s.checkTokensGrow()
	if lives := s.procs.Repeats(); len(lives) > 0 {
		s.failf("P1: an epoch was begun twice: %v", &lives[0])
	}
	if both := s.procs.Overlaps(false); len(both) > 0 {
		s.failf("two lives of a child on one node: %s", both[0])
	}
}

// checkExclusiveLives checks that only one life of an exclusive child runs at a time (P13). It returns the
// longest overlap.
func (s *sim) checkExclusiveLives() (longest time.Duration) {
	for _, o := range s.procs.Doubles() {
		if !o.Thawed || o.For >= simproc.Thaw {
			s.failf("P13: two lives of an exclusive child %v", o)
		}
		longest = max(longest, o.For)
	}
	return longest
}

// specAsText returns a spec as text without pointers.
func specAsText(spec tree.Spec) (out []string) {
	out = append(out, fmt.Sprint(spec.Name, spec.Strategy, spec.RestartPolicy, spec.RetryAfter, spec.Exclusive, spec.After))
	eachChild(spec, func(path string, c *tree.ChildSpec) {
		limit := -1
		if c.MaxRestarts != nil {
			limit = *c.MaxRestarts
		}
		out = append(out, fmt.Sprint(path, c.RestartType, limit, c.MoveAfter, c.Supervisor != nil, c.Placement.ApartFrom, c.Placement.Nodes, c.Exclusive, c.Replicas, c.Placement.Instances, c.Exits.Lists(), c.Pool != nil, c.EachNode, c.Significant, autoOf(spec, parent(path)), c.OnExhausted != nil, retryAfterOf(c)))
	})
	return out
}

// waitUntilSettled waits until everything is as it should be and the replicas are equal.
func (s *sim) waitUntilSettled(limit time.Duration) time.Duration {
	s.t.Helper()
	why := ""
	began := time.Now()
	start := began
	for {
		s.oracle.checkNewEvents()
		s.listsWhatIsDown()
		s.replaceRefusedDisks()
		if s.isRollingOut() && time.Since(began) < longestRollout { // the limit is for what comes after
			start = time.Now()
		}
		if time.Since(began) < longestDelayedRestart && s.hasDelayedRestart() {
			start = time.Now()
		}
		if why = s.whyUnsettled(); why == "" {
			why = s.whyReplicasDiffer()
		}
		if why == "" {
			return time.Since(began)
		}
		if time.Since(start) > limit {
			s.failf("not at rest within %v: %s", limit, why)
			s.t.Fatalf("seed %d: not at rest within %v: %s\n%s", s.opt.seed, limit, why, s.describeCluster())
		}
		time.Sleep(50 * time.Millisecond)
	}
}
