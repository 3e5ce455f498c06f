package core

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// life is one run of a worker, from the decision to start it to its end. A node holds the current life,
// or the life that is about to start.
type life struct {
	Phase tree.Phase `json:"phase"`
	// Epoch identifies the life.
	Epoch tree.Epoch `json:"epoch,omitempty"`
	Node  string     `json:"node,omitempty"`
	// Last is the node of the previous life. Avoid and Only restrict placement, as in tree.Request.
	Last  string   `json:"last,omitempty"`
	Avoid []string `json:"avoid,omitempty"`
	Only  string   `json:"only,omitempty"`

	PID       int           `json:"pid,omitempty"`
	NotBefore time.Duration `json:"not_before,omitempty"`
	Start     string        `json:"start,omitempty"` // SELFWARE_START_REASON
	Since     time.Duration `json:"since,omitempty"`
	Reason    string        `json:"reason,omitempty"`

	// These are set while the life is stopping. Then is the phase after the stop. Next is the batch that
	// ordered the stop, and also the epoch of the next life if Then is pending.
	Next tree.Epoch `json:"next,omitempty"`
	Then tree.Phase `json:"then,omitempty"`

	// Generation is the first part of the fencing token. It is 0 until the order to start is given.
	Generation uint64 `json:"generation,omitempty"`

	Restarts int `json:"restarts,omitempty"`
	Moves    int `json:"moves,omitempty"`
	// Crashes counts crashes in a row on one node.
	Crashes int `json:"crashes,omitempty"`
	// Alone counts the restarts of this life that its node made while disconnected, as far as it
	// has reported them.
	Alone int `json:"alone,omitempty"`
	// Bound is the pause of the node that the child stays on or waits for.
	Bound *tree.PauseStatus `json:"bound,omitempty"`
	// Readiness is nil if the life has been ready ever since it came up.
	Readiness *readiness `json:"readiness,omitempty"`
	// Kept is the life that continues if its lost node comes back (kept.go). It is replaced, never modified.
	Kept *life `json:"kept,omitempty" level:"5"`
	// Stop, while stopping, is set if one Stop or Delete has ended workers that depend on each other (stop_order.go).
	Stop *orderedStop `json:"stop,omitempty" level:"7"`

	// The flags are grouped, which saves padding.

	Spawned bool `json:"spawned,omitempty"`
	Delayed bool `json:"delayed,omitempty"`
	// Away is set for a pending each_node instance whose node cannot run children now.
	Away bool `json:"away,omitempty"`
	// Released is set once the order to start is given, and Halted once the order to stop is given.
	// Neither order is withdrawn, whatever happens to siblings.
	Released bool `json:"released,omitempty"`
	Halted   bool `json:"halted,omitempty"`
	// Stay, while stopping, keeps the next life on Node.
	Stay bool `json:"stay,omitempty"`
	// Exclusive lives start and run under a lease. This belongs to the life and not to the child:
	// a new spec does not change what already runs.
	Exclusive bool `json:"exclusive,omitempty"`
	// Asked is set once the life has asked to be moved.
	Asked bool `json:"asked,omitempty"`
	// Owed is set for a child that waits for a resume if its life ended during the pause.
	Owed bool `json:"owed,omitempty"`
	// Unheeded is set for a significant child that ended for good during a pause. Its supervisor may end
	// on resume.
	Unheeded bool `json:"unheeded,omitempty"`
	// Lingers, while stopping, holds back the order to stop until an instance has taken over (takeover.go).
	Lingers bool `json:"lingers,omitempty"`
	// Spared, while stopping, holds back the order to stop while a migration protects the worker (migrations.go).
	Spared bool `json:"spared,omitempty" level:"5"`
	// Stranded is set for a migration or a job that may still run on the lost node Last (kept_migrations.go, kept_jobs.go).
	Stranded bool `json:"stranded,omitempty" level:"6"`
	// Skipped is set for a worker that a rollback did not run again, until its next life (skipped.go).
	Skipped bool `json:"skipped,omitempty"`
	// WasUnready keeps the result of staysUnready until the worker serves, even in later lives (failing.go).
	WasUnready bool `json:"was_unready,omitempty" level:"8"`
	// WaitsForMemory is set while the node holds back the start (memory_waits.go).
	WaitsForMemory bool `json:"waits_for_memory,omitempty" level:"9"`
}

// phaseRemoved is the phase after the last life of a child that was removed from the spec.
const phaseRemoved tree.Phase = "removed"

// mayHaveProcess reports whether a process of this life may exist on a node that gets orders for it, or if the
// life is stranded.
func (l *life) mayHaveProcess() bool {
	return l.Phase == tree.PhaseRunning || l.Phase == tree.PhaseStopping || l.Phase == tree.PhaseStarting && l.Released
}

// isActive reports whether a process of this life may exist and is not meant to stop. That includes a kept life.
func (l *life) isActive() bool {
	return l.mayHaveProcess() && l.Phase != tree.PhaseStopping || l.Kept != nil
}

// isStartingOrRunning reports whether the life is in one of those two phases, even if it has no process yet.
func (l *life) isStartingOrRunning() bool {
	return l.Phase == tree.PhaseStarting || l.Phase == tree.PhaseRunning
}

// isSettled reports whether the life is neither starting nor stopping, so that it stays as it is until
// the next input. An each_node instance that waits for its node counts as settled.
func (l *life) isSettled() bool {
	switch l.Phase {
	case tree.PhaseRunning, tree.PhaseFinished, tree.PhaseFailed, tree.PhaseStopped, tree.PhasePaused, tree.PhaseScheduled, phaseRemoved:
		return true
	case tree.PhasePending:
		return l.Away
	}
	return false
}

// isAtRest reports whether the child has no life that should keep running, and no new life is planned.
func (l *life) isAtRest() bool {
	if l.Phase == tree.PhasePaused || l.Phase == tree.PhaseStopping && l.Then == tree.PhasePaused {
		return false // a life starts on resume
	}
	return l.isSettled() && !l.mayHaveProcess() || l.Phase == tree.PhaseStopping && l.Then != tree.PhasePending
}

// isRestarting reports whether the life is stopping and another life follows.
func (l *life) isRestarting() bool {
	return l.Phase == tree.PhaseStopping && l.Then == tree.PhasePending
}

// phaseAfterStop returns the phase that follows if the life is stopping, and otherwise its phase.
func (l *life) phaseAfterStop() tree.Phase {
	if l.Phase == tree.PhaseStopping {
		return l.Then
	}
	return l.Phase
}

// isStoppedByOperator reports whether an operator has stopped the life. It may still be stopping.
func (l *life) isStoppedByOperator() bool {
	return l.Phase == tree.PhaseStopped || l.Phase == tree.PhaseStopping && l.Then == tree.PhaseStopped
}
