package cluster

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/fsm"
)

// A leader that restores a snapshot has the new state before anybody else. If the other nodes
// then elect a leader that has not received it, they continue without the restore. The log gets
// new entries where the restore had left a gap, and only the former leader keeps the restored
// state, in memory and on disk, though it does not match the log. So before the first entry
// after a snapshot is applied, the snapshot is compared with the log, which matches the new
// leader's log by then.

// recordRestoredSnapshot remembers which snapshot the state comes from. Raft always restores the newest
// one.
func (r *replica) recordRestoredSnapshot() error {
	if r.store == nil {
		return nil
	}
	metas, err := r.store.Snapshots().List()
	if err == nil && len(metas) > 0 {
		r.restored = metas[0]
	}
	return err
}

// rollBackIfContradicted compares the last restored snapshot with the log before the entry with index
// next is applied. If the snapshot does not belong to this log, it rebuilds the state from the log.
func (r *replica) rollBackIfContradicted(next uint64) error {
	if r.restored == nil || next <= r.restored.Index {
		return nil
	}
	restored := r.restored
	r.restored = nil
	if contradictsLog, err := r.contradictsLog(restored); err != nil || !contradictsLog {
		return err
	}
	m := fsm.New()
	if err := r.rebuildFromLog(m, next); err != nil {
		return fmt.Errorf("cannot undo a restore that the other nodes did not get: %w", err)
	}
	state, err := m.Snapshot()
	if err != nil {
		return err
	}
	return r.m.Restore(state)
}

// contradictsLog is true if the log has a different entry at the index where the snapshot ends.
func (r *replica) contradictsLog(meta *raft.SnapshotMeta) (bool, error) {
	var l raft.Log
	err := r.store.GetLog(meta.Index, &l)
	if errors.Is(err, raft.ErrLogNotFound) {
		return false, nil
	}
	return err == nil && l.Term != meta.Term, err
}

// rebuildFromLog replays the log into m up to the entry before next, starting from the newest snapshot
// that belongs to this log.
func (r *replica) rebuildFromLog(m *fsm.Machine, next uint64) error {
	metas, err := r.store.Snapshots().List()
	if err != nil {
		return err
	}
	from := uint64(0)
	for _, meta := range metas {
		if contradictsLog, err := r.contradictsLog(meta); err != nil {
			return err
		} else if contradictsLog || meta.Index >= next {
			continue
		}
		if err := loadSnapshot(r.store, m, meta.ID); err != nil {
			return err
		}
		from = meta.Index
		break
	}
	return replayEntries(r.store, m, from+1, next-1)
}
