package watcher

import (
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"

	"github.com/selfware/selfware/internal/process/leaseguard"
	"github.com/selfware/selfware/internal/process/memlock"
)

const (
	// Word is the first argument of a watcher. The second is the cgroup of the keeper's children,
	// or "".
	Word = "__selfware_keeper_watcher"
	// KeeperFD is the watcher's descriptor for a pidfd of the keeper. The pidfd stays valid when the
	// keeper executes another binary.
	KeeperFD = 3
)

// leaseFiles are the watcher's descriptors for the keeper's table of leases.
var leaseFiles = leaseguard.Files{Memory: KeeperFD + 1, Timer: KeeperFD + 2}

func init() {
	if len(os.Args) < 3 || os.Args[1] != Word {
		return
	}
	TakeName()
	// A signal to all processes of a node, as from systemctl kill, is not meant for the watcher.
	signal.Ignore(syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM, syscall.SIGPIPE)
	_ = syscall.Setpriority(syscall.PRIO_PROCESS, 0, -20) // if that is allowed
	if err := guardUntilKeeperExits(os.Args[2]); err != nil {
		if os.Getenv("JOURNAL_STREAM") != "" { // the keeper has checked that stderr is the journal
			os.Stderr.WriteString("<3>")
		}
		os.Stderr.WriteString("selfware-node: cannot watch the keeper: " + err.Error() + "\n")
		os.Exit(1)
	}
	if cgroup := os.Args[2]; cgroup != "" {
		_ = os.WriteFile(cgroup+"/cgroup.kill", []byte("1"), 0)
	}
}

// guardUntilKeeperExits locks the memory of this process, and kills overdue exclusive children until the keeper has exited.
func guardUntilKeeperExits(cgroups string) (err error) {
	var table *leaseguard.Table
	if os.Getenv(leaseguard.WatcherEnv) != "" {
		if table, err = leaseguard.Open(leaseFiles, cgroups); err != nil {
			return err
		}
	}
	_, _ = memlock.Lock() // if this fails, it fails for the keeper too, which logs it
	if table == nil {
		return waitForExit(KeeperFD)
	}
	// The watcher logs no kill, because its standard error may block. The keeper reports the exits when it continues.
	return table.Guard(func(int) { runtime.GC() }, KeeperFD) // it runs with GOGC=off
}

// HideMemory makes the kernel write no core file of this process, and lets only root read its memory,
// which may hold secrets. Programs that this process executes are not affected. If a sandbox forbids the
// call, Go still writes no core file unless GOTRACEBACK asks for one.
func HideMemory() { _, _, _ = syscall.Syscall(syscall.SYS_PRCTL, syscall.PR_SET_DUMPABLE, 0, 0) }

// TakeName names this process after its program. It was executed as /proc/self/exe, so ps and top
// would call it exe.
func TakeName() {
	name := os.Args[0][strings.LastIndexByte(os.Args[0], '/')+1:] // path/filepath is initialized late
	_ = os.WriteFile("/proc/self/comm", []byte(name), 0)
}

// waitForExit waits until the process of a pidfd has exited.
func waitForExit(pidfd int) error {
	poll, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return err
	}
	defer syscall.Close(poll)
	ended := []syscall.EpollEvent{{Events: syscall.EPOLLIN}}
	if err := syscall.EpollCtl(poll, syscall.EPOLL_CTL_ADD, pidfd, &ended[0]); err != nil {
		return err
	}
	for {
		if n, err := syscall.EpollWait(poll, ended, -1); n > 0 || err != nil && err != syscall.EINTR {
			return err
		}
	}
}
