package runner

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// This file decides when the hooks of a child run, and what follows when they finish. A hook can delay
// the child at four points: runBeforeStart, waitsForAfterStart, waitsForBeforeStop and
// waitsForAfterStop. When the hook has finished, continueAfterHook picks up from there. A child runs one
// command at a time: hook_command.go runs the command, and hook_adopt.go hands it over to the next
// runner.

// DefaultHookTimeout applies to a Hook without a Timeout.
const DefaultHookTimeout = time.Minute

// Hook is a command that runs with the user, folder, environment, secrets and limits of a child, and
// writes to the child's log. When the command exits, any processes that it leaves behind are killed.
type Hook struct {
	Argv          []string
	Timeout       time.Duration // after this long the command is killed, and has failed; 0 = DefaultHookTimeout
	IgnoreFailure bool
	Privileged    bool // run as the user of the node, without Sandbox
	// UsesEntrypoint gives Argv to the entry point of the child's container.
	UsesEntrypoint bool `json:",omitempty"`
}

// Hooks lists the commands that run around the program of a child. The commands of a list run in order,
// until one fails.
type Hooks struct {
	BeforeStart []Hook // if it fails, the last event is Failed
	AfterStart  []Hook // between Probe and Readiness; if it fails, the child is stopped, and its last event is Failed
	BeforeStop  []Hook // before the stop signal, if the start was complete
	AfterStop   []Hook // before the last event, if any process has run

	// Runner.Reload sends ReloadSignal to the main process. If ReloadSignal is empty, it runs Reload.
	ReloadSignal string
	Reload       []Hook
	// WatchFiles are files, folders and patterns, relative to Dir. See Changed.
	WatchFiles []string
}

// hookName is the key of a hook in a tree file, and the source of its lines in the log.
type hookName string

const (
	beforeStart hookName = "before_start"
	afterStart  hookName = "after_start"
	beforeStop  hookName = "before_stop"
	afterStop   hookName = "after_stop"
	reloadHook  hookName = "reload"
)

func (n hookName) isStopHook() bool { return n == beforeStop || n == afterStop }

// hookState says how far the hooks of a child have got. It is guarded by Runner.mu. The exported fields
// are stored in a note, so their names must not change.
type hookState struct {
	Spec  *Spec      // the Spec of the child; it never changes
	Begun []hookName `json:",omitempty"` // the start and stop hooks that have begun; each runs once

	// The command that is running.
	Name     hookName      `json:",omitempty"` // "" = none
	Index    int           `json:",omitempty"` // position in its hook's list
	Number   int           `json:",omitempty"` // how many commands of this child were forked before it
	Deadline time.Duration `json:",omitempty"` // a BootTime
	Abort    string        `json:",omitempty"` // why it is ended early; if set, the rest of its list is skipped

	Stopping bool                `json:",omitempty"` // the child is being stopped, even if it has not got its signal yet
	Killed   bool                `json:",omitempty"` // Kill was called, so no further command runs
	ExitEnv  []string            `json:",omitempty"` // how the program exited, for after_stop
	Failures map[hookName]string // why each hook failed; for reload, only the last run counts
	Files    []string            `json:",omitempty"` // a digest for each entry of WatchFiles, from when the program last read them

	command   *proc
	timer     *time.Timer   // for Deadline
	end       *Event        // the last event of the child, while a hook delays it
	reloading bool          // a reload has been requested, and has no result yet
	mayReload chan struct{} // see ReloadFiles; nil until the files are watched
	unwatched string        // a message that says which files are not watched
}

func (h *hookState) commandsOfHook(name hookName) []Hook {
	switch all := h.Spec.Hooks; name {
	case beforeStart:
		return all.BeforeStart
	case afterStart:
		return all.AfterStart
	case beforeStop:
		return all.BeforeStop
	case afterStop:
		return all.AfterStop
	default:
		return all.Reload
	}
}

func (h *hookState) hasBegun(name hookName) bool { return slices.Contains(h.Begun, name) }

// startFailure returns why before_start or after_start failed, or "" if neither did.
func (h *hookState) startFailure() string {
	return cmp.Or(h.Failures[beforeStart], h.Failures[afterStart])
}

// startHookOnce starts the named hook of p, unless it has run before or another hook is running. It
// reports whether any hook is running now. Under mu.
func (r *Runner) startHookOnce(p *proc, name hookName) bool {
	h := p.hooks
	if h.Name == "" && !h.Killed && !h.hasBegun(name) && len(h.commandsOfHook(name)) > 0 {
		h.Begun = append(h.Begun, name)
		r.queueHookCommand(p, name, 0)
	}
	return h.Name != ""
}

// runBeforeStart is the start step that runs before_start. continueAfterHook resumes the start when the hook has
// finished.
func (r *Runner) runBeforeStart(p *proc) error {
	if p.hooks == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.stop.requested {
		return errCancelled
	}
	p.hooks.Files = p.start.inspection.digests
	if !r.startHookOnce(p, beforeStart) {
		return nil
	}
	p.start.inspection = nil
	p.start.waitsForHook = true
	return p.suspendStart()
}

