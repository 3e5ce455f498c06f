package runner

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"
)

// Unlimited as a value of Limit lifts the limit.
const Unlimited = ^uint64(0)

// Limit is a resource limit, in the units of setrlimit(2).
type Limit struct{ Soft, Hard uint64 }

var limitNames = map[string]int{
	"as": unix.RLIMIT_AS, "core": unix.RLIMIT_CORE, "cpu": unix.RLIMIT_CPU, "data": unix.RLIMIT_DATA,
	"fsize": unix.RLIMIT_FSIZE, "memlock": unix.RLIMIT_MEMLOCK, "msgqueue": unix.RLIMIT_MSGQUEUE,
	"nice": unix.RLIMIT_NICE, "nofile": unix.RLIMIT_NOFILE, "nproc": unix.RLIMIT_NPROC,
	"rss": unix.RLIMIT_RSS, "rtprio": unix.RLIMIT_RTPRIO, "rttime": unix.RLIMIT_RTTIME,
	"sigpending": unix.RLIMIT_SIGPENDING, "stack": unix.RLIMIT_STACK,
}

// LimitNames lists the limits that Spec.Limits may name, sorted.
func LimitNames() []string { return slices.Sorted(maps.Keys(limitNames)) }

// ParseLimit reads "1024", "1024:4096" (soft:hard) or "unlimited".
func ParseLimit(s string) (Limit, error) {
	soft, hard, two := strings.Cut(s, ":")
	if !two {
		hard = soft
	}
	var l Limit
	for _, part := range []struct {
		text string
		to   *uint64
	}{{soft, &l.Soft}, {hard, &l.Hard}} {
		n, err := strconv.ParseUint(part.text, 10, 64)
		if part.text == "unlimited" {
			n, err = Unlimited, nil
		}
		if err != nil {
			return Limit{}, fmt.Errorf("cannot read limit %q: it is not a number, SOFT:HARD or unlimited", s)
		}
		*part.to = n
	}
	if l.Soft > l.Hard {
		return Limit{}, fmt.Errorf("cannot read limit %q: soft is above hard", s)
	}
	return l, nil
}

// Limits, and a sandbox, must be set in the new process before its program runs, which Go's fork cannot
// do. So a child with either starts as this binary, the helper, which sets them and then executes the
// program. That costs a few milliseconds. So does a child whose exec a user could delay: see
// usersCanDelayExec. helperArg marks such a start.
const helperArg = "__selfware_exec"

// The helper ends with these if it cannot execute the program. The second is for what another node
// may have.
const (
	exitFailed = 253
	exitLack   = 252
)

// execStatusFD is the descriptor on which the helper reports why it failed. It is closed by exec.
// The next descriptor holds the environment of the program: see packEnv.
const execStatusFD = 3

// execArgs is the second argument of the helper, as JSON.
type execArgs struct {
	Parent int                 // the keeper; if it is not the parent any more, the helper ends
	Dir    string              // "" = stay
	Path   string              // of the program
	Umask  *int                `json:",omitempty"`
	Limits [][3]uint64         `json:",omitempty"` // resource, soft, hard
	Cred   *syscall.Credential `json:",omitempty"`
	Stored int                 `json:",omitempty"` // so many descriptors come before execStatusFD, and move it up
	OwnPID []string            `json:",omitempty"` // variables that get the pid
	Sandbox
	Resources *Resources `json:",omitempty"`
}

// mayExec is set when main has called MaybeExec. Without that call, a helper would be a second
// node.
var mayExec atomic.Bool

// MaybeExec must be the first call in main, and in TestMain of tests that set limits. If this
// process was started to set the limits of a child, it does that, executes the child's program and
// does not return. Else it returns at once.
func MaybeExec() {
	if len(os.Args) < 4 || os.Args[1] != helperArg {
		mayExec.Store(true)
		return
	}
	var a execArgs
	err := json.Unmarshal([]byte(os.Args[2]), &a)
	status := execStatusFD + a.Stored
	unix.CloseOnExec(status)
	if err != nil {
		err = fmt.Errorf("cannot start %q: cannot read the arguments of the helper: %v", os.Args[3], err)
	} else {
		err = becomeChild(&a, os.Args[3:])
	}
	unix.Write(status, []byte(err.Error()))
	if isLack(err) {
		os.Exit(exitLack)
	}
	os.Exit(exitFailed)
}

