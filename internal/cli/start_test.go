package cli

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/poll"
)

// asService runs a node as the files in deploy/ do, and returns what it prints.
func asService(t *testing.T, dir string) (*exec.Cmd, *lines) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), binary, "run", "--data", dir)
	cmd.Env = append(os.Environ(), "SELFWARE_SERVICE=test")
	said := &lines{all: make(chan string, 100)}
	cmd.Stderr = said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return cmd, said
}

// lines are written by a process, and read by a test.
type lines struct {
	all  chan string
	rest string
}

func (l *lines) Write(b []byte) (int, error) {
	parts := strings.Split(l.rest+string(b), "\n")
	for _, line := range parts[:len(parts)-1] {
		select {
		case l.all <- line:
		default:
		}
	}
	l.rest = parts[len(parts)-1]
	return len(b), nil
}

func (l *lines) has(t *testing.T, text string) {
	t.Helper()
	late := time.After(poll.Deadline)
	for {
		select {
		case line := <-l.all:
			if strings.Contains(line, text) {
				return
			}
		case <-late:
			t.Fatalf("it does not say %q", text)
		}
	}
}

// TestServiceThatCannotStart: a start that fails says so and ends, the next one waits until the
// obstacle is gone, and a data dir that cannot be used has a code of its own.
func TestServiceThatCannotStart(t *testing.T) {
	t.Parallel()
	dir, ip := filepath.Join(t.TempDir(), "d"), loopback.Reserve(t).IP(1)
	cmd, _ := asService(t, dir)
	if cmd.Wait(); cmd.ProcessState.ExitCode() != exit.BadDataDir {
		t.Errorf("not prepared: exit code %d", cmd.ProcessState.ExitCode())
	}
	if r := runBinary(t, ".", "", "run", "--data", dir); r.code != exit.Failed {
		t.Errorf("not prepared, and no service: exit code %d", r.code)
	}
	runBinary(t, ".", "", "init", "--no-run", "--data", dir, "--bind", ip, "--profile", "fast")
	other, err := net.Listen("tcp", ip+":7402")
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	cmd, said := asService(t, dir)
	if cmd.Wait(); cmd.ProcessState.ExitCode() != exit.Failed {
		t.Errorf("the first start: exit code %d", cmd.ProcessState.ExitCode())
	}
	said.has(t, "already in use")
	cmd, said = asService(t, dir)
	said.has(t, "waiting: cannot listen on "+ip+":7402")
	other.Close()
	said.has(t, "node runs")
	if err := lab.Get("http://"+ip+":7402/v1/version", new(any)); err != nil {
		t.Error(err)
	}
	cmd.Process.Signal(syscall.SIGTERM)
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}
