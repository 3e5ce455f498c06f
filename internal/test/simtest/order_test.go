package simtest

import (
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/tree"
)

// applied is a spec and the entry that brought it.
type applied struct {
	index uint64
	spec  tree.Spec
}

// specAt gives the spec that a tree had when an entry was applied; ok is false if
// that is not known for sure.
func (c *client) specAt(tree string, index uint64) (spec tree.Spec, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range c.history[tree] {
		if a.index <= index {
			spec, ok = a.spec, true
		}
	}
	return spec, ok && !c.doubt[tree]
}

// editIndexes returns the indexes of the entries that set the spec of a tree.
func (c *client) editIndexes(tree string) (indexes []uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range c.history[tree] {
		indexes = append(indexes, a.index)
	}
	return indexes
}

// inOrder: of siblings that were decided on together, none begins while one that
// comes before it is on its way up, or before that one has begun (P4).
func (s *sim) inOrder() (compared int) {
	batches := make(map[string][]simproc.Life)
	var keys []string
	for _, l := range s.procs.Lives() {
		key := parent(l.Path) + "@" + l.Epoch.String()
		if batches[key] == nil {
			keys = append(keys, key)
		}
		batches[key] = append(batches[key], l)
	}
	for _, key := range keys {
		lives := batches[key]
		spec, ok := s.client.specAt(tree.TreeName(lives[0].Path), lives[0].Epoch.Index())
		if !ok || strategyOf(spec, parent(lives[0].Path)) == tree.OneForOne {
			continue // independent children start side by side
		}
		order := workers(spec)
		slices.SortStableFunc(lives, func(a, b simproc.Life) int {
			return slices.Index(order, a.Path) - slices.Index(order, b.Path)
		})
		for j := 1; j < len(lives); j++ {
			s.checkStartOrder(&lives[j-1], &lives[j])
			compared++
		}
	}
	return compared
}

// strategyOf gives the strategy of a supervisor, or of the tree itself.
func strategyOf(spec tree.Spec, of string) tree.Strategy {
	strategy := spec.Strategy
	eachChild(spec.Expand(), func(path string, c *tree.ChildSpec) {
		if path == of && c.Supervisor != nil {
			strategy = c.Supervisor.Strategy
		}
	})
	return strategy
}

// checkStartOrder checks two neighbours of one batch.
func (s *sim) checkStartOrder(a, b *simproc.Life) {
	switch {
	case a.Path == b.Path || b.Start.IsZero() || b.Alone > 0:
	case a.Begun.After(b.Begun):
		s.failf("P4: %v was begun before its elder sibling %v", b, a)
	case !a.End.IsZero() && !a.End.After(b.Begun): // it came and went
	case a.Up.IsZero() || a.Up.After(b.Begun):
		s.failf("P4: %v was begun before its elder sibling was up: %v", b, a)
	}
}

// TestStartWaitsForReady: under rest_for_one no child begins before its elder siblings are
// ready, though one of them crashes after its start and before that, or its machine is lost
// then.
func TestStartWaitsForReady(t *testing.T) {
	for seed := range uint64(6) {
		bubble(t, options{seed: seed + 1, nodes: 3, profile: gossip.LAN, verbose: verbose()}, func(s *sim) {
			const ready = 3 * time.Second
			s.procs.Otherwise(simproc.Script{UpAfter: ready, StopTime: 20 * time.Millisecond})
			s.formCluster()
			s.apply(flatTree("shop", tree.RestForOne, 4))
			path := []string{"shop/c2", "shop/c3"}[seed%2]
			var l simproc.Life
			s.waitUntil(20*time.Second, path+" has begun", func() bool {
				st, _ := s.status(path)
				l, _ = s.procs.Life(tree.Ref{Path: path, Epoch: st.Epoch})
				return !l.Start.IsZero()
			})
			time.Sleep(chanceOf(seed).between(0, ready-100*time.Millisecond))
			m := s.machineNamed(l.Node)
			if seed < 3 {
				m.procs.Kill(path, "SIGKILL")
			} else {
				m.crash()
				time.Sleep(10 * time.Second)
				m.boot()
			}
			s.waitUntilSettled(30 * time.Second)
			if l, _ = s.procs.Life(l.Ref); !l.Up.IsZero() || l.End.IsZero() {
				s.failf("%v was to end before it was ready, so nothing is shown", &l)
			}
			s.readyInOrder(workers(flatTree("shop", tree.RestForOne, 4)))
			s.checkPromises()
			s.fillOutcome(&outcome{})
		})
	}
}

// readyInOrder: when a life of one of these siblings was begun, each before it had one that
// was ready.
func (s *sim) readyInOrder(siblings []string) {
	s.t.Helper()
	lives := s.procs.Lives()
	for _, l := range lives {
		for _, elder := range siblings[:slices.Index(siblings, l.Path)] {
			if !slices.ContainsFunc(lives, func(e simproc.Life) bool {
				return e.Path == elder && !e.Up.IsZero() && !e.Up.After(l.Begun) && (e.End.IsZero() || e.End.After(l.Begun))
			}) {
				s.failf("P4: %v was begun (%v), and %s was not ready", &l, l.Begun, elder)
			}
		}
	}
}
