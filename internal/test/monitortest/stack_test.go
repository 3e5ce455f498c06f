package monitortest

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/lab"
)

var bin string

func TestMain(m *testing.M) {
	if os.Getenv("SELFWARE_MONITORING") == "" {
		fmt.Println("skipped: run make test-monitoring")
		return
	}
	dir, err := os.MkdirTemp("", "monitortest")
	if bin = filepath.Join(dir, "selfware-node"); err == nil {
		defer os.RemoveAll(dir)
		err = lab.Build(lab.Root(), bin)
	}
	if err != nil {
		panic(err)
	}
	m.Run()
}

const patience = 2 * time.Minute

// The tree pay fails at once, and says something that must not be posted.
const pay = `
name: pay
restart_policy: {max_restarts: 1, max_seconds: 600}
children:
  - {id: worker, run: [sh, -c, "echo hunter$((1+1)) >&2; exit 3"]}
`

// lab is three voters, and a fourth node that has not joined.
type stack struct {
	*lab.Cluster
	dir string
}

func newLab(t *testing.T, tens int) *stack {
	t.Parallel()
	l := &stack{lab.NewCluster(t, lab.Config{Bin: bin, Nodes: 4}), t.TempDir()}
	for i, n := range l.Nodes {
		n.IP, n.Env = fmt.Sprintf("127.13.0.%d%d", tens, i+1), []string{"SELFWARE_LOG_FORMAT=json"}
	}
	l.CLI("init", "--data", l.Nodes[0].Dir, "--name", "n1", "--bind", l.Nodes[0].IP, "--no-run")
	l.Start(l.Nodes[0])
	for _, n := range l.Nodes[1:3] {
		l.Join(n, "lan")
		l.Start(n)
	}
	l.whole()
	return l
}

// whole waits for three voters, and returns their leader.
func (l *stack) whole() *lab.Node {
	return l.Leader(l.Until(patience, "three voters", func(s api.Status) string { return l.AllVote(s, 3) }))
}

// do runs a command at the first node that runs.
func (l *stack) do(stdin string, args ...string) string {
	l.T.Helper()
	i := 0
	for !l.Nodes[i].Runs() {
		i++
	}
	return run(l.T, stdin, bin, append([]string{"--data", l.Nodes[i].Dir}, args...)...)
}

func run(t *testing.T, stdin, program string, args ...string) string {
	t.Helper()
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
	for end, tick := time.Now().Add(patience), time.Tick(250*time.Millisecond); ; <-tick {
		if got := look(); got == want {
			return
		} else if time.Now().After(end) {
			l.T.Fatalf("got %q, want %q", got, want)
		}
	}
}
