package runner

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/textutil"
)

// This file runs one command of a hook. The keeper forks it like any other process, but it produces no
// events.

// Variables in the environment of a hook. docs/reference/settings.md has them with these comments.
const (
	envMainPID    = "MAINPID"     // in hooks: pid of the child's main process, while that process is running
	envExitCode   = "EXIT_CODE"   // in `after_stop`: `exited` or `killed`; not set if the program never ran
	envExitStatus = "EXIT_STATUS" // in `after_stop`: the exit code, or the name of the signal without SIG
)

// maxQuotedBytes is how much of a command's name or output a message quotes.
const maxQuotedBytes = 200

// queueHookCommand queues the command with this index in the named hook of p. Under mu.
func (r *Runner) queueHookCommand(p *proc, name hookName, index int) {
	h := p.hooks
	hook := h.commandsOfHook(name)[index]
	h.Name, h.Index = name, index
	h.Abort = ""
	h.Deadline = BootTime() + hook.timeoutOrDefault()
	r.saveHookState(p)
	h.command = newProc(hookKey(p.key, h.Number), p.name, p.commandSpec(hook))
	h.command.setOwner(p)
	r.registerAndQueue(h.command)
	r.startHookTimer(p)
}

// specForCommand returns the Spec that runs argv for a child. It is the child's Spec without the fields that
// only apply to the program itself. TestHooksAndProbesInheritWhatIsListed checks each field.
func specForCommand(child *Spec, argv []string) *Spec {
	s := *child
	s.Hooks, s.Probe, s.Readiness, s.Liveness, s.MinUptime = nil, nil, nil, nil, 0
	s.Notify, s.NotifySocket, s.PIDFile, s.StopSignal, s.SignalsFirst = false, "", "", "", false
	s.Argv = slices.Clone(argv)
	return &s
}

// commandSpec returns the Spec for a hook command of p.
func (p *proc) commandSpec(hook Hook) *Spec {
	h := p.hooks
	s := *specForCommand(h.Spec, hook.Argv)
	s.Log.Source = string(h.Name)
	s.Tail, s.followsStart = true, h.Name != beforeStart
	s.Env = slices.Concat(s.Env, h.ExitEnv)
	if hook.Privileged {
		s.privilegedFor = account{s.User, s.Group}
		s.User, s.Group, s.Sandbox = "", "", Sandbox{}
	}
	isRunning := p.pid != 0 && !p.hasEnded() && h.ExitEnv == nil
	s.Container = s.Container.ForCommand(p.key, isRunning)
	if own := h.Spec.Container; own != nil && hook.UsesEntrypoint {
		s.Container.Entrypoint, s.Container.SetsEntrypoint = own.Entrypoint, own.SetsEntrypoint
	}
	if !isRunning {
		return &s
	}
	pid := p.pidForCommands()
	s.Env = append(s.Env, envMainPID+"="+pid)
	for i, word := range s.Argv {
		if word == "$"+envMainPID || word == "${"+envMainPID+"}" {
			s.Argv[i] = pid
		}
	}
	return &s
}

// pidForCommands returns the pid of the main process of p, as its hooks and the commands of exec see it.
func (p *proc) pidForCommands() string {
	if p.container.bundle != nil {
		return "1"
	}
	return strconv.Itoa(p.pid)
}

// exitStatusEnv returns the variables that say how the program exited. after_stop gets them, as it would
// from systemd.
func (p *proc) exitStatusEnv(end Event) []string {
	switch {
	case p.pid == 0:
		return nil
	case end.Signal != "":
		return []string{envExitCode + "=killed", envExitStatus + "=" + strings.TrimPrefix(end.Signal, "SIG")}
	}
	return []string{envExitCode + "=exited", envExitStatus + "=" + strconv.Itoa(end.Code)}
}

// startHookTimer kills the running hook command of p at its deadline. Under mu.
func (r *Runner) startHookTimer(p *proc) {
	c := p.hooks.command
	p.hooks.timer = time.AfterFunc(p.hooks.Deadline-BootTime(), func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.stopHookCommand(c, unix.SIGKILL)
	})
}

