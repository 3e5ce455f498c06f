package runner

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/keeper/wire"
)

// This file says when the hooks of a child run, and what follows from their ends. At each of four points the
// runner asks whether a hook holds the child back (runBeforeStart, holdsUp, holdsStop, holdsEnd). When that hook
// is over, goOn takes the same step again. A child has one command at a time: hook_command.go runs it, and
// hook_adopt.go hands it to the next runner.

// DefaultHookTimeout is for a Hook without Timeout.
const DefaultHookTimeout = time.Minute

// Hook is a command that runs with the user, folder, environment, secrets and limits of a child, and
// writes into its log. What it leaves behind is killed when it ends.
type Hook struct {
	Argv          []string
	Timeout       time.Duration // then it is killed, and has failed; 0 = DefaultHookTimeout
	IgnoreFailure bool
	Privileged    bool // as the user of the node, without Sandbox
}

// Hooks is what happens beside the program of a child. The commands of a list run in order, until one fails.
type Hooks struct {
	BeforeStart []Hook // if it fails, the last event is Failed
	AfterStart  []Hook // between Probe and Readiness; if it fails, the child is stopped, and its last event is Failed
	BeforeStop  []Hook // before the stop signal, if the start was over
	AfterStop   []Hook // before the last event, if any process has run

	// Runner.Reload sends ReloadSignal to the main process, or else runs Reload.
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

func (n hookName) ofStop() bool { return n == beforeStop || n == afterStop }

// hookState is how far the hooks of a child have got. It changes under Runner.mu. The exported fields are
// stored in a note, so their names stay.
type hookState struct {
	Spec  *Spec      // of the child; it never changes
	Begun []hookName `json:",omitempty"` // each of the four runs once

	// The command that runs.
	Name     hookName      `json:",omitempty"` // "" = none
	Index    int           `json:",omitempty"` // in its list
	Number   int           `json:",omitempty"` // how many were forked before it
	Deadline time.Duration `json:",omitempty"` // a BootTime
	Abort    string        `json:",omitempty"` // why it is ended early; then no other one of its list follows

	Stopping bool                `json:",omitempty"` // the child is, though it may not have got its signal yet
	Killed   bool                `json:",omitempty"` // no further command runs
	ExitEnv  []string            `json:",omitempty"` // how the program has ended, for after_stop
	Failures map[hookName]string // in words; of reload, that of the last one
	Files    []string            `json:",omitempty"` // a digest for each of WatchFiles, as the program has read them

	command   *proc
	timer     *time.Timer   // for Deadline
	end       *Event        // the last event of the child, while it is held back
	reloading bool          // from the request until the answer
	mayReload chan struct{} // see ReloadFiles; nil until the files are watched
	unwatched string        // which files are not watched, in words
}

func (h *hookState) commands(name hookName) []Hook {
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

// startFailure is why the start of the child has failed, if a hook is to blame.
func (h *hookState) startFailure() string {
	return cmp.Or(h.Failures[beforeStart], h.Failures[afterStart])
}

// runOnce begins a hook of p, unless it has run before or another one runs. It tells whether any runs now.
// Under mu.
func (r *Runner) runOnce(p *proc, name hookName) bool {
	h := p.hooks
	if h.Name == "" && !h.Killed && !h.hasBegun(name) && len(h.commands(name)) > 0 {
		h.Begun = append(h.Begun, name)
		r.runCommand(p, name, 0)
	}
	return h.Name != ""
}

// runBeforeStart is the start step that runs before_start. goOn resumes the start when the hook has finished.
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
	if !r.runOnce(p, beforeStart) {
		return nil
	}
	p.start.inspection = nil
	p.start.waitsForHook = true
	return p.suspendStart()
}

// openHooks is the start step that sets up the hookState of a child with hooks. It also writes the child's
// secrets, which the hooks share.
func (r *Runner) openHooks(p *proc) error {
	if p.start.spec.Hooks == nil || p.hooks != nil {
		return nil
	}
	if err := errors.Join(p.start.spec.check(), fitsInNote(p.start.spec)); err != nil {
		return err
	}
	var l launch
	if l.setUser(p.start.spec.User, p.start.spec.Group, nil) == nil { // else prepare says what is wrong
		if err := r.giveSecretsTo(p, &l); err != nil {
			return err
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	spec := *p.start.spec
	p.hooks = &hookState{Spec: &spec, Failures: make(map[hookName]string)}
	r.settle(p.key) // the keeper must forget the last run of this key first
	r.settleStandIn(p.key)
	return nil
}

// holdsUp is called when probe and min_uptime of p are over. Under mu.
func (r *Runner) holdsUp(p *proc) bool {
	if p.hooks == nil {
		return false
	}
	if r.runOnce(p, afterStart) {
		return true
	}
	r.watchFiles(p)
	return false
}

// holdsStop is called when p is to get its stop signal. Under mu.
func (r *Runner) holdsStop(p *proc) bool {
	if p.hooks == nil || !p.hasReached(phaseStarted) || !p.hasMain() || !r.runOnce(p, beforeStop) {
		return false
	}
	p.health.stopChecks()
	// If the hook ends the main process, the keeper must leave the others to the stop signal.
	r.send(&wire.Message{Op: wire.Follow, Key: p.key, PID: p.pid, Start: p.startTime})
	r.interruptHook(p)
	return true
}

// holdsEnd is called when p has ended, or will never be forked. Under mu.
func (r *Runner) holdsEnd(p *proc, end Event) bool {
	h := p.hooks
	if h == nil || p.pid == 0 && h.Number == 0 {
		return false
	}
	p.setPhase(phaseEnded)
	h.end = &end
	h.ExitEnv = p.exitEnv(end)
	if !r.runOnce(p, afterStop) {
		r.saveHooks(p)
		return false
	}
	p.health.stopChecks()
	if h.Name == reloadHook || h.Name == afterStart && end.Code != 0 { // a short job may be done before its hook is
		r.abortHook(p, "the program has ended")
	}
	return true
}

// goOn takes the step that a hook of p has held back, if there is one. Under mu.
func (r *Runner) goOn(p *proc) {
	h := p.hooks
	failed := h.startFailure() != ""
	switch {
	case h.end != nil:
		r.finish(p, *h.end)
	case p.pid == 0 && (failed || p.stop.requested || p.end.failure != ""):
		p.end.failure = cmp.Or(p.end.failure, h.startFailure(), errCancelled.Error())
		r.finish(p, Event{})
	case p.pid == 0:
		r.resumeStart(p, nil)
	case p.hasEnded() || p.stop.signalledAt != 0 || h.ExitEnv != nil: // its end is on the way
	case p.stop.requested || failed:
		p.stop.requested = true
		r.beginStop(p)
	default:
		r.confirmUp(p)
	}
}

// interruptHook ends a hook for which the stop of p does not wait. p may be nil. Under mu.
func (r *Runner) interruptHook(p *proc) {
	if p != nil && p.hooks != nil && (p.hooks.Killed || !p.hooks.Name.ofStop()) {
		r.abortHook(p, "the child is stopped")
	}
}

// Hurry says that the process of key, which is being stopped, will be killed after so long, whatever its grace.
// Its before_stop gets half of that, so that the stop signal comes in time.
func (r *Runner) Hurry(key string, left time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	if p == nil || p.hooks == nil || left/2 >= hookTime(p.hooks.commands(beforeStop)) {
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

// hookTime is how long commands may take together.
func hookTime(commands []Hook) (sum time.Duration) {
	for _, c := range commands {
		sum += c.limit()
	}
	return sum
}

func (c Hook) limit() time.Duration { return cmp.Or(c.Timeout, DefaultHookTimeout) }

// addHooks adds to the last event of p which hooks have failed. Under mu.
func (p *proc) addHooks(end *Event) {
	h := p.hooks
	if h == nil {
		return
	}
	if why := h.startFailure(); why != "" {
		end.Kind, end.Err, end.Requested = Failed, why, false
	}
	end.Hooks = joinSome(h.Failures[beforeStop], h.Failures[afterStop])
}

// fillHooks adds what the hooks of p are doing. Under mu.
func (p *proc) fillHooks(to *Process) {
	h := p.hooks
	if h == nil {
		return
	}
	runs := ""
	if h.Name != "" {
		runs = string(h.Name) + " runs: " + sanitize(h.commands(h.Name)[h.Index].Argv[0], maxStatus)
		if p.stop.requested {
			to.KillAt = time.Now().Add(p.stopsBy() - BootTime())
		}
	}
	to.Hooks = joinSome(runs, h.Failures[reloadHook], h.unwatched)
}

// stopsBy is the BootTime at which the hook of p is over at the latest and, after before_stop, its grace too.
func (p *proc) stopsBy() time.Duration {
	h := p.hooks
	by := h.Deadline + hookTime(h.commands(h.Name)[h.Index+1:])
	if h.Name == beforeStop {
		by += p.stop.grace
	}
	return by
}

// joinSome joins the texts that are not empty.
func joinSome(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(s string) bool { return s == "" }), "; ")
}
