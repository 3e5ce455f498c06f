package keeper_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/test/poll"
)

// procLine returns the words after a prefix in a file of /proc/PID.
func procLine(t *testing.T, pid int, file, prefix string) []string {
	t.Helper()
	_, rest, found := strings.Cut(read(t, filepath.Join("/proc", strconv.Itoa(pid), file)), prefix)
	if !found {
		t.Fatalf("%s of process %d has no %q", file, pid, prefix)
	}
	line, _, _ := strings.Cut(rest, "\n")
	return strings.Fields(line)
}

// limitOf returns a limit of a process as "soft:hard".
func limitOf(t *testing.T, pid int, name string) string {
	t.Helper()
	return strings.Join(procLine(t, pid, "limits", name)[:2], ":")
}

func hasLockCapability(t *testing.T, pid int, set string) bool {
	t.Helper()
	bits, err := strconv.ParseUint(procLine(t, pid, "status", set+":")[0], 16, 64)
	if err != nil {
		t.Fatal(err)
	}
	return bits&(1<<unix.CAP_IPC_LOCK) != 0
}

func needLockCapability(t *testing.T) {
	t.Helper()
	idMap := strings.Fields(read(t, "/proc/self/uid_map"))
	if os.Getuid() != 0 || idMap[2] != "4294967295" || !hasLockCapability(t, os.Getpid(), "CapEff") {
		t.Skip("this needs root with CAP_IPC_LOCK, outside a user namespace")
	}
}

// inspectMappings lists the mappings of a process for which it may have to wait for a disk: those that are
// not locked, and those of files that lack some of their pages.
func inspectMappings(t *testing.T, pid int) (unlocked, incomplete []string) {
	t.Helper()
	var mapping []string
	var size, resident string
	for line := range strings.Lines(read(t, "/proc/"+strconv.Itoa(pid)+"/smaps")) {
		switch f := strings.Fields(line); {
		case !strings.HasSuffix(f[0], ":"):
			mapping = f
		case f[0] == "Size:":
			size = f[1]
		case f[0] == "Rss:":
			resident = f[1]
		case f[0] == "VmFlags:":
			ofFile := mapping[4] != "0" && !strings.HasPrefix(mapping[5], "/memfd:")
			needed := strings.HasPrefix(mapping[1], "rw-") || ofFile && mapping[1][0] == 'r'
			growsDown := strings.Contains(line, " gd") && len(mapping) == 5 // the lowest page of the stack
			droppable := strings.Contains(line, " dp")                      // the state of getrandom(2), which is never swapped
			onlyUsedPages := strings.Contains(line, " lf")
			switch {
			case !needed || growsDown || droppable:
			case !strings.Contains(line, " lo") || ofFile && onlyUsedPages:
				unlocked = append(unlocked, fmt.Sprintf("%s has the flags %s", mapping, f[1:]))
			case ofFile && resident != size:
				incomplete = append(incomplete, fmt.Sprintf("%s has %s of %s KiB", mapping, resident, size))
			}
		}
	}
	return unlocked, incomplete
}

