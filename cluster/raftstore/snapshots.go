package raftstore

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// openSnapshots opens raft's own file store after removing unfinished snapshots that a crash left.
func openSnapshots(cfg Config) (raft.SnapshotStore, error) {
	if err := removeUnfinishedSnapshots(cfg.Dir); err != nil {
		return nil, err
	}
	log := hclog.NewInterceptLogger(&hclog.LoggerOptions{Output: io.Discard})
	log.RegisterSink(logSink{cfg.Logger})
	s, err := raft.NewFileSnapshotStoreWithLogger(cfg.Dir, keepSnaps, log)
	if err != nil {
		if raftReportsNoPermission(err) {
			err = fmt.Errorf("cannot write to %s: %w", filepath.Join(cfg.Dir, snapDir), err)
		}
		return nil, err
	}
	return s, nil
}

// raftReportsNoPermission recognizes the text with which raft reports that it cannot write to its folder.
func raftReportsNoPermission(err error) bool {
	return strings.HasPrefix(err.Error(), "permissions test failed")
}

// removeUnfinishedSnapshots removes snapshots that a crash or a full disk has left unfinished. Upstream would
// keep and report them for ever.
func removeUnfinishedSnapshots(dir string) error {
	names, err := filepath.Glob(filepath.Join(dir, snapDir, "*.tmp"))
	for _, name := range names {
		err = errors.Join(err, os.RemoveAll(name))
	}
	return err
}

// keySnapshot names the newest finished snapshot.
const keySnapshot = "selfware.Snapshot"

// Every snapshot ends with a seal: a magic text, and the SHA-256 of its description and data.
// Raft has only a CRC of the data, but the description says who the voters are.
const (
	sealMagic = "selfseal"
	sealSize  = len(sealMagic) + sha256.Size
)

// snapshots adds the seal when a snapshot is written and checks it when one is read. As in the log, a
// failed write is fatal, and so is a read of a damaged snapshot. The exception is a full disk: raft then
// continues without the snapshot, and tries again later.
type snapshots struct {
	raft.SnapshotStore
	guard *guard
	log   raft.LogStore
	dir   string // empty: in memory
	// writing counts the snapshots that are being written. There can be two: one taken by this node, and
	// one received from a leader.
	writing atomic.Int32
	// restoring is the term in which this node, as the leader, restores a saved state.
	restoring atomic.Uint64
}

// Restoring announces that this node, as the leader in a term, is about to restore a saved
// state. The snapshot of that state ends beyond the log, and the log is kept.
func (s *Store) Restoring(term uint64) { s.snaps.restoring.Store(term) }

// belongsToLog reports whether a snapshot that ends at the given entry belongs to this log. A snapshot
// received from a leader need not: the log may be shorter, or have entries that were never committed.
func (s *snapshots) belongsToLog(index, term uint64) (bool, error) {
	var l raft.Log
	err := s.log.GetLog(index, &l)
	if errors.Is(err, raft.ErrLogNotFound) {
		return term == s.restoring.Load(), nil
	}
	return l.Term == term, err
}

// deleteLogUpTo deletes the log entries up to the end of a snapshot that does not belong to this log.
// Raft would keep them, and send them to others once this node leads.
func (s *snapshots) deleteLogUpTo(end uint64) error {
	first, err := s.log.FirstIndex()
	if err != nil || first == 0 || first > end {
		return err
	}
	last, err := s.log.LastIndex()
	if err != nil {
		return err
	}
	return s.log.DeleteRange(first, min(last, end))
}

// Create implements raft.SnapshotStore.
func (s *snapshots) Create(v raft.SnapshotVersion, index, term uint64, c raft.Configuration, ci uint64, t raft.Transport) (raft.SnapshotSink, error) {
	var out raft.SnapshotSink
	err := s.guard.tryWrite("raft snapshot", s.writeTimeout(), func() (err error) {
		out, err = s.SnapshotStore.Create(v, index, term, c, ci, t)
		return err
	})
	if err != nil {
		s.removeUnfinishedIfIdle()
		return nil, err
	}
	s.writing.Add(1)
	follows, err := s.belongsToLog(index, term)
	meta := raft.SnapshotMeta{Version: v, Index: index, Term: term, Configuration: c, ConfigurationIndex: ci}
	return &sink{SnapshotSink: out, store: s, meta: meta, sum: newSnapshotHash(meta), belongsToLog: follows}, err
}

// removeUnfinishedIfIdle removes the snapshots that a full disk has left unfinished, since they take up
// the last free space. It does nothing while a snapshot is being written.
func (s *snapshots) removeUnfinishedIfIdle() {
	if s.dir != "" && s.writing.Load() == 0 {
		_ = removeUnfinishedSnapshots(s.dir)
	}
}

// List implements raft.SnapshotStore.
func (s *snapshots) List() ([]*raft.SnapshotMeta, error) {
	metas, err := s.SnapshotStore.List()
	for i, m := range metas {
		metas[i] = metaWithoutSeal(m)
	}
	return metas, s.guard.checkRead("raft snapshots", err)
}

// metaWithoutSeal returns the description of a snapshot without its seal.
func metaWithoutSeal(m *raft.SnapshotMeta) *raft.SnapshotMeta {
	c := *m
	c.Size -= int64(sealSize)
	return &c
}

// Open implements raft.SnapshotStore.
func (s *snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	if err := s.verifySeal(id); err != nil {
		return nil, nil, s.guard.checkRead("raft snapshot", err)
	}
	meta, rc, err := s.SnapshotStore.Open(id)
	if err != nil {
		return nil, nil, s.guard.checkRead("raft snapshot", err)
	}
	meta = metaWithoutSeal(meta)
	return meta, struct {
		io.Reader
		io.Closer
	}{io.LimitReader(rc, meta.Size), rc}, nil
}

