package runner

import (
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// This file lets the next runner continue the hooks of a child, so that no command is lost or runs
// twice.
//
// The note of the child names the command that is due. The note is stored before that command is forked,
// and before the keeper forgets the previous command. So the next runner either finds the command,
// running or exited, or knows that it has to start it.
//
// Until the program itself is forked, the keeper has no place for the child's note. The first command
// then acts as a stand-in: it carries the child's note inside its own.

// hookKey returns the key for a hook command of a child. It has the prefix of an exec probe, so that an
// adopted command that no child waits for is killed like an adopted probe.
func hookKey(child string, number int) string {
	return probeKeyPrefix + "hook " + strconv.Itoa(number) + " of " + child
}

// isStandIn reports whether p is a hook command that carries the note of its child.
func (p *proc) isStandIn() bool {
	return p.kind == kindHook && p.owner.pid == 0 && p.key == hookKey(p.owner.key, 0)
}

// forgetStandIn makes the keeper forget the first hook command of a child, if that command has exited.
// Under mu.
func (r *Runner) forgetStandIn(child string) { r.forgetEndedProc(hookKey(child, 0)) }

// checkFitsInNote refuses a Spec that is too large to be handed to the next runner. A note may contain
// the environment twice.
func checkFitsInNote(s *Spec) error {
	const most = wire.MaxNote * 3 / 8
	text, err := json.Marshal(s)
	if len(text) > most {
		return fmt.Errorf("cannot start: with hooks, reload or watch_files, commands and env may have %d KiB, and these have %d; use env_file", most>>10, len(text)>>10)
	}
	return err
}

// saveHookState stores how far the hooks of p have got, in the note of p or of its stand-in. Under mu.
func (r *Runner) saveHookState(p *proc) {
	switch c := p.hooks.command; {
	case p.pid != 0:
		r.saveNote(p)
	case c != nil && c.isStandIn():
		r.saveNote(c)
	default:
		r.saveNote(&proc{key: hookKey(p.key, 0), name: p.name, kind: kindHook, owner: p})
	}
}

// addHooksToNote adds the hookState to the note of a child, or the child's note to the note of its
// stand-in. Under mu.
func (p *proc) addHooksToNote(n *note) {
	if h := p.hooks; h != nil {
		h.Stopping = p.stop.requested
		n.Hooks = h
		if h.hasBegun(beforeStop) && p.stop.signalledAt == 0 {
			n.HookUntil = h.Deadline
		}
	}
	if p.kind != kindHook {
		return
	}
	if p.isStandIn() {
		n.Child = p.owner.encodeNote()
	}
	if h := p.owner.hooks; h.Name.isStopHook() {
		n.HookUntil = h.Deadline
	}
}

// adoptHooks restores the children that are not forked yet, from the notes that their stand-ins carry.
// Then it links each child with its running hook command.
func (r *Runner) adoptHooks(unforked []json.RawMessage) {
	for _, text := range unforked {
		var n note
		if json.Unmarshal(text, &n) != nil || n.Hooks == nil || r.byKey[n.Hooks.Spec.Key] != nil {
			continue
		}
		r.nextID++
		p := newProc(n.Hooks.Spec.Key, n.Name, nil)
		p.id = r.nextID
		p.setPhase(phaseWaiting)
		p.start.waitsForHook = true
		p.start.adopted = true
		p.start.forkedAt = time.Now()
		p.restoreFromNote(n)
		r.byKey[p.key] = p
	}
	for _, p := range r.byKey {
		if p.hooks != nil {
			r.adoptHookCommand(p)
		}
	}
}

func (r *Runner) adoptHookCommand(p *proc) {
	h := p.hooks
	p.stop.requested = h.Stopping
	if p.secrets.hasFolder {
		p.secrets.env = r.loadSecretEnv(p)
		h.Spec.Secrets.Env = p.secrets.env
	}
	if p.pid == 0 {
		spec := *h.Spec
		p.start.spec = &spec
		r.byKey[hookKey(p.key, 0)].setOwner(p)
	}
	if c := r.byKey[hookKey(p.key, h.Number)]; c != nil && h.Name != "" {
		c.setOwner(p)
		h.command = c
	}
}

// resumeHooks continues an adopted hook command, or the hooks of an adopted child. It returns false if
// the caller still has to resume the timers and checks of p. Under mu.
func (r *Runner) resumeHooks(p *proc) (done bool) {
	if p.kind == kindHook {
		if p.stop.signalledAt != 0 {
			r.killAfterGrace(p, p.stop.graceDeadline()-BootTime())
		}
		return true
	}
	h := p.hooks
	if h == nil {
		return false
	}
	awaitsAfterStart := !p.hasReached(phaseStarted) && h.hasBegun(afterStart)
	held := p.pid == 0 || h.ExitEnv != nil || p.stop.signalledAt == 0 && (p.stop.requested || awaitsAfterStart)
	switch {
	case h.command != nil:
		r.startHookTimer(p)
		if why := h.Abort; why != "" && !h.command.stop.requested {
			h.Abort = ""
			r.abortHook(p, why)
		}
	case h.Name != "" && h.Abort == "":
		r.queueHookCommand(p, h.Name, h.Index)
	default:
		h.Name = ""
		if held {
			r.continueAfterHook(p)
		}
	}
	if p.hasReached(phaseStarted) && !held {
		r.startWatchingFiles(p)
	}
	return held
}
