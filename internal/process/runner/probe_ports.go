package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/sockets"
)

// minListenPollInterval is the shortest pause between two checks of the ports of a starting child.
const minListenPollInterval = 5 * time.Millisecond

// firstStartupExplanation is how long a start waits for a port or a check before Process.StartupFailure says why.
const firstStartupExplanation = 3 * time.Second

// waitForListeners returns nil when each of the ports has a listener. If the deadline of ctx passes
// first, the error says where p listens instead.
func (r *Runner) waitForListeners(ctx context.Context, p *proc, ports []sockets.Port) error {
	defer r.setStartupFailure(p, "")
	explainAfter := firstStartupExplanation
	for began := time.Now(); ; {
		i := slices.IndexFunc(ports, func(port sockets.Port) bool { return !sockets.Listens(port, began) })
		if i < 0 {
			return nil
		}
		if waited := time.Since(began); waited >= explainAfter {
			r.setStartupFailure(p, r.explainNotListening(p, ports[i]).Error())
			explainAfter = 2 * waited // an explanation reads much of /proc
		}
		select {
		case <-time.After(listenPollInterval(began)):
		case <-ctx.Done():
			if ctx.Err() == context.Canceled {
				return ctx.Err()
			}
			return r.explainNotListening(p, ports[i])
		}
	}
}

// delayFirstCheck returns when the Delay of the startup check has ended, or when ctx ends.
func (r *Runner) delayFirstCheck(ctx context.Context, p *proc, s *Spec, forkedAt time.Time) {
	if s.Probe.Delay <= 0 {
		return
	}
	defer r.setStartupFailure(p, "")
	ctx, cancel := context.WithDeadline(ctx, forkedAt.Add(s.Probe.Delay))
	defer cancel()
	for !r.listensOnAnyPort(s, forkedAt) && wait.Sleep(ctx, listenPollInterval(forkedAt)) {
		if time.Since(forkedAt) >= firstStartupExplanation {
			r.setStartupFailure(p, fmt.Sprintf("its first startup check runs when it listens on a port, or after %s", s.Probe.Delay))
		}
	}
}

func (r *Runner) listensOnAnyPort(s *Spec, since time.Time) bool {
	if c := s.Container; len(s.Probe.DelayPorts) == 0 && c != nil && !c.HostNetwork {
		listeners := sockets.InNetworkOf(sockets.Port{Network: "tcp", Netns: r.NetworkOf(c.Child)})
		return slices.ContainsFunc(listeners, func(l sockets.Socket) bool { return !l.Addr.Addr().IsLoopback() })
	}
	return slices.ContainsFunc(s.Probe.DelayPorts, func(port sockets.Port) bool { return sockets.Listens(port, since) })
}

// listenPollInterval returns the pause before the next check of the ports, which grows with the wait.
func listenPollInterval(waitingSince time.Time) time.Duration {
	return minListenPollInterval + min(time.Since(waitingSince)/10, DefaultProbeInterval)
}

func (r *Runner) setStartupFailure(p *proc, why string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p.health.startupFailure = why
}

func (r *Runner) explainNotListening(p *proc, port sockets.Port) error {
	if port.Netns != "" {
		return explainContainerNotListening(port)
	}
	r.mu.Lock()
	pid := p.pid
	r.mu.Unlock()
	others := sockets.OfGroup(pid, port.Network)
	if len(others) == 0 {
		return fmt.Errorf("it does not listen on its port %s, nor on any other", port)
	}
	return fmt.Errorf("it does not listen on its port %s of localhost, but on %s: pass $(PORT) to it, or write its port as `listen`",
		port, strings.Join(others[:min(len(others), 4)], ", "))
}

func explainContainerNotListening(port sockets.Port) error {
	var others []string
	for _, s := range sockets.InNetworkOf(port) {
		others = append(others, s.Addr.String())
	}
	if len(others) == 0 {
		return fmt.Errorf("it does not listen on its port %s, nor on any other", port)
	}
	return fmt.Errorf("it does not listen on 0.0.0.0:%d in its container, but on %s: change its settings, or write its port as `listen`",
		port.Number, strings.Join(others[:min(len(others), 4)], ", "))
}

// IsUnhealthy reports whether a process is being stopped because it has failed its liveness check.
func (r *Runner) IsUnhealthy(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	return p != nil && !p.stop.unhealthy.IsHealthy()
}

// Serves reports whether a process is up and ready, and is not being stopped or about to exit.
func (r *Runner) Serves(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	return p != nil && p.isServing()
}

// isServing reports whether p is up and ready, and not about to end. Under mu.
func (p *proc) isServing() bool {
	return p.hasReached(phaseUp) && p.health.notReady == "" && !p.stop.requested && !p.notify.leaving
}
