package runner

import (
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
)

// keeperMargin is how long after the moment that Hold named the keeper may take to kill exclusive
// children. After that the runner kills them: the keeper seems to be stopped or starved. The leader
// expects them to be dead after decide.Times.Kill, which is at least 250 ms.
const keeperMargin = 100 * time.Millisecond

// setDeadline sets the timer of killOverdue for a new moment. Under mu.
func (r *Runner) setDeadline(until time.Duration) {
	r.until = until
	late := until + keeperMargin - BootTime()
	if r.overdue == nil {
		r.overdue = time.AfterFunc(late, r.killOverdue)
		return
	}
	r.overdue.Reset(late)
}

// ended tells whether the children belong to another runner by now, or to none. Under mu.
func (r *Runner) ended() bool {
	select {
	case <-r.lost:
		return true
	default:
		return r.detached
	}
}

// killOverdue kills the exclusive children that the keeper should have killed by now.
// That is safe, since nobody else can get their pids until the keeper has reaped them. Their ends
// are reported when the keeper goes on.
func (r *Runner) killOverdue() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ended() {
		return // another runner may have called Hold
	}
	if left := r.until + keeperMargin - BootTime(); left > 0 {
		r.overdue.Reset(left) // Hold was called again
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
	for _, p := range late { // after all groups, because this is slower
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
