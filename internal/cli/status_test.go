package cli

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestStatusForSystemd: the line that `systemctl status` shows follows what happens on the node, until the
// last child has ended.
func TestStatusForSystemd(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "") // a short name: that of a socket has 107 bytes at most
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	path := filepath.Join(dir, "notify")
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer manager.Close()
	heard := "" // all that it was told since the last match
	shows := func(want string) {
		t.Helper()
		manager.SetReadDeadline(time.Now().Add(poll.Deadline))
		for b := make([]byte, 4<<10); !regexp.MustCompile(`(?m)^STATUS=` + want + `$`).MatchString(heard); {
			n, err := manager.Read(b)
			if err != nil {
				t.Fatalf("%v; it is not shown that %s, but\n%s", err, want, heard)
			}
			heard += string(b[:n]) + "\n"
		}
		heard = ""
	}

	c := lab.NewCluster(t, lab.Config{Bin: binary, Nodes: 1, Profile: "fast"})
	n := c.Nodes[0]
	n.Env = []string{"NOTIFY_SOCKET=" + path}
	c.Form(1)
	shows("no children run; leader n1")
	c.Submit(`{name: shop, children: [
  {id: slow, run: "sh -c 'trap \"sleep 2; exit\" TERM; while :; do sleep 0.1; done'", grace: 20s},
  {id: fails, run: sh -c 'exit 3', restart_type: temporary}]}`)
	shows(`1 child runs; 1 failed: shop/fails failed \(exit code 3\); leader n1`)
	c.CLI("delete", "shop", "--yes", "--data", n.Dir)
	shows("no children run; leader n1")
	// This child reports when its trap is set, and after SIGTERM goes on until the test lets it exit.
	c.Submit(fmt.Sprintf(`{name: shop, children: [{id: slow, dir: %s, grace: 1m,
  run: [sh, -c, "trap 'until [ -e exit ]; do sleep 0.1; done; exit' TERM; touch ready; while :; do sleep 0.1; done"]}]}`, dir))
	defer os.WriteFile(filepath.Join(dir, "exit"), nil, 0o600)
	poll.NoError(t, "the trap of the child", func() error {
		_, err := os.Stat(filepath.Join(dir, "ready"))
		return err
	})
	shows("1 child runs; leader n1")
	if err := syscall.Kill(n.PID(), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	shows(`stopping: waiting for 1 child; shop/slow has until \d\d:\d\d:\d\d`)
}
