package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/proxyproto"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/supervisor/health"
)

// maxConcurrentChecks is how many health checks may run at the same time.
const maxConcurrentChecks = 32

// runStartupProbe repeats the startup check of p until it passes. When min_uptime has passed too, it
// calls completeStart. If the check does not pass in time, p is killed, and its last event is Failed.
// ctx ends when p exits or is stopped.
func (r *Runner) runStartupProbe(ctx context.Context, p *proc, s *Spec) {
	r.mu.Lock()
	born := p.start.forkedAt
	r.mu.Unlock()
	r.delayFirstCheck(ctx, p, s, born)
	limit := cmp.Or(s.Probe.StartTimeout, DefaultStartTimeout)
	// A child that was adopted after its deadline gets one more attempt.
	last := time.Now().Add(min(limit, cmp.Or(s.Probe.Timeout, DefaultProbeTimeout)))
	deadline := born.Add(limit)
	if deadline.Before(last) {
		deadline = last
	}
	for {
		err := r.waitForProbe(ctx, p, s, deadline)
		if ctx.Err() != nil {
			return // p is ending, or the next runner takes over
		}
		if err == nil {
			break
		}
		extra := r.onStartTimeout(p, limit, err)
		if extra == 0 {
			return
		}
		deadline = time.Now().Add(extra)
	}
	select {
	case <-ctx.Done():
	case <-time.After(s.MinUptime - time.Since(born)):
		r.mu.Lock()
		defer r.mu.Unlock()
		r.completeStart(p)
	}
}

