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
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

const (
	// reviewEvery is how often a node with volumes looks at them without a new plan.
	reviewEvery = time.Minute
	retryEvery  = 2 * time.Second
)

// reconcile compares the disk with the plan, and acts on the difference. It returns the delay before it must run
// again, or 0 if that is necessary only after a wake-up.
func (m *Manager) reconcile(ctx context.Context) time.Duration {
	p := m.currentPlan()
	f, tracker := m.reconciled.nextFocus(p)
	var err error
	if p != nil {
		// Installing comes first, because a worker waits for it, and because a job holds the lock on the old copy.
		err = m.installCommitted(p)
		m.updateJobs(ctx, p)
		err = errors.Join(err, m.discardAborted(p), m.retireOutdated(ctx, p, f), m.discardRetired(p, f), m.discardOldBackups(p, f))
		if f.isReview {
			err = errors.Join(err, m.removeSettledExcept(p.All))
		}
	}
	if err == nil {
		m.reconciled = tracker
	}
	empty := m.updateCopies(p, f)
	switch {
	case err != nil && ctx.Err() == nil:
		if !errors.Is(err, errLocked) && !errors.Is(err, errInUse) {
			m.cfg.Log.Warn("cannot update the volumes; trying again", "err", err)
		}
		return retryEvery
	case empty || p == nil:
		return 0
	}
	return reviewEvery
}

// diskCopy is a folder that holds a copy of a volume.
type diskCopy struct {
	name, dir string
	// number is the generation of an incoming copy, or the Unix time at which a copy was retired.
	number uint64
}

// listNames returns the names in a folder. A folder that cannot be read has none, so nothing in it is deleted.
func listNames(dir string) (names []string) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

func (p Place) listInstalled() (copies []diskCopy) {
	root := filepath.Join(p.Store, volumesFolder)
	for _, treeName := range listNames(root) {
		for _, rest := range listNames(filepath.Join(root, treeName)) {
			if name := treeName + "/" + unflatten(rest); tree.ValidVolumeName(name) {
				copies = append(copies, diskCopy{name: name, dir: homeDir(p.Store, name)})
			}
		}
	}
	return copies
}

// listNumbered lists the copies in root whose folders are called NUMBER@VOLUME, with an optional ending after a "+".
func listNumbered(root string) (copies []diskCopy) {
	for _, entry := range listNames(root) {
		front, _, _ := strings.Cut(entry, "+")
		digits, name, _ := strings.Cut(unflatten(front), "/")
		number, err := strconv.ParseUint(digits, 10, 64)
		if err == nil && tree.ValidVolumeName(name) {
			copies = append(copies, diskCopy{name: name, dir: filepath.Join(root, entry), number: number})
		}
	}
	return copies
}

// isCurrentHere reports whether the plan says that this generation of a volume is current, and belongs on this node.
func (p *indexedPlan) isCurrentHere(name string, generation uint64) bool {
	return p.current(name).Here && p.current(name).Generation == generation
}

func (p *indexedPlan) isOutdated(name string, s stamp) bool {
	return p.current(name).ID == s.ID && p.current(name).Generation > s.Generation
}

func (p *indexedPlan) isRemoved(name string, s stamp) bool {
	return slices.ContainsFunc(p.Removed, func(v plan.Volume) bool { return v.Name == name && v.ID == s.ID })
}

func (m *Manager) installCommitted(p *indexedPlan) (err error) {
	for _, c := range listNumbered(m.cfg.Place.incomingRoot()) {
		if !p.isCurrentHere(c.name, c.number) {
			continue
		}
		if failed := m.installCopy(p, c); failed != nil {
			err = errors.Join(err, fmt.Errorf("cannot install %s: %w", c.name, failed))
		}
	}
	return err
}

