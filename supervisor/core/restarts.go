package core

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// restartState is the part of a node that is empty until the child restarts or moves. Most children
// never do, so it is allocated at the first change.
type restartState struct {
	// window has the times of the child's counted restarts, oldest first. Expired times are dropped when
	// the next restart is counted.
	window []time.Duration
	// shared is the common window of a supervisor's children, if the scope of its policy says so.
	shared []time.Duration
	// loans and tallies are about restarts that nodes may have made while disconnected; see
	// disconnected.go.
	loans   []loan
	tallies []tally
	// askedUntil is the time until which another request to be moved is refused. It is 0 if the child
	// has never asked.
	askedUntil time.Duration
	// begun is the batch in which a supervisor was last restarted as a whole.
	begun tree.Epoch
	// retry is the latest retry of a series (retry.go). restart and move are planned (planned.go).
	retry   *retry
	restart *plannedRestart
	move    *plannedMove
	// held is set while the next start must wait for siblings (starts_after.go).
	held heldStart
	// departure is the stopping node that a worker had to leave (departures.go).
	departure *departure
}

// readRestartState returns n's restartState without allocating it. Do not change the result.
func (n *node) readRestartState() restartState {
	if n.restarts == nil {
		return restartState{}
	}
	return *n.restarts
}

// mutableRestartState returns n's restartState, and allocates it if needed.
func (n *node) mutableRestartState() *restartState {
	if n.restarts == nil {
		n.restarts = new(restartState)
	}
	return n.restarts
}

// mutableWindow is like restartWindow, but the caller may change the result.
func (n *node) mutableWindow() *[]time.Duration {
	if n.parent.policy.Shared() {
		return &n.parent.mutableRestartState().shared
	}
	return &n.mutableRestartState().window
}

// restartWindow returns the window in which n's restarts are counted: its own, or the one that it shares
// with its siblings. Do not change the result.
func (n *node) restartWindow() []time.Duration {
	if n.parent.policy.Shared() {
		return n.parent.readRestartState().shared
	}
	return n.readRestartState().window
}

// clearRestartWindows empties n's own window and the one that its children share.
func (n *node) clearRestartWindows() {
	if r := n.restarts; r != nil {
		r.window, r.shared = nil, nil
	}
}
