package runner

import (
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
)

// keeperMargin is how long after the deadline set by Hold the keeper may take to kill exclusive
// children. After that the keeper seems to be stopped or starved, and the runner kills them. The leader
// expects them to be dead after decide.Times.Kill, which is at least 250 ms.
const keeperMargin = 100 * time.Millisecond

// setLeaseDeadline records a new deadline from Hold, and sets the timer that calls killOverdueChildren.
// Under mu.
func (r *Runner) setLeaseDeadline(until time.Duration) {
	r.leaseDeadline = until
	late := until + keeperMargin - BootTime()
	if r.leaseTimer == nil {
		r.leaseTimer = time.AfterFunc(late, r.killOverdueChildren)
		return
	}
	r.leaseTimer.Reset(late)
}

// isDetachedOrLost reports whether this runner is no longer in charge of the children, because Detach
// was called or the keeper is gone. Under mu.
func (r *Runner) isDetachedOrLost() bool {
	select {
	case <-r.keeperLost:
		return true
	default:
		return r.detached
	}
}

// killOverdueChildren kills the exclusive children that the keeper should have killed by now. That is
// safe, because their pids cannot be reused until the keeper has reaped them. Their exits are reported
// when the keeper runs again.
func (r *Runner) killOverdueChildren() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isDetachedOrLost() {
		return // another runner may have called Hold
	}
	if left := r.leaseDeadline + keeperMargin - BootTime(); left > 0 {
		r.leaseTimer.Reset(left) // Hold was called again
		return
	}
	orphans := sync.OnceValue(func() []int { return leftover.Children(r.keeper.pid) })
	var late []*proc
	for _, p := range r.byKey {
		if !p.stop.exclusive || p.pid == 0 || p.hasEnded() || p.stop.killedByRunner {
			continue
		}
		p.stop.killedByRunner = leftover.KillGroup(p.pid, p.startTime)
		late = append(late, p)
	}
	for _, p := range late { // only after all groups, because finding the members is slower
		for _, pid := range p.family.Members(orphans) {
			if stat, err := leftover.ReadStat(pid); err == nil && leftover.Runs(pid, stat.Start) {
				p.stop.killedByRunner = p.family.Signal(pid, unix.SIGKILL) || p.stop.killedByRunner
			}
		}
		if p.stop.killedByRunner {
			r.log.Warn("the keeper is late: the agent has killed an exclusive child", "key", p.key, "pid", p.pid)
		}
	}
}
