package raftstore

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
)

// Load verifies the store of a stopped node as Open does, and returns a copy in memory, with the newest
// snapshot only. It changes nothing in dir, and fails if another process has the store open.
func Load(dir string) (*Store, error) {
	d, contents, err := openStopped(dir)
	if err != nil {
		return nil, err
	}
	defer d.Close()
	s, err := loadIntoMemory(d, contents)
	if err != nil {
		return nil, fmt.Errorf("cannot read raft store in %s: %w", dir, err)
	}
	return s, nil
}

func loadIntoMemory(d *disk, contents fileContents) (*Store, error) {
	m := NewMem()
	maps.Copy(m.disk.kv, contents.conf)
	for _, e := range contents.sizes {
		l := new(raft.Log)
		if err := d.GetLog(e.index, l); err != nil {
			return nil, err
		}
		m.disk.logs = append(m.disk.logs, l)
	}
	var info Info
	if err := inspectSnapshots(filepath.Join(d.dir, snapDir), &info); err != nil {
		return nil, err
	}
	if meta := info.Snapshot; meta != nil {
		data, err := os.ReadFile(filepath.Join(d.dir, snapDir, meta.ID, "state.bin"))
		if err != nil {
			return nil, err
		}
		m.disk.snaps = []memSnapshot{{*meta, data}}
	}
	b := &memBackend{memDisk: m.disk, mem: m}
	s := newStore(Config{Dir: d.dir, Fatal: func(error) {}}.withDefaults(), b, &memSnapshots{b}, io.NopCloser(nil))
	s.sizes.all = contents.sizes
	if err := s.checkSnapshots(contents); err != nil {
		return nil, err
	}
	return s, s.snaps.finishInterruptedClose()
}
