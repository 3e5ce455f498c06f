package drbd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/memlock"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// This file has the guard, a process that keeps frozen devices from hanging the machine. It runs before a device connects,
// because no program can start on a machine that is stalled for memory. It outlives the node, and exits when the last device is gone.

const (
	guardWord = "__selfware_mirror_guard"
	guardName = "selfware-guard"
	// guardLockPath gets another number whenever an upgrade must replace the guard.
	guardLockPath = handlerDir + "/guard2.lock"
	guardInterval = time.Second
)

// IsGuardRunning reports whether the machine has a guard.
func IsGuardRunning() bool {
	f, err := os.Open(guardLockPath)
	if err != nil {
		return false
	}
	defer f.Close()
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	return unix.FcntlFlock(f.Fd(), unix.F_OFD_GETLK, &lock) == nil && lock.Type != unix.F_UNLCK
}

// StartGuard starts the guard unless it runs already, and waits until it is ready. A device must exist.
func StartGuard(ctx context.Context) error {
	if IsGuardRunning() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	output, err := awaitOutput(ctx, "the guard", func() ([]byte, error) {
		// With one processor, a rescue that waits for memory would hold up the memoryGuard.
		cmd := &exec.Cmd{Path: "/proc/self/exe", Args: []string{"selfware-node", guardWord}, Env: []string{"GOMAXPROCS=2"}, Dir: "/"}
		cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
		pipe, err := cmd.StdoutPipe()
		if err == nil {
			err = cmd.Start()
		}
		if err != nil {
			return nil, err
		}
		defer func() { go cmd.Wait() }()
		return io.ReadAll(pipe)
	})
	if err == nil && !IsGuardRunning() {
		err = fmt.Errorf("the guard has exited: %.300s", output)
	}
	return err
}

// MaybeRunGuard does not return if this process was started as the guard. The guard closes its output when it is ready.
func MaybeRunGuard() {
	if len(os.Args) != 2 || os.Args[1] != guardWord {
		return
	}
	lock, err := prepareGuard()
	if err != nil {
		fmt.Print(err)
		os.Exit(1)
	}
	os.Stdout.Close()
	guardDevices()
	lock.Close()
	os.Exit(0)
}

// prepareGuard makes this process independent of the node and of the machine's memory, and returns the locked file that
// makes it the machine's guard.
func prepareGuard() (*os.File, error) {
	// A service manager kills the node's cgroup, and a new keeper kills the processes that have the limit of the previous one.
	version1, _ := filepath.Glob("/sys/fs/cgroup/*/release_agent") // only the root of a hierarchy has that file
	for _, file := range append(version1, "/sys/fs/cgroup/cgroup.procs", "/sys/fs/cgroup/unified/cgroup.procs") {
		if f, err := os.OpenFile(filepath.Join(filepath.Dir(file), "cgroup.procs"), os.O_WRONLY, 0); err == nil {
			_, _ = f.WriteString("0") // after a failure, DRBD's handler replaces a guard that was killed
			f.Close()
		}
	}
	_ = unix.Setrlimit(unix.RLIMIT_LOCKS, &unix.Rlimit{Cur: unix.RLIM_INFINITY, Max: unix.RLIM_INFINITY})
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("-1000"), 0)
	_ = os.WriteFile("/proc/self/comm", []byte(guardName), 0) // "pkill selfware-node" must leave it alone
	if _, err := memlock.Lock(); err != nil {
		return nil, fmt.Errorf("cannot lock its memory: %w", err)
	}
	f, err := os.OpenFile(guardLockPath, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK}) != nil {
		return nil, errors.New("another guard runs")
	}
	killOtherGuards()
	return f, nil
}

// killOtherGuards kills the guard of an earlier version. This guard completes a rescue that is under way.
func killOtherGuards() {
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		dir := "/proc/" + entry.Name()
		if err == nil && pid != os.Getpid() && readLine(dir+"/comm") == guardName && strings.Contains(readLine(dir+"/cmdline"), guardWord) {
			_ = unix.Kill(pid, unix.SIGKILL) // it may have exited
		}
	}
}

// guardDevices returns when no device of a mirror is left.
func guardDevices() {
	var memory memoryGuard
	isWatched, watchEnded := make(map[int]bool), make(chan int)
	for tick := time.Tick(guardInterval); ; {
		select {
		case minor := <-watchEnded:
			delete(isWatched, minor)
			continue
		case <-tick:
		}
		devices, err := ReadDevices()
		hasDevice, isAnyFrozen := err != nil, false
		for minor, state := range devices {
			d := Device{Minor: minor}
			if _, err := os.Stat(d.attendancePath()); err != nil {
				continue // it belongs to another program
			}
			isRescued := state.IsPrimary && state.Disk == steps.Diskless && state.Link == steps.StandAlone
			hasDevice, isAnyFrozen = true, isAnyFrozen || state.IsFrozen || isRescued // a stall can outlast the freeze
			if state.IsFrozen && !isWatched[minor] {
				isWatched[minor] = true
				go func() {
					if err := d.watchFreeze(context.Background()); err != nil {
						logToKernel(fmt.Sprintf("cannot watch the frozen device %s: %v", d.path(), err))
					}
					watchEnded <- minor
				}()
			}
		}
		if !hasDevice {
			return
		}
		memory.killIfStalled(isAnyFrozen)
	}
}

// logToKernel writes a line to the kernel's log, which needs neither a node nor a disk.
func logToKernel(text string) {
	_ = os.WriteFile("/dev/kmsg", []byte("selfware-node: "+text+"\n"), 0)
}
