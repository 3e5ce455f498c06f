package runner

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// terminal opens a new pseudo terminal.
func terminal(t *testing.T) *os.File {
	open := func(path string) *os.File {
		f, err := os.OpenFile(path, os.O_RDWR|unix.O_NOCTTY, 0)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { f.Close() })
		return f
	}
	other := int(open("/dev/ptmx").Fd())
	n, err := unix.IoctlGetInt(other, unix.TIOCGPTN)
	if err != nil || unix.IoctlSetPointerInt(other, unix.TIOCSPTLCK, 0) != nil {
		t.Fatal("cannot unlock the terminal: ", err)
	}
	return open(fmt.Sprint("/dev/pts/", n))
}

// TestRegressionCleanStart: a child has no descriptor, terminal, ignored or blocked signal of who started the node.
func TestRegressionCleanStart(t *testing.T) {
	w, tty := wrap(t, ""), terminal(t)
	node := exec.Command("env", "--ignore-signal", "--block-signal", speaker(t).Argv[0],
		"sed -n '/^Sig[BI]/H; ${g; w signals\n}' /proc/self/status",
		"sh -c 'echo $(ls /proc/self/fd) > files; (: < /dev/tty); echo $? > tty'")
	node.Dir, node.Env = w.Dir, append(os.Environ(), "RUNNER_TEST_MODE=node", "RUNNER_TEST_DIR="+w.Dir)
	node.Stdin, node.ExtraFiles = tty, []*os.File{tty, nil, nil, nil, tty}
	node.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	defer node.Wait()
	defer node.Process.Signal(unix.SIGTERM)
	if got := w.read("signals"); strings.Count(got, "\t0000000000000000\n") != 2 {
		t.Errorf("its signals: %s", got)
	}
	if got := w.read("files"); got != "0 1 2 3\n" { // the last one is that of ls
		t.Errorf("its descriptors: %s", got)
	}
	if w.read("tty") == "0\n" {
		t.Error("it has a terminal")
	}
}
