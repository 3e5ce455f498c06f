package raftstore

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
)

// base is the underlying store: bolt or memory.
type base interface {
	raft.LogStore
	raft.StableStore
}

// guard checks every read and write. If a write fails or hangs, or a read fails, it ends the
// process; if fatal returns, it refuses all further writes.
type guard struct {
	base
	dir      string
	deadline time.Duration
	fatal    func(error)
	threads  func() threads // nil in memory; see starved.go

	mu       sync.Mutex
	failed   error
	voteTerm *uint64 // set by the first half of a vote, see vote.go
}

// ticks is how often a watchdog checks during one deadline. However long the process is paused,
// that counts as one check, so at most Deadline/ticks of the pause counts against the disk.
const ticks = 10

// write runs f, which must finish within limit. what names the data that it changes.
func (g *guard) write(what string, limit time.Duration, f func() error) error {
	err := g.tryWrite(what, limit, f)
	if isFull(err) {
		return g.fail(err)
	}
	return err
}

// tryWrite is write for what can wait: if the disk is full, it returns an error, and the process goes
// on.
func (g *guard) tryWrite(what string, limit time.Duration, f func() error) error {
	if err := g.err(); err != nil {
		return err
	}
	w := g.watch(what, limit)
	err := f()
	w.stop()
	if err != nil {
		if err = explain(what, g.dir, err); isFull(err) {
			return err
		}
		return g.fail(err)
	}
	// If the write succeeded after the watchdog gave up on it, it is not acknowledged either.
	return g.err()
}

// read ends the process if a read failed. Raft must not continue without bytes that cannot be
// read or differ from what was written.
func (g *guard) read(what string, err error) error {
	if err == nil || notFound(err) || errors.Is(err, raft.ErrLogNotFound) {
		return err
	}
	return g.fail(fmt.Errorf("cannot read %s in %s: %w", what, g.dir, err))
}

// FirstIndex implements raft.LogStore.
func (g *guard) FirstIndex() (uint64, error) {
	i, err := g.base.FirstIndex()
	return i, g.read("raft log", err)
}

// LastIndex implements raft.LogStore.
func (g *guard) LastIndex() (uint64, error) {
	i, err := g.base.LastIndex()
	return i, g.read("raft log", err)
}

// GetLog implements raft.LogStore.
func (g *guard) GetLog(index uint64, l *raft.Log) error {
	return g.read("raft log", g.base.GetLog(index, l))
}

// fail records the first failure and reports it; it returns that failure.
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

func (g *guard) err() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.failed
}

// StoreLog implements raft.LogStore.
func (g *guard) StoreLog(l *raft.Log) error { return g.StoreLogs([]*raft.Log{l}) }

// perMiB is the extra time that a write gets for each MiB: healthy disks write at least 16 MiB
// a second. A node that was away may receive 64 entries of 4 MiB at once.
const perMiB = time.Second / 16

// StoreLogs implements raft.LogStore.
func (g *guard) StoreLogs(logs []*raft.Log) error {
	bytes := 0
	for _, l := range logs {
		bytes += sizeOf(l)
	}
	limit := g.deadline + time.Duration(bytes>>20)*perMiB
	return g.write("raft log", limit, func() error { return g.base.StoreLogs(logs) })
}

// DeleteRange implements raft.LogStore.
func (g *guard) DeleteRange(from, to uint64) error {
	return g.write("raft log", g.deadline, func() error { return g.base.DeleteRange(from, to) })
}

// watchdog limits the time of one write.
type watchdog struct {
	mu    sync.Mutex
	timer *time.Timer
	left  int
	done  bool
	starvation
}

// watch reports a failure unless stop is called within limit.
func (g *guard) watch(what string, limit time.Duration) *watchdog {
	w := &watchdog{left: ticks, starvation: starvation{read: g.threads}}
	w.mu.Lock() // the timer may fire before it is assigned
	defer w.mu.Unlock()
	w.timer = time.AfterFunc(limit/ticks, func() {
		if w.expired(limit / ticks) {
			g.fail(explain(what, g.dir, fmt.Errorf("not finished after %s: the disk hangs", limit)))
		}
	})
	return w
}

// expired counts one check and schedules the next.
func (w *watchdog) expired(step time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.done {
		return false
	}
	if !w.excuses(step) {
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

func isFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// explain describes a failed write to the operator.
func explain(what, dir string, err error) error {
	for _, full := range []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT} {
		// bbolt flattens some errors to text.
		if errors.Is(err, full) || strings.Contains(err.Error(), full.Error()) {
			return fmt.Errorf("cannot write %s in %s: %w; free some; started again, the node goes on; nothing acknowledged was lost", what, dir, full)
		}
	}
	return fmt.Errorf("cannot write %s in %s: %w", what, dir, err)
}
