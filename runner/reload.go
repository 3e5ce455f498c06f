package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/selfware/selfware/keeper/leftover"
)

const (
	// reloadStep is the pause between two looks at a child that reloads.
	reloadStep = 10 * time.Millisecond
	// surviveTime is how long a program must go on after a reload, if it says nothing about it.
	surviveTime = 300 * time.Millisecond
	// announceTime is how long a program with a NOTIFY_SOCKET may take to say RELOADING=1.
	announceTime = 2 * time.Second
)

// Reload makes the child called name read its configuration again, after a reload that is under way. It
// returns when the signal is sent or the commands have ended and, if the child says RELOADING=1, when
// READY=1 has followed. did says that in words. If ctx ends, a reload that has begun goes on.
func (r *Runner) Reload(ctx context.Context, name string) (did string, err error) {
	select {
	case is := <-r.beginReload(ctx, name):
		return is.did, is.err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

type reloadResult struct {
	did string
	err error
}

func (r *Runner) beginReload(ctx context.Context, name string) <-chan reloadResult {
	over := make(chan reloadResult, 1)
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range r.byKey {
		if p.name == name && !p.isProbeOrHook() && !r.closed {
			r.owners.Go(func() {
				did, err := r.reload(ctx, p)
				over <- reloadResult{did, err}
			})
			return over
		}
	}
	over <- reloadResult{err: errors.New("it does not run")}
	return over
}

// reload reloads p and notes the outcome. ctx only bounds the wait for an earlier reload.
func (r *Runner) reload(ctx context.Context, p *proc) (did string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := p.hooks
	switch {
	case !p.hasReached(phaseStarted):
		return "", errors.New("it is still starting")
	case h == nil || h.Spec.Hooks.ReloadSignal == "" && len(h.Spec.Hooks.Reload) == 0:
		return "", errors.New("it was started without reload")
	}
	if err := cmp.Or(r.waitWhile(p, func() bool { return ctx.Err() == nil && (h.reloading || h.Name != "") }), ctx.Err()); err != nil {
		return "", err
	}
	h.reloading, p.notify.errno = true, 0
	delete(h.Failures, reloadHook)
	asked := monotonic()
	if did, err = r.askToReload(p); err == nil {
		err = r.awaitReloaded(p, asked)
	}
	if _, done := p.notify.reload.since(asked); done {
		did = joinSome(did+", and it has said READY=1", p.notify.status)
	}
	h.reloading = false
	return did, r.noteReload(p, did, err)
}

// noteReload keeps the outcome of a reload for Live, and returns why it has failed. Under mu.
func (r *Runner) noteReload(p *proc, did string, err error) error {
	switch failures := p.hooks.Failures; {
	case err == nil:
		r.log.Info("reloaded a child", "path", p.name, "how", did)
	case failures[reloadHook] == "" && !errors.Is(err, errHandedOver):
		r.log.Warn("cannot reload a child", "path", p.name, "err", err)
		err = fmt.Errorf("reload failed: %w", err)
		failures[reloadHook] = err.Error()
	}
	if !p.hasEnded() {
		r.saveHooks(p)
	}
	return err
}

// askToReload sends the signal, or runs the commands. Under mu, which it releases to wait.
func (r *Runner) askToReload(p *proc) (did string, err error) {
	h := p.hooks
	if name := h.Spec.Hooks.ReloadSignal; name != "" {
		sig, err := parseSignal(name)
		if err == nil {
			err = leftover.Signal(p.pid, p.startTime, sig)
		}
		if err != nil {
			return "", fmt.Errorf("cannot send %s: %w", name, err)
		}
		return fmt.Sprintf("pid %d has got %s", p.pid, name), nil
	}
	r.runCommand(p, reloadHook, 0)
	if err := r.waitWhile(p, func() bool { return h.Name == reloadHook }); err != nil {
		return "", err
	}
	if why := h.Failures[reloadHook]; why != "" {
		return "", errors.New(why)
	}
	return "its command has succeeded", nil
}

// awaitReloaded waits for what p does about a reload that was asked for at a moment of monotonic. Under mu,
// which it releases to wait.
func (r *Runner) awaitReloaded(p *proc, asked time.Duration) error {
	limit, quiet := DefaultStartTimeout, surviveTime
	if probe := p.hooks.Spec.Probe; probe != nil {
		limit = cmp.Or(probe.StartTimeout, limit)
	}
	if p.notify.fd >= 0 {
		quiet = announceTime
	}
	from := time.Now()
	err := r.waitWhile(p, func() bool {
		r.readLastNotifies(p)
		if p.notify.reload.underWay() {
			return p.notify.errno == 0 && time.Since(from) < limit
		}
		begun, _ := p.notify.reload.since(asked)
		return !begun && time.Since(from) < quiet
	})
	switch {
	case err != nil:
	case p.notify.errno != 0:
		return errors.New(joinSome("it has said "+p.notify.describeErrno(), p.notify.status))
	case p.notify.reload.underWay():
		return fmt.Errorf("it has said RELOADING=1, and no READY=1 within %s", limit)
	}
	return err
}

// errHandedOver: the outcome of a reload is not known.
var errHandedOver = errors.New("the agent of its node restarts; a reload that has begun goes on")

// waitWhile waits for as long as something is true, and fails if p ends or is to stop. Under mu, which it
// releases to wait.
func (r *Runner) waitWhile(p *proc, is func() bool) error {
	for {
		switch end := p.hooks.end; {
		case p.stop.requested || p.notify.leaving:
			return errors.New("it is being stopped")
		case r.ended():
			return errHandedOver
		case end != nil && end.Signal != "":
			return errors.New("the program was killed by " + end.Signal)
		case end != nil:
			return fmt.Errorf("the program has ended with exit code %d", end.Code)
		case !p.hasEnded() && !is():
			return nil
		}
		r.mu.Unlock()
		<-time.After(reloadStep)
		r.mu.Lock()
	}
}
