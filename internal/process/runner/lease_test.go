package runner

import (
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/execstream"
)

// shortLease is long enough to freeze or kill two processes before it expires.
const shortLease = 300 * time.Millisecond

// holdLeaseUntilSignal gives the first agent of a test node a long lease, which SIGUSR1 cuts to shortLease. Later agents
// get no lease. It returns the commands that this agent must start.
func holdLeaseUntilSignal(r *Runner, commands []string) []string {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, unix.SIGUSR1)
	go func() {
		<-signals
		r.Hold(BootTime() + shortLease)
		fmt.Println("shortened 0")
	}()
	go func() {
		<-r.Yield()
		os.Exit(9)
	}()
	if len(r.Live()) > 0 {
		return nil
	}
	r.Hold(BootTime() + time.Hour)
	return commands
}

// leasedNode is a node with an ordinary child and an exclusive child.
type leasedNode struct {
	*node
	dir      string
	ordinary int
	// exclusive has the exclusive child's shell, a process in its group, and a daemon.
	exclusive []int
}

func startLeasedNode(t *testing.T, groupsOnly string) *leasedNode {
	need.Program(t, "setsid")
	n := &leasedNode{dir: t.TempDir()}
	n.node = startNode(t, n.dir, "RUNNER_TEST_LEASE=1 RUNNER_TEST_GROUPS="+groupsOnly+" "+direct,
		`sh -c 'setsid sleep 1000 & echo $!; wait'`,
		`sh -c 'echo $$; sleep 1000 & echo $!; (setsid env -i /bin/sleep 1000 & echo $!); wait'`)
	t.Cleanup(func() {
		n.kill()
		_ = leftover.Sweep(filepath.Join(n.dir, "run"), slog.New(slog.DiscardHandler)) // the watcher may be frozen or dead
	})
	n.ordinary = numbers(t, filepath.Join(n.dir, "logs/child0/stdout.log"), 1)[0]
	n.exclusive = numbers(t, filepath.Join(n.dir, "logs/child1/stdout.log"), 3)
	return n
}

func (n *leasedNode) pidOf(name string) int {
	return numbers(n.T, filepath.Join(n.dir, "run", name+".pid"), 1)[0]
}

func (n *leasedNode) shortenLease() {
	unix.Kill(n.pidOf("agent"), unix.SIGUSR1)
	n.line("shortened")
}

// inject applies faults such as "freeze keeper, kill agent" in their order.
func (n *leasedNode) inject(faults string) {
	for fault := range strings.SplitSeq(faults, ", ") {
		action, name, _ := strings.Cut(fault, " ")
		if action == "freeze" {
			poll.StopProcess(n, n.pidOf(name))
		} else {
			unix.Kill(n.pidOf(name), unix.SIGKILL)
		}
	}
}

func expectKilled(t *testing.T, pids ...int) {
	t.Helper()
	for _, pid := range pids {
		eventually(t, "the exclusive process is killed", func() bool { return !running(pid) })
	}
}

// TestOneOfThreeEnforcesTheLease: whichever of agent, keeper and watcher is left kills all processes of an exclusive child.
func TestOneOfThreeEnforcesTheLease(t *testing.T) {
	for _, faults := range []string{
		"freeze keeper, kill agent", "freeze agent, freeze keeper", "freeze agent, kill keeper",
		"freeze keeper, freeze watcher", "freeze keeper, kill watcher", "freeze watcher, kill keeper", "kill watcher, kill keeper",
		"freeze watcher, freeze agent", "freeze watcher, kill agent", "freeze watcher, freeze agent, kill keeper",
	} {
		for _, groupsOnly := range []string{"", "1"} {
			t.Run(faults+groupsOnly, func(t *testing.T) {
				t.Parallel()
				n := startLeasedNode(t, groupsOnly)
				agent := n.pidOf("agent")
				n.shortenLease()
				n.inject(faults)
				expectKilled(t, n.exclusive...)
				if strings.HasSuffix(faults, "kill keeper") {
					eventually(t, "the agent has ended with its keeper", func() bool { return !running(agent) })
				} else if !running(n.ordinary) {
					t.Error("a child that is not exclusive was killed too")
				}
			})
		}
	}
}

