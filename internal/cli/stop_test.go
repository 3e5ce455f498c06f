package cli

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// TestTimeToStop: a child has its whole grace if the service manager can be asked for more time.
// Otherwise it has 8 s, or what --stop-timeout leaves it, and the log says that it was killed.
func TestTimeToStop(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "") // a short name: that of a socket has 107 bytes at most
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: filepath.Join(dir, "notify"), Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { manager.Close() })
	for name, test := range map[string]struct {
		needs, env string
		killed     string
	}{
		"a manager that waits": {"10", "NOTIFY_SOCKET=" + manager.LocalAddr().String(), ""},
		"nobody who waits":     {"10", "A=b", "path=a/b grace=30s after=8"},
		"a given time":         {"10", "SELFWARE_STOP_TIMEOUT=1s", "path=a/b grace=30s after=8"},
		"a longer time":        {"10", "SELFWARE_STOP_TIMEOUT=20s", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log, err := os.Create(filepath.Join(t.TempDir(), "log"))
			if err != nil {
				t.Fatal(err)
			}
			n := startSaving(t, test.needs, log, false, "env", test.env)
			if err := syscall.Kill(n.pid("keeper"), syscall.SIGTERM); err != nil {
				t.Fatal(err)
			}
			n.ends(0, test.killed == "")
			said, err := os.ReadFile(log.Name())
			if err != nil || strings.Count(string(said), "killing a child") != min(1, len(test.killed)) || !strings.Contains(string(said), test.killed) {
				t.Errorf("%v, want %q in\n%s", err, test.killed, said)
			}
		})
	}
}
