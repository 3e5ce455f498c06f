package core

import "github.com/selfware/selfware/internal/base/release"

// The files old_rules*.go have everything that earlier releases did differently. You need not read them to understand what
// a cluster does today.
//
// A stored log must lead to the same state as in the release that wrote it, byte for byte. So a tree follows the rules of its
// level (fsm/level.go). A cluster runs the rules of levels 0 to 6 only while it replays an old log, and those of the previous
// release until its upgrade is finished. A tree starts at level 0, and a supervisor of goroutines stays there.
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
)

// oldRulesApply reports whether the tree is below the newest level.
func (t *Tree) oldRulesApply() bool { return t.level < release.Level }

// oldRulesStoreSentences is false for a supervisor of goroutines, because most of its decisions are never read.
func (t *Tree) oldRulesStoreSentences() bool  { return t.level < messagesLevel && t.host == "" }
func (t *Tree) oldRulesLackFolding() bool     { return t.level < messagesLevel }
func (t *Tree) oldRulesLackRevisions() bool   { return t.level < messagesLevel }
func (t *Tree) oldRulesLackFormChanges() bool { return t.level < messagesLevel }

func (t *Tree) oldRulesLackTurns() bool         { return t.level < admissionLevel }
func (t *Tree) oldRulesLackOrigins() bool       { return t.level < admissionLevel }
func (t *Tree) oldRulesLackJobTotals() bool     { return t.level < admissionLevel }
func (t *Tree) oldRulesKeepPhaseTime() bool     { return t.level < admissionLevel }
func (t *Tree) oldRulesRestartForLogAge() bool  { return t.level < admissionLevel }
func (t *Tree) oldRulesCountEveryFailure() bool { return t.level < admissionLevel }

func (t *Tree) oldRulesLackTakeovers() bool { return t.level < takeoverLevel }

func (t *Tree) oldRulesLackEarlyCopies() bool       { return t.level < conversionLevel }
func (t *Tree) oldRulesLackSkips() bool             { return t.level < finishedLevel }
func (t *Tree) oldRulesLackUpdateOrder() bool       { return t.level < finishedLevel }
func (t *Tree) oldRulesIgnorePredecessors() bool    { return t.level < finishedLevel }
func (t *Tree) oldRulesSeeNewCodeInAnyChange() bool { return t.level < finishedLevel }

func (t *Tree) oldRulesLackExpiry() bool { return t.level < expiryLevel }

func (t *Tree) oldRulesLackDeployRules() bool { return t.level < deployLevel }

// oldRulesLeaveUnprotected reports whether no migration protects n, even if n's life is kept on a lost node.
func (t *Tree) oldRulesLeaveUnprotected(n *node) bool {
	return t.level < deployLevel && !n.life.isAtWork()
}

func (t *Tree) oldRulesLackDepartures() bool   { return t.level < departureLevel }
func (t *Tree) oldRulesLackStopOrder() bool    { return t.level < dependencyLevel }
func (t *Tree) oldRulesLackExtraRetries() bool { return t.level < servedLevel }

func (t *Tree) oldRulesLackFailing() bool      { return t.level < failingLevel }
func (t *Tree) oldRulesStartForRetryMax() bool { return t.level < retryMaxLevel }

// oldRulesBeganRollout is true at any level until such a rollout has ended or is replaced.
func (t *Tree) oldRulesBeganRollout() bool { return t.rollout.isActive() && !t.rollout.ListsFailing }
