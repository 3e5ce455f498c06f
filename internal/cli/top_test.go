package cli

import (
	"bufio"
	"bytes"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/pty"
	"github.com/selfware/selfware/internal/test/poll"
)

// topAtTerminal is a process of top in a pseudo-terminal.
type topAtTerminal struct {
	t      *testing.T
	cmd    *exec.Cmd
	screen *os.File
	output *bufio.Reader
}

// startTop starts top. At the end of the test, it checks that top has restored the terminal.
func (l live) startTop(t *testing.T) topAtTerminal {
	screen, tty, err := pty.Open(100, 30)
	if err != nil {
		t.Fatal(err)
	}
	before, _ := unix.IoctlGetTermios(int(tty.Fd()), unix.TCGETS)
	t.Cleanup(func() {
		if after, _ := unix.IoctlGetTermios(int(tty.Fd()), unix.TCGETS); *after != *before {
			t.Error("top has not restored the terminal")
		}
		tty.Close()
		screen.Close()
	})
	cmd := exec.CommandContext(t.Context(), binary, "--data", l.data, "top")
	cmd.Env = append(os.Environ(), "TERM=xterm", "NO_COLOR=1")
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = tty, tty, tty, &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return topAtTerminal{t, cmd, screen, bufio.NewReader(screen)}
}

// typeAndExpect types keys, and reads the output up to a text.
func (p topAtTerminal) typeAndExpect(keys, want string) {
	p.t.Helper()
	p.screen.WriteString(keys)
	_ = p.screen.SetReadDeadline(time.Now().Add(poll.Deadline))
	for got := []byte{}; !bytes.HasSuffix(got, []byte(want)); {
		b, err := p.output.ReadByte()
		if err != nil {
			p.t.Fatalf("after typing %q, %q is not in %q: %v", keys, want, got, err)
		}
		got = append(got, b)
	}
}

func TestTopOpensAShell(t *testing.T) {
	t.Parallel()
	// With this HOME, bash neither reads the settings nor writes the history of the user who runs the test.
	l := startLive(t, map[string]string{"lab.yaml": "name: lab\nchildren: [{id: web, run: sleep 999, env: {HOME: /nonexistent}}]"})
	l.run(t, "apply lab.yaml --wait")
	p := l.startTop(t)
	p.typeAndExpect("", "lab/web")
	p.typeAndExpect("Gw", "› lab/web") // this screen stays with the child when problems come and go
	openShell := func() { p.typeAndExpect("xecho [$SELFWARE_CHILD]\r", "[lab/web]") }

	openShell()
	p.typeAndExpect(`sh -c 'trap "stty size" WINCH; stty size; sleep 999 & wait; wait'`+"\r", "30 100")
	if err := pty.Resize(p.screen, 120, 40); err != nil {
		t.Fatal(err)
	}
	p.typeAndExpect("", "40 120")
	p.typeAndExpect("\x03", "^C")
	p.typeAndExpect("exit 7\r", "\x1b[40H\x1b[K The shell in lab/web exited with code 7.")

	openShell()
	l.run(t, "stop lab/web")
	p.typeAndExpect("", "the shell was killed: lab/web has exited")
	p.typeAndExpect("q\r\x1b", "x shell")
	p.typeAndExpect("x", "cannot run a command in lab/web: it is ")
	p.typeAndExpect("\x1b", "x shell")
	l.run(t, "start lab/web")
	canExec := func() bool { return runBinary(t, l.dir, "", "--data", l.data, "exec", "lab/web", "true").code == 0 }
	poll.Until(t, "a running child", canExec)

	openShell()
	l.KillAgent(l.Nodes[0])
	p.typeAndExpect("", "lost the connection to n1")
	p.typeAndExpect("\x1bq", "\x1b[?1049l")
	if err := p.cmd.Wait(); err != nil {
		t.Error(err)
	}

	poll.Until(t, "the next agent", canExec)
	p = l.startTop(t)
	p.typeAndExpect("", "lab/web")
	p.typeAndExpect("Gw", "› lab/web")
	openShell()
	p.cmd.Process.Signal(syscall.SIGTERM)
	p.typeAndExpect("", "interrupted by a signal")
	_ = p.cmd.Wait() // it has printed its error
}
