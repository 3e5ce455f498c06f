package cli

import (
	"bufio"
	"bytes"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/pty"
	"github.com/selfware/selfware/internal/test/poll"
)

const execTree = `name: lab
children:
  - id: web
    run: sleep 999
    replicas: 2
    dir: /usr
    env: {COLOR: red, KEY: {secret: lab/key}}
    ulimits: {nofile: 77}
    secrets: {key: lab/key}
`

func TestExec(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{"lab.yaml": execTree})
	l.CLIWithInput("hunter2", nil, "--data", l.data, "secret", "set", "lab/key")
	l.run(t, "apply lab.yaml --wait")
	t.Run("environment", l.testExecEnvironment)
	t.Run("pipes", l.testExecPipes)
	t.Run("terminal", l.testExecTerminal)
	t.Run("ends", l.testExecEnds)
	poll.Until(t, "the next agent", func() bool { return l.shellInChild(t, "true").Run() == nil })
	t.Run("environment of an adopted child", l.testExecEnvironment)
}

func (l live) shellInChild(t *testing.T, script string) *exec.Cmd {
	return exec.CommandContext(t.Context(), binary, "--data", l.data, "exec", "lab/web/2", "--", "sh", "-c", script)
}

func (l live) testExecEnvironment(t *testing.T) {
	const script = `echo $SELFWARE_CHILD $PWD $COLOR $KEY $(cat $CREDENTIALS_DIRECTORY/key) $(ulimit -n); exit 7`
	r := runBinary(t, l.dir, "", "--data", l.data, "exec", "lab/web", "sh", "-c", script)
	if r.code != 7 || r.out != "lab/web/1 /usr red hunter2 hunter2 77\n" || r.err != "Using lab/web/1 on n1.\n" {
		t.Errorf("got %+v", r)
	}
	r = runBinary(t, l.dir, "", "--data", l.data, "exec", "lab/web/1", "--", "no-such-program")
	if r.code != 1 || !strings.Contains(r.err, `"no-such-program": not found in PATH`) {
		t.Errorf("got %+v", r)
	}
}

func (l live) testExecPipes(t *testing.T) {
	input := make([]byte, 2<<20)
	rand.NewChaCha8([32]byte{}).Read(input)
	var stderr strings.Builder
	cmd := l.shellInChild(t, "cat; echo done >&2; kill -USR1 $$")
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), &stderr
	out, err := cmd.Output()
	if !bytes.Equal(out, input) || stderr.String() != "done\n" || cmd.ProcessState.ExitCode() != 128+int(syscall.SIGUSR1) {
		t.Errorf("%v, %d of %d bytes, stderr %q", err, len(out), len(input), &stderr)
	}
}

func (l live) testExecTerminal(t *testing.T) {
	screen, tty, err := pty.Open(100, 30)
	if err != nil {
		t.Fatal(err)
	}
	defer screen.Close()
	defer tty.Close()
	before, _ := unix.IoctlGetTermios(int(tty.Fd()), unix.TCGETS)
	cmd := l.shellInChild(t, `trap "stty size" WINCH; trap "exit 9" INT; stty size </dev/tty; sleep 99 & wait; wait; wait`)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = tty, tty, tty, &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	_ = screen.SetReadDeadline(time.Now().Add(time.Minute))
	lines := bufio.NewReader(screen)
	expect := func(want string) {
		if got, err := lines.ReadString('\n'); strings.TrimSpace(got) != want {
			t.Fatalf("got %q (%v), want %q", got, err, want)
		}
	}
	expect("30 100")
	if err := pty.Resize(screen, 120, 40); err != nil {
		t.Fatal(err)
	}
	expect("40 120")
	screen.WriteString("\x03")
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 9 {
		t.Errorf("after Ctrl-C: %v", err)
	}
	if after, _ := unix.IoctlGetTermios(int(tty.Fd()), unix.TCGETS); *after != *before {
		t.Errorf("the terminal was not restored: %+v, was %+v", after, before)
	}
}

// testExecEnds checks that a daemon which the command has started dies too, whatever ends the command.
func (l live) testExecEnds(t *testing.T) {
	for _, test := range []struct {
		name string
		end  func(client *os.Process)
		code int
		says string
	}{
		{"client is killed", func(client *os.Process) { client.Kill() }, -1, ""},
		{"client is terminated", func(client *os.Process) { client.Signal(syscall.SIGTERM) }, 143, ""},
		{"child restarts", func(*os.Process) { l.run(t, "restart lab/web/2") }, 137, "lab/web/2 has exited"},
		{"agent is killed", func(*os.Process) { l.KillAgent(l.Nodes[0]) }, 1, "lost the connection to n1"},
	} {
		poll.Until(t, "a running child", func() bool { return l.shellInChild(t, "true").Run() == nil })
		var stderr strings.Builder
		cmd := l.shellInChild(t, "setsid sleep 999 & echo $!; wait")
		cmd.Stdin, cmd.Stderr = bytes.NewReader(make([]byte, 2<<20)), &stderr // more than the command's pipe holds
		stdout, _ := cmd.StdoutPipe()
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		line, _ := bufio.NewReader(stdout).ReadString('\n')
		daemon, err := strconv.Atoi(strings.TrimSpace(line))
		if err != nil {
			t.Fatalf("%s: %v", test.name, err)
		}
		test.end(cmd.Process)
		io.Copy(io.Discard, stdout)
		if err := cmd.Wait(); cmd.ProcessState.ExitCode() != test.code || !strings.Contains(stderr.String(), test.says) {
			t.Errorf("%s: %v, %q", test.name, err, &stderr)
		}
		poll.Until(t, "the end of the daemon after: "+test.name, func() bool { return syscall.Kill(daemon, 0) != nil })
	}
}
