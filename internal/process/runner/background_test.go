package runner

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestBackground: it is told if a program goes into the background, and how it stays in the foreground.
func TestBackground(t *testing.T) { withAndWithoutCgroups(t, testBackground) }

func testBackground(t *testing.T, g *rig) {
	dir := t.TempDir()
	sleep, err := exec.LookPath("sleep")
	if err != nil {
		t.Fatal(err)
	}
	redis := filepath.Join(dir, "redis-server")
	if err := os.Symlink(sleep, redis); err != nil {
		t.Fatal(err)
	}
	const awaitIt = `; until [ "$(cat /proc/$!/comm)" = NAME ]; do sleep 0.01; done; `
	leaves := "setsid " + redis + " 100 &" + strings.Replace(awaitIt, "NAME", "redis-server", 1)[1:]
	g.sh("c", leaves+"exit 0")
	e := g.wait("c", Exited)
	want := "it went into the background; run it in the foreground (redis-server --daemonize no), or set pid_file"
	if e.Code != 0 || e.Background != want {
		t.Errorf("%+v, want %q", e, want)
	}
	for what, script := range map[string]string{"leaves nothing": "exit 0", "fails": leaves + "exit 3"} {
		g.sh("c", script)
		if e := g.wait("c", Exited); e.Background != "" {
			t.Errorf("it %s: %+v", what, e)
		}
	}
	g.sh("c", leaves+"trap 'exit 0' TERM; echo ready; while :; do sleep 0.01; done")
	g.output("c", "stdout", nil)
	g.Stop("c", "test")
	if e := g.wait("c", Exited); e.Code != 0 || e.Background != "" {
		t.Errorf("it was stopped: %+v", e)
	}
	p := &proc{start: startState{forkedAt: time.Now().Add(-time.Hour)}}
	if said := p.describeDaemonizing("gpg-agent"); said != "" {
		t.Errorf("it has worked for an hour: %s", said)
	}
}
