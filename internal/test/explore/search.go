package main

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"
)

// report is what the exploration of a scope found.
type report struct {
	name          string
	states, steps int
	depth         int // of the longest of all shortest ways
	closed        bool
	took          time.Duration
	broken        *violation
	story         []string // the shortest way to it
}

func (r *report) String() string {
	how := "closed"
	if !r.closed {
		how = "bounded"
	}
	if r.broken != nil {
		how = "VIOLATION"
	}
	return fmt.Sprintf("%-58s %9d states %10d transitions, depth %3d, %-7s %6.1f s", r.name, r.states, r.steps, r.depth, how, r.took.Seconds())
}

// search is an exploration under way.
type search struct {
	*scope
	*report
	root uint64
	from map[uint64]uint64 // by the key of a world: the key of the one that it was reached from
	live map[uint64]bool
	next []*world
}

// search visits every world that the scope allows, nearest first, until a promise is
// found broken or limit worlds were visited (0: all).
func (sc *scope) search(limit int) (r report) {
	began := time.Now()
	defer func() { r.took = time.Since(began) }()
	r.name, r.states = sc.name, 1
	first := sc.begin()
	root := first.key(true)
	s := &search{scope: sc, report: &r, root: root, from: map[uint64]uint64{root: root}, live: make(map[uint64]bool)}
	level := []*world{first}
	for {
		s.next = nil
		for i, w := range level {
			level[i] = nil // its memory is needed
			s.visit(w)
			if r.broken != nil || limit > 0 && r.states >= limit {
				return r
			}
		}
		if level = s.next; len(level) == 0 {
			r.closed = true
			return r
		}
		r.depth++
	}
}

// visit examines a world, and adds to next what follows from it and is new.
func (s *search) visit(w *world) {
	at := w.key(true)
	if w.examine(s.live); w.broken != nil {
		if s.broken, s.story = w.broken, s.tell(s.from, s.root, at, nil); w.tree != nil {
			s.story = append(s.story, w.healing()...)
		}
		return
	}
	w.moves(func(m move) {
		if s.broken != nil {
			return
		}
		to := w.after(m)
		if to == nil {
			return
		}
		s.steps++
		if to.broken != nil {
			s.broken, s.story = to.broken, s.tell(s.from, s.root, at, &m)
			return
		}
		key := to.key(true)
		if _, seen := s.from[key]; seen {
			return
		}
		s.from[key] = at
		s.states++
		to.tree = nil // it is made again from its state
		s.next = append(s.next, to)
	})
}

// examine wakes a world and tries in it what is not explored.
func (w *world) examine(live map[uint64]bool) {
	if w.wake(); w.broken == nil {
		w.repeats()
	}
	if w.broken == nil {
		w.heals(live)
	}
}

// tell walks the shortest way to a world once more, and writes it down as a script; last
// is one move more.
func (sc *scope) tell(from map[uint64]uint64, root, goal uint64, last *move) []string {
	way := []uint64{goal}
	for k := goal; k != root; {
		k = from[k]
		way = append(way, k)
	}
	slices.Reverse(way)
	w := sc.begin()
	story := sc.opening(w)
	for _, want := range way[1:] {
		var to *world
		w.moves(func(m move) {
			if to != nil {
				return
			}
			if t := w.after(m); t != nil && t.key(true) == want {
				story = append(story, w.lineOf(m)...)
				to = t
			}
		})
		if w = to; w == nil {
			return append(story, "# and the way is lost: two worlds with the same key differ")
		}
	}
	if last != nil {
		story = append(story, w.lineOf(*last)...)
	}
	return story
}

// opening is how the story of a world begins.
func (sc *scope) opening(w *world) []string {
	story := []string{"tree", render(&sc.specs[0]) + "----", ""}
	if len(w.st.Follows) > 0 {
		story = append(story, "followed "+w.st.Follows[0].Path)
	}
	return append(story, "start")
}

// toldNodes is what the tree hears of the nodes before a move.
func (w *world) toldNodes(m move) []string {
	if !w.each {
		return nil
	}
	c := w.after(m)
	if c == nil || reflect.DeepEqual(c.st.Members, w.st.Members) {
		return nil
	}
	var names []string
	for _, m := range c.st.Members {
		if m.Here {
			names = append(names, m.Name)
		} else {
			names = append(names, "!"+m.Name)
		}
	}
	return []string{"nodes are=(" + strings.Join(names, ",") + ")"}
}

// lineOf is a move as a script has it, with what only the world knows as a comment.
func (w *world) lineOf(m move) []string {
	d := &deeds[m.deed]
	if line := d.line(w, m); line != "" {
		return append(w.toldNodes(m), line)
	}
	return []string{fmt.Sprintf("# %s %s on %s", d.name, w.family()[m.who].path, hostNames[m.host])}
}
