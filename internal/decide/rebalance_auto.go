package decide

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// This file decides when the leader moves an instance for balance by itself.

const (
	// rebalanceAfter is how long a node must have been healthy before instances move to it. A new leader does not know
	// how long that has been, so it begins to count when it takes over.
	rebalanceAfter = time.Minute
	// rebalancePause is how long all instances of a child must have run before the next of them moves.
	rebalancePause = 5 * time.Second
	// operatorHold is how long the instances of a child stay where they are after an operator has moved one of them.
	operatorHold = time.Hour
	// maxRebalances is how many children begin a move after one search.
	maxRebalances = 16
)

// crashHold returns how long no instance of a child moves to a node that its instances have left so many times because
// they crashed there.
func crashHold(times int) time.Duration {
	switch times {
	case 1:
		return 10 * time.Minute
	case 2:
		return time.Hour
	}
	return 24 * time.Hour
}

// holds says until when the leader does not move the instances of a child for balance. It is derived from the
// decisions in the state, so it survives a change of the leader.
type holds struct {
	everywhere time.Duration
	onNode     map[string]time.Duration // for moves to one node, by its id
}

func (h holds) until(node string) time.Duration { return max(h.everywhere, h.onNode[node]) }

func holdsOf(set instanceSet) holds {
	h, crashes, lastCrash := holds{onNode: make(map[string]time.Duration)}, make(map[string]int), make(map[string]time.Duration)
	for _, instance := range set.instances {
		for _, d := range set.t.History(instance.Path()) {
			if d.Verdict != tree.VerdictMove {
				continue
			}
			switch d.Cause.Kind {
			case tree.CauseDrain, tree.CauseNodeLost, tree.CauseNodes, tree.CauseRebalance, tree.CauseGroup:
			case tree.CauseOperator:
				h.everywhere = max(h.everywhere, d.Time+operatorHold)
			default: // it crashed, or asked to be moved
				crashes[d.Node] += max(1, d.Count)
				lastCrash[d.Node] = max(lastCrash[d.Node], d.Time)
				h.onNode[d.Node] = lastCrash[d.Node] + crashHold(crashes[d.Node])
			}
		}
	}
	return h
}

// rebalanceSearch finds the moves that the leader makes for balance. It does no work while the state is unchanged and
// no waiting time ends. Otherwise it searches the trees that have changed and those that were uneven before.
type rebalanceSearch struct {
	index, roomAt uint64
	healthySince  map[string]time.Duration // by node id
	uneven        []string                 // names of the trees with an uneven child that has ChildSpec.Rebalance
	wakeAt        time.Duration            // when to search the uneven trees again, even if nothing has changed
}

func (s *rebalanceSearch) dueEvictions(v fsm.View, now time.Duration) (cmds []fsm.Command) {
	timeIsUp := len(s.uneven) > 0 && now >= s.wakeAt
	if s.index == v.Index() && !timeIsUp {
		return nil
	}
	p := newRebalancer(v, now)
	if s.updateHealthySince(p) {
		s.index = 0
	}
	names := v.ChangedSince(s.index)
	if timeIsUp || s.roomAt != v.RoomAt() || len(s.uneven) == 0 {
		names = slices.Compact(slices.Sorted(slices.Values(append(names, s.uneven...))))
		s.wakeAt = now + rebalanceAfter // the record of what a node lacks expires with time
	}
	s.index, s.roomAt = v.Index(), v.RoomAt()
	s.uneven = slices.DeleteFunc(s.uneven, func(name string) bool {
		_, searched := slices.BinarySearch(names, name)
		return searched
	})
	for _, name := range names {
		sets := slices.DeleteFunc(p.unevenSets(name), func(set instanceSet) bool { return !set.instances[0].Spec().Rebalance })
		if len(sets) > 0 {
			s.uneven = append(s.uneven, name)
		}
		for _, set := range sets {
			if len(cmds) == maxRebalances || !set.isCalm() {
				continue
			}
			for _, move := range p.planSpreadingMoves(set, s.targetsFor(set, p), 1) {
				cmds, s.wakeAt = append(cmds, move.Command()), now
			}
		}
	}
	return cmds
}

// updateHealthySince notes which nodes are healthy now. It reports whether a node has become healthy.
func (s *rebalanceSearch) updateHealthySince(p *rebalancer) (added bool) {
	if s.healthySince == nil {
		s.healthySince = make(map[string]time.Duration)
	}
	maps.DeleteFunc(s.healthySince, func(id string, _ time.Duration) bool { return !p.healthy[id] })
	for id := range p.healthy { // order-free: each node by itself
		since, known := s.healthySince[id]
		if !known {
			since, added = p.now, true
		}
		s.healthySince[id] = max(since, p.v.Roster().Node(id).Since)
	}
	return added
}

// targetsFor returns the nodes to which an instance of the set may move now. For the other healthy nodes it notes in
// wakeAt when that changes.
func (s *rebalanceSearch) targetsFor(set instanceSet, p *rebalancer) map[string]bool {
	h, targets := holdsOf(set), make(map[string]bool)
	for _, instance := range set.instances {
		h.everywhere = max(h.everywhere, instance.Since()+rebalancePause)
	}
	for id, since := range s.healthySince { // order-free: a set and a minimum
		if at := max(since+rebalanceAfter, h.until(id)); at > p.now {
			s.wakeAt = min(s.wakeAt, at)
		} else {
			targets[id] = true
		}
	}
	return targets
}
