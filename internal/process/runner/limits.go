package runner

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/landlock-lsm/go-landlock/landlock"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/process/exechelper"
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

// Limits and a sandbox must be set in the new process before its program runs, which Go's fork cannot do. So
// a child with limits or a sandbox starts as this binary, the helper, which sets them and then executes the
// program: see package exechelper. That costs a few milliseconds. A child whose exec a user could delay also
// starts as the helper: see usersCanDelayExec.

// exitUnfit is the exit code of a helper that lacks something on this node that another node may have.
const exitUnfit = exechelper.ExitUnfit

// helperAvailable is set when main has called MaybeExec. Without that call, a helper that fails
// would start a second node.
var helperAvailable atomic.Bool

// MaybeExec must be the first call in main, and in TestMain of tests that set limits. If this process
// was started to set the limits of a child, MaybeExec does not return: the process executes the child's
// program, usually before main begins, or reports why it cannot. Nor does MaybeExec return in the helper
// for a container's network, or in the container of TryContainer. Otherwise it returns at once.
func MaybeExec() {
	netns.MaybeHelper()
	maybeRunTrialProgram()
	plan, failure := exechelper.Finish()
	if failure == nil {
		helperAvailable.Store(true)
		return
	}
	err := explainHelperFailure(&launch{path: plan.Path, argv: os.Args[3:], dir: plan.Dir}, failure)
	unix.Write(plan.StatusFD(), []byte(err.Error()))
	if failure.Unfit || isUnfitError(err) {
		os.Exit(exitUnfit)
	}
	os.Exit(exechelper.ExitFailed)
}

// explainHelperFailure returns a readable error about l. It runs in the helper, with the rights that the helper
// had when it failed.
func explainHelperFailure(l *launch, f *exechelper.Failure) error {
	step, err := f.Step, f.Err
	if step == "" {
		return explainExecError(l, err)
	}
	switch e := f.Err.(type) {
	case *exechelper.LimitError:
		step = "set its " + limitName(e.Resource) + " limit"
	case *exechelper.RuleError:
		err = fmt.Errorf("populating ruleset for %q with access %v: %v", e.Path, landlock.AccessFSSet(e.Rights), e.Err)
	}
	return fmt.Errorf("cannot start %q: cannot %s: %v", l.argv[0], step, err)
}

// nameLimitInRuntimeFailure rewords runc's error for a limit, which has only the number of the resource. It returns
// other errors unchanged.
func nameLimitInRuntimeFailure(reason string) string {
	_, rest, _ := strings.Cut(reason, "error setting rlimit type ")
	number, cause, _ := strings.Cut(rest, ": ")
	resource, err := strconv.Atoi(number)
	if err != nil {
		return reason
	}
	return "cannot set its " + limitName(resource) + " limit: " + cause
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
// helper's environment holds only the marker that identifies the processes of this keeper, and settings
// that keep its Go runtime from starting more threads than it needs.
func (r *Runner) wrapInHelper(l *launch, s *Spec, plan notifyPlan) (*launch, error) {
	if !helperAvailable.Load() {
		return nil, fmt.Errorf("cannot start %q: main did not call runner.MaybeExec, so limits cannot be set", l.argv[0])
	}
	a := exechelper.Plan{
		Parent: r.keeper.pid, Path: l.path, Dir: l.dir, Stored: len(plan.stored), OwnPID: plan.ownPID,
		JoinCgroup: s.Resources.needsHelper(), Umask: s.Umask, ReadOnly: l.folderToProtect(s), Cred: l.cred, NoNewPrivs: s.NoNewPrivs,
	}
	if s.Resources != nil {
		a.Processes = s.Resources.Processes
	}
	if s.Writes != nil {
		a.LimitWrites, a.Writes = true, s.Writes.List
	}
	if s.Capabilities != nil {
		mask, err := capabilityMask(s.Capabilities.List)
		if err != nil {
			return nil, fmt.Errorf("cannot start %q: %v", l.argv[0], err)
		}
		a.Capabilities = &mask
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
		a.Limits = append(a.Limits, exechelper.Limit{Resource: resource, Soft: limit.Soft, Hard: limit.Hard})
	}
	argv := append([]string{"/proc/self/exe", exechelper.Word, a.Encode()}, l.argv...)
	return &launch{path: "/proc/self/exe", argv: argv, env: []string{r.keeper.marker, "GOMAXPROCS=1", "GOGC=off"}}, nil
}
