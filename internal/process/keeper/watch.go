package keeper

import (
	"log/slog"
	"maps"
	"os"
	"slices"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/journal"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/watcher"
	"github.com/selfware/selfware/internal/process/leaseguard"
)

// When a keeper is killed, the kernel kills the children, and the agent exits. Neither ends all the processes
// that children have started, nor a program that has changed its user. The watcher kills those. The keeper
// starts it before anything else: package watcher waits for the keeper to exit, and then MaybeAnswer
// calls killLeftoversIfWatcher. While it waits, the watcher also kills exclusive children for which the keeper is late
// (leases.go). Afterwards it undoes the node's changes to the machine's network.

// watcherPause is the minimum time between the starts of two watchers.
const watcherPause = time.Second

// startWatcher starts a watcher. After an upgrade, it replaces the existing watcher, even if no new one can be
// started: the previous watcher would not see the next renewal, and would kill exclusive children.
func (k *Keeper) startWatcher() {
	if os.Getpid() == 1 {
		return // when process 1 of a container dies, the kernel kills all others
	}
	k.watcherStarted = time.Now()
	err := k.forkWatcher()
	if err != nil && !k.watcherFailed {
		k.log.Warn("cannot start a watcher: if the keeper is killed, programs may outlive it until the next start", "err", err)
	}
	k.watcherFailed = err != nil
	if err != nil {
		k.killWatcher()
	}
}

// ensureWatcher starts another watcher if there is none.
func (k *Keeper) ensureWatcher() {
	k.procs.lock()
	missing := k.procs.watcher == 0
	k.procs.mu.Unlock()
	if !missing {
		return
	}
	if left := watcherPause - time.Since(k.watcherStarted); left > 0 {
		time.AfterFunc(left, func() { wait.Wake(k.wake) })
		return
	}
	k.startWatcher()
}

func (k *Keeper) forkWatcher() error {
	me, err := unix.PidfdOpen(os.Getpid(), 0)
	if err != nil {
		return err
	}
	defer unix.Close(me)
	h := k.record.Head()
	argv := []string{os.Args[0], watcher.Word, h.Cgroup, k.cfg.runPath(""), h.Token, strconv.Itoa(h.Session)}
	env := []string{"GOGC=off", journal.FormatEnv + "=" + os.Getenv(journal.FormatEnv)} // without the marker, or an outer keeper would find and kill the watcher
	if journal.Connected() {
		env = append(env, journal.Env+"="+os.Getenv(journal.Env))
	}
	files := []uintptr{k.null.Fd(), k.null.Fd(), 2, uintptr(me)}
	if table := k.procs.shared; table != nil {
		files = append(files, uintptr(table.Files().Memory), uintptr(table.Files().Timer))
		env = append(env, leaseguard.WatcherEnv+"=1")
	}
	k.forking.Lock()
	defer k.forking.Unlock()
	k.ipcLock.passOn()
	defer k.ipcLock.withhold()
	pid, err := syscall.ForkExec("/proc/self/exe", argv, &syscall.ProcAttr{
		Files: files,
		Env:   env,
		Sys:   &syscall.SysProcAttr{Setsid: true},
	})
	if err != nil {
		return err
	}
	wait.Wake(k.forked)
	k.killWatcher()
	k.procs.lock()
	k.procs.watcher = pid
	k.procs.mu.Unlock()
	k.writePIDFile("watcher.pid", pid)
	return nil
}

func (k *Keeper) killWatcher() {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	if k.procs.watcher != 0 { // it is not reaped yet
		unix.Kill(k.procs.watcher, unix.SIGKILL)
	}
}

// killWatcherAndWait kills the watcher, and waits until it has exited. Otherwise it would be mistaken
// for a process that a child has left behind.
func (k *Keeper) killWatcherAndWait() {
	k.killWatcher()
	for late := time.After(killTimeout); ; {
		k.procs.lock()
		gone := k.procs.watcher == 0
		k.procs.mu.Unlock()
		if gone {
			return
		}
		select {
		case <-k.wake:
		case <-time.After(10 * time.Millisecond):
		case <-late:
			return
		}
	}
}

// killLeftoversIfWatcher does nothing unless this process is a watcher. In a watcher it is reached once
// the keeper has exited: it kills the keeper's remaining processes, and exits.
func killLeftoversIfWatcher(args []string) {
	if len(args) != 6 || args[1] != watcher.Word {
		return
	}
	session, _ := strconv.Atoi(args[5])
	h := leftover.Head{Cgroup: args[2], Token: args[4], Session: session}
	log := slog.New(journal.NewHandler(slog.LevelInfo)).With("part", "keeper")
	h.KillAll(args[3], log)
	logNetworkCleanup(log, uplink.RemoveLeftoversAfterKill())
	os.Exit(0)
}

// removeNetworkLeftovers undoes the node's changes to the machine's network if the last agent has not, for example
// because it was killed while the node stopped.
func (k *Keeper) removeNetworkLeftovers() {
	k.procs.lock()
	stored := slices.Collect(maps.Values(k.procs.stored))
	clear(k.procs.stored)
	k.procs.mu.Unlock()
	k.procs.files.dropFiles(stored...) // an uplink is in use as long as its socket is open
	k.procs.files.closeDropped()
	k.reaping.Lock() // or reapAll would take the exit status of iptables
	defer k.reaping.Unlock()
	logNetworkCleanup(k.log, uplink.RemoveLeftovers())
}

func logNetworkCleanup(log *slog.Logger, err error) {
	if err != nil {
		log.Warn("cannot clean up the machine's network; the next start of a node tries again", "err", err)
	}
}
