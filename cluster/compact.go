package cluster

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/raftnet"
	"github.com/selfware/selfware/fsm"
)

// Raft limits its log by the number of entries, not by bytes: it takes a snapshot every 8,192
// entries and keeps 10,240 behind it. With large trees that could be 4 MiB each. A node reads
// all of them when it starts, and an upgrade leaves 10 s for that. So this file adds a limit in
// bytes.
const (
	snapshotEvery, snapshotInterval = 8192, 30 * time.Second
	// logTail is long, so that followers rarely need a whole snapshot (raft#697).
	logTail = 10240
	// maxLogBytes is the limit in bytes for the entries after the last snapshot, and for those kept
	// behind it for nodes that were away: 16 of the largest entries.
	maxLogBytes = 64 << 20
	// compactEvery is how often the limit is checked. The real interval is up to twice as long,
	// at random, so that the replicas do not all write snapshots at once.
	compactEvery = time.Second
	// maxRequestBytes limits the size of the entries in one request to a node, unless the request has a
	// single entry. The entries must arrive and be written before the request times out.
	maxRequestBytes = 8 << 20
)

// runCompaction keeps the log below its limit in bytes until ctx ends. Every replica compacts its own
// log.
func (n *Node) runCompaction(ctx context.Context) {
	w := compactor{n: n, tail: n.raft.ReloadableConfig().TrailingLogs, level: -1}
	for {
		select {
		case <-time.After(compactEvery + rand.N(compactEvery)):
			w.compactIfLarge()
			w.snapshotIfLevelRose()
			n.cfg.Store.NoteCommitted(n.raft.AppliedIndex())
		case <-ctx.Done():
			return
		}
	}
}

// Compact takes a snapshot of this replica and shortens its log, without waiting until that is due. The benchmark
// of large states calls it.
func (n *Node) Compact() error { return n.raft.Snapshot().Error() }

// compactor is the state of runCompaction.
type compactor struct {
	n     *Node
	tail  uint64 // how many entries to keep if they are small
	tried uint64 // last entry when a snapshot was last requested
	level int    // level at the last check; -1 before there is a state
}

// snapshotIfLevelRose takes a snapshot when the level rises at the end of an upgrade. A version that
// does not support the level then fails as soon as it starts, so an upgrade to that version is rolled
// back at once. Without the snapshot it would fail only later, when it applies the entry that raised the
// level.
func (w *compactor) snapshotIfLevelRose() {
	level, known := 0, false
	w.n.rep.m.View(func(v fsm.View) { level, known = v.Level(), v.ClusterID() != "" })
	switch {
	case !known:
		return
	case w.level < 0 || level <= w.level: // a new cluster begins at the newest level
		w.level = level
		return
	}
	if err := w.n.raft.Snapshot().Error(); err == nil {
		w.level = level
	} else if !errors.Is(err, raft.ErrRaftShutdown) {
		w.n.log.Debug("cannot take a snapshot of the new level yet", "why", err)
	}
}

// compactIfLarge takes a snapshot if the log has grown too much since the last one, and keeps
// fewer entries behind it if they are large. If the state itself is larger than maxLogBytes, its
// size is the limit; otherwise the node would do nothing but write snapshots.
func (w *compactor) compactIfLarge() {
	store, log := w.n.cfg.Store, w.n.raft
	var newest raft.SnapshotMeta
	if store.Bytes(0, math.MaxUint64) > maxLogBytes { // otherwise no snapshot is needed
		metas, err := store.Snapshots().List()
		if err != nil {
			return // the store reports the error and ends the process
		}
		if len(metas) > 0 {
			newest = *metas[0]
		}
	}
	limit := max(maxLogBytes, int(newest.Size))
	keep := min(w.tail, store.Fit(limit))
	if err := w.n.changeRaftConfig(func(c *raft.ReloadableConfig) { c.TrailingLogs = keep }); err != nil {
		w.n.log.Error("cannot compact the raft log", "why", err)
	}
	applied := log.AppliedIndex()
	if applied == w.tried || store.Bytes(newest.Index+1, applied) <= limit {
		return
	}
	w.tried = applied
	if err := log.Snapshot().Error(); err != nil && !errors.Is(err, raft.ErrRaftShutdown) {
		w.n.log.Warn("cannot take a snapshot yet", "why", err)
	}
}

// limitedTransport is raft's transport with a limit on the bytes of a request. Raft reads the
// shortened request afterwards to see what was sent, and continues from there.
type limitedTransport struct{ *raftnet.Transport }

// AppendEntries implements raft.Transport.
func (p limitedTransport) AppendEntries(id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	bytes := 0
	for i, l := range req.Entries {
		bytes += len(l.Data)
		if bytes > maxRequestBytes && i > 0 {
			req.Entries = req.Entries[:i]
			break
		}
	}
	return p.Transport.AppendEntries(id, target, req, resp)
}
