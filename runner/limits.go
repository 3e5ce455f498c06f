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

	"github.com/selfware/selfware/internal/sandbox"
)

// Unlimited, as a value in a Limit, removes the limit.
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

// helperArg is the first argument of the helper. Limits and a sandbox must be set in the new process
// before its program runs, which Go's fork cannot do. So a child with limits or a sandbox starts as this
// binary, the helper, which sets them and then executes the program. That costs a few milliseconds. A
// child whose exec a user could delay also starts as the helper: see usersCanDelayExec.
const helperArg = "__selfware_exec"

// The exit codes of a helper that cannot execute the program. exitUnfit means that this node lacks
// something that another node may have.
const (
	exitFailed = 253
	exitUnfit  = 252
)

// execStatusFD is the descriptor on which the helper reports why it failed. It is closed by exec.
// The next descriptor holds the environment of the program: see writeEnvToMemfd.
const execStatusFD = 3

// execArgs is the second argument of the helper, as JSON.
type execArgs struct {
	Parent int                 // pid of the keeper; the helper exits if that is no longer its parent
	Dir    string              // "" = do not change the directory
	Path   string              // of the program
	Umask  *int                `json:",omitempty"`
	Limits [][3]uint64         `json:",omitempty"` // resource, soft, hard
	Cred   *syscall.Credential `json:",omitempty"`
	Stored int                 `json:",omitempty"` // how many stored descriptors the child gets; execStatusFD is shifted by that number
	OwnPID []string            `json:",omitempty"` // variables to set to the pid of the process
	// ReadOnly is a folder for mountReadOnly.
	ReadOnly string `json:",omitempty"`
	Sandbox
	Resources *Resources `json:",omitempty"`
}

// helperAvailable is set when main has called MaybeExec. Without that call, starting the helper would
// start a second node.
var helperAvailable atomic.Bool

// MaybeExec must be the first call in main, and in TestMain of tests that set limits. If this process
// was started to set the limits of a child, MaybeExec sets them, executes the child's program and does
// not return. Nor does it return in the helper for a container's network. Otherwise it returns at once.
func MaybeExec() {
	sandbox.MaybeHelper()
	if len(os.Args) < 4 || os.Args[1] != helperArg {
		helperAvailable.Store(true)
		return
	}
	var a execArgs
	err := json.Unmarshal([]byte(os.Args[2]), &a)
	status := execStatusFD + a.Stored
	unix.CloseOnExec(status)
	if err != nil {
		err = fmt.Errorf("cannot start %q: cannot read the arguments of the helper: %v", os.Args[3], err)
	} else {
		err = applyLimitsAndExec(&a, os.Args[3:])
	}
	unix.Write(status, []byte(err.Error()))
	if isUnfitError(err) {
		os.Exit(exitUnfit)
	}
	os.Exit(exitFailed)
}

func applyLimitsAndExec(a *execArgs, argv []string) error {
	runtime.LockOSThread() // the death signal set below applies only to the calling thread
	env, err := readEnvFromMemfd(execStatusFD + a.Stored + 1)
	if err != nil {
		return fmt.Errorf("cannot start %q: cannot read its environment: %v", argv[0], err)
	}
	for _, name := range a.OwnPID {
		env = mergeEnv(env, []string{name + "=" + strconv.Itoa(os.Getpid())})
	}
	limitProcesses, err := a.Resources.enterCgroup()
	if err != nil {
		return unfitError{fmt.Errorf("cannot start %q: cannot enter its cgroup: %v", argv[0], err)}
	}
	for _, l := range a.Limits {
		// Only syscall.Setrlimit, not unix.Setrlimit, stops Go from restoring the limit of open files.
		if err := syscall.Setrlimit(int(l[0]), &syscall.Rlimit{Cur: l[1], Max: l[2]}); err != nil {
			return fmt.Errorf("cannot start %q: cannot set its %s limit: %v", argv[0], limitName(int(l[0])), err)
		}
	}
	if a.Umask != nil {
		unix.Umask(*a.Umask)
	}
	if err := mountReadOnly(a.ReadOnly); err != nil {
		return unfitError{fmt.Errorf("cannot start %q: cannot make its files read-only: %v", argv[0], err)}
	}
	if err := a.limitCapabilities(); err != nil {
		return unfitError{fmt.Errorf("cannot start %q: cannot limit its capabilities: %v", argv[0], err)}
	}
	if err := switchUser(a.Cred); err != nil {
		return unfitError{fmt.Errorf("cannot start %q: cannot become its user: %v", argv[0], err)}
	}
	if err := a.setCapabilities(); err != nil {
		return unfitError{fmt.Errorf("cannot start %q: cannot give it its capabilities: %v", argv[0], err)}
	}
	if a.Dir != "" {
		if err := unix.Chdir(a.Dir); err != nil {
			return unfitError{fmt.Errorf("cannot start %q: cannot enter its working dir: %v", argv[0], err)}
		}
	}
	// Changing the user has cleared the death signal, and the parent may have exited meanwhile.
	if err := unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(unix.SIGKILL), 0, 0, 0); err != nil {
		return fmt.Errorf("cannot start %q: cannot set its death signal: %v", argv[0], err)
	}
	if os.Getppid() != a.Parent {
		os.Exit(exitFailed)
	}
	if err := a.restrictThread(); err != nil {
		return unfitError{fmt.Errorf("cannot start %q: cannot restrict what it may do: %v", argv[0], err)}
	}
	if err := limitProcesses(); err != nil {
		return fmt.Errorf("cannot start %q: cannot limit its processes: %v", argv[0], err)
	}
	return explainExecError(&launch{path: a.Path, argv: argv, dir: a.Dir}, syscall.Exec(a.Path, argv, env))
}

func switchUser(c *syscall.Credential) error {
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

// wrapInHelper returns a launch of the helper, which sets the limits of s and then executes l. The
// helper's environment holds only the marker that identifies the processes of this keeper.
func (r *Runner) wrapInHelper(l *launch, s *Spec, plan notifyPlan) (*launch, error) {
	if !helperAvailable.Load() {
		return nil, fmt.Errorf("cannot start %q: main did not call runner.MaybeExec, so limits cannot be set", l.argv[0])
	}
	a := execArgs{Parent: r.keeper.pid, Dir: l.dir, Path: l.path, Umask: s.Umask, Cred: l.cred, Sandbox: s.Sandbox, Resources: s.Resources}
	a.Stored, a.OwnPID, a.ReadOnly = len(plan.stored), plan.ownPID, l.folderToProtect(s)
	if s.Capabilities != nil {
		if _, err := capabilityMask(s.Capabilities.List); err != nil {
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
