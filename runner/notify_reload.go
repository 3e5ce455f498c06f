package runner

import (
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// reloadNotice is what a child has said of its last reload. It is stored in a note.
type reloadNotice struct {
	// Began is the MONOTONIC_USEC of its RELOADING=1, or else when that was read; 0 = there was none.
	Began time.Duration
	// Done: READY=1 has followed.
	Done bool
}

// monotonic reads CLOCK_MONOTONIC, the clock of MONOTONIC_USEC.
func monotonic() time.Duration {
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) // every Linux has it
	return time.Duration(now.Nano()).Truncate(time.Microsecond)
}

// since tells whether a reload has begun at or after a moment of monotonic, and whether that one is
// done. An earlier one may have missed the change for which somebody asked at that moment.
func (n reloadNotice) since(asked time.Duration) (begun, done bool) {
	begun = n.Began != 0 && n.Began >= asked
	return begun, begun && n.Done
}

// underWay tells whether the child is between RELOADING=1 and READY=1.
func (n reloadNotice) underWay() bool {
	begun, done := n.since(0)
	return begun && !done
}

// notifyReload handles RELOADING=1 and the READY=1 after it, in the lines of one message. Either
// pokes p.notify.changed. Under mu.
func (r *Runner) notifyReload(p *proc, lines []string) {
	was := p.notify.reload
	if slices.Contains(lines, "RELOADING=1") {
		p.notify.reload = reloadNotice{Began: monotonic()}
		if at, ok := microseconds(valueOf(lines, "MONOTONIC_USEC")); ok && at > 0 {
			p.notify.reload.Began = min(at, p.notify.reload.Began)
		}
	}
	if p.notify.reload.underWay() && slices.Contains(lines, "READY=1") {
		p.notify.reload.Done = true
	}
	if p.notify.reload != was {
		r.saveNote(p)
		poke(p.notify.changed)
	}
}

// valueOf returns the value of a variable in the lines of a message; "" if it is not there.
func valueOf(lines []string, name string) string {
	for _, line := range lines {
		if value, ok := strings.CutPrefix(line, name+"="); ok {
			return value
		}
	}
	return ""
}
