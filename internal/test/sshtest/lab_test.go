package sshtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/remote/ssh"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

func TestMain(m *testing.M) {
	if need.IsLab() {
		imagetest.RestartInNamespaces()
	}
	lab.Main(m)
}

// startMachines starts the nodes n1 to n3, whose sshd listens on 203.0.113.1 to 203.0.113.3.
func startMachines(t *testing.T) {
	need.Lab(t, "test-ssh")
	if !imagetest.HasOwnNetwork() {
		t.Fatal("cannot create namespaces; run this suite as root")
	}
	t.Setenv("PATH", "/run/lab/bin:/usr/sbin:"+os.Getenv("PATH"))
	t.Setenv("XDG_RUNTIME_DIR", "/run/lab")
	t.Setenv("SELFWARE_STABLE_FOR", "1s")
	expect(t, 0, "", "sh testdata/laptop.sh "+lab.Binary(t))
	for n := 1; n <= 3; n++ {
		startInBackground(t, fmt.Sprintf("nsenter --net=/run/netns/n%d unshare --uts --pid --kill-child --mount-proc sh testdata/machine.sh %[1]d %s", n, t.TempDir()))
		poll.NoError(t, "the node", func() error { return runOnMachine(t, n, "selfware-node nodes") })
	}
	t.Cleanup(func() {
		for n := 1; n <= 3; n++ { // a node that stops in order removes its cgroups
			runOnMachine(t, n, `pid=$(cat /run/selfware/pid); kill $pid && timeout 30 tail --pid $pid -f /dev/null`)
		}
	})
	poll.NoError(t, "three voters", func() error {
		return runOnMachine(t, 1, `test "$(selfware-node raft peers --json | grep -c '"voter": true')" = 3`)
	})
}

func mustParse(t *testing.T, destination string) ssh.Host {
	t.Helper()
	host, err := ssh.Parse(destination)
	check(t, err)
	return host
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runOnMachine uses the port 2222, so that it shares no connection with the commands under test.
func runOnMachine(t *testing.T, n int, script string) error {
	_, err := mustParse(t, fmt.Sprintf("root@203.0.113.%d:2222", n)).Run(context.Background(), ssh.Command{Script: script})
	return err
}

// startInBackground runs a command until the test ends. It returns a function that returns the output so far.
func startInBackground(t *testing.T, line string) (output func() string) {
	log, err := os.CreateTemp("/run/lab", "log")
	check(t, err)
	defer log.Close()
	output = func() string {
		text, _ := os.ReadFile(log.Name())
		return string(text)
	}
	cmd := exec.Command("sh", "-c", "exec "+line)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	check(t, cmd.Start())
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
		if t.Failed() {
			t.Logf("%s:\n%s", line, output())
		}
	})
	return output
}

// expect runs a command line on the laptop, without a terminal, and checks its exit code and a part of its output.
func expect(t *testing.T, code int, want, line string) string {
	t.Helper()
	cmd := exec.Command("timeout", fmt.Sprint(poll.Deadline.Seconds()), "sh", "-c", line)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code || !strings.Contains(string(out), want) {
		t.Fatalf("%s: %v; want exit code %d and %q\n%s", line, err, code, want, out)
	}
	return string(out)
}
