package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is what nodes do without a leader: they answer ends of processes themselves,
// by what they were lent (package supervisor, "Alone"), and tell it when they are back.

// lent is a budget that a node has with the order for a life, and since when.
type lent struct {
	host  int
	epoch tree.Epoch
	tree.LocalBudget
	since time.Duration
}

// young: there may be charges of before it, so that time changes what it allows.
func (l *lent) young(now time.Duration) bool {
	return (l.Used > 0 || l.Left != l.Share) && now-l.since <= period
}

// solo is what a node did to one life alone, as its agent remembers it.
type solo struct {
	who, host   int
	epoch       tree.Epoch
	count, told int // restarts
	row         int
	at          []time.Duration // of those that may count; never changed in place
}

// answer is an end that was followed by a restart, by the log or by a node: the end of the
// process of a life after so many restarts alone.
type answer struct {
	epoch tree.Epoch
	nth   int
	at    time.Duration
	// known: it is in the window. past: no window of now begins before it. closed: its
	// node cannot tell of it any more.
	known, past, closed bool
}

// ofAlone is what nodes do alone, and how the log hears of it.
var ofAlone = []deed{
	{"again", listAgain, doAgain, silent},
	{"tell", listTell, doTell, lineTell},
}

// solo gives what a node did to a life alone; nil if nothing.
func (w *world) solo(k, h int, e tree.Epoch) *solo {
	for i := range w.solos {
		if s := &w.solos[i]; s.who == k && s.host == h && s.epoch == e {
			return s
		}
	}
	return nil
}

// untold: the log does not know yet all that a node did alone, and hears that first.
func (w *world) untold(h int) bool {
	return slices.ContainsFunc(w.solos, func(s solo) bool { return s.host == h && s.told < s.count })
}

// listAgain: as package agent does it (planAlone).
func listAgain(w *world, emit func(who, host, arg int)) {
	for i := range w.procs {
		p := &w.procs[i]
		if p.end != failed && p.end != normal || w.hosts[p.host].reach != cut || w.runs(p.who, p.host) != nil {
			continue
		}
		o, ok := w.ordered(p.who, p.host)
		if !ok || o.halt || o.epoch != p.epoch || o.lent.Share == 0 || o.lent.Transient && p.end == normal {
			continue
		}
		s := w.solo(p.who, p.host, p.epoch)
		if s == nil {
			s = &solo{}
		}
		if p.nth != s.count || p.sent && !o.lent.Sure(s.count) {
			continue
		}
		if _, _, wait := o.lent.Next(w.ages(s), s.row, w.now-o.lent.since); wait == 0 {
			emit(p.who, p.host, 0)
		}
	}
}

func (w *world) ages(s *solo) (ages []time.Duration) {
	for _, at := range s.at {
		ages = append(ages, w.now-at)
	}
	return ages
}

// doAgain: what was not on its way to the leader is not told any more.
func doAgain(w *world, m move) error {
	o, _ := w.ordered(m.who, m.host)
	s := w.solo(m.who, m.host, o.epoch)
	if s == nil {
		w.solos = append(w.solos, solo{who: m.who, host: m.host, epoch: o.epoch})
		s = &w.solos[len(w.solos)-1]
	}
	_, s.row, _ = o.lent.Next(w.ages(s), s.row, w.now-o.lent.since)
	w.procs = slices.DeleteFunc(w.procs, func(p proc) bool {
		return p.who == m.who && p.host == m.host && p.epoch == o.epoch && !p.sent
	})
	w.answered(m.who, answer{epoch: o.epoch, nth: s.count, at: w.now})
	s.at = append(slices.Clip(w.recent(s.at)), w.now)
	s.count++
	n := w.node(m.who)
	gone := n == nil || n.Life.Epoch != o.epoch || !held(n) // for the log
	p := proc{
		who: m.who, host: m.host, epoch: o.epoch, nth: s.count, exclusive: o.exclusive, run: o.run, adrift: gone || w.hosts[m.host].down,
	}
	w.judgeBegin(&p)
	w.procs = append(w.procs, p)
	slices.SortFunc(w.procs, byPlace)
	return nil
}

// answered counts a restart, once for each end (P3).
func (w *world) answered(k int, a answer) {
	same := func(b answer) bool { return b.epoch == a.epoch && b.nth == a.nth && (!b.closed || a.known) } // its report may be on its way
	all := slices.Clone(w.answers[k])
	if i := slices.IndexFunc(all, same); i >= 0 { // by the log and by its node, not knowing of each other
		all[i].known = all[i].known || a.known
		w.answers[k] = all
		return
	}
	w.answers[k] = append(all, a)
	for _, last := range w.answers[k] { // a delayed restart lies in the future
		used := 0
		for _, b := range w.answers[k] {
			if !b.past && b.at >= last.at-period && b.at <= last.at {
				used++
			}
		}
		if budget := w.family()[k].max; used > budget && last.at >= w.now {
			w.violate("P3", "%s was restarted %d times within a period, by the log and by nodes, of %d", w.family()[k].path, used, budget)
		}
	}
}

