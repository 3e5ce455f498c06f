package core

import (
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file lets workers return to their nodes after a restart of the whole cluster.
//
// A node that shuts down hands its workers on, and cannot know that the other nodes will stop too. So the workers pile up
// on the last node. To undo that, a worker remembers the first node that it had to leave. If the node that took it over
// restarts soon after, the worker does not restart there, but waits for a node. The leader then sends it back
// (internal/decide/returns.go).

// departureLifetime is how long a departure counts. It covers nodes that begin to stop within a minute, and need another
// minute for their children. Cluster time stands still while the cluster is off.
const departureLifetime = 2 * time.Minute

// departure says which stopping node a worker had to leave, and when. It is replaced, never modified.
type departure struct {
	Node string        `json:"node"`
	At   time.Duration `json:"at,omitempty"`
}

// nodeBeforeShutdown returns the node of n's departure. It returns "" if n has none that counts at the cluster time now.
func (n *node) nodeBeforeShutdown(now time.Duration) string {
	d := n.readRestartState().departure
	if d == nil || now < d.At || now-d.At > departureLifetime || !n.mayReturn() {
		return ""
	}
	return d.Node
}

// mayReturn reports whether n is a worker that can run on any node, and that outlasts the restart of its node.
func (n *node) mayReturn() bool {
	isTied := n.home != "" || n.spec.Stays || n.hasVolumes()
	return n.isWorker() && n.job == nil && !isTied && n.spec.RestartType != tree.Temporary
}

func (sv *supervision) setDeparture(n *node, d *departure) {
	if d != n.readRestartState().departure {
		n.mutableRestartState().departure = d
		sv.changes.markChanged(n)
	}
}

// rememberDeparture notes that n's node shuts down, unless n is only there because another node has just done so.
func (sv *supervision) rememberDeparture(n *node) {
	if sv.oldRulesLackDepartures() {
		return
	}
	if n.mayReturn() && n.nodeBeforeShutdown(sv.at.Time) == "" {
		sv.setDeparture(n, &departure{Node: n.life.Node, At: sv.at.Time})
	}
}

// settleDeparture is called before the pending worker n is given the node host. It forgets the departure if n has
// returned, or if n is placed for a reason of its own, such as a move.
func (sv *supervision) settleDeparture(n *node, host string) {
	if from := n.nodeBeforeShutdown(sv.at.Time); from == "" || from == host || !n.life.followsFailover() {
		sv.setDeparture(n, nil)
	}
}

// followsFailover reports whether the pending life l exists only because a node has stopped or was lost: its own node, or
// the node of a sibling in its group.
func (l *life) followsFailover() bool {
	isMoved := l.Only != "" || len(l.Avoid) > 0
	return !isMoved && (strings.HasPrefix(l.Start, string(tree.CauseNodeLost)) || l.Start == string(tree.CauseGroup))
}

// isGuest reports whether n is on its node only because another node has just shut down.
func (n *node) isGuest(now time.Duration) bool {
	from := n.nodeBeforeShutdown(now)
	return from != "" && from != n.life.Node
}

// optionsForGuest returns r, unless it would restart a guest in place. The leader then chooses the node.
func (n *node) optionsForGuest(now time.Duration, r startOptions) startOptions {
	if r.stay && n.isGuest(now) {
		r.stay, r.anywhere = false, true
	}
	return r
}

// NodeBeforeShutdown returns the node that a waiting worker had before nodes began to shut down, shortly before the cluster
// time now. It returns "" if there is none, or if the worker waits for another reason.
func (t *Tree) NodeBeforeShutdown(path string, now time.Duration) string {
	n := t.nodes.byPath[path]
	if n == nil || !n.life.followsFailover() {
		return ""
	}
	return n.nodeBeforeShutdown(now)
}
