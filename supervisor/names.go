package supervisor

import "github.com/selfware/selfware/tree"

// These names come from package tree, which describes the fields. A program that supervises goroutines thus needs
// only this package. Values that occur only in a cluster, such as tree.VerdictMove, are left out.

// Strategy says which siblings restart together with a failed child.
type Strategy = tree.Strategy

// The strategies.
const (
	OneForOne  Strategy = tree.OneForOne  // only the failed child restarts
	OneForAll  Strategy = tree.OneForAll  // all children restart
	RestForOne Strategy = tree.RestForOne // the failed child and the children after it restart
)

// RestartPolicy is a supervisor's restart limit and back-off.
type RestartPolicy = tree.RestartPolicy

// DefaultRestartPolicy allows 5 restarts in 60 s, with a back-off that grows from 1 s to 60 s.
func DefaultRestartPolicy() RestartPolicy { return tree.DefaultRestartPolicy() }

// Backoff is the delay before a restart.
type Backoff = tree.Backoff

// BackoffKind says whether the delay before a restart grows.
type BackoffKind = tree.BackoffKind

// The kinds of back-off.
const (
	Fixed       BackoffKind = tree.Fixed
	Exponential BackoffKind = tree.Exponential
)

// Scope says whose restarts count against one restart limit.
type Scope = tree.Scope

// The scopes of a restart limit.
const (
	ScopeChild      Scope = tree.ScopeChild      // each child has its own limit
	ScopeSupervisor Scope = tree.ScopeSupervisor // all children share one limit
)

// RestartType says after which ends a child is restarted.
type RestartType = tree.RestartType

// The restart types.
const (
	Permanent RestartType = tree.Permanent // always
	Transient RestartType = tree.Transient // only after an error or a panic
	Temporary RestartType = tree.Temporary // never
)

// Exhausted says what follows when a child has reached its restart limit.
type Exhausted = tree.Exhausted

// AutoShutdown says when a supervisor ends because its significant children have ended.
type AutoShutdown = tree.AutoShutdown

// The kinds of automatic shutdown.
const (
	AutoNever AutoShutdown = tree.AutoNever
	AutoAny   AutoShutdown = tree.AutoAny
	AutoAll   AutoShutdown = tree.AutoAll
)

// Spec describes a whole tree, as a tree file does.
type Spec = tree.Spec

// ChildEvent is something that happened to one run of a child.
type ChildEvent = tree.ChildEvent

// EventType says what happened to a run.
type EventType = tree.EventType

// The types of events.
const (
	EventStarted EventType = tree.EventStarted
	EventExited  EventType = tree.EventExited
	EventCrashed EventType = tree.EventCrashed

	// EventHeartbeat is a heartbeat of a component.
	EventHeartbeat EventType = "heartbeat"
	// EventStuck means that a component was asked to stop and did not return within its grace period.
	EventStuck EventType = "stuck"
	// EventReturned means that a stuck component has returned.
	EventReturned EventType = "returned"
)

// ExitReason says how a run ended.
type ExitReason = tree.ExitReason

// The reasons of an exit.
const (
	ExitNormal  ExitReason = tree.ExitNormal
	ExitError   ExitReason = tree.ExitError
	ExitKilled  ExitReason = tree.ExitKilled
	ExitTimeout ExitReason = tree.ExitTimeout
)

// Epoch is the number of a run. Later runs have higher epochs.
type Epoch = tree.Epoch

// Decision is what the supervisor decided for one child, and why.
type Decision = tree.Decision

// Stamp is the position and the time of a Decision.
type Stamp = tree.Stamp

// Verdict is the outcome of a Decision.
type Verdict = tree.Verdict

// The verdicts.
const (
	VerdictStart    Verdict = tree.VerdictStart
	VerdictUp       Verdict = tree.VerdictUp
	VerdictRestart  Verdict = tree.VerdictRestart
	VerdictEscalate Verdict = tree.VerdictEscalate
	VerdictShutdown Verdict = tree.VerdictShutdown
	VerdictFinish   Verdict = tree.VerdictFinish
	VerdictFail     Verdict = tree.VerdictFail
	VerdictStop     Verdict = tree.VerdictStop
	VerdictStopped  Verdict = tree.VerdictStopped
	VerdictRemove   Verdict = tree.VerdictRemove
	VerdictWait     Verdict = tree.VerdictWait
	VerdictPause    Verdict = tree.VerdictPause
	VerdictResume   Verdict = tree.VerdictResume
	VerdictReset    Verdict = tree.VerdictReset
)

// Cause says what led to a Decision.
type Cause = tree.Cause

// CauseKind is the kind of a Cause.
type CauseKind = tree.CauseKind

// The kinds of causes.
const (
	CauseInitial    CauseKind = tree.CauseInitial
	CauseConfirmed  CauseKind = tree.CauseConfirmed
	CauseCrash      CauseKind = tree.CauseCrash
	CauseExit       CauseKind = tree.CauseExit
	CauseFatal      CauseKind = tree.CauseFatal
	CauseWord       CauseKind = tree.CauseWord
	CauseGroup      CauseKind = tree.CauseGroup
	CauseEscalation CauseKind = tree.CauseEscalation
	CauseRetry      CauseKind = tree.CauseRetry
	CauseShutdown   CauseKind = tree.CauseShutdown
	CauseOrdered    CauseKind = tree.CauseOrdered
	CauseOperator   CauseKind = tree.CauseOperator
	CauseResume     CauseKind = tree.CauseResume
)

// Budget says how much of its restart limit a child has used.
type Budget = tree.Budget

// Status is the current state of a child.
type Status = tree.Status

// Phase is the step of its run that a child is in.
type Phase = tree.Phase

// The phases.
const (
	PhasePending  Phase = tree.PhasePending
	PhaseBackoff  Phase = tree.PhaseBackoff
	PhaseStarting Phase = tree.PhaseStarting
	PhaseRunning  Phase = tree.PhaseRunning
	PhaseStopping Phase = tree.PhaseStopping
	PhaseFinished Phase = tree.PhaseFinished
	PhaseFailed   Phase = tree.PhaseFailed
	PhaseStopped  Phase = tree.PhaseStopped
	PhasePaused   Phase = tree.PhasePaused
)

// PauseStatus says who paused a child, and why.
type PauseStatus = tree.PauseStatus

// Input is a command for Handle.Do: Start, Stop, Restart, Pause, Resume or Reset.
type Input = tree.Input

// Start is the command that starts a child that is down.
type Start = tree.Start

// Stop is the command that stops a child until it is started again.
type Stop = tree.Stop

// Restart is the command that restarts a child. It does not count as a restart.
type Restart = tree.Restart

// Pause is the command that keeps a child from being started or restarted.
type Pause = tree.Pause

// Resume is the command that ends a pause.
type Resume = tree.Resume

// Reset is the command that forgets the restarts that were counted for a child.
type Reset = tree.Reset

// DefaultGrace is the default of Child.Grace.
const DefaultGrace = tree.DefaultGrace

// Errors of the methods of Handle.
var (
	// ErrRefused means that a command or an event is not possible now.
	ErrRefused = tree.ErrRefused
	// ErrUnknown means that there is no child at a path.
	ErrUnknown = tree.ErrUnknown
)

// ErrStale is the error of an Entry whose event is about a run that is over.
var ErrStale = tree.ErrStale
