package runner

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/supervisor/health"
)

// Children report their state as they would to systemd, with sd_notify(3): they find the name of a
// datagram socket in NOTIFY_SOCKET. The keeper has a copy of the socket, so what a child writes
// while there is no runner waits for the next one.

const (
	// maxNotify bounds a message, in bytes; systemd's bound. Longer ones are dropped.
	maxNotify = 4096
	// notifyBatch is how many messages of a child are read before those of others.
	notifyBatch = 16
	// maxStatus bounds the text of a STATUS, in bytes.
	maxStatus = 256
	// statusDelay is how soon a new STATUS is stored in the keeper. A child may change it many
	// times a second.
	statusDelay = 5 * time.Second
	// maxExtension bounds how far a child may put off a deadline with one message.
	maxExtension = 24 * time.Hour
)

// needsNotify tells whether a process of s gets a NOTIFY_SOCKET.
func (s *Spec) needsNotify() bool {
	return s.Notify || s.NotifySocket != "" || s.Probe != nil && s.Probe.Notify || s.Liveness != nil && s.Liveness.Heartbeat > 0
}

// Variables in the environment of a child that has a NOTIFY_SOCKET. docs/reference/settings.md has
// them with these comments.
const (
	envNotify      = "NOTIFY_SOCKET"  // socket for sd_notify(3); only with `notify`, or a check that needs it
	envWatchdog    = "WATCHDOG_USEC"  // microseconds within which the child must send WATCHDOG=1; only with `heartbeat`
	envWatchdogPID = "WATCHDOG_PID"   // the process that must send it; not behind a wrapper, nor with `pid_file`
	envStore       = "FDSTORE"        // how many descriptors the child may store with FDSTORE=1; only with a socket
	envListenFDs   = "LISTEN_FDS"     // how many it has stored before this start, if any; it has them from descriptor 3 on
	envListenNames = "LISTEN_FDNAMES" // their names, with colons between them
	envListenPID   = "LISTEN_PID"     // the process that they are for
)

// notifyEnv tells a child its NOTIFY_SOCKET, and how often it must send a heartbeat.
func notifyEnv(s *Spec, name string) []string {
	env := []string{envNotify + "=" + name, envStore + "=" + strconv.Itoa(maxStoredFiles)}
	if s.Liveness != nil && s.Liveness.Heartbeat > 0 {
		env = append(env, envWatchdog+"="+strconv.FormatInt(s.Liveness.Heartbeat.Microseconds(), 10))
	}
	return env
}

// onNotifySocket reads messages of a child, whose socket is ready.
func (r *Runner) onNotifySocket(id uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byID[id]
	if p == nil || p.notify.fd < 0 {
		return // it has ended meanwhile
	}
	for range notifyBatch {
		if !r.readNotify(p) {
			return
		}
	}
}

// readNotify handles one message. It returns false if there is none. Under mu.
func (r *Runner) readNotify(p *proc) bool {
	n, err := receiveNotify(p.notify.fd)
	switch {
	case errors.Is(err, unix.EAGAIN):
		return false
	case err != nil || !p.sent(&n):
		r.log.Debug("message to a child's NOTIFY_SOCKET does not count", "key", p.key, "sender", n.pid, "err", err)
	default:
		lines := strings.Split(n.text, "\n")
		n.fds = r.notifyStore(p, lines, n.fds)
		r.notifyMain(p, valueOf(lines, "MAINPID")) // first: a child that is up is reported with its pid
		r.notifyReload(p, lines)
		r.onNotify(p, lines)
	}
	closeAll(n.fds)
	return true
}

// notifyMain handles MAINPID=…. Under mu.
func (r *Runner) notifyMain(p *proc, value string) {
	if pid, _ := strconv.Atoi(value); value != "" && !r.setMain(p, pid) && !p.hasEnded() {
		r.log.Warn("MAINPID of a child names none of its processes", "key", p.key, "value", sanitize(value, 20))
	}
}

// notifyErrno handles ERRNO=…; 0 takes it back. Under mu.
func (r *Runner) notifyErrno(p *proc, value string) {
	if no, err := strconv.ParseUint(value, 10, 12); err == nil && p.notify.errno != unix.Errno(no) {
		p.notify.errno = unix.Errno(no)
		r.saveNote(p)
	}
}

// describeErrno describes the last ERRNO=, or returns "" if there is none.
func (s *notifyState) describeErrno() string {
	if s.errno == 0 {
		return ""
	}
	return fmt.Sprintf("ERRNO=%d (%s)", int(s.errno), strings.TrimPrefix(unix.ErrnoName(s.errno)+", "+s.errno.Error(), ", "))
}

// describeStatus returns the text for Process.Status. Under mu.
func (s *notifyState) describeStatus() string {
	reloading := ""
	if s.reload.underWay() {
		reloading = "reloading"
	}
	return joinRemarks(reloading, s.status, s.describeErrno())
}

// joinRemarks joins those that are not empty.
func joinRemarks(remarks ...string) string {
	return strings.Join(slices.DeleteFunc(remarks, func(s string) bool { return s == "" }), "; ")
}

