package runner

import (
	"crypto/rand"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
	"github.com/selfware/selfware/supervisor/health"
)

// Children report their state as they would to systemd, with sd_notify(3): they find the name of a
// datagram socket in NOTIFY_SOCKET. The keeper has a copy of the socket, so what a child writes
// while there is no runner waits for the next one.
//
// The socket has an abstract name (it begins with @) instead of a file. So children of other users
// need no access to the data folder, the length of its path does not matter, and nothing is left
// behind. Anybody on the machine can write to it. A message counts only if its sender, as the
// kernel names it, is in the process group of the child. If a short-lived program sends it, like
// systemd-notify, that program must wait until it is read (BARRIER=1): later nobody can tell its
// group.

const (
	// maxNotify bounds a message, in bytes; systemd's bound. Longer ones are dropped.
	maxNotify = 4096
	// maxPassed is how many descriptors a message may bring. All are closed.
	maxPassed = 16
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
	return s.Notify || s.Probe != nil && s.Probe.Notify || s.Liveness != nil && s.Liveness.Heartbeat > 0
}

// Variables in the environment of a child that has a NOTIFY_SOCKET. docs/reference/settings.md has
// them with these comments.
const (
	envNotify   = "NOTIFY_SOCKET" // socket for sd_notify(3); only with `notify`, or a check that needs it
	envWatchdog = "WATCHDOG_USEC" // microseconds within which the child must send WATCHDOG=1; only with `heartbeat`
)

// notifyEnv tells a child its NOTIFY_SOCKET, and how often it must send a heartbeat.
func notifyEnv(s *Spec, name string) []string {
	env := []string{envNotify + "=" + name}
	if s.Liveness != nil && s.Liveness.Heartbeat > 0 {
		// There is no WATCHDOG_PID, because the pid is not known yet. Then it holds for any
		// process.
		env = append(env, envWatchdog+"="+strconv.FormatInt(s.Liveness.Heartbeat.Microseconds(), 10))
	}
	return env
}

// listenNotify makes a socket with a name that nobody can guess.
func listenNotify() (fd int, name string, err error) {
	fd, err = unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err == nil {
		name = "@selfware/notify/" + strings.ToLower(rand.Text())
		if err = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PASSCRED, 1); err == nil {
			err = unix.Bind(fd, &unix.SockaddrUnix{Name: name})
		}
		if err != nil {
			unix.Close(fd)
		}
	}
	if err != nil {
		return -1, "", fmt.Errorf("cannot make its NOTIFY_SOCKET: %v", err)
	}
	return fd, name, nil
}

func (r *Runner) closeNotify(p *proc) {
	if p.notify >= 0 {
		r.notices.Delete(p.notify)
		unix.Close(p.notify)
		p.notify = -1
	}
}

