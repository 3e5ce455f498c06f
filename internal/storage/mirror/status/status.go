package status

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/tree"
)

// Mirror describes the mirror of a volume.
type Mirror struct {
	State tree.MirrorState
	// Size is the size of the image, or else the size that the tree file asks for.
	Size int64
	// Standby is the name of the standby, or "".
	Standby string
	// Why says why the state is tree.MirrorUnprotected.
	Why string
	// IsInSync is set if the standby has every confirmed write. TakesOver is set if it is about to replace the home.
	IsInSync, TakesOver bool
	// Since is the cluster time at which the volume last became protected or unprotected, or 0.
	Since time.Duration
}

// Describe describes a volume that has a mirror, or whose workers ask for one. It alone decides what is shown as protected.
func Describe(v fsm.View, volume fsm.Volume) Mirror {
	m := volume.Mirror
	if m == nil && len(v.MirrorHosts()) == 0 {
		return Mirror{}
	}
	if !m.HasImage() {
		return describePlain(v, volume)
	}
	out, standby := Mirror{State: tree.MirrorUnprotected, Size: m.Size, Since: m.Since}, v.Roster().Node(m.Standby)
	if isMember(standby) {
		out.Standby, out.IsInSync = standby.Name, m.IsProtected()
	}
	homeFault, obstacle := describeHomeFault(v, volume), whyNoTakeover(v, volume)
	switch {
	case m.InDoubt:
		out.Why = "after a forced recovery, it is not known which copy is current"
	case homeFault != "" && out.IsInSync && obstacle == "":
		var when string
		when, out.TakesOver = describeTakeover(v, volume)
		out.Why = homeFault + "; " + standby.Name + " is in sync, and " + when
	case homeFault != "":
		out.Why = textutil.JoinClauses(homeFault, obstacle)
	case m.Phase == record.Emptying:
		out.State = tree.MirrorConverting
	case out.Standby == "":
		out.Why = "it has no standby yet"
		if choice := decide.ChooseStandby(v, v.Clock(), volume); choice.Node == "" {
			out.Why = "it has no standby: " + choice.Why
		}
		out.Why = textutil.JoinClauses(obstacle, out.Why)
	case obstacle != "":
		out.Why = obstacle
	case out.IsInSync:
		out.State = tree.MirrorProtected
	default:
		out.State = tree.MirrorCatchingUp
	}
	return out
}

// isMember reports whether a node has neither left nor been replaced. n may be nil.
func isMember(n *fsm.Node) bool { return n != nil && n.State != fsm.NodeGone && !n.Succeeded }

// describeNodeFault says why a node cannot use its images, in words that can follow its name. It returns "" if it can.
func describeNodeFault(v fsm.View, id string) string {
	host, isHost := v.MirrorHost(id)
	switch n := v.Roster().Node(id); {
	case !isMember(n):
		return "has left the cluster"
	case n.State != fsm.NodeAlive:
		return "is not running"
	case !isHost:
		return "cannot keep mirrors"
	case host.Fault != "":
		return "cannot use its store: " + host.Fault
	}
	return ""
}

// describeHomeFault says why the home cannot serve a volume, or returns "".
func describeHomeFault(v fsm.View, volume fsm.Volume) string {
	fault := describeNodeFault(v, volume.Home)
	switch {
	case fault != "":
	case v.Roster().Node(volume.Home).Fenced:
		fault = "has lost its lease"
	case volume.Mirror.Yielded, v.IsFailoverDue(volume):
		fault = "has restarted or lost its disk"
	default:
		return ""
	}
	return "its home " + volume.HomeName + " " + fault
}

// whyNoTakeover says what keeps the standby from taking over, apart from the state of its copy of this volume. It returns ""
// if nothing does, or if there is no standby.
func whyNoTakeover(v fsm.View, volume fsm.Volume) string {
	standby := v.Roster().Node(volume.Mirror.Standby)
	if standby == nil {
		return ""
	}
	subject := "its standby " + standby.Name + " "
	switch fault := describeNodeFault(v, standby.ID); {
	case fault != "":
		return subject + fault
	case v.WhyNoStore(standby.ID) != "":
		return subject + "cannot open its store"
	case !volume.Mirror.IsProtected(): // nothing else keeps it from catching up
		return ""
	case standby.Paused != nil:
		return subject + "is paused"
	case standby.Stopping:
		return subject + "is stopping"
	case standby.Fenced:
		return subject + "has lost its lease"
	}
	for _, other := range v.VolumesMovingWith(volume.Name) {
		if !other.Mirror.IsProtected() || other.Home != volume.Home || other.Mirror.Standby != standby.ID {
			return subject + "has no current copy of " + other.Name + ", which must fail over with it"
		}
	}
	return ""
}

// describeTakeover says when a standby that is ready replaces a home that has a fault, and whether that needs no operator.
func describeTakeover(v fsm.View, volume fsm.Volume) (when string, isAutomatic bool) {
	switch home := v.Roster().Node(volume.Home); {
	case v.IsFailoverDue(volume):
		return "will take over in a moment", true
	case home.Paused != nil:
		return "will take over when you resume " + home.Name, false
	default:
		return "will take over within " + textutil.Duration(LeaseOf(home)) + ", when the lease of " + home.Name + " has expired", true
	}
}

// LeaseOf returns how long after a node's last answer its lease has certainly expired, rounded up to seconds.
func LeaseOf(n *fsm.Node) time.Duration {
	return decide.TimesOf(gossip.Profile(n.Profile)).W().Truncate(time.Second) + time.Second
}

func describePlain(v fsm.View, volume fsm.Volume) Mirror {
	size, _ := v.WantedMirrorSize(volume.Name)
	_, canMirror := v.MirrorHost(volume.Home)
	switch m := volume.Mirror; {
	case m.HasEarlyCopy():
		size = m.Size
	case size == 0:
		return Mirror{}
	case m != nil && m.Failure != "":
		return Mirror{State: tree.MirrorUnprotected, Size: size, Since: m.Since, Why: "it could not be converted: " + m.Failure}
	case !canMirror:
		return Mirror{State: tree.MirrorUnprotected, Size: size, Why: "its home " + volume.HomeName + " cannot keep mirrors"}
	}
	return Mirror{State: tree.MirrorConverting, Size: size}
}

// WhyUsersWait returns what the mirror of a volume keeps its workers waiting for, as words that can follow the volume's
// name. It returns "" if the replicated state shows no reason.
func WhyUsersWait(v fsm.View, volume fsm.Volume) string {
	switch m, home := volume.Mirror, v.Roster().Node(volume.Home); {
	case m.IsConverting():
		return "is being converted"
	case !m.HasImage():
	case m.InDoubt:
		return "needs volumes promote after the forced recovery"
	case v.IsFailoverDue(volume):
		return "is failing over to " + v.Roster().Node(m.Standby).Name
	case !isMember(home) || home.State != fsm.NodeAlive: // the loss of the node explains the wait
	case m.Yielded:
		return "waits for its standby, which may have newer data"
	case !m.IsMounted || !v.CanMirror(volume.Home):
		return "is not mounted on " + volume.HomeName + " yet"
	}
	return ""
}
