package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// signalled is a node of its own session, with a child that takes a moment to save something when it
// is stopped.
type signalled struct {
	*testing.T
	cluster *lab.Cluster
	dir     string
}

// startSignalled starts one with the command line words before its own. Its output goes to out,
// which is its terminal if there is one.
func startSignalled(t *testing.T, out *os.File, terminal bool, words ...string) *signalled {
	t.Helper()
	return startSaving(t, "0.5", out, terminal, words...)
}

// startSaving starts one whose child takes some seconds to save.
func startSaving(t *testing.T, seconds string, out *os.File, terminal bool, words ...string) *signalled {
	t.Helper()
	c := lab.NewCluster(t, lab.Config{Bin: binary, Nodes: 1})
	n := &signalled{T: t, cluster: c, dir: c.Nodes[0].Dir}
	c.Init()
	words = append(words, binary, "run", "--data", n.dir)
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Stdout, cmd.Stderr = out, out
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: terminal, Ctty: 1}
	c.StartCommand(c.Nodes[0], cmd)
	out.Close()
	c.Settled()
	// The probe makes Apply wait until the child has set its trap.
	c.Apply(fmt.Sprintf(`name: a
children:
  - id: b
    run: [sh, -c, 'trap "sleep %s; echo > %s; exit" TERM; touch ready; while :; do sleep 0.02; done']
    dir: %s
    probe: {exec: [test, -e, ready], interval: 100ms}
    grace: 30s
`, seconds, n.saved(), t.TempDir()))
	return n
}

func (n *signalled) saved() string { return filepath.Join(n.dir, "..", "saved") }

// pid is that of the keeper, the agent or the watcher.
func (n *signalled) pid(of string) int {
	n.Helper()
	text, _ := os.ReadFile(filepath.Join(n.dir, "run", of+".pid"))
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		n.Fatal(err)
	}
	return pid
}

// child is the pid of the child.
func (n *signalled) child() (pid int) {
	n.Helper()
	poll.Until(n.T, "the child runs", func() bool {
		var s apitype.Status
		if lab.Get(n.cluster.Nodes[0].API()+"/v1/status", &s) != nil || len(s.Trees) == 0 {
			return false
		}
		pid = s.Trees[0].Children[0].PID
		return pid != 0
	})
	return pid
}

// all sends a signal to each process of the node, as systemctl kill and pkill do.
func (n *signalled) all(sig syscall.Signal) {
	n.Helper()
	for _, of := range []string{"keeper", "agent", "watcher"} {
		if err := syscall.Kill(n.pid(of), sig); err != nil {
			n.Errorf("the %s has ended: %v", of, err)
		}
	}
}

// ends checks how the node ends, and whether its child could save.
func (n *signalled) ends(code int, saved bool) {
	n.Helper()
	got := n.cluster.WaitForExit(n.cluster.Nodes[0])
	_, err := os.Stat(n.saved())
	if got != code || (err == nil) != saved {
		n.Errorf("exit code %d, the child could save: %v; want %d, %v", got, err == nil, code, saved)
	}
}

// TestSignalsOfService: a node without a terminal goes on after a hangup, and when nobody reads its
// log. A SIGTERM for each of its processes, and another one, stop it as one for the keeper does.
func TestSignalsOfService(t *testing.T) {
	t.Parallel()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	n := startSignalled(t, w, false, "nohup")
	child := n.child()
	// Signal 32 is libc's own: whatever posix_spawn(3) starts ignores it, so all that make runs does.
	ignored := regexp.MustCompile(`SigIgn:\t0{8}[08]0{7}\n`)
	if text, err := os.ReadFile("/proc/" + strconv.Itoa(child) + "/status"); err != nil || !ignored.Match(text) {
		t.Errorf("the child ignores signals: %v\n%s", err, text)
	}
	for _, of := range []string{"keeper", "agent", "watcher"} {
		if comm, err := os.ReadFile("/proc/" + strconv.Itoa(n.pid(of)) + "/comm"); string(comm) != "selfware-node\n" {
			t.Errorf("the %s is called %q, %v", of, comm, err)
		}
	}
	r.Close()
	n.all(syscall.SIGHUP)
	agent := n.pid("agent")
	if err := syscall.Kill(agent, syscall.SIGKILL); err != nil { // the keeper logs that
		t.Fatal(err)
	}
	poll.Until(n.T, "there is another agent", func() bool { return n.pid("agent") != agent })
	n.cluster.Settled()
	if now := n.child(); now != child {
		t.Errorf("the child was started again: %d, then %d", child, now)
	}
	n.all(syscall.SIGTERM)
	n.all(syscall.SIGTERM)
	n.ends(0, true)
}

// TestSignalsOfTerminal: when a terminal is closed, the node ends in good order, unless nohup has
// started it. A second Ctrl-C ends it at once.
func TestSignalsOfTerminal(t *testing.T) {
	t.Parallel()
	for name, run := range map[string]func(t *testing.T, person, terminal *os.File){
		"closed": func(t *testing.T, person, terminal *os.File) {
			n := startSignalled(t, terminal, true)
			person.Close()
			n.ends(0, true)
		},
		"nohup": func(t *testing.T, person, terminal *os.File) {
			n := startSignalled(t, terminal, true, "nohup")
			child := n.child()
			n.cluster.CLI("upgrade", "--data", n.dir)
			person.Close()
			if now := n.child(); now != child {
				t.Errorf("the child was started again: %d, then %d", child, now)
			}
			n.all(syscall.SIGTERM)
			n.ends(0, true)
		},
		"Ctrl-C": func(t *testing.T, person, terminal *os.File) {
			n := startSignalled(t, terminal, true)
			person.WriteString("\x03")
			n.ends(0, true)
		},
		"Ctrl-C twice": func(t *testing.T, person, terminal *os.File) {
			n := startSaving(t, "20", terminal, true) // long enough for the second Ctrl-C on a busy machine
			child := n.child()
			person.WriteString("\x03")
			poll.Until(n.T, "the child stops", func() bool {
				text, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", child, child))
				f := strings.Fields(string(text))
				if err != nil || len(f) != 1 {
					return false
				}
				args, _ := os.ReadFile("/proc/" + f[0] + "/cmdline")
				return string(args) == "sleep\x0020\x00"
			})
			person.WriteString("\x03")
			n.ends(exit.Failed, false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			person, terminal := openTerminal(t)
			run(t, person, terminal)
		})
	}
}

// openTerminal returns both ends of a new terminal.
func openTerminal(t *testing.T) (person, terminal *os.File) {
	t.Helper()
	person, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skip("needs a pseudo-terminal: ", err)
	}
	t.Cleanup(func() { person.Close() })
	if err := unix.IoctlSetPointerInt(int(person.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	n, err := unix.IoctlGetInt(int(person.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	terminal, err = os.OpenFile("/dev/pts/"+strconv.Itoa(n), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	return person, terminal
}