// installCopy renames a committed copy into place. If it is interrupted, the volume has its old copy or none, and the new
// copy is still incoming.
func (m *Manager) installCopy(p *indexedPlan, c diskCopy) error {
	m.diskMu.Lock()
	defer m.diskMu.Unlock()
	next, err := readStamp(c.dir)
	if err != nil {
		return err
	}
	home := homeDir(m.cfg.Place.Store, c.name)
	if err := m.checkNotSuperseded(c.name, next, p.version); err != nil {
		return err
	}
	if next.FromBackup != 0 {
		if err := m.takeDataFromBackup(c, next.FromBackup); err != nil {
			return err
		}
	}
	if err := errors.Join(makeDirs(filepath.Dir(home), passMode), closeCopyOfContainer(c.dir)); err != nil {
		return err
	}
	_ = syscall.Rmdir(home) // it may be the empty mount point of a mirror
	if _, err := os.Lstat(home); err == nil {
		suffix := strandedSuffix
		if old, err := readStamp(home); err == nil && m.cfg.Place.owns(old) {
			suffix = p.suffixFor(c.name, old)
		}
		if err := m.retireCopy(diskCopy{name: c.name, dir: home}, suffix); err != nil {
			return err
		}
	}
	if err := renameDurably(c.dir, home); err != nil {
		return err
	}
	// Once the disk is full, these folders cannot be created any more. Without them, the volume still works.
	_ = makeDirs(filepath.Join(m.cfg.Place.Store, retiredFolder), privateMode)
	_ = makeDirs(filepath.Join(m.cfg.Place.Store, discardedFolder), privateMode)
	m.cfg.Log.Info("installed a volume", "volume", c.name, "generation", c.number)
	return nil
}

// checkNotSuperseded returns an error if the node has had this generation of a volume already, or a later one. A plan
// that asks for it again is outdated: it could replace the data by older data, or by an empty folder.
func (m *Manager) checkNotSuperseded(name string, next stamp, version plan.Version) error {
	place := m.cfg.Place
	for _, c := range append(place.listRetired(), diskCopy{name: name, dir: homeDir(place.Store, name)}) {
		if c.name != name {
			continue
		}
		old, err := readStamp(c.dir)
		if _, failed := errors.AsType[*fs.PathError](err); failed && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err == nil && place.owns(old) && old.Generation >= next.Generation && (old.ID == next.ID || old.isAfter(version)) {
			return fmt.Errorf("%s has generation %d of %s, which generation %d must not replace", c.dir, old.Generation, name, next.Generation)
		}
	}
	return nil
}

// discardCopy deletes a copy. The copy is first renamed, so that no half-deleted copy has a name that means something.
// If the disk is too full for that, the data goes first. The stamp then stays until the end, so an interrupted deletion
// is found and repeated.
func (m *Manager) discardCopy(dir string) error {
	defer wait.Wake(m.wakeCleaner)
	err := m.renameToDiscarded(dir)
	if !folder.IsNoSpace(err) {
		return err
	}
	if err := removeTree(context.Background(), filepath.Join(dir, dataFolder)); err != nil {
		return err
	}
	return m.renameToDiscarded(dir)
}

func (m *Manager) renameToDiscarded(dir string) error {
	root := filepath.Join(m.cfg.Place.Store, discardedFolder)
	if err := makeDirs(root, privateMode); err != nil {
		return err
	}
	return renameDurably(dir, filepath.Join(root, rand.Text()))
}

// discardAborted deletes the incoming copies whose transfers have ended without making them current.
func (m *Manager) discardAborted(p *indexedPlan) (err error) {
	for _, c := range listNumbered(m.cfg.Place.incomingRoot()) {
		_, incoming := findTransfer(p.Incoming, c.number)
		if incoming || c.number > p.LastGeneration || p.isCurrentHere(c.name, c.number) || m.hasJob(c.number) {
			continue
		}
		// A plan from before the move had a target looks the same as a plan from after its abort. So a complete copy is
		// deleted only by a plan that is at least as new as the copy.
		s, stampErr := readStamp(c.dir)
		switch {
		case errors.Is(stampErr, fs.ErrNotExist):
			err = errors.Join(err, m.discardCopy(c.dir))
		case stampErr != nil || s.isAfter(p.version):
		case p.isOutdated(c.name, s) || p.isRemoved(c.name, s):
			err = errors.Join(err, m.strandIncoming(p, c, s))
		default:
			err = errors.Join(err, m.discardCopy(c.dir))
		}
	}
	return err
}

