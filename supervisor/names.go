package supervisor

import "github.com/selfware/selfware/tree"

// These are aliases of the types of package tree, so that a program that supervises goroutines needs to
// import only this package. The code that runs a cluster imports tree directly.
type (
	Action         = tree.Action
	Advance        = tree.Advance
	Apartness      = tree.Apartness
	Assign         = tree.Assign
	AutoShutdown   = tree.AutoShutdown
	Backoff        = tree.Backoff
	BackoffKind    = tree.BackoffKind
	Budget         = tree.Budget
	Cause          = tree.Cause
	CauseKind      = tree.CauseKind
	ChildEvent     = tree.ChildEvent
	ChildSpec      = tree.ChildSpec
	Decision       = tree.Decision
	Delete         = tree.Delete
	Depend         = tree.Depend
	Dependency     = tree.Dependency
	Drain          = tree.Drain
	Edit           = tree.Edit
	Epoch          = tree.Epoch
	EventType      = tree.EventType
	Evict          = tree.Evict
	Exhausted      = tree.Exhausted
	Exit           = tree.Exit
	ExitList       = tree.ExitList
	ExitReason     = tree.ExitReason
	ExitRules      = tree.ExitRules
	Follow         = tree.Follow
	Followed       = tree.Followed
	Input          = tree.Input
	LastWord       = tree.LastWord
	Limit          = tree.Limit
	Liveness       = tree.Liveness
	LocalBudget    = tree.LocalBudget
	Member         = tree.Member
	Move           = tree.Move
	NodeLost       = tree.NodeLost
	Nodes          = tree.Nodes
	Order          = tree.Order
	Pace           = tree.Pace
	Pause          = tree.Pause
	PauseNode      = tree.PauseNode
	PauseStatus    = tree.PauseStatus
	Phase          = tree.Phase
	Placement      = tree.Placement
	Pool           = tree.Pool
	Probe          = tree.Probe
	Program        = tree.Program
	Readiness      = tree.Readiness
	Ref            = tree.Ref
	Request        = tree.Request
	Reset          = tree.Reset
	Restart        = tree.Restart
	RestartPolicy  = tree.RestartPolicy
	RestartType    = tree.RestartType
	Resume         = tree.Resume
	ResumeNode     = tree.ResumeNode
	Returned       = tree.Returned
	Rollout        = tree.Rollout
	RolloutPhase   = tree.RolloutPhase
	RolloutStatus  = tree.RolloutStatus
	RolloutVerb    = tree.RolloutVerb
	Scale          = tree.Scale
	Scaled         = tree.Scaled
	Scope          = tree.Scope
	Severity       = tree.Severity
	Spec           = tree.Spec
	Spread         = tree.Spread
	Stamp          = tree.Stamp
	Start          = tree.Start
	Status         = tree.Status
	Stop           = tree.Stop
	Strategy       = tree.Strategy
	SupervisorSpec = tree.SupervisorSpec
	TreeStatus     = tree.TreeStatus
	Turn           = tree.Turn
	UpdatePolicy   = tree.UpdatePolicy
	Verdict        = tree.Verdict
)

