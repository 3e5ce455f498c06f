package route

import (
	"maps"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/internal/wire/link"
)

// Table holds what one relay knows about each worker, by path.
type Table map[string]*worker

type worker struct {
	load  int           // connections from this node, including attempts in progress
	avoid time.Duration // until this time, other instances are tried first
	floor fence.Token   // the latest run that a route or a gate has named
	// admitted is the run to which the open connections were admitted.
	admitted fence.Token
	open     int
}

func (t Table) getOrAddWorker(path string) *worker {
	if t[path] == nil {
		t[path] = new(worker)
	}
	return t[path]
}

// Next returns the index of the instance with the fewest connections. It chooses an avoided instance
// only if all instances are avoided, and a kept run only if there is nothing else. random breaks ties.
// The route must not be empty.
func (t Table) Next(route []link.Backend, now time.Duration, random func(n int) int) int {
	const avoided, kept = 1 << 29, 1 << 30
	best, least, ties := 0, 0, 0
	for i := range route {
		w := t.getOrAddWorker(route[i].Path)
		cost := w.load
		if now < w.avoid {
			cost += avoided
		}
		if route[i].Kept {
			cost += kept
		}
		if i == 0 || cost < least {
			best, least, ties = i, cost, 1
		} else if cost == least {
			ties++
			if random(ties) == 0 {
				best = i
			}
		}
	}
	return best
}

// Count adds n to the number of connections of a worker.
func (t Table) Count(path string, n int) { t.getOrAddWorker(path).load += n }

// Avoid makes Next prefer other instances until the given time.
func (t Table) Avoid(path string, until time.Duration) { t.getOrAddWorker(path).avoid = until }

// Floor returns the oldest run of a worker from which clients may receive data.
func (t Table) Floor(path string) fence.Token { return t.getOrAddWorker(path).floor }

// Raise records that a run exists. It returns true if that makes open connections stale. The caller must
// then end them.
func (t Table) Raise(path string, run fence.Token) bool {
	w := t.getOrAddWorker(path)
	if run.Compare(w.floor) <= 0 {
		return false
	}
	w.floor = run
	return w.open > 0
}

// Stale reports whether a later run is known. A worker that is not exclusive has the zero Token, which
// is never stale.
func (t Table) Stale(path string, run fence.Token) bool {
	return run != fence.Token{} && run.Compare(t.Floor(path)) < 0
}

// Verdict says what to do with a connection that a gate has accepted.
type Verdict int

const (
	Admit  Verdict = iota // bytes may pass; Leave must follow
	Wait                  // connections to an older run must leave first
	Refuse                // there is a later run
)

// Enter decides whether a connection to a run may carry data. Raise must have been called for the run.
func (t Table) Enter(path string, run fence.Token) Verdict {
	switch w := t.getOrAddWorker(path); {
	case run == fence.Token{}:
	case t.Stale(path, run):
		return Refuse
	case w.open > 0 && w.admitted != run:
		return Wait
	default:
		w.admitted = run
		w.open++
	}
	return Admit
}

// Leave records that the client of an admitted connection will receive nothing more.
func (t Table) Leave(path string, run fence.Token) {
	if run != (fence.Token{}) {
		t.getOrAddWorker(path).open--
	}
}

// Prune forgets the workers without connections that have no address any more.
func (t Table) Prune(served func(path string) bool) {
	maps.DeleteFunc(t, func(path string, w *worker) bool { return w.load == 0 && w.open == 0 && !served(path) })
}
