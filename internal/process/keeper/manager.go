package keeper

import (
	"log/slog"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"

	"github.com/selfware/selfware/internal/base/wait"
)

// maxStatus limits the length of the status line. systemd drops a message of more than 4 KiB.
const maxStatus = 1 << 10

// serviceManagerEnv lists the environment variables that a service manager sets only for the main
// process of a service. The agent does not get them.
var serviceManagerEnv = []string{"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"}

// manager is the connection to the service manager: systemd, or whatever else created the socket in
// NOTIFY_SOCKET (sd_notify(3)). systemd listens only to the main process of a service, which is the
// keeper. A nil manager sends nothing.
type manager struct {
	log  *slog.Logger
	wake chan struct{} // nil if there is no socket

	mu sync.Mutex
	// pending holds the messages that are not sent yet. They stay few even if the service manager hangs:
	// each phase (reloading, ready, stopping) is sent once, and a named message replaces an earlier
	// message with the same name.
	pending []notification

	ready bool // READY=1 will not be sent any more; used by the main thread only
}

type notification struct{ name, value string }

func newServiceManager(log *slog.Logger) *manager {
	m := &manager{log: log}
	if os.Getenv(serviceManagerEnv[0]) != "" {
		m.wake = make(chan struct{}, 1)
	}
	return m
}

// sendLoop sends the pending messages, and never returns. It blocks for as long as the service manager
// hangs.
func (m *manager) sendLoop() {
	failed := false
	for range m.wake { // without a socket m.wake is nil, and this blocks forever
		m.mu.Lock()
		all := m.pending
		m.pending = nil
		m.mu.Unlock()
		for _, n := range all {
			_, err := daemon.SdNotify(false, n.name+n.value)
			if err != nil && !failed {
				m.log.Warn("cannot notify the service manager", "err", err)
			}
			failed = err != nil
		}
	}
}

func (m *manager) queueNotification(n notification) {
	if m == nil || m.wake == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.pending = append(slices.DeleteFunc(m.pending, func(old notification) bool { return n.name != "" && old.name == n.name }), n)
	wait.Wake(m.wake)
}

// notifyReloading reports that a new binary has taken over and its agent does not run yet.
// Type=notify-reload requires the timestamp.
func (m *manager) notifyReloading() {
	m.queueNotification(notification{value: daemon.SdNotifyReloading + "\n" + daemon.SdNotifyMonotonicUsec()})
}

// notifyReady reports that the node runs. Only the first call has an effect, and no call after
// notifyStopping.
func (m *manager) notifyReady() {
	if m != nil && !m.ready {
		m.ready = true
		m.queueNotification(notification{value: daemon.SdNotifyReady})
	}
}

func (m *manager) notifyStopping() {
	if m != nil {
		m.ready = true
		m.queueNotification(notification{value: daemon.SdNotifyStopping})
	}
}

// canExtendTimeout reports whether the service manager gives a stopping service more time on request. A
// container is killed regardless, even though podman gives its first process a socket.
func (m *manager) canExtendTimeout() bool { return m != nil && m.wake != nil && os.Getpid() != 1 }

// extendStopTimeout asks for d more time to stop, counted from now. systemd kills the node when both
// this time and its TimeoutStopSec are over.
func (m *manager) extendStopTimeout(d time.Duration) {
	if m.canExtendTimeout() {
		m.queueNotification(notification{"EXTEND_TIMEOUT_USEC=", strconv.FormatInt(d.Microseconds(), 10)})
	}
}

// setStatus sets the line that `systemctl status` shows.
func (m *manager) setStatus(text string) {
	m.queueNotification(notification{"STATUS=", formatStatusLine(text)})
}

func formatStatusLine(text string) string {
	text = strings.Join(strings.Fields(text), " ") // a line break would begin another assignment
	if len(text) > maxStatus {
		text = strings.ToValidUTF8(text[:maxStatus], "")
	}
	return text
}

// ShowStatus sets the status line in the service manager. A main process that is not a keeper yet uses
// it to say why the node does not run.
func ShowStatus(text string) { _, _ = daemon.SdNotify(false, "STATUS="+formatStatusLine(text)) }
