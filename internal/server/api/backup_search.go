package api

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/tree"
)

// This file searches the repositories of a tree file that is not applied yet, as after the loss of a whole cluster.

// backupSearchInput needs rights for all trees, because restic runs with the file's settings and the node's own rights.
type backupSearchInput struct{ File }

func (s *Server) searchBackups(ctx context.Context, in *backupSearchInput) (*answer[apitype.Backups], error) {
	file, err := parseTreeFile("tree.yaml", in.RawBody)
	if err != nil {
		return nil, err
	}
	if err := s.cluster.Verify(ctx); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, repositoryTimeout, errRepositoryIsSlow)
	defer cancel()
	return &answer[apitype.Backups]{Body: s.listBackupsOfOtherClusters(ctx, &file)}, nil
}

var errRepositoryIsSlow = errors.New("the repository has not answered in time")

// listBackupsOfOtherClusters asks the repositories of a file's new volumes.
func (s *Server) listBackupsOfOtherClusters(ctx context.Context, file *tree.Spec) apitype.Backups {
	var byRepository map[string][]string
	s.cluster.Machine().View(func(v fsm.View) { byRepository = groupNewVolumesByRepository(v, file) })
	list, settings := apitype.Backups{Backups: []apitype.Backup{}, Jobs: []apitype.BackupJob{}}, file.BackupsByVolume()
	for _, repository := range sortedKeys(byRepository) {
		volumes := byRepository[repository]
		snapshots, err := s.shipping.ListSnapshotsOfOtherClusters(ctx, volumes[0], settings[declaredName(volumes[0])])
		if err != nil { // also for a single unreadable snapshot, which may be the only backup
			list.Faults = append(list.Faults, fmt.Sprintf("cannot read the repository of %s: %v", nameVolumes(volumes), err))
		}
		for _, volume := range volumes {
			list.Backups = append(list.Backups, describeLastSnapshots(snapshots, volume)...)
		}
	}
	return list
}

// groupNewVolumesByRepository returns the names of a file's new volumes, without instances, by backup.to. A volume of several
// instances is new only if each of them is.
func groupNewVolumesByRepository(v fsm.View, file *tree.Spec) map[string][]string {
	byRepository, settings, existing := make(map[string][]string), file.BackupsByVolume(), v.Volumes()
	for _, declared := range sortedKeys(settings) {
		name, backup := file.Name+"/"+declared, settings[declared]
		hasData := func(volume fsm.Volume) bool {
			return paths.IsWithin(volume.Name, name) && !volumestatus.IsNew(volume, time.Now())
		}
		if backup != nil && backup.To != "" && !slices.ContainsFunc(existing, hasData) {
			byRepository[backup.To] = append(byRepository[backup.To], name)
		}
	}
	return byRepository
}

// describeLastSnapshots returns the last snapshot of each volume that has had a name, or was an instance of that name.
func describeLastSnapshots(oldestFirst []restic.Snapshot, name string) (last []apitype.Backup) {
	isSeen := make(map[string]bool)
	for _, s := range slices.Backward(oldestFirst) {
		if !paths.IsWithin(s.Volume, name) || isSeen[s.Identity] {
			continue
		}
		isSeen[s.Identity] = true
		cluster, id, created := s.SplitIdentity()
		b := describeSnapshot(s, nil)
		b.Earlier, b.Other = true, apitype.OtherVolume{ID: restic.NameInCluster(cluster, id), Created: created.Time(), Rival: true}
		last = append(last, b)
	}
	slices.Reverse(last)
	return last
}
