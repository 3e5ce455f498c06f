package steps

import "github.com/selfware/selfware/fsm/mirror/record"

// Command is something that a node does to its device or its image.
type Command string

// The commands.
const (
	Attach     Command = "attach"  // attaches the image; it counts as up to date only after a connection
	Connect    Command = "connect" // records the mirror's Pair, and connects
	Hold       Command = "hold"    // keeps the device from updating its peer's disk
	Unhold     Command = "end the hold"
	Disconnect Command = "disconnect" // freezes a primary device that was connected
	Resume     Command = "resume"     // ends a freeze
	Promote    Command = "promote"    // makes a connected device primary
	// PromoteAlone attaches the image if necessary, trusts it, and makes the device primary without a connection.
	PromoteAlone Command = "promote alone"
	Demote       Command = "demote" // makes an unmounted device secondary
	// GiveUp kills the users of the device, fails its frozen writes, unmounts it and removes it.
	GiveUp Command = "give up"
	// Reset removes the device, and leaves an image that must receive all data.
	Reset  Command = "reset"
	Extend Command = "extend" // makes the image as large as the mirror's size
	// Resize makes a device without a connection as large as its image. With a connection, DRBD would wait for the writes
	// that are under way, and for ever if the standby is lost at that moment.
	Resize  Command = "resize"
	Unmount Command = "unmount"
)

// Step is what a node does next. The zero value means that all is well.
type Step struct {
	// Op is proposed first, if it is set. The commands run only after it has been committed.
	Op       record.Op
	Commands []Command
	// WaitsFor is set if the volume cannot be used, and the node can do nothing about that.
	WaitsFor string
}

// maxRejections is how often DRBD may refuse the standby's copy before that copy is replaced.
const maxRejections = 3

func runCommands(commands ...Command) Step { return Step{Commands: commands} }

func proposeThen(op record.Op, commands ...Command) Step { return Step{Op: op, Commands: commands} }

// Next returns the next step for a mirror that has an image.
func Next(t Task, l Local) Step {
	switch {
	case t.InDoubt:
		return nextInDoubt(l)
	case !t.IsHome:
		return nextOnStandby(t, l)
	case l.IsMarkedCurrent:
		return nextAfterRescue(t, l)
	case l.IsPrimary && l.Disk != UpToDate:
		return nextWithFailedDisk(t, l)
	case t.IsFailoverDue:
		return Step{} // a Drop would keep the standby from taking over
	case l.IsPrimary:
		return nextOnPrimary(t, l)
	case t.Sync == record.Behind:
		return nextWithOnlyCopy(t, l)
	}
	return nextOnIdleHome(t, l)
}

// nextInDoubt frees the processes of a frozen device, since no Drop can be committed. It attaches the image so that the
// operator can see whether it is complete.
func nextInDoubt(l Local) Step {
	switch {
	case l.IsFrozen, l.IsPrimary && l.Disk == Diskless && l.Link == StandAlone: // the guard may have ended the freeze
		return runCommands(GiveUp)
	case l.HasImage && l.Disk == Diskless && l.Link == StandAlone && !l.IsPrimary:
		return runCommands(Attach)
	}
	return Step{WaitsFor: "after a forced recovery, it is not known which copy is current"}
}

func nextOnStandby(t Task, l Local) Step {
	isInSync := t.Sync == record.InSync
	switch {
	case l.IsPrimary || l.IsMounted:
		return runCommands(GiveUp)
	case !l.HasImage || l.Pair != t.Pair:
		return proposeThen(record.Rejoin, Reset)
	case l.Disk == Diskless && t.Peer.Key == "":
		return proposeThen(record.Rejoin, GiveUp, Attach)
	case l.Disk == Diskless:
		return proposeThen(record.Rejoin, GiveUp, Extend, Attach, Connect)
	case isInSync && l.Disk != UpToDate:
		return proposeThen(record.Rejoin)
	case t.IsFailoverDue && l.Link != StandAlone:
		return runCommands(Disconnect)
	case t.IsFailoverDue && !t.Offered:
		return proposeThen(record.Offer)
	case t.IsFailoverDue, t.Peer.Key == "": // a home that cannot keep mirrors could not answer a Rejoin
		return Step{}
	case l.Link == StandAlone:
		return proposeThen(record.Rejoin, Extend, Connect)
	case t.Yielded: // it cannot take over, because it lacks another volume of the worker
		return proposeThen(record.Rejoin)
	case l.IsTooSmall:
		return runCommands(Extend)
	}
	return Step{}
}

