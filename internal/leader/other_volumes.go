package leader

import (
	"slices"
	"strconv"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/tree"
)

// This file compares a volume with the other volumes of its name that have snapshots in its repository. Nobody tells a cluster
// that it is a rehearsal, so no snapshot says so. Only the order of the volumes in time can rule some of them out.

// OtherVolume is a volume that has snapshots under the name of the present volume.
type OtherVolume struct {
	// ID tells it from the others. For a volume of this cluster, it is the result of volumestatus.LocalVolumeID.
	ID string
	// Created is 0 if it is not known.
	Created tree.WallTime
	// IsLater is set if another cluster has got the volume while the present volume existed, as a rehearsal does.
	IsLater bool
	// IsRival is set if the data that counts may be in that volume, and not in the present one.
	IsRival bool
	// IsGivenUp is the result of fsm.View.IsGivenUp. Such a volume is no rival.
	IsGivenUp bool
}

// rivalryAge is how long a volume that has outlived the restore of its data remains a rival after its last backup.
const rivalryAge = 7 * 24 * time.Hour

// presentVolume is the volume that has a name now. Its ID is 0 if there is none.
type presentVolume struct {
	fsm.Volume
	cluster string
	// comesFrom reports whether the state of another cluster was restored in this one.
	comesFrom func(cluster string) bool
}

// FindOtherVolumes describes the volumes that have made the snapshots with a name, by their restic.Snapshot.Identity. It
// leaves out the present volume.
func (c *Coordinator) FindOtherVolumes(name string, snapshots []restic.Snapshot) (others map[string]OtherVolume) {
	c.cfg.Cluster.Machine().View(func(v fsm.View) {
		present := presentVolume{cluster: c.cfg.ClusterID, comesFrom: v.HasRestoredStateOf}
		present.Volume, _ = v.Volume(name)
		present.Name = name
		others = present.findOthers(snapshots, time.Now())
		for identity, other := range others {
			id, _ := strconv.ParseUint(other.ID, 10, 64) // 0 for a volume of another cluster
			if v.IsGivenUp(name, id) {
				other.IsGivenUp, other.IsRival = true, false
				others[identity] = other
			}
		}
	})
	return others
}

func (p presentVolume) findOthers(snapshots []restic.Snapshot, now time.Time) map[string]OtherVolume {
	byIdentity := make(map[string][]restic.Snapshot)
	for _, s := range snapshots {
		if s.Volume == p.Name && s.Identity != restic.VolumeIdentity(p.cluster, p.ID, p.Created) {
			byIdentity[s.Identity] = append(byIdentity[s.Identity], s)
		}
	}
	others := make(map[string]OtherVolume)
	for identity, own := range byIdentity {
		cluster, id, created := own[0].SplitIdentity()
		other := OtherVolume{ID: volumestatus.LocalVolumeID(id), Created: created}
		if cluster != p.cluster {
			// A restored state keeps the ID and the age of its volumes.
			isAncestor := id == p.ID && created == p.Created && p.comesFrom(cluster)
			other.ID, other.IsLater = restic.NameInCluster(cluster, id), p.ID != 0 && created >= p.Created && !isAncestor
			other.IsRival = !other.IsLater && p.mayBeRehearsalOf(own, now)
		}
		other.IsRival = other.IsRival || !other.IsLater && volumestatus.IsNew(p.Volume, now)
		others[identity] = other
	}
	return others
}

// mayBeRehearsalOf reports whether the volume was restored from the snapshots of another volume, which has gone on since.
func (p presentVolume) mayBeRehearsalOf(snapshots []restic.Snapshot, now time.Time) bool {
	isRestored := func(s restic.Snapshot) bool { return s.At == p.RestoredFrom }
	isRecent := func(s restic.Snapshot) bool {
		return s.At > tree.WallTime(p.Since) && now.Sub(s.At.Time()) < rivalryAge
	}
	return slices.ContainsFunc(snapshots, isRestored) && slices.ContainsFunc(snapshots, isRecent)
}
