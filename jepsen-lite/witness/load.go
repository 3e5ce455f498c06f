package witness

import (
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// LoadKind says which resource a Load uses up.
type LoadKind string

// The kinds of loads.
const (
	Spin      LoadKind = "spin"       // Size processes compute without a pause
	Fork      LoadKind = "fork"       // Size processes each fork one process at a time, and reap it
	SlowStart LoadKind = "slow-start" // computes for Size milliseconds of processor time, then sends READY=1 as to systemd
	Flood     LoadKind = "flood"      // writes and syncs a file of Size MiB in Dir, again and again
)

// Load is the script of a child that makes the machine busy. It does not report to the Collector.
type Load struct {
	Kind LoadKind
	Size int
	Dir  string
	// Marker is a file that the child creates once it is at work. All processes of the child hold a shared lock on the
	// folder of that file until they exit. A child that is busy exits when the file is removed.
	Marker string
	// Until is when the child exits by itself. It is a point in time, so a restart does not prolong the load.
	Until history.Time
}

// loadCommand is the first argument of a witness that runs a Load.
const loadCommand = "load"

// Args returns the command-line arguments for a witness with this load.
func (l Load) Args() []string {
	return []string{
		"witness", loadCommand, "-kind=" + string(l.Kind), "-size=" + strconv.Itoa(l.Size), "-dir=" + l.Dir, "-marker=" + l.Marker,
		fmt.Sprint("-until=", l.Until),
	}
}

// loadMain runs the load in args and returns the exit code.
func loadMain(args []string) int {
	var l Load
	flags := flag.NewFlagSet(loadCommand, flag.ContinueOnError)
	flags.StringVar((*string)(&l.Kind), "kind", "", "spin, fork, slow-start or flood")
	flags.IntVar(&l.Size, "size", 1, "processes, milliseconds or MiB")
	flags.StringVar(&l.Dir, "dir", "", "folder to flood")
	flags.StringVar(&l.Marker, "marker", "", "file to create once the load has begun")
	flags.Int64Var((*int64)(&l.Until), "until", 0, "end of the load, in nanoseconds of CLOCK_MONOTONIC")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	if err := l.run(); err != nil {
		fmt.Fprintln(os.Stderr, "witness:", err)
		return 1
	}
	return 0
}

func (l Load) run() error {
	if l.timeLeft() <= 0 {
		return nil
	}
	lock, err := os.Open(filepath.Dir(l.Marker))
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_SH); err != nil {
		return fmt.Errorf("cannot lock %s: %w", lock.Name(), err)
	}
	switch l.Kind {
	case Spin:
		return l.runShellLoops(":", lock)
	case Fork:
		return l.runShellLoops("(:)", lock)
	case SlowStart:
		return l.startSlowly()
	case Flood:
		return l.floodDisk()
	}
	return fmt.Errorf("there is no load %q", l.Kind)
}

func (l Load) timeLeft() time.Duration { return l.Until.Sub(history.Now()) }

func (l Load) createMarker() error { return os.WriteFile(l.Marker, nil, 0o644) }

// markerPollInterval is how often a child checks whether its marker still exists.
const markerPollInterval = 250 * time.Millisecond

// isWanted reports whether a load that has created its marker should go on.
func (l Load) isWanted() bool {
	_, err := os.Stat(l.Marker)
	return err == nil && l.timeLeft() > 0
}

// runShellLoops starts Size shells that repeat a command. The kernel kills them when this process exits. They wait
// for the end of their input, so that the first ones do not slow down the start of the others.
func (l Load) runShellLoops(command string, lock *os.File) error {
	runtime.LockOSThread() // the parent-death signal is tied to the thread that forks
	input, release, err := os.Pipe()
	if err != nil {
		return err
	}
	defer input.Close()
	attributes := &syscall.ProcAttr{
		Files: []uintptr{input.Fd(), os.Stdout.Fd(), os.Stderr.Fd(), lock.Fd()},
		Sys:   &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL},
	}
	args := []string{"sh", "-c", "read -r line; while :; do " + command + "; done"}
	for range l.Size {
		if _, err := syscall.ForkExec("/bin/sh", args, attributes); err != nil {
			return errors.Join(fmt.Errorf("cannot start a shell: %w", err), release.Close())
		}
	}
	if err := errors.Join(l.createMarker(), release.Close()); err != nil {
		return err
	}
	for l.isWanted() {
		time.Sleep(min(markerPollInterval, l.timeLeft()))
	}
	return nil
}

// startSlowly uses processor time like a program with a large runtime, passes its startup health check, and then idles.
func (l Load) startSlowly() error {
	for used := time.Duration(0); used < time.Duration(l.Size)*time.Millisecond && l.timeLeft() > 0; {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			return err
		}
		used = time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	conn, err := net.Dial("unixgram", os.Getenv("NOTIFY_SOCKET"))
	if err != nil {
		return fmt.Errorf("cannot report the start: %w", err)
	}
	_, err = conn.Write([]byte("READY=1"))
	if err := errors.Join(err, conn.Close(), l.createMarker()); err != nil {
		return err
	}
	time.Sleep(l.timeLeft())
	return nil
}

// floodSyncInterval is how many MiB floodDisk writes between two syncs.
const floodSyncInterval = 128

// floodDisk rewrites a file until the time is over. The file has no name, so its space is freed however the process
// exits.
func (l Load) floodDisk() error {
	f, err := os.CreateTemp(l.Dir, "flood-")
	if err != nil {
		return err
	}
	defer f.Close()
	if err := errors.Join(os.Remove(f.Name()), l.createMarker()); err != nil {
		return err
	}
	block := make([]byte, 1<<20)
	rand.Read(block) // some disks do not store zeros
	for written := 0; err == nil && l.isWanted(); {
		_, err = f.WriteAt(block, int64(written)<<20)
		written++
		if written%floodSyncInterval == 0 || written >= l.Size {
			err = errors.Join(err, f.Sync())
		}
		if written >= l.Size {
			// New blocks go through the file system's journal, which the nodes' syncs also need.
			written, err = 0, errors.Join(err, f.Truncate(0))
		}
	}
	return err
}

// LoadHasEnded reports whether no process is left of the loads whose markers are in dir.
func LoadHasEnded(dir string) bool {
	lock, err := os.Open(dir)
	if err != nil {
		return false
	}
	defer lock.Close()
	return syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil
}
