package check

import (
	"slices"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// groupMember is a life in a group, with its position in the start order.
type groupMember struct {
	*life
	place int
}

// checkGroupOrder checks P4. Lives of a group that share a decision start in order, and only after all
// older lives of those children have ended. Lives that are asked to stop end in reverse order, unless a
// fault affected their node.
func checkGroupOrder(in *Input, v *Verdict) {
	byChild := in.livesByChild()
	groups := make(map[string][]groupMember)
	for _, c := range in.Run.Children {
		if c.Group == "" {
			continue
		}
		for _, l := range byChild[c.Path] {
			groups[c.Group] = append(groups[c.Group], groupMember{l, c.Place})
		}
	}
	batches, stops := 0, 0
	for _, lives := range groups {
		byEpoch := make(map[uint64][]groupMember)
		for _, m := range lives {
			byEpoch[m.Epoch] = append(byEpoch[m.Epoch], m)
		}
		for epoch, batch := range byEpoch {
			if len(batch) > 1 {
				batches++
			}
			slices.SortFunc(batch, func(a, b groupMember) int { return a.place - b.place })
			in.checkStartOrder(batch, v)
			in.checkOlderLivesEnded(batch, lives, epoch, v)
			stops += in.checkStopOrder(batch, v)
		}
	}
	v.requireCoverage(batches >= 3, "%d groups began together", batches)
	v.requireCoverage(stops > 0, "no group was stopped")
	v.addCount("groups that began together", batches)
	v.addCount("stops in order", stops)
}

// checkStartOrder checks that each life of a sorted batch starts after its predecessor.
func (in *Input) checkStartOrder(batch []groupMember, v *Verdict) {
	for i := 1; i < len(batch); i++ {
		if a, b := batch[i-1], batch[i]; a.place < b.place && b.Time < a.Time {
			v.addFinding("%s began %v before %s, which stands before it (epoch %d)", b.Child, a.Time.Sub(b.Time), a.Child, a.Epoch)
		}
	}
}

// checkOlderLivesEnded checks that no life of the batch starts while an older life of one of its
// children runs. Only exclusive children are checked, because only they have this guarantee on an
// unreachable node.
func (in *Input) checkOlderLivesEnded(batch, all []groupMember, epoch uint64, v *Verdict) {
	places := make(map[int]bool)
	first := history.Never
	for _, m := range batch {
		places[m.place] = true
		first = min(first, m.Time)
	}
	for _, old := range all {
		if old.Epoch < epoch && places[old.place] && old.last > first && in.childByPath(old.Child).Exclusive && !in.wasFrozenNearEnd(old.life) {
			v.addFinding("%s of epoch %d still ran %v after its group began anew with epoch %d", old.Child, old.Epoch, old.last.Sub(first), epoch)
		}
	}
}

func (in *Input) wasFrozenNearEnd(l *life) bool {
	return in.wasFrozenMatching(l, func(e history.Effect) bool { return e.To.Add(faultAftermath) > l.last })
}

// endedDuringFault reports whether a fault affected the life's node when it ended. A node that cannot
// reach the leader stops its exclusive children when its lease expires, in any order.
func (in *Input) endedDuringFault(l *life) bool {
	return slices.ContainsFunc(in.Faults, func(f history.Fault) bool {
		return slices.Contains(f.Nodes, l.Node) && f.Start < l.last && f.End.Add(faultAftermath) > l.last
	})
}

// checkStopOrder checks that a later life in the batch had ended before an earlier one was asked to
// stop. It returns the number of pairs that it compared.
func (in *Input) checkStopOrder(batch []groupMember, v *Verdict) (n int) {
	for i, a := range batch {
		for _, b := range batch[i+1:] {
			if a.term == 0 || b.term == 0 || a.place == b.place {
				continue
			}
			n++
			if b.last > a.term && !in.endedDuringFault(a.life) && !in.endedDuringFault(b.life) {
				v.addFinding("%s was asked to stop %v before %s, which stands after it, had ended (epoch %d)",
					a.Child, b.last.Sub(a.term), b.Child, a.Epoch)
			}
		}
	}
	return n
}