// listTell: a node that is back tells what it did, before anything else of that life.
func listTell(w *world, emit func(who, host, arg int)) {
	for i := range w.solos {
		if s := &w.solos[i]; w.hosts[s.host].reach == up && s.told < s.count && !slices.ContainsFunc(w.solos[:i], func(o solo) bool {
			return o.who == s.who && o.host == s.host && o.told < o.count
		}) {
			emit(s.who, s.host, i)
		}
	}
}

func (w *world) restarted(s *solo) tree.ChildEvent {
	ages := (&tree.LocalBudget{Period: period}).Recent(w.ages(s))
	return tree.ChildEvent{Path: w.family()[s.who].path, Epoch: s.epoch, Type: tree.EventRestarted, Restarts: s.count, Ages: ages}
}

// doTell: it is stale if the log had answered all those ends itself.
func doTell(w *world, m move) error {
	s := &w.solos[m.arg]
	ev := w.restarted(s)
	s.told = s.count
	_ = w.step(ev)
	return nil
}

func lineTell(w *world, m move) string {
	ev := w.restarted(&w.solos[m.arg])
	line := fmt.Sprintf("alone %s %d", ev.Path, ev.Restarts)
	var ages []string
	for _, a := range ev.Ages {
		ages = append(ages, a.String())
	}
	if len(ages) > 0 {
		line += " ages=(" + strings.Join(ages, ",") + ")"
	}
	if n := w.node(m.who); n == nil || n.Life.Epoch != ev.Epoch {
		line += " late"
	}
	return line
}

// merge has the naive window know what a node tells of.
func (w *world) merge(ev tree.ChildEvent) {
	k := w.by[ev.Path]
	all, window := slices.Clone(w.answers[k]), slices.Clone(w.recent(w.own[k]))
	for i := range all {
		if a := &all[i]; a.epoch == ev.Epoch && a.nth < ev.Restarts && !a.known && !a.closed {
			if a.known = true; a.at >= w.now-period {
				window = append(window, a.at)
			}
		}
	}
	slices.Sort(window)
	w.answers[k], w.own[k] = all, window[max(0, len(window)-w.family()[k].max):]
}

// lend follows what the orders of nodes in touch bring: a budget is as old as its figures.
func (w *world) lend() {
	for k := range w.family() {
		now := lent{}
		if w.worker(k) && w.node(k) != nil {
			if name, o, ok := w.tree.Order(w.family()[k].path); ok && o.Local != nil {
				now = lent{hostOf(name), o.Epoch, *o.Local, w.now}
			}
		}
		if was := w.lents[k]; was.host != now.host || was.epoch != now.epoch || was.LocalBudget != now.LocalBudget {
			w.lents[k] = now
		}
	}
}

// reunite: a node is in touch again, with the orders that it had; anew: with none.
func (w *world) reunite(h int, anew bool) {
	if !w.alone {
		return
	}
	for k := range w.lents {
		l := &w.lents[k]
		if l.host != h || l.Share == 0 {
			continue
		}
		l.since = w.now
		for _, o := range w.hosts[h].orders {
			if !anew && o.who == k && o.epoch == l.epoch && o.lent.LocalBudget == l.LocalBudget {
				l.since = o.lent.since
			}
		}
	}
	// What was handed to the former session dies with it.
	w.procs = slices.DeleteFunc(w.procs, func(p proc) bool {
		s := w.solo(p.who, p.host, p.epoch)
		return p.host == h && p.end != running && s != nil && p.nth < s.count
	})
	if anew {
		w.forgetSolos(h)
	}
}

// forgetSolos: the agent of a node is gone, and with it what it had not told.
func (w *world) forgetSolos(h int) {
	for i := range w.solos {
		s := &w.solos[i]
		if s.host != h {
			continue
		}
		all := slices.Clone(w.answers[s.who])
		for j := range all {
			all[j].closed = all[j].closed || all[j].epoch == s.epoch
		}
		w.answers[s.who] = all
	}
	w.solos = slices.DeleteFunc(w.solos, func(s solo) bool { return s.host == h })
	for i := range w.procs {
		if w.procs[i].host == h {
			w.procs[i].nth = 0
		}
	}
}

// settleSolos forgets what nobody will ask for any more.
func (w *world) settleSolos() {
	if !w.alone {
		return
	}
	for h := range w.hosts {
		if x := &w.hosts[h]; x.apart && x.reach == up && w.obeyed(h) {
			x.apart = false
		}
	}
	w.solos = slices.DeleteFunc(w.solos, func(s solo) bool { return s.told == s.count && w.find(s.who, s.host, s.epoch) == nil })
	for k := range w.family() {
		if slices.ContainsFunc(w.answers[k], func(a answer) bool { return w.done(k, a) }) {
			w.answers[k] = slices.DeleteFunc(slices.Clone(w.answers[k]), func(a answer) bool { return w.done(k, a) })
		}
	}
}

// done: an answer is in no window, and no report of that end can come any more.
func (w *world) done(k int, a answer) bool {
	return a.at < w.now-period && !slices.ContainsFunc(w.procs, func(p proc) bool { return p.who == k && p.epoch == a.epoch && p.nth <= a.nth })
}
