package runner

import (
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"github.com/selfware/selfware/keeper/wire"
)

// This file lets the next runner go on with the hooks of a child, so that no command is lost or runs twice.
//
// The note of the child names the command that is due. It is stored before that command is forked, and before
// the keeper forgets the one before. So the next runner finds the command, running or ended, or else starts it.
// Until the program is forked the keeper has no place for that note: the first command stands in, and carries it
// inside its own.

// hookKey is the key of a command of a child. One that nobody waits for is killed like an exec probe.
func hookKey(child string, number int) string {
	return probeMark + "hook " + strconv.Itoa(number) + " of " + child
}

// standsIn tells whether p is a command that carries the note of its child.
func (p *proc) standsIn() bool {
	return p.kind == kindHook && p.owner.pid == 0 && p.key == hookKey(p.owner.key, 0)
}

// settleStandIn makes the keeper forget the first command of a child, if it has ended. Under mu.
func (r *Runner) settleStandIn(child string) { r.settle(hookKey(child, 0)) }

// fitsInNote refuses a Spec that the next runner would not get. A note may have the environment twice.
func fitsInNote(s *Spec) error {
	const most = wire.MaxNote * 3 / 8
	text, err := json.Marshal(s)
	if len(text) > most {
		return fmt.Errorf("cannot start: with hooks, reload or watch_files, commands and env may have %d KiB, and these have %d; use env_file", most>>10, len(text)>>10)
	}
	return err
}

// saveHooks stores how far the hooks of p have got. Under mu.
func (r *Runner) saveHooks(p *proc) {
	switch c := p.hooks.command; {
	case p.pid != 0:
		r.saveNote(p)
	case c != nil && c.standsIn():
		r.saveNote(c)
	default:
		r.saveNote(&proc{key: hookKey(p.key, 0), name: p.name, kind: kindHook, owner: p})
	}
}

// noteHooks adds the hooks to the note of a child, or the child to that of a command. Under mu.
func (p *proc) noteHooks(n *note) {
	if h := p.hooks; h != nil {
		h.Stopping, n.Hooks = p.stop.requested, h
		if h.hasBegun(beforeStop) && p.stop.signalledAt == 0 {
			n.HookUntil = h.Deadline
		}
	}
	if p.kind != kindHook {
		return
	}
	if p.standsIn() {
		n.Child = p.owner.note()
	}
	if h := p.owner.hooks; h.Name.ofStop() {
		n.HookUntil = h.Deadline
	}
}

// adoptHooks takes over the children that only a stand-in knows of, by its note, and gives each child its command.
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
		p.restore(n)
		r.byKey[p.key] = p
	}
	for _, p := range r.byKey {
		if p.hooks != nil {
			r.adoptCommand(p)
		}
	}
}

func (r *Runner) adoptCommand(p *proc) {
	h := p.hooks
	p.stop.requested = h.Stopping
	if p.secrets.hasFolder {
		h.Spec.Secrets.Env = r.recallSecrets(p)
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

// resumeHooks goes on with an adopted command, or with the hooks of an adopted child. It returns false if the
// timers and checks of p are still to be resumed. Under mu.
func (r *Runner) resumeHooks(p *proc) (done bool) {
	if p.kind == kindHook {
		if p.stop.signalledAt != 0 {
			r.afterGrace(p, p.stop.graceDeadline()-BootTime())
		}
		return true
	}
	h := p.hooks
	if h == nil {
		return false
	}
	held := p.pid == 0 || h.ExitEnv != nil || p.stop.signalledAt == 0 && (p.stop.requested || !p.hasReached(phaseStarted) && h.hasBegun(afterStart))
	switch {
	case h.command != nil:
		r.limitCommand(p)
		if why := h.Abort; why != "" && !h.command.stop.requested {
			h.Abort = ""
			r.abortHook(p, why)
		}
	case h.Name != "" && h.Abort == "":
		r.runCommand(p, h.Name, h.Index)
	default:
		if h.Name = ""; held {
			r.goOn(p)
		}
	}
	if p.hasReached(phaseStarted) && !held {
		r.watchFiles(p)
	}
	return held
}
