package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/tree"
)

// This file has the leader's decisions about mirrored volumes: when to convert them, and which node is their
// standby. Everything that depends on a disk, including a failover, is proposed by the two nodes.

// standbyPatience is how long a standby may be lost before another node replaces it. A node that has refused to be the
// standby is not asked again for as long.
const standbyPatience = 5 * time.Minute

// mirrorCommands returns the commands about mirrors that are due. It looks for new standbys only if periodic is set.
func mirrorCommands(v fsm.View, now time.Duration, periodic bool) (cmds []fsm.Command) {
	wanted := make(map[string]bool)
	for _, path := range v.MirrorUsers() {
		t := v.Tree(tree.TreeName(path))
		if p := t.Program(path); p != nil && p.Mirror > 0 || t.WaitsForEarlyCopy(path) {
			for _, name := range v.VolumesByPath()[path] {
				wanted[name] = true
			}
		}
	}
	for _, volume := range v.VolumeRecords() {
		if volume.Mirror == nil && !wanted[volume.Name] {
			continue
		}
		due := conversionCommands(v, *volume)
		if len(due) == 0 && volume.Mirror.HasImage() {
			due = standbyCommands(v, now, *volume, periodic)
		}
		cmds = append(cmds, due...)
	}
	return cmds[:min(len(cmds), maxVolumeCommands)]
}

func mirrorCommand(op record.Op, volume, node string) []fsm.Command {
	return []fsm.Command{{Type: fsm.TypeMirror, Mirror: &record.Change{Op: op, Volume: volume, Node: node}}}
}

// conversionCommands begins, cancels or makes way for the conversion of a volume.
func conversionCommands(v fsm.View, volume fsm.Volume) []fsm.Command {
	if op := v.NextStepToConversion(volume); op != "" {
		return mirrorCommand(op, volume.Name, "")
	}
	m := volume.Mirror
	switch size, isAgreed := v.WantedMirrorSize(volume.Name); {
	case m == nil:
	case m.IsConverting() && (!isAgreed || (size > 0) == m.HasImage()):
		return mirrorCommand(record.Cancel, volume.Name, "")
	case m.IsConverting():
		return stopUsersForConversion(v, volume.Name)
	case m.Failure != "" && (size != m.FailedSize || areUsersStopped(v, volume.Name)):
		return mirrorCommand(record.Cancel, volume.Name, "")
	}
	return nil
}

// stopUsersForConversion stops the workers that still run on a volume. The home waits for the runs of jobs.
func stopUsersForConversion(v fsm.View, name string) (cmds []fsm.Command) {
	for _, path := range v.VolumeUsers(name) {
		if worker, found := v.Tree(tree.TreeName(path)).Find(path); found && worker.Spawned() {
			cmds = append(cmds, evictIfPossible(v, path, fsm.Evict{Why: "its volume " + name + " is being converted"})...)
		}
	}
	return cmds
}

// areUsersStopped reports whether an operator has stopped all workers that use a volume. Jobs do not count.
func areUsersStopped(v fsm.View, name string) (areStopped bool) {
	for _, path := range v.VolumeUsers(name) {
		switch worker, found := v.Tree(tree.TreeName(path)).Find(path); {
		case found && worker.Phase() == tree.PhaseStopped:
			areStopped = true
		case !isIdleJob(v, path):
			return false
		}
	}
	return areStopped
}

// standbyCommands gives a mirror another standby if it needs one. The present standby must have been dropped first.
func standbyCommands(v fsm.View, now time.Duration, volume fsm.Volume, periodic bool) []fsm.Command {
	m, home := volume.Mirror, v.Roster().Node(volume.Home)
	if m.Sync != record.Behind || m.InDoubt || home == nil || home.State != fsm.NodeAlive {
		return nil
	}
	if m.Forced || !v.CanMirror(volume.Home) { // a new standby might give up the only copy that can be used
		return nil
	}
	next := RequiredStandby(v, volume)
	if next == "" && periodic && !isStandbyExpected(v, m, now) {
		next = cmp.Or(standbyOfOtherVolume(v, now, volume), ChooseStandby(v, now, volume).Node)
	}
	if next == "" || next == m.Standby || next == volume.Home {
		return nil
	}
	return mirrorCommand(record.Assign, volume.Name, next)
}

// standbyOfOtherVolume returns a node that protects a volume that moves with this one, or "". A new volume joins that node.
func standbyOfOtherVolume(v fsm.View, now time.Duration, volume fsm.Volume) string {
	for _, other := range v.VolumesMovingWith(volume.Name) {
		if !other.Mirror.IsProtected() {
			continue
		}
		if standby := other.Mirror.Standby; v.CanMirror(standby) && !hasRefused(volume.Mirror, standby, now) && mayHoldVolume(v, other.Name, standby) {
			return standby
		}
	}
	return ""
}

