package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/claim"
)

// This file makes a start wait for its shipped files and its volumes, and records which processes use them.
//
// The store seals a volume and then waits until FoldersInUse no longer lists it. A start lists its volumes and then
// checks that they are not sealed. So at least one of the two notices the other. A start lists all its volumes at
// once, and none while it waits, so it blocks neither a move nor another start.

// A waiting start checks its folders again after a tenth of the time that it has waited, within these limits. The first
// checks follow each other quickly, because the wait is part of the downtime of a move.
const (
	minFolderPoll = time.Millisecond
	maxFolderPoll = 250 * time.Millisecond
)

// maxCommandFolderWait is how long a command in a new container waits for its folders. Then it tells its user why.
const maxCommandFolderWait = 5 * time.Second

// folderState says which folders of the store a proc uses.
type folderState struct {
	// files is listed from the moment the proc is queued. volumes is empty until a child has claimed its volumes.
	files   []string
	volumes []string

	wanted       *claim.Folders // from the Spec, or from UpdateFolders; nil if the proc was adopted
	checked      bool           // the files and the volumes were found to be the right ones
	owned        bool           // the volumes belong to the child's user
	waitsFor     string         // what the start waits for; "" if it does not wait
	waitingSince time.Time
	// prepared is like owned, but other starts may read it under mu. awaitsWriter is set by checkForStartingWriter.
	prepared, awaitsWriter bool
}

// folderNote is the part of folderState that the next runner gets.
type folderNote struct {
	Files, Volumes []string `json:",omitempty"`
}

// listFolders records the folders of a proc that is being queued. A command that runs for a child needs no checks,
// because the child has the folders already.
func (p *proc) listFolders(f *claim.Folders) {
	if f == nil {
		return
	}
	p.folders.wanted, p.folders.files = f, f.ShippedPaths()
	if !p.claimsFolders() {
		p.folders.volumes = f.VolumePaths()
	}
}

// claimsFolders reports whether p waits for its folders and claims its volumes, instead of using those of a child.
func (p *proc) claimsFolders() bool { return p.kind == kindChild || p.hasNewContainer() }

// listFoldersOfAdoptedProbes makes each adopted health check or exec command list all folders that are in use. These
// procs have no note that says which ones they use, and they are killed at once.
func (r *Runner) listFoldersOfAdoptedProbes() {
	var all folderState
	for _, p := range r.byKey {
		all.files, all.volumes = append(all.files, p.folders.files...), append(all.volumes, p.folders.volumes...)
	}
	for _, p := range r.byKey {
		if p.kind == kindProbe {
			p.folders.files, p.folders.volumes = slices.Concat(p.folders.files, all.files), slices.Concat(p.folders.volumes, all.volumes)
		}
	}
}

// FoldersInUse returns the sorted paths of the shipped files and the volumes that processes use or are about to use.
// It returns ErrClosed once the runner is ending, because the next runner may start other processes.
func (r *Runner) FoldersInUse() ([]string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return nil, ErrClosed
	}
	var paths []string
	r.visitFolderUsers(func(p *proc) { paths = append(append(paths, p.folders.files...), p.folders.volumes...) })
	slices.Sort(paths)
	return slices.Compact(paths), nil
}

// visitFolderUsers calls visit at least once for each proc that may use a folder. Under mu.
func (r *Runner) visitFolderUsers(visit func(*proc)) {
	for _, p := range r.byKey {
		visit(p)
	}
	for p := range r.changingOwners {
		visit(p)
	}
}

// UpdateFolders gives a start that waits for its volumes the generations of a newer order. The paths must be the same
// as before. Nothing happens if key is unknown or no longer waits.
func (r *Runner) UpdateFolders(key string, f *claim.Folders) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.byKey[key]; p != nil && slices.Equal(p.folders.wanted.Paths(), f.Paths()) {
		p.folders.wanted = f
	}
}

