package exechelper

import (
	"io"
	"os"
	"runtime"
	"slices"
	"strconv"
	"syscall"
)

// Word is the first argument of the helper. The second is an encoded Plan, and the rest is the command line of
// the program.
const Word = "__selfware_exec"

// The exit codes of a helper that cannot execute the program. ExitUnfit means that this node lacks something
// that another node may have.
const (
	ExitFailed = 253
	ExitUnfit  = 252
)

// cgroupKey is wire.CgroupKey, the variable in which the keeper names the cgroup of the child.
const cgroupKey = "SELFWARE_CGROUP"

// Failure says why the helper could not execute the program.
type Failure struct {
	Step  string // what the helper could not do, such as "become its user"; "" for the exec itself
	Unfit bool   // the step may succeed on another node
	Err   error
}

// The state of this process, if it is a helper.
var (
	plan    Plan
	failure *Failure
)

func isHelper() bool { return len(os.Args) >= 4 && os.Args[1] == Word }

func init() {
	if !isHelper() {
		return
	}
	runtime.LockOSThread() // most steps apply only to the calling thread; main continues on it
	err := plan.decode(os.Args[2])
	syscall.CloseOnExec(plan.StatusFD())
	if err != nil {
		failure = &Failure{Step: "read the arguments of the helper", Err: err}
	} else if !plan.limitsMemory() {
		failure = plan.applyAndExec(os.Args[3:])
	}
}

// Finish is called from main. It returns nil if this process is not a helper. Otherwise it executes the program,
// unless init has tried that already, and returns only with the reason why that failed.
func Finish() (*Plan, *Failure) {
	if !isHelper() {
		return nil, nil
	}
	if failure == nil {
		failure = plan.applyAndExec(os.Args[3:])
	}
	return &plan, failure
}

// limitsMemory reports whether the plan may keep the Go runtime from mapping more memory. Such a plan waits for
// Finish: after a failure in init, the helper would crash in the initialization of other packages, and never
// report the reason.
func (p *Plan) limitsMemory() bool {
	return slices.ContainsFunc(p.Limits, func(l Limit) bool {
		return (l.Resource == syscall.RLIMIT_AS || l.Resource == syscall.RLIMIT_DATA) && l.Soft != ^uint64(0)
	})
}

// applyAndExec returns only if it fails. The order of the steps matters: each needs rights that a later one
// gives up.
func (p *Plan) applyAndExec(argv []string) *Failure {
	env, err := readEnv(p.StatusFD() + 1)
	if err != nil {
		return &Failure{Step: "read its environment", Err: err}
	}
	for _, name := range p.OwnPID {
		env = setEnv(env, name, strconv.Itoa(os.Getpid()))
	}
	limitProcesses, err := p.enterCgroup()
	if err != nil {
		return &Failure{Step: "enter its cgroup", Unfit: true, Err: err}
	}
	for _, l := range p.Limits {
		// syscall.Setrlimit also stops Go from restoring the limit of open files at the exec.
		if err := syscall.Setrlimit(l.Resource, &syscall.Rlimit{Cur: l.Soft, Max: l.Hard}); err != nil {
			return &Failure{Step: "set its limits", Err: &LimitError{l.Resource, err}}
		}
	}
	if p.Umask != nil {
		syscall.Umask(*p.Umask)
	}
	if err := mountReadOnly(p.ReadOnly); err != nil {
		return &Failure{Step: "make its files read-only", Unfit: true, Err: err}
	}
	if err := p.limitCapabilities(); err != nil {
		return &Failure{Step: "limit its capabilities", Unfit: true, Err: err}
	}
	if err := switchUser(p.Cred); err != nil {
		return &Failure{Step: "become its user", Unfit: true, Err: err}
	}
	if err := p.setCapabilities(); err != nil {
		return &Failure{Step: "give it its capabilities", Unfit: true, Err: err}
	}
	if p.Dir != "" {
		if err := syscall.Chdir(p.Dir); err != nil {
			return &Failure{Step: "enter its working dir", Unfit: true, Err: err}
		}
	}
	// Changing the user has cleared the death signal, and the parent may have exited meanwhile.
	if _, err := prctl(syscall.PR_SET_PDEATHSIG, uintptr(syscall.SIGKILL), 0); err != nil {
		return &Failure{Step: "set its death signal", Err: err}
	}
	if os.Getppid() != p.Parent {
		os.Exit(ExitFailed)
	}
	if err := p.restrictThread(); err != nil {
		return &Failure{Step: "restrict what it may do", Unfit: true, Err: err}
	}
	if err := limitProcesses(); err != nil {
		return &Failure{Step: "limit its processes", Err: err}
	}
	return &Failure{Err: syscall.Exec(p.Path, argv, env)}
}

// LimitError is the error of setrlimit(2) for a resource.
type LimitError struct {
	Resource int
	Err      error
}

func (e *LimitError) Error() string { return e.Err.Error() }

// readEnv reads the environment of the program from fd, and closes fd.
func readEnv(fd int) (env []string, err error) {
	f := os.NewFile(uintptr(fd), "environment")
	defer f.Close()
	text, err := io.ReadAll(f)
	for rest := string(text); rest != ""; {
		var entry string
		entry, rest = cutAt(rest, 0)
		if entry != "" {
			env = append(env, entry)
		}
	}
	return env, err
}

// setEnv sets a variable in env, which has each name at most once.
func setEnv(env []string, name, value string) []string {
	for i, entry := range env {
		if key, _ := cutAt(entry, '='); key == name {
			env[i] = name + "=" + value
			return env
		}
	}
	return append(env, name+"="+value)
}

// enterCgroup runs while the helper still has the permissions of the node. The helper must call limitProcesses
// just before the exec, because its own threads count too.
func (p *Plan) enterCgroup() (limitProcesses func() error, err error) {
	limitProcesses = func() error { return nil }
	cgroup := os.Getenv(cgroupKey)
	if cgroup != "" && p.JoinCgroup {
		err = os.WriteFile(cgroup+"/cgroup.procs", []byte("0"), 0)
	}
	if err != nil || cgroup == "" || p.Processes == 0 {
		return limitProcesses, err
	}
	fd, err := syscall.Open(cgroup+"/pids.max", syscall.O_WRONLY|syscall.O_CLOEXEC, 0)
	if err == syscall.ENOENT {
		return limitProcesses, nil // the keeper has reported that the limit is not enforced
	}
	return func() error {
		_, err := syscall.Write(fd, []byte(strconv.Itoa(p.Processes)))
		return err
	}, err
}

// mountReadOnly makes a folder read-only for the calling thread, and for the program that it executes. Mounts of the
// machine still reach the program. Where mounting is forbidden, as in most containers, the folder stays as it is.
func mountReadOnly(dir string) error {
	if dir == "" || syscall.Unshare(syscall.CLONE_NEWNS) != nil {
		return nil
	}
	if syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_SLAVE, "") != nil || syscall.Mount(dir, dir, "", syscall.MS_BIND, "") != nil {
		return nil
	}
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		return err
	}
	kept := uintptr(st.Flags) & (syscall.MS_NOSUID | syscall.MS_NODEV | syscall.MS_NOEXEC) // a remount would clear these
	return syscall.Mount("", dir, "", syscall.MS_REMOUNT|syscall.MS_BIND|syscall.MS_RDONLY|kept, "")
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
