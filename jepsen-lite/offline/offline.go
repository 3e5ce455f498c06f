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

// Read reads copies of raft folders, by name of their node. If the cluster was recovered by force,
// earlier are copies of the folders from which it was, as they were then, the first one first.
func Read(dirs map[string]string, earlier ...string) (history.Log, error) {
	log := history.Log{Names: make(map[string]string)}
	for _, name := range slices.Sorted(maps.Keys(dirs)) {
		disk := readDisk(dirs[name])
		disk.Node = name
		log.Disks = append(log.Disks, disk)
	}
	committed := majority(log.Disks)
	log.Common = common(log.Disks, committed)
	if log.Common == 0 {
		return log, errors.New("cannot read any raft log")
	}
	before, last := chain(earlier)
	traced := false
	for i := range log.Disks {
		d := &log.Disks[i]
		if d.Error != "" {
			continue
		}
		traceTo := uint64(0)
		if !traced && whole(d, last, committed) {
			traceTo = committed
		}
		if err := finish(&log, d, dirs[d.Node], before, traceTo); err != nil {
			d.Error = err.Error()
			continue
		}
		traced = traced || traceTo > 0
	}
	log.Complete = traced
	return log, nil
}

// majority is the last index that a majority of the disks reaches.
func majority(disks []history.Disk) uint64 {
	lasts := make([]uint64, len(disks))
	for i, d := range disks {
		lasts[i] = d.Last
	}
	slices.Sort(lasts)
	return lasts[(len(lasts)-1)/2]
}

// near is how far behind the majority a disk may be for the others to be read only
// as far: nodes do not end at one instant.
const near = 50

// common is the index at which states are compared: the last one that the majority reaches, or, if
// others are just behind, they.
func common(disks []history.Disk, most uint64) uint64 {
	least := most
	for _, d := range disks {
		if d.Last > 0 && d.Last+near >= most {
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
			d.Entries = append(d.Entries, history.Entry{Index: i, Term: l.Term, Hash: digest(&l)})
		}
		return nil
	})
	if err != nil {
		d.Error = err.Error()
	}
	return d
}

// whole: the disk has every entry from after one up to another one.
func whole(d *history.Disk, after, upTo uint64) bool {
	return d.First <= after+1 && d.First > 0 && d.Last >= upTo
}

// part is a log that goes on where another one ends.
type part struct {
	dir  string
	last uint64
}

// chain gives the earlier logs and the last entry of them all. If one of them cannot be read or
// entries are missing between two, no log is whole.
func chain(earlier []string) (parts []part, last uint64) {
	for _, dir := range earlier {
		d := readDisk(dir)
		if d.Error != "" || !whole(&d, last, last) {
			return nil, 0
		}
		last = d.Last
		parts = append(parts, part{dir, last})
	}
	return parts, last
}

func digest(l *raft.Log) string {
	sum := sha256.Sum256(append([]byte{byte(l.Type)}, l.Data...))
	return hex.EncodeToString(sum[:8])
}

// finish replays a disk up to the common index, and traces it up to another one unless that is 0.
func finish(log *history.Log, d *history.Disk, dir string, before []part, traceTo uint64) error {
	t, after := tracer{log: log}, uint64(0)
	for _, p := range before {
		if traceTo == 0 {
			break
		}
		if err := withStore(p.dir, func(s *raftstore.Store) error { return t.run(s, after, p.last) }); err != nil {
			return err
		}
		after = p.last
	}
	return withStore(dir, func(s *raftstore.Store) error {
		if traceTo > 0 {
			if err := t.run(s, after, traceTo); err != nil {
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

// withStore reads a store that nobody else has, and leaves it as it is.
func withStore(dir string, use func(*raftstore.Store) error) (err error) {
	s, err := raftstore.Load(dir)
	if err != nil {
		return err
	}
	return errors.Join(use(s), s.Err(), s.Close())
}
