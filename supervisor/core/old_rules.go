package core

import "github.com/selfware/selfware/internal/base/release"

// The files old_rules*.go have everything that earlier releases did differently. You need not read them to understand what
// a cluster does today.
//
// A stored log must lead to the same state as in the release that wrote it, byte for byte. So a tree follows the rules of its
// level (fsm/level.go). A cluster runs the rules of levels 0 to 7 only while it replays an old log, and those of the previous
// release until its upgrade is finished. A tree starts at level 0, except that the Go library always runs at the newest level.
//
// The other files have today's rules. They lead here only through statements of this form:
//
//	if t.oldRulesLackTurns() {
//		...
//	}
//
// The whole condition is one call of a function whose name begins with oldRules, and there is no else. At the newest level the
// condition is false, so today's rules are what remains if you skip these statements. Most differences need no such statement,
// because dispatchByOldRules handles them before or after the input.
//
// What old rules have left in the state is not handled here. It outlasts the level, so today's rules must cope with it.

// SetLevel sets the level whose rules later Steps follow. It must never lower the level. NextAt depends on the level too, so
// set it after FromState.
func (t *Tree) SetLevel(level int) { t.level = level }

// These are the first levels that have a rule.
const (
	// messagesLevel brought stored messages, folded histories, revisions and changes of form.
	messagesLevel = 1
	// admissionLevel brought turns (turns.go, admission.go, planned.go), readiness and trial.go.
	admissionLevel = 2
	// takeoverLevel lets a single worker linger, and be scaled.
	takeoverLevel = 3
	// conversionLevel brought conversions.go, and finishedLevel brought skipped.go and update_order.go.
	conversionLevel = 4
	finishedLevel   = 4
	// expiryLevel makes reserved restarts expire on time. Below it, they are dropped only at the child's next failure.
	expiryLevel = 5
	// deployLevel brought first_deploy.go, old_forms.go and kept_migrations.go.
	deployLevel = 6
	// standbyMessageLevel mentions the standby in the decision about a worker with a mirror.
	standbyMessageLevel = 6
	// These brought departures.go, stop_order.go and the planned time of an early retry, old_rules_served.go, and unhealthy.go.
	departureLevel  = 7
	dependencyLevel = 7
	servedLevel     = 7
	unhealthyLevel  = 7
	// failingLevel brought failing.go, left_behind.go and accepted.go.
	failingLevel = 8
	// retryMaxLevel lets a child that has ended stay down if an edit only changes a RetryMax.
	retryMaxLevel = 8
	// protectionLevel brought protections.go.
	protectionLevel = 8
	// rerunLevel makes an update wait for a finished worker that it runs again.
	rerunLevel = 8
	// keptJobsLevel keeps the runs of jobs and of paused workers on lost nodes.
	keptJobsLevel = 8
	// jobRefusalLevel gave the scale of a job its own refusal.
	jobRefusalLevel = 8
	// suspicionLevel brought unheard workers and stand_ins.go.
	suspicionLevel = 9
	// keptCodeLevel brought kept_code.go.
	keptCodeLevel = 9
)

// oldRulesApply reports whether the tree is below the newest level.
func (env *stepEnv) oldRulesApply() bool { return env.level < release.Level }

func (env *stepEnv) oldRulesStoreSentences() bool  { return env.level < messagesLevel }
func (env *stepEnv) oldRulesLackFolding() bool     { return env.level < messagesLevel }
func (env *stepEnv) oldRulesLackRevisions() bool   { return env.level < messagesLevel }
func (env *stepEnv) oldRulesLackFormChanges() bool { return env.level < messagesLevel }

func (env *stepEnv) oldRulesLackRefusalOfJobs() bool { return env.level < jobRefusalLevel }
func (env *stepEnv) oldRulesLackKeptJobs() bool      { return env.level < keptJobsLevel }

func (env *stepEnv) oldRulesLackTurns() bool         { return env.level < admissionLevel }
func (env *stepEnv) oldRulesLackOrigins() bool       { return env.level < admissionLevel }
func (env *stepEnv) oldRulesLackJobTotals() bool     { return env.level < admissionLevel }
func (env *stepEnv) oldRulesKeepPhaseTime() bool     { return env.level < admissionLevel }
func (env *stepEnv) oldRulesRestartForLogAge() bool  { return env.level < admissionLevel }
func (env *stepEnv) oldRulesCountEveryFailure() bool { return env.level < admissionLevel }

func (env *stepEnv) oldRulesLackTakeovers() bool { return env.level < takeoverLevel }

func (env *stepEnv) oldRulesLackEarlyCopies() bool       { return env.level < conversionLevel }
func (env *stepEnv) oldRulesLackSkips() bool             { return env.level < finishedLevel }
func (env *stepEnv) oldRulesLackUpdateOrder() bool       { return env.level < finishedLevel }
func (env *stepEnv) oldRulesIgnorePredecessors() bool    { return env.level < finishedLevel }
func (env *stepEnv) oldRulesSeeNewCodeInAnyChange() bool { return env.level < finishedLevel }

func (env *stepEnv) oldRulesLackExpiry() bool { return env.level < expiryLevel }

func (env *stepEnv) oldRulesLackDeployRules() bool { return env.level < deployLevel }

// oldRulesLeaveUnprotected reports whether no migration protects n, even if n's life is kept on a lost node.
func (env *stepEnv) oldRulesLeaveUnprotected(n *node) bool {
	return env.level < deployLevel && !n.life.isAtWork()
}

func (env *stepEnv) oldRulesLackDepartures() bool   { return env.level < departureLevel }
func (env *stepEnv) oldRulesLackStopOrder() bool    { return env.level < dependencyLevel }
func (env *stepEnv) oldRulesLackExtraRetries() bool { return env.level < servedLevel }

func (env *stepEnv) oldRulesLackFailing() bool      { return env.level < failingLevel }
func (env *stepEnv) oldRulesLackReruns() bool       { return env.level < rerunLevel }
func (env *stepEnv) oldRulesStartForRetryMax() bool { return env.level < retryMaxLevel }

func (env *stepEnv) oldRulesRollBackProtections() bool { return env.level < protectionLevel }

func (env *stepEnv) oldRulesLackSuspicion() bool { return env.level < suspicionLevel }

func (env *stepEnv) oldRulesLackKeptCode() bool { return env.level < keptCodeLevel }

// oldRulesBeganRollout is true at any level until such a rollout has ended or is replaced.
func (up *updates) oldRulesBeganRollout() bool {
	return up.rollout.isActive() && !up.rollout.ListsFailing
}
