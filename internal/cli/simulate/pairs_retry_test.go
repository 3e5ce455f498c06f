package simulate

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
)

// This file has the checker of TestPairs for early retries. The mailers exit while the database is down, so they soon wait
// for retries with long delays.

// retriedWithin is how long a child may still wait for a retry after its dependency has passed its health check.
const retriedWithin = 10 * time.Second

// noteDueRetries is called when the database has passed its health check. It notes the mailers that wait for a retry.
func (s *scene) noteDueRetries() {
	s.machine.View(func(v fsm.View) {
		for _, r := range v.Tree("shop").Retrying() {
			if !strings.HasPrefix(r.Path, mailerPath+"/") {
				continue
			}
			s.retryDueSince[r.Path] = s.now
			if s.app.mailerStartsAfter && r.At-v.Clock() > retriedWithin {
				s.earlyRetries++
			}
		}
	})
}

// checkDueRetries checks that those mailers get a process in time (P5). The time starts again while the database is down, or
// nobody can start the mailer because its node is unreachable.
func (s *scene) checkDueRetries() {
	if len(s.retryDueSince) == 0 {
		return
	}
	hasDB := slices.ContainsFunc(s.programs, func(p *program) bool { return p.child == dbPath && p.served })
	for _, path := range slices.Sorted(maps.Keys(s.retryDueSince)) {
		switch waited := s.now - s.retryDueSince[path]; {
		case !hasDB || s.lead == nil || s.isOnUnreachableNode(path):
			s.retryDueSince[path] = s.now
		case waited > retriedWithin:
			s.failf("P5: %s still waits for its retry, %v after %s has passed its health check", path, waited, dbPath)
		}
	}
}

func (s *scene) isOnUnreachableNode(path string) (is bool) {
	s.machine.View(func(v fsm.View) {
		id := v.Where()[path]
		is = id != "" && !s.reachesMajority(s.hostByName(id))
	})
	return is
}
