package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/relay/sockets"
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
		case <-time.After(minListenPollInterval + min(time.Since(began)/10, DefaultProbeInterval)):
		case <-ctx.Done():
			if ctx.Err() == context.Canceled {
				return ctx.Err()
			}
			return r.explainNotListening(p, ports[i])
		}
	}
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

// Serves reports whether a process is up and ready, and is not being stopped or about to exit.
func (r *Runner) Serves(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	return p != nil && p.isServing()
}

// isServing reports whether p is up and ready, and not about to end. Under mu.
func (p *proc) isServing() bool {
	return p.hasReached(phaseUp) && p.health.unready == "" && !p.stop.requested && !p.notify.leaving
}
