package core

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// stepEnv is what the caller of Step provides: the time, the level, and its callbacks. The methods of the parts use its fields as
// their own.
type stepEnv struct {
	wall      tree.WallTime                             // see SetWall
	fenceTime uint64                                    // see SetFenceTime
	pace      tree.Pace                                 // see SetPace
	isLost    func(use string) bool                     // see SetLostCheck
	unheard   map[string]bool                           // see SetUnheard
	mayHold   func(node string, p *tree.Placement) bool // see SetTrustCheck
	level     int                                       // see SetLevel
	// host is set for the tree of an in-process supervisor, and names its only node. Lives start there
	// at once, and need no Assign.
	host string

	// These are valid during one Step.
	at    tree.Stamp
	epoch tree.Epoch
	// revisionBefore is the revision of the spec when the Step began.
	revisionBefore int
	// nowhere is set while Step handles a failed start that would fail on every other node too.
	nowhere *tree.Nowhere
}

// SetWall sets the wall-clock time of the log entry that the next Steps belong to. It is used only for
// the timestamps of job runs, never for a decision.
func (t *Tree) SetWall(now tree.WallTime) { t.wall = now }

// SetFenceTime sets the first part of the fencing tokens of the starts that the next Steps order. Without it, or if it is
// smaller, they get the generation of the cluster.
func (t *Tree) SetFenceTime(seconds uint64) { t.fenceTime = seconds }

// SetPace lets p change the delay before each restart in later Steps. With nil, the back-off of the
// restart policy applies unchanged.
func (t *Tree) SetPace(p tree.Pace) { t.pace = p }

// SetLostCheck gives later Steps a function that reports whether the child behind an address is down because its node
// was lost. The result must depend only on replicated data.
func (t *Tree) SetLostCheck(isLost func(use string) bool) { t.isLost = isLost }

// SetUnheard sets the nodes that are suspect or lost, by id. NextAt depends on them too, so set them after FromState. The tree
// does not change the set, and the caller must not change it either.
func (t *Tree) SetUnheard(nodes map[string]bool) { t.unheard = nodes }

func (env *stepEnv) rateLimitDelay(n *node, delay time.Duration) (time.Duration, text) {
	if env.pace == nil {
		return delay, ""
	}
	delay, why := env.pace(n.path, env.epoch, delay)
	return delay, text(why)
}

// isRenewedInThisStep reports whether n is a worker that the current Step has already restarted or
// ordered to stop.
func (env *stepEnv) isRenewedInThisStep(n *node) bool {
	return n.isWorker() && (n.life.Epoch == env.epoch || n.life.Phase == tree.PhaseStopping && n.life.Next == env.epoch)
}
