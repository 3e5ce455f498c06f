package api

import (
	"context"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/internal/treeinfo/fields"
	"github.com/selfware/selfware/tree"
)

// This file keeps a caller with rights for one tree within the tree's shares of the cluster. Package fields has the
// numbers. The leader checks and commits such requests one at a time for each tree, because otherwise several
// requests could each pass the check. Only adds of names without volumes go together: they take nothing from a share,
// because their pool was counted at its max.

const (
	// sealOverhead is how many bytes encryption adds to the value of a secret.
	sealOverhead = 28
	// maxCommitWait limits how long the next request for a tree waits for the outcome of the previous request.
	maxCommitWait = time.Minute
	// A change locks either one unit of scopedTree.changing, or all units.
	sharedLock, exclusiveLock = 1, math.MaxInt32
)

// scopedTree is what the callers with rights for one tree are doing on this node.
type scopedTree struct {
	changing *semaphore.Weighted // held from the check of a change until its commit
	execs    atomic.Int64        // commands of exec that run on this node

	mu      sync.Mutex
	imports []string // the volumes that requests are importing
}

// scopedTrees has a scopedTree for each tree whose token has been used. Only administrators can add such trees.
type scopedTrees struct {
	mu     sync.Mutex
	byName map[string]*scopedTree
}

func (all *scopedTrees) get(name string) *scopedTree {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.byName == nil {
		all.byName = make(map[string]*scopedTree)
	}
	if all.byName[name] == nil {
		all.byName[name] = &scopedTree{changing: semaphore.NewWeighted(exclusiveLock)}
	}
	return all.byName[name]
}

// commitWithinShares calls commit, unless the caller has rights for one tree and the change would exceed a share.
func (s *Server) commitWithinShares(ctx context.Context, change fields.Change, commit func(context.Context) (fsm.Result, error)) (fsm.Result, error) {
	name := requestInfoOf(ctx).rights.Tree
	if name == "" {
		return commit(ctx)
	}
	release, err := s.lockTreeFor(ctx, name, change)
	if err != nil {
		return fsm.Result{}, err
	}
	defer release()
	if err := s.checkShares(name, change); err != nil {
		return fsm.Result{}, err
	}
	if err := s.checkChangeRights(requestInfoOf(ctx).rights, change); err != nil {
		return fsm.Result{}, err
	}
	if err := s.checkPortRights(requestInfoOf(ctx).rights, change.File); err != nil {
		return fsm.Result{}, err
	}
	if change.File != nil && len(change.File.Routes()) > 0 { // or two trees could each find a host free
		release, err := acquireSlot(ctx, s.claimingURLs)
		if err != nil {
			return fsm.Result{}, err
		}
		defer release()
	}
	if change.File != nil {
		if err := s.checkURLRights(requestInfoOf(ctx).rights, change.File); err != nil {
			return fsm.Result{}, err
		}
	}
	ctx, cancel := s.detachCommit(ctx)
	defer cancel()
	return commit(ctx)
}

// lockTreeFor waits until no other change of a tree can invalidate the check of a change.
func (s *Server) lockTreeFor(ctx context.Context, name string, change fields.Change) (unlock func(), err error) {
	if change.Add != nil {
		if unlock, err = s.lockTree(ctx, name, sharedLock); err != nil {
			return nil, err
		}
		var usesShares bool
		s.cluster.Machine().View(func(v fsm.View) { usesShares = poolHasVolumes(v, change.Add.Path) || hasCertificatePerName(v, name) })
		if !usesShares {
			return unlock, nil
		}
		unlock()
	}
	return s.lockTree(ctx, name, exclusiveLock)
}

// lockTree returns when it has the units of the tree's lock, and the state has all earlier changes. A new leader may lack some.
func (s *Server) lockTree(ctx context.Context, name string, units int64) (unlock func(), err error) {
	changing := s.scopedTrees.get(name).changing
	if err := changing.Acquire(ctx, units); err != nil {
		return nil, err
	}
	if err := s.cluster.Verify(ctx); err != nil {
		changing.Release(units)
		return nil, err
	}
	return func() { changing.Release(units) }, nil
}

// poolHasVolumes reports whether the instances of a pool have volumes, now or after a failed update.
func poolHasVolumes(v fsm.View, pool string) (found bool) {
	t := v.Tree(tree.TreeName(pool))
	if t == nil {
		return false
	}
	for _, file := range []*tree.Spec{new(t.Spec()), t.RollbackSpec()} {
		if file != nil {
			file.EachProgram(func(path string, p *tree.Program) { found = found || path == pool && len(p.Volumes) > 0 })
		}
	}
	return found
}

