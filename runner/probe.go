package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/supervisor/health"
)

// maxProbes bounds the checks that are made at the same time.
const maxProbes = 32

// probe makes the probe of p until it passes. Then, when min_uptime is over too, it calls
// confirmUp. If the probe does not pass in time, p is killed, and its last event is Failed. ctx
// ends when p ends or is to stop.
func (r *Runner) probe(ctx context.Context, p *proc, s *Spec) {
	r.mu.Lock()
	born := p.start.forkedAt
	r.mu.Unlock()
	limit := cmp.Or(s.Probe.StartTimeout, DefaultStartTimeout)
	// A child that was adopted after its deadline gets one more attempt.
	last := time.Now().Add(min(limit, cmp.Or(s.Probe.Timeout, DefaultProbeTimeout)))
	deadline := born.Add(limit)
	if deadline.Before(last) {
		deadline = last
	}
	err := r.untilUp(ctx, p, s, deadline)
	switch {
	case ctx.Err() != nil:
		return // it ends, or another runner goes on
	case err != nil:
		r.notReady(p, fmt.Sprintf("not ready within %s: %v", limit, err))
		return
	}
	select {
	case <-ctx.Done():
	case <-time.After(s.MinUptime - time.Since(born)):
		r.mu.Lock()
		defer r.mu.Unlock()
		r.confirmUp(p)
	}
}

