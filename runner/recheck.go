package runner

import (
	"slices"
	"time"
)

// This file looks again for what this node lacked when it was to start a program: somebody may have
// installed it.

const (
	// maxLacking is how many specs are looked at, the newest ones.
	maxLacking = 64
	// lookStep is the pause between two looks, and lookTime is how long each is looked at.
	lookStep = 5 * time.Second
	lookTime = 6 * time.Minute
)

// lacking is a spec that could not be started, since a time.
type lacking struct {
	spec  *Spec
	since time.Time
}

// lookFor has a spec looked at from now on. Under mu.
func (r *Runner) lookFor(s *Spec) {
	r.lacking = append(r.lacking, lacking{s, time.Now()})
	if more := len(r.lacking) - maxLacking; more > 0 {
		r.lacking = slices.Delete(r.lacking, 0, more)
	}
}

// lookAgain looks for all of them, until the runner ends.
func (r *Runner) lookAgain() {
	tick := time.NewTicker(lookStep)
	defer tick.Stop()
	for {
		select {
		case <-r.quit:
			return
		case <-tick.C:
			r.look()
		}
	}
}

// look reports that something was found, once for all that could be started now.
func (r *Runner) look() {
	r.mu.Lock()
	r.lacking = slices.DeleteFunc(r.lacking, func(l lacking) bool { return time.Since(l.since) > lookTime })
	all := slices.Clone(r.lacking)
	r.mu.Unlock()
	all = slices.DeleteFunc(all, func(l lacking) bool {
		_, err := r.prepare(l.spec)
		return isLack(err)
	})
	if len(all) == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lacking = slices.DeleteFunc(r.lacking, func(l lacking) bool { return slices.Contains(all, l) })
	r.events.put(Event{Key: all[0].spec.Key, Kind: Found, At: time.Now()})
}
