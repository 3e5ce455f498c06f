package keeper_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// hang makes every exec of a program wait until free is called, as if its file system hung. It
// takes a lease on the file.
func hang(t *testing.T, path string) (free func()) {
	t.Helper()
	f := leaseFile(t, path)
	return func() { f.Close() }
}

// leaseFile opens a file and takes a lease on it, until the file is closed or the test ends.
func leaseFile(t *testing.T, path string) *os.File {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	if _, err := unix.FcntlInt(f.Fd(), unix.F_SETLEASE, unix.F_WRLCK); err != nil {
		t.Skip("this file system has no leases: ", err)
	}
	return f
}

func copyOf(t *testing.T, program, path string) {
	t.Helper()
	text, err := os.ReadFile(program)
	if err == nil {
		err = os.WriteFile(path, text, 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// TestRegressionFenceWhileExecHangs: a file system hangs at an exec. If garbage was to be collected
// then, or the machine has one processor, exclusive processes were not killed at their deadline
// (see heap). And the program whose exec hung ran for a moment later on.
func TestRegressionFenceWhileExecHangs(t *testing.T) {
	for _, processors := range []string{"1", "2"} {
		t.Run(processors, func(t *testing.T) {
			t.Setenv("GOMAXPROCS", processors)
			dir := t.TempDir()
			stuck := filepath.Join(dir, "stuck")
			copyOf(t, "/bin/sleep", stuck)
			leased := leaseFile(t, stuck)
			k := keep(t, dir, "stuck")
			eventually(t, "the exec waits for the file", func() bool {
				kind, err := unix.FcntlInt(leased.Fd(), unix.F_GETLEASE, 0)
				return err == nil && kind != unix.F_WRLCK
			})
			// The watcher also kills at the deadline, which would hide a keeper that hangs.
			watcher := k.watcher()
			poll.StopProcess(t, watcher)
			defer kill(t, watcher, unix.SIGCONT)
			kill(t, k.pid("agent"), unix.SIGUSR1)
			before := k.pid("spawned")
			// These waits are shorter than the 45 s after which the kernel lets the exec continue.
			ends := []string{k.word("exited"), k.word("exited")}
			eventually(t, "the one before is killed", func() bool { return !running(before) })
			slices.Sort(ends)
			if !slices.Equal(ends, []string{"before 9 true", "stuck 9 true"}) {
				t.Errorf("got %q", ends)
			}
			leased.Close()
		})
	}
}

// TestRegressionFenceWhileUpgradeHangs: the deadline of exclusive processes comes while the file of
// the new binary cannot be read.
func TestRegressionFenceWhileUpgradeHangs(t *testing.T) {
	t.Setenv("GOMAXPROCS", "1")
	k := keep(t, t.TempDir(), "leased")
	path := copyOfMe(t)
	free := hang(t, path)
	life := k.pid("spawned")
	conn, err := net.Dial("unix", keeper.Socket(k.dir))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := conn.Write([]byte("upgrade 4 " + k.writeBinaryThatBecomes(path) + "\n")); err != nil {
		t.Fatal(err)
	}
	k.word("yields")
	eventually(t, "it is killed", func() bool { return !running(life) })
	if exe, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", k.cmd.Process.Pid)); exe == path {
		t.Error("the child was killed only after the kernel had let the upgrade continue")
	}
	free()
	k.word("agent")
	if got := k.word("exited"); got != "leased 9 true" {
		t.Errorf("got %q", got)
	}
}

// TestRegressionUpgradeWhileExecHangs: Upgrade panicked if the new binary took longer to start than the
// 5 s in which it must answer.
func TestRegressionUpgradeWhileExecHangs(t *testing.T) {
	need.NotShort(t) // lets an exec hang for 6 s
	dir := t.TempDir()
	stuck := filepath.Join(dir, "stuck")
	copyOf(t, "/bin/sleep", stuck)
	// Another process holds the lease, because a hanging exec can stop the timers of this process.
	holder := exec.Command("/bin/sleep", "6")
	holder.ExtraFiles = []*os.File{leaseFile(t, stuck)}
	if err := holder.Start(); err != nil {
		t.Fatal(err)
	}
	defer holder.Wait()
	holder.ExtraFiles[0].Close()
	if err := keeper.Upgrade(dir, stuck); err == nil || !strings.Contains(err.Error(), "cannot upgrade: "+stuck) {
		t.Errorf("got %v", err)
	}
}
