package sockets

import (
	"sync"
	"time"
)

// recent has the ports of localhost that listened a moment ago, by network.
var recent = map[string]*snapshot{"tcp": {}, "udp": {}}

type snapshot struct {
	sync.Mutex
	ports       map[int]bool
	made, until time.Time
}

// Listens reports whether a port of localhost was seen to listen after a time. It may be a little late to say
// so: however many ask, the table is read for a tenth of the time at most.
func Listens(p Port, after time.Time) bool {
	known := recent[p.Network]
	known.Lock()
	defer known.Unlock()
	if now := time.Now(); now.After(known.until) {
		known.ports = make(map[int]bool)
		for s := range All(p.Network) {
			if s.local() {
				known.ports[int(s.Addr.Port())] = true
			}
		}
		known.made, known.until = now, now.Add(min(10*time.Since(now), time.Second))
	}
	return known.ports[p.Number] && known.made.After(after)
}
