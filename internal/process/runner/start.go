package runner

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// This file takes a proc from the queue to its fork. One goroutine, spawnLoop, runs the steps of all starts, so a
// step must not block: it passes slow work to runInBackground, or calls suspendStart. The loop then goes on with
// other procs, and resumeStart puts the proc back into the queue later.
//
// A step need not handle what happens while it waits:
//
//   - Stop and Kill call cancelStart, and so does a shutdown. The proc ends, and the context of the work is
//     cancelled.
//   - An upgrade (Detach) cancels the context too. The next runner knows nothing of the start, as with a
//     proc in the queue. Only before_start is handed over: see hook_adopt.go. The next agent repeats a start that
//     waited for its turn: see package waitlist.
//   - In both cases resumeStart drops a result that still arrives.
//   - The lease is checked by the keeper at the fork. If it ran out during the wait, the fork is refused.

// startStep is one step on the way to the fork. It runs in spawnLoop, without mu. It returns nil if the next step
// may follow, errStepWaits if it has suspended the start, or the reason why the start fails.
//
// A step must leave nothing behind that finishProc does not clean up, because the proc can end before the next step.
type startStep func(r *Runner, p *proc) error

// startSteps are run in order for every kind of proc. requestFork follows them.
var startSteps = []startStep{
	(*Runner).waitForFolders,
	(*Runner).saveSocketsBeforeStart,
	(*Runner).initHookState,
	(*Runner).inspectFiles,
	(*Runner).runBeforeStart,
	(*Runner).waitForFolders, // again if before_start has created the user who must own the volumes
	(*Runner).inspectFiles,   // again if before_start has run, since it may have changed the files
	(*Runner).waitForTurn,
	(*Runner).chooseCommand,
	(*Runner).giveSecrets,
	(*Runner).waitForPortFilter,
	(*Runner).joinNetwork,
	(*Runner).createBundle,
}

var (
	// errStepWaits is returned by a step that has suspended the start. It is never reported.
	errStepWaits = errors.New("the start is suspended")
	// errCancelled is the failure of a proc that was stopped before its fork.
	errCancelled = errors.New("stopped before it was started")
)

// maxForking is how many starts the keeper gets at a time. Each start brings four descriptors, which the forks
// before it have to copy.
const maxForking = 6

// spawnLoop prepares all starts, in order, and passes them to the keeper.
func (r *Runner) spawnLoop() {
	for {
		select {
		case <-r.quit:
			return
		case <-r.wakeSpawner:
		}
		for p := r.dequeue(); p != nil; p = r.dequeue() {
			if err := r.runStartSteps(p); err != nil && err != errStepWaits {
				r.failStart(p, err)
			}
		}
	}
}

// pushToQueue appends p to the queue of spawnLoop. Under mu.
func (r *Runner) pushToQueue(p *proc) {
	p.setPhase(phaseQueued)
	r.queue = append(r.queue, p)
	wait.Wake(r.wakeSpawner)
}

// dequeue returns the next proc to start. It returns nil if the queue is empty or the keeper is busy.
func (r *Runner) dequeue() *proc {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.forking >= maxForking {
		return nil
	}
	for len(r.queue) > 0 {
		p := r.queue[0]
		r.queue[0] = nil
		r.queue = r.queue[1:]
		if p.phase == phaseQueued {
			p.setPhase(phasePreparing)
			return p
		}
	}
	r.queue = nil
	return nil
}

// releaseForkSlot makes room for another start. Starts are sent in batches, so that the keeper is woken less often.
// Under mu.
func (r *Runner) releaseForkSlot() {
	r.forking--
	if r.forking <= maxForking/2 && len(r.queue) > 0 {
		wait.Wake(r.wakeSpawner)
	}
}

// runStartSteps runs the steps that p has left, and then asks the keeper to fork it.
func (r *Runner) runStartSteps(p *proc) error {
	s := &p.start
	if rest := s.restOfStep; rest != nil {
		s.restOfStep = nil
		if err := rest(r, p); err != nil {
			return err
		}
	}
	for s.nextStep < len(r.steps) {
		step := r.steps[s.nextStep]
		s.nextStep++
		if err := step(r, p); err != nil {
			return err
		}
	}
	return r.requestFork(p)
}

// failStart ends p, which could not be forked.
func (r *Runner) failStart(p *proc, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p.end.failure = err.Error()
	if p.start.launch != nil { // its command has the values of secrets
		p.end.failure = p.hideSecrets(p.end.failure)
	}
	p.end.unfit = isUnfitError(err)
	if p.end.unfit && (!p.isProbeOrHook() || p.isStandIn()) {
		r.recheckLater(p.start.spec)
	}
	r.finishProc(p, Event{})
}

// suspendStart makes p wait until resumeStart is called. The step must return the result at once, and must not
// touch p after it has released mu. Under mu.
func (p *proc) suspendStart() error {
	if p.stop.requested {
		return errCancelled
	}
	p.setPhase(phaseWaiting)
	return errStepWaits
}

// resumeStart puts the suspended p back into the queue. spawnLoop will call rest, unless it is nil, and then go on
// with the next step. Nothing happens if p or the runner has ended meanwhile. Under mu.
func (r *Runner) resumeStart(p *proc, rest startStep) {
	if p.phase != phaseWaiting || r.stepContext.Err() != nil {
		return
	}
	p.start.restOfStep = rest
	r.pushToQueue(p)
}

// cancelStart carries out the stop of a proc that has no process yet. Under mu.
func (r *Runner) cancelStart(p *proc) {
	switch {
	case p.phase == phasePreparing, p.phase == phaseForking:
		return // suspendStart or onSpawned will see the request
	case p.start.waitsForHook:
		return // the hook's process must end first: abortHookForStop ends it, and continueAfterHook then ends p
	}
	r.queue = slices.DeleteFunc(r.queue, func(q *proc) bool { return q == p })
	p.end.failure = errCancelled.Error()
	r.finishProc(p, Event{})
}

// backgroundWork is the part of a step that may take any time.
type backgroundWork struct {
	// run does the work in a goroutine of its own, and must not touch the proc. It returns the rest of the step,
	// which stores the result in the proc or returns an error. The rest is never called if the start is cancelled,
	// so it must not own anything that has to be freed. ctx ends when the result is not wanted any more.
	run func(ctx context.Context) (rest startStep)
	// patience is how long spawnLoop, and with it every other start, waits for run before the start is suspended.
	patience time.Duration
	// onSlow is called when the patience has run out, and afterSlow when run has then returned, even if the start was
	// cancelled. Both are optional, and are called under mu.
	onSlow, afterSlow func()
}

// runInBackground runs the slow part of a step of p. The step must return the result.
func (r *Runner) runInBackground(p *proc, work backgroundWork) error {
	ctx, cancel := context.WithCancel(r.stepContext)
	done, slow := make(chan startStep), make(chan struct{})
	go func() { // Run does not wait for this goroutine, which may hang in the kernel for ever
		rest := work.run(ctx)
		select {
		case done <- rest:
		case <-slow:
			r.mu.Lock()
			defer r.mu.Unlock()
			r.resumeStart(p, rest)
			if work.afterSlow != nil {
				work.afterSlow()
			}
		}
	}()
	select {
	case rest := <-done:
		cancel()
		return rest(r, p)
	case <-time.After(work.patience):
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	close(slow)
	if work.onSlow != nil {
		work.onSlow()
	}
	p.start.cancelWork = cancel
	return p.suspendStart()
}
