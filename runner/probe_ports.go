package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/relay/sockets"
)

// listenStep is the least pause between two looks at the ports of a child that starts.
const listenStep = 5 * time.Millisecond

// untilListens returns nil when there is a listener on each of the ports. When ctx ends before, it says where p
// listens instead.
func (r *Runner) untilListens(ctx context.Context, p *proc, ports []sockets.Port) error {
	for began := time.Now(); ; {
		i := slices.IndexFunc(ports, func(port sockets.Port) bool { return !sockets.Listens(port, began) })
		if i < 0 {
			return nil
		}
		select {
		case <-time.After(listenStep + min(time.Since(began)/10, DefaultProbeInterval)):
		case <-ctx.Done():
			if ctx.Err() == context.Canceled {
				return ctx.Err()
			}
			return r.notListening(p, ports[i])
		}
	}
}

func (r *Runner) notListening(p *proc, port sockets.Port) error {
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

// Serves tells whether a process is up and ready, and not about to end.
func (r *Runner) Serves(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	return p != nil && p.hasReached(phaseUp) && p.health.unready == "" && !p.stop.requested && !p.notify.leaving
}
