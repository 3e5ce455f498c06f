package core

import "github.com/selfware/selfware/tree"

// This file keeps the run of a job while its node is lost, for as long as nothing replaces it.
//
// The life is stranded like a migration's (kept_migrations.go), so the rules of jobs go on treating the run as in progress:
// overlap and timeout apply, and an edit leaves it alone. But no stop waits for the node.

// mayStrandJob reports whether n is a job whose lost node may go on with its run.
func (sv *supervision) mayStrandJob(n *node) bool {
	if sv.oldRulesLackKeptJobs() {
		return false
	}
	l := &n.life
	isInBackoff := !l.Spawned && l.NotBefore > sv.at.Time
	return n.job != nil && l.isActive() && !l.Exclusive && !isInBackoff
}

// hasAttemptWaiting reports whether a retry or a queued run would start if the job's attempt in progress were lost.
func (n *node) hasAttemptWaiting() bool {
	mayRetry := n.spec.RestartType != tree.Temporary && n.life.Restarts < n.restartBudget().Max
	return mayRetry || len(n.job.Queue) > 0
}

// makesWayForNewRun reports whether the job has a stranded attempt that a new run could replace on another node. That run
// is queued whatever overlap says, and WouldBeReplaced then tells package fsm to end the attempt.
func (n *node) makesWayForNewRun() bool {
	return n.life.Stranded && !n.hasVolumes() && !n.hasAttemptWaiting()
}

// endStoppedJobs ends the stranded lives that this step has ordered to stop, except for migrations. An edit may have made such
// a job a plain worker, or removed it.
func (is *inputs) endStoppedJobs() {
	stopped := is.stoppedWhileStranded
	is.stoppedWhileStranded = nil
	if is.oldRulesLackKeptJobs() {
		return
	}
	for _, n := range stopped {
		if n.life.Stranded && n.life.Phase == tree.PhaseStopping && is.compose.indexOfMigration(n) < 0 {
			is.giveUpStrandedStop(n)
		}
	}
}
