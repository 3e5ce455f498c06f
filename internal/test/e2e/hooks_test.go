package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestWatchedFilesAndHooks: a changed file restarts a child for free, and reloads it once the tree says so, which
// needs no restart. When its node stops, a before_stop that hangs leaves time for the signal and for after_stop.
func TestWatchedFilesAndHooks(t *testing.T) {
	c := startCluster(t, 1, "lan")
	dir := t.TempDir()
	file := fmt.Sprintf(`name: good
restart_policy: {max_restarts: 0}
children:
  - id: web
    run: [sh, -c, "trap 'echo hup >>trace' HUP; trap 'echo term >>trace; exit' TERM; echo $SELFWARE_START_REASON >>trace; while :; do sleep 0.05; done"]
    env: MARK
    dir: %s
    before_stop: [sh, -c, "echo drain >>trace; . ./conf"]
    after_stop: [sh, -c, "echo clean >>trace"]
    reload: SIGHUP
    watch_files: conf
`, dir)
	trace := func() string {
		text, _ := os.ReadFile(filepath.Join(dir, "trace"))
		return strings.Join(strings.Fields(string(text)), " ")
	}
	change := func(conf, want string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, "conf"), []byte(conf), 0o644); err != nil {
			t.Fatal(err)
		}
		c.Wait(want, func(apitype.Status) string {
			if got := trace(); !strings.HasSuffix(got, want) {
				return "the trace is " + got
			}
			return ""
		})
	}
	c.Apply(file + "update: none\n")
	poll.Until(t, "the child has set its traps", func() bool { return trace() == "initial" })
	change(":", "drain term clean files")
	c.Apply(file + "update: {how: reload}\n")
	change("sleep 1000", "files hup")
	if err := syscall.Kill(c.Nodes[0].PID(), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if code := c.WaitForExit(c.Nodes[0]); code != 0 {
		t.Errorf("exit code %d", code)
	}
	if got := trace(); got != "initial drain term clean files hup drain term clean" {
		t.Errorf("the trace is %s", got)
	}
}
