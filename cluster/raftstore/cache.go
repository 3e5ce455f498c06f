package raftstore

import (
	"sync"

	"github.com/hashicorp/raft"
)

// Limits of the cache. raft.LogCache is not used because it has no limit in bytes.
const (
	cacheEntries = 512
	cacheBytes   = 16 << 20
)

// cache keeps the last stored entries, for replication and for the state machine. Readers share
// the entries, which are never changed.
type cache struct {
	raft.LogStore

	mu    sync.RWMutex
	ring  [cacheEntries]*raft.Log // by index, modulo
	first uint64                  // entries before it are not in the cache
	bytes int
}

// GetLog implements raft.LogStore.
func (c *cache) GetLog(index uint64, l *raft.Log) error {
	c.mu.RLock()
	kept := c.ring[index%cacheEntries]
	c.mu.RUnlock()
	if kept != nil && kept.Index == index {
		*l = *kept
		return nil
	}
	return c.LogStore.GetLog(index, l)
}

// StoreLog implements raft.LogStore.
func (c *cache) StoreLog(l *raft.Log) error { return c.StoreLogs([]*raft.Log{l}) }

// StoreLogs implements raft.LogStore. Only entries that were stored successfully get into the
// cache.
func (c *cache) StoreLogs(logs []*raft.Log) error {
	if err := c.LogStore.StoreLogs(logs); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, l := range logs {
		c.freeSlot(l.Index % cacheEntries)
		c.ring[l.Index%cacheEntries] = l
		c.bytes += entrySize(l)
		for c.first = max(c.first, l.Index-min(l.Index, cacheEntries-1)); c.bytes > cacheBytes; c.first++ {
			c.freeSlot(c.first % cacheEntries)
		}
	}
	return nil
}

// freeSlot frees a slot of the ring.
func (c *cache) freeSlot(place uint64) {
	if l := c.ring[place]; l != nil {
		c.ring[place] = nil
		c.bytes -= entrySize(l)
	}
}

// DeleteRange implements raft.LogStore. It empties the cache first, because other entries may
// follow with the same indexes.
func (c *cache) DeleteRange(from, to uint64) error {
	c.mu.Lock()
	clear(c.ring[:])
	c.first, c.bytes = 0, 0
	c.mu.Unlock()
	return c.LogStore.DeleteRange(from, to)
}

// entrySize returns the size of an entry without its few fixed-size fields.
func entrySize(l *raft.Log) int { return len(l.Data) + len(l.Extensions) }
