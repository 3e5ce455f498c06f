package volume

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/plan"
)

// This file moves outdated copies aside, and decides when they are deleted.

const (
	// keepRetired is how long an outdated copy stays on the disk.
	keepRetired = 24 * time.Hour
)

// The end of the name of a retired copy says why it may be deleted. So that evidence outlasts restarts and leaders.
const (
	// movedSuffix: a move or a conversion has copied its data.
	movedSuffix = "+moved"
	// releasedSuffix: the user has replaced its data while this node was running.
	releasedSuffix = "+released"
	// strandedSuffix: there is no such reason. The copy may have data that exists nowhere else, and only the user deletes it.
	// Version 0.8 also gave this name to released copies.
	strandedSuffix = ""
)

// isStranded reports whether a retired copy must be kept until the user deletes it.
func (c diskCopy) isStranded() bool {
	return !strings.HasSuffix(c.dir, movedSuffix) && !strings.HasSuffix(c.dir, releasedSuffix) && c.mayHaveData()
}

func (c diskCopy) mayHaveData() bool {
	_, err := os.Lstat(filepath.Join(c.dir, dataFolder))
	return !errors.Is(err, fs.ErrNotExist)
}

// suffixFor returns the end of the name under which an installed copy is retired.
func (p *indexedPlan) suffixFor(name string, s stamp) string {
	// An older generation is the older copy that the home has reported instead of the current one.
	isReleased := func(v plan.Volume) bool { return v.Name == name && v.ID == s.ID && v.Generation >= s.Generation }
	switch {
	case p.isOutdated(name, s) && s.Sealed == p.current(name).Generation: // the move that sealed this copy was committed
		return movedSuffix
	case slices.ContainsFunc(p.Released, isReleased):
		return releasedSuffix
	}
	return strandedSuffix
}

func (p Place) listRetired() []diskCopy { return listNumbered(filepath.Join(p.Store, retiredFolder)) }

// retireOutdated retires the installed copies that are outdated or removed. An outdated copy stays if the volume's home
// is this node: the current generation is then missing, and this copy is the best that is left.
func (m *Manager) retireOutdated(ctx context.Context, p *indexedPlan, f focus) (err error) {
	for _, c := range m.cfg.Place.listInstalledIn(f) {
		s, stampErr := readStamp(c.dir)
		if stampErr != nil || !m.cfg.Place.owns(s) || p.isCurrentHere(c.name, s.Generation) && p.current(c.name).ID == s.ID {
			continue
		}
		switch suffix := p.suffixFor(c.name, s); {
		case p.isRemoved(c.name, s) && suffix != strandedSuffix: // unlike retiring, this works on a full disk
			err = errors.Join(err, m.whileUnused(ctx, c, s.Generation, func() error { return m.logAndDiscard(c, s) }))
		case p.isRemoved(c.name, s), p.isOutdated(c.name, s) && !p.current(c.name).Here:
			err = errors.Join(err, m.whileUnused(ctx, c, s.Generation, func() error { return m.retireCopy(c, suffix) }))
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

// retireCopy moves a copy aside, under a name that ends with suffix.
func (m *Manager) retireCopy(c diskCopy, suffix string) error {
	root := filepath.Join(m.cfg.Place.Store, retiredFolder)
	if err := makeDirs(root, privateMode); err != nil {
		return err
	}
	to := filepath.Join(root, fmt.Sprintf("%d@%s+%s%s", time.Now().Unix(), flatten(c.name), rand.Text()[:8], suffix))
	if err := renameDurably(c.dir, to); err != nil {
		return err
	}
	m.cfg.Log.Info("retired a copy of a volume", "volume", c.name, "folder", to)
	return nil
}

// retiredCopy is a retired copy that belongs to this cluster and node.
type retiredCopy struct {
	diskCopy
	stamp stamp
}

// discardRetired deletes the retired copies that are no longer needed.
func (m *Manager) discardRetired(p *indexedPlan, f focus) (err error) {
	var all []retiredCopy
	for _, c := range m.cfg.Place.listRetired() {
		if !f.has(c.name) {
			continue
		}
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
	case c.isStranded():
		return false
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
	current := p.current(name)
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
