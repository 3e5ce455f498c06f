package runner

import (
	"os"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/supervisor/health"
)

// procKind says what a proc is for.
type procKind uint8

const (
	kindChild   procKind = iota // the program of a child; only this kind appears in Events and Live
	kindService                 // see StartService
	kindProbe                   // one run of an exec health check, or a command of Exec; also an adopted hook that no child waits for
	kindHook                    // one command of a hook
)

// kindOfKey returns the kind of the proc with this key. The key of a hook looks like that of a probe: the proc
// becomes a hook when setOwner is called.
func kindOfKey(key string) procKind {
	switch {
	case isProbeKey(key):
		return kindProbe
	case isServiceKey(key):
		return kindService
	}
	return kindChild
}

// phase says how far a proc has got. A proc passes through the phases in this order, except that it returns from
// phaseWaiting to phaseQueued. It can end in any phase.
//
// Stopping is not a phase, because a stop can be requested in every phase, and what it does depends on the
// phase: see stopState.
type phase uint8

const (
	phaseQueued    phase = iota // in Runner.queue
	phasePreparing              // spawnLoop is running the steps of its start
	phaseWaiting                // a step of its start waits, and spawnLoop goes on with other procs
	phaseForking                // the keeper has been asked to fork it, and has not answered yet
	phaseStarting               // forked; the pid file, startup check, min_uptime or after_start is still outstanding
	phaseStarted                // the start is complete, but the readiness check has not passed yet
	phaseUp                     // Up has been reported
	phaseEnded                  // it has no process, and will get none; after_stop may still delay its last event
)

// proc is one run of a program, from the moment it is queued until its last event. Runner.mu guards everything
// below name and memo, with one exception: see startState.
type proc struct {
	id   uint64 // identifies the proc in the pollers
	key  string
	name string
	memo string

	kind  procKind
	owner *proc // for kindHook: the child that the hook belongs to
	phase phase // changed only by setPhase

	processIDs
	main  mainProcess
	hooks *hookState  // nil if the Spec has no Hooks
	timer *time.Timer // first for min_uptime, then for the grace period, then for warnOfStuckProcess

	output    outputState
	secrets   secretsState
	folders   folderState
	container containerState
	start     startState
	health    healthState
	notify    notifyState
	stop      stopState
	end       endState
}

// processIDs identify the processes of a proc.
type processIDs struct {
	pid       int    // the main process; 0 until the keeper has forked it
	startTime uint64 // of pid, in clock ticks, as in Process.StartTime
	family    leftover.Family
}

// newProc returns a proc that has no descriptors yet.
func newProc(key, name string, spec *Spec) *proc {
	return &proc{key: key, name: name, kind: kindOfKey(key), start: startState{spec: spec, helperPipe: -1}, notify: notifyState{fd: -1}}
}

// setOwner makes p a command of a hook of child.
func (p *proc) setOwner(child *proc) {
	p.kind = kindHook
	p.owner = child
	p.secrets.env = child.secrets.env
}

// isProbeOrHook reports whether p runs on behalf of a child. Such a proc has no events.
func (p *proc) isProbeOrHook() bool { return p.kind == kindProbe || p.kind == kindHook }

// setPhase moves p to the next phase. Leaving phaseWaiting cancels the work that p waited for.
// A proc that has ended stays ended. Under mu.
func (p *proc) setPhase(next phase) {
	if p.phase == phaseEnded {
		return
	}
	if next == phaseEnded {
		p.end.lastPhase = p.phase
	}
	if next != phaseWaiting {
		p.start.endWait()
	}
	p.phase = next
}

// hasReached reports whether p got as far as the given phase, even if it has ended since.
func (p *proc) hasReached(wanted phase) bool {
	if p.hasEnded() {
		return p.end.lastPhase >= wanted
	}
	return p.phase >= wanted
}

func (p *proc) hasEnded() bool { return p.phase == phaseEnded }

// isStoppingOrEnded reports whether p was asked to stop, has announced its own exit, or has ended. Under mu.
func (p *proc) isStoppingOrEnded() bool { return p.hasEnded() || p.stop.requested || p.notify.leaving }

// outputState says where the stdout and stderr of a proc go.
type outputState struct {
	config  *logs.Config
	changed *logs.Config // config after SetLogAge, or nil. config itself is read without the lock
	streams []*logs.Stream
	exec    *execSession // set if Exec has started the proc, whose output then goes to a client instead
	check   *checkOutput // set if the proc is a run of a health check
	// unlogged is set for the processes of TryContainer, which must leave no log. Their output stays in the pipe unread,
	// and becomes the Tail of their last event.
	unlogged bool
	unread   *os.File // the read end of that pipe, once it exists
}