// TestLeaseIsEnforcedAfterUpgrade: the new watcher and the new agent each know the children that the keeper has inherited.
func TestLeaseIsEnforcedAfterUpgrade(t *testing.T) {
	for _, faults := range []string{"freeze keeper, kill agent", "freeze keeper, kill watcher"} {
		t.Run(faults, func(t *testing.T) {
			t.Parallel()
			n := startLeasedNode(t, "1")
			if err := keeper.Upgrade(n.dir, os.Args[0]); err != nil {
				t.Fatal(err)
			}
			if !running(n.exclusive[0]) {
				t.Fatal("the upgrade has killed the child")
			}
			n.shortenLease()
			n.inject(faults)
			expectKilled(t, n.exclusive...)
		})
	}
}

// freeze stops a process until the result is called or the test ends.
func freeze(t *testing.T, pid int) (resume func()) {
	t.Helper()
	poll.StopProcess(t, pid)
	resume = func() { unix.Kill(pid, unix.SIGCONT) }
	t.Cleanup(resume)
	return resume
}

func (h *heirs) watcher() int { return numbers(h.T, filepath.Join(h.dir, "run", "watcher.pid"), 1)[0] }

// TestAgentEnforcesLeaseOfItsPredecessor: a new agent that has got no renewal knows the deadline too.
func TestAgentEnforcesLeaseOfItsPredecessor(t *testing.T) {
	h := newHeirs(t, 2)
	g := h.next()
	g.Hold(BootTime() + time.Hour)
	g.start(exclusive("x"))
	pid := g.wait("x", Up).PID
	g.Hold(BootTime() + shortLease)
	h.crash(g)
	g = h.next()
	freeze(t, h.watcher())
	resume := freeze(t, h.keeper.Process.Pid)
	expectKilled(t, pid)
	resume()
	if e := g.wait("x", Exited); !e.Fenced {
		t.Errorf("got %+v", e)
	}
}

// TestRenewalCountsWhileKeeperIsFrozen: nobody kills a child whose lease was renewed in time, not even the keeper when it
// continues after the last deadline that it has read.
func TestRenewalCountsWhileKeeperIsFrozen(t *testing.T) {
	t.Parallel()
	h := newHeirs(t, 1)
	g := h.next()
	until := BootTime() + 2*time.Second // the keeper must be frozen before that, on a busy machine too
	g.Hold(until)
	g.start(exclusive("x"))
	pid := g.wait("x", Up).PID
	resume := freeze(t, h.keeper.Process.Pid)
	g.Hold(BootTime() + time.Hour)
	eventually(t, "the first deadline is long over", func() bool { return BootTime() > until+shortLease })
	resume()
	g.start(exclusive("y"))
	g.wait("y", Up)
	if !running(pid) {
		t.Error("the child was killed")
	}
}

// TestLateRenewalSavesNoChild: a renewal that comes after the deadline counts only for new children, even if nobody could
// kill the old children before it came.
func TestLateRenewalSavesNoChild(t *testing.T) {
	h := newHeirs(t, 1)
	g := h.next()
	g.Hold(BootTime() + time.Hour)
	g.start(exclusive("x"))
	pid := g.wait("x", Up).PID
	resume := freeze(t, h.keeper.Process.Pid)
	g.Hold(BootTime())
	g.Hold(BootTime() + time.Hour)
	expectKilled(t, pid)
	resume()
	if e := g.wait("x", Exited); !e.Fenced {
		t.Errorf("got %+v", e)
	}
	g.start(exclusive("y"))
	g.wait("y", Up)
}

// TestWatcherKillsContainer: with a frozen keeper and no agent, the watcher kills a container and the commands in it.
func TestWatcherKillsContainer(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	h := newHeirs(t, 2)
	h.store = s
	g := h.next()
	spec := s.spec("setsid sleep 1000 & exec sleep 1000")
	spec.Exclusive = true
	g.Hold(BootTime() + time.Hour)
	g.start(spec)
	g.wait("c", Up)
	command, err := g.Exec(t.Context(), spec, execstream.Command{Argv: []string{"sleep", "1000"}})
	if err != nil {
		t.Fatal(err)
	}
	defer command.Close()
	g.mu.Lock()
	members := g.byKey["c"].family.Members(nil)
	g.mu.Unlock()
	if len(members) < 2 {
		t.Fatalf("the container has the processes %v", members)
	}
	resume := freeze(t, h.keeper.Process.Pid)
	g.Hold(BootTime() + shortLease)
	h.crash(g)
	for _, pid := range members { // the first process becomes a zombie only when the keeper has reaped the command
		eventually(t, "the process has lost its program", func() bool {
			_, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
			return err != nil
		})
	}
	resume()
	g = h.next()
	if e := g.wait("c", Exited); !e.Fenced {
		t.Errorf("got %+v", e)
	}
	g.expectNothingLeft(s)
}
