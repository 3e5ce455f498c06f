package core

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// plain is a rollout in the simplest form, for permanent workers of one one_for_one supervisor:
// which version each has, which wait, and which are being updated. It is told what happens, and
// only asks the tree who runs.
type plain struct {
	policy  tree.UpdatePolicy
	order   []string
	version map[string]string
	target  map[string]string
	base    map[string]string
	waits   map[string]bool
	tries   map[string]bool
	up      map[string]life   // running, since Since
	phase   tree.RolloutPhase // or none
}

func newPlain(w *walk, p tree.UpdatePolicy) *plain {
	m := &plain{policy: p, waits: map[string]bool{}, tries: map[string]bool{}, up: map[string]life{}}
	m.aim(w.tree.Spec())
	m.version = maps.Clone(m.target)
	return m
}

// aim makes a spec the one that all children are to have.
func (m *plain) aim(s tree.Spec) {
	m.order, m.target = nil, make(map[string]string)
	for _, c := range s.Children {
		path := s.Name + "/" + c.ID
		m.order = append(m.order, path)
		m.target[path] = c.Program.Argv[0]
	}
}

func (m *plain) active() bool { return m.phase != "" && m.phase != tree.RolloutReverted }

func (m *plain) moving() bool {
	return m.phase == tree.RolloutUpdating || m.phase == tree.RolloutReverting
}

func (m *plain) stood(path string, now time.Duration) bool {
	l, up := m.up[path]
	return up && now-l.Since >= m.policy.MinReady
}

// due: there is something to do for an Advance.
func (m *plain) due(now time.Duration) bool {
	for path := range m.tries {
		if m.stood(path, now) {
			return m.moving()
		}
	}
	room := len(m.tries) < m.policy.Parallel && len(m.waits) > 0
	return m.moving() && (room || len(m.tries)+len(m.waits) == 0)
}

// take follows an input that the tree took.
func (m *plain) take(in tree.Input, now time.Duration) {
	switch in := in.(type) {
	case tree.Edit:
		if !m.active() || m.base == nil {
			m.base = m.target
		}
		m.aim(in.Spec)
		m.phase = tree.RolloutUpdating
		m.spread("")
		m.step(now)
	case tree.Advance:
		m.step(now)
	case tree.Rollout:
		switch in.Verb {
		case tree.RolloutPause:
			m.phase = tree.RolloutHalted
		case tree.RolloutResume:
			m.phase = tree.RolloutUpdating
		case tree.RolloutRevert:
			m.revert("", now)
		}
	case tree.ChildEvent:
		if in.Type == tree.EventExited && !in.Ordered && m.tries[in.Path] && m.moving() {
			m.failure(in.Path, now)
		}
	}
}

func (m *plain) failure(path string, now time.Duration) {
	switch {
	case m.stood(path, now):
		delete(m.tries, path)
	case m.phase == tree.RolloutReverting:
	case m.policy.AutoRevert:
		m.revert(path, now)
	default:
		m.phase = tree.RolloutHalted
	}
}

func (m *plain) revert(failed string, now time.Duration) {
	m.target, m.base, m.phase = m.base, nil, tree.RolloutReverting
	m.spread(failed)
	m.step(now)
}

// spread finds the workers that must change: at once if they are being updated, later otherwise.
func (m *plain) spread(failed string) {
	clear(m.waits)
	for _, path := range m.order {
		switch {
		case m.version[path] == m.target[path] && path != failed:
		case m.tries[path]:
			m.begin(path)
		default:
			m.waits[path] = true
		}
	}
}

func (m *plain) begin(path string) {
	m.version[path], m.tries[path] = m.target[path], true
	delete(m.waits, path)
	delete(m.up, path)
}

func (m *plain) step(now time.Duration) {
	for path := range m.tries {
		if m.stood(path, now) {
			delete(m.tries, path)
		}
	}
	for _, path := range m.order {
		if m.waits[path] && len(m.tries) < m.policy.Parallel {
			m.begin(path)
		}
	}
	switch {
	case len(m.tries)+len(m.waits) > 0:
	case m.phase == tree.RolloutReverting:
		m.phase = tree.RolloutReverted
	default:
		m.phase = ""
	}
}

// look sees who runs.
func (m *plain) look(t *Tree) {
	for _, path := range m.order {
		l, was := t.nodes.byPath[path].life, m.up[path]
		switch {
		case l.Phase != tree.PhaseRunning:
			delete(m.up, path)
		case was.Epoch != l.Epoch:
			m.up[path] = life{Epoch: l.Epoch, Since: t.at.Time}
		}
	}
}

// compare holds the tree against the model.
func (m *plain) compare(w *walk) {
	w.Helper()
	phase := tree.RolloutPhase("")
	if r, ok := w.tree.Rollout(); ok {
		phase = r.Phase
	}
	if phase != m.phase {
		w.Fatalf("the rollout is %q, the model says %q", phase, m.phase)
	}
	for _, path := range m.order {
		n := w.tree.nodes.byPath[path]
		_, o, _ := w.tree.Order(path)
		if got := n.spec.Program.Argv[0]; got != m.version[path] || o.Program != nil && o.Program.Argv[0] != got {
			w.Fatalf("%s has %s, the model says %s", path, got, m.version[path])
		}
		if (n.nextSpec != nil) != m.waits[path] || (n.watch != nil) != m.tries[path] {
			w.Fatalf("%s waits: %v, has its turn: %v; the model says %v, %v", path, n.nextSpec != nil, n.watch != nil, m.waits[path], m.tries[path])
		}
	}
	if len(m.tries) > m.policy.Parallel {
		w.Fatalf("%d children have a turn, %d may", len(m.tries), m.policy.Parallel)
	}
}

