package supervisor

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// restartState is the part of a node that is empty until it restarts or moves. Most never do, so it
// is allocated at the first change.
type restartState struct {
	// window has the times of the restarts charged to this child, oldest first. Old ones are
	// dropped when the next one is charged.
	window []time.Duration
	// shared is the common window of a supervisor's children, if the scope of its policy says so.
	shared []time.Duration
	// loans and tallies are about restarts that nodes may have made while disconnected; see
	// alone.go.
	loans   []loan
	tallies []tally
	// askedUntil is the time before which another request to be moved is not granted; 0 if it
	// never asked.
	askedUntil time.Duration
	// begun is the batch in which a supervisor was last restarted as a whole.
	begun tree.Epoch
}

// restarts returns that part of n, to read it.
func (n *node) restarts() restartState {
	if n.restarted == nil {
		return restartState{}
	}
	return *n.restarted
}

// editRestarts returns that part of n, to change it.
func (n *node) editRestarts() *restartState {
	if n.restarted == nil {
		n.restarted = new(restartState)
	}
	return n.restarted
}

// editCharges returns the window that n's restarts are charged to, to change it.
func (n *node) editCharges() *[]time.Duration {
	if n.parent.policy.Shared() {
		return &n.parent.editRestarts().shared
	}
	return &n.editRestarts().window
}

// charged returns the same window, to read it.
func (n *node) charged() []time.Duration {
	if n.parent.policy.Shared() {
		return n.parent.restarts().shared
	}
	return n.restarts().window
}

// forget empties n's own window and the one that its children share.
func (n *node) forget() {
	if r := n.restarted; r != nil {
		r.window, r.shared = nil, nil
	}
}
