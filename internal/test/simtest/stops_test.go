package simtest

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/tree"
)

// batchKey names what was decided at once in a tree.
type batchKey struct {
	tree  string
	epoch tree.Epoch
}

// groups is what the event stream tells of who was to end, and to begin, together.
type groups struct {
	batches map[batchKey][]tree.Ref // the lives that were to end
	keys    []batchKey
	before  map[tree.Ref]tree.Ref
	shaken  map[string][]shake
}

// shake is a loss, a return or a new start of a node: ends of lives may have been taken
// for granted.
type shake struct {
	index uint64
	seen  time.Time
}

func newGroups() groups {
	return groups{
		batches: make(map[batchKey][]tree.Ref),
		before:  make(map[tree.Ref]tree.Ref), shaken: make(map[string][]shake),
	}
}

// recordDecision records a decision about a child. was is the newest life of the child.
func (g *groups) recordDecision(d *tree.Decision, was tree.Ref) {
	switch d.Verdict {
	case tree.VerdictRestart, tree.VerdictMove, tree.VerdictStart:
		if next := (tree.Ref{Path: d.Path, Epoch: d.Epoch}); next != was {
			g.before[next] = was
		}
		if d.Cause.Kind == tree.CauseResume {
			return // its life ended before, alone or with others
		}
	case tree.VerdictStop:
	default:
		return
	}
	key := batchKey{tree.TreeName(d.Path), d.Stamp.Epoch()}
	if g.batches[key] == nil {
		g.keys = append(g.keys, key)
	}
	g.batches[key] = append(g.batches[key], was)
}

// recordNodeEvent notes a record about a node.
func (g *groups) recordNodeEvent(sentence string, index uint64) {
	words := strings.Fields(sentence) // "node NAME is lost"
	if len(words) > 1 {
		g.shaken[words[1]] = append(g.shaken[words[1]], shake{index, time.Now()})
	}
}

// lastHeld is the life that a child had when it got a new epoch: epochs may pass in
// which it never begins.
func (s *sim) lastHeld(ref tree.Ref) (l simproc.Life, ok bool) {
	for range 100 {
		if l, ok = s.procs.Life(ref); ok {
			return l, true
		}
		if ref, ok = s.oracle.groups.before[ref]; !ok {
			break
		}
	}
	return l, false
}

// noticed is how late the oracle may hear of what happened to a node.
const noticed = 30 * time.Second

// hasEndedBy reports whether a life had ended by the given time, or trouble on its node excuses it.
func (s *sim) hasEndedBy(l *simproc.Life, by time.Time) bool {
	if l.Start.IsZero() || l.Alone > 0 || !l.End.IsZero() && !l.End.After(by) {
		return true
	}
	return slices.ContainsFunc(s.oracle.groups.shaken[l.Node], func(k shake) bool {
		return k.index >= l.Epoch.Index() && k.seen.Before(by.Add(noticed))
	})
}

// stopsInOrder: of siblings that are ended together, an elder one is asked to stop only
// when the younger ones have ended, and none begins anew before all have (P4).
func (s *sim) stopsInOrder() (compared int) {
	g := &s.oracle.groups
	for _, key := range g.keys {
		spec, ok := s.client.specAt(key.tree, key.epoch.Index())
		if members := g.batches[key]; ok && len(members) > 1 && anyGated(spec) {
			compared += s.stopsOf(key, spec, members)
		}
	}
	return compared
}

func (s *sim) stopsOf(key batchKey, spec tree.Spec, members []tree.Ref) (compared int) {
	order := workers(spec)
	for _, x := range members {
		for _, y := range members {
			at, other := slices.Index(order, x.Path), slices.Index(order, y.Path)
			old, held := s.lastHeld(y)
			if at < 0 || other < 0 || at == other || !held || !gated(strategyOf(spec, above(x.Path, y.Path))) {
				continue
			}
			asked, stopped := s.procs.Life(x)
			if stopped && at < other && s.orderedBy(key, &asked) && !s.wasEditedBetween(key.tree, x.Epoch, asked.Asked) {
				compared++
				if !s.hasEndedBy(&old, asked.Asked) {
					s.failf("P4: %v was asked to stop (%v) before its younger sibling had ended: %v", &asked, asked.Asked, &old)
				}
			}
			next, begun := s.procs.Life(tree.Ref{Path: x.Path, Epoch: key.epoch})
			if begun && next.Alone == 0 && !old.Asked.IsZero() && old.Epoch != key.epoch && !s.wasEditedBetween(key.tree, key.epoch, next.Begun) {
				compared++
				if !s.hasEndedBy(&old, next.Begun) {
					s.failf("P4: %v was begun (%v) before its sibling, which was ended with it, had ended: %v", &next, next.Begun, &old)
				}
			}
		}
	}
	return compared
}

// orderedBy: the life was asked to stop after that was decided, and because of it.
func (s *sim) orderedBy(key batchKey, l *simproc.Life) bool {
	return l.Why == "ordered to stop" && l.Asked.After(s.oracle.appliedAt(key.epoch.Index()))
}

// wasEditedBetween reports whether a tree was edited after an epoch and by the given time. An edit does not
// make children wait for each other that were ending side by side, and nobody waits for the children that it
// removes.
func (s *sim) wasEditedBetween(tree string, after tree.Epoch, by time.Time) bool {
	for _, at := range s.client.editIndexes(tree) {
		if at > after.Index() && !s.oracle.appliedAt(at).After(by) {
			return true
		}
	}
	return false
}

// above is the supervisor that two children have in common, or the tree.
func above(x, y string) string {
	a, b := strings.Split(x, "/"), strings.Split(y, "/")
	n := 0
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return strings.Join(a[:n], "/")
}

func gated(s tree.Strategy) bool {
	return s == tree.OneForAll || s == tree.RestForOne
}

func anyGated(spec tree.Spec) (any bool) {
	any = gated(spec.Strategy)
	eachChild(spec, func(_ string, c *tree.ChildSpec) {
		any = any || c.Supervisor != nil && gated(c.Supervisor.Strategy)
	})
	return any
}