// keepVia starts a keeper through a command that changes its limits or rights.
func keepVia(t *testing.T, command, what string) *kept {
	t.Helper()
	if _, err := exec.LookPath(strings.Fields(command)[0]); err != nil {
		t.Skip("needs the program " + strings.Fields(command)[0])
	}
	script := filepath.Join(t.TempDir(), "start")
	if err := os.WriteFile(script, []byte("#!/bin/sh\nexec "+command+" '"+os.Args[0]+"' \"$@\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	return keepAs(t, script, t.TempDir(), what)
}

// nextChild ends the only child of an agent of the kind "sleepers:1", and returns the pid of the
// child that the next agent starts.
func (k *kept) nextChild(old int) int {
	k.Helper()
	kill(k, old, unix.SIGKILL)
	k.word("exited")
	kill(k, k.runningPID("agent.pid"), unix.SIGKILL)
	return k.pid("spawned")
}

// expectLocked waits until keeper and watcher have locked all their memory. The kernel may unmap pages of their
// binary at any time, and only the keeper maps those again, which keeps them in memory for both.
func (k *kept) expectLocked() {
	k.Helper()
	poll.Wait(k, "the memory of the keeper is locked", func() string {
		return strings.Join(slices.Concat(inspectMappings(k.T, k.cmd.Process.Pid)), "\n")
	})
	poll.Wait(k, "the memory of the watcher is locked", func() string {
		unlocked, _ := inspectMappings(k.T, k.watcher())
		return strings.Join(unlocked, "\n")
	})
}

// TestMemoryIsLocked: keeper and watcher need no disk for a kill, also after an upgrade. Reserved address
// space takes no memory, and children get the limit that the node was started with.
func TestMemoryIsLocked(t *testing.T) {
	needLockCapability(t)
	k := keepVia(t, "prlimit --memlock=32768:65536", "sleepers:1")
	child := k.pid("spawned")
	k.expectLocked()
	if err := keeper.Upgrade(k.dir, copyOfMe(t)); err != nil {
		t.Fatal(err)
	}
	k.expectLocked()
	if used := costOf(t, k.cmd.Process.Pid).kib; used > 32<<10 {
		t.Errorf("the keeper has %d KiB of anonymous memory", used)
	}
	if got := limitOf(t, k.nextChild(child), "Max locked memory"); got != "32768:65536" {
		t.Errorf("a child may lock %s", got)
	}
}

// mapFirstPage maps the start of a file in the way that the binary is mapped.
func mapFirstPage(path string) {
	f, err := os.Open(path)
	if err != nil {
		panic(err)
	}
	defer f.Close()
	if _, err := unix.Mmap(int(f.Fd()), 0, os.Getpagesize(), unix.PROT_READ, unix.MAP_PRIVATE); err != nil {
		panic(err)
	}
}

// TestUnmappedPagesAreLockedAgain: the kernel unmaps locked pages of a file when it splits a large folio.
// Rewriting a mapped file has the same effect, on any kernel.
func TestUnmappedPagesAreLockedAgain(t *testing.T) {
	needLockCapability(t)
	path := filepath.Join(t.TempDir(), "library")
	rewrite := func() {
		if err := os.WriteFile(path, []byte("code"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	rewrite()
	t.Setenv("KEEPER_TEST_MAP", path)
	k := keep(t, t.TempDir(), "sleepers:1")
	child := k.pid("spawned")
	k.expectLocked()
	rewrite()
	k.nextChild(child) // a keeper that has had no work would take a minute
	k.expectLocked()
}

// TestLockCapabilityIsPrivate: with the settings of the shipped units, a keeper that is not privileged
// locks its memory, also after an upgrade, and its children do not inherit the capability. Without the
// variable they do inherit it.
func TestLockCapabilityIsPrivate(t *testing.T) {
	needLockCapability(t)
	for value, inherited := range map[string]bool{"1": false, "": true} {
		t.Setenv("SELFWARE_PRIVATE_IPC_LOCK", value)
		k := keepVia(t, "setpriv --securebits +noroot --inh-caps +ipc_lock --ambient-caps +ipc_lock prlimit --memlock=65536", "sleepers:1")
		first := k.pid("spawned")
		check := func(child int) {
			k.expectLocked()
			for _, set := range []string{"CapInh", "CapPrm", "CapAmb"} {
				if got := hasLockCapability(t, child, set); got != inherited {
					t.Errorf("with the variable %q, CAP_IPC_LOCK in %s of a child: %v", value, set, got)
				}
			}
		}
		check(first)
		if err := keeper.Upgrade(k.dir, copyOfMe(t)); err != nil {
			t.Fatal(err)
		}
		check(k.nextChild(first))
	}
}

// TestLockingIsRefused: the keeper says so, and its heap still grows beyond the limit.
func TestLockingIsRefused(t *testing.T) {
	command := "prlimit --memlock=65536"
	if os.Getuid() == 0 {
		command = "setpriv --bounding-set -ipc_lock " + command
	}
	k := keepVia(t, command, "sleepers:200")
	for range 200 {
		k.word("spawned")
	}
	if said := read(t, k.log); strings.Count(said, "cannot lock the keeper's memory") != 1 {
		t.Errorf("the log says:\n%s", said)
	}
	if got := procLine(t, k.cmd.Process.Pid, "status", "VmLck:")[0]; got != "0" {
		t.Errorf("%s KiB are locked, which doctor would take for the whole binary", got)
	}
}

// TestFailedExecKeepsFileLimits: the keeper keeps its raised limit of open files, and children still get
// the limit that the node was started with.
func TestFailedExecKeepsFileLimits(t *testing.T) {
	k := keepVia(t, "prlimit --nofile=256:1024", "sleepers:1")
	pid, child := k.cmd.Process.Pid, k.pid("spawned")
	limit, name := limitOf(t, pid, "Max open files"), read(t, "/proc/"+strconv.Itoa(pid)+"/comm")
	for range 2 {
		damaged := k.writeUnexecutable()
		if got := k.answer(k.ask("upgrade 4 " + damaged)); got != "cannot execute "+damaged+": exec format error; the node keeps running the current binary" {
			t.Errorf("got %q", got)
		}
		if got := limitOf(t, pid, "Max open files"); got != limit {
			t.Errorf("the keeper could open %s files, and now %s", limit, got)
		}
		if got := k.pid("life"); got != child {
			t.Errorf("the child was %d, and is %d", child, got)
		}
	}
	if got := read(t, "/proc/"+strconv.Itoa(pid)+"/comm"); got != name {
		t.Errorf("the keeper was called %q, and now %q", name, got)
	}
	if n := leaked(t, pid); n > 0 {
		t.Errorf("%d descriptors of the upgrade are left", n)
	}
	if got := limitOf(t, k.nextChild(child), "Max open files"); got != "256:1024" {
		t.Errorf("a child may open %s files", got)
	}
}

// replaceByPipe puts a named pipe in the place of a file. Opening it waits, as on a disk that hangs.
// It returns a function that ends this for a reader.
func replaceByPipe(t *testing.T, path string) (release func()) {
	t.Helper()
	_ = os.Remove(path) // it need not exist
	if err := unix.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	return func() {
		if f, err := os.OpenFile(path, os.O_RDWR, 0); err == nil {
			_ = os.Remove(path) // the test's folder is removed anyway
			f.Close()
		}
	}
}

// TestFenceWhileDataDirHangsAfterUpgrade: the new binary keeps the deadline before it has written
// its record of processes.
func TestFenceWhileDataDirHangsAfterUpgrade(t *testing.T) {
	next := copyOfMe(t)
	k := keep(t, t.TempDir(), "leased")
	child := k.pid("spawned")
	replaceByPipe(t, filepath.Join(k.dir, "run", "lives.new"))
	k.ask("upgrade 4 " + next)
	eventually(t, "the new binary runs", func() bool {
		exe, _ := os.Readlink("/proc/" + strconv.Itoa(k.cmd.Process.Pid) + "/exe")
		return exe == next
	})
	eventually(t, "the child is killed", func() bool { return !running(child) })
}

// TestWatcherKillsWhileDataDirHangs: without cgroups, the watcher kills before it reads the record of
// processes.
func TestWatcherKillsWhileDataDirHangs(t *testing.T) {
	t.Setenv("KEEPER_TEST_GROUPS", "1")
	k := keep(t, t.TempDir(), "escapers")
	all, watcher := k.escaped(), k.watcher()
	release := replaceByPipe(t, filepath.Join(k.dir, "run", "lives"))
	defer release()
	kill(t, k.cmd.Process.Pid, unix.SIGKILL)
	for name, pid := range all {
		eventually(t, name+" has ended", func() bool { return !running(pid) })
	}
	release()
	eventually(t, "the watcher has ended", func() bool { return !running(watcher) })
}

// slowToClose returns a socket whose last close hangs, like that of a file on a broken disk. It lingers with
// data that its peer never reads, for longer than a test waits.
func slowToClose() int {
	linger := &unix.Linger{Onoff: 1, Linger: int32(2 * poll.Deadline / time.Second)}
	listener, err1 := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	fd, err2 := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	err := errors.Join(err1, err2, unix.Bind(listener, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}), unix.Listen(listener, 1))
	address, err3 := unix.Getsockname(listener)
	err = errors.Join(err, err3, unix.Connect(fd, address), unix.SetsockoptLinger(fd, unix.SOL_SOCKET, unix.SO_LINGER, linger))
	for data := make([]byte, 1<<20); err == nil; {
		_, err = unix.SendmsgN(fd, data, nil, nil, unix.MSG_DONTWAIT)
	}
	if err != unix.EAGAIN {
		panic(err)
	}
	return fd
}

// TestFenceWhileCloseHangs: exclusive children are killed at their deadline while the keeper closes a
// stored file, also those that it has just forked and not reported yet.
func TestFenceWhileCloseHangs(t *testing.T) {
	k := keep(t, t.TempDir(), "lingers")
	sleepers := func() (n int) {
		for _, pid := range leftover.Children(k.cmd.Process.Pid) {
			name, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/comm")
			if string(name) == "sleep\n" && running(pid) {
				n++
			}
		}
		return n
	}
	before := k.pid("spawned")
	eventually(t, "all children are killed", func() bool { return !running(before) && sleepers() == 0 })
}
