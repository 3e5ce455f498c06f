package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
)

const (
	// reloadPollInterval is the pause between two checks of a child that is reloading.
	reloadPollInterval = 10 * time.Millisecond
	// reloadSurviveTime is how long a program without a NOTIFY_SOCKET must keep running for its reload
	// to count as successful.
	reloadSurviveTime = 300 * time.Millisecond
	// reloadAnnounceTime is how long a program with a NOTIFY_SOCKET may take to send RELOADING=1.
	reloadAnnounceTime = 2 * time.Second
)

// Reload makes the child called name read its configuration again. It first waits for any reload that is
// in progress. It returns when the signal has been sent or the commands have exited and, if the child
// sends RELOADING=1, when READY=1 has followed. did describes what happened. If ctx ends, a reload that
// has begun continues.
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
			r.goroutines.Go(func() {
				did, err := r.reloadProc(ctx, p)
				over <- reloadResult{did, err}
			})
			return over
		}
	}
	over <- reloadResult{err: errors.New("it does not run")}
	return over
}

// reloadProc reloads p and records the result. ctx only limits the wait for an earlier reload.
func (r *Runner) reloadProc(ctx context.Context, p *proc) (did string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := p.hooks
	switch {
	case !p.hasReached(phaseStarted):
		return "", errors.New("it is still starting")
	case h == nil || h.Spec.Hooks.ReloadSignal == "" && len(h.Spec.Hooks.Reload) == 0:
		return "", errors.New("it was started without reload")
	}
	isBusy := func() bool { return ctx.Err() == nil && (h.reloading || h.Name != "") }
	if err := cmp.Or(r.waitWhile(p, isBusy), ctx.Err()); err != nil {
		return "", err
	}
	h.reloading = true
	p.notify.errno = 0
	delete(h.Failures, reloadHook)
	asked := monotonicNow()
	if did, err = r.triggerReload(p); err == nil {
		err = r.waitForReloadResult(p, asked)
	}
	if _, done := p.notify.reload.progressSince(asked); done {
		did = textutil.JoinClauses(did+", and it has said READY=1", p.notify.status)
	}
	h.reloading = false
	return did, r.recordReloadResult(p, did, err)
}

// recordReloadResult keeps the result of a reload for Live, and returns the error for the caller. Under
// mu.
func (r *Runner) recordReloadResult(p *proc, did string, err error) error {
	switch failures := p.hooks.Failures; {
	case err == nil:
		r.log.Info("reloaded a child", "path", p.name, "how", did)
	case failures[reloadHook] == "" && !errors.Is(err, errHandedOver):
		r.log.Warn("cannot reload a child", "path", p.name, "err", err)
		err = fmt.Errorf("reload failed: %w", err)
		failures[reloadHook] = err.Error()
	}
	if !p.hasEnded() {
		r.saveHookState(p)
	}
	return err
}

// triggerReload sends the reload signal, or runs the reload commands. Under mu, which it releases while
// it waits.
func (r *Runner) triggerReload(p *proc) (did string, err error) {
	h := p.hooks
	if name := h.Spec.Hooks.ReloadSignal; name != "" {
		sig, err := parseSignal(name)
		if err == nil {
			err = leftover.Signal(p.pid, p.startTime, sig)
		}
		if err != nil {
			return "", fmt.Errorf("cannot send %s: %w", name, err)
		}
		return fmt.Sprintf("pid %d received %s", p.pid, name), nil
	}
	r.queueHookCommand(p, reloadHook, 0)
	if err := r.waitWhile(p, func() bool { return h.Name == reloadHook }); err != nil {
		return "", err
	}
	if why := h.Failures[reloadHook]; why != "" {
		return "", errors.New(why)
	}
	return "its command has succeeded", nil
}

// waitForReloadResult waits for the reaction of p to a reload that was triggered at requestedAt, a value
// of monotonicNow. Under mu, which it releases while it waits.
func (r *Runner) waitForReloadResult(p *proc, requestedAt time.Duration) error {
	limit, quiet := DefaultStartTimeout, reloadSurviveTime
	if probe := p.hooks.Spec.Probe; probe != nil {
		limit = cmp.Or(probe.StartTimeout, limit)
	}
	if p.notify.fd >= 0 {
		quiet = reloadAnnounceTime
	}
	from := time.Now()
	err := r.waitWhile(p, func() bool {
		r.readPendingNotifications(p)
		if p.notify.reload.isInProgress() {
			return p.notify.errno == 0 && time.Since(from) < limit
		}
		begun, _ := p.notify.reload.progressSince(requestedAt)
		return !begun && time.Since(from) < quiet
	})
	switch {
	case err != nil:
	case p.notify.errno != 0:
		return errors.New(textutil.JoinClauses("it has said "+p.notify.describeErrno(), p.notify.status))
	case p.notify.reload.isInProgress():
		return fmt.Errorf("it has said RELOADING=1, and no READY=1 within %s", limit)
	}
	return err
}

// errHandedOver means that this runner ends before the result of a reload is known.
var errHandedOver = errors.New("the agent of its node restarts; a reload that has begun goes on")

// waitWhile waits for as long as condition returns true. It fails if p exits or is being stopped. Under
// mu, which it releases while it waits.
func (r *Runner) waitWhile(p *proc, condition func() bool) error {
	for {
		switch end := p.hooks.end; {
		case p.stop.requested || p.notify.leaving:
			return errors.New("it is being stopped")
		case r.isDetachedOrLost():
			return errHandedOver
		case end != nil && end.Signal != "":
			return errors.New("the program was killed by " + end.Signal)
		case end != nil:
			return fmt.Errorf("the program has ended with exit code %d", end.Code)
		case !p.hasEnded() && !condition():
			return nil
		}
		r.mu.Unlock()
		<-time.After(reloadPollInterval)
		r.mu.Lock()
	}
}