// waitForFolders is the start step that waits until the child's files and volumes are there, and gives the volumes
// to the child's user.
func (r *Runner) waitForFolders(p *proc) error {
	spec := p.start.spec
	if spec.Folders == nil || !p.claimsFolders() || p.folders.owned {
		return nil
	}
	if p.hasNewContainer() {
		spec = p.output.exec.childSpec
	}
	if r.cfg.Store == nil {
		return unfitError{fmt.Errorf("cannot start %s: this node has no store for files and volumes", p.name)}
	}
	if spec.Container != nil { // a node that cannot run the image must not wait for it
		if _, err := r.findContainerTools(); err != nil {
			return unfitError{fmt.Errorf("cannot start: %v", err)}
		}
	}
	checked := p.folders.checked
	// Unlike other background work, this changes p.folders. It does so under mu.
	return r.runInBackground(p, backgroundWork{run: func(ctx context.Context) startStep {
		var err error
		owned := false
		if !checked {
			err = r.pollFolders(ctx, p)
		}
		if err == nil {
			owned, err = r.giveVolumesToUser(p, spec)
		}
		if err == nil {
			err = r.prepareWorkFolder(ctx, p, spec, checked)
		}
		return func(_ *Runner, p *proc) error {
			p.folders.checked, p.folders.owned = err == nil, owned
			return err
		}
	}})
}

// pollFolders returns nil when p has claimed its folders, or an error if the start must fail.
func (r *Runner) pollFolders(ctx context.Context, p *proc) error {
	defer r.setWaitReason(p, "")
	began := time.Now()
	for {
		waited := time.Since(began)
		obstacle := r.tryToClaimFolders(p, waited)
		if obstacle == nil {
			return nil
		}
		switch obstacle.Outcome {
		case claim.Unfit:
			return unfitError{errors.New("cannot start: " + obstacle.Reason)}
		case claim.Fail:
			return errors.New("cannot start: " + obstacle.Reason)
		}
		if p.kind != kindChild && waited > maxCommandFolderWait {
			return errors.New("cannot start: " + obstacle.Reason)
		}
		r.setWaitReason(p, obstacle.Reason)
		if !wait.Sleep(ctx, min(max(waited/10, minFolderPoll), maxFolderPoll)) {
			return errCancelled
		}
	}
}

// tryToClaimFolders returns nil if p may start on its folders. Only then its volumes stay listed.
func (r *Runner) tryToClaimFolders(p *proc, waited time.Duration) *claim.Obstacle {
	r.mu.Lock()
	wanted := p.folders.wanted
	r.mu.Unlock()
	// The first check keeps a start that must wait out of the list altogether. The second check is the one that counts.
	obstacle := r.cfg.Store.CheckFolders(wanted, waited)
	if obstacle != nil || len(wanted.Volumes) == 0 {
		return obstacle
	}
	if obstacle := r.checkForStartingWriter(p, wanted.Volumes, waited); obstacle != nil {
		return obstacle
	}
	if obstacle := r.listVolumes(p, wanted.Volumes); obstacle != nil {
		return obstacle
	}
	obstacle = r.cfg.Store.CheckFolders(wanted, waited)
	if obstacle != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		p.folders.volumes = nil
		return obstacle
	}
	r.cfg.Store.NoteUse(wanted.VolumePaths())
	return nil
}

// noteEndOfVolumeUse tells the store that a child with volumes has exited. Under mu.
func (r *Runner) noteEndOfVolumeUse(p *proc) {
	if p.claimsFolders() && len(p.folders.volumes) > 0 && r.cfg.Store != nil {
		r.cfg.Store.NoteUse(p.folders.volumes)
	}
}

// listVolumes lists all volumes of p, or none if another proc uses one of them that is not shared.
func (r *Runner) listVolumes(p *proc, volumes []claim.Volume) (obstacle *claim.Obstacle) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var paths []string
	for _, v := range volumes {
		paths = append(paths, v.Path)
		r.visitFolderUsers(func(other *proc) {
			if !v.Shared && slices.Contains(other.folders.volumes, v.Path) && !other.isCommandSharing(v.Path) {
				obstacle = &claim.Obstacle{Reason: "volume " + v.Name + " is still used by " + other.describeAsVolumeUser()}
			}
		})
	}
	if obstacle == nil {
		p.folders.volumes = paths
		r.interruptFreezes(p)
	}
	return obstacle
}

// isCommandSharing reports whether p is a command in a new container that began while the volume at path was shared. It was
// admitted beside the children, so it does not keep them down after a revision has ended the sharing. Under mu.
func (p *proc) isCommandSharing(path string) bool {
	return p.hasNewContainer() && slices.ContainsFunc(p.folders.wanted.Volumes, func(v claim.Volume) bool { return v.Path == path && v.Shared })
}

func (p *proc) describeAsVolumeUser() string {
	if p.hasNewContainer() {
		return "`exec --new " + p.name + "`"
	}
	return cmp.Or(p.name, "another process")
}

