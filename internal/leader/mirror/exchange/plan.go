package exchange

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/tree"
)

// planFor returns the plan of a node that has reported these images.
func (e *Exchange) planFor(v fsm.View, node string, reports []steps.Report) steps.Plan {
	var p steps.Plan
	p.Self, _ = v.MirrorHost(node)
	for _, volume := range v.VolumeRecords() {
		m := volume.Mirror
		if (m.HasImage() || m.IsConverting() || m.HasEarlyCopy()) && (volume.Home == node || m.Standby == node) {
			p.Tasks = append(p.Tasks, e.taskFor(v, node, *volume))
		}
	}
	for _, r := range reports {
		if !slices.ContainsFunc(p.Tasks, func(t steps.Task) bool { return t.ID == r.ID }) {
			p.Leftovers = append(p.Leftovers, e.describeLeftover(v, node, r))
		}
	}
	p.Digest = fmt.Sprintf("%.16x", sha256.Sum256(fmt.Append(nil, p)))
	p.Generation, p.Index = v.Generation(), v.Index()
	return p
}

func (e *Exchange) taskFor(v fsm.View, node string, volume fsm.Volume) steps.Task {
	t := steps.Task{
		Mirror: *volume.Mirror, Volume: volume.Name, VolumeID: volume.ID, Generation: volume.Generation,
		IsHome: volume.Home == node, IsFailoverDue: v.IsFailoverDue(volume),
	}
	if !t.IsHome {
		t.DelaysComparison = !e.takeComparisonTurn(t.ID, volume.Home, node)
		t.Peer, _ = v.MirrorHost(volume.Home)
		return t
	}
	if v.CanMirror(t.Standby) {
		t.Peer, _ = v.MirrorHost(t.Standby)
	}
	required := decide.RequiredStandby(v, volume)
	t.ReplacesStandby = required != "" && required != t.Standby || e.mustReplaceStandby(v, volume)
	t.GrowTo, t.FullNode = e.planGrowth(v, volume)
	t.DelaysGrowth = e.isStandbyExtending(volume)
	if t.IsConverting() {
		t.Mark = volume.Mark
	}
	if move, found := v.TransferOf(volume.Name); found && move.Kind == fsm.TransferMove && move.Phase == tree.TransferFinal {
		t.Move = move.Generation
	}
	return t
}

// describeLeftover decides about an image of a mirror in which the node has no part. The image stays as long as it may
// be the best copy that is left.
func (e *Exchange) describeLeftover(v fsm.View, node string, r steps.Report) steps.Leftover {
	l := steps.Leftover{ID: r.ID, IsErased: v.IsBeingErased(r.Volume, r.VolumeID, node)}
	l.IsUnneeded = l.IsErased || slices.ContainsFunc(v.RemovedVolumes(), func(old fsm.RemovedVolume) bool { return old.Name == r.Volume && old.ID == r.VolumeID })
	volume, exists := v.Volume(r.Volume)
	l.IsSuperseded = l.IsUnneeded || volume.ID == r.VolumeID && volume.Generation > r.ID
	if last, found := e.releases.FindRelease(r.Volume, r.ID); found && l.IsSuperseded && last.Mirror.HasImage() {
		mayHaveLostWrites := last.Home != node && (last.Mirror.InDoubt || r.Pair < last.Mirror.ForcedPair)
		l.IsReleased = !mayHaveLostWrites
	}
	if !exists || volume.ID != r.VolumeID {
		return l
	}
	if volume.Home == node && !volume.Mirror.HasImage() {
		l.Generation = volume.Generation
	}
	home := v.Roster().Node(volume.Home)
	l.IsReplaced = volume.Mirror.IsProtected() && volume.Mirror.ID == r.ID && v.CanMirror(volume.Mirror.Standby)
	l.IsOutdated = (l.IsReplaced || volume.Generation > r.ID) && home != nil && home.State == fsm.NodeAlive
	return l
}