// waitForProbe returns nil when the startup check has passed, or an error when the deadline passes or
// ctx ends.
func (r *Runner) waitForProbe(ctx context.Context, p *proc, s *Spec, deadline time.Time) error {
	if s.Probe.Notify {
		return r.waitForReadyNotification(ctx, p, deadline)
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if len(s.Probe.Listens) > 0 {
		return r.waitForListeners(ctx, p, s.Probe.Listens)
	}
	return r.repeatCheckUntilPassed(ctx, p, s)
}

// waitForReadyNotification returns nil when p has sent READY=1. p can extend the deadline.
func (r *Runner) waitForReadyNotification(ctx context.Context, p *proc, deadline time.Time) error {
	for {
		r.mu.Lock()
		if time.Until(deadline) <= 0 {
			r.readPendingNotifications(p) // p may have been in time while this process was suspended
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

// onStartTimeout kills p so that its last event is Failed, unless p has ended or is being stopped. If a pause gives p more
// time, it returns that time instead. lastErr is the last failure of the startup check.
func (r *Runner) onStartTimeout(p *proc, limit time.Duration, lastErr error) (extra time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.hasEnded() || p.stop.requested {
		return 0
	}
	if extra := p.health.pause.extraStartTime(limit); extra > 0 {
		return extra
	}
	p.end.failure = fmt.Sprintf("not ready within %s: %v", limit, lastErr)
	if p.notify.fd >= 0 {
		p.end.failure += p.describeUnreachableSocket()
	}
	r.killNow(p)
	return 0
}

// repeatCheckUntilPassed returns nil when the startup check has passed. At the deadline of ctx it
// returns the last failure before that deadline.
func (r *Runner) repeatCheckUntilPassed(ctx context.Context, p *proc, s *Spec) error {
	defer r.setStartupFailure(p, "")
	began := time.Now()
	last := errors.New("no attempt has ended")
	deadline, _ := ctx.Deadline()
	check := r.newHealthCheck(p, s, checkTarget{s.Probe.TCP, s.Probe.HTTP, s.Probe.GRPC, s.Probe.Exec})
	passed, need := 0, max(1, s.Probe.SuccessThreshold)
	for {
		attempt, pause := time.Now(), cmp.Or(s.Probe.Interval, DefaultProbeInterval)
		err := r.runCheckOnce(ctx, cmp.Or(s.Probe.Timeout, DefaultProbeTimeout), check)
		if err == nil {
			passed++
			if passed >= need {
				return nil
			}
			err = fmt.Errorf("it has passed %d of %d times in a row", passed, need)
		} else {
			passed, pause = 0, s.pauseAfterFailedCheck(pause, began, attempt)
		}
		if ctx.Err() == nil && time.Now().Before(deadline) {
			last = err
		}
		if time.Since(began) >= firstStartupExplanation {
			r.setStartupFailure(p, "its startup check has not passed: "+sanitizeText(last.Error(), maxHealthReason))
		}
		if !wait.Sleep(ctx, pause) {
			return last
		}
	}
}

// runCheckOnce runs a check, as soon as fewer than maxConcurrentChecks are running.
func (r *Runner) runCheckOnce(ctx context.Context, timeout time.Duration, check health.HealthCheck) error {
	select {
	case r.checkSlots <- struct{}{}:
		defer func() { <-r.checkSlots }()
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

// checkTarget is what a health check connects to or runs. At most one field is set.
type checkTarget struct {
	tcp, http, grpc string
	exec            []string
}

// validate checks that exactly one kind of check is chosen: either a field of t, or the kind in which
// the child itself sends notifications. notifyKey is the name of that kind, and usesNotify says whether
// it is chosen.
func (t checkTarget) validate(what, notifyKey string, usesNotify bool) error {
	set := 0
	for _, is := range []bool{t.tcp != "", t.http != "", t.grpc != "", len(t.exec) > 0, usesNotify} {
		if is {
			set++
		}
	}
	if set != 1 {
		return fmt.Errorf("%s needs exactly one of tcp, http, grpc, exec and %s", what, notifyKey)
	}
	return nil
}

// newHealthCheck returns the check of t for the child p, whose Spec is s.
func (r *Runner) newHealthCheck(p *proc, s *Spec, t checkTarget) health.HealthCheck {
	netns := ""
	if c := s.Container; c != nil && !c.HostNetwork {
		netns = r.NetworkOf(c.Child)
	}
	switch {
	case t.tcp != "":
		return networkCheck{health.TCP{Address: t.tcp}, s.ProxyPorts, netns}
	case t.http != "":
		return networkCheck{health.HTTP{URL: t.http}, s.ProxyPorts, netns}
	case t.grpc != "":
		address, service, _ := strings.Cut(t.grpc, "/")
		return networkCheck{health.GRPC{Address: address, Service: service}, s.ProxyPorts, netns}
	}
	return r.newExecCheck(p, s, t.exec)
}

// networkCheck is a check that sends a PROXY header if it connects to one of proxyPorts. For a container it
// connects from inside.
type networkCheck struct {
	health.HealthCheck
	proxyPorts []int
	netns      string // see NetworkOf; "" for the network of the machine
}

// Check implements health.HealthCheck.
func (c networkCheck) Check(ctx context.Context) health.HealthStatus {
	if c.netns != "" {
		ctx = proxyproto.WithDialer(ctx, func(ctx context.Context, network, address string) (net.Conn, error) {
			return netns.Dial(ctx, c.netns, network, address)
		})
	}
	return c.HealthCheck.Check(proxyproto.WithPorts(ctx, c.proxyPorts))
}

// runExecProbe runs a program that checks a child, and returns when the program has exited. If ctx ends
// first, the program is killed. The keeper forks it like any other process, but it has no log and
// produces no events. If output is nil, the output of the program is discarded.
func (r *Runner) runExecProbe(ctx context.Context, s *Spec, output *checkOutput, argv []string) error {
	ended := make(chan Event, 1)
	probe := newProc(probeKeyPrefix+s.Key, s.Name, execProbeSpec(s, argv))
	probe.end.report = ended
	probe.output.check = output
	if err := r.enqueueWhenKeyFree(ctx, probe); err != nil {
		return err
	}
	var end Event
	select {
	case end = <-ended:
	case <-ctx.Done():
		r.Kill(probe.key)
		select {
		case end = <-ended:
		case <-r.quit: // the program sleeps in the kernel, and Run no longer waits for it
			return ctx.Err()
		}
		return fmt.Errorf("%s did not end in time", nameInFile(argv[0]))
	}
	switch {
	case end.Kind == Failed:
		return errors.New(end.Err)
	case end.Signal != "":
		return fmt.Errorf("%s ended by %s", nameInFile(argv[0]), end.Signal)
	case end.Code != 0:
		return fmt.Errorf("%s exited with %d", nameInFile(argv[0]), end.Code)
	}
	return nil
}

// execProbeSpec returns the Spec that runs argv as a check of the child with the Spec s.
func execProbeSpec(s *Spec, argv []string) *Spec {
	return &Spec{
		Name: s.Name, Argv: argv, Dir: s.Dir, User: s.User, Group: s.Group, Sandbox: s.Sandbox, Secrets: s.Secrets, Folders: s.Folders,
		Env: s.Env, EnvFile: s.EnvFile, MoreEnvFiles: s.MoreEnvFiles, ComposeEnv: s.ComposeEnv, EnvInherit: s.EnvInherit,
		EitherEnvFormat: s.EitherEnvFormat, followsStart: true,
		Container: s.Container,
		Exclusive: s.Exclusive, // the check may act for the child, so it must not outlive the lease either
	}
}

// enqueueWhenKeyFree is like enqueue, but waits until the key of p is free. The previous run of the same
// probe may still be exiting, and that is not the child's fault.
func (r *Runner) enqueueWhenKeyFree(ctx context.Context, p *proc) error {
	for {
		err := r.enqueue(p)
		if !errors.Is(err, ErrKeyInUse) {
			return err
		}
		if !wait.Sleep(ctx, keyFreePollInterval) {
			return errors.New("the run before does not end")
		}
	}
}

// probeKeyPrefix begins the keys of exec probes and hook commands. Callers of Start must not use it.
const probeKeyPrefix = "\x00probe of "

func isProbeKey(key string) bool { return strings.HasPrefix(key, probeKeyPrefix) }
