package compat

import (
	"fmt"
	"slices"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// TestKeeperGoesBack with children that use what needs no new key: a main process other than the first, and a
// stop that waits for a server behind its wrapper. The former keeper ends all of them, and none runs twice.
func TestKeeperGoesBack(t *testing.T) {
	needWhole(t)
	need.Program(t, "python3", "systemd-notify")
	old, now := previousAndPresent(t)
	c := lab.StartCluster(t, lab.Config{Bin: old.bin, Nodes: 1, Profile: profile})
	cli := func(args ...string) { c.CLI(append(args, "--data", c.Nodes[0].Dir)...) }
	await := func(processes int, statuses ...string) {
		t.Helper()
		c.Wait(fmt.Sprint(processes, statuses), func(s apitype.Status) string {
			var got []string
			for _, ch := range s.Trees[0].Children {
				if !ch.Supervisor {
					got = append(got, string(ch.Status))
				}
			}
			if lives := c.Processes(); len(lives) != processes || !slices.Equal(got, statuses) {
				return fmt.Sprintf("%v, %+v", got, lives)
			}
			return ""
		})
	}
	cli("upgrade", "--binary", now.bin)
	c.Apply(`name: t
children:
  - {id: forks, env: MARK, probe: {notify: true}, run: [sh, -c, 'sleep 100000 & systemd-notify --ready --pid=$!']}
  - {id: beats, env: MARK, liveness: {heartbeat: 1h}, run: sleep 100000}
  - id: stores
    env: MARK
    probe: {notify: true}
    run:
      - python3
      - -c
      - |
        import os, socket, time
        s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        s.connect(os.environ["NOTIFY_SOCKET"].replace("@", "\0"))
        socket.send_fds(s, [b"FDSTORE=1\nREADY=1"], [os.memfd_create("state")])
        time.sleep(100000)
  - {id: wrapped, env: MARK, probe: {notify: true}, run: [sh, -c, '(trap "" TERM; systemd-notify --ready; exec sleep 100000); :'], grace: 3s}
`)
	await(5, "running", "running", "running", "running")
	cli("stop", "t/wrapped")
	cli("upgrade", "--binary", old.bin)
	cli("stop", "t/forks")
	await(2, "stopped", "running", "running", "stopped")
	cli("stop", "t")
	await(0, "stopped", "stopped", "stopped", "stopped")
}
