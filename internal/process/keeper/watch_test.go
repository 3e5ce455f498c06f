package keeper_test

import (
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

// escapers are children whose programs the kernel does not kill with the keeper. They write the pid
// of the program to FILE.
var escapers = map[string]string{
	"wrapped": "sleep 1000 & echo $! > FILE; wait",
	"nobody":  "echo $$ > FILE; exec setpriv --reuid=65534 --regid=65534 --clear-groups sleep 1000",
	"daemon":  "(setsid env -i /bin/sh -c 'echo $$ > FILE; exec /bin/sleep 1000' &); exec sleep 1000",
	"both":    "(setsid env -i setpriv --reuid=65534 --regid=65534 --clear-groups /bin/sleep 1000 & echo $! > FILE); exec sleep 1000",
}

// escaped waits until all escapers sleep, and returns their pids.
func (k *kept) escaped() map[string]int {
	k.Helper()
	if os.Getuid() != 0 {
		k.Skip("only root can change the user of a program")
	}
	all := make(map[string]int)
	for name := range escapers {
		eventually(k, name+" sleeps", func() bool {
			text, _ := os.ReadFile(filepath.Join(k.dir, name))
			pid, _ := strconv.Atoi(strings.TrimSpace(string(text)))
			comm, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/comm")
			all[name] = pid
			return pid > 0 && string(comm) == "sleep\n"
		})
	}
	return all
}

func (k *kept) watcher() int {
	k.Helper()
	return k.runningPID("watcher.pid")
}

// TestNothingOutlivesTheKeeper: however the keeper ends, and whatever has become of the agent and of
// the first watcher, the programs of all children end too, with and without cgroups.
func TestNothingOutlivesTheKeeper(t *testing.T) {
	for name, end := range map[string]func(k *kept, agent int){
		"killed": func(*kept, int) {},
		"killed after its agent": func(k *kept, agent int) {
			kill(k, agent, unix.SIGKILL)
		},
		"killed while its agent stands still": func(k *kept, agent int) {
			poll.StopProcess(k, agent)
		},
		"killed after its watcher": func(k *kept, _ int) {
			old := k.watcher()
			kill(k, old, unix.SIGKILL)
			eventually(k, "there is another watcher", func() bool { return k.watcher() != old })
		},
		"killed after an upgrade": func(k *kept, _ int) {
			old := k.watcher()
			if err := keeper.Upgrade(k.dir, copyOfMe(k.T)); err != nil {
				k.Error(err)
			}
			if k.watcher() == old {
				k.Error("the watcher is still of the former binary")
			}
			eventually(k, "the former watcher is gone", func() bool { return !running(old) })
		},
		"asked to end": func(k *kept, _ int) {
			kill(k, k.cmd.Process.Pid, unix.SIGTERM)
			k.code()
		},
	} {
		for _, groups := range []string{"", "1"} {
			t.Run(name+groups, func(t *testing.T) {
				t.Setenv("KEEPER_TEST_GROUPS", groups)
				k := keep(t, t.TempDir(), "escapers")
				agent, all := k.pid("agent"), k.escaped()
				watcher := k.watcher()
				end(k, agent)
				kill(t, k.cmd.Process.Pid, unix.SIGKILL)
				began := time.Now()
				for name, pid := range all {
					eventually(t, name+" has ended", func() bool { return !running(pid) })
				}
				t.Logf("it took %v", time.Since(began).Round(time.Millisecond))
				eventually(t, "the watcher has ended", func() bool { return !running(watcher) })
			})
		}
	}
}

// TestWatcherIsNoLeftover: a node that stops does not say that it killed what children had left, when that
// was its own watcher.
func TestWatcherIsNoLeftover(t *testing.T) {
	for range 5 {
		k := keep(t, t.TempDir(), "tells")
		k.word("runs")
		k.watcher()
		kill(t, k.cmd.Process.Pid, unix.SIGTERM)
		if code := k.code(); code != 0 {
			t.Errorf("exit code %d", code)
		}
		if said := read(t, k.log); strings.Contains(string(said), "left") {
			t.Errorf("it says\n%s", said)
		}
	}
}
