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
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/relay/route"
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
	// queued is the size of all datagrams that wait.
	queued atomic.Int64
	// grown is tunnel.grown.
	grown atomic.Int64

	mu        sync.Mutex // nobody waits for the network with it
	node      *Node      // nil before the first Update
	known     link.PortsDown
	addresses map[string]*address // by ID
	frontends map[binding]*frontend
	runs      map[string]*run    // by path
	peers     map[string]*peer   // by node id
	tunnels   map[*tunnel]string // with the id of the other node
	gate      gate
	table     route.Table
	rng       *rand.Rand
	flows     map[*flow]bool
	// busy counts the connections of clients and of other relays, from their beginning. held are those that wait.
	busy, held int
	accepting  int    // sockets that may have accepted a client which is not counted yet
	left       signal // a client hears an exclusive run no more
	news       signal // for the agent
	expiry     *time.Timer
	retired    bool
}

// signal wakes all who wait for it. It is used under relay.mu.
type signal struct{ c chan struct{} }

func (s *signal) next() <-chan struct{} {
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

// Serve is a relay, until ctx ends or it has retired. Connections that are left then are reset.
func Serve(ctx context.Context, cfg Config) error {
	r := &relay{
		cfg: cfg, addresses: make(map[string]*address), frontends: make(map[binding]*frontend), peers: make(map[string]*peer),
		tunnels: make(map[*tunnel]string), table: make(route.Table), flows: make(map[*flow]bool), rng: rand.New(rand.NewPCG(cfg.Seed, 0)),
	}
	r.ctx, r.quit = context.WithCancelCause(ctx)
	r.tls.SetKnown(r.vouch)
	r.wg.Go(func() { r.accept(cfg.Control, func(c net.Conn) { r.wg.Go(func() { r.serveAgent(c) }) }) })
	for sleep(r.ctx, choreStep, nil) {
		r.locked(r.chores)
	}
	cfg.Control.Close()
	r.locked(func() {
		r.retire()
		r.cutAll(func(*flow) bool { return true })
	})
	r.wg.Wait()
	if err := context.Cause(r.ctx); ctx.Err() == nil && !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

func (r *relay) locked(do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	do()
}

// sleep waits for a time, or for wake. It returns false if ctx has ended.
func sleep(ctx context.Context, d time.Duration, wake <-chan struct{}) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-wake:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// accept passes on connections until the listener is closed.
func (r *relay) accept(lis net.Listener, serve func(net.Conn)) {
	for {
		conn, err := lis.Accept()
		if err == nil {
			serve(conn)
		} else if r.hopeless(err) {
			return
		}
	}
}

// hopeless tells whether a socket is closed. Other errors pass, such as a lack of descriptors: it waits a little.
func (r *relay) hopeless(err error) bool {
	return errors.Is(err, net.ErrClosed) || !sleep(r.ctx, 10*time.Millisecond, nil)
}

// chores does what is due from time to time. Under mu.
func (r *relay) chores() {
	for _, f := range r.frontends {
		r.adjust(f)
		f.forgetIdle(r.cfg.Clock())
	}
}

// begin counts a connection; false if there are too many. Under mu.
func (r *relay) begin() bool {
	if r.busy >= MaxConnections {
		return false
	}
	r.busy++
	return true
}

// done follows begin.
func (r *relay) done() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.busy--
	r.quitIfIdle()
}

// quitIfIdle ends a relay that has retired, once it has nothing to do. Under mu.
func (r *relay) quitIfIdle() {
	if !r.retired || r.busy+r.accepting > 0 {
		return
	}
	for t := range r.tunnels { // the last bytes of a client may still be in one
		t.drain()
	}
	if len(r.tunnels) == 0 {
		r.quit(nil)
	}
}

// retire closes all sockets that take connections. Under mu.
func (r *relay) retire() {
	if r.retired {
		return
	}
	r.retired = true
	for _, f := range r.frontends {
		f.close()
	}
	clear(r.frontends)
	r.closeGate()
	r.quitIfIdle()
	r.wg.Go(func() {
		sleep(r.ctx, RetireTime, nil)
		r.quit(nil)
	})
}