// abortHook ends the running hook of p early, if there is one. Most hooks get SIGKILL. before_start gets
// SIGTERM and the grace period, as the program would, because it may be in the middle of a migration.
// Under mu.
func (r *Runner) abortHook(p *proc, why string) {
	h := p.hooks
	if h.Name == "" || h.Abort != "" && !h.Killed {
		return
	}
	h.Abort = why
	sig := unix.SIGKILL
	if h.Name == beforeStart && !h.Killed {
		sig = unix.SIGTERM
	}
	r.saveHookState(p)
	if h.command != nil { // otherwise p was just adopted, and resumeHooks takes over
		r.stopHookCommand(h.command, sig)
	}
}

// stopHookCommand stops a hook command with a signal, or cancels it if it is not forked yet. Under mu.
func (r *Runner) stopHookCommand(c *proc, sig unix.Signal) {
	if c.hasEnded() {
		return
	}
	c.stop.requested, c.stop.signal = true, sig
	if c.pid == 0 {
		r.cancelStart(c)
		return
	}
	r.beginStop(c)
}

// onHookCommandEnd continues with the next command of the hook or, if the hook has finished, with the
// child. Under mu.
func (r *Runner) onHookCommandEnd(c *proc, end Event) {
	p, h := c.owner, c.owner.hooks
	if h.timer != nil {
		h.timer.Stop()
	}
	if r.isDetachedOrLost() {
		return // the keeper reports this exit to the next runner
	}
	h.command = nil
	failed := r.recordHookResult(p, end)
	if c.pid != 0 {
		h.Number++
	}
	if !failed && h.Abort == "" && h.Index+1 < len(h.commandsOfHook(h.Name)) {
		r.queueHookCommand(p, h.Name, h.Index+1)
	} else {
		h.Name = ""
		r.saveHookState(p)
	}
	if !c.isStandIn() {
		r.forgetEndedProc(c.key) // not earlier, or the next runner might run the command again
	}
	if h.Name == "" {
		r.continueAfterHook(p)
	}
}

// recordHookResult records why the hook command of p failed, if it did, and reports whether the whole
// hook has failed. Under mu.
func (r *Runner) recordHookResult(p *proc, end Event) (failed bool) {
	h := p.hooks
	hook := h.commandsOfHook(h.Name)[h.Index]
	starts := h.Name == beforeStart || h.Name == afterStart
	if end.Kind == Exited && end.Code == 0 || starts && h.Abort != "" {
		return false
	}
	why := h.describeFailure(hook, end)
	r.log.Warn("a hook has failed", "path", p.name, "why", why, "ignored", hook.IgnoreFailure)
	if hook.IgnoreFailure && !end.Fenced {
		return false
	}
	h.Failures[h.Name] = why
	if starts {
		p.end.fenced = p.end.fenced || end.Fenced
	}
	if end.Unfit && h.Name == beforeStart && h.Index == 0 { // nothing has run, so another node may try
		p.end.unfit, p.end.limitsUnenforced = true, end.Unenforced
	}
	return true
}

// describeFailure says how a hook command failed. It names the program but not its arguments, because a
// user who may see the failure is not necessarily allowed to read the tree file.
func (h *hookState) describeFailure(hook Hook, end Event) string {
	how := sanitizeText(nameInFile(hook.Argv[0]), maxQuotedBytes)
	switch {
	case end.Fenced:
		how += " may not run without the lease of its node"
	case h.Abort != "":
		how += " was killed, since " + h.Abort
	case end.Requested:
		how += fmt.Sprintf(" did not end within its timeout of %s", hook.timeoutOrDefault())
	case end.Kind == Failed:
		how = end.Err
	case end.Err != "":
		how += ": " + end.Err
	case end.Signal != "":
		how += " was killed by " + end.Signal
	default:
		how += fmt.Sprintf(" ended with exit code %d", end.Code)
	}
	if tail := strings.TrimSpace(end.Tail); tail != "" {
		how += fmt.Sprintf(textutil.OutputQuote+"%q", sanitizeText(tail[strings.LastIndexByte(tail, '\n')+1:], maxQuotedBytes))
	}
	if n := len(h.commandsOfHook(h.Name)); n > 1 {
		return fmt.Sprintf("%s failed at command %d of %d: %s", h.Name, h.Index+1, n, how)
	}
	return fmt.Sprintf("%s failed: %s", h.Name, how)
}