// submitWithinShares submits a command. If the command can make a tree larger, it uses commitWithinShares. found is as
// in submitIfConfirmed.
func (s *Server) submitWithinShares(ctx context.Context, cmd fsm.Command, found risk.List) (fsm.Result, error) {
	if err := s.checkDeletionKeepsCertificates(ctx, cmd); err != nil {
		return fsm.Result{}, err
	}
	submit := func(ctx context.Context) (fsm.Result, error) { return s.submitIfConfirmed(ctx, cmd, found) }
	switch specs := s.specsOf(cmd); {
	case len(specs) > 0: // a caller with rights for one tree cannot apply more than one file
		isOperator := requestInfoOf(ctx).rights.Role < access.Admin
		return s.commitWithinShares(ctx, fields.Change{File: specs[0], IsApproved: isOperator}, submit)
	case cmd.Type == fsm.TypeVolume && cmd.Volume.Op == fsm.VolumeRemove:
		return s.commitWithinShares(ctx, fields.Change{Remove: cmd.Volume.Volumes[0]}, submit)
	case cmd.Type == fsm.TypeNames && len(cmd.Names.Add) > 0:
		return s.commitWithinShares(ctx, fields.Change{Add: &fields.NewNames{Path: cmd.Names.Path, Names: cmd.Names.Add}}, submit)
	case cmd.Type == fsm.TypeScale:
		return s.commitWithinShares(ctx, fields.Change{Scale: new(fields.Scale(*cmd.Scale))}, submit)
	}
	return submit(ctx)
}

// secretsChange returns the change that setting these values makes.
func secretsChange(values map[string][]byte) fields.Change {
	sizes := make(map[string]int)
	for name, value := range values {
		sizes[name] = len(value)
	}
	return fields.Change{Secrets: sizes}
}

// reserveImport counts a volume towards the share of the caller's tree until release is called. So other changes of
// the tree need not wait for an import, which can take hours.
func (s *Server) reserveImport(ctx context.Context, volume string) (release func(), err error) {
	name := requestInfoOf(ctx).rights.Tree
	if name == "" {
		return func() {}, nil
	}
	t := s.scopedTrees.get(name)
	_, err = s.commitWithinShares(ctx, fields.Change{Import: volume}, func(context.Context) (fsm.Result, error) {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.imports = append(t.imports, volume)
		return fsm.Result{}, nil
	})
	if err != nil {
		return nil, err
	}
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		i := slices.Index(t.imports, volume)
		t.imports = slices.Delete(t.imports, i, i+1)
	}, nil
}

// checkShares refuses a change that would take a tree beyond one of its shares.
func (s *Server) checkShares(name string, change fields.Change) error {
	t := s.scopedTrees.get(name)
	t.mu.Lock()
	imports := slices.Clone(t.imports) // before the state is read, so that an import that ends now is in one of them
	t.mu.Unlock()
	var has fields.Holdings
	s.cluster.Machine().View(func(v fsm.View) {
		has = holdingsOf(v, name)
		// Unless an update is under way, the names have or wait for all their volumes. So most adds need no copy of the pool.
		if t := v.Tree(name); t != nil && (change.Add == nil || has.Rollback != nil && poolHasVolumes(v, change.Add.Path)) {
			has.Names = t.AllNames()
		}
		if change.Remove != "" {
			addBackupsOf(v, name, &has)
		}
	})
	has.Volumes = append(has.Volumes, imports...)
	if reason := has.CheckShares(change); reason != "" {
		return forbidden("%s %s. Your rights are for one tree: use less, or ask somebody who may use all trees", name, reason)
	}
	return s.checkShareOfHosts(name, change)
}

// holdingsOf returns what a tree has in the cluster. The result stays valid after the View.
func holdingsOf(v fsm.View, name string) fields.Holdings {
	has := fields.Holdings{Secrets: make(map[string]int)}
	if t := v.Tree(name); t != nil {
		has.File, has.Rollback, has.Scaled = new(t.Spec()), t.RollbackSpec(), t.Scaled()
		_, has.Leaving = t.Size()
	}
	for _, n := range v.Nodes() {
		if n.State != fsm.NodeGone && !n.Succeeded {
			has.Nodes = append(has.Nodes, tree.Member{ID: n.ID, Name: n.Name, Labels: n.Labels})
		}
	}
	volumes := v.VolumeRecords()
	has.Existing = fields.ExistingVolumes{Count: len(v.VolumeRecordsOf(name)), Has: func(name string) bool {
		_, exists := slices.BinarySearchFunc(volumes, name, func(v *fsm.Volume, name string) int { return strings.Compare(v.Name, name) })
		return exists
	}}
	for _, transfer := range v.Transfers() {
		has.Volumes = append(has.Volumes, transfer.Volumes...)
	}
	for _, path := range v.UnsettledVolumeUsers() { // a worker may still need the volumes of an earlier revision
		has.Volumes = append(has.Volumes, v.VolumesByPath()[path]...)
	}
	has.Volumes = slices.DeleteFunc(has.Volumes, func(volume string) bool { return tree.TreeName(volume) != name })
	for _, secret := range v.Secrets() {
		if tree.TreeName(secret.Name) == name && !tree.IsEncryptedName(secret.Name) {
			has.Secrets[secret.Name] = len(secret.Data) - sealOverhead
		}
	}
	return has
}

// addBackupsOf fills in the backups of a tree.
func addBackupsOf(v fsm.View, name string, has *fields.Holdings) {
	for _, c := range v.BackupCopies() {
		switch volume, _ := v.Volume(c.Volume); {
		case tree.TreeName(c.Volume) != name:
		case volume.ID == c.VolumeID:
			has.BackedUp = append(has.BackedUp, c.Volume)
		default:
			has.LeftBackups++
		}
	}
}
