package monitortest

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

func TestMain(m *testing.M) {
	if !need.IsLab() {
		fmt.Println("needs make test-monitoring")
		return
	}
	lab.Main(m)
}

// The tree pay fails at once, and says something that must not be posted.
const pay = `
name: pay
on_exhausted: stop
restart_policy: {max_restarts: 1, max_seconds: 600}
children:
  - {id: worker, run: [sh, -c, "echo hunter$((1+1)) >&2; exit 3"], on_exhausted: escalate}
`

// stack is three voters, and a fourth node that has not joined.
type stack struct {
	*lab.Cluster
	dir string
}

func newLab(t *testing.T) *stack {
	t.Parallel()
	l := &stack{lab.NewCluster(t, lab.Config{Nodes: 4}), t.TempDir()}
	for _, n := range l.Nodes {
		n.Env = []string{"SELFWARE_LOG_FORMAT=json"}
	}
	l.Form(3)
	return l
}

// do runs a command at the first node that runs.
func (l *stack) do(stdin string, args ...string) string {
	l.T.Helper()
	return run(l.T, stdin, l.Bin, append([]string{"--data", l.RunningNodes()[0].Dir}, args...)...)
}

func run(t *testing.T, stdin, program string, args ...string) string {
	t.Helper()
	need.Program(t, program)
	var stderr bytes.Buffer
	cmd := exec.Command(program, args...)
	cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s%s", cmd, err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}

// serve runs a server until the test ends.
func (l *stack) serve(program string, args ...string) {
	need.Program(l.T, program)
	var log bytes.Buffer
	cmd := exec.CommandContext(l.T.Context(), program, args...)
	cmd.Dir, cmd.Stderr, cmd.SysProcAttr = l.dir, &log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		l.T.Fatal(err)
	}
	l.T.Cleanup(func() {
		if cmd.Wait(); l.T.Failed() {
			l.T.Logf("%s:\n%s", program, &log)
		}
	})
}

func (l *stack) read(file string) string {
	data, err := os.ReadFile(file)
	if err != nil {
		l.T.Fatal(err)
	}
	return string(data)
}

func (l *stack) write(name, text string) string {
	file := filepath.Join(l.dir, name)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		l.T.Fatal(err)
	}
	return file
}

// await waits until look returns want.
func (l *stack) await(want string, look func() string) {
	l.T.Helper()
	poll.Wait(l.T, strconv.Quote(want), func() string {
		if got := look(); got != want {
			return fmt.Sprintf("got %q", got)
		}
		return ""
	})
}
