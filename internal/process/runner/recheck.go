package runner

import (
	"slices"
	"time"
)

// This file retries the preparation of programs that could not start because this node lacked something.
// Somebody may have installed it since.

const (
	// maxUnfitSpecs is how many Specs are rechecked. The newest are kept.
	maxUnfitSpecs = 64
	// Each Spec is rechecked every recheckInterval, for recheckDuration.
	recheckInterval = 5 * time.Second
	recheckDuration = 6 * time.Minute
)

// unfitSpec is a Spec that could not be started, with the time of the attempt.
type unfitSpec struct {
	spec  *Spec
	since time.Time
}

// recheckLater adds s to the Specs that are rechecked. Under mu.
func (r *Runner) recheckLater(s *Spec) {
	r.unfitSpecs = append(r.unfitSpecs, unfitSpec{s, time.Now()})
	if more := len(r.unfitSpecs) - maxUnfitSpecs; more > 0 {
		r.unfitSpecs = slices.Delete(r.unfitSpecs, 0, more)
	}
}

// recheckLoop calls recheckUnfitSpecs at intervals, until the runner ends.
func (r *Runner) recheckLoop() {
	tick := time.NewTicker(recheckInterval)
	defer tick.Stop()
	for {
		select {
		case <-r.quit:
			return
		case <-tick.C:
			r.recheckUnfitSpecs()
		}
	}
}

// recheckUnfitSpecs sends one Found event if any of the Specs could be started now, and removes those
// Specs.
func (r *Runner) recheckUnfitSpecs() {
	r.mu.Lock()
	r.unfitSpecs = slices.DeleteFunc(r.unfitSpecs, func(l unfitSpec) bool { return time.Since(l.since) > recheckDuration })
	all := slices.Clone(r.unfitSpecs)
	r.mu.Unlock()
	all = slices.DeleteFunc(all, func(l unfitSpec) bool {
		_, err := r.prepareLaunch(l.spec)
		return isUnfitError(err)
	})
	if len(all) == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unfitSpecs = slices.DeleteFunc(r.unfitSpecs, func(l unfitSpec) bool { return slices.Contains(all, l) })
	r.events.put(Event{Key: all[0].spec.Key, Kind: Found, At: time.Now()})
}
