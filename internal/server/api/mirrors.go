package api

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/mirror/status"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/wire/storereport"
	"github.com/selfware/selfware/tree"
)

// This file describes mirrored volumes, and promotes a copy that may lack writes.

type promoteInput struct {
	Written
	Name       string `path:"name" maxLength:"256" doc:"Name of the volume, with its slashes as %2F" example:"shop/pgdata"`
	Node       string `query:"node" required:"true" maxLength:"256" doc:"Name of the node whose copy is used from now on"`
	LoseWrites bool   `query:"lose_writes" doc:"Must be true: the writes that this copy lacks are lost"`
	Kept       bool   `query:"kept" doc:"Use the copy that the node has kept from before a promotion or a change of standby"`
}

// mirrorReport returns what a node has reported about its image of a volume. Only the leader has reports.
func (s *Server) mirrorReport(node string, volume fsm.Volume) (steps.Report, bool) {
	if volume.Mirror == nil {
		return steps.Report{}, false
	}
	return s.node.MirrorReport(node, volume.Mirror.ID)
}

// addMirror adds the mirror of a volume to its description, if it has one.
func (l volumeLister) addMirror(out *apitype.Volume, volume fsm.Volume) {
	m := status.Describe(l.v, volume)
	if m.State == tree.NotMirrored {
		return
	}
	home, isReported := l.mirrorReport(volume.Home, volume)
	out.Mirror = &apitype.VolumeMirror{State: m.State, Size: m.Size, Standby: m.Standby, Why: l.names.replaceIDs(m.Why)}
	out.Mirror.InSync, out.Mirror.TakesOver = m.IsInSync, m.TakesOver
	if volume.Mirror.HasImage() {
		out.Mirror.Copies = l.describeKeptCopies(volume)
	}
	if stored := volume.Mirror; stored != nil {
		out.Mirror.FailedOverFrom = stored.FailedOverFrom
		if size, _ := l.v.WantedMirrorSize(volume.Name); size == stored.FailedSize {
			out.Mirror.ConversionError = stored.Failure
		}
	}
	if m.State == tree.MirrorCatchingUp {
		out.Mirror.Percent = home.Percent
		out.Mirror.Why, _ = l.mirrorReport.WhyNoProgress(l.v, volume)
	}
	if home.Damage != "" && out.Status == apitype.VolumeReady {
		out.Status, out.Fault = apitype.VolumeFaulty, home.Damage
	}
	if home.IsComparing && m.State == tree.MirrorProtected {
		out.Mirror.Comparing, out.Mirror.Percent = true, home.Percent
	}
	if home.Fault == "" {
		out.Mirror.Conversion = home.Conversion
	} else if m.State == tree.MirrorConverting {
		out.Mirror.Why = home.Fault
	}
	if home.IsMounted {
		out.Bytes = home.Used
	}
	if volume.Mirror.HasImage() && !home.IsMounted && out.Status == apitype.VolumeFaulty && (isReported || !l.v.CanMirror(volume.Home)) { // the store sees only an empty folder
		out.Fault = cmp.Or(home.Fault, status.WhyUsersWait(l.v, volume), "it is not mounted yet")
	}
}

// describeKeptCopies returns nil if no node has kept an earlier copy of a volume, and both of its nodes could keep one.
func (l volumeLister) describeKeptCopies(volume fsm.Volume) *apitype.KeptCopies {
	out := apitype.KeptCopies{NoRoomOn: status.ListNodesWithoutRoom(l.v, volume)}
	for _, host := range l.v.MirrorHosts() {
		if r, _ := l.mirrorReport(host.Node, volume); r.IsKept || r.HasSetAside {
			out.KeptOn = append(out.KeptOn, l.names.nameOf(host.Node))
		}
	}
	if len(out.KeptOn)+len(out.NoRoomOn) == 0 {
		return nil
	}
	return &out
}