// nextWithFailedDisk handles a home whose disk has failed. Until it gives up, DRBD writes only to the standby.
func nextWithFailedDisk(t Task, l Local) Step {
	if t.Sync == record.Rejoining && l.Link == Connected && l.PeerDisk == UpToDate && l.Pair == t.Pair {
		return proposeThen(record.Add)
	}
	if t.Sync == record.InSync && !t.Yielded { // first, because a broken disk may keep GiveUp from ending
		return proposeThen(record.Yield, GiveUp)
	}
	return runCommands(GiveUp)
}

func nextOnPrimary(t Task, l Local) Step {
	isPaired := t.Peer.Key != "" && !t.ReplacesStandby
	isSynced := isPaired && l.IsSynced() && l.Pair == t.Pair
	isCatchingUp := isPaired && t.Sync == record.Rejoining && l.Link == CatchingUp
	mustDrop := l.IsFrozen || t.Sync != record.Behind && !isSynced && !isCatchingUp
	hasWrongPeer := !isPaired || l.Pair != t.Pair
	mustResend := l.Link == Connected && l.PeerDisk == UpToDate && l.Differs // DRBD resends blocks after the next connection
	switch {
	case l.Link != StandAlone && (mustDrop || hasWrongPeer || mustResend || l.MustResize):
		return runCommands(Disconnect)
	case mustDrop:
		return proposeThen(record.Drop, Resume)
	case l.MustResize:
		return runCommands(Resize)
	case l.IsHeld && l.Link >= CatchingUp:
		return proposeThen(record.CatchUp, Unhold)
	case isSynced && t.Sync != record.InSync:
		return proposeThen(record.Add)
	case t.Move != 0 && isSynced && l.IsMounted:
		return runCommands(Unmount)
	case t.Move != 0 && isSynced:
		return runCommands(Demote)
	case l.Link == StandAlone && isPaired && l.Rejections >= maxRejections:
		return proposeThen(record.Renew)
	case l.Link == StandAlone && isPaired:
		return runCommands(Hold, Connect)
	}
	return Step{}
}

// MustMount reports whether the home should mount the volume, and announce that. It is not a step of Next, because it
// may freeze, and the steps that end a freeze must not wait for it.
func MustMount(t Task, l Local) bool {
	isUsable := t.IsHome && l.IsPrimary && l.Disk == UpToDate && !l.IsFrozen
	return isUsable && !t.InDoubt && t.Move == 0 && !(l.IsMounted && l.IsAnnounced)
}

// nextWithOnlyCopy handles a home that is not primary, and whose standby is behind.
func nextWithOnlyCopy(t Task, l Local) Step {
	switch {
	case !l.HasImage:
		return Step{WaitsFor: "its image is missing, and the standby's copy is not current"}
	case l.Link != StandAlone:
		return runCommands(Disconnect)
	case t.Forced && l.Disk == Diskless:
		return runCommands(GiveUp, Attach)
	case t.Forced && l.Disk == Inconsistent:
		return Step{WaitsFor: "the promoted copy is incomplete, because it was catching up; restore a backup"}
	}
	return proposeThen(record.Drop, PromoteAlone) // the Drop keeps an earlier Add from being committed late
}

// nextOnIdleHome handles a home that is not primary, and whose standby may have newer data.
func nextOnIdleHome(t Task, l Local) Step {
	isInSync := t.Sync == record.InSync
	isSynced := l.IsSynced() && l.Pair == t.Pair
	switch {
	case isSynced && !isInSync:
		return proposeThen(record.Add)
	case isSynced && t.Move == 0:
		return runCommands(Promote)
	case isSynced && t.Released != t.Move:
		return proposeThen(record.Release)
	case isSynced:
		return Step{}
	case l.Disk == UpToDate && l.Link != StandAlone:
		return runCommands(Disconnect)
	case l.Disk == UpToDate:
		return proposeThen(record.Drop)
	case isInSync && !t.Yielded:
		return proposeThen(record.Yield)
	case isInSync && (!l.HasImage || l.Disk != Diskless): // otherwise it attaches the image, so that an operator can promote it
	case !l.HasImage:
		return Step{WaitsFor: "its image is missing, and the standby cannot prove that its copy is current"}
	case l.Disk == Diskless:
		return runCommands(GiveUp, Extend, Attach)
	case l.Link == StandAlone && t.Peer.Key != "":
		return runCommands(Connect)
	}
	return Step{WaitsFor: "it waits for its standby, which may have newer data"}
}
