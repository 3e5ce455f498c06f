package relay

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/relay/route"
	"github.com/selfware/selfware/internal/wire/link"
)

// relay is the state of Serve.
type relay struct {
	cfg  Config
	ctx  context.Context
	quit context.CancelCauseFunc
	wg   sync.WaitGroup
	tls  mux.TLS
	// lease is Update.Lease.
	lease atomic.Int64
	// queued is the total size of all queued datagrams.
	queued atomic.Int64
	// grown is the counter that tunnel.grown points to.
	grown atomic.Int64
	// pausing counts the clients in pauseBeforeRetry.
	pausing atomic.Int64

	mu         sync.Mutex // never held while waiting for the network
	node       *Node      // nil before the first Update
	known      link.PortsDown
	services   *Services // nil on a node without containers
	containers containerService
	sites      siteService
	named      namedService
	addresses  map[string]*address // by ID
	frontends  map[binding]*frontend
	runs       map[string]*run // by path
	sleepers   sleepers
	peers      map[string]*peer      // by node id
	watches    map[string]*nodeWatch // by node id
	tunnels    map[*tunnel]string    // with the id of the other node
	gate       gate
	table      route.Table
	rng        *rand.Rand
	flows      map[*flow]bool
	// busy counts the connections from clients and from other relays, from the moment they arrive. held
	// counts those that wait for a program.
	busy, held    int
	accepting     int    // sockets that may have accepted a client which is not counted yet
	flowLeft      signal // fires when an admitted flow stops receiving from its run
	reportChanged signal // fires when the Report for the agent may have changed
	outageBegan   signal // fires when a node becomes unreachable
	expiry        *time.Timer
	retired       bool
}

// signal wakes all goroutines that wait for it. It is guarded by relay.mu.
type signal struct{ c chan struct{} }

func (s *signal) nextFiring() <-chan struct{} {
	if s.c == nil {
		s.c = make(chan struct{})
	}
	return s.c
}

func (s *signal) fire() {
	if s.c != nil {
		close(s.c)
		s.c = nil
	}
}

// Serve runs a relay until ctx ends or the relay has finished retiring. Connections that remain then are
// reset.
func Serve(ctx context.Context, cfg Config) error {
	r := &relay{
		cfg: cfg, addresses: make(map[string]*address), frontends: make(map[binding]*frontend), peers: make(map[string]*peer),
		tunnels: make(map[*tunnel]string), table: make(route.Table), flows: make(map[*flow]bool), rng: rand.New(rand.NewPCG(cfg.Seed, 0)),
		watches: make(map[string]*nodeWatch), named: namedService{instances: make(map[string]*namedInstance)},
	}
	r.ctx, r.quit = context.WithCancelCause(ctx)
	r.tls.SetKnown(r.lookUpNodeKey)
	r.wg.Go(func() { r.acceptLoop(cfg.Control, func(c net.Conn) { r.wg.Go(func() { r.serveAgent(c) }) }) })
	for sleepOrWake(r.ctx, maintenanceInterval, nil) {
		r.withLock(r.maintainFrontends)
	}
	cfg.Control.Close()
	r.withLock(func() {
		r.retire()
		r.cutMatchingFlows(anyFlow)
	})
	if server := r.currentProxy(); server != nil {
		server.Close()
	}
	r.wg.Wait()
	if err := context.Cause(r.ctx); ctx.Err() == nil && !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

func (r *relay) withLock(do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	do()
}

// sleepOrWake waits for d, or until wake is closed. It returns false if ctx has ended.
func sleepOrWake(ctx context.Context, d time.Duration, wake <-chan struct{}) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-wake:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// acceptLoop calls serve for each connection until the listener is closed.
func (r *relay) acceptLoop(lis net.Listener, serve func(net.Conn)) {
	for {
		conn, err := lis.Accept()
		if err == nil {
			serve(conn)
		} else if r.isClosedElsePause(err) {
			return
		}
	}
}

// isClosedElsePause reports whether err means that the socket is closed, or the relay is stopping. Other
// errors, such as a lack of descriptors, are temporary: it pauses briefly before it returns false.
func (r *relay) isClosedElsePause(err error) bool {
	return errors.Is(err, net.ErrClosed) || !sleepOrWake(r.ctx, 10*time.Millisecond, nil)
}

// maintainFrontends restores the wanted state of all sockets and forgets idle UDP clients. The caller
// holds mu.
func (r *relay) maintainFrontends() {
	r.openNameServer()
	for _, f := range r.frontends {
		r.reconcileFrontend(f)
		f.dropIdleUDPClients(r.cfg.Clock())
	}
	r.maintainNamed()
}

// acquireConnSlot counts a new connection. It returns false if there are too many. The caller holds mu.
func (r *relay) acquireConnSlot() bool {
	if r.busy >= MaxConnections {
		return false
	}
	r.busy++
	return true
}

// releaseConnSlot undoes acquireConnSlot when the connection has ended.
func (r *relay) releaseConnSlot() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.busy--
	r.quitIfIdle()
}

// quitIfIdle stops a retired relay once it has no connections. The caller holds mu.
func (r *relay) quitIfIdle() {
	if !r.retired || r.busy+r.accepting+r.sites.conns > 0 {
		return
	}
	for t := range r.tunnels { // a tunnel may still hold the last bytes of a client
		t.drain()
	}
	if len(r.tunnels) == 0 {
		r.quit(nil)
	}
}

// retire closes all sockets that accept connections. The caller holds mu.
func (r *relay) retire() {
	if r.retired {
		return
	}
	r.retired = true
	for _, f := range r.frontends {
		f.close()
	}
	clear(r.frontends)
	r.named.closeSockets()
	r.closeNameServer()
	r.closeGate()
	r.retireSites()
	r.quitIfIdle()
	r.wg.Go(func() {
		sleepOrWake(r.ctx, RetireTime, nil)
		r.quit(nil)
	})
}
