package raftstore

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// Mem is a simulated disk that survives the crash of the node that uses it. It keeps every
// acknowledged write. An unfinished snapshot is lost, and so are entries that were being
// written, unless OnTear keeps some of them.
type Mem struct {
	mu       sync.Mutex
	disk     *memDisk
	onWrite  func(what string) error
	onTear   func(entries int) int
	onStore  func(logs []*raft.Log)
	inFlight []*raft.Log // what StoreLogs is about to write
}

// NewMem returns an empty disk.
func NewMem() *Mem { return &Mem{disk: &memDisk{kv: map[string][]byte{}}} }

// Crash freezes the contents that the next Open finds. The crashed process may continue until the
// simulation has stopped it, but it then writes to a copy that nobody reads.
//
// Unfinished writes are lost, except for what OnTear keeps.
func (m *Mem) Crash() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.disk = m.disk.clone()
	if m.onTear != nil && len(m.inFlight) > 0 {
		m.disk.storeEntries(m.inFlight[:m.onTear(len(m.inFlight))])
	}
	m.inFlight = nil
}

// OnTear sets the function that Crash calls with the number of entries that were being written. It
// returns how many of them survive, counted from the first. These entries were not acknowledged. With
// nil, none survive.
func (m *Mem) OnTear(f func(entries int) int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.onTear = f
}

// Holds reports whether an entry is on the disk, or is covered by a snapshot on the disk.
func (m *Mem) Holds(index uint64) bool {
	m.mu.Lock()
	disk := m.disk
	m.mu.Unlock()
	disk.mu.RLock()
	defer disk.mu.RUnlock()
	_, ok := disk.findEntry(index)
	return ok || slices.ContainsFunc(disk.snaps, func(s memSnapshot) bool { return s.meta.Index >= index })
}

// Copy returns another disk with the same contents, like a backup or a snapshot of a virtual
// machine.
func (m *Mem) Copy() *Mem {
	m.mu.Lock()
	defer m.mu.Unlock()
	return &Mem{disk: m.disk.clone()}
}

// Open calls Crash for the previous process, and opens the disk for a new process. cfg.Dir is only used
// in messages.
func (m *Mem) Open(cfg Config) (*Store, error) {
	cfg.Dir = cmp.Or(cfg.Dir, "memory")
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("cannot open raft store: %w", err)
	}
	m.Crash()
	m.mu.Lock()
	b := &memBackend{memDisk: m.disk, mem: m}
	m.mu.Unlock()
	s := newStore(cfg.withDefaults(), b, &memSnapshots{b}, io.NopCloser(nil))
	s.sizes.add(b.logs...)
	return s, s.snaps.finishInterruptedClose()
}

// OnWrite makes the disk call f before each write of any process. If f returns an error, the
// write fails with it and changes nothing; if f blocks, the disk hangs. what is "store",
// "delete", "set KEY", or for snapshots "create", "write" or "close". Nil removes f.
func (m *Mem) OnWrite(f func(what string) error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.onWrite = f
}

func (m *Mem) callOnWrite(what string) error {
	m.mu.Lock()
	f := m.onWrite
	m.mu.Unlock()
	if f == nil {
		return nil
	}
	return f(what)
}

// memDisk is the contents of a Mem. Entries and values are never changed in place.
type memDisk struct {
	mu    sync.RWMutex
	logs  []*raft.Log // by index
	kv    map[string][]byte
	snaps []memSnapshot // newest first
	made  int           // number of snapshots ever created, for ids
}

type memSnapshot struct {
	meta raft.SnapshotMeta
	data []byte
}

func (d *memDisk) clone() *memDisk {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return &memDisk{logs: slices.Clone(d.logs), kv: maps.Clone(d.kv), snaps: slices.Clone(d.snaps), made: d.made}
}

func (d *memDisk) findEntry(index uint64) (int, bool) {
	return slices.BinarySearchFunc(d.logs, index, func(l *raft.Log, i uint64) int { return cmp.Compare(l.Index, i) })
}

// memBackend is the disk as one process sees it.
type memBackend struct {
	*memDisk
	mem *Mem
}

func (b *memBackend) FirstIndex() (uint64, error) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	if len(b.logs) == 0 {
		return 0, nil
	}
	return b.logs[0].Index, nil
}

func (b *memBackend) LastIndex() (uint64, error) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	if len(b.logs) == 0 {
		return 0, nil
	}
	return b.logs[len(b.logs)-1].Index, nil
}

func (b *memBackend) GetLog(index uint64, l *raft.Log) error {
	b.mu.RLock()
	defer b.mu.RUnlock()
	i, ok := b.findEntry(index)
	if !ok {
		return raft.ErrLogNotFound
	}
	*l = *b.logs[i]
	l.Data, l.Extensions = bytes.Clone(l.Data), bytes.Clone(l.Extensions)
	return nil
}

func (b *memBackend) StoreLog(l *raft.Log) error { return b.StoreLogs([]*raft.Log{l}) }

func (b *memBackend) StoreLogs(logs []*raft.Log) error {
	b.mem.setInFlight(b, logs)
	defer b.mem.setInFlight(b, nil)
	if err := b.mem.callOnWrite("store"); err != nil {
		return err
	}
	b.storeEntries(logs)
	b.mem.callOnStore(logs)
	return nil
}

// OnStore makes the disk call f with all entries after they are stored. Nil removes f.
func (m *Mem) OnStore(f func(logs []*raft.Log)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.onStore = f
}

func (m *Mem) callOnStore(logs []*raft.Log) {
	m.mu.Lock()
	f := m.onStore
	m.mu.Unlock()
	if f != nil {
		f(logs)
	}
}

// setInFlight records which entries are being stored, unless b belongs to a process that has crashed.
func (m *Mem) setInFlight(b *memBackend, logs []*raft.Log) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.disk == b.memDisk {
		m.inFlight = logs
	}
}

func (d *memDisk) storeEntries(logs []*raft.Log) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, l := range logs {
		c := *l
		c.Data, c.Extensions = bytes.Clone(l.Data), bytes.Clone(l.Extensions)
		if i, ok := d.findEntry(l.Index); ok {
			d.logs[i] = &c
		} else {
			d.logs = slices.Insert(d.logs, i, &c)
		}
	}
}

func (b *memBackend) DeleteRange(from, to uint64) error {
	if err := b.mem.callOnWrite("delete"); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	i, _ := b.findEntry(from)
	j, ok := b.findEntry(to)
	if ok {
		j++
	}
	if i < j {
		b.logs = slices.Delete(b.logs, i, j)
	}
	return nil
}

func (b *memBackend) Set(key, val []byte) error {
	if err := b.mem.callOnWrite("set " + string(key)); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.kv[string(key)] = bytes.Clone(val)
	return nil
}

func (b *memBackend) Get(key []byte) ([]byte, error) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	val, ok := b.kv[string(key)]
	if !ok {
		return nil, errNotFound
	}
	return bytes.Clone(val), nil
}

func (b *memBackend) SetUint64(key []byte, val uint64) error {
	return b.Set(key, binary.BigEndian.AppendUint64(nil, val))
}

func (b *memBackend) GetUint64(key []byte) (uint64, error) {
	val, err := b.Get(key)
	if err != nil {
		return 0, err
	}
	return binary.BigEndian.Uint64(val), nil
}
