package witness

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// A sleeper is a shell that reports its start and then waits. The collector watches its process and records heartbeats
// for it. Thousands of ordinary witnesses would use up two cores with their Go runtimes alone.

// The collector has two named pipes beside its socket. Sleepers report to the first. They read from the second, to
// which nobody writes, and so exit when the collector does.
const (
	startsPipe   = ".starts"
	lifelinePipe = ".lifeline"
)

// Command returns the command line of a child with this script. program is the path of the witness.
func (s Script) Command(program string) []string {
	if !s.Sleeper {
		return append([]string{program}, s.Args()...)
	}
	const script = `exec <"$0` + lifelinePipe + `"; ` +
		`echo $$ $1 $SELFWARE_CHILD $SELFWARE_NODE $SELFWARE_EPOCH $SELFWARE_START_REASON >"$0` + startsPipe + `"; read line`
	return []string{"/bin/sh", "-c", script, s.Socket, fmt.Sprint(int64(s.Every))}
}

func createNamedPipe(path string) (*os.File, error) {
	if err := errors.Join(unix.Mkfifo(path, 0o600), os.Chmod(path, 0o666)); err != nil { // children may be other users
		return nil, fmt.Errorf("cannot create the pipe %s: %w", path, err)
	}
	return os.OpenFile(path, os.O_RDWR, 0)
}

func (c *Collector) acceptSleepers() {
	for lines := bufio.NewScanner(c.starts); lines.Scan(); {
		born, epoch := history.Beat{Time: history.Now(), Type: history.Born}, ""
		if _, err := fmt.Sscan(lines.Text(), &born.PID, &born.Every, &born.Child, &born.Node, &epoch, &born.Reason); err == nil {
			born.Generation, born.Epoch = parseEpoch(epoch)
			c.readers.Go(func() { c.watchSleeper(born) })
		}
	}
}

// watchSleeper records the life of a sleeper until its process exits. A stopped process gets no heartbeats.
func (c *Collector) watchSleeper(born history.Beat) {
	fd, err := unix.PidfdOpen(born.PID, unix.PIDFD_NONBLOCK)
	if err != nil {
		return // it has exited already
	}
	process := os.NewFile(uintptr(fd), "pidfd")
	defer process.Close()
	l := &life{Beat: born, conn: process}
	if !c.recordStart(l) {
		return
	}
	defer c.recordDisconnect(l)
	for staysAliveFor(process, max(Pace, born.Every)) {
		stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", born.PID)) // empty if it has just exited
		if bytes.Contains(stat, []byte(") S ")) {
			c.recordMessage(l, "here", history.Now())
		}
	}
}

// staysAliveFor waits for d. It returns false at once when the process exits or its pidfd is closed.
func staysAliveFor(pidfd *os.File, d time.Duration) bool {
	raw, err := pidfd.SyscallConn()
	if err != nil || pidfd.SetReadDeadline(time.Now().Add(d)) != nil {
		return false
	}
	err = raw.Read(func(fd uintptr) bool {
		ready, _ := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0)
		return ready > 0
	})
	return errors.Is(err, os.ErrDeadlineExceeded)
}
