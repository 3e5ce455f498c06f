package leasemodel

import (
	"slices"
	"time"
)

// Report is what an exploration found.
type Report struct {
	States, Steps int
	// Depth is the number of steps of the longest of all shortest ways.
	Depth int
	Took  time.Duration
	// Whole: nothing is left within the scope.
	Whole bool
	// Broken is the promise that the shortest story breaks.
	Broken Promise
	Story  []string
	// Seen counts the steps that were one of the situations.
	Seen [situations]int
}

// search is an exploration under way.
type search struct {
	*Scope
	*Report
	first   state
	seen    *visited
	further []state // found in this level, for the next
}

// Explore visits every state that the scope allows, those with the shortest ways
// first, until a promise is broken. States are told apart by a hash of 64 bits:
// among ten million, two are taken for one with a chance of 3 in a million.
func (sc Scope) Explore() (rep Report) {
	began := time.Now()
	defer func() { rep.Took = time.Since(began) }()
	s := search{Scope: &sc, Report: &rep, first: sc.start(), seen: newVisited()}
	s.seen.add(s.first.key(), s.first.key())
	rep.States = 1
	for level := []state{s.first}; len(level) > 0; level = s.further {
		s.further = nil
		for i := range level {
			s.visit(&level[i])
			if rep.Broken != Kept || sc.Limit > 0 && rep.States >= sc.Limit {
				return rep
			}
		}
		if len(s.further) > 0 {
			rep.Depth++
		}
	}
	rep.Whole = true
	return rep
}

// visit takes every step that is possible from a state, and notes the states that are new.
func (s *search) visit(at *state) {
	from := at.key()
	s.next(at, func(a act, to state) {
		s.Steps++
		s.trim(&to)
		s.witness(at, a, &to)
		key := to.key()
		if s.Broken != Kept || !s.seen.add(key, from) {
			return
		}
		s.States++
		if p := s.judge(&to); p != Kept {
			s.Broken = p
			s.Story = s.tell(s.seen, s.first, key)
			return
		}
		s.further = append(s.further, to)
	})
}

// tell walks the shortest way to a state once more, and tells each step.
func (sc *Scope) tell(seen *visited, at state, goal uint64) []string {
	first := at.key()
	way := []uint64{goal}
	for k := goal; k != first; {
		k = seen.from(k)
		way = append(way, k)
	}
	slices.Reverse(way)
	var story []string
	for _, want := range way[1:] {
		var to state
		var did act
		done := false
		sc.next(&at, func(a act, s state) {
			sc.trim(&s)
			if !done && s.key() == want {
				to, did, done = s, a, true
			}
		})
		story = append(story, did.String(&at, &to))
		at = to
	}
	return story
}
