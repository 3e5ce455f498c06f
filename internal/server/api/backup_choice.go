package api

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/tree"
)

// This file finds the backup that a request names, and decides which volumes its restore replaces, and on which node.

// namedBackup is a copy on a node, or else snapshots in a repository.
type namedBackup struct {
	// volume is the volume in the backup's name, and volumes are all volumes of that instant.
	volume  string
	volumes []string
	copy    fsm.BackupCopy
	// snapshots has a snapshot for each of volumes, in the repository of settings.
	snapshots []restic.Snapshot
	settings  *tree.Backup
}

func (b namedBackup) snapshotOf(volume string) restic.Snapshot {
	return b.snapshots[slices.Index(b.volumes, volume)]
}

// setsWithSnapshotsOf returns the sets whose repositories may have snapshots of a volume: its own set, or else one set for each
// repository of its tree, since the volume may have been renamed.
func setsWithSnapshotsOf(v fsm.View, volume string) (sets []fsm.BackupSet) {
	candidates := v.BackupSets()
	if own, exists := v.BackupSetOf(volume); exists {
		candidates = []fsm.BackupSet{own}
	}
	for _, set := range candidates {
		isKnown := slices.ContainsFunc(sets, func(other fsm.BackupSet) bool { return other.Settings.To == set.Settings.To })
		if set.Settings.To != "" && tree.TreeName(set.Path) == tree.TreeName(volume) && !isKnown {
			sets = append(sets, set)
		}
	}
	return sets
}

func (s *Server) findNamedBackup(ctx context.Context, name string) (b namedBackup, err error) {
	if err := s.cluster.Verify(ctx); err != nil {
		return b, err
	}
	b.volume, _, _ = strings.Cut(name, "@")
	var sets []fsm.BackupSet
	s.cluster.Machine().View(func(v fsm.View) {
		sets = setsWithSnapshotsOf(v, b.volume)
		if i := slices.IndexFunc(v.BackupCopies(), func(c fsm.BackupCopy) bool { return c.Name() == name }); i >= 0 {
			b.copy = v.BackupCopies()[i]
			b.volumes = volumesOfCopy(v, b.copy)
		}
	})
	if b.copy.Number != 0 {
		return b, nil
	}
	ctx, cancel := context.WithTimeout(ctx, repositoryTimeout)
	defer cancel()
	err = notFound("there is no backup %q; a newer one may have replaced it; list them with: selfware-node volumes backups", name)
	isNamed := func(snapshot restic.Snapshot) bool { return snapshot.Name() == name }
	for _, set := range sets {
		backups, damage, failure := s.listSnapshots(ctx, set)
		if failure != nil {
			err = s.toProblemWithDefault(failure, apitype.CodeRefused)
		} else if damage != "" {
			err = notFound("there is no readable backup %q; %s", name, damage)
		}
		if i := slices.IndexFunc(backups, func(backup []restic.Snapshot) bool { return slices.ContainsFunc(backup, isNamed) }); i >= 0 {
			b.snapshots, b.settings = backups[i], set.Settings
			for _, snapshot := range b.snapshots {
				b.volumes = append(b.volumes, snapshot.Volume)
			}
			return b, nil
		}
	}
	return b, err
}

// planRestore returns the change that begins a restore, and describes it.
func (s *Server) planRestore(ctx context.Context, choice RestoreChoice) (change fsm.BackupChange, preview apitype.RestorePreview, err error) {
	if choice.Into != "" && !tree.ValidID(choice.Into) && !tree.ValidVolumeName(choice.Into) {
		return change, preview, badRequest("cannot restore into %q: name a tree, such as staging, or a volume, such as staging/pgdata", choice.Into)
	}
	b, err := s.findNamedBackup(ctx, choice.Name)
	if err != nil {
		return change, preview, err
	}
	s.readState(func(p *stateReader) {
		preview.Sources, preview.Volumes = b.pairVolumes(p.v, choice.Into)
		preview.UsesUp = choice.UseUp
		change.Node, err = b.chooseNode(p.v, preview)
		preview.Node = p.names.nameOf(change.Node)
	})
	r := &fsm.Restore{Volumes: preview.Volumes, At: b.copy.At, Copy: b.copy.Number, Settings: b.settings}
	if b.settings != nil {
		r.At, r.Bytes = b.snapshots[0].At, b.snapshots[0].Bytes
		for _, name := range preview.Sources {
			r.Snapshots = append(r.Snapshots, b.snapshotOf(name).ID)
		}
	} else if !preview.UsesUp {
		r.Sources = preview.Sources
	}
	change.Op, change.Restore = fsm.BackupRestore, r
	return change, preview, err
}

