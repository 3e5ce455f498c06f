package runner

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/leaseguard"
)

// maxKeeperExitTime is how long a keeper that was killed may take to exit after its connection has ended.
const maxKeeperExitTime = time.Second

// leaseGuard kills exclusive children if the keeper is frozen or has been killed. The watcher does the same, but it may
// be frozen or dead too. All methods do nothing on a nil leaseGuard.
type leaseGuard struct {
	keeperFD int // a pidfd of the keeper
	stopFD   int // an eventfd that ends the goroutine
	// outlivesKeeper is true if this process must kill itself when the keeper has exited. See outliveKeeper.
	outlivesKeeper bool
	killed         chan struct{} // capacity 1: the guard has killed overdue processes
	goroutine      sync.WaitGroup

	mu    sync.Mutex
	table *leaseguard.Table // nil after stop
}

// startLeaseGuard starts to guard the table of a wire.Leases message. It takes over the descriptors of the message.
func startLeaseGuard(m *wire.Message) (*leaseGuard, error) {
	if len(m.FDs) != 2 {
		closeAll(m.FDs)
		return nil, errors.New("the limit of open files is too low")
	}
	table, err := leaseguard.Open(leaseguard.Files{Memory: m.FDs[0], Timer: m.FDs[1]}, m.Cgroup)
	if err != nil {
		closeAll(m.FDs)
		return nil, err
	}
	g := &leaseGuard{table: table, killed: make(chan struct{}, 1)}
	if g.stopFD, err = unix.Eventfd(0, unix.EFD_CLOEXEC); err != nil {
		table.Close()
		return nil, os.NewSyscallError("eventfd", err)
	}
	until := []int{g.stopFD}
	if g.keeperFD, err = unix.PidfdOpen(table.Keeper(), 0); err == nil { // Linux has pidfds since 5.3
		until = append(until, g.keeperFD)
		g.outlivesKeeper = outliveKeeper(table.Keeper())
	}
	g.goroutine.Go(func() { g.guardUntil(table, until) })
	return g, nil
}

// outliveKeeper keeps the kernel from killing an agent together with its keeper, so that the agent can first kill the
// exclusive children. The new parent-death signal is SIGCONT, so that a frozen agent exits too. outliveKeeper returns
// false, and changes nothing, unless it runs on the main thread of an agent.
func outliveKeeper(keeper int) bool {
	return os.Getppid() == keeper && unix.Gettid() == os.Getpid() && unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(unix.SIGCONT), 0, 0, 0) == nil
}

// guardUntil guards the table until stop is called or the keeper has exited.
func (g *leaseGuard) guardUntil(table *leaseguard.Table, until []int) {
	err := table.Guard(func(found int) {
		if found > 0 {
			wait.Wake(g.killed)
		}
	}, until...)
	switch {
	case !g.outlivesKeeper:
	case os.Getppid() != table.Keeper():
		table.KillAll()
		_ = unix.Kill(os.Getpid(), unix.SIGKILL)
	case err != nil: // nothing would end this process with its keeper, which now starts another agent
		panic(fmt.Sprint("cannot watch the keeper: ", err))
	}
}

// waitForKeeperExit is called when the connection to the keeper has ended. If that is because the keeper was killed, the
// guard kills this process before the method returns. So an agent never acts on a node whose children are dying.
func (g *leaseGuard) waitForKeeperExit() {
	if g == nil || !g.outlivesKeeper {
		return
	}
	exit := []unix.PollFd{{Fd: int32(g.keeperFD), Events: unix.POLLIN}}
	for deadline := time.Now().Add(maxKeeperExitTime); exit[0].Revents == 0 && time.Now().Before(deadline); {
		_, _ = unix.Poll(exit, int(maxKeeperExitTime.Milliseconds())) // it is repeated after EINTR
	}
	if exit[0].Revents != 0 {
		g.goroutine.Wait()
	}
}

// renew records a new deadline in the table.
func (g *leaseGuard) renew(until time.Duration) {
	if g != nil {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.table.Renew(until)
	}
}

// stop releases the guard. It may be called more than once. The guard of an agent keeps running until the process exits,
// because nothing else would end the process with its keeper.
func (g *leaseGuard) stop() {
	if g == nil || g.outlivesKeeper {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.table == nil {
		return
	}
	unix.Write(g.stopFD, []byte{1, 1, 1, 1, 1, 1, 1, 1}) // any number but 0
	g.goroutine.Wait()
	g.table.Close()
	g.table = nil
	closeAll([]int{g.stopFD, g.keeperFD})
}

// logGuardKills logs the kills of the guard, which must not wait for the log itself.
func (r *Runner) logGuardKills() {
	for r.keeper.guard != nil {
		select {
		case <-r.keeper.guard.killed:
			r.log.Warn("the keeper is late: the agent has killed exclusive children whose lease had expired")
		case <-r.quit:
			return
		}
	}
}
