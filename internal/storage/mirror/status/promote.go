package status

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// This file decides which copies an operator can promote. The command and the list of problems both use it, so a promotion
// that is offered is also accepted.

// Reports returns what a node has recently reported about its image of a volume. Only the leader has reports.
type Reports func(node string, volume fsm.Volume) (steps.Report, bool)

// ChooseCopy returns the copy on a node that a promotion of a volume with an image would use, or why it is refused. If
// wantsKept is set, it chooses only a copy that the node has kept from before a promotion or a change of standby.
func (reports Reports) ChooseCopy(v fsm.View, volume fsm.Volume, node *fsm.Node, wantsKept bool) (record.Copy, error) {
	if fault := describeNodeFault(v, node.ID); fault != "" {
		return "", fmt.Errorf("%s %s; see selfware-node status", node.Name, fault)
	}
	if err := reports.checkNotInUse(v, volume, node, wantsKept); err != nil {
		return "", err
	}
	hasRole := node.ID == volume.Home || node.ID == volume.Mirror.Standby
	inPlace, setAside := reports.checkCopies(v, volume, node, record.InPlace), reports.checkCopies(v, volume, node, record.SetAside)
	switch {
	case setAside == nil && (wantsKept || inPlace != nil && !reports.isAttaching(v, volume, node)):
		return record.SetAside, nil
	case wantsKept && hasRole:
		return "", setAside
	}
	return record.InPlace, inPlace
}

// isAttaching reports whether a home or a standby has not attached all its images yet, which may be newer than those set aside.
func (reports Reports) isAttaching(v fsm.View, volume fsm.Volume, node *fsm.Node) bool {
	return slices.ContainsFunc(v.VolumesMovingWith(volume.Name), func(other fsm.Volume) bool {
		r, _ := reports(node.ID, other)
		return r.Disk == steps.Diskless && (node.ID == other.Home || node.ID == other.Mirror.Standby)
	})
}

// checkNotInUse refuses a promotion that would lose the writes of a working home. A kept copy may replace them while the
// volume's children are stopped.
func (reports Reports) checkNotInUse(v fsm.View, volume fsm.Volume, node *fsm.Node, wantsKept bool) error {
	home, _ := reports(volume.Home, volume)
	if !home.IsMounted || volume.Mirror.InDoubt || describeNodeFault(v, volume.Home) != "" {
		return nil
	}
	if !wantsKept {
		advice := "move its child instead"
		if own, _ := reports(node.ID, volume); own.IsKept || own.HasSetAside {
			advice += ", or add --kept to go back to the copy that " + node.Name + " has kept"
		}
		return fmt.Errorf("%s is in use on %s, which has all its writes; %s", volume.Name, volume.HomeName, advice)
	}
	for _, other := range v.VolumesMovingWith(volume.Name) {
		for _, path := range v.VolumeUsers(other.Name) {
			if v.Where()[path] != "" {
				return fmt.Errorf("%s is in use on %s; stop %s first", other.Name, other.HomeName, path)
			}
		}
	}
	return nil
}

// checkCopies returns an error unless a node has this copy of a volume, and of all volumes that move with it.
func (reports Reports) checkCopies(v fsm.View, volume fsm.Volume, node *fsm.Node, which record.Copy) error {
	for _, other := range v.VolumesMovingWith(volume.Name) {
		switch r, _ := reports(node.ID, other); {
		case !other.Mirror.HasImage():
			return fmt.Errorf("the volume %s is not mirrored, so it has no other copy", other.Name)
		case r.HasCompleteCopy(other.Mirror, node.ID, which):
		case which == record.SetAside:
			return fmt.Errorf("%s has kept no earlier copy of %s; see selfware-node volumes", node.Name, other.Name)
		case node.ID != other.Home && node.ID != other.Mirror.Standby:
			return fmt.Errorf("%s has no complete copy of %s; find its nodes with: selfware-node volumes", node.Name, other.Name)
		case r.Disk == steps.Diskless:
			return fmt.Errorf("%s has not reported a copy of %s; try again in a few seconds, and see selfware-node status", node.Name, other.Name)
		default:
			const format = "the copy of %s on %s is incomplete, because it was catching up; bring back the other node, or restore a backup"
			return fmt.Errorf(format, other.Name, node.Name)
		}
	}
	return nil
}

// listPromotions returns the names of the nodes whose promotion would be accepted, and would end a wait of the volume. Those in kept
// have a copy that was replaced earlier.
func (reports Reports) listPromotions(v fsm.View, volume fsm.Volume) (recent, kept []string) {
	m := volume.Mirror
	for _, host := range v.MirrorHosts() {
		_, hasImage := reports(host.Node, volume)
		node := v.Roster().Node(host.Node)
		if !hasImage || node == nil {
			continue
		}
		which, err := reports.ChooseCopy(v, volume, node, false)
		isChosenAlready := node.ID == volume.Home && m.Sync == record.Behind && !m.InDoubt && which != record.SetAside
		switch {
		case err != nil || isChosenAlready || Describe(v, volume).TakesOver:
		case m.InDoubt && which != record.SetAside: // the record may have the wrong nodes
			recent = append(recent, node.Name)
		case which == record.SetAside || node.ID != volume.Home && node.ID != m.Standby:
			kept = append(kept, node.Name)
		default:
			recent = append(recent, node.Name)
		}
	}
	return recent, kept
}

// ListNodesWithoutRoom returns the names of the home and the standby, if they could not set their copies aside after a promotion.
func ListNodesWithoutRoom(v fsm.View, volume fsm.Volume) (names []string) {
	for _, id := range []string{volume.Home, volume.Mirror.Standby} {
		host, _ := v.MirrorHost(id)
		if node := v.Roster().Node(id); isMember(node) && host.NoRoomFor > 0 && volume.Mirror.Size >= host.NoRoomFor {
			names = append(names, node.Name)
		}
	}
	return names
}
