package main

import (
	"math/rand/v2"
	"time"
)

// stroll is how many deeds a random walk has at most.
const stroll = 60

// wander goes so many random ways through a scope that is too large to be closed. It gets
// deeper than a search does, and what it finds is not the shortest story.
func (sc *scope) wander(walks int, seed uint64) (r report) {
	began := time.Now()
	defer func() { r.took = time.Since(began) }()
	r.name = sc.name
	live := make(map[uint64]bool)
	random := rand.New(rand.NewPCG(seed, 0))
	for range walks {
		w := sc.begin()
		r.story = sc.opening(w)
		for range stroll {
			if w.examine(live); w.broken != nil {
				if r.broken = w.broken; w.tree != nil {
					r.story = append(r.story, w.healing()...)
				}
				return r
			}
			var ways []move
			w.moves(func(m move) { ways = append(ways, m) })
			if len(ways) == 0 {
				break
			}
			m := ways[random.IntN(len(ways))]
			to := w.after(m)
			if to == nil {
				continue
			}
			r.story = append(r.story, w.lineOf(m)...)
			r.steps++
			if w = to; w.broken != nil {
				r.broken = w.broken
				return r
			}
		}
	}
	r.story = nil
	return r
}
