package api

import (
	"cmp"
	"context"
	"fmt"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/mirror/record"
	"github.com/selfware/selfware/internal/mirror/status"
	"github.com/selfware/selfware/internal/mirror/steps"
	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/tree"
)

// This file describes mirrored volumes, and promotes a copy that may lack writes.

type promoteInput struct {
	Written
	Name       string `path:"name" maxLength:"256" doc:"Name of the volume, with its slashes as %2F" example:"shop/pgdata"`
	Node       string `query:"node" required:"true" maxLength:"256" doc:"Name of the node whose copy is used from now on"`
	LoseWrites bool   `query:"lose_writes" doc:"Must be true: the writes that this copy lacks are lost"`
}

// mirrorReport returns what a node has reported about its image of a volume. Only the leader has reports.
func (s *Server) mirrorReport(node string, volume fsm.Volume) (steps.Report, bool) {
	if s.cfg.MirrorReport == nil || volume.Mirror == nil {
		return steps.Report{}, false
	}
	return s.cfg.MirrorReport(node, volume.Mirror.ID)
}

// addMirror adds the mirror of a volume to its description, if it has one.
func (l volumeLister) addMirror(out *Volume, volume fsm.Volume) {
	m := status.Describe(l.v, volume)
	if m.State == status.NotMirrored {
		return
	}
	home, isReported := l.mirrorReport(volume.Home, volume)
	out.Mirror = &apitype.VolumeMirror{State: string(m.State), Size: m.Size, Standby: m.Standby, Why: l.names.replaceIDs(m.Why)}
	if stored := volume.Mirror; stored != nil {
		out.Mirror.FailedOverFrom = stored.FailedOverFrom
		if size, _ := l.v.WantedMirrorSize(volume.Name); size == stored.FailedSize {
			out.Mirror.ConversionError = stored.Failure
		}
	}
	if m.State == status.CatchingUp {
		standby, _ := l.mirrorReport(volume.Mirror.Standby, volume)
		out.Mirror.Percent, out.Mirror.Why = home.Percent, standby.Fault
		if isReported && !home.IsConnected {
			peer, _ := l.v.MirrorHost(volume.Mirror.Standby)
			out.Mirror.Why = cmp.Or(standby.Fault, "the two nodes are not connected; if that lasts, check that no firewall blocks UDP to "+
				peer.Endpoint+", or the interface swmirror")
		}
	}
	if home.IsMounted {
		out.Bytes = home.Used
	}
	if volume.Mirror.HasImage() && !home.IsMounted && out.Status == "faulty" && isReported { // the store sees only an empty folder
		out.Fault = cmp.Or(home.Fault, status.WhyUsersWait(l.v, volume), "it is not mounted yet")
	}
}

// listMirrorsOf describes the volumes of a worker that are mirrored, or should be.
func (l volumeLister) listMirrorsOf(path string) (all []Volume) {
	for _, name := range l.v.VolumesByPath()[path] {
		if volume := l.volumes().Find(name); volume.Exists() && status.Describe(l.v, volume.Volume).State != status.NotMirrored {
			all = append(all, l.describeInFull(volume))
		}
	}
	return all
}

// mirrorNotes says what a tree file does to existing volumes through the key mirror, unless they just grow.
func mirrorNotes(v fsm.View, next wantedVolumes) (notes []string) {
	var filled, emptied, lowered []string
	for _, name := range next.names {
		volume, exists := v.Volume(name)
		switch size, hasImage := next.mirrorSizes[declaredName(name)], volume.Mirror.HasImage(); {
		case exists && size > 0 && !hasImage:
			filled = append(filled, name)
		case size == 0 && hasImage:
			emptied = append(emptied, name)
		case hasImage && size < volume.Mirror.Size:
			lowered = append(lowered, name)
		}
	}
	if len(filled) > 0 {
		notes = append(notes, nameVolumes(filled)+" will be mirrored, and the children stop while the data is copied")
	}
	if len(emptied) > 0 {
		notes = append(notes, "warning: "+nameVolumes(emptied)+" will no longer be mirrored, and the children stop while the data is copied")
	}
	if len(lowered) > 0 {
		notes = append(notes, "warning: the size in mirror is ignored for "+nameVolumes(lowered)+", because a mirror never shrinks")
	}
	return notes
}

func (s *Server) promoteVolume(ctx context.Context, in *promoteInput) (*answer[Done], error) {
	if !in.LoseWrites {
		return nil, badRequest("the copy on %s may lack confirmed writes; set lose_writes to use it anyway", in.Node)
	}
	var err error
	s.cfg.Cluster.Machine().View(func(v fsm.View) { err = s.checkPromotion(v, in.Name, in.Node) })
	if err != nil {
		return nil, err
	}
	cmd := fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Force, Volume: in.Name, Node: in.Node}}
	return s.submitAndDescribe(ctx, in.Written, cmd, func(fsm.Result) string {
		return "Promoted the copy of " + in.Name + " on " + in.Node + "; it is now the current copy"
	})
}

// checkPromotion refuses a promotion that would lose writes without need, or would use a copy that is only partly
// updated. The state machine has the other checks.
func (s *Server) checkPromotion(v fsm.View, name, nodeName string) error {
	node, err := v.Node(nodeName)
	if err != nil {
		return nil
	}
	for _, volume := range v.VolumesMovingWith(name) {
		m := volume.Mirror
		if !m.HasImage() || node.State != fsm.NodeAlive || node.ID != volume.Home && node.ID != m.Standby {
			continue
		}
		home, _ := s.mirrorReport(volume.Home, volume)
		own, _ := s.mirrorReport(node.ID, volume)
		isHomeRunning := v.Roster().Node(volume.Home) != nil && v.Roster().Node(volume.Home).State == fsm.NodeAlive
		switch {
		case volume.Name == name && isHomeRunning && home.IsMounted && !m.InDoubt:
			return fmt.Errorf("%w: %s is in use on %s, which has all its writes; move its child instead", tree.ErrRefused, name, volume.HomeName)
		case own.Disk == steps.Diskless:
			return fmt.Errorf("%w: %s has not reported a copy of %s; try again in a few seconds, and see selfware-node status", tree.ErrRefused, node.Name, volume.Name)
		case own.Disk == steps.Inconsistent:
			return fmt.Errorf("%w: the copy of %s on %s is incomplete, because it was catching up; bring back the other node, or restore a backup",
				tree.ErrRefused, volume.Name, node.Name)
		}
	}
	return nil
}

// writeMirrorMetrics writes the series of each volume that has a mirror, or should have one.
func writeMirrorMetrics(w *metrics.Writer, v fsm.View) {
	for _, volume := range v.Volumes() {
		switch status.Describe(v, volume).State {
		case status.NotMirrored:
		case status.Protected:
			w.Put(metrics.VolumeProtected, 1, tree.TreeName(volume.Name), volume.Name)
		default:
			w.Put(metrics.VolumeProtected, 0, tree.TreeName(volume.Name), volume.Name)
		}
	}
}
