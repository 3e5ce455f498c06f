package route

import (
	"maps"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/link"
)

// Table is what one relay knows of workers, by their paths.
type Table map[string]*worker

type worker struct {
	load  int           // connections from this node, with those that are asking
	avoid time.Duration // until then others are tried first
	floor fence.Token   // the latest run that anybody has named
	// heard is the run to which open connections were admitted.
	heard fence.Token
	open  int
}

func (t Table) get(path string) *worker {
	if t[path] == nil {
		t[path] = new(worker)
	}
	return t[path]
}

// Next returns the index of the instance with the fewest connections, among those that are not avoided now if
// there are any. random decides between equals. The route must not be empty.
func (t Table) Next(route []link.Backend, now time.Duration, random func(n int) int) int {
	const avoided = 1 << 30
	best, least, ties := 0, 0, 0
	for i := range route {
		w := t.get(route[i].Path)
		cost := w.load
		if now < w.avoid {
			cost += avoided
		}
		if i == 0 || cost < least {
			best, least, ties = i, cost, 1
		} else if cost == least {
			if ties++; random(ties) == 0 {
				best = i
			}
		}
	}
	return best
}

// Count adds to the connections of a worker.
func (t Table) Count(path string, n int) { t.get(path).load += n }

// Avoid has other instances tried first until a time.
func (t Table) Avoid(path string, until time.Duration) { t.get(path).avoid = until }

// Floor returns the oldest run of a worker that may be heard.
func (t Table) Floor(path string) fence.Token { return t.get(path).floor }

// Raise notes that there is this run. It returns true if that makes open connections stale: they must end.
func (t Table) Raise(path string, run fence.Token) bool {
	w := t.get(path)
	if run.Compare(w.floor) <= 0 {
		return false
	}
	w.floor = run
	return w.open > 0
}

// Stale reports whether there is a later run. The zero Token is that of a worker that is not exclusive.
func (t Table) Stale(path string, run fence.Token) bool {
	return run != fence.Token{} && run.Compare(t.Floor(path)) < 0
}

// Verdict says what a connection does that a gate has let in.
type Verdict int

const (
	Admit  Verdict = iota // bytes may pass; Leave must follow
	Wait                  // connections to an older run must leave first
	Refuse                // there is a later run
)

// Enter judges a connection to a run, for which Raise was called.
func (t Table) Enter(path string, run fence.Token) Verdict {
	switch w := t.get(path); {
	case run == fence.Token{}:
	case t.Stale(path, run):
		return Refuse
	case w.open > 0 && w.heard != run:
		return Wait
	default:
		w.heard = run
		w.open++
	}
	return Admit
}

// Leave notes that the client of an admitted connection will hear nothing more.
func (t Table) Leave(path string, run fence.Token) {
	if run != (fence.Token{}) {
		t.get(path).open--
	}
}

// Prune forgets the workers without connections that have no address any more.
func (t Table) Prune(served func(path string) bool) {
	maps.DeleteFunc(t, func(path string, w *worker) bool { return w.load == 0 && w.open == 0 && !served(path) })
}
