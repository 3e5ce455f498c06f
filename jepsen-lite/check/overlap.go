package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// maxOverlapAfterThaw is how long two lives of an exclusive child may overlap after a whole node was
// frozen for longer than its lease (P13).
const maxOverlapAfterThaw = 100 * time.Millisecond

// faultAftermath is how long after its end a fault still excuses a violation.
const faultAftermath = 2 * time.Second

// checkOverlap checks P13: an exclusive child has at most one life at any time. A frozen node excuses an
// overlap shorter than maxOverlapAfterThaw. A clock outside what leases assume excuses any overlap,
// which is still counted.
func checkOverlap(in *Input, v *Verdict) {
	children, lives, moved := 0, 0, 0
	var froze, wrong, longest time.Duration
	byChild := in.livesByChild()
	for _, c := range in.Run.Children {
		if !c.Exclusive {
			continue
		}
		children++
		all := byChild[c.Path]
		lives += len(all)
		v.requireCoverage(len(all) > 0, "%s never ran", c.Path)
		for i, b := range all {
			if i > 0 && all[i-1].Node != b.Node {
				moved++
			}
			for _, a := range all[:i] {
				for _, both := range in.overlappingSpans(a, b) {
					switch d := both.length(); {
					case (in.wasFrozenAtOverlap(a, both) || in.wasFrozenAtOverlap(b, both)) && d < maxOverlapAfterThaw:
						froze = max(froze, d)
					case in.hadSkewedClock(a, b, both):
						wrong = max(wrong, d)
					default:
						longest = max(longest, d)
						v.addFinding("%s ran twice for %v: on %s (epoch %d, pid %d) and on %s (epoch %d, pid %d), at %d",
							c.Path, d, a.Node, a.Epoch, a.PID, b.Node, b.Epoch, b.PID, both.from)
					}
				}
			}
		}
	}
	v.requireCoverage(children > 0, "the workload has no exclusive child")
	v.addCount("exclusive children", children)
	v.addCount("lives", lives)
	v.addCount("moves", moved)
	v.addCount("longest overlap, µs", int(longest.Microseconds()))
	v.addCount("longest after a freeze, µs", int(froze.Microseconds()))
	v.addCount("longest under a clock beyond bounds, µs", int(wrong.Microseconds()))
}

// overlappingSpans returns the times in which both lives ran.
func (in *Input) overlappingSpans(a, b *life) []span {
	if a.last < b.Time || b.last < a.Time {
		return nil
	}
	var all []span
	for _, s := range in.runningSpans(a) {
		for _, o := range in.runningSpans(b) {
			if m := s.intersect(o); m.from < m.to {
				all = append(all, m)
			}
		}
	}
	return all
}

// wasFrozenAtOverlap reports whether l was frozen with its whole node when the overlap began, or shortly
// before.
func (in *Input) wasFrozenAtOverlap(l *life, both span) bool {
	return in.wasFrozenMatching(l, func(e history.Effect) bool { return e.From <= both.from && both.from <= e.To.Add(faultAftermath) })
}

// hadSkewedClock reports whether the node of either life had a clock outside the assumed bounds when the
// overlap began, or shortly before.
func (in *Input) hadSkewedClock(a, b *life, both span) bool {
	return slices.ContainsFunc(in.Faults, func(f history.Fault) bool {
		return f.Clock && f.Start <= both.from && both.from <= f.End.Add(faultAftermath) &&
			(slices.Contains(f.Nodes, a.Node) || slices.Contains(f.Nodes, b.Node))
	})
}

// fencingToken is what a resource compares: first the generation, then the epoch.
type fencingToken struct{ generation, epoch uint64 }

func (t fencingToken) String() string { return fmt.Sprintf("%d.%d", t.generation, t.epoch) }

func (t fencingToken) before(o fencingToken) bool {
	return t.generation < o.generation || t.generation == o.generation && t.epoch < o.epoch
}

// fencedResource is the register that one child writes to.
type fencedResource struct {
	newest fencingToken
	value  uint64
	nodes  map[fencingToken]string // where the owner of each token ran
}

// checkFencing checks the other half of P13: a resource that checks epochs accepts writes in epoch
// order, and each epoch belongs to one node.
func checkFencing(in *Input, v *Verdict) {
	node := make(map[int]string) // of each life
	for _, b := range in.Beats {
		if b.Type == history.Born {
			node[b.Life] = b.Node
		}
	}
	all := make(map[string]*fencedResource)
	accepted, handed := 0, 0
	for _, a := range in.Attempts {
		r := all[a.Child]
		if r == nil {
			r = &fencedResource{nodes: make(map[fencingToken]string)}
			all[a.Child] = r
		}
		t := fencingToken{a.Generation, a.Epoch}
		if !a.Accepted {
			if !t.before(r.newest) {
				v.addFinding("%s: epoch %v was refused though none newer was seen", a.Child, t)
			}
			continue
		}
		accepted++
		if t != r.newest {
			handed++
		}
		r.checkAcceptedWrite(a, t, node[a.Life], v)
	}
	v.requireCoverage(accepted > 0, "no addition was accepted")
	v.addCount("accepted", accepted)
	v.addCount("refused", len(in.Attempts)-accepted)
	v.addCount("epochs", handed)
}

// checkAcceptedWrite checks and records an increment that r accepted from a life on node.
func (r *fencedResource) checkAcceptedWrite(a history.Attempt, t fencingToken, node string, v *Verdict) {
	if t.before(r.newest) {
		v.addFinding("%s: epoch %v was accepted after %v, at %d", a.Child, t, r.newest, a.Time)
	}
	r.value++
	if a.Value != r.value {
		v.addFinding("%s: the register is at %d after %d additions", a.Child, a.Value, r.value)
	}
	r.newest = t
	if o, ok := r.nodes[t]; ok && o != node {
		v.addFinding("%s: epoch %v is of two nodes, %s and %s", a.Child, t, o, node)
	}
	r.nodes[t] = node
}