func becomeChild(a *execArgs, argv []string) error {
	runtime.LockOSThread() // the death signal below is for the thread that asks for it
	env, err := unpackEnv(execStatusFD + a.Stored + 1)
	if err != nil {
		return fmt.Errorf("cannot start %q: cannot read its environment: %v", argv[0], err)
	}
	for _, name := range a.OwnPID {
		env = mergeEnv(env, []string{name + "=" + strconv.Itoa(os.Getpid())})
	}
	limitProcesses, err := a.Resources.enterCgroup()
	if err != nil {
		return lack{fmt.Errorf("cannot start %q: cannot enter its cgroup: %v", argv[0], err)}
	}
	for _, l := range a.Limits {
		// Not unix.Setrlimit: only this one stops Go from restoring the limit of open files.
		if err := syscall.Setrlimit(int(l[0]), &syscall.Rlimit{Cur: l[1], Max: l[2]}); err != nil {
			return fmt.Errorf("cannot start %q: cannot set its %s limit: %v", argv[0], limitName(int(l[0])), err)
		}
	}
	if a.Umask != nil {
		unix.Umask(*a.Umask)
	}
	if err := a.limitCapabilities(); err != nil {
		return lack{fmt.Errorf("cannot start %q: cannot limit its capabilities: %v", argv[0], err)}
	}
	if err := setCred(a.Cred); err != nil {
		return lack{fmt.Errorf("cannot start %q: cannot become its user: %v", argv[0], err)}
	}
	if err := a.setCapabilities(); err != nil {
		return lack{fmt.Errorf("cannot start %q: cannot give it its capabilities: %v", argv[0], err)}
	}
	if a.Dir != "" {
		if err := unix.Chdir(a.Dir); err != nil {
			return lack{fmt.Errorf("cannot start %q: cannot enter its working dir: %v", argv[0], err)}
		}
	}
	// The change of user has cleared the death signal. The parent may have ended meanwhile.
	if err := unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(unix.SIGKILL), 0, 0, 0); err != nil {
		return fmt.Errorf("cannot start %q: cannot set its death signal: %v", argv[0], err)
	}
	if os.Getppid() != a.Parent {
		os.Exit(exitFailed)
	}
	if err := a.restrict(); err != nil {
		return lack{fmt.Errorf("cannot start %q: cannot restrict what it may do: %v", argv[0], err)}
	}
	if err := limitProcesses(); err != nil {
		return fmt.Errorf("cannot start %q: cannot limit its processes: %v", argv[0], err)
	}
	return explainExec(&launch{path: a.Path, argv: argv, dir: a.Dir}, syscall.Exec(a.Path, argv, env))
}

func setCred(c *syscall.Credential) error {
	if c == nil {
		return nil
	}
	groups := make([]int, len(c.Groups))
	for i, g := range c.Groups {
		groups[i] = int(g)
	}
	if err := syscall.Setgroups(groups); err != nil {
		return err
	}
	if err := syscall.Setgid(int(c.Gid)); err != nil {
		return err
	}
	return syscall.Setuid(int(c.Uid))
}

func limitName(resource int) string {
	for name, r := range limitNames {
		if r == resource {
			return name
		}
	}
	return strconv.Itoa(resource)
}

// viaHelper returns a launch of the helper, which sets the limits of s and then executes l. The
// environment of the helper is only the marker by which the processes of this keeper are found.
func (r *Runner) viaHelper(l *launch, s *Spec, plan notifyPlan) (*launch, error) {
	if !mayExec.Load() {
		return nil, fmt.Errorf("cannot start %q: main did not call runner.MaybeExec, so limits cannot be set", l.argv[0])
	}
	a := execArgs{Parent: r.keeper.pid, Dir: l.dir, Path: l.path, Umask: s.Umask, Cred: l.cred, Sandbox: s.Sandbox, Resources: s.Resources}
	a.Stored, a.OwnPID = len(plan.stored), plan.ownPID
	if s.Capabilities != nil {
		if _, err := capabilitySet(s.Capabilities.List); err != nil {
			return nil, fmt.Errorf("cannot start %q: %v", l.argv[0], err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Limits)) {
		limit := s.Limits[name]
		resource, ok := limitNames[name]
		if !ok {
			return nil, fmt.Errorf("cannot start %q: there is no limit %q; the limits are %s", l.argv[0], name, strings.Join(LimitNames(), ", "))
		}
		if limit.Soft > limit.Hard {
			return nil, fmt.Errorf("cannot start %q: its %s limit has soft %d above hard %d", l.argv[0], name, limit.Soft, limit.Hard)
		}
		a.Limits = append(a.Limits, [3]uint64{uint64(resource), limit.Soft, limit.Hard})
	}
	packed, err := json.Marshal(a)
	if err != nil {
		return nil, fmt.Errorf("cannot start %q: cannot pack its limits: %v", l.argv[0], err)
	}
	argv := append([]string{"/proc/self/exe", helperArg, string(packed)}, l.argv...)
	return &launch{path: "/proc/self/exe", argv: argv, env: []string{r.keeper.marker}}, nil
}
