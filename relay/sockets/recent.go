package sockets

import (
	"sync"
	"time"
)

// recentListeners caches, by network, the ports of localhost that had a listener a moment ago.
var recentListeners = map[string]*snapshot{"tcp": {}, "udp": {}}

type snapshot struct {
	sync.Mutex
	ports       map[int]bool
	made, until time.Time
}

// Listens reports whether a port of localhost was seen to listen after the given time. The answer may
// lag a little: however many callers there are, at most a tenth of the time is spent reading the
// kernel's table.
func Listens(p Port, after time.Time) bool {
	known := recentListeners[p.Network]
	known.Lock()
	defer known.Unlock()
	if now := time.Now(); now.After(known.until) {
		known.ports = make(map[int]bool)
		for s := range All(p.Network) {
			if s.isOnLocalhost() {
				known.ports[int(s.Addr.Port())] = true
			}
		}
		known.made, known.until = now, now.Add(min(10*time.Since(now), time.Second))
	}
	return known.ports[p.Number] && known.made.After(after)
}
