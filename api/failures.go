package api

import (
	"net/netip"
	"sync"
	"time"
)

// Limits of wrong credentials.
const (
	maxFailures    = 10 // of one address at once; then one in failureTime
	failureTime    = time.Second
	maxFailureFrom = 10_000 // addresses that are remembered; all others count as one
)

// failures counts wrong credentials by address. The zero value is ready.
type failures struct {
	mu sync.Mutex
	// paid has, for each address, the time at which all of its failures are forgotten.
	paid map[netip.Prefix]time.Time
}

// allow counts a failure, and reports whether there were not too many before.
func (f *failures) allow(from netip.Addr, now time.Time) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.paid == nil {
		f.paid = make(map[netip.Prefix]time.Time)
	}
	who := sourceOf(from)
	if _, known := f.paid[who]; !known && len(f.paid) >= maxFailureFrom {
		for other, at := range f.paid {
			if !at.After(now) {
				delete(f.paid, other)
			}
		}
		if len(f.paid) >= maxFailureFrom {
			who = netip.Prefix{}
		}
	}
	at := f.paid[who]
	if at.Before(now) {
		at = now
	}
	if at.Sub(now) > (maxFailures-1)*failureTime {
		return false
	}
	f.paid[who] = at.Add(failureTime)
	return true
}