// TestRolloutReference: whatever happens during a rollout, each child has the version
// that the plain model says, and in the end all have the new one, or all the former.
func TestRolloutReference(t *testing.T) {
	steps := reach.NewCounter(t, "steps during a rollout")
	reach.Check(t, func(rt *rapid.T) {
		spec := drawRolling(rt)
		w := newWalk(rt, spec)
		w.heal()
		m := newPlain(w, *spec.Update)
		for range rapid.IntRange(1, 60).Draw(rt, "steps") {
			m.follow(w, func() error { return stepRolling(rt, w, m) })
			steps.CountIf(m.active())
		}
		if m.phase == tree.RolloutHalted {
			word := rapid.SampledFrom([]tree.RolloutVerb{tree.RolloutResume, tree.RolloutRevert}).Draw(rt, "word")
			m.follow(w, func() error { _, err := w.step(tree.Rollout{Path: "t", Verb: word, By: "ann"}); return err })
		}
		for did, bound := true, 400; did; bound-- {
			if bound == 0 {
				rt.Fatalf("the rollout does not end: %+v", w.tree.Children())
			}
			m.follow(w, func() error { did, _ = w.obey(allNodes); return nil })
		}
		if m.active() || !maps.Equal(m.version, m.target) {
			rt.Fatalf("in the end the rollout is %q, with %v of %v", m.phase, m.version, m.target)
		}
	}, steps)
}

// follow lets something happen, and the model follow it.
func (m *plain) follow(w *walk, do func() error) {
	w.Helper()
	from, due := len(w.log), m.due(w.now)
	err := do()
	for _, e := range w.log[from:] {
		if _, advance := e.in.(tree.Advance); advance && (err == nil) != m.due(e.at.Time) {
			w.Fatalf("Advance: %v; the model says %v (%v before)", err, m.due(e.at.Time), due)
		}
		if err == nil {
			m.take(e.in, e.at.Time)
			m.look(w.tree)
		}
	}
	m.compare(w)
}

func drawRolling(rt *rapid.T) tree.Spec {
	spec := tree.Spec{
		Name: "t", Strategy: tree.OneForOne, RestartPolicy: tree.RestartPolicy{MaxRestarts: tree.MaxRestarts, MaxSeconds: time.Hour},
		Update: &tree.UpdatePolicy{
			Parallel: rapid.IntRange(1, 3).Draw(rt, "parallel"), Deadline: tree.MaxUpdateWait, AutoRevert: rapid.Bool().Draw(rt, "auto_revert"),
			MinReady: rapid.SampledFrom([]time.Duration{0, time.Second, 10 * time.Second}).Draw(rt, "min_ready"),
		},
	}
	for _, id := range []string{"a", "b", "c", "d", "e"} {
		spec.Children = append(spec.Children, tree.ChildSpec{ID: id, RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"v1"}}})
	}
	return spec
}

// stepRolling does one thing that may happen during a rollout.
func stepRolling(rt *rapid.T, w *walk, m *plain) error {
	var in tree.Input
	switch rapid.IntRange(0, 10).Draw(rt, "do") {
	case 0:
		w.now += timeSteps.Draw(rt, "pause")
		return nil
	case 1:
		in = editRolling(rt, w)
	case 2:
		in = tree.Advance{}
	case 3:
		in = tree.Rollout{Path: "t", Verb: rapid.SampledFrom([]tree.RolloutVerb{tree.RolloutPause, tree.RolloutResume, tree.RolloutResume, tree.RolloutRevert}).Draw(rt, "word"), By: "ann"}
	case 4:
		in = tree.NodeLost{Node: anyNode.Draw(rt, "node"), Reason: "silent"}
	case 5:
		in = tree.Restart{Path: rapid.SampledFrom(m.order).Draw(rt, "child"), By: "ann"}
	case 6:
		path := rapid.SampledFrom(m.order).Draw(rt, "child")
		if l := w.tree.nodes.byPath[path].life; l.mayHaveProcess() && l.Phase != tree.PhaseStopping {
			in = tree.ChildEvent{Path: path, Epoch: l.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1}
			break
		}
		return nil
	default:
		_, _ = w.obey(allNodes)
		return nil
	}
	_, err := w.step(in)
	if err != nil && !errors.Is(err, tree.ErrStale) && !errors.Is(err, tree.ErrRefused) {
		rt.Fatalf("%+v: %v", in, err)
	}
	return err
}

func editRolling(rt *rapid.T, w *walk) tree.Edit {
	spec := w.tree.Spec()
	spec.Children = slices.Clone(spec.Children)
	for i := range spec.Children {
		if v := rapid.IntRange(0, 3).Draw(rt, "version"); v > 0 {
			spec.Children[i].Program = &tree.Program{Argv: []string{fmt.Sprint("v", v)}}
		}
	}
	return tree.Edit{Spec: spec, By: "ann", Members: cluster(allNodes...)}
}

// TestEndAfterMinReadyCompletesUpdate has a child finish after min_ready, before the leader has proposed
// an Advance. The rig also checks that Changed names the tree, whose progress is shown.
func TestEndAfterMinReadyCompletesUpdate(t *testing.T) {
	p := newPlayer(t, "shop update=1:10s\n  a transient\n  b", "start", "settle")
	p.edit("shop update=1:10s\n  a transient run=v2\n  b run=v2")
	p.play("stopped shop/a", "up shop/a", "at 10s", "exit shop/a")
	status, _ := p.tree.Rollout()
	p.expect("1 2", status.Done, status.Total)
}
