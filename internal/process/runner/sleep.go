package runner

import (
	"strings"
	"time"
)

// This file has what the runner does for children that have a process only while they have clients.

const (
	// asleepSuffix follows the key of a sleeping child in the list of waiting starts. Version 0.9 ignores such an entry.
	asleepSuffix = " asleep"
	// minWakePause is the shortest pause between two health checks of a child for which a client waits.
	minWakePause = 2 * time.Millisecond
)

// MarkAsleep tells the next agent whether key is a run that sleeps when it has no process.
func (r *Runner) MarkAsleep(key string, isAsleep bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if isAsleep {
		r.pacing.unforked.Add(key + asleepSuffix)
	} else {
		r.pacing.unforked.Remove(key + asleepSuffix)
	}
}

// CutAsleepMark returns the key in an entry of the list of waiting starts, and whether MarkAsleep has made the entry.
func CutAsleepMark(entry string) (key string, isAsleep bool) {
	return strings.CutSuffix(entry, asleepSuffix)
}

// pauseAfterFailedCheck returns how long to wait after a failed health check of a child that is not up yet. The check began
// at attempt, and the first check at first. After a wake, the pause grows with the wait, and is at least as long as the check.
func (s *Spec) pauseAfterFailedCheck(interval time.Duration, first, attempt time.Time) time.Duration {
	if !s.IsWake {
		return interval
	}
	return min(interval, max(minWakePause, time.Since(first)/20, time.Since(attempt)))
}