// initHookState is the start step that sets up the hookState of a child with hooks. It also writes the child's
// secrets, which the hooks share.
func (r *Runner) initHookState(p *proc) error {
	if p.start.spec.Hooks == nil || p.hooks != nil {
		return nil
	}
	if err := errors.Join(p.start.spec.validate(), checkFitsInNote(p.start.spec)); err != nil {
		return err
	}
	if l, err := launchWithUser(p.start.spec); err == nil { // otherwise prepareLaunch reports the error
		if err := r.giveSecretsTo(p, l); err != nil {
			return err
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	spec := *p.start.spec
	p.hooks = &hookState{Spec: &spec, Failures: make(map[hookName]string)}
	r.forgetEndedProc(p.key) // the keeper must forget the last run of this key first
	r.forgetStandIn(p.key)
	return nil
}

// waitsForAfterStart is called when the startup check and min_uptime of p have passed. It starts
// after_start if that is due, and reports whether p has to wait for a hook. If not, it starts to watch
// the files of p. Under mu.
func (r *Runner) waitsForAfterStart(p *proc) bool {
	if p.hooks == nil {
		return false
	}
	if r.startHookOnce(p, afterStart) {
		return true
	}
	r.startWatchingFiles(p)
	return false
}

// waitsForBeforeStop is called before p gets its stop signal. It starts before_stop if that is due, and
// reports whether the signal has to wait for a hook. Under mu.
func (r *Runner) waitsForBeforeStop(p *proc) bool {
	if p.hooks == nil || !p.hasReached(phaseStarted) || !p.hasMainProcess() || !r.startHookOnce(p, beforeStop) {
		return false
	}
	p.health.stopChecks()
	// If the hook makes the main process exit, the keeper must not kill the other processes: they get
	// the stop signal first.
	r.sendToKeeper(&wire.Message{Op: wire.Follow, Key: p.key, PID: p.pid, Start: p.startTime})
	r.abortHookForStop(p)
	return true
}

// waitsForAfterStop is called when p has exited, or will never be forked. It starts after_stop if that
// is due, and reports whether the last event has to wait for a hook. Under mu.
func (r *Runner) waitsForAfterStop(p *proc, end Event) bool {
	h := p.hooks
	if h == nil || p.pid == 0 && h.Number == 0 {
		return false
	}
	p.setPhase(phaseEnded)
	h.end = &end
	h.ExitEnv = p.exitStatusEnv(end)
	if !r.startHookOnce(p, afterStop) {
		r.saveHookState(p)
		return false
	}
	p.health.stopChecks()
	if h.Name == reloadHook || h.Name == afterStart && end.Code != 0 { // a short job may succeed before its after_start has finished
		r.abortHook(p, "the program has ended")
	}
	return true
}

// continueAfterHook does whatever the hook of p has delayed, if anything. Under mu.
func (r *Runner) continueAfterHook(p *proc) {
	h := p.hooks
	failed := h.startFailure() != ""
	switch {
	case h.end != nil:
		r.finishProc(p, *h.end)
	case p.pid == 0 && (failed || p.stop.requested || p.end.failure != ""):
		p.end.failure = cmp.Or(p.end.failure, h.startFailure(), errCancelled.Error())
		r.finishProc(p, Event{})
	case p.pid == 0:
		r.resumeStart(p, nil)
	case p.hasEnded() || p.stop.signalledAt != 0 || h.ExitEnv != nil: // its exit is on the way
	case p.stop.requested || failed:
		p.stop.requested = true
		r.beginStop(p)
	default:
		r.completeStart(p)
	}
}

// abortHookForStop aborts the running hook of p, unless the stop has to wait for that hook. p may be
// nil. Under mu.
func (r *Runner) abortHookForStop(p *proc) {
	if p != nil && p.hooks != nil && (p.hooks.Killed || !p.hooks.Name.isStopHook()) {
		r.abortHook(p, "the child is stopped")
	}
}

// Hurry announces that the process of key, which is being stopped, will be killed after the time left,
// whatever its grace period. Its before_stop gets half of that time, so that the stop signal still
// arrives in time.
func (r *Runner) Hurry(key string, left time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	if p == nil || p.hooks == nil || left/2 >= sumOfTimeouts(p.hooks.commandsOfHook(beforeStop)) {
		return
	}
	time.AfterFunc(left/2, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if p.hooks.Name == beforeStop {
			r.abortHook(p, "the child had only "+left.Round(time.Millisecond).String()+" to stop")
		}
	})
}

// sumOfTimeouts returns how long the commands may take together.
func sumOfTimeouts(commands []Hook) (sum time.Duration) {
	for _, c := range commands {
		sum += c.timeoutOrDefault()
	}
	return sum
}

func (c Hook) timeoutOrDefault() time.Duration { return cmp.Or(c.Timeout, DefaultHookTimeout) }

// addHookFailures adds the failures of the hooks of p to its last event. Under mu.
func (p *proc) addHookFailures(end *Event) {
	h := p.hooks
	if h == nil {
		return
	}
	if why := h.startFailure(); why != "" {
		end.Kind, end.Err, end.Requested = Failed, why, false
	}
	end.Hooks = textutil.JoinClauses(h.Failures[beforeStop], h.Failures[afterStop])
}

// fillHookStatus adds what the hooks of p are doing to a result of Live. Under mu.
func (p *proc) fillHookStatus(to *Process) {
	h := p.hooks
	if h == nil {
		return
	}
	runs := ""
	if h.Name != "" {
		runs = string(h.Name) + " runs: " + sanitizeText(nameInFile(h.commandsOfHook(h.Name)[h.Index].Argv[0]), maxStatusBytes)
		if p.stop.requested {
			to.KillAt = time.Now().Add(p.stopDeadlineWithHooks() - BootTime())
		}
	}
	to.Hooks = textutil.JoinClauses(runs, h.Failures[reloadHook], h.unwatched)
}

// stopDeadlineWithHooks returns the latest BootTime at which the running hook of p ends. For before_stop
// it adds the grace period that follows.
func (p *proc) stopDeadlineWithHooks() time.Duration {
	h := p.hooks
	by := h.Deadline + sumOfTimeouts(h.commandsOfHook(h.Name)[h.Index+1:])
	if h.Name == beforeStop {
		by += p.stop.grace
	}
	return by
}