// strandIncoming keeps a complete copy whose volume has since been replaced or removed. Its transfer may have been committed just
// before this node was lost, which would make it the only copy.
func (m *Manager) strandIncoming(p *indexedPlan, c diskCopy, s stamp) error {
	m.diskMu.Lock()
	defer m.diskMu.Unlock()
	// A commit would have used up the backup, and taken it out of the plan.
	if backup, err := m.cfg.Place.findBackup(c.name, s.FromBackup); err == nil && !p.isRecorded(backup) && !c.mayHaveData() {
		if err := moveDataAndRecord(backup.dir, c.dir); err != nil {
			return err
		}
	}
	if !c.mayHaveData() || linux.IsEmptyFolder(filepath.Join(c.dir, dataFolder)) {
		return m.discardCopy(c.dir)
	}
	return m.retireCopy(c, strandedSuffix)
}

// updateCopies updates the report from the disk, and returns whether the node has nothing. p may be nil.
func (m *Manager) updateCopies(p *indexedPlan, f focus) (empty bool) {
	place := m.cfg.Place
	var copies []plan.Copy
	var orphans []plan.Orphan
	var missing []uint64
	var notices []notice.Notice
	if p != nil {
		// Only this goroutine writes the previous results, so it reads them without the lock.
		copies, orphans = place.describeCopies(p.All, f, m.copies), place.findOrphans(p, f, m.orphans)
		missing, notices = place.inspectBackups(p, f, m.backups.missing)
	}
	empty = len(copies) == 0 && len(place.listInstalled())+len(listNames(place.incomingRoot()))+len(listNames(place.backupsRoot()))+len(missing)+
		len(listNames(filepath.Join(place.Store, retiredFolder)))+len(listNames(filepath.Join(place.Store, discardedFolder))) == 0
	m.mu.Lock()
	empty = empty && len(m.jobs) == 0 && (m.plan == nil || len(m.plan.Incoming) == 0)
	changed := empty != m.empty || !slices.Equal(copies, m.copies) || !slices.Equal(orphans, m.orphans)
	changed = changed || !slices.Equal(missing, m.backups.missing) || !slices.Equal(notices, m.backups.notices)
	m.copies, m.orphans, m.empty, m.backups.missing, m.backups.notices = copies, orphans, empty, missing, notices
	m.broadcastLocked()
	m.mu.Unlock()
	wait.Wake(m.wakeMeasurer)
	wait.Wake(m.marks.wake)
	wait.Wake(m.stranded.wake)
	if changed {
		m.cfg.Changed()
	}
	return empty
}

// describeCopies returns Report.Copies. Outside the focus it keeps those of previous, unless they have a fault.
func (p Place) describeCopies(volumes []plan.Volume, f focus, previous []plan.Copy) []plan.Copy {
	var copies []plan.Copy
	copies = slices.Grow(copies, len(previous)+len(f.names))
	for _, v := range volumes {
		if !v.Here {
			continue
		}
		for len(previous) > 0 && previous[0].Name < v.Name {
			previous = previous[1:]
		}
		switch {
		case len(previous) > 0 && previous[0].Name == v.Name && previous[0].Fault == "" && !f.has(v.Name):
			copies = append(copies, previous[0])
		case tree.ValidVolumeName(v.Name):
			copies = append(copies, p.describeCopy(v))
		}
	}
	return copies
}

func (p Place) describeCopy(v plan.Volume) plan.Copy {
	c := plan.Copy{Name: v.Name, Path: Path(p.Store, v.Name)}
	if s, err := p.currentStamp(v.Name, v.Generation, v.Mark); err != nil {
		c.Fault, c.Older = err.Error(), isOlderCopyOf(v, s, err)
	}
	return c
}

// findOrphans returns the installed copies of the plan's volumes that belong to another node. Outside the focus it keeps previous.
func (p Place) findOrphans(planned *indexedPlan, f focus, previous []plan.Orphan) (orphans []plan.Orphan) {
	for _, o := range previous {
		if !f.has(o.Name) {
			orphans = append(orphans, o)
		}
	}
	for _, c := range p.listInstalledIn(f) {
		s, err := readStamp(c.dir)
		if v := planned.current(c.name); err == nil && v.Name != "" && v.ID == s.ID && !p.owns(s) {
			orphans = append(orphans, plan.Orphan{Name: c.name, Path: Path(p.Store, c.name), Generation: s.Generation, Mark: s.Mark})
		}
	}
	slices.SortFunc(orphans, func(a, b plan.Orphan) int { return strings.Compare(a.Name, b.Name) })
	return orphans
}