// onNotifySocket reads messages of a child, whose socket is ready.
func (r *Runner) onNotifySocket(id uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byID[id]
	if p == nil || p.notify < 0 {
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
	text, sender, err := receiveNotify(p.notify)
	switch {
	case errors.Is(err, unix.EAGAIN):
		return false
	case err != nil || !p.hasMember(sender):
		r.log.Debug("message to a child's NOTIFY_SOCKET does not count", "key", p.key, "sender", sender, "err", err)
	default:
		r.onNotify(p, text)
	}
	return true
}

// receiveNotify reads one message, and gets the pid of its sender from the kernel. Descriptors that
// come with it are closed, which is also the answer that a sender of BARRIER=1 waits for.
func receiveNotify(fd int) (text string, sender int, err error) {
	var buf [maxNotify]byte
	oob := make([]byte, unix.CmsgSpace(unix.SizeofUcred)+unix.CmsgSpace(4*maxPassed))
	n, oobn, flags, _, err := unix.Recvmsg(fd, buf[:], oob, unix.MSG_CMSG_CLOEXEC|unix.MSG_DONTWAIT)
	if err != nil {
		return "", 0, err
	}
	messages, err := unix.ParseSocketControlMessage(oob[:oobn])
	if err != nil {
		return "", 0, err
	}
	for i := range messages {
		if cred, err := unix.ParseUnixCredentials(&messages[i]); err == nil {
			sender = int(cred.Pid)
		} else if fds, err := unix.ParseUnixRights(&messages[i]); err == nil {
			closeAll(fds)
		}
	}
	if flags&unix.MSG_TRUNC != 0 {
		return "", sender, fmt.Errorf("it has more than %d bytes", maxNotify)
	}
	return string(buf[:n]), sender, nil
}

// hasMember tells whether a process is in the group of p. It may be a zombie.
func (p *proc) hasMember(pid int) bool {
	if pid <= 0 {
		return false // of another pid namespace
	}
	group, err := unix.Getpgid(pid)
	return pid == p.pid || err == nil && group == p.pid
}

// onNotify handles a message: lines of NAME=value. Names that it does not know are ignored. Under
// mu.
func (r *Runner) onNotify(p *proc, text string) {
	request, requested := "", false
	r.notifyReload(p, strings.Split(text, "\n"))
	for line := range strings.SplitSeq(text, "\n") {
		name, value, _ := strings.Cut(line, "=")
		switch name {
		case "READY":
			r.notifyReady(p, value)
		case "STATUS":
			r.notifyStatus(p, value)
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
	if value != "1" || p.ready || p.started {
		return
	}
	p.ready = true
	if p.checks != nil && p.checks.Probe != nil && p.checks.Probe.Notify && time.Since(p.since) >= p.minUp {
		r.confirmUp(p) // at once, since the next line may only count for a child that is up
		return
	}
	r.send(&wire.Message{Op: wire.Note, Key: p.key, Note: p.note()}) // the child will not repeat it
	poke(p.changed)
}

// notifyStatus handles STATUS=…. Under mu.
func (r *Runner) notifyStatus(p *proc, value string) {
	p.statusText = sanitize(value, maxStatus)
	r.log.Debug("status of a child", "key", p.key, "status", p.statusText)
	if p.statusUnsaved {
		return
	}
	p.statusUnsaved = true
	time.AfterFunc(statusDelay, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.saveStatus(p)
	})
}

// saveStatus stores the status text of p in the keeper, if it is new. Under mu.
func (r *Runner) saveStatus(p *proc) {
	if p.statusUnsaved && !p.reaped && r.byKey[p.key] == p {
		r.send(&wire.Message{Op: wire.Note, Key: p.key, Note: p.note()})
	}
	p.statusUnsaved = false
}

// notifyStopping handles STOPPING=1: p is about to end by itself. Its checks stop, and it is killed
// if it still runs after its grace. Under mu.
func (r *Runner) notifyStopping(p *proc, value string) {
	if value != "1" || !p.started && !p.ready || p.stopping || p.leaving || p.reaped {
		return
	}
	r.log.Debug("child is about to end by itself", "key", p.key)
	p.leaving, p.extended = true, BootTime()+p.grace
	if p.started && p.stopChecks != nil {
		p.stopChecks()
	}
	r.send(&wire.Message{Op: wire.Note, Key: p.key, Note: p.note()})
	r.stopTimer(p)
	r.afterGrace(p, p.grace)
}

// notifyWatchdog handles WATCHDOG=1, a heartbeat, and WATCHDOG=trigger: the child says that it is
// unhealthy. Under mu.
func (r *Runner) notifyWatchdog(p *proc, value string) {
	switch {
	case p.beat == nil:
	case value == "1":
		p.beat.Beat()
		if p.health.Kind == health.KindUnhealthy { // only with a warning, else it would be stopping
			r.setHealth(p, health.Healthy())
		}
	case value == "trigger":
		r.setHealth(p, health.Unhealthy("it says so itself (WATCHDOG=trigger)", p.checks.Liveness.severity()))
	}
}

// notifyInterval handles WATCHDOG_USEC=…, which replaces the interval of Liveness. Under mu.
func (r *Runner) notifyInterval(p *proc, every time.Duration) {
	if p.beat != nil {
		p.beat.SetTimeout(every)
	}
	if p.beatEvery != every {
		p.beatEvery = every
		r.send(&wire.Message{Op: wire.Note, Key: p.key, Note: p.note()})
	}
}

// extend handles EXTEND_TIMEOUT_USEC=…: p gets so much time from now on to start or to end,
// whichever it is doing, if that is later than its deadline. Under mu.
func (r *Runner) extend(p *proc, by time.Duration) {
	now := BootTime()
	switch {
	case p.reaped:
		return
	case p.stopAt != 0:
		if now >= p.stopAt+p.grace || now+by <= p.stopAt+p.grace {
			return
		}
		p.grace, p.extended = now+by-p.stopAt, now+by
	case p.started && !p.leaving || now+by <= p.extended:
		return
	default:
		p.extended = now + by
	}
	if p.stopAt != 0 || p.leaving {
		r.stopTimer(p)
		r.afterGrace(p, by)
	}
	r.send(&wire.Message{Op: wire.Note, Key: p.key, Note: p.note()}) // the next runner must wait as long
	poke(p.changed)
}
