package witness

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// startLoad starts the smallest load of a kind, which ends by itself after limit.
func startLoad(t *testing.T, kind LoadKind, limit time.Duration, env ...string) (*exec.Cmd, Load) {
	t.Helper()
	l := Load{Kind: kind, Size: 1, Dir: t.TempDir(), Marker: filepath.Join(t.TempDir(), "a"), Until: history.Now().Add(limit)}
	cmd := exec.Command(os.Args[0], l.Args()...)
	cmd.Env, cmd.Stderr = env, os.Stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return cmd, l
}

func awaitMarker(t *testing.T, l Load) {
	t.Helper()
	await(t, "the marker", func() bool {
		_, err := os.Stat(l.Marker)
		return err == nil
	})
}

func awaitNothingLeft(t *testing.T, l Load) {
	t.Helper()
	await(t, "the end of all processes", func() bool { return LoadHasEnded(filepath.Dir(l.Marker)) })
	if files, err := os.ReadDir(l.Dir); err != nil || len(files) > 0 {
		t.Errorf("the load has left %v (%v)", files, err)
	}
}

func TestLoadEndsByItself(t *testing.T) {
	for _, kind := range []LoadKind{Spin, Fork, Flood} {
		t.Run(string(kind), func(t *testing.T) {
			cmd, l := startLoad(t, kind, 100*time.Millisecond)
			if err := cmd.Wait(); err != nil {
				t.Error(err)
			}
			awaitNothingLeft(t, l)
		})
	}
}

func TestKilledLoadLeavesNothing(t *testing.T) {
	for _, kind := range []LoadKind{Spin, Fork, Flood} {
		t.Run(string(kind), func(t *testing.T) {
			cmd, l := startLoad(t, kind, 5*time.Minute)
			awaitMarker(t, l)
			if LoadHasEnded(filepath.Dir(l.Marker)) {
				t.Error("a load that runs counts as ended")
			}
			if err := cmd.Process.Kill(); err != nil {
				t.Fatal(err)
			}
			awaitNothingLeft(t, l)
		})
	}
}

func TestLoadEndsWithoutItsMarker(t *testing.T) {
	for _, kind := range []LoadKind{Spin, Flood} {
		_, l := startLoad(t, kind, 5*time.Minute)
		awaitMarker(t, l)
		if err := os.Remove(l.Marker); err != nil {
			t.Fatal(err)
		}
		awaitNothingLeft(t, l)
	}
}

func TestSlowStartReportsThatItIsReady(t *testing.T) {
	_, socket, _ := collect(t)
	socket += ".notify"
	conn, err := net.ListenPacket("unixgram", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_, l := startLoad(t, SlowStart, 5*time.Minute, "NOTIFY_SOCKET="+socket)
	awaitMarker(t, l)
	message := make([]byte, 64)
	n, _, err := conn.ReadFrom(message)
	if err != nil || string(message[:n]) != "READY=1" {
		t.Errorf("received %q (%v)", message[:n], err)
	}
}
