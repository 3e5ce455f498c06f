package keeper_test

import (
	"bufio"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestRollback: the new agent does not start, or does not stay. The keeper executes the former
// binary, and keeps its children. The former agent adopts them, nothing is left of the trial, and
// the next upgrade works.
func TestRollback(t *testing.T) {
	for what, why := range map[string]string{
		"fails":   "exited: exit code 7: no such format",
		"quits":   "exited: exit code 0",
		"crashes": "exited: exit code 3",
		"hangs":   "did not start within 3s",
	} {
		t.Run(what, func(t *testing.T) {
			if what == "hangs" {
				t.Setenv("KEEPER_TEST_TRIAL", "3s")
			}
			k := keep(t, t.TempDir(), "children:6")
			k.word("agent")
			all := k.children(6)
			err := keeper.Upgrade(k.dir, copyAs(t, actsAs+what))
			if want := "cannot upgrade: the new agent " + why + "; the node was rolled back to the previous binary (v9)"; err == nil || err.Error() != want {
				t.Errorf("got %v, want %s", err, want)
			}
			k.word("agent")
			k.word("agent")
			k.adopted(all)
			k.undisturbed(all)
			k.runsAs(os.Args[0])
			if comm := strings.TrimSpace(read(t, "/proc/"+strconv.Itoa(k.cmd.Process.Pid)+"/comm")); comm != filepath.Base(os.Args[0]) {
				t.Errorf("the keeper is called %q", comm)
			}
			if err := keeper.Upgrade(k.dir, copyOfMe(t)); err != nil {
				t.Error(err)
			}
			k.adopted(all)
			k.undisturbed(all)
			if n := leaked(t, k.cmd.Process.Pid); n > 0 {
				t.Errorf("%d descriptors of the upgrades are left", n)
			}
		})
	}
}

// TestRollbackWithoutCaller: the command that asked for the upgrade has ended, and the file of the
// former binary is removed.
func TestRollbackWithoutCaller(t *testing.T) {
	former := copyAs(t, "former")
	k := keepAs(t, former, t.TempDir(), "children:4")
	k.word("agent")
	all := k.children(4)
	if err := os.Remove(former); err != nil {
		t.Fatal(err)
	}
	k.ask("upgrade 4 " + copyAs(t, actsAs+"fails")).Close()
	k.word("agent")
	k.word("agent")
	k.adopted(all)
	k.undisturbed(all)
	k.runsAs(former + " (deleted)")
}

// ask sends the keeper a request.
func (k *kept) ask(line string) net.Conn {
	k.Helper()
	conn, err := net.Dial("unix", keeper.Socket(k.dir))
	if err == nil {
		k.Cleanup(func() { conn.Close() })
		_, err = conn.Write([]byte(line + "\n"))
	}
	if err != nil {
		k.Fatal(err)
	}
	return conn
}

func (k *kept) answer(conn net.Conn) string {
	k.Helper()
	_ = conn.SetReadDeadline(time.Now().Add(patience))
	line, err := bufio.NewReader(conn).ReadString('\n')
	if err != nil {
		k.Error(err)
	}
	return strings.TrimSpace(line)
}

// TestRollbackFails: the former agent does not stay either. The answer says both, and keeper and
// children stay.
func TestRollbackFails(t *testing.T) {
	k := keep(t, t.TempDir(), "children:4")
	all := k.children(4)
	broken := filepath.Join(k.dir, "broken")
	if err := os.WriteFile(broken, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	err := keeper.Upgrade(k.dir, copyAs(t, actsAs+"crashes"))
	want := "the new agent exited: exit code 3; the node was rolled back to the previous binary (v9), but after the rollback the agent exited: exit code 7: no such format"
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v", err)
	}
	k.runsAs(os.Args[0])
	k.undisturbed(all)
	if err := os.Remove(broken); err != nil {
		t.Fatal(err)
	}
	k.word("runs") // the one that crashed
	k.word("agent")
	k.adopted(all)
	k.undisturbed(all)
}

// TestRollbackOfOverwrittenFile: the file of the former binary was overwritten in place during the
// trial, so it cannot be executed. The keeper goes on with the new one.
func TestRollbackOfOverwrittenFile(t *testing.T) {
	t.Setenv("KEEPER_TEST_TRIAL", "3s")
	former := copyAs(t, "former")
	k := keepAs(t, former, t.TempDir(), "sleepers:1")
	k.word("agent")
	child := k.pid("spawned")
	next := copyAs(t, actsAs+"hangs")
	conn := k.ask("upgrade 4 " + next)
	k.word("agent")
	// The keeper has killed the previous watcher, but the file is busy until that process has exited.
	poll.NoError(t, "the previous binary is overwritten", func() error { return os.WriteFile(former, []byte("no program"), 0o755) })
	want := "the new agent did not start within 3s; the rollback failed, because the previous binary cannot be executed: exec format error"
	if got := k.answer(conn); got != want {
		t.Errorf("got %q", got)
	}
	if k.word("life"); !running(child) {
		t.Error("its child is gone")
	}
	k.runsAs(next)
}

// TestEndOnTrial: during a trial the node is told to end, or the new agent says that it has ended.
// The node ends, and does not roll back.
func TestEndOnTrial(t *testing.T) {
	for _, what := range []string{"hangs", "ends"} {
		k := keep(t, t.TempDir(), "children:2")
		k.word("agent")
		k.children(2)
		conn := k.ask("upgrade 4 " + copyAs(t, actsAs+what))
		k.word("agent")
		if what == "hangs" {
			kill(t, k.cmd.Process.Pid, unix.SIGTERM)
		}
		if code := k.code(); code != 0 {
			t.Errorf("%s: exit code %d", what, code)
		}
		if got := k.answer(conn); got != "the node has stopped" {
			t.Errorf("%s: got %q", what, got)
		}
	}
}