// pairVolumes returns the volumes of the backup that a restore reads, and the volume that gets the data of each.
//
// A tree gets all volumes. A single target brings along those other volumes of the instant that its children use too, so that
// they stay consistent. It brings along nothing if these children also use the source, since they then get a copy beside it.
func (b namedBackup) pairVolumes(v fsm.View, into string) (sources, targets []string) {
	if into == "" || into == b.volume {
		sources = b.listVolumesInPlace(v)
		return sources, sources
	}
	treeName, companions := tree.TreeName(into), decide.VolumesUsedWith(v, into)
	if slices.Contains(companions, b.volume) {
		companions = nil
	}
	for _, source := range b.volumes {
		target := treeName + strings.TrimPrefix(source, tree.TreeName(source))
		if into != treeName && !slices.Contains(companions, target) && instanceSuffix(source) == instanceSuffix(b.volume) {
			target = strings.TrimSuffix(target, instanceSuffix(source)) + instanceSuffix(into) // into may be of another instance
		}
		switch {
		case into != treeName && source == b.volume:
			sources, targets = append(sources, source), append(targets, into)
		case into == treeName, target != into && slices.Contains(companions, target):
			sources, targets = append(sources, source), append(targets, target)
		}
	}
	return sources, targets
}

// listVolumesInPlace returns the volumes that a restore without another target replaces. If a shared volume links the instances
// of a named pool, a backup has all their volumes. The restore of one instance then leaves the others alone, unless their
// node is lost.
func (b namedBackup) listVolumesInPlace(v fsm.View) []string {
	volume, _ := v.Volume(b.volume)
	isHomeLost := volume.ID != 0 && volumestatus.AvailabilityOn(v.Roster().Node(volume.Home)) != volumestatus.Available
	if pool, _ := v.FindInstanceOfVolume(b.volume); pool == "" || isHomeLost {
		return b.volumes
	}
	return slices.DeleteFunc(slices.Clone(b.volumes), func(name string) bool { return instanceSuffix(name) != instanceSuffix(b.volume) })
}

// instanceSuffix returns "/2" for the volume shop/cache/2, and "" for a volume without an instance.
func instanceSuffix(volume string) string {
	if strings.Count(volume, "/") < 2 {
		return ""
	}
	return volume[strings.LastIndexByte(volume, '/'):]
}

// chooseNode returns the id of the node that gets the volumes of a restore, or the reason why the restore is not possible.
func (b namedBackup) chooseNode(v fsm.View, restore apitype.RestorePreview) (string, error) {
	holder, isInPlace := "", slices.Equal(restore.Sources, restore.Volumes)
	if isInPlace {
		holder = b.copy.Node
	}
	if restore.UsesUp && holder == "" {
		return "", badRequest("only a copy on a node can be used up, and only for its own volumes")
	}
	if restore.UsesUp {
		return holder, decide.CheckNewHome(v, restore.Volumes[0], holder)
	}
	node, why := decide.NodeForRestore(v, restore.Volumes, holder)
	if node == "" {
		const format = "%w: no node could run the children of %s: %s; add a node that fits, or change the tree file"
		return "", fmt.Errorf(format, tree.ErrRefused, restore.Volumes[0], why)
	}
	return node, decide.CheckNewHome(v, restore.Volumes[0], node)
}