// giveVolumesToUser changes the owner of the volumes that p has claimed. It returns false if the child's user does not
// exist. before_start may still create the user, and otherwise prepareLaunch reports the error.
func (r *Runner) giveVolumesToUser(p *proc, s *Spec) (owned bool, err error) {
	if len(s.Folders.Volumes)+len(s.Folders.Scratch) == 0 {
		return true, nil
	}
	l, err := launchWithUser(s)
	if err != nil {
		return false, nil
	}
	uid, gid := os.Getuid(), os.Getgid()
	if l.cred != nil {
		uid, gid = int(l.cred.Uid), int(l.cred.Gid)
	}
	if !r.beginOwnerChange(p, "giving its volumes to its user") {
		return false, errCancelled
	}
	defer r.endOwnerChange(p)
	if err := r.recordAdoptedRoots(s.Folders.Volumes); err != nil {
		return false, err
	}
	r.mu.Lock()
	volumes := cmp.Or(p.folders.wanted, s.Folders).Volumes // a newer order may have made one of them shared
	r.mu.Unlock()
	volumes = r.withWriterIDs(p, s, l, volumes)
	if s.Container != nil {
		return true, r.prepareVolumesForContainer(s, volumes, l)
	}
	for _, v := range volumes {
		if err := r.cfg.Store.ChangeOwner(v, uid, gid); err != nil {
			return false, fmt.Errorf("cannot start: cannot give volume %s to the child's user: %w", v.Name, err)
		}
	}
	return true, nil
}

// beginOwnerChange keeps the volumes of p listed until endOwnerChange, even if p is stopped meanwhile. It returns false
// if p has been stopped already. reason says what the start waits for meanwhile.
func (r *Runner) beginOwnerChange(p *proc, reason string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.hasEnded() {
		return false
	}
	r.changingOwners[p] = true
	p.folders.setWaitReason(reason)
	return true
}

func (r *Runner) endOwnerChange(p *proc) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.changingOwners, p)
	p.folders.prepared = true
	p.folders.setWaitReason("")
}

func (r *Runner) setWaitReason(p *proc, reason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p.folders.setWaitReason(reason)
}

func (s *folderState) setWaitReason(reason string) {
	switch {
	case reason == "":
		s.waitingSince = time.Time{}
	case s.waitsFor == "":
		s.waitingSince = time.Now()
	}
	s.waitsFor = sanitizeText(reason, maxHealthReason)
}

// checkFolders returns an error if the shipped files of s are missing, or if its user cannot reach the store.
func (l *launch) checkFolders(s *Spec) error {
	f := s.Folders
	switch {
	case f == nil:
		return nil
	case f.Unfit != "":
		return errors.New(f.Unfit)
	case f.Files != "" && isMissing(f.Files):
		return fmt.Errorf("its files are missing: there is no folder %s", f.Files)
	}
	return l.checkStoreIsReachable(s)
}

// checkStoreIsReachable returns an error if a folder on the way to the files or the volumes of s is closed to its user.
func (l *launch) checkStoreIsReachable(s *Spec) error {
	overridesModes := func(name string) bool { return name == "dac_override" || name == "dac_read_search" }
	if !isUnprivileged(l.cred) || s.Capabilities != nil && slices.ContainsFunc(s.Capabilities.List, overridesModes) {
		return nil
	}
	for _, path := range s.Folders.Paths() {
		if closed := l.describeFirstDeniedPart(filepath.Dir(path)); closed != "" {
			return fmt.Errorf("the child's user cannot reach the node's store, because it may not enter %s: "+
				"allow that with chmod o+x, or give the node another folder with --store", closed)
		}
	}
	return nil
}

// Check returns what this node lacks to start s, or nil. It runs nothing. The Folders of s need not exist, and Argv may
// be empty; the caller must leave out every path that is inside those folders.
func (r *Runner) Check(s Spec) error {
	if s.Folders != nil && s.Folders.Unfit != "" {
		return errors.New(s.Folders.Unfit)
	}
	if s.Container != nil {
		return r.checkContainer(s.Container)
	}
	var l launch
	if err := cmp.Or(l.setDir(s.Dir), l.setUser(s.User, s.Group, r.baseEnv)); err != nil {
		return err
	}
	if err := cmp.Or(l.checkStoreIsReachable(&s), l.buildEnv(&s, r.keeper.marker), s.Sandbox.checkSupported(l.dir)); err != nil {
		return err
	}
	if len(s.Argv) == 0 {
		return nil
	}
	if _, err := lookPath(s.Argv[0], getEnv(l.env, "PATH"), l.dir); err != nil {
		return fmt.Errorf("cannot start %q: %w", s.Argv[0], err)
	}
	return nil
}
