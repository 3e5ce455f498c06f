package proxy

import (
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

// This file records which hosts have visitors. A visitor suggests that the name now points at the nodes, so the leader may
// repeat a failed order early.

// visitMemory is how long a visit is reported.
const visitMemory = time.Minute

// visitRecorder has the last visit of each host whose certificate the cluster gets. The zero value is ready to use.
type visitRecorder struct {
	mu   sync.Mutex
	last map[string]time.Time
}

// recordVisit records a handshake or a request.
func (v *visitRecorder) recordVisit(h certifiedHost) {
	if !h.isAutomatic {
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.last == nil || len(v.last) > site.MaxHosts { // some of the hosts have been removed
		v.last = make(map[string]time.Time)
	}
	v.last[h.name] = time.Now()
}

// RecentVisits returns site.Report.Visits.
func (s *Server) RecentVisits() map[string]time.Duration {
	s.visits.mu.Lock()
	defer s.visits.mu.Unlock()
	ages := make(map[string]time.Duration)
	for name, at := range s.visits.last {
		if age := time.Since(at); age < visitMemory {
			ages[name] = age
		}
	}
	return ages
}