// Constants of package tree.
const (
	ApartSoftly        = tree.ApartSoftly
	ApartStrictly      = tree.ApartStrictly
	AutoAll            = tree.AutoAll
	AutoAny            = tree.AutoAny
	AutoNever          = tree.AutoNever
	CauseAutonomy      = tree.CauseAutonomy
	CauseConfirmed     = tree.CauseConfirmed
	CauseCrash         = tree.CauseCrash
	CauseDependency    = tree.CauseDependency
	CauseDrain         = tree.CauseDrain
	CauseEscalation    = tree.CauseEscalation
	CauseExit          = tree.CauseExit
	CauseFatal         = tree.CauseFatal
	CauseGroup         = tree.CauseGroup
	CauseInitial       = tree.CauseInitial
	CauseNodeLost      = tree.CauseNodeLost
	CauseNodes         = tree.CauseNodes
	CauseOperator      = tree.CauseOperator
	CauseOrdered       = tree.CauseOrdered
	CausePlacement     = tree.CausePlacement
	CauseResume        = tree.CauseResume
	CauseRetry         = tree.CauseRetry
	CauseRevert        = tree.CauseRevert
	CauseShutdown      = tree.CauseShutdown
	CauseUpdate        = tree.CauseUpdate
	CauseWord          = tree.CauseWord
	DefaultBackoffBase = tree.DefaultBackoffBase
	DefaultBackoffMax  = tree.DefaultBackoffMax
	DefaultGrace       = tree.DefaultGrace
	DefaultMaxRestarts = tree.DefaultMaxRestarts
	DefaultMaxSeconds  = tree.DefaultMaxSeconds
	DefaultMinReady    = tree.DefaultMinReady
	DefaultParallel    = tree.DefaultParallel
	DefaultPoolMax     = tree.DefaultPoolMax
	DefaultUpdateTime  = tree.DefaultUpdateTime
	EmbeddedLabel      = tree.EmbeddedLabel
	EventAsked         = tree.EventAsked
	EventCrashed       = tree.EventCrashed
	EventExited        = tree.EventExited
	EventFenced        = tree.EventFenced
	EventRestarted     = tree.EventRestarted
	EventSpawned       = tree.EventSpawned
	EventStarted       = tree.EventStarted
	ExitError          = tree.ExitError
	ExitKilled         = tree.ExitKilled
	ExitNormal         = tree.ExitNormal
	ExitTimeout        = tree.ExitTimeout
	Exponential        = tree.Exponential
	Fixed              = tree.Fixed
	Halt               = tree.Halt
	LabelYes           = tree.LabelYes
	MaxAfter           = tree.MaxAfter
	MaxBecause         = tree.MaxBecause
	MaxChildren        = tree.MaxChildren
	MaxDepth           = tree.MaxDepth
	MaxInputs          = tree.MaxInputs
	MaxRestarts        = tree.MaxRestarts
	MaxShare           = tree.MaxShare
	MaxUpdateWait      = tree.MaxUpdateWait
	MaxWhy             = tree.MaxWhy
	OneForAll          = tree.OneForAll
	OneForOne          = tree.OneForOne
	Pack               = tree.Pack
	Permanent          = tree.Permanent
	PhaseAway          = tree.PhaseAway
	PhaseBackoff       = tree.PhaseBackoff
	PhaseFailed        = tree.PhaseFailed
	PhaseFinished      = tree.PhaseFinished
	PhasePaused        = tree.PhasePaused
	PhasePending       = tree.PhasePending
	PhaseRunning       = tree.PhaseRunning
	PhaseStarting      = tree.PhaseStarting
	PhaseStopped       = tree.PhaseStopped
	PhaseStopping      = tree.PhaseStopping
	RestForOne         = tree.RestForOne
	RetryBy            = tree.RetryBy
	RolloutHalted      = tree.RolloutHalted
	RolloutPause       = tree.RolloutPause
	RolloutResume      = tree.RolloutResume
	RolloutRevert      = tree.RolloutRevert
	RolloutReverted    = tree.RolloutReverted
	RolloutReverting   = tree.RolloutReverting
	RolloutUpdating    = tree.RolloutUpdating
	Run                = tree.Run
	ScopeChild         = tree.ScopeChild
	ScopeSupervisor    = tree.ScopeSupervisor
	SeverityCritical   = tree.SeverityCritical
	SeverityFatal      = tree.SeverityFatal
	SeverityWarning    = tree.SeverityWarning
	SpreadOut          = tree.SpreadOut
	Temporary          = tree.Temporary
	Transient          = tree.Transient
	TreeDegraded       = tree.TreeDegraded
	TreeFailed         = tree.TreeFailed
	TreeFinished       = tree.TreeFinished
	TreeRunning        = tree.TreeRunning
	TreeStopped        = tree.TreeStopped
	TurnTries          = tree.TurnTries
	TurnWaits          = tree.TurnWaits
	VerdictEscalate    = tree.VerdictEscalate
	VerdictFail        = tree.VerdictFail
	VerdictFinish      = tree.VerdictFinish
	VerdictMove        = tree.VerdictMove
	VerdictPause       = tree.VerdictPause
	VerdictPlace       = tree.VerdictPlace
	VerdictRemove      = tree.VerdictRemove
	VerdictReset       = tree.VerdictReset
	VerdictRestart     = tree.VerdictRestart
	VerdictResume      = tree.VerdictResume
	VerdictScale       = tree.VerdictScale
	VerdictShutdown    = tree.VerdictShutdown
	VerdictStart       = tree.VerdictStart
	VerdictStay        = tree.VerdictStay
	VerdictStop        = tree.VerdictStop
	VerdictStopped     = tree.VerdictStopped
	VerdictUp          = tree.VerdictUp
	VerdictUpdate      = tree.VerdictUpdate
	VerdictWait        = tree.VerdictWait
)

// Errors of package tree.
var (
	ErrRefused = tree.ErrRefused
	ErrStale   = tree.ErrStale
	ErrUnknown = tree.ErrUnknown
)

// Asked calls tree.Asked.
func Asked(by string, why string) string { return tree.Asked(by, why) }

// DefaultRestartPolicy calls tree.DefaultRestartPolicy.
func DefaultRestartPolicy() RestartPolicy { return tree.DefaultRestartPolicy() }

// ExitSignals calls tree.ExitSignals.
func ExitSignals() []string { return tree.ExitSignals() }

// FuncLabel calls tree.FuncLabel.
func FuncLabel(name string) string { return tree.FuncLabel(name) }

// LabelFunc calls tree.LabelFunc.
func LabelFunc(label string) (name string, ok bool) { return tree.LabelFunc(label) }

// ParseExit calls tree.ParseExit.
func ParseExit(text string) (Exit, error) { return tree.ParseExit(text) }

// TreeName calls tree.TreeName.
func TreeName(path string) string { return tree.TreeName(path) }

// ValidFunc calls tree.ValidFunc.
func ValidFunc(name string) error { return tree.ValidFunc(name) }
