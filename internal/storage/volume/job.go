package volume

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// progressEvery is the shortest time between two signals that only the progress of a transfer has changed.
const progressEvery = 250 * time.Millisecond

// job carries out an incoming transfer. It lasts until a plan no longer has the transfer.
type job struct {
	m *Manager
	// transfer is the transfer as the job first saw it. Only Final, Peer, Program, Recorded and Repository change later.
	transfer plan.Transfer
	ctx      context.Context
	cancel   context.CancelFunc
	archives chan *archive
	// ended is closed when the job is Ready or has failed for good.
	ended chan struct{}
	// releases end the job's locks on the copies that it will replace.
	releases []func()

	// These are guarded by m.mu.
	report   plan.TransferReport
	signaled time.Time
}

func (m *Manager) hasJob(generation uint64) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.jobs[generation] != nil
}

// updateJobs starts and cancels jobs. A cancelled job stays in m.jobs until it has stopped writing.
func (m *Manager) updateJobs(ctx context.Context, p *indexedPlan) {
	changed := false
	m.mu.Lock()
	for generation, j := range m.jobs {
		if _, wanted := findTransfer(p.Incoming, generation); !wanted && j.ctx.Err() == nil {
			j.cancel()
			changed = true
		}
	}
	for _, t := range p.Incoming {
		if m.jobs[t.Generation] != nil {
			continue
		}
		j := &job{m: m, transfer: t, archives: make(chan *archive), ended: make(chan struct{})}
		j.report.Generation = t.Generation
		j.ctx, j.cancel = context.WithCancel(ctx)
		m.jobs[t.Generation], changed = j, true
		m.goroutines.Go(j.run)
	}
	m.broadcastLocked()
	m.mu.Unlock()
	if changed {
		m.cfg.Changed()
	}
}

func (j *job) run() {
	build := j.buildCopies
	if j.transfer.Kind == plan.Backup {
		build = j.makeBackup
	}
	for {
		err := build()
		j.reportResult(err)
		if err == nil && j.transfer.Kind == plan.Backup {
			j.storeInRepository()
		}
		if err == nil || j.transfer.Kind != plan.Create || !wait.Sleep(j.ctx, retryEvery) {
			break
		}
	}
	close(j.ended)
	<-j.ctx.Done()
	j.releaseLocks()
	j.m.mu.Lock()
	delete(j.m.jobs, j.transfer.Generation)
	j.m.broadcastLocked()
	j.m.mu.Unlock()
	wait.Wake(j.m.wakeReconciler)
}

// reportResult reports the result of buildCopies.
func (j *job) reportResult(err error) {
	if err == nil {
		j.updateReport(func(r *plan.TransferReport) { r.Copied, r.Ready, r.Failed = true, true, "" })
		return
	}
	j.releaseLocks()
	j.updateReport(func(r *plan.TransferReport) {
		if r.Failed != err.Error() && j.ctx.Err() == nil {
			j.m.cfg.Log.Warn("a transfer of volumes failed", "kind", j.transfer.Kind, "generation", r.Generation, "err", err)
		}
		r.Failed, r.NoSpace = err.Error(), errors.Is(err, errNoSpace) || folder.IsNoSpace(err)
	})
}

func (j *job) releaseLocks() {
	for _, release := range j.releases {
		release()
	}
	j.releases = nil
}

// updateReport changes the job's report, and signals the change.
func (j *job) updateReport(change func(*plan.TransferReport)) {
	j.m.mu.Lock()
	before := j.report
	change(&j.report)
	changed := j.report != before
	j.m.mu.Unlock()
	if changed {
		j.m.cfg.Changed()
	}
}

// addProgress counts bytes of the current pass.
func (j *job) addProgress(bytes int64) {
	j.m.mu.Lock()
	j.report.Done += bytes
	due := time.Since(j.signaled) >= progressEvery
	if due {
		j.signaled = time.Now()
	}
	j.m.mu.Unlock()
	if due {
		j.m.cfg.Changed()
	}
}

// dir returns the folder in which the job builds a volume, and dataDir the folder of its data.
func (j *job) dir(v plan.Volume) string {
	if j.transfer.Kind == plan.Backup {
		return j.m.cfg.Place.backupDir(v.Name, v.ID, j.transfer.Generation)
	}
	return j.m.cfg.Place.incomingDir(v.Name, j.transfer.Generation)
}

func (j *job) dataDir(v plan.Volume) string { return filepath.Join(j.dir(v), dataFolder) }

// buildCopies builds and stamps the new generation of each volume. It returns nil when the transfer may be committed.
func (j *job) buildCopies() error {
	pending, unfinished, err := j.listPendingVolumes()
	if err != nil {
		return err
	}
	if len(unfinished) > 0 {
		if err := j.writeData(unfinished); err != nil {
			return err
		}
	}
	for _, v := range unfinished {
		if j.transfer.Kind == plan.Restore { // even the backup of an unused volume gets no first content
			if err := writeContentRecord(j.dataDir(v), new(contentRecord)); err != nil {
				return err
			}
		}
		if err := writeStamp(j.dir(v), j.stampFor(v)); err != nil {
			return err
		}
	}
	for _, v := range pending {
		// An earlier process may have renamed the stamp without syncing the folder.
		if err := errors.Join(linux.SyncDir(j.dir(v)), j.holdOldCopy(v)); err != nil {
			return err
		}
	}
	return nil
}