// secretsState describes the secrets that a proc was given.
type secretsState struct {
	hasFolder bool     // a folder with secrets exists, and must be removed at the end
	renewal   *renewal // the last call of Renew; nil if there was none
	env       []string // Secrets.Env, whose values must not appear in events
}

// startState is what a proc needs until its start is complete. During phasePreparing, spawnLoop uses spec, the
// progress of the steps, inspection, launch and program without holding mu.
type startState struct {
	spec *Spec // nil once the program is forked

	nextStep     int       // index in Runner.steps
	restOfStep   startStep // to be called before nextStep: see resumeStart
	cancelWork   func()    // cancels the context of the backgroundWork that the start waits for; nil if there is none
	waitsForHook bool      // the start waits for a hook, so a stop has to wait for the hook's process too

	inspection *inspection // nil if the files have yet to be read, and after the fork
	launch     *launch     // what is to be forked; kept until the keeper answers, to explain a refusal
	program    programInfo // set before the fork, to explain an early exit; empty if the proc was adopted
	helperPipe int         // read end of the pipe on which the helper reports a failed exec, or -1
	forkedAt   time.Time
	minUptime  time.Duration
	notedUp    bool // the first note already says Up, which saves sending a second note
	adopted    bool // an earlier runner started the proc

	trialBundle *oci.Bundle // the bundle to use instead of a new one; set only by TryContainer
}

// endWait cancels the work that the start waits for, if there is any.
func (s *startState) endWait() {
	if s.cancelWork != nil {
		s.cancelWork()
	}
	s.cancelWork = nil
	s.waitsForHook = false
}

// healthState holds the health checks of a proc and their results.
type healthState struct {
	checks         *Spec               // what the startup, readiness and liveness checks need; nil if none is left
	cancelChecks   func()              // nil if no check was started
	liveness       health.HealthStatus // the last result of the liveness check
	notReady       string              // why the proc is not ready; "" if it is ready
	readyUntil     time.Time           // when it stopped being ready; zero if it is ready or has never been ready
	startupFailure string              // see Process.StartupFailure
	notEnforced    string              // which of its Resources are not enforced, and why
	pause          pauseState          // while it lasts, no check ends the proc
}

// stopChecks cancels the health checks that are running, if any.
func (h *healthState) stopChecks() {
	if h.cancelChecks != nil {
		h.cancelChecks()
	}
}

// notifyState holds the NOTIFY_SOCKET of a proc and what the program has sent to it.
type notifyState struct {
	fd      int            // the socket, or -1
	uid     uint32         // the user that the program was started as
	store   string         // see fdStoreID
	ports   []sockets.Port // Spec.Ports; nil without a socket
	changed chan struct{}  // capacity 1: signals a change of this state; nil if nobody can wait for one

	ready         bool          // READY=1
	leaving       bool          // STOPPING=1
	status        string        // STATUS=
	statusUnsaved bool          // the keeper does not have status yet
	errno         syscall.Errno // ERRNO=
	extendedUntil time.Duration // EXTEND_TIMEOUT_USEC=: the BootTime until which the start or the exit may take
	reload        reloadNotice
	exitRequest   exitRequest
	moveReported  bool // the event Asked was sent

	watchdog          watchdogPID
	heartbeat         *health.Heartbeat // receives WATCHDOG=1; nil if no heartbeat is expected
	heartbeatInterval time.Duration     // WATCHDOG_USEC=; 0 = as Liveness says
}

// stopState says how a proc is to be stopped, and how far the stop has got.
type stopState struct {
	signal syscall.Signal
	grace  time.Duration

	// requested is set by Stop and Kill, by a failed liveness check and by a failed after_start. It is never
	// cleared.
	requested     bool
	unhealthy     health.HealthStatus // the cause of the stop, if that is a failed liveness check
	signalledAt   time.Duration       // the BootTime at which the stop signal was sent; 0 = not yet
	postponedAt   time.Duration       // see PostponeStops
	outOfTime     bool                // the stop has gone on to SIGKILL; this is logged at most once
	ignoredSignal syscall.Signal      // the stop signal, if the grace period ran out

	savesSockets, hasSavedSockets bool // see waitsForSavedSockets
}

// endState collects what the last event of a proc will say.
type endState struct {
	execs            []*proc      // for kindChild: the procs that Exec has started for it, which are killed when it exits
	lastPhase        phase        // the phase in which the proc ended
	report           chan<- Event // for kindProbe: receives the last event; nil if the probe was adopted
	failure          string       // if set, the last event is Failed, with this reason
	unfit            bool         // the start failed for lack of something that another node may have
	limitsUnenforced bool         // with unfit: this node cannot enforce the required limits
	execFailed       bool         // the helper has reported why it could not execute the program
	fenced           bool         // the proc was killed or refused because the deadline set by Hold had passed
}
