package fsm

import (
	"slices"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file applies the changes of mirrored volumes (P29). Package record has the rules for one volume. The rules here
// involve the volume's home, its transfers, and the volumes that must stay on the same node.

// maxMirrorRefusals is how many nodes a mirror remembers that could not be its standby.
const maxMirrorRefusals = 8

func (s *state) changeMirror(c *record.Change, by string) Result {
	volume, exists := s.volumes.find(c.Volume)
	changed := false
	switch {
	case c.Op == record.Register:
		changed = c.Host != nil && s.registerMirrorHost(*c.Host)
	case !exists && c.Op == record.Force:
		return Result{Err: unknownVolumeError(c.Volume)}
	case !exists:
	case c.Op == record.Force:
		return s.forceCopy(volume, *c, by)
	case c.Op == record.BeginEarlyCopy, c.Op == record.ReleaseUsers:
		return s.prepareConversion(volume, c.Op)
	case c.Op == record.Convert:
		changed = s.beginConversion(volume)
	case volume.Mirror == nil && c.Op == record.Mounted && c.Node == volume.Home:
		s.wakeStores() // after a conversion to a plain folder
		changed = true
	case volume.Mirror == nil:
	case c.Op.IsFromHome(), c.Op.IsFromStandby():
		return s.applyMirrorReport(volume, *c)
	default:
		changed = s.applyMirrorDecision(volume, *c)
	}
	if !changed {
		return Result{Err: tree.ErrStale}
	}
	return Result{}
}

// putMirror stores a volume with a new record of its mirror, and reports if the volume has gained or lost its protection.
func (s *state) putMirror(volume Volume, next record.Mirror) {
	if was := volume.Mirror.IsProtected(); was != next.IsProtected() {
		next.Since = s.clock
		if was {
			s.appendVolumeRecord("mirror.unprotected", []string{volume.Name}, plainText(volume.HomeName))
		} else {
			s.appendVolumeRecord("mirror.protected", []string{volume.Name}, plainText(volume.HomeName), plainText(s.nodeName(next.Standby)))
		}
	}
	volume.Mirror = &next
	s.volumes.put(volume)
}

// applyMirrorDecision applies a change that the leader has proposed, and reports whether it was still due.
func (s *state) applyMirrorDecision(volume Volume, c record.Change) bool {
	m := *volume.Mirror
	switch {
	case c.Op == record.Cancel && (m.IsConverting() || m.HasEarlyCopy() || m.Failure != ""):
		s.cancelConversion(volume)
	case c.Op == record.Assign && m.HasImage() && c.Node != volume.Home && c.Node != m.Standby:
		next, ok := m.WithStandby(c.Node)
		if ok {
			s.putMirror(volume, next)
		}
		return ok
	default:
		return false
	}
	return true
}

// applyMirrorReport applies a change that the home or the standby has proposed.
func (s *state) applyMirrorReport(volume Volume, c record.Change) Result {
	next, ok := volume.Mirror.Apply(volume.Home, c)
	c.Why = message.Clip(c.Why, tree.MaxWhy)
	if ok && (c.Op == record.Converted || c.Op == record.Mounted) {
		s.extendDeadlinesIfConverting(tree.TreeName(volume.Name))
	}
	if ok && c.Op == record.Converted {
		return s.endConversion(volume, c)
	}
	if !ok || !next.HasImage() && c.Op != record.EndEarlyCopy || c.Op == record.Offer && !(View{s: s}).IsFailoverDue(volume) {
		return Result{Err: tree.ErrStale}
	}
	if c.Op == record.Grow && int64(c.Number) != (View{s: s}).DueMirrorSize(volume) {
		return Result{Err: tree.ErrStale}
	}
	if c.Op == record.Refuse {
		all := append(slices.Clip(next.Refusals), record.Refusal{Node: c.Node, Why: c.Why, At: s.clock})
		next.Refusals = all[max(0, len(all)-maxMirrorRefusals):]
	}
	s.putMirror(volume, next)
	switch t, _ := s.volumes.transferOf(volume.Name); {
	case c.Op == record.Offer:
		return Result{Decisions: s.failOverIfOffered(volume.Name)}
	case c.Op == record.Refuse && t.Kind == TransferMove && t.To == c.Node:
		return Result{Decisions: s.abortTransfer(t, s.nodeName(c.Node)+": "+c.Why)}
	case c.Op == record.Mounted:
		s.wakeStores()
	}
	return Result{}
}

// VolumesMovingWith returns the existing volumes that must be on the same node as a volume, including that volume.
func (v View) VolumesMovingWith(name string) (volumes []Volume) {
	names := []string{name}
	if g := v.s.volumeGroups[name]; g != nil {
		names = slices.Clone(g.Volumes)
	}
	for _, path := range v.s.usersOfVolumes([]string{name}) {
		names = append(names, v.s.volumesByPath[path]...)
	}
	slices.Sort(names)
	for _, other := range slices.Compact(names) {
		if volume, exists := v.s.volumes.find(other); exists {
			volumes = append(volumes, volume)
		}
	}
	return volumes
}

// IsFailoverDue reports whether the standby of a volume should take over. That is so if it has all volumes that move
// together, and their home has lost its lease or has yielded one of them, or cannot keep mirrors any more.
func (v View) IsFailoverDue(volume Volume) bool {
	if !volume.Mirror.IsProtected() {
		return false
	}
	home, standby := v.s.nodes[volume.Home], v.s.nodes[volume.Mirror.Standby]
	if standby == nil || !standby.Eligible() && !standby.IsOnlyDraining() || v.isFaultyMirrorHost(standby.ID) {
		return false
	}
	isDue := home == nil || home.Fenced && home.Paused == nil || v.isFaultyMirrorHost(volume.Home)
	for _, other := range v.VolumesMovingWith(volume.Name) {
		if !other.Mirror.IsProtected() || other.Home != volume.Home || other.Mirror.Standby != standby.ID {
			return false
		}
		isDue = isDue || other.Mirror.Yielded
	}
	return isDue
}

// isFaultyMirrorHost reports whether a node that has a copy of a mirror cannot keep mirrors any more.
func (v View) isFaultyMirrorHost(nodeID string) bool {
	if v.s.oldRulesLackHostFaults() {
		return false
	}
	return !v.CanMirror(nodeID)
}

// failOverIfOffered makes the standby the home of a volume and of those that move with it, once it has offered them all.
func (s *state) failOverIfOffered(name string) (ds []tree.Decision) {
	v := View{s: s}
	all := v.VolumesMovingWith(name)
	if !v.IsFailoverDue(all[0]) || slices.ContainsFunc(all, func(other Volume) bool { return !other.Mirror.Offered }) {
		return nil
	}
	standby, names := s.nodes[all[0].Mirror.Standby], volumeNames(all)
	for _, name := range names {
		ds = append(ds, s.endWorkOnHome(name, "its standby has taken over")...)
		volume, _ := s.volumes.find(name)
		next := volume.Mirror.AfterFailover(volume.Home)
		next.Since, next.FailedOverFrom = s.clock, volume.HomeName
		s.putOnNewHome(volume, standby, next)
	}
	s.appendVolumeRecord("mirror.failover", names, plainText(all[0].HomeName), plainText(standby.Name))
	return ds
}

func volumeNames(volumes []Volume) (names []string) {
	for _, v := range volumes {
		names = append(names, v.Name)
	}
	return names
}

// endWorkOnHome ends the move or the conversion of a volume that is about to get another home. Its backup begins again.
func (s *state) endWorkOnHome(name, why string) (ds []tree.Decision) {
	if t, found := s.volumes.transferOf(name); found && t.Kind == TransferMove {
		ds = s.abortTransfer(t, why)
	}
	s.cancelConversions([]string{name})
	s.postponeBackups([]string{name})
	return ds
}

// putOnNewHome stores a mirrored volume with another home. The generation stays, because the image has the stamp.
func (s *state) putOnNewHome(volume Volume, home *Node, next record.Mirror) {
	volume.Home, volume.HomeName, volume.Since, volume.Failure, volume.Mirror = home.ID, home.Name, s.wall, nil, &next
	s.volumes.put(volume)
	s.markVolumesChanged([]string{volume.Name})
}

// forceCopy makes a node the home of a volume and of those that move with it, although its copies may be outdated.
func (s *state) forceCopy(volume Volume, c record.Change, by string) Result {
	home, err := s.findNode(c.Node)
	if err != nil {
		return Result{Err: err}
	}
	if home.State != NodeAlive {
		return Result{Err: refusalError("move.down", plainText(home.Name), text(home.State))}
	}
	all := View{s: s}.VolumesMovingWith(volume.Name)
	for _, other := range all {
		if !other.Mirror.HasImage() {
			return Result{Err: refusalError("mirror.plain", text(other.Name))}
		}
		hasCopy := c.Copy != "" || home.ID == other.Mirror.Standby && other.Mirror.MayHaveSecondCopy()
		if home.ID != other.Home && !hasCopy {
			return Result{Err: refusalError("mirror.no-copy", text(other.Name), plainText(home.Name))}
		}
	}
	var res Result
	for _, name := range volumeNames(all) {
		res.Decisions = append(res.Decisions, s.endWorkOnHome(name, "an operator has promoted a copy")...)
		other, _ := s.volumes.find(name)
		next := other.Mirror.AfterForce()
		next.Since, other.Mark = s.clock, 0 // the copy may be older than the last mark
		// A forced recovery may have lost higher numbers.
		next.Pair = max(s.nextVolumeNumber(), other.Mirror.Pair+1)
		next.ForcedPair, next.ForcedCopy = next.Pair, c.Copy
		if s.oldRulesLackForcedPairs() {
			s.forgetForcedPair(&next)
		}
		s.putOnNewHome(other, home, next)
	}
	s.appendVolumeRecord("mirror.forced", volumeNames(all), plainText(home.Name), plainText(by))
	return res
}

// doubtMirrors is part of a forced recovery. The lost entries may have dropped a standby, or promoted it.
func (s *state) doubtMirrors() {
	for _, volume := range s.volumes.Volumes {
		if volume.Mirror.HasImage() {
			doubted, next := *volume, *volume.Mirror
			next.InDoubt, doubted.Mirror = true, &next
			s.volumes.put(doubted)
		}
	}
}

// IsReleasedFor reports whether a move may be committed as far as this volume's mirror is concerned.
func (v Volume) IsReleasedFor(t Transfer) bool {
	m := v.Mirror
	return !m.HasImage() || t.Kind != TransferMove || m.IsProtected() && m.Standby == t.To && m.Released == t.Generation
}

func (s *state) areMirrorsReleased(t Transfer) bool {
	return !slices.ContainsFunc(t.Volumes, func(name string) bool {
		volume, _ := s.volumes.find(name)
		return !volume.IsReleasedFor(t)
	})
}

// swapMirror commits the move of a mirrored volume, and reports whether the volume was such a volume.
func (s *state) swapMirror(t Transfer, name string) bool {
	volume, _ := s.volumes.find(name)
	if t.Kind != TransferMove || !volume.Mirror.HasImage() {
		return false
	}
	s.putOnNewHome(volume, s.nodes[t.To], volume.Mirror.AfterSwap(volume.Home))
	return true
}

// MirrorHosts returns the nodes that can keep mirrors. The result stays valid after the View, and must not be changed.
func (v View) MirrorHosts() []record.Host { return v.s.volumes.MirrorHosts }

// MirrorHost returns the record of a node that can keep mirrors.
func (v View) MirrorHost(nodeID string) (record.Host, bool) {
	hosts := v.s.volumes.MirrorHosts
	if i := slices.IndexFunc(hosts, func(h record.Host) bool { return h.Node == nodeID }); i >= 0 {
		return hosts[i], true
	}
	return record.Host{}, false
}

// CanMirror reports whether a node is a member that can keep mirrors, and whose disk works. It need not be running.
func (v View) CanMirror(nodeID string) bool {
	host, isHost := v.MirrorHost(nodeID)
	n := v.s.nodes[nodeID]
	return isHost && host.Fault == "" && n != nil && n.State != NodeGone && !n.Succeeded
}

// registerMirrorHost records that a node can keep mirrors, or cannot. It also forgets the hosts that have left.
func (s *state) registerMirrorHost(host record.Host) bool {
	previous, isKnown := View{s: s}.MirrorHost(host.Node)
	if s.nodes[host.Node] == nil || !isKnown && host.Key == "" {
		return false
	}
	others := slices.DeleteFunc(slices.Clone(s.volumes.MirrorHosts), func(h record.Host) bool {
		return h.Node == host.Node || s.nodes[h.Node] == nil || s.nodes[h.Node].State == NodeGone
	})
	host.Number = previous.Number
	for slices.ContainsFunc(others, func(h record.Host) bool { return h.Number == host.Number }) {
		host.Number++
	}
	if host.Key != "" {
		others = append(others, host)
	}
	s.volumes.MirrorHosts, s.nodesChanged = others, true
	s.markVolumesChanged(s.volumesOn(host.Node))
	return true
}
