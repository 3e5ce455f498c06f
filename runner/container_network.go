package runner

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/container/netns"
	"github.com/selfware/selfware/internal/wait"
	"github.com/selfware/selfware/keeper/leftover"
)

// This file gives containers their networks (package netns). Each network has one pasta, which runs as a service. A
// network outlives its container for a moment, so that a restart need not wait for a new pasta.

const (
	// networkIdleTime is how long a network waits for the next run of its child.
	networkIdleTime = 2 * time.Second
	// maxNetworkStartTime limits the wait for a new pasta, and networkPollInterval is how often its work is checked.
	maxNetworkStartTime = 20 * time.Second
	networkPollInterval = 2 * time.Millisecond
	// A pasta that has exited is restarted at once, but at most once in pastaRestartInterval.
	pastaRestartInterval = time.Second

	networkName = ServiceMark + "network"
)

// network is the network of a container. It is guarded by Runner.mu.
type network struct {
	key   string // of its pasta
	child string // the name of the child that uses it, or has used it last
	// namespaces is nil while the network is being created. For an adopted network it is nil until reopenNetwork.
	namespaces *netns.Namespaces
	inUse      bool
	connected  bool   // pasta has set up the network at least once
	failure    string // why the first pasta has exited before that
	started    time.Time
	idleTimer  *time.Timer
}

func isNetworkKey(key string) bool { return strings.HasPrefix(key, networkName+" ") }

// joinNetwork is the start step that gives a container its network.
func (r *Runner) joinNetwork(p *proc) error {
	if !p.start.spec.Container.NeedsNetwork() {
		return nil
	}
	n, isNew := r.takeNetwork(p)
	if !isNew {
		return nil
	}
	return r.runInBackground(p, backgroundWork{run: func(ctx context.Context) startStep {
		err := r.createNetwork(ctx, n)
		return func(*Runner, *proc) error {
			if err != nil {
				return unfitError{fmt.Errorf("cannot start: cannot create its network: %v", err)}
			}
			return nil
		}
	}})
}

// takeNetwork gives p an idle network of its child. If there is none, p gets a network that has yet to be created.
func (r *Runner) takeNetwork(p *proc) (_ *network, isNew bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, n := range r.containers.networks {
		if !n.inUse && n.child == p.name {
			n.idleTimer.Stop()
			n.inUse, p.container.network = true, n
			return n, false
		}
	}
	n := &network{key: networkName + " " + rand.Text(), child: p.name, inUse: true}
	r.containers.networks[n.key], p.container.network = n, n
	return n, true
}

// createNetwork creates the namespaces of n, and waits until pasta has connected them.
func (r *Runner) createNetwork(ctx context.Context, n *network) error {
	namespaces, err := netns.Create()
	if err != nil {
		return err
	}
	r.mu.Lock()
	if r.containers.networks[n.key] == nil {
		r.mu.Unlock()
		return errors.Join(errCancelled, namespaces.Close())
	}
	n.namespaces = namespaces
	r.startPasta(n)
	r.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, maxNetworkStartTime)
	defer cancel()
	for wait.Sleep(ctx, networkPollInterval) {
		connected := namespaces.IsConnected()
		r.mu.Lock()
		n.connected = connected
		failure := n.failure
		r.mu.Unlock()
		if failure != "" {
			return errors.New(failure)
		}
		if connected {
			return nil
		}
	}
	return fmt.Errorf("pasta has not set it up within %s", maxNetworkStartTime)
}

// startPasta starts the pasta of n, unless it runs. Under mu.
func (r *Runner) startPasta(n *network) {
	if r.closed || r.byKey[n.key] != nil || r.containers.networks[n.key] == nil || n.namespaces == nil {
		return
	}
	n.started = time.Now()
	pasta, err := netns.FindPasta()
	if err != nil {
		r.onPastaEnd(Event{Key: n.key, Err: err.Error()})
		return
	}
	argv := append([]string{"/proc/self/exe"}, n.namespaces.PastaArgs(pasta)...)
	p := newProc(n.key, networkName, &Spec{Key: n.key, Name: networkName, Argv: argv, Tail: true})
	p.output.unlogged = n.child == trialName
	r.registerAndQueue(p)
}

// onPastaEnd restarts a pasta that has exited, if a container needs it. Under mu.
func (r *Runner) onPastaEnd(e Event) {
	switch n := r.containers.networks[e.Key]; {
	case n == nil:
	case !n.inUse:
		r.closeNetwork(n)
	case !n.connected:
		n.failure = "pasta has exited: " + cmp.Or(e.Err, sanitizeText(netns.PastaFailure(e.Tail), maxHealthReason))
	default:
		time.AfterFunc(pastaRestartInterval-time.Since(n.started), func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.startPasta(n)
		})
	}
}

// reopenNetwork opens the namespaces of an adopted network through the container p. Under mu.
func (r *Runner) reopenNetwork(n *network, p *proc) {
	if n.namespaces != nil {
		return
	}
	namespaces, err := netns.OfProcess(p.pid)
	if err != nil {
		return // the program has just exited
	}
	if !leftover.Runs(p.pid, p.startTime) { // the pid may belong to another process by now
		namespaces.Close()
		return
	}
	n.namespaces, n.connected, n.failure = namespaces, true, ""
	r.startPasta(n)
}

// releaseNetwork is called when the container of n has ended. Under mu.
func (r *Runner) releaseNetwork(n *network) {
	n.inUse = false
	if !n.connected || r.byKey[n.key] == nil || r.closed {
		r.closeNetwork(n)
		return
	}
	var timer *time.Timer
	timer = time.AfterFunc(networkIdleTime, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if !n.inUse && n.idleTimer == timer {
			r.closeNetwork(n)
		}
	})
	n.idleTimer = timer
}

// closeNetwork kills the pasta of n, and releases its namespaces. Under mu.
func (r *Runner) closeNetwork(n *network) {
	if r.containers.networks[n.key] != nil {
		r.forgetNetwork(n)
		r.killProc(r.byKey[n.key])
	}
}

// forgetNetwork releases the runner's own hold on n. Under mu.
func (r *Runner) forgetNetwork(n *network) {
	delete(r.containers.networks, n.key)
	if n.namespaces != nil {
		n.namespaces.Close()
	}
}