// verifySeal reads a whole snapshot and verifies its seal.
func (s *snapshots) verifySeal(id string) error {
	meta, rc, err := s.SnapshotStore.Open(id)
	if err != nil {
		return fmt.Errorf("snapshot %s cannot be read: %w", id, err)
	}
	defer rc.Close()
	sum := newSnapshotHash(*meta)
	seal := make([]byte, sealSize+1)
	if size := meta.Size - int64(sealSize); size < 0 {
		err = io.ErrUnexpectedEOF
	} else if _, err = io.CopyN(sum, rc, size); err == nil {
		var n int
		n, err = io.ReadFull(rc, seal)
		if errors.Is(err, io.ErrUnexpectedEOF) && n == sealSize {
			err = nil // and not a byte more
		}
	}
	if err != nil || string(seal[:sealSize]) != sealMagic+string(sum.Sum(nil)) {
		return fmt.Errorf("snapshot %s: %w: its SHA-256 is wrong (%v)", id, errDamaged, err)
	}
	return nil
}

// newSnapshotHash returns a hash to which the description of a snapshot has been written.
func newSnapshotHash(m raft.SnapshotMeta) hash.Hash {
	h := sha256.New()
	fmt.Fprintf(h, "%d %d %d %d %d\n", m.Version, m.Index, m.Term, m.ConfigurationIndex, len(m.Configuration.Servers))
	for _, s := range m.Configuration.Servers {
		fmt.Fprintf(h, "%d %q %q\n", s.Suffrage, s.ID, s.Address)
	}
	return h
}

func (s *snapshots) writeTimeout() time.Duration { return snapFactor * s.guard.deadline }

// finishInterruptedClose does the steps of sink.Close that a crash has prevented.
func (s *snapshots) finishInterruptedClose() error {
	metas, err := s.List()
	if err != nil || len(metas) == 0 {
		return err
	}
	val, err := s.guard.backend.Get([]byte(keySnapshot))
	if err != nil && !isNotFound(err) {
		return err
	}
	if string(val) == string(encodeMark(*metas[0])) {
		return nil
	}
	follows, err := s.belongsToLog(metas[0].Index, metas[0].Term)
	if err == nil && !follows {
		err = s.deleteLogUpTo(metas[0].Index)
	}
	if err != nil {
		return err
	}
	return s.recordNewest(*metas[0])
}

// recordNewest records the newest finished snapshot.
func (s *snapshots) recordNewest(m raft.SnapshotMeta) error {
	return s.guard.writeOrFailFatally("raft snapshot", s.writeTimeout(), func() error { return s.guard.backend.Set([]byte(keySnapshot), encodeMark(m)) })
}

type sink struct {
	raft.SnapshotSink
	store *snapshots
	meta  raft.SnapshotMeta
	sum   hash.Hash
	// follows: the snapshot belongs to the log of this node.
	belongsToLog bool
	ended        bool
	failed       error // the result of the first Close
}

func (k *sink) Write(b []byte) (n int, err error) {
	err = k.guardedWrite(func() (err error) {
		n, err = k.SnapshotSink.Write(b)
		return err
	})
	k.sum.Write(b[:n])
	return n, err
}

// Close adds the seal and records the snapshot. Raft calls it twice.
func (k *sink) Close() error {
	if k.ended {
		return errors.Join(k.failed, k.store.guard.firstFailure())
	}
	defer k.markEnded()
	k.failed = k.sealAndRecord()
	return k.failed
}

func (k *sink) sealAndRecord() error {
	err := k.guardedWrite(func() error {
		if _, err := k.SnapshotSink.Write([]byte(sealMagic + string(k.sum.Sum(nil)))); err != nil {
			return err
		}
		return k.SnapshotSink.Close()
	})
	if err == nil && !k.belongsToLog {
		err = k.store.deleteLogUpTo(k.meta.Index)
	}
	if err != nil {
		return err
	}
	return k.store.recordNewest(k.meta)
}

func (k *sink) Cancel() error {
	defer k.markEnded()
	return k.guardedWrite(k.SnapshotSink.Cancel)
}

func (k *sink) markEnded() {
	if !k.ended {
		k.ended = true
		k.store.writing.Add(-1)
		k.store.removeUnfinishedIfIdle()
	}
}

func (k *sink) guardedWrite(f func() error) error {
	return k.store.guard.tryWrite("raft snapshot", k.store.writeTimeout(), f)
}

// encodeMark and decodeMark convert the value of keySnapshot.
func encodeMark(m raft.SnapshotMeta) []byte {
	return append(encodeUint64(m.Term), encodeUint64(m.Index)...)
}

func decodeMark(val []byte) (m raft.SnapshotMeta, err error) {
	if len(val) != 16 {
		return m, damagedError("the mark of the newest snapshot has %d bytes", len(val))
	}
	m.Term, m.Index = binary.BigEndian.Uint64(val), binary.BigEndian.Uint64(val[8:])
	return m, nil
}

// logSink writes what the file store logs to a slog.Logger.
type logSink struct{ out *slog.Logger }

// Accept implements hclog.SinkAdapter.
func (k logSink) Accept(_ string, level hclog.Level, msg string, args ...any) {
	to := slog.LevelDebug
	switch level {
	case hclog.Info:
		to = slog.LevelInfo
	case hclog.Warn:
		to = slog.LevelWarn
	case hclog.Error:
		to = slog.LevelError
	}
	k.out.Log(context.Background(), to, msg, args...)
}
