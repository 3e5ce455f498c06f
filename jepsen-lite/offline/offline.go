package offline

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/jepsen-lite/history"
)

// Read reads copies of raft folders, given by node name. If the cluster was recovered by force, earlier
// holds copies of the survivors' folders from before each recovery, oldest first.
func Read(dirs map[string]string, earlier ...string) (history.Log, error) {
	log := history.Log{Names: make(map[string]string)}
	for _, name := range slices.Sorted(maps.Keys(dirs)) {
		disk := readDisk(dirs[name])
		disk.Node = name
		log.Disks = append(log.Disks, disk)
	}
	committed := lastMajorityIndex(log.Disks)
	log.Common = stateComparisonIndex(log.Disks, committed)
	if log.Common == 0 {
		return log, errors.New("cannot read any raft log")
	}
	before, last := chainEarlierLogs(earlier)
	traced := false
	for i := range log.Disks {
		d := &log.Disks[i]
		if d.Error != "" {
			continue
		}
		traceTo := uint64(0)
		if !traced && hasAllEntries(d, last, committed) {
			traceTo = committed
		}
		if err := replayDisk(&log, d, dirs[d.Node], before, traceTo); err != nil {
			d.Error = err.Error()
			continue
		}
		traced = traced || traceTo > 0
	}
	log.Complete = traced
	return log, nil
}

// lastMajorityIndex returns the last index that a majority of the disks has.
func lastMajorityIndex(disks []history.Disk) uint64 {
	lasts := make([]uint64, len(disks))
	for i, d := range disks {
		lasts[i] = d.Last
	}
	slices.Sort(lasts)
	return lasts[(len(lasts)-1)/2]
}

// maxLag is how many entries a disk may be behind the majority and still be compared. Some lag is
// normal, because the nodes are not killed at the same instant.
const maxLag = 50

// stateComparisonIndex returns the index at which states are compared: majorityIndex, or the last index
// of a disk that is at most maxLag behind it.
func stateComparisonIndex(disks []history.Disk, majorityIndex uint64) uint64 {
	least := majorityIndex
	for _, d := range disks {
		if d.Last > 0 && d.Last+maxLag >= majorityIndex {
			least = min(least, d.Last)
		}
	}
	return least
}

func readDisk(dir string) history.Disk {
	var d history.Disk
	err := withStore(dir, func(s *raftstore.Store) (err error) {
		if d.First, err = s.FirstIndex(); err != nil {
			return err
		}
		if d.Last, err = s.LastIndex(); err != nil {
			return err
		}
		for i := d.First; i <= d.Last && i > 0; i++ {
			var l raft.Log
			err := s.GetLog(i, &l)
			if errors.Is(err, raft.ErrLogNotFound) {
				continue // the gap that an installed snapshot leaves
			}
			if err != nil {
				return fmt.Errorf("entry %d: %w", i, err)
			}
			d.Entries = append(d.Entries, history.Entry{Index: i, Term: l.Term, Hash: hashEntry(&l)})
		}
		return nil
	})
	if err != nil {
		d.Error = err.Error()
	}
	return d
}

// hasAllEntries reports whether the disk has the entries from after+1 to upTo.
func hasAllEntries(d *history.Disk, after, upTo uint64) bool {
	return d.First <= after+1 && d.First > 0 && d.Last >= upTo
}

// logSegment is a log that continues where the previous segment ends.
type logSegment struct {
	dir  string
	last uint64
}

// chainEarlierLogs returns the earlier logs as segments, and their last index. It returns nothing if a
// log cannot be read or entries are missing between two logs.
func chainEarlierLogs(earlier []string) (parts []logSegment, last uint64) {
	for _, dir := range earlier {
		d := readDisk(dir)
		if d.Error != "" || !hasAllEntries(&d, last, last) {
			return nil, 0
		}
		last = d.Last
		parts = append(parts, logSegment{dir, last})
	}
	return parts, last
}

func hashEntry(l *raft.Log) string {
	sum := sha256.Sum256(append([]byte{byte(l.Type)}, l.Data...))
	return hex.EncodeToString(sum[:8])
}

// replayDisk sets d.State to the state hash at the common index. Unless traceTo is 0, it also records
// the commands and decisions up to traceTo.
func replayDisk(log *history.Log, d *history.Disk, dir string, before []logSegment, traceTo uint64) error {
	t, after := logTracer{log: log}, uint64(0)
	for _, p := range before {
		if traceTo == 0 {
			break
		}
		if err := withStore(p.dir, func(s *raftstore.Store) error { return t.applyEntries(s, after, p.last) }); err != nil {
			return err
		}
		after = p.last
	}
	return withStore(dir, func(s *raftstore.Store) error {
		if traceTo > 0 {
			if err := t.applyEntries(s, after, traceTo); err != nil {
				return err
			}
		}
		if d.Last < log.Common {
			return nil // it is behind: it has no such state
		}
		m, err := cluster.ReplayTo(s, log.Common)
		if err != nil {
			return err
		}
		_, d.State, err = m.Hash()
		return err
	})
}

// withStore calls use with the store in dir, which it does not change. No other process may have the
// store open.
func withStore(dir string, use func(*raftstore.Store) error) (err error) {
	s, err := raftstore.Load(dir)
	if err != nil {
		return err
	}
	return errors.Join(use(s), s.Err(), s.Close())
}
