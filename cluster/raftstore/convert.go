package raftstore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

const (
	// stagedDir holds the write-ahead log while raft.db is being replaced. It is valid only if raft.db
	// has keyMoved. Version 0.2 follows the same rule.
	stagedDir = walDir + ".new"
	// keyMoved in raft.db says that the log is in the write-ahead log. Version 0.1 refuses a file with a key
	// that it does not know, calls it damaged, and prints the key.
	keyMoved = "NOT damaged: this data dir is at level 1 and needs a newer selfware-node; start that, and move nothing away"

	// convertInOpen is the size of the largest log that Open converts before it returns. A larger log would
	// delay an upgrade for so long that exclusive children could lose their lease.
	convertInOpen = 8 << 20
	// convertBatch is how many bytes of entries are copied in one transaction.
	convertBatch = 2 << 20
	// entryOverhead is about what an entry takes in raft.db beside its data.
	entryOverhead = 128
	// The pause after a failed conversion doubles from firstRetry up to lastRetry.
	firstRetry, lastRetry = time.Second, time.Minute
)

// errDeletedMeanwhile means that the copy may hold entries that are no longer in the log.
var errDeletedMeanwhile = errors.New("entries were deleted while the log was copied")

// unconvertedWAL returns the write-ahead log, or nil if the log is in raft.db or in memory.
func (s *Store) unconvertedWAL() *wal {
	if s.disk == nil {
		return nil
	}
	s.disk.mu.RLock()
	defer s.disk.mu.RUnlock()
	return s.disk.wal
}

// startConversion converts a small write-ahead log at once. Otherwise, or if that fails, it starts a
// goroutine that tries until it succeeds or the store is closed.
func (s *Store) startConversion(log *slog.Logger) {
	ctx, cancel := context.WithCancel(context.Background())
	s.disk.cancelConverter = cancel
	warned, pause := false, time.Duration(0)
	attempt := func() (finished bool) {
		err := s.convertToBolt(ctx)
		switch {
		case err == nil:
			log.Info("converted the raft log from the folder wal to raft.db", "dir", s.disk.dir)
			return true
		case ctx.Err() != nil || s.Err() != nil:
			return true
		case !warned && !errors.Is(err, errDeletedMeanwhile):
			log.Warn("cannot convert the raft log to raft.db yet; the node keeps using the folder wal and tries again", "dir", s.disk.dir, "why", err)
			warned = true
		}
		pause = min(max(2*pause, firstRetry), lastRetry)
		return false
	}
	if s.estimateConvertedSize() <= convertInOpen && attempt() {
		return
	}
	s.disk.converter.Go(func() {
		for finished := false; !finished; finished = attempt() {
			if !wait.Sleep(ctx, pause) {
				return
			}
		}
	})
}

// estimateConvertedSize estimates the bytes that the entries of the write-ahead log take in raft.db.
func (s *Store) estimateConvertedSize() int64 {
	return int64(s.Bytes(0, math.MaxUint64)) + int64(s.unconvertedWAL().entryCount())*entryOverhead
}

