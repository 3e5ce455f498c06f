package agent

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// maxNotReady limits the reason why a child is not ready, in bytes. The reason is stored in the
// replicated state.
const maxNotReady = 200

func shortenNotReady(reason string) string { return clipAsUTF8(reason, maxNotReady) }

// onReadinessChanged records and reports that a life has stopped being ready, or is ready again if reason
// is empty. Without a session, only the latest state is kept, so a child whose readiness keeps changing
// cannot fill the outbox. isUnhealthy says that the life is being stopped for that reason.
func (a *Agent) onReadinessChanged(e *entry, l *life, reason string, isUnhealthy bool) {
	if !isUnhealthy && (l.phase != up || (reason == "") == (l.notReady == "")) {
		return
	}
	l.notReady, l.readinessUnsent, l.unhealthy = shortenNotReady(reason), true, isUnhealthy
	if a.hasSettledSession() {
		a.reportReadiness(e, l)
	}
}

func (a *Agent) reportReadiness(e *entry, l *life) {
	l.readinessUnsent = false
	ev := tree.ChildEvent{Path: e.path, Epoch: l.epoch, Type: tree.EventStarted, PID: l.pid, NotReady: l.notReady, Restarts: l.local.count}
	if l.unhealthy {
		ev.Reason = tree.ExitTimeout
	}
	if l.phase != up {
		ev.Type = tree.EventSpawned
	}
	a.out.add(ev)
}

// reportReadinessAgain reports the lives that are not ready, and those whose readiness has changed while
// there was no session.
func (a *Agent) reportReadinessAgain() {
	for _, path := range slices.Sorted(maps.Keys(a.table.children)) {
		e := a.table.children[path]
		for i := range e.lives {
			if l := &e.lives[i]; l.notReady != "" || l.readinessUnsent {
				a.reportReadiness(e, l)
			}
		}
	}
}
