package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// notifier sends heartbeats as libraries do, stores a descriptor, and notes how many it was given.
const notifier = `import os, socket, sys, time
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
s.connect(os.environ["NOTIFY_SOCKET"].replace("@", "\0"))
socket.send_fds(s, [b"FDSTORE=1\nREADY=1"], [os.memfd_create("state")])
while os.environ.get("WATCHDOG_PID", str(os.getpid())) == str(os.getpid()):
    s.send(b"WATCHDOG=1")
    with open(sys.argv[1], "w") as f:
        f.write(os.environ.get("LISTEN_FDS", "0"))
    time.sleep(0.1)
time.sleep(1000)
`

// TestRegressionsOfOrdinaryPrograms are those in which the node and the leader both have a part.
func TestRegressionsOfOrdinaryPrograms(t *testing.T) {
	need.Program(t, "python3", "setsid")
	c, dir := startCluster(t, 1, "lan"), t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "notifier.py"), []byte(notifier), 0o600); err != nil {
		t.Fatal(err)
	}
	await := func(what, file, want string) apitype.Status {
		t.Helper()
		return c.Wait(what, func(apitype.Status) string {
			if got, _ := os.ReadFile(filepath.Join(dir, file)); string(got) != want {
				return fmt.Sprintf("%s has %q", file, got)
			}
			return ""
		})
	}
	c.Submit(fmt.Sprintf(`name: t
restart_policy: {max_restarts: 0}
children:
  - {id: wrapped, dir: %[1]s, run: setsid -fw python3 notifier.py wrapped, probe: {notify: true}, liveness: {heartbeat: 3s}}
  - {id: once, run: [sh, -c, "sleep 1000 &"], restart_type: transient}
  - id: group
    supervisor: {strategy: one_for_all}
    children:
      - {id: first, run: sleep 1000, min_uptime: 200ms}
      - {id: stores, dir: %[1]s, run: python3 notifier.py stores, probe: {notify: true}}
`, dir))
	await("it has stored a descriptor", "stores", "0")
	c.CLI("restart", "--group", "t/group/first", "--data", c.Nodes[0].Dir)
	await("it has that after waiting for its sibling", "stores", "1")
	s := await("an unknown wrapper is restarted uncharged, and heartbeats come", "wrapped", "1")
	if once := lab.Workers(s)["t/once"]; once.Status != "finished" || !strings.Contains(once.Reason, "t/once exited before its other processes") {
		t.Errorf("in the background: %+v", once)
	}
}