// untilUp returns nil when the probe has passed, or an error when the deadline or ctx is over.
func (r *Runner) untilUp(ctx context.Context, p *proc, s *Spec, deadline time.Time) error {
	if s.Probe.Notify {
		return r.untilReady(ctx, p, deadline)
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if len(s.Probe.Listens) > 0 {
		return r.untilListens(ctx, p, s.Probe.Listens)
	}
	return r.untilPass(ctx, s)
}

// untilReady returns nil when p has said READY=1. p may put off the deadline.
func (r *Runner) untilReady(ctx context.Context, p *proc, deadline time.Time) error {
	for {
		r.mu.Lock()
		if time.Until(deadline) <= 0 {
			r.readLastNotifies(p) // this process may have been stopped, and p was in time
		}
		ready := p.notify.ready
		if by := time.Now().Add(p.notify.extendedUntil - BootTime()); by.After(deadline) {
			deadline = by
		}
		r.mu.Unlock()
		left := time.Until(deadline)
		switch {
		case ready:
			return nil
		case left <= 0:
			return errors.New("it has not said READY=1")
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-p.notify.changed:
		case <-time.After(left):
		}
	}
}

// notReady kills p, unless it has ended or is being stopped.
func (r *Runner) notReady(p *proc, why string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.hasEnded() || p.stop.requested {
		return
	}
	p.end.failure = why
	if p.notify.fd >= 0 {
		p.end.failure += p.unreachable()
	}
	r.killNow(p)
}

// untilPass returns nil when the probe has passed. At the deadline of ctx it returns the last
// failure from before that.
func (r *Runner) untilPass(ctx context.Context, s *Spec) error {
	last := errors.New("no attempt has ended")
	deadline, _ := ctx.Deadline()
	check := r.checkOf(s, target{s.Probe.TCP, s.Probe.HTTP, s.Probe.GRPC, s.Probe.Exec})
	passed, need := 0, max(1, s.Probe.SuccessThreshold)
	for {
		err := r.attempt(ctx, cmp.Or(s.Probe.Timeout, DefaultProbeTimeout), check)
		if err == nil {
			if passed++; passed >= need {
				return nil
			}
			err = fmt.Errorf("it has passed %d of %d times in a row", passed, need)
		} else {
			passed = 0
		}
		if ctx.Err() == nil && time.Now().Before(deadline) {
			last = err
		}
		select {
		case <-ctx.Done():
			return last
		case <-time.After(cmp.Or(s.Probe.Interval, DefaultProbeInterval)):
		}
	}
}

// attempt makes a check once, as soon as fewer than maxProbes are under way.
func (r *Runner) attempt(ctx context.Context, timeout time.Duration, check health.HealthCheck) error {
	select {
	case r.probing <- struct{}{}:
		defer func() { <-r.probing }()
	case <-ctx.Done():
		return ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if found := check.Check(ctx); found.Kind == health.KindUnhealthy {
		return errors.New(found.Reason)
	}
	return nil
}

// target is what a check asks. Exactly one field is set.
type target struct {
	tcp, http, grpc string
	exec            []string
}

// check tests that exactly one field is set, or else the kind of check for which the child itself
// sends notifications: it is called told, and notifies says whether it is chosen.
func (t target) check(what, told string, notifies bool) error {
	set := 0
	for _, is := range []bool{t.tcp != "", t.http != "", t.grpc != "", len(t.exec) > 0, notifies} {
		if is {
			set++
		}
	}
	if set != 1 {
		return fmt.Errorf("%s needs exactly one of tcp, http, grpc, exec and %s", what, told)
	}
	return nil
}

// checkOf returns the check of t for a process of s.
func (r *Runner) checkOf(s *Spec, t target) health.HealthCheck {
	switch {
	case t.tcp != "":
		return health.TCP{Address: t.tcp}
	case t.http != "":
		return health.HTTP{URL: t.http}
	case t.grpc != "":
		address, service, _ := strings.Cut(t.grpc, "/")
		return health.GRPC{Address: address, Service: service}
	}
	return health.Func("exec "+t.exec[0], func(ctx context.Context) error { return r.probeExec(ctx, s, t.exec) })
}

// probeExec runs a program that checks a child. It is a process like any other, without output and
// without events. probeExec returns when the program has ended; if ctx ends earlier, it is killed.
func (r *Runner) probeExec(ctx context.Context, s *Spec, argv []string) error {
	ended := make(chan Event, 1)
	probe := newProc(probeMark+s.Key, s.Name, execProbeSpec(s, argv))
	probe.end.report = ended
	if err := r.enqueueFreed(ctx, probe); err != nil {
		return err
	}
	var end Event
	select {
	case end = <-ended:
	case <-ctx.Done():
		r.Kill(probe.key)
		select {
		case end = <-ended:
		case <-r.quit: // it sleeps in the kernel, and Run does not wait for it any more
			return ctx.Err()
		}
		return fmt.Errorf("%s did not end in time", argv[0])
	}
	switch {
	case end.Kind == Failed:
		return errors.New(end.Err)
	case end.Signal != "":
		return fmt.Errorf("%s ended by %s", argv[0], end.Signal)
	case end.Code != 0:
		return fmt.Errorf("%s exited with %d", argv[0], end.Code)
	}
	return nil
}

// execProbeSpec returns the Spec that runs argv as a check of the child with the Spec s.
func execProbeSpec(s *Spec, argv []string) *Spec {
	return &Spec{
		Name: s.Name, Argv: argv, Dir: s.Dir, User: s.User, Group: s.Group, Sandbox: s.Sandbox, Secrets: s.Secrets,
		Env: s.Env, EnvFile: s.EnvFile, MoreEnvFiles: s.MoreEnvFiles, EnvInherit: s.EnvInherit,
		Exclusive: s.Exclusive, // the check may act for the child, so it must not outlive the lease either
	}
}

// enqueueFreed is enqueue, but waits until the key of p is free. The last run of the same probe may
// be ending still, and that is not the child's fault.
func (r *Runner) enqueueFreed(ctx context.Context, p *proc) error {
	for {
		err := r.enqueue(p)
		if !errors.Is(err, ErrKeyInUse) {
			return err
		}
		select {
		case <-ctx.Done():
			return errors.New("the run before does not end")
		case <-time.After(lingerStep):
		}
	}
}

// probeMark is the prefix of the keys of exec probes. No caller may use it.
const probeMark = "\x00probe of "

func isProbe(key string) bool { return strings.HasPrefix(key, probeMark) }
