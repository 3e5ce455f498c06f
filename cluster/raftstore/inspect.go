package raftstore

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/hashicorp/raft"
)

// Info describes what a stopped node has stored.
type Info struct {
	FirstIndex, LastIndex uint64 // of the log; zero if it is empty
	LastTerm              uint64 // of the last entry of the log, or of Snapshot if it reaches further
	CurrentTerm           uint64
	// Snapshot is the latest readable snapshot, or nil.
	Snapshot *raft.SnapshotMeta
	// Configuration is the latest set of servers in the log or the snapshot, committed or not.
	// ConfigurationIndex is the index of its entry. Both are zero if there is none.
	Configuration      raft.Configuration
	ConfigurationIndex uint64
}

// Reach is the last index that log and snapshot hold together.
func (i Info) Reach() uint64 {
	if i.Snapshot != nil {
		return max(i.LastIndex, i.Snapshot.Index)
	}
	return i.LastIndex
}

// Inspect reads the store of a stopped node and changes nothing. It fails if there is no store,
// or if another process has it open.
func Inspect(dir string) (Info, error) {
	var info Info
	err := inspectLog(dir, &info)
	if err == nil {
		err = inspectSnapshots(filepath.Join(dir, snapDir), &info)
	}
	if err != nil {
		return Info{}, err
	}
	if s := info.Snapshot; s != nil {
		if s.Index >= info.LastIndex {
			info.LastTerm = s.Term
		}
		if s.ConfigurationIndex > info.ConfigurationIndex {
			info.Configuration, info.ConfigurationIndex = s.Configuration, s.ConfigurationIndex
		}
	}
	return info, nil
}

// OpenReadOnly opens the store of a stopped node, for reading its log and its snapshots.
func OpenReadOnly(dir string) (*Store, error) {
	db, _, err := openStopped(dir)
	if err != nil {
		return nil, err
	}
	snaps, err := raft.NewFileSnapshotStore(dir, keepSnaps, io.Discard)
	if err != nil {
		db.Close()
		return nil, fmt.Errorf("cannot read snapshots: %w", err)
	}
	return newStore(Config{Dir: dir}.withDefaults(), db, snaps, db), nil
}

func inspectLog(dir string, info *Info) error {
	db, contents, err := openStopped(dir)
	if err != nil {
		return err
	}
	defer db.Close()
	if !contents.initialized {
		return fmt.Errorf("cannot read raft log in %s: it was never used", dir)
	}
	if err := readLogInfo(db, info); err != nil {
		return fmt.Errorf("cannot read raft log in %s: %w", dir, err)
	}
	return nil
}

func readLogInfo(db *disk, info *Info) (err error) {
	if info.CurrentTerm, err = db.GetUint64([]byte("CurrentTerm")); err != nil && !isNotFound(err) {
		return err
	}
	at := db.bounds()
	info.FirstIndex, info.LastIndex = at.first, at.last
	for i := info.LastIndex; i >= info.FirstIndex && i > 0; i-- {
		var l raft.Log
		err := db.GetLog(i, &l)
		if errors.Is(err, raft.ErrLogNotFound) && i < info.LastIndex {
			return nil // a gap left by an installed snapshot, which has the configuration
		}
		if err != nil {
			return fmt.Errorf("entry %d: %w", i, err)
		}
		if i == info.LastIndex {
			info.LastTerm = l.Term
		}
		if l.Type == raft.LogConfiguration {
			info.Configuration, info.ConfigurationIndex = raft.DecodeConfiguration(l.Data), i
			return nil
		}
	}
	return nil
}

// inspectSnapshots reads only the descriptions. It does not use raft.FileSnapshotStore, which
// would write a test file.
func inspectSnapshots(dir string, info *Info) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot read snapshots: %w", err)
	}
	for _, e := range entries {
		if !e.IsDir() || strings.HasSuffix(e.Name(), ".tmp") {
			continue
		}
		var meta raft.SnapshotMeta
		b, err := os.ReadFile(filepath.Join(dir, e.Name(), "meta.json"))
		if err != nil || json.Unmarshal(b, &meta) != nil {
			continue // raft ignores it, too
		}
		if info.Snapshot == nil || isNewerSnapshot(meta, *info.Snapshot) {
			info.Snapshot = &meta
		}
	}
	return nil
}

// Votes reports whether a server of a configuration has a vote; others only copy the log.
func Votes(s raft.Server) bool { return s.Suffrage == raft.Voter }