// listPendingVolumes returns the volumes whose new generation is not installed yet, and those among them that are not complete.
func (j *job) listPendingVolumes() (pending, unfinished []plan.Volume, err error) {
	j.m.diskMu.Lock()
	defer j.m.diskMu.Unlock()
	for _, v := range j.transfer.Volumes {
		if !tree.ValidVolumeName(v.Name) {
			return nil, nil, fmt.Errorf("%q is not the name of a volume", v.Name)
		}
		if _, err := j.m.cfg.Place.installedStamp(v.Name, j.transfer.Generation); err == nil {
			continue // the plan is from before the commit
		}
		if err := j.m.checkNotSuperseded(v.Name, j.stampFor(v), j.m.currentPlan().version); err != nil {
			return nil, nil, err
		}
		pending = append(pending, v)
		_, err := readStamp(j.dir(v))
		if errors.Is(err, fs.ErrNotExist) {
			unfinished = append(unfinished, v)
		} else if err != nil {
			return nil, nil, err
		}
	}
	return pending, unfinished, nil
}

func (j *job) stampFor(v plan.Volume) stamp {
	place, version := j.m.cfg.Place, j.m.currentPlan().version
	return stamp{
		Cluster: place.Cluster, Node: place.Node, ID: v.ID, Generation: j.transfer.Generation, FromBackup: j.transfer.FromCopy,
		Plan: [3]uint64{version.Generation, version.Term, version.Seq},
	}
}

// holdOldCopy makes sure that no process uses the copy which the commit will replace, now or until the job ends.
func (j *job) holdOldCopy(v plan.Volume) error {
	if _, err := os.Lstat(homeDir(j.m.cfg.Place.Store, v.Name)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	release, err := j.m.holdInstalled(j.ctx, v.Name, processTimeout)
	if err != nil {
		return fmt.Errorf("cannot replace %s: %w", v.Name, err)
	}
	j.releases = append(j.releases, release)
	return j.m.waitUnused(j.ctx, v.Name)
}

// writeData writes the data of volumes, and syncs it.
func (j *job) writeData(volumes []plan.Volume) error {
	if err := makeDirs(j.m.cfg.Place.incomingRoot(), privateMode); err != nil {
		return err
	}
	if err := checkFileSystem(j.m.cfg.Place.Store, j.m.cfg.AllowTmpfs); err != nil {
		return err
	}
	switch kind := j.transfer.Kind; {
	case kind == plan.Create:
		return j.makeFolders(volumes)
	case kind == plan.Import && len(volumes) == 1:
		return j.receiveArchive(volumes[0])
	case kind == plan.Move:
		return j.copyFromSource(volumes)
	case kind == plan.Restore:
		return j.prepareRestore(volumes)
	}
	return fmt.Errorf("this node cannot carry out a transfer of kind %q with %d volumes", j.transfer.Kind, len(volumes))
}

// makeFolders durably creates the folders of volumes, unless they exist.
func (j *job) makeFolders(volumes []plan.Volume) error {
	for _, v := range volumes {
		if err := makeDirs(j.dir(v), passMode); err != nil {
			return err
		}
		if _, err := os.Lstat(j.dataDir(v)); err == nil && j.transfer.Kind == plan.Backup {
			continue // a spare, whose manifest has its mode
		}
		if err := makeDirs(j.dataDir(v), privateMode); err != nil {
			return err
		}
	}
	return nil
}

// checkFileSystem refuses the file systems on which a volume would not survive a restart, or could not be locked.
func checkFileSystem(store string, allowTmpfs bool) error {
	var st unix.Statfs_t
	if err := unix.Statfs(store, &st); err != nil {
		return &fs.PathError{Op: "statfs", Path: store, Err: err}
	}
	switch kind := uint32(st.Type); {
	case kind == unix.NFS_SUPER_MAGIC:
		return fmt.Errorf("the store %s is on NFS; volumes need a local disk, so start the node with another --store", store)
	case (kind == unix.TMPFS_MAGIC || kind == unix.RAMFS_MAGIC) && !allowTmpfs:
		return fmt.Errorf("the store %s is in memory (tmpfs); volumes need a disk, so start the node with another --store", store)
	}
	return nil
}

// spaceStep is how much may be written between two looks at the free space.
const spaceStep = 16 << 20

var errNoSpace = errors.New("not enough disk space")

// checkInodes returns an error unless that many more inodes may be used.
func (m *Manager) checkInodes(count int64) error {
	if count <= 0 || m.cfg.FreeInodes == nil {
		return nil
	}
	free, err := m.cfg.FreeInodes()
	if err == nil && free < count {
		return fmt.Errorf("%w: the volume needs %d more inodes, and %d are free above the reserve", errNoSpace, count, free)
	}
	return err
}

// spaceGuard keeps a writer out of the disk's reserve.
type spaceGuard struct {
	free      func() (int64, error)
	allowance int64
}

// take returns an error unless that many more bytes may be written.
func (g *spaceGuard) take(bytes int64) error {
	if bytes > g.allowance {
		free, err := g.free()
		if err != nil {
			return fmt.Errorf("cannot measure the free space: %w", err)
		}
		if free < bytes {
			return fmt.Errorf("%w: the volume needs %s more, and %s is free above the reserve",
				errNoSpace, textutil.Bytes(bytes), textutil.Bytes(max(free, 0)))
		}
		g.allowance = min(free, bytes+spaceStep)
	}
	g.allowance -= bytes
	return nil
}
