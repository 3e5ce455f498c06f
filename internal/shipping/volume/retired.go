package volume

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// This file moves outdated copies aside, and decides when they are deleted.

const (
	// keepRetired is how long an outdated copy stays on the disk.
	keepRetired = 24 * time.Hour
	// movedSuffix ends the name of a retired copy whose data a move has taken to another node. Any other retired copy, such
	// as one that an import has replaced, may have data that exists nowhere else.
	movedSuffix = "+moved"
)

func (p Place) listRetired() []diskCopy { return listNumbered(filepath.Join(p.Store, retiredFolder)) }

// retireOutdated retires the installed copies that are outdated, and deletes those that are removed. An outdated copy
// stays if the volume's home is this node: the current generation is then missing, and this copy is the best that is left.
func (m *Manager) retireOutdated(ctx context.Context, p *indexedPlan) (err error) {
	for _, c := range m.cfg.Place.listInstalled() {
		s, stampErr := readStamp(c.dir)
		if stampErr != nil || !m.cfg.Place.owns(s) {
			continue
		}
		switch current := p.current[c.name]; {
		case p.isRemoved(c.name, s):
			err = errors.Join(err, m.whileUnused(ctx, c, s.Generation, func() error { return m.logAndDiscard(c, s) }))
		case p.isOutdated(c.name, s) && !current.Here:
			// The move that sealed this copy was committed if its generation has become the current one.
			moved := s.Sealed == current.Generation
			err = errors.Join(err, m.whileUnused(ctx, c, s.Generation, func() error { return m.retireCopy(c.name, moved) }))
		}
	}
	return err
}

// whileUnused calls takeAway, unless a mirror, a process, an import or an export uses the installed copy c.
func (m *Manager) whileUnused(ctx context.Context, c diskCopy, generation uint64, takeAway func() error) error {
	if m.cfg.Place.hasMirror(generation) {
		return errInUse // the agent unmounts it, and would kill the store for holding the lock
	}
	unlock, err := lockCopy(c.dir, unix.LOCK_EX)
	if err != nil {
		return err
	}
	defer unlock()
	ctx, cancel := context.WithTimeout(ctx, time.Second) // an installation may be waiting
	defer cancel()
	if err := m.checkUnused(ctx, c.name); err != nil {
		return err
	}
	m.diskMu.Lock()
	defer m.diskMu.Unlock()
	return takeAway()
}

// retireCopy moves the installed copy of a volume aside. moved says that a move has taken its data to another node.
func (m *Manager) retireCopy(name string, moved bool) error {
	root := filepath.Join(m.cfg.Place.Store, retiredFolder)
	if err := makeDirs(root, privateMode); err != nil {
		return err
	}
	to := filepath.Join(root, fmt.Sprintf("%d@%s+%s", time.Now().Unix(), flatten(name), rand.Text()[:8]))
	if moved {
		to += movedSuffix
	}
	if err := renameDurably(homeDir(m.cfg.Place.Store, name), to); err != nil {
		return err
	}
	m.cfg.Log.Info("retired a copy of a volume", "volume", name, "folder", to)
	return nil
}

// retiredCopy is a retired copy that belongs to this cluster and node.
type retiredCopy struct {
	diskCopy
	stamp stamp
}

// discardRetired deletes the retired copies that are no longer needed.
func (m *Manager) discardRetired(p *indexedPlan) (err error) {
	var all []retiredCopy
	for _, c := range m.cfg.Place.listRetired() {
		s, stampErr := readStamp(c.dir)
		if stampErr == nil && m.cfg.Place.owns(s) {
			all = append(all, retiredCopy{diskCopy: c, stamp: s})
		}
	}
	for _, c := range all {
		if m.mayDiscard(p, c, all) {
			err = errors.Join(err, m.logAndDiscard(c.diskCopy, c.stamp))
		}
	}
	return err
}

func (m *Manager) logAndDiscard(c diskCopy, s stamp) error {
	m.cfg.Log.Info("deleting a copy of a volume", "volume", c.name, "generation", s.Generation)
	return m.discardCopy(c.dir)
}

// mayDiscard reports whether c, which is one of all retired copies, may be deleted.
func (m *Manager) mayDiscard(p *indexedPlan, c retiredCopy, all []retiredCopy) bool {
	switch {
	case p.isRemoved(c.name, c.stamp):
		return true
	case !p.isOutdated(c.name, c.stamp) || m.isCurrentCopyInDoubt(p, c.name):
		return false
	case time.Since(time.Unix(int64(c.number), 0)) >= keepRetired:
		return true
	}
	return strings.HasSuffix(c.dir, movedSuffix) && slices.ContainsFunc(all, c.isOlderThan)
}

// isCurrentCopyInDoubt reports whether a retired copy may be all that is left of a volume: its home is down, or this node is
// its home and does not find the current generation.
func (m *Manager) isCurrentCopyInDoubt(p *indexedPlan, name string) bool {
	current := p.current[name]
	if !current.Here {
		return slices.Contains(p.HomeIsDown, name)
	}
	_, err := m.cfg.Place.currentStamp(name, current.Generation, current.Mark)
	return err != nil
}

// isOlderThan reports whether other is a later generation of the same volume, and still has its data.
func (c retiredCopy) isOlderThan(other retiredCopy) bool {
	if other.name != c.name || other.stamp.ID != c.stamp.ID || other.stamp.Generation <= c.stamp.Generation {
		return false
	}
	_, err := os.Lstat(filepath.Join(other.dir, dataFolder))
	return err == nil
}
