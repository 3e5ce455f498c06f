package runner

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/supervisor/health"
)

// Children report their state with sd_notify(3), as they would to systemd: they find the name of a
// datagram socket in NOTIFY_SOCKET. The keeper holds a copy of the socket, so messages that a child
// sends while there is no runner are kept for the next runner.

const (
	// maxNotifyBytes is the size limit of a message, as in systemd. Longer messages are dropped.
	maxNotifyBytes = 4096
	// notifyBatch is how many messages of one child are read before other children get their turn.
	notifyBatch = 16
	// maxStatusBytes is the length limit of a STATUS.
	maxStatusBytes = 256
	// statusSaveDelay is how long a new STATUS waits before it is stored in the keeper. A child may
	// change its status many times a second.
	statusSaveDelay = 5 * time.Second
	// maxExtension is the longest extension of a deadline that a child can get with one message.
	maxExtension = 24 * time.Hour
)

// needsNotifySocket reports whether a process of s gets a NOTIFY_SOCKET.
func (s *Spec) needsNotifySocket() bool {
	hasNotifyCheck := s.Probe != nil && s.Probe.Notify || s.Liveness != nil && s.Liveness.Heartbeat > 0
	return s.Notify || s.NotifySocket != "" || hasNotifyCheck
}

// Variables in the environment of a child that has a NOTIFY_SOCKET. docs/reference/settings.md has
// them with these comments.
const (
	envNotify      = "NOTIFY_SOCKET"  // socket for sd_notify(3); set only with `notify`, or if a health check needs it
	envWatchdog    = "WATCHDOG_USEC"  // microseconds within which the child must send WATCHDOG=1; set only with `heartbeat`
	envWatchdogPID = "WATCHDOG_PID"   // pid of the process that must send WATCHDOG=1; not set behind a wrapper or with `pid_file`
	envStore       = "FDSTORE"        // how many file descriptors the child may store with FDSTORE=1; set only with NOTIFY_SOCKET
	envListenFDs   = "LISTEN_FDS"     // number of stored file descriptors that the child gets back, starting at descriptor 3; not set if there are none
	envListenNames = "LISTEN_FDNAMES" // names of the stored file descriptors, separated by colons
	envListenPID   = "LISTEN_PID"     // pid of the process that receives the stored file descriptors
)

// notifySocketEnv returns the variables that give a child its NOTIFY_SOCKET and its heartbeat interval.
func notifySocketEnv(s *Spec, name string) []string {
	env := []string{envNotify + "=" + name, envStore + "=" + strconv.Itoa(maxStoredFiles)}
	if s.Liveness != nil && s.Liveness.Heartbeat > 0 {
		env = append(env, envWatchdog+"="+strconv.FormatInt(s.Liveness.Heartbeat.Microseconds(), 10))
	}
	return env
}

// onNotifySocketReadable reads a batch of messages from the socket of the proc with this id.
func (r *Runner) onNotifySocketReadable(id uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byID[id]
	if p == nil || p.notify.fd < 0 {
		return // it has ended meanwhile
	}
	for range notifyBatch {
		if !r.readNotification(p) {
			return
		}
	}
}

// readNotification reads and handles one message. It returns false if there is none. Under mu.
func (r *Runner) readNotification(p *proc) bool {
	n, err := receiveNotification(p.notify.fd)
	switch {
	case errors.Is(err, unix.EAGAIN):
		return false
	case err != nil || !p.isSenderOf(&n):
		r.log.Debug("ignoring a message to a child's NOTIFY_SOCKET", "key", p.key, "sender", n.pid, "err", err)
	default:
		lines := strings.Split(n.text, "\n")
		n.fds = r.handleFDStore(p, lines, n.fds)
		r.handleMainPID(p, getEnv(lines, "MAINPID")) // before READY=1, so that Up has the new pid
		r.handleReloading(p, lines)
		r.handleNotifyLines(p, lines)
	}
	closeAll(n.fds)
	return true
}

// handleMainPID handles MAINPID=…. Under mu.
func (r *Runner) handleMainPID(p *proc, value string) {
	if pid, _ := strconv.Atoi(value); value != "" && !r.setMainProcess(p, pid) && !p.hasEnded() {
		r.log.Warn("MAINPID of a child names none of its processes", "key", p.key, "value", sanitizeText(value, 20))
	}
}

// handleErrno handles ERRNO=…. The value 0 clears the error. Under mu.
func (r *Runner) handleErrno(p *proc, value string) {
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
	if s.reload.isInProgress() {
		reloading = "reloading"
	}
	return textutil.JoinClauses(reloading, s.status, s.describeErrno())
}

// handleNotifyLines handles the NAME=value lines of a message. It ignores unknown names. Under mu.
func (r *Runner) handleNotifyLines(p *proc, lines []string) {
	request, requested := "", false
	for _, line := range lines {
		name, value, _ := strings.Cut(line, "=")
		switch name {
		case "READY":
			r.handleReady(p, value)
		case "STATUS":
			r.handleStatus(p, value)
		case "ERRNO":
			r.handleErrno(p, value)
		case "STOPPING":
			r.handleStopping(p, value)
		case "WATCHDOG":
			r.handleWatchdog(p, value)
		case "WATCHDOG_USEC":
			if every, ok := parseMicroseconds(value); ok && every > 0 {
				r.setHeartbeatInterval(p, every)
			}
		case "EXTEND_TIMEOUT_USEC":
			if more, ok := parseMicroseconds(value); ok {
				r.extendTimeout(p, min(more, maxExtension))
			}
		case exitRequestName:
			request, requested = value, true
		}
	}
	if requested { // last, because STOPPING=1 may come in a later line
		r.handleExitRequest(p, request)
	}
}

