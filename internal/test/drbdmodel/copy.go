package drbdmodel

import "github.com/selfware/selfware/internal/storage/mirror/steps"

// manyRejections stands for a rejection that is repeated at every attempt.
const manyRejections = 255

// Copy is one node's device and disk. It is comparable, so that a search can remember it.
type Copy struct {
	steps.Device
	IsMounted  bool
	Rejections uint8

	// These fields are on the disk. HasAll means that it has every confirmed write, IsAhead that DRBD knows of writes that
	// the peer lacks, and IsPartial that an update from the peer has begun.
	HasAll, IsAhead, IsPartial bool
	Pair                       uint8
	IsMarkedCurrent            bool
}

// Local returns what a node sees of a copy that has an image and is announced.
func (c *Copy) Local() steps.Local {
	return steps.Local{
		Device: c.Device, HasImage: true, Pair: uint64(c.Pair), IsMounted: c.IsMounted, IsAnnounced: true, Rejections: int(c.Rejections),
		IsMarkedCurrent: c.IsMarkedCurrent,
	}
}

func (c *Copy) isLinked() bool { return c.Link >= steps.CatchingUp }

// LoseLink freezes a primary device, unless it knows that its peer is being updated.
func (c *Copy) LoseLink(peer *Copy) {
	if !c.isLinked() {
		return
	}
	for _, end := range [...]*Copy{c, peer} {
		end.IsFrozen = end.IsPrimary && end.Disk != steps.Diskless && end.PeerDisk != steps.Inconsistent
		end.Link, end.PeerDisk = steps.Connecting, steps.Diskless
	}
}

// ShakeHands connects the devices. DRBD may refuse after a split brain, and never updates a primary device.
func ShakeHands(a, b *Copy) {
	if a.Link != steps.Connecting || b.Link != steps.Connecting || a.Disk == steps.Diskless || b.Disk == steps.Diskless {
		return
	}
	if a.IsPartial && !b.IsPartial || a.IsPartial == b.IsPartial && b.IsAhead {
		a, b = b, a // a is the source
	}
	mustUpdate := a.IsAhead || b.IsPartial
	isSplit := a.IsAhead && b.IsAhead && !b.IsPartial
	if isSplit || a.IsPartial || a.Pair != b.Pair || b.IsPrimary && (a.IsPrimary || mustUpdate) {
		a.Link, b.Link = steps.StandAlone, steps.StandAlone
		a.Rejections, b.Rejections = manyRejections, manyRejections
		return
	}
	a.Link, b.Link, a.Disk, b.Disk, a.IsFrozen, b.IsFrozen = steps.Connected, steps.Connected, steps.UpToDate, steps.UpToDate, false, false
	if mustUpdate {
		a.Link, b.Link, b.Disk, b.IsPartial, b.IsAhead, b.HasAll = steps.CatchingUp, steps.CatchingUp, steps.Inconsistent, true, false, false
	}
	a.PeerDisk, b.PeerDisk, a.Rejections, b.Rejections = b.Disk, a.Disk, 0, 0
}

// OverwriteAfterSplitBrain connects a primary device that is ahead, and discards the changes of its peer.
func (c *Copy) OverwriteAfterSplitBrain(peer *Copy) {
	canConnect := c.Link == steps.Connecting && peer.Link == steps.Connecting && c.Pair == peer.Pair && peer.Disk != steps.Diskless
	if canConnect && c.IsPrimary && c.IsAhead && c.Disk == steps.UpToDate && !peer.IsPrimary {
		peer.IsAhead = false
		ShakeHands(c, peer)
	}
}

// CatchUp ends an update in two steps: first on its target, and then on its source.
func CatchUp(a, b *Copy) {
	for _, way := range [...][2]*Copy{{a, b}, {b, a}} {
		source, target := way[0], way[1]
		switch {
		case source.Link != steps.CatchingUp || source.PeerDisk != steps.Inconsistent || source.Disk != steps.UpToDate || source.IsHeld:
		case target.IsPartial:
			target.Disk, target.IsPartial, target.HasAll = steps.UpToDate, false, source.HasAll
			return
		default:
			source.Link, target.Link, source.PeerDisk, source.IsAhead = steps.Connected, steps.Connected, steps.UpToDate, false
			return
		}
	}
}

// FailDisk detaches the disk after an error. The device stays connected.
func (c *Copy) FailDisk(peer *Copy) {
	c.Disk = steps.Diskless
	if c.isLinked() {
		c.Link, peer.Link, peer.PeerDisk = steps.Connected, steps.Connected, steps.Diskless
		if peer.Disk == steps.UpToDate && (c.IsPrimary || peer.IsPrimary) { // the peer's bitmap now begins at this disk's state
			c.IsAhead, peer.IsAhead = false, true
		}
	}
}

// RemoveDevice leaves only what is on the disk, as a power cut does.
func (c *Copy) RemoveDevice(peer *Copy) {
	c.LoseLink(peer)
	c.Device, c.IsMounted = steps.Device{}, false
}

// ConfirmWrite lets a program write to the device. wasCurrent is false if the program has seen data that lacks a confirmed write.
func (c *Copy) ConfirmWrite(peer *Copy) (isConfirmed, wasCurrent bool) {
	reachesPeer := c.isLinked() && peer.Disk != steps.Diskless
	switch {
	case !c.IsMounted || !c.IsPrimary || c.IsFrozen:
		return false, true
	case c.Disk == steps.UpToDate:
		peer.HasAll, c.IsAhead = peer.HasAll && reachesPeer, c.IsAhead || !reachesPeer
		return true, c.HasAll
	case reachesPeer && peer.Disk == steps.UpToDate:
		c.HasAll, peer.IsAhead = false, true
		return true, peer.HasAll
	}
	return false, true
}

// Run runs a command, and reports whether it has succeeded. pair is the pair in the node's plan.
func (c *Copy) Run(command steps.Command, peer *Copy, pair uint8) (ok bool) {
	if command == steps.Attach || command == steps.PromoteAlone || command == steps.Reset {
		c.IsMarkedCurrent = false
	}
	switch command {
	case steps.Attach:
		c.Disk = steps.Consistent
		if c.IsPartial {
			c.Disk = steps.Inconsistent
		}
	case steps.Connect:
		c.Link, c.Pair = max(c.Link, steps.Connecting), pair
	case steps.Hold, steps.Unhold:
		c.IsHeld = command == steps.Hold
	case steps.Disconnect:
		c.LoseLink(peer)
		c.Link = steps.StandAlone
	case steps.Resume:
		c.IsAhead, c.IsFrozen = c.IsAhead || c.IsFrozen, false
	case steps.Promote:
		ok = c.Link == steps.Connected && !peer.IsPrimary && c.Disk == steps.UpToDate
		c.IsPrimary = ok
		return ok
	case steps.PromoteAlone:
		c.Disk, c.IsPrimary, c.IsAhead = steps.UpToDate, true, true
	case steps.Demote:
		c.IsPrimary, c.IsFrozen = false, false
	case steps.Unmount:
		c.IsMounted = c.IsFrozen
	case steps.GiveUp:
		c.RemoveDevice(peer)
	case steps.Reset:
		c.RemoveDevice(peer)
		c.HasAll, c.IsAhead, c.IsPartial, c.Pair = false, false, true, pair
	}
	return true
}
