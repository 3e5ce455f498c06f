package usage

import (
	"slices"
	"sync"
	"time"
)

const writesWindow = 5 * time.Minute

// Writes remembers how long the latest writes to a disk took.
type Writes struct {
	mu   sync.Mutex
	next int
	ring [512]write
}

type write struct {
	at   time.Time
	took time.Duration
}

// Observe records a write that has just ended.
func (w *Writes) Observe(took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ring[w.next] = write{time.Now(), took}
	w.next = (w.next + 1) % len(w.ring)
}

// recentP99 returns the 99th percentile of the recent writes, and their number. It rounds the rank down,
// so that one slow write among few does not count.
func (w *Writes) recentP99(now time.Time) (seconds float64, count int) {
	var recent []time.Duration
	w.mu.Lock()
	for _, one := range &w.ring {
		if now.Sub(one.at) < writesWindow {
			recent = append(recent, one.took)
		}
	}
	w.mu.Unlock()
	if len(recent) == 0 {
		return 0, 0
	}
	slices.Sort(recent)
	return recent[(len(recent)-1)*99/100].Seconds(), len(recent)
}