func parseMicroseconds(text string) (time.Duration, bool) {
	n, err := strconv.ParseUint(text, 10, 53)
	return time.Duration(n) * time.Microsecond, err == nil
}

// handleReady handles READY=1, which a Probe with Notify waits for. Under mu.
func (r *Runner) handleReady(p *proc, value string) {
	if value != "1" || p.notify.ready || p.hasReached(phaseStarted) {
		return
	}
	p.notify.ready = true
	checks := p.health.checks
	awaitsReady := checks != nil && checks.Probe != nil && checks.Probe.Notify
	if awaitsReady && time.Since(p.start.forkedAt) >= p.start.minUptime && !p.main.awaitsPIDFile() {
		r.completeStart(p) // at once, because the next line may only apply to a child that is up
		return
	}
	r.saveNote(p) // the child will not repeat it
	wait.Wake(p.notify.changed)
}

// handleStatus handles STATUS=…. Under mu.
func (r *Runner) handleStatus(p *proc, value string) {
	p.notify.status = sanitizeText(p.hideSecrets(value), maxStatusBytes)
	r.log.Debug("status of a child", "key", p.key, "status", p.notify.status)
	if p.notify.statusUnsaved {
		return
	}
	p.notify.statusUnsaved = true
	time.AfterFunc(statusSaveDelay, func() {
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

// handleStopping handles STOPPING=1, with which p announces its own exit. Its checks stop, and it is
// killed if it is still running after its grace period. Under mu.
func (r *Runner) handleStopping(p *proc, value string) {
	if value != "1" || !p.hasReached(phaseStarted) && !p.notify.ready || p.isStoppingOrEnded() {
		return
	}
	r.log.Debug("child reports that it is about to exit", "key", p.key)
	p.notify.leaving = true
	p.notify.extendedUntil = BootTime() + p.stop.grace
	if p.hasReached(phaseStarted) {
		p.health.stopChecks()
	}
	r.saveNote(p)
	r.stopTimer(p)
	r.killAfterGrace(p, p.stop.grace)
}

// triggerReason is why a child that has sent WATCHDOG=trigger is unhealthy.
const triggerReason = "it says so itself (WATCHDOG=trigger)"

// handleWatchdog handles WATCHDOG=1, a heartbeat, and WATCHDOG=trigger, with which the child reports
// that it is unhealthy. A trigger counts with any kind of liveness check or without one, and also during
// the start. Under mu.
func (r *Runner) handleWatchdog(p *proc, value string) {
	switch value {
	case "1":
		if p.notify.heartbeat != nil {
			p.notify.heartbeat.Beat()
			r.endWatchdogTrial(p)
		}
		// A child can only be unhealthy and still running if its severity is Warning, or during a pause. A
		// heartbeat makes it healthy again.
		if p.health.liveness.Kind == health.KindUnhealthy && (p.notify.heartbeat != nil || p.health.liveness.Reason == triggerReason) {
			r.setHealth(p, health.Healthy())
		}
	case "trigger":
		severity := health.Critical
		if p.health.checks != nil && p.health.checks.Liveness != nil {
			severity = p.health.checks.Liveness.severityOrDefault()
		}
		r.setHealth(p, p.health.pause.limitSeverity(health.Unhealthy(triggerReason, severity)))
	}
}

// setHeartbeatInterval handles WATCHDOG_USEC=…, which replaces Liveness.Heartbeat. Under mu.
func (r *Runner) setHeartbeatInterval(p *proc, every time.Duration) {
	if p.notify.heartbeat != nil {
		p.notify.heartbeat.SetTimeout(every)
	}
	if p.notify.heartbeatInterval != every {
		p.notify.heartbeatInterval = every
		r.saveNote(p)
	}
}

// extendTimeout handles EXTEND_TIMEOUT_USEC=…. If p is starting or stopping, its deadline moves to the
// given time from now, unless the deadline is later already. Under mu.
func (r *Runner) extendTimeout(p *proc, by time.Duration) {
	now := BootTime()
	switch {
	case p.hasEnded():
		return
	case p.stop.signalledAt != 0:
		if now >= p.stop.graceDeadline() || now+by <= p.stop.graceDeadline() {
			return
		}
		p.stop.grace = now + by - p.stop.signalledAt
		p.notify.extendedUntil = now + by
	case p.hasReached(phaseStarted) && !p.notify.leaving || now+by <= p.notify.extendedUntil:
		return
	default:
		p.notify.extendedUntil = now + by
	}
	if p.stop.signalledAt != 0 || p.notify.leaving {
		r.stopTimer(p)
		r.killAfterGrace(p, by)
	}
	r.saveNote(p) // the next runner must use the new deadline too
	wait.Wake(p.notify.changed)
}
