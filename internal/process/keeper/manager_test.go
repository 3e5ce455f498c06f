package keeper_test

import (
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper"
)

// systemd is a service manager that only listens. Keepers that are started later tell it how they
// are.
type systemd struct {
	*testing.T
	conn *net.UnixConn
}

func newSystemd(t *testing.T) *systemd {
	t.Helper()
	dir, err := os.MkdirTemp("", "") // a short name: that of a socket has 107 bytes at most
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	path := filepath.Join(dir, "notify")
	conn, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	t.Setenv("NOTIFY_SOCKET", path)
	return &systemd{t, conn}
}

// hears checks that the next message is want, a regular expression.
func (s *systemd) hears(want string) {
	s.Helper()
	b := make([]byte, 4<<10)
	s.conn.SetReadDeadline(time.Now().Add(patience))
	n, err := s.conn.Read(b)
	if got := string(b[:n]); err != nil || !regexp.MustCompile("^(?:"+want+")$").MatchString(got) {
		s.Fatalf("systemd hears %q, %v, want %q", got, err, want)
	}
}

// TestServiceManager: systemd hears when the node runs, also after an upgrade, what its agent wants
// to have shown, and that it ends. The agent does not get the socket.
func TestServiceManager(t *testing.T) {
	manager := newSystemd(t)
	k := keep(t, t.TempDir(), "tells")
	agent := 0
	for _, reload := range []bool{false, true} {
		if reload {
			if err := keeper.Upgrade(k.dir, copyOfMe(t)); err != nil {
				t.Fatal(err)
			}
			manager.hears(`RELOADING=1\nMONOTONIC_USEC=\d+\n`)
		}
		if got := k.word("socket"); got != `""` {
			t.Errorf("the agent has the NOTIFY_SOCKET: %s", got)
		}
		manager.hears("READY=1|STATUS=all READY=1 is well") // they come from two threads
		manager.hears("READY=1|STATUS=all READY=1 is well")
		agent = k.pid("pid")
		kill(t, agent, unix.SIGUSR1)
		manager.hears("STATUS=" + strings.Repeat("é", 512))
	}
	kill(t, agent, unix.SIGKILL)
	manager.hears("STATUS=the children keep running, but the agent exited: killed by SIGKILL")
	manager.hears("STATUS=all READY=1 is well")
	kill(t, k.cmd.Process.Pid, unix.SIGTERM)
	manager.hears("STOPPING=1")
	manager.hears(`EXTEND_TIMEOUT_USEC=\d{8}`)
	if code := k.code(); code != 0 {
		t.Errorf("exit code %d", code)
	}
}

// TestServiceManagerIsGone: a node does not depend on it.
func TestServiceManagerIsGone(t *testing.T) {
	newSystemd(t).conn.Close()
	k := keep(t, t.TempDir(), "tells")
	k.word("runs")
	kill(t, k.cmd.Process.Pid, unix.SIGTERM)
	if code := k.code(); code != 0 {
		t.Errorf("exit code %d", code)
	}
}
