package status

import (
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/mirror/record"
)

// State says whether a volume would survive the loss of its home.
type State string

// The states. They are values of the API.
const (
	NotMirrored State = ""
	Converting  State = "converting"
	Protected   State = "protected"
	// CatchingUp means that both nodes run, and the standby's copy is not current yet.
	CatchingUp  State = "catching_up"
	Unprotected State = "unprotected"
)

// Mirror describes the mirror of a volume.
type Mirror struct {
	State State
	// Size is the size of the image, or else the size that the tree file asks for.
	Size int64
	// Standby is the name of the standby, or "".
	Standby string
	// Why says why the state is Unprotected.
	Why string
	// Since is the cluster time at which the volume last became protected or unprotected, or 0.
	Since time.Duration
}

// Describe describes a volume that has a mirror, or whose workers ask for one.
func Describe(v fsm.View, volume fsm.Volume) Mirror {
	m := volume.Mirror
	if m == nil && len(v.MirrorHosts()) == 0 {
		return Mirror{}
	}
	if !m.HasImage() {
		return describePlain(v, volume)
	}
	out, standby, home := Mirror{State: Unprotected, Size: m.Size, Since: m.Since}, v.Roster().Node(m.Standby), v.Roster().Node(volume.Home)
	if standby != nil {
		out.Standby = standby.Name
	}
	switch {
	case m.InDoubt:
		out.Why = "after a forced recovery, it is not known which copy is current"
	case m.Phase == record.Emptying:
		out.State = Converting
	case home == nil || home.State != fsm.NodeAlive:
		out.Why = "its home " + volume.HomeName + " is not running"
	case standby == nil:
		out.Why = "it has no standby yet"
		if choice := decide.ChooseStandby(v, v.Clock(), volume); choice.Node == "" {
			out.Why = "it has no standby: " + choice.Why
		}
	case standby.State != fsm.NodeAlive:
		out.Why = "its standby " + standby.Name + " is not running"
	case m.IsProtected():
		out.State = Protected
	default:
		out.State = CatchingUp
	}
	return out
}

func describePlain(v fsm.View, volume fsm.Volume) Mirror {
	size, _ := v.WantedMirrorSize(volume.Name)
	_, canMirror := v.MirrorHost(volume.Home)
	switch m := volume.Mirror; {
	case size == 0:
		return Mirror{}
	case m != nil && m.Failure != "":
		return Mirror{State: Unprotected, Size: size, Since: m.Since, Why: "it could not be converted: " + m.Failure}
	case !canMirror:
		return Mirror{State: Unprotected, Size: size, Why: "its home " + volume.HomeName + " cannot keep mirrors"}
	}
	return Mirror{State: Converting, Size: size}
}

// WhyUsersWait returns what the mirror of a volume keeps its workers waiting for, as words that can follow the volume's
// name. It returns "" if the replicated state shows no reason.
func WhyUsersWait(v fsm.View, volume fsm.Volume) string {
	switch m := volume.Mirror; {
	case m.IsConverting():
		return "is being converted"
	case !m.HasImage():
	case m.InDoubt:
		return "needs volumes promote after the forced recovery"
	case v.IsFailoverDue(volume):
		return "is failing over to " + v.Roster().Node(m.Standby).Name
	}
	return ""
}
