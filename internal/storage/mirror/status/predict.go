package status

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/tree"
)

// PredictChanges returns what the nodes of mirrored volumes would propose now, if their disks never failed and every copy
// took no time. canPropose reports whether a node runs and reaches the leader.
func PredictChanges(v fsm.View, canPropose func(nodeID string) bool) (cmds []fsm.Command) {
	for _, volume := range v.Volumes() {
		m := volume.Mirror
		if m == nil || m.InDoubt {
			continue
		}
		c := record.Change{Volume: volume.Name, Node: volume.Home, ID: m.ID, Epoch: m.Epoch, Version: m.Version}
		move, _ := v.TransferOf(volume.Name)
		required := decide.RequiredStandby(v, volume)
		hasStandby := v.CanMirror(m.Standby) && canPropose(m.Standby) && (required == "" || required == m.Standby)
		switch {
		case v.IsFailoverDue(volume) && canPropose(m.Standby) && !m.Offered:
			c.Op, c.Node = record.Offer, m.Standby
		case !canPropose(volume.Home) || !v.CanMirror(volume.Home) || v.IsFailoverDue(volume):
		case m.Early == record.EarlyCopyRunning:
			c.Op, c.Number = record.EndEarlyCopy, m.GenerationBeingBuilt()
		case m.IsConverting():
			c.Op, c.Number = record.Converted, max(m.ID, m.Next)
		case m.HasImage() && !m.IsMounted:
			c.Op = record.Mounted
		case v.DueMirrorSize(volume) > 0:
			c.Op, c.Number = record.Grow, uint64(v.DueMirrorSize(volume))
		case m.Sync != record.Behind && !hasStandby:
			c.Op = record.Drop
		case m.Sync != record.InSync && hasStandby:
			c.Op = record.Add
		case m.IsProtected() && move.Phase == tree.TransferFinal && !volume.IsReleasedFor(move) && m.Standby == move.To:
			c.Op, c.Number = record.Release, move.Generation
		}
		if c.Op != "" {
			cmds = append(cmds, fsm.Command{Type: fsm.TypeMirror, Mirror: &c})
		}
	}
	return cmds
}

// WaitsForMirrors reports whether a transfer cannot end its phase yet, because of its mirrored volumes.
func WaitsForMirrors(v fsm.View, t fsm.Transfer) bool {
	return t.Kind == fsm.TransferMove && slices.ContainsFunc(t.Volumes, func(name string) bool {
		volume, _ := v.Volume(name)
		if t.Phase == tree.TransferFinal {
			return !volume.IsReleasedFor(t)
		}
		return volume.Mirror.HasImage() && (!volume.Mirror.IsProtected() || volume.Mirror.Standby != t.To)
	})
}