// convertToBolt moves the log from the write-ahead log to raft.db. Raft may run meanwhile; it waits only for
// the last few syncs. After an error the log is where it was and the call may be repeated, unless Fatal
// was called.
func (s *Store) convertToBolt(ctx context.Context) error {
	c := s.newConversion()
	defer c.cleanUp()
	for _, step := range c.steps(ctx) {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// conversion copies the entries, term and vote to a new file without keyMoved, and then renames twice.
// This version and version 0.2 open every state that a crash can leave:
//
//	raft.db with keyMoved, wal       the log is in wal, and the new file is ignored
//	raft.db with keyMoved, wal.new   the log is in wal.new, which Open renames back to wal
//	raft.db without it, wal.new      the log is in raft.db, and Open removes wal.new
//
// The folder is renamed first because version 0.2 refuses a folder wal beside a raft.db without keyMoved.
type conversion struct {
	store     *Store
	disk      *disk
	fromLog   *wal
	fromDB    *bolt
	to        *bolt
	deletions uint64 // disk.deletions at the start
	locked    bool   // disk.mu is held
	replaced  bool   // raft.db is the new file
}

func (s *Store) newConversion() *conversion {
	return &conversion{store: s, disk: s.disk, fromLog: s.unconvertedWAL(), fromDB: s.disk.db, deletions: s.disk.deletions.Load()}
}

func (c *conversion) pathInDataDir(name string) string { return filepath.Join(c.disk.dir, name) }

func (c *conversion) steps(ctx context.Context) []func() error {
	catchUp := func() error { return c.copyEntries(ctx) }
	return []func() error{c.createFile, catchUp, c.verifyCopy, catchUp, c.lockStore, catchUp, c.copyValues, c.stageSegments, c.replaceFile}
}

// createFile creates the new file. It fails if the disk lacks room for the copy and, if the old log has
// reserved space, for the same reserve in the new file.
func (c *conversion) createFile() (err error) {
	// A file from an earlier attempt is out of date: version 0.2 may have run since.
	if err := os.RemoveAll(c.pathInDataDir(tempFileName)); err != nil {
		return err
	}
	// Bolt fills its pages by half, and writes a page to a new place before it frees the old one.
	need, hasReserve := 3*c.store.estimateConvertedSize()+1<<20, c.fromLog.hasReserve()
	if hasReserve {
		need += reserveSize
	}
	if free := c.fromDB.reserve.freeDiskBytes(); free < need {
		return fmt.Errorf("that needs %d MiB on its disk, and %d are free", (need+1<<20-1)>>20, free>>20)
	}
	c.to, err = openBoltFile(c.pathInDataDir(tempFileName), false)
	return err
}

// copyEntries copies the entries that the write-ahead log has now and the new file lacks.
func (c *conversion) copyEntries(ctx context.Context) error {
	for last := c.fromLog.bounds().last; c.to.bounds().last < last; {
		batch, err := c.fromLog.entriesAfter(c.to.bounds().last, convertBatch)
		if err = errors.Join(c.store.guard.checkRead("raft log", err), ctx.Err()); err != nil {
			return err
		}
		if len(batch) == 0 {
			return errDeletedMeanwhile
		}
		if err := c.to.StoreLogs(batch); err != nil {
			return err
		}
	}
	return nil
}

// verifyCopy reads the new file in the same way as the next start will.
func (c *conversion) verifyCopy() error {
	contents, err := verifyBoltFile(c.to.reserve.file)
	if err == nil && contents.bounds != c.to.bounds() {
		err = errors.New("the copy has different contents")
	}
	return err
}

// lockStore makes all reads and writes wait until cleanUp.
func (c *conversion) lockStore() error {
	c.disk.mu.Lock()
	c.locked = true
	if c.disk.deletions.Load() != c.deletions {
		return errDeletedMeanwhile
	}
	return c.store.guard.firstFailure()
}

// copyValues copies the term, the vote and the name of the newest snapshot.
func (c *conversion) copyValues() error {
	for k := range knownKeys {
		val, err := c.fromDB.Get([]byte(k))
		switch {
		case k == keyMoved || err != nil && isNotFound(err):
			continue
		case err != nil:
			return c.store.guard.checkRead("raft state", err)
		}
		if err := c.to.Set([]byte(k), val); err != nil {
			return err
		}
	}
	if c.fromLog.hasReserve() {
		c.to.reserve.allocateReserve(usedBytes(c.to.reserve.file))
	}
	return nil
}

// stageSegments renames wal to wal.new, unless an earlier attempt has done so.
func (c *conversion) stageSegments() error {
	if c.fromLog.dir == c.pathInDataDir(stagedDir) {
		return nil
	}
	if err := c.renameAndSync(walDir, stagedDir); err != nil {
		return err
	}
	c.fromLog.dir = c.pathInDataDir(stagedDir)
	return nil
}

// replaceFile renames the new file to raft.db and switches the store to it.
func (c *conversion) replaceFile() error {
	if err := c.renameAndSync(tempFileName, fileName); err != nil {
		return err
	}
	c.to.startRecordingBounds(c.disk.dir)
	syncs, bytes := c.disk.writeStatsLocked()
	c.disk.replaced.syncs.Store(syncs)
	c.disk.replaced.bytes.Store(bytes)
	c.disk.db, c.disk.wal, c.replaced = c.to, nil, true
	return nil
}

// renameAndSync renames a file in the data dir and syncs the directory. If a full disk refuses the
// rename, nothing has changed. Any other failure is fatal, because it is unknown which of the two names
// a crash would leave.
func (c *conversion) renameAndSync(from, to string) error {
	g := c.store.guard
	err := g.tryWrite("raft log", g.deadline, func() error { return os.Rename(c.pathInDataDir(from), c.pathInDataDir(to)) })
	if err != nil {
		return err
	}
	return g.writeOrFailFatally("raft log", g.deadline, func() error { return syncDirs(c.disk.dir) })
}

// cleanUp lets raft continue, and removes the files that do not hold the log. If it cannot remove a
// file, the next Open or the next attempt removes it.
func (c *conversion) cleanUp() {
	if c.locked {
		c.disk.mu.Unlock()
	}
	switch {
	case c.replaced:
		c.fromLog.Close()
		c.fromDB.Close()
		_ = os.RemoveAll(c.pathInDataDir(stagedDir))
		return
	case c.to != nil:
		c.to.Close()
	}
	_ = os.Remove(c.pathInDataDir(tempFileName))
}