// onNotify handles a message: lines of NAME=value. Names that it does not know are ignored. Under
// mu.
func (r *Runner) onNotify(p *proc, lines []string) {
	request, requested := "", false
	for _, line := range lines {
		name, value, _ := strings.Cut(line, "=")
		switch name {
		case "READY":
			r.notifyReady(p, value)
		case "STATUS":
			r.notifyStatus(p, value)
		case "ERRNO":
			r.notifyErrno(p, value)
		case "STOPPING":
			r.notifyStopping(p, value)
		case "WATCHDOG":
			r.notifyWatchdog(p, value)
		case "WATCHDOG_USEC":
			if every, ok := microseconds(value); ok && every > 0 {
				r.notifyInterval(p, every)
			}
		case "EXTEND_TIMEOUT_USEC":
			if more, ok := microseconds(value); ok {
				r.extend(p, min(more, maxExtension))
			}
		case exitRequestName:
			request, requested = value, true
		}
	}
	if requested { // at last, because STOPPING=1 may stand below it
		r.notifyExitRequest(p, request)
	}
}

func microseconds(text string) (time.Duration, bool) {
	n, err := strconv.ParseUint(text, 10, 53)
	return time.Duration(n) * time.Microsecond, err == nil
}

// notifyReady handles READY=1, for which a probe with Notify waits. Under mu.
func (r *Runner) notifyReady(p *proc, value string) {
	if value != "1" || p.notify.ready || p.hasReached(phaseStarted) {
		return
	}
	p.notify.ready = true
	if p.health.checks != nil && p.health.checks.Probe != nil && p.health.checks.Probe.Notify && time.Since(p.start.forkedAt) >= p.start.minUptime && !p.main.awaited() {
		r.confirmUp(p) // at once, since the next line may only count for a child that is up
		return
	}
	r.saveNote(p) // the child will not repeat it
	poke(p.notify.changed)
}

// notifyStatus handles STATUS=…. Under mu.
func (r *Runner) notifyStatus(p *proc, value string) {
	p.notify.status = sanitize(value, maxStatus)
	r.log.Debug("status of a child", "key", p.key, "status", p.notify.status)
	if p.notify.statusUnsaved {
		return
	}
	p.notify.statusUnsaved = true
	time.AfterFunc(statusDelay, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.saveStatus(p)
	})
}

// saveStatus stores the status text of p in the keeper, if it is new. Under mu.
func (r *Runner) saveStatus(p *proc) {
	if p.notify.statusUnsaved && !p.hasEnded() && r.byKey[p.key] == p {
		r.saveNote(p)
	}
	p.notify.statusUnsaved = false
}

// notifyStopping handles STOPPING=1: p is about to end by itself. Its checks stop, and it is killed
// if it still runs after its grace. Under mu.
func (r *Runner) notifyStopping(p *proc, value string) {
	if value != "1" || !p.hasReached(phaseStarted) && !p.notify.ready || p.stop.requested || p.notify.leaving || p.hasEnded() {
		return
	}
	r.log.Debug("child is about to end by itself", "key", p.key)
	p.notify.leaving, p.notify.extendedUntil = true, BootTime()+p.stop.grace
	if p.hasReached(phaseStarted) {
		p.health.stopChecks()
	}
	r.saveNote(p)
	r.stopTimer(p)
	r.afterGrace(p, p.stop.grace)
}

// triggerReason is why a child that has sent WATCHDOG=trigger is unhealthy.
const triggerReason = "it says so itself (WATCHDOG=trigger)"

// notifyWatchdog handles WATCHDOG=1, a heartbeat, and WATCHDOG=trigger: the child says that it is
// unhealthy. A trigger counts with any liveness check or none, and also during the start. Under mu.
func (r *Runner) notifyWatchdog(p *proc, value string) {
	switch value {
	case "1":
		if p.notify.heartbeat != nil {
			p.notify.heartbeat.Beat()
			r.onHeartbeat(p)
		}
		// A child that is unhealthy and still runs has severity Warning.
		if p.health.liveness.Kind == health.KindUnhealthy && (p.notify.heartbeat != nil || p.health.liveness.Reason == triggerReason) {
			r.setHealth(p, health.Healthy())
		}
	case "trigger":
		severity := health.Critical
		if p.health.checks != nil && p.health.checks.Liveness != nil {
			severity = p.health.checks.Liveness.severity()
		}
		r.setHealth(p, health.Unhealthy(triggerReason, severity))
	}
}

// notifyInterval handles WATCHDOG_USEC=…, which replaces the interval of Liveness. Under mu.
func (r *Runner) notifyInterval(p *proc, every time.Duration) {
	if p.notify.heartbeat != nil {
		p.notify.heartbeat.SetTimeout(every)
	}
	if p.notify.heartbeatInterval != every {
		p.notify.heartbeatInterval = every
		r.saveNote(p)
	}
}

// extend handles EXTEND_TIMEOUT_USEC=…: p gets so much time from now on to start or to end,
// whichever it is doing, if that is later than its deadline. Under mu.
func (r *Runner) extend(p *proc, by time.Duration) {
	now := BootTime()
	switch {
	case p.hasEnded():
		return
	case p.stop.signalledAt != 0:
		if now >= p.stop.graceDeadline() || now+by <= p.stop.graceDeadline() {
			return
		}
		p.stop.grace, p.notify.extendedUntil = now+by-p.stop.signalledAt, now+by
	case p.hasReached(phaseStarted) && !p.notify.leaving || now+by <= p.notify.extendedUntil:
		return
	default:
		p.notify.extendedUntil = now + by
	}
	if p.stop.signalledAt != 0 || p.notify.leaving {
		r.stopTimer(p)
		r.afterGrace(p, by)
	}
	r.saveNote(p) // the next runner must wait as long
	poke(p.notify.changed)
}
