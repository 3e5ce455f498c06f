package runner

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// This file runs one command of a hook. It is a process of the keeper like any other, without events.

// Variables in the environment of a hook. docs/reference/settings.md has them with these comments.
const (
	envMainPID    = "MAINPID"     // for hooks: pid of the main process of the child, while it runs
	envExitCode   = "EXIT_CODE"   // for `after_stop`: `exited` or `killed`; not set if the program never ran
	envExitStatus = "EXIT_STATUS" // for `after_stop`: the exit code, or the signal without SIG
)

// maxLastLine bounds what the failure of a hook quotes of its output, in bytes.
const maxLastLine = 200

// runCommand queues a command of a hook of p. Under mu.
func (r *Runner) runCommand(p *proc, name hookName, index int) {
	h := p.hooks
	hook := h.commands(name)[index]
	h.Name, h.Index, h.Abort, h.Deadline = name, index, "", BootTime()+hook.limit()
	r.saveHooks(p)
	h.command = newProc(hookKey(p.key, h.Number), p.name, p.commandSpec(hook))
	h.command.setOwner(p)
	r.admit(h.command)
	r.limitCommand(p)
}

// commandSpec is the Spec of p for another command, without what only the program itself can have.
func (p *proc) commandSpec(hook Hook) *Spec {
	h := p.hooks
	s := *h.Spec
	s.Hooks, s.Probe, s.Readiness, s.Liveness, s.MinUptime = nil, nil, nil, nil, 0
	s.Notify, s.NotifySocket, s.PIDFile, s.StopSignal = false, "", "", ""
	s.Argv, s.Log.Source, s.Tail = slices.Clone(hook.Argv), string(h.Name), true
	s.Env = slices.Concat(s.Env, h.ExitEnv)
	if hook.Privileged {
		s.privilegedFor = account{s.User, s.Group}
		s.User, s.Group, s.Sandbox = "", "", Sandbox{}
	}
	if p.pid == 0 || p.hasEnded() || h.ExitEnv != nil {
		return &s
	}
	pid := strconv.Itoa(p.pid)
	s.Env = append(s.Env, envMainPID+"="+pid)
	for i, word := range s.Argv {
		if word == "$"+envMainPID || word == "${"+envMainPID+"}" {
			s.Argv[i] = pid
		}
	}
	return &s
}

// exitEnv tells after_stop how the program has ended, as systemd does.
func (p *proc) exitEnv(end Event) []string {
	switch {
	case p.pid == 0:
		return nil
	case end.Signal != "":
		return []string{envExitCode + "=killed", envExitStatus + "=" + strings.TrimPrefix(end.Signal, "SIG")}
	}
	return []string{envExitCode + "=exited", envExitStatus + "=" + strconv.Itoa(end.Code)}
}

// limitCommand kills the command of p at its deadline. Under mu.
func (r *Runner) limitCommand(p *proc) {
	c := p.hooks.command
	p.hooks.timer = time.AfterFunc(p.hooks.Deadline-BootTime(), func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.endCommand(c, unix.SIGKILL)
	})
}

// abortHook ends the hook of p early, if one runs. before_start may be in the middle of a migration, and takes
// the place of the program: it gets SIGTERM and the grace. Under mu.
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
	r.saveHooks(p)
	if h.command != nil { // else it is adopted, and resumeHooks goes on
		r.endCommand(h.command, sig)
	}
}

// endCommand stops a command with a signal, however far it has got. Under mu.
func (r *Runner) endCommand(c *proc, sig unix.Signal) {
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

// onCommandEnd goes on with the next command of the hook, or with the child. Under mu.
func (r *Runner) onCommandEnd(c *proc, end Event) {
	p, h := c.owner, c.owner.hooks
	if h.timer != nil {
		h.timer.Stop()
	}
	if r.ended() {
		return // the next runner gets this end again
	}
	h.command = nil
	failed := r.judgeCommand(p, end)
	if c.pid != 0 {
		h.Number++
	}
	if !failed && h.Abort == "" && h.Index+1 < len(h.commands(h.Name)) {
		r.runCommand(p, h.Name, h.Index+1)
	} else {
		h.Name = ""
		r.saveHooks(p)
	}
	if !c.standsIn() {
		r.settle(c.key) // only now, or the next runner might run it again
	}
	if h.Name == "" {
		r.goOn(p)
	}
}

// judgeCommand notes why the command of p has failed, and tells whether that ends its hook. Under mu.
func (r *Runner) judgeCommand(p *proc, end Event) (failed bool) {
	h := p.hooks
	hook := h.commands(h.Name)[h.Index]
	starts := h.Name == beforeStart || h.Name == afterStart
	if end.Kind == Exited && end.Code == 0 || starts && h.Abort != "" {
		return false
	}
	why := h.describe(hook, end)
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

// describe says how a command has failed. It names the program alone: who may ask why need not be allowed to
// read the tree file.
func (h *hookState) describe(hook Hook, end Event) string {
	how := sanitize(hook.Argv[0], maxLastLine)
	switch {
	case end.Fenced:
		how += " may not run without the lease of its node"
	case h.Abort != "":
		how += " was killed, since " + h.Abort
	case end.Requested:
		how += fmt.Sprintf(" did not end within its timeout of %s", hook.limit())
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
		how += fmt.Sprintf(", and wrote %q", sanitize(tail[strings.LastIndexByte(tail, '\n')+1:], maxLastLine))
	}
	if n := len(h.commands(h.Name)); n > 1 {
		return fmt.Sprintf("%s failed at command %d of %d: %s", h.Name, h.Index+1, n, how)
	}
	return fmt.Sprintf("%s failed: %s", h.Name, how)
}
