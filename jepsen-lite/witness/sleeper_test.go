package witness

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/internal/test/poll"
)

func TestSleepersAreWatchedAndExitWithTheCollector(t *testing.T) {
	dir := t.TempDir()
	c, err := Collect(dir, "s", dir)
	if err != nil {
		t.Fatal(err)
	}
	var sleepers []*exec.Cmd
	for _, child := range []string{"t/a", "t/b"} {
		argv := Script{Socket: filepath.Join(dir, "s"), Sleeper: true}.Command("")
		cmd := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
		cmd.Env = []string{"SELFWARE_CHILD=" + child, "SELFWARE_NODE=n1", "SELFWARE_EPOCH=7", "SELFWARE_START_REASON=initial"}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		sleepers = append(sleepers, cmd)
	}
	poll.Until(t, "both run, and one has a heartbeat", func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return len(c.running) == 2 && c.running[1].lastBeat > c.running[1].Time
	})
	_ = sleepers[0].Process.Kill()
	_ = sleepers[0].Wait()
	poll.Until(t, "only t/b runs", func() bool { return c.On("n1") == 1 && c.Running()["t/b"] == 1 })
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	if err := sleepers[1].Wait(); !sleepers[1].ProcessState.Exited() {
		t.Errorf("t/b has not exited by itself: %v", err)
	}
}
