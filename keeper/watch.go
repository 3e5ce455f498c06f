package keeper

import (
	"log/slog"
	"os"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/journal"
	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/keeper/watcher"
)

// When a keeper is killed, the kernel kills the agent and the children. It does not kill what those
// have started, nor a program that has changed its user. The watcher does, which the keeper starts
// before anything else: package watcher waits for the end of the keeper, and then MaybeAnswer calls
// killRest.

// watcherPause is the least time between the starts of two watchers.
const watcherPause = time.Second

// startWatcher starts a watcher, in place of the one that there may be after an upgrade.
func (k *Keeper) startWatcher() {
	if os.Getpid() == 1 {
		return // with process 1 of a container, the kernel kills all others
	}
	k.watching = time.Now()
	err := k.forkWatcher()
	if err != nil && !k.unwatched {
		k.log.Warn("cannot start a watcher: if the keeper is killed, programs may outlive it until the next start", "err", err)
	}
	k.unwatched = err != nil
}

// keepWatcher starts another watcher if there is none.
func (k *Keeper) keepWatcher() {
	k.procs.lock()
	missing := k.procs.watcher == 0
	k.procs.mu.Unlock()
	if !missing {
		return
	}
	if left := watcherPause - time.Since(k.watching); left > 0 {
		time.AfterFunc(left, func() { poke(k.wake) })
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
	argv := []string{os.Args[0], watcher.Word, h.Cgroup, k.cfg.run(""), h.Token, strconv.Itoa(h.Session)}
	env := []string{"GOGC=off", journal.FormatEnv + "=" + os.Getenv(journal.FormatEnv)} // without the marker, by which a keeper above this one would find it
	if journal.Connected() {
		env = append(env, journal.Env+"="+os.Getenv(journal.Env))
	}
	k.forking.Lock()
	defer k.forking.Unlock()
	k.ipcLock.passOn()
	defer k.ipcLock.withhold()
	pid, err := syscall.ForkExec("/proc/self/exe", argv, &syscall.ProcAttr{
		Files: []uintptr{k.null.Fd(), k.null.Fd(), 2, uintptr(me)},
		Env:   env,
		Sys:   &syscall.SysProcAttr{Setsid: true},
	})
	if err != nil {
		return err
	}
	poke(k.forked)
	k.stopWatcher()
	k.procs.lock()
	k.procs.watcher = pid
	k.procs.mu.Unlock()
	k.note("watcher.pid", pid)
	return nil
}

func (k *Keeper) stopWatcher() {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	if k.procs.watcher != 0 { // it is not reaped yet
		unix.Kill(k.procs.watcher, unix.SIGKILL)
	}
}

// endWatcher kills the watcher, and waits until it has ended. Otherwise it would be taken for what a child
// has left behind.
func (k *Keeper) endWatcher() {
	k.stopWatcher()
	for late := time.After(killTime); ; {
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

// killRest is the rest of a watcher's work, if this process is one: its keeper has ended.
func killRest(args []string) {
	if len(args) != 6 || args[1] != watcher.Word {
		return
	}
	session, _ := strconv.Atoi(args[5])
	h := leftover.Head{Cgroup: args[2], Token: args[4], Session: session}
	h.KillAll(args[3], slog.New(journal.NewHandler(slog.LevelInfo)).With("part", "keeper"))
	os.Exit(0)
}
