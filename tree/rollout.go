package tree

import (
	"time"
)

// RolloutPhase is the phase of a rollout.
type RolloutPhase string

const (
	RolloutUpdating  RolloutPhase = "updating"
	RolloutHalted    RolloutPhase = "halted"    // a child failed, or an operator paused it
	RolloutReverting RolloutPhase = "reverting" // children are being rolled back to the previous spec
	RolloutReverted  RolloutPhase = "reverted"  // all children are rolled back; kept until the next Edit
)

// RolloutStatus is a rollout as users see it. Trying are the children that are being updated.
// Next is the cluster time at which the rollout continues, if it only waits for time to pass.
type RolloutStatus struct {
	Phase  RolloutPhase
	By     string
	Why    string
	Done   int
	Total  int
	Trying []string
	Next   time.Duration
}

// Turn is the state of a child in a rollout.
type Turn string

const (
	TurnWaits Turn = "waits" // the child is not updated yet, and has its previous spec
	TurnTries Turn = "tries" // the child is being updated, and must run for min_ready
)