// isStandbyExpected reports whether a standby can keep its copy, or may soon be able to.
func isStandbyExpected(v fsm.View, m *record.Mirror, now time.Duration) bool {
	n := v.Roster().Node(m.Standby)
	if n == nil || n.Succeeded || n.State == fsm.NodeGone {
		return false
	}
	if n.State == fsm.NodeAlive && n.Paused == nil {
		return v.CanMirror(n.ID) || now < m.Since+standbyPatience
	}
	return n.Paused != nil || now < n.Since+standbyPatience
}

// RequiredStandby returns the node that must be the standby of a volume, or "" if any node will do. That is the target of
// its move, or else the first standby of the volumes that move with it that has refused none of them. A standby that is
// untrusted is replaced as soon as another node fits.
func RequiredStandby(v fsm.View, volume fsm.Volume) string {
	if t, found := v.TransferOf(volume.Name); found && t.Kind == fsm.TransferMove && t.Phase != tree.TransferChoosing {
		return t.To
	}
	all := slices.DeleteFunc(v.VolumesMovingWith(volume.Name), func(other fsm.Volume) bool {
		return !other.Mirror.HasImage() || other.Home != volume.Home
	})
	for _, other := range all {
		switch standby := other.Mirror.Standby; {
		case slices.ContainsFunc(all, func(one fsm.Volume) bool { return hasRefused(one.Mirror, standby, v.Clock()) }):
		case !mayHoldVolume(v, other.Name, standby):
		case other.Name == volume.Name:
			return ""
		default:
			return standby
		}
	}
	if volume.Mirror.HasImage() && !mayHoldVolume(v, volume.Name, volume.Mirror.Standby) {
		return ChooseStandby(v, v.Clock(), volume).Node
	}
	return ""
}

func hasRefused(m *record.Mirror, node string, now time.Duration) bool {
	return slices.ContainsFunc(m.Refusals, func(r record.Refusal) bool { return r.Node == node && now < r.At+standbyPatience })
}

// ChooseStandby chooses another node that fits the users of a mirrored volume, or says why there is none. It prefers the
// nodes that have never refused.
func ChooseStandby(v fsm.View, now time.Duration, volume fsm.Volume) placement.Result {
	in := placementInput(v, now)
	for i := range in.Nodes {
		n := &in.Nodes[i]
		for _, r := range volume.Mirror.Refusals {
			if r.Node == n.ID && now < r.At+standbyPatience {
				n.Eligible, n.Why = false, r.Why
			}
		}
		if n.ID == volume.Home {
			n.Eligible, n.Why = false, "has the first copy"
		}
		if n.ID == volume.Mirror.Standby && n.Eligible {
			n.Eligible, n.Why = false, "is the standby now"
		}
	}
	request := requestOnTarget(v, fsm.Transfer{From: volume.Home, Volumes: []string{volume.Name}})
	for _, r := range volume.Mirror.Refusals {
		request.Avoid = append(request.Avoid, r.Node)
	}
	return placement.Place(request, in)
}

// HoldsUpFailover reports whether a node with a faulty disk still has a worker whose volume has got another home. A process
// that waits for a disk cannot exit. So the leader lets the node's lease expire, which kills the process and ends its run.
func HoldsUpFailover(v fsm.View, node string) bool {
	if host, _ := v.MirrorHost(node); host.Fault == "" {
		return false
	}
	return slices.ContainsFunc(v.VolumeRecords(), func(volume *fsm.Volume) bool {
		return volume.Mirror.HasImage() && volume.Home != node && slices.ContainsFunc(v.VolumeUsers(volume.Name), func(path string) bool {
			worker, found := v.Tree(tree.TreeName(path)).Find(path)
			return found && v.Where()[path] == node && worker.Exclusive() && worker.Phase() != tree.PhasePending
		})
	})
}

// preferStandby makes the standby the target of a mirrored volume's move, if no target is named and the standby fits.
func preferStandby(v fsm.View, t fsm.Transfer, r tree.Request, in placement.Input) tree.Request {
	volume, _ := v.Volume(t.Volumes[0])
	if t.To != "" || !volume.Mirror.HasImage() || volume.Mirror.Standby == "" {
		return r
	}
	onStandby := r
	onStandby.Only = volume.Mirror.Standby
	if placement.Place(onStandby, in).Node == "" {
		return r
	}
	return onStandby
}

// hasMirrorImage reports whether one of the volumes is in an image, so that only a node that can mirror can take it.
func hasMirrorImage(v fsm.View, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		volume, _ := v.Volume(name)
		return volume.Mirror.HasImage()
	})
}