// adviseOnMirrors returns the advice for each volume that has an image, by its name.
func (s *Server) adviseOnMirrors(v fsm.View) map[string]storereport.Advice {
	all := make(map[string]storereport.Advice)
	for _, volume := range v.Volumes() {
		if volume.Mirror.HasImage() {
			all[volume.Name] = status.Reports(s.mirrorReport).Advise(v, volume)
		}
	}
	return all
}

// describeImagesOn says which images stay on the machine of a node that is about to leave, or returns "".
func (s *Server) describeImagesOn(v fsm.View, nodeName string) string {
	node, err := v.Node(nodeName)
	if err != nil {
		return ""
	}
	var images []string
	add := func(volume, folder string, id uint64) {
		images = append(images, fmt.Sprintf("%s (%s/%d)", volume, folder, id))
	}
	for _, volume := range v.Volumes() {
		if m := volume.Mirror; m.HasImage() && (volume.Home == node.ID || m.Standby == node.ID) {
			add(volume.Name, "mirrors", m.ID)
		}
	}
	for _, r := range s.node.MirrorImages(node.ID) {
		add(r.Volume, "mirrors", r.ID)
		if r.HasSetAside {
			add(r.Volume, "mirrors/kept", r.ID)
		}
	}
	if len(images) == 0 {
		return ""
	}
	slices.Sort(images)
	return "these images of mirrored volumes stay in its store, unencrypted, until you delete them: " + textutil.AndList(slices.Compact(images))
}

// listMirrorsOf describes the volumes of a worker that are mirrored, or should be.
func (l volumeLister) listMirrorsOf(path string) (all []apitype.Volume) {
	for _, name := range l.v.VolumesByPath()[path] {
		if volume := l.volumes().Find(name); volume.Exists() && status.Describe(l.v, volume.Volume).State != tree.NotMirrored {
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
		notes = append(notes, nameVolumes(filled)+" will be mirrored, and the children stop for the last pass of the copy")
	}
	if len(emptied) > 0 {
		notes = append(notes, nameVolumes(emptied)+" will no longer be mirrored, and the children stop for the last pass of the copy")
	}
	if len(lowered) > 0 {
		notes = append(notes, "warning: the size in mirror is ignored for "+nameVolumes(lowered)+", because a mirror never shrinks")
	}
	return notes
}

func (s *Server) promoteVolume(ctx context.Context, in *promoteInput) (*answer[apitype.Done], error) {
	if !in.LoseWrites {
		return nil, badRequest("the copy on %s may lack confirmed writes; set lose_writes to use it anyway", in.Node)
	}
	change := record.Change{Op: record.Force, Volume: in.Name, Node: in.Node}
	var err error
	s.cluster.Machine().View(func(v fsm.View) {
		volume, _ := v.Volume(in.Name)
		if node, unknown := v.Node(in.Node); unknown == nil && volume.Mirror.HasImage() { // otherwise the state machine refuses
			change.Copy, err = status.Reports(s.mirrorReport).ChooseCopy(v, volume, node, in.Kept)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", tree.ErrRefused, err)
	}
	which := "copy"
	if in.Kept || change.Copy == record.SetAside {
		which = "kept copy"
	}
	return s.submitAndDescribe(ctx, in.Written, fsm.Command{Type: fsm.TypeMirror, Mirror: &change}, func(fsm.Result) string {
		return "Promoted the " + which + " of " + in.Name + " on " + in.Node + "; it is now the current copy"
	})
}

// writeMirrorMetrics writes the series of each volume that has a mirror, or should have one.
func writeMirrorMetrics(w *metrics.Writer, v fsm.View) {
	for _, volume := range v.Volumes() {
		switch status.Describe(v, volume).State {
		case tree.NotMirrored:
		case tree.MirrorProtected:
			w.Put(metrics.VolumeProtected, 1, tree.TreeName(volume.Name), volume.Name)
		default:
			w.Put(metrics.VolumeProtected, 0, tree.TreeName(volume.Name), volume.Name)
		}
	}
}
