package runner

import (
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
)

// reloadNotice is what a child has reported about its last reload. It is stored in a note.
type reloadNotice struct {
	// Began is the MONOTONIC_USEC sent with RELOADING=1 or, without that, the time at which the message
	// was read. It is 0 if there was no reload.
	Began time.Duration
	// Done is set when READY=1 has followed.
	Done bool
}

// monotonicNow reads CLOCK_MONOTONIC, the clock of MONOTONIC_USEC.
func monotonicNow() time.Duration {
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) // every Linux has it
	return time.Duration(now.Nano()).Truncate(time.Microsecond)
}

// progressSince reports whether a reload has begun at or after requestedAt, a value of monotonicNow, and
// whether that reload is done. An earlier reload does not count, because it may have missed the change
// that the request was about.
func (n reloadNotice) progressSince(requestedAt time.Duration) (begun, done bool) {
	begun = n.Began != 0 && n.Began >= requestedAt
	return begun, begun && n.Done
}

// isInProgress reports whether the child is between RELOADING=1 and READY=1.
func (n reloadNotice) isInProgress() bool {
	begun, done := n.progressSince(0)
	return begun && !done
}

// handleReloading handles RELOADING=1 and the READY=1 that follows it, in the lines of one message.
// Under mu.
func (r *Runner) handleReloading(p *proc, lines []string) {
	was := p.notify.reload
	if slices.Contains(lines, "RELOADING=1") {
		p.notify.reload = reloadNotice{Began: monotonicNow()}
		if at, ok := parseMicroseconds(getEnv(lines, "MONOTONIC_USEC")); ok && at > 0 {
			p.notify.reload.Began = min(at, p.notify.reload.Began)
		}
	}
	if p.notify.reload.isInProgress() && slices.Contains(lines, "READY=1") {
		p.notify.reload.Done = true
	}
	if p.notify.reload != was {
		r.saveNote(p)
		wait.Wake(p.notify.changed)
	}
}
