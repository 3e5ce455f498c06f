package runner

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
)

// Resources are limits of all processes of a child together, which its cgroup enforces. Zero means
// no limit.
type Resources struct {
	Memory, MemoryHigh  int64 // bytes above which it is killed, and throttled
	Processes           int   // and threads
	CPU                 int64 // thousandths of a core
	CPUWeight, IOWeight int
	Required            bool // it does not start unless all of them are enforced
}

// helperThreads is room for the threads of the helper, which count as processes. It sets the real
// limit as the last thing before its exec.
const helperThreads = 256

// canForkIntoCgroup tells whether there is clone3. Docker's default profile of seccomp hides it.
var canForkIntoCgroup = sync.OnceValue(func() bool {
	_, _, errno := unix.Syscall(unix.SYS_CLONE3, 0, 0, 0)
	return errno == unix.EINVAL
})

// needHelper tells whether only the helper can bring the child into its cgroup before it runs.
func (r *Resources) needHelper() bool { return r != nil && !canForkIntoCgroup() }

// forKeeper returns the limits for a process, which may start as the helper.
func (r *Resources) forKeeper(helper bool) *wire.Limits {
	if r == nil {
		return nil
	}
	l := &wire.Limits{
		Memory: r.Memory, MemoryHigh: r.MemoryHigh, Processes: int64(r.Processes), CPU: r.CPU, CPUWeight: int64(r.CPUWeight), IOWeight: int64(r.IOWeight),
		Required: r.Required, Helper: helper, Join: r.needHelper(),
	}
	if helper && l.Processes > 0 {
		l.Processes += helperThreads
	}
	return l
}

// enterCgroup is the helper's part, while it has the rights of the node. It returns what is left to do
// just before the exec.
func (r *Resources) enterCgroup() (finish func() error, err error) {
	finish = func() error { return nil }
	if r == nil {
		return finish, nil
	}
	cgroup := os.Getenv(wire.CgroupKey)
	if cgroup != "" && r.needHelper() {
		err = os.WriteFile(cgroup+"/cgroup.procs", []byte("0"), 0)
	}
	if err != nil || cgroup == "" || r.Processes == 0 {
		return finish, err
	}
	fd, err := unix.Open(cgroup+"/pids.max", unix.O_WRONLY|unix.O_CLOEXEC, 0)
	if err == unix.ENOENT {
		return finish, nil // the keeper has reported that
	}
	return func() error {
		_, err := unix.Write(fd, []byte(strconv.Itoa(r.Processes)))
		return err
	}, err
}

// noteUnenforced keeps what the keeper has said about the limits of a new process. Under mu.
func (r *Runner) noteUnenforced(p *proc, why string) {
	if why == "" || p.isProbeOrHook() {
		return
	}
	p.health.unenforced = why
	r.send(&wire.Message{Op: wire.Note, Key: p.key, Note: p.note()})
	r.log.Warn("limits of a child are not enforced", "path", p.name, "why", why)
}

// setOOM makes e the end of a child that the kernel has killed for lack of memory.
func (e *Event) setOOM(oom *wire.OOM) {
	mib := func(bytes int64) string {
		return strings.TrimSuffix(fmt.Sprintf("%.1f", float64(bytes)/(1<<20)), ".0") + "MiB"
	}
	e.OutOfMemory, e.AtLimit, e.Background = true, oom.Limit > 0, ""
	if e.Code == 0 { // a wrapper has ended just before it was killed too
		e.Code, e.Signal = -1, "SIGKILL"
	}
	if e.AtLimit {
		e.Err = "out of memory: killed at its limit of " + mib(oom.Limit)
		return
	}
	e.Err = "out of memory: killed because the machine, or the node's unit or container, was full"
	if oom.Peak > 0 {
		e.Err += "; its own peak was " + mib(oom.Peak)
	}
}
