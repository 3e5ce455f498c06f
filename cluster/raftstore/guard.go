package raftstore

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/internal/base/priority"
)

// backend is the underlying store: disk or memory.
type backend interface {
	raft.LogStore
	raft.StableStore
}

// guard checks every read and write. If a write fails or hangs, or a read fails, it calls fatal, which
// normally exits the process. If fatal returns, the guard refuses all further writes.
type guard struct {
	backend
	dir      string
	deadline time.Duration
	fatal    func(error)
	threads  func() threadStats // nil in memory; see starvation.go
	disk     func() diskStats   // nil in memory; see flood.go

	mu       sync.Mutex
	failed   error
	voteTerm *uint64 // set by the first half of a vote, see vote.go
}

// checksPerDeadline is how often a watchdog checks during one deadline. A pause of the process counts as
// one check however long it is, so at most Deadline/checksPerDeadline of the pause counts against the
// disk.
const checksPerDeadline = 10

// writeOrFailFatally runs f, which must finish within limit. what names the data that it changes.
func (g *guard) writeOrFailFatally(what string, limit time.Duration, f func() error) error {
	err := g.tryWrite(what, limit, f)
	if isDiskFull(err) {
		return g.fail(err)
	}
	return err
}

// tryWrite is like write, for data that can be written later. If the disk is full, it returns an error
// instead of calling fatal.
func (g *guard) tryWrite(what string, limit time.Duration, f func() error) error {
	if err := g.firstFailure(); err != nil {
		return err
	}
	w := g.startWatchdog(what, limit)
	err := f()
	w.stop()
	if err != nil {
		if err = describeWriteError(what, g.dir, err); isDiskFull(err) {
			return err
		}
		return g.fail(err)
	}
	// If the write succeeded after the watchdog gave up on it, it is not acknowledged either.
	return g.firstFailure()
}

// checkRead calls fatal if err is a failed read, other than "not found". Raft must not continue without
// bytes that cannot be read or differ from what was written.
func (g *guard) checkRead(what string, err error) error {
	if err == nil || isNotFound(err) || errors.Is(err, raft.ErrLogNotFound) {
		return err
	}
	return g.fail(fmt.Errorf("cannot read %s in %s: %w", what, g.dir, err))
}

// FirstIndex implements raft.LogStore.
func (g *guard) FirstIndex() (uint64, error) {
	i, err := g.backend.FirstIndex()
	return i, g.checkRead("raft log", err)
}

// LastIndex implements raft.LogStore.
func (g *guard) LastIndex() (uint64, error) {
	i, err := g.backend.LastIndex()
	return i, g.checkRead("raft log", err)
}

// GetLog implements raft.LogStore.
func (g *guard) GetLog(index uint64, l *raft.Log) error {
	return g.checkRead("raft log", g.backend.GetLog(index, l))
}

// fail records the first failure and passes it to fatal. It always returns the first failure.
func (g *guard) fail(err error) error {
	g.mu.Lock()
	first := g.failed == nil
	if first {
		g.failed = err
	}
	err = g.failed
	g.mu.Unlock()
	if first {
		g.fatal(err)
	}
	return err
}

func (g *guard) firstFailure() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.failed
}

// StoreLog implements raft.LogStore.
func (g *guard) StoreLog(l *raft.Log) error { return g.StoreLogs([]*raft.Log{l}) }

// extraTimePerMiB is the extra time that a write gets for each MiB: healthy disks write at least 16 MiB
// a second. A node that was away may receive 64 entries of 4 MiB at once.
const extraTimePerMiB = time.Second / 16

// StoreLogs implements raft.LogStore.
func (g *guard) StoreLogs(logs []*raft.Log) error {
	bytes := 0
	for _, l := range logs {
		bytes += entrySize(l)
	}
	limit := g.deadline + time.Duration(bytes>>20)*extraTimePerMiB
	return g.writeOrFailFatally("raft log", limit, func() error {
		return priority.WithUrgentIO(func() error { return g.backend.StoreLogs(logs) })
	})
}

// DeleteRange implements raft.LogStore.
func (g *guard) DeleteRange(from, to uint64) error {
	return g.writeOrFailFatally("raft log", g.deadline, func() error { return g.backend.DeleteRange(from, to) })
}

// watchdog limits the time of one write.
type watchdog struct {
	mu    sync.Mutex
	timer *time.Timer
	left  int
	done  bool
	starvation
}

// startWatchdog returns a watchdog that reports a failure unless it is stopped within limit.
func (g *guard) startWatchdog(what string, limit time.Duration) *watchdog {
	w := &watchdog{left: checksPerDeadline, starvation: starvation{readThreads: g.threads, readDisk: g.disk}}
	w.mu.Lock() // the timer may fire before it is assigned
	defer w.mu.Unlock()
	w.timer = time.AfterFunc(limit/checksPerDeadline, func() {
		if w.countCheck(limit / checksPerDeadline) {
			g.fail(describeWriteError(what, g.dir, fmt.Errorf("not finished after %s: the disk hangs", limit)))
		}
	})
	return w
}

// countCheck counts one check and reports whether the time is up. If it is not, it schedules the next
// check.
func (w *watchdog) countCheck(step time.Duration) (expired bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.done {
		return false
	}
	if !w.excuseIfStarved(step) {
		w.left--
	}
	if w.left > 0 {
		w.timer.Reset(step)
		return false
	}
	return true
}

func (w *watchdog) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.done = true
	w.timer.Stop()
}

func isDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// diskFullErrno returns ENOSPC or EDQUOT if that is the cause of err, and nil otherwise. It also searches the
// text, because bbolt does not wrap its errors.
func diskFullErrno(err error) error {
	for _, full := range []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT} {
		if errors.Is(err, full) || strings.Contains(err.Error(), full.Error()) {
			return full
		}
	}
	return nil
}

// describeWriteError wraps the error of a failed write with an explanation for the operator.
func describeWriteError(what, dir string, err error) error {
	if full := diskFullErrno(err); full != nil {
		return fmt.Errorf("cannot write %s in %s: %w; free some disk space and start the node again; nothing acknowledged was lost", what, dir, full)
	}
	return fmt.Errorf("cannot write %s in %s: %w", what, dir, err)
}
