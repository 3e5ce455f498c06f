package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/store"
)

const (
	// failurePause is how long requests get the error of a failed start before the store is started again.
	failurePause = 2 * time.Second
	// restartPause limits how often a store that keeps exiting is started.
	restartPause = 100 * time.Millisecond
	// lockPatience is how long a new store waits for the previous store's process to release the folder.
	lockPatience = 5 * time.Second
)

// Settings describe a store. The agent sends them to the store's process.
type Settings struct {
	// Dir is the store's folder, as an absolute path.
	Dir string
	// ClusterID and NodeID are written into the stamps of volumes.
	ClusterID, NodeID string
	// AllowTmpfs lets volumes be kept in memory, for a cluster that is only for trying things out.
	AllowTmpfs bool
}

// Services runs processes of the node's own binary. *runner.Runner implements it.
type Services interface {
	StartService(key, memo string, args ...string) error
	Services() map[string]string
	Kill(key string)
}

// Config is what a Host needs.
type Config struct {
	Settings
	// DataDir is the node's data dir, as an absolute path.
	DataDir string
	// SocketDir is a private folder for unix sockets. It is created when the first store process starts.
	SocketDir string
	// Node answers the store's calls.
	Node store.Node
	// EraseLog answers the leader's erasures of logs, which need no store.
	EraseLog store.LogEraser
	// HasKeys reports whether the cluster has keys. Until then, the join token is all that identifies a node.
	HasKeys func() bool
	// Log may be nil.
	Log *slog.Logger
}

// Host runs the store of one node. Its methods may be called concurrently.
type Host struct {
	cfg    Config
	local  *netconn.PipeListener
	client *store.Client

	// A request receives the running store from offers. If none runs, runStores receives from demand instead.
	offers chan offer
	demand chan struct{}
	// fault is why the last start of the store failed; nil if it succeeded.
	fault atomic.Pointer[error]
	// keepsImages is set once CheckImages has succeeded.
	keepsImages atomic.Bool
	// hadStore is set once the store was seen, or a plan has named a volume in it.
	hadStore atomic.Bool
	// storeGone makes runStores check whether the folder of the running store is still there.
	storeGone chan struct{}
	used      usedVolumes

	// reportWanted asks followReports to update report.
	reportWanted chan struct{}
	report       atomic.Pointer[timedReport]
}

// offer is the running store, or the reason why there is none.
type offer struct {
	handler http.Handler
	err     error
}

// dirError is a fault of the store's folder, which can be checked again without starting the store.
type dirError struct{ error }

func (e dirError) Unwrap() error { return e.error }

// instance is a store that has been started.
type instance struct {
	handler http.Handler
	ended   <-chan struct{}
	// stop ends the store and frees its resources.
	stop func()
}

// New returns a host. It touches no disk.
func New(cfg Config) *Host {
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	h := &Host{cfg: cfg, local: netconn.NewPipeListener(), offers: make(chan offer), demand: make(chan struct{}), reportWanted: make(chan struct{}, 1)}
	h.storeGone, h.used.wake = make(chan struct{}, 1), make(chan struct{}, 1)
	h.client = store.NewClient(h.DialLocal)
	return h
}

// Client returns the client of this node's own store. Its calls wait until Run runs.
func (h *Host) Client() *store.Client { return h.client }

// DialLocal connects to this node's own store.
func (h *Host) DialLocal(ctx context.Context) (net.Conn, error) {
	near, far := net.Pipe()
	err := h.local.Deliver(ctx, localConn{far})
	if errors.Is(err, net.ErrClosed) {
		err = fmt.Errorf("cannot reach the store of a node that is stopping: %w", err)
	}
	if err != nil {
		return nil, err
	}
	return near, nil
}

// Run serves the connections of peers, which must come from the cluster port, until ctx ends. It starts the store
// through services or, if services is nil, within this process. Run closes peers, and may be called only once.
func (h *Host) Run(ctx context.Context, peers net.Listener, services Services) {
	start := h.startInProcess
	if services != nil {
		killEarlierProcesses(services)
		start = func(ctx context.Context) (*instance, error) { return h.startProcess(ctx, services) }
	}
	if store.Exists(h.cfg.Dir) {
		h.recordStore()
	}
	server := h.newServer(ctx)
	var running sync.WaitGroup
	for _, listener := range []net.Listener{peers, h.local} {
		running.Go(func() { _ = server.Serve(listener) }) // it ends when the listener is closed
	}
	running.Go(func() { h.followReports(ctx) })
	running.Go(func() { h.followVolumeUse(ctx) })
	running.Go(func() { h.runStores(ctx, start) })
	<-ctx.Done()
	server.Close()
	running.Wait()
	h.client.Close()
}

// runStores starts a store whenever a request needs one and none is running.
func (h *Host) runStores(ctx context.Context, start func(context.Context) (*instance, error)) {
	for {
		select {
		case <-h.demand:
		case <-ctx.Done():
			return
		}
		if h.isStoreMissing() {
			h.offerFailure(ctx, dirError{h.missingStoreError()})
			continue
		}
		if err := CheckDir(h.cfg.Dir); err != nil {
			h.offerFailure(ctx, dirError{store.Unusable(err)})
			continue
		}
		running, err := start(ctx)
		if err != nil {
			h.offerFailure(ctx, err)
			continue
		}
		h.fault.Store(nil)
		h.recordStore()
		h.offerUntil(ctx, offer{handler: running.handler}, running.ended)
		running.stop()
		wait.Sleep(ctx, restartPause)
	}
}

// offerFailure answers the requests of the next failurePause with err.
func (h *Host) offerFailure(ctx context.Context, err error) {
	h.recordFault(ctx, err)
	pause, cancel := context.WithTimeout(ctx, failurePause)
	defer cancel()
	h.offerUntil(ctx, offer{err: err}, pause.Done())
}

// recordFault keeps why the store cannot start, and logs it if it is new.
func (h *Host) recordFault(ctx context.Context, err error) {
	last := h.fault.Swap(&err)
	if ctx.Err() == nil && (last == nil || (*last).Error() != err.Error()) {
		h.cfg.Log.Error("cannot start the store", "why", err)
	}
}

func (h *Host) offerUntil(ctx context.Context, o offer, end <-chan struct{}) {
	for {
		select {
		case h.offers <- o:
		case <-h.storeGone:
			if o.handler != nil && !store.Exists(h.cfg.Dir) {
				return
			}
		case <-end:
			return
		case <-ctx.Done():
			return
		}
	}
}

// runningStore returns the handler of the store, and starts the store if necessary.
func (h *Host) runningStore(ctx context.Context) (http.Handler, error) {
	for {
		select {
		case o := <-h.offers:
			return o.handler, o.err
		case h.demand <- struct{}{}:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// startInProcess runs a store in goroutines of this process.
func (h *Host) startInProcess(ctx context.Context) (*instance, error) {
	s, err := openStore(ctx, h.cfg.Settings, store.Config{Node: h.cfg.Node, Log: h.cfg.Log})
	if err != nil {
		return nil, store.Unusable(err)
	}
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := s.Run(ctx); err != nil {
			h.cfg.Log.Error("the store has failed", "why", err)
		}
	}()
	return &instance{handler: s, ended: ended, stop: func() { cancel(); <-ended }}, nil
}

// openStore adds the settings to config, and opens the store. It waits for a while if the folder is locked.
func openStore(ctx context.Context, s Settings, config store.Config) (*store.Store, error) {
	config.Dir, config.ClusterID, config.NodeID, config.AllowTmpfs = s.Dir, s.ClusterID, s.NodeID, s.AllowTmpfs
	ctx, cancel := context.WithTimeout(ctx, lockPatience)
	defer cancel()
	for {
		opened, err := store.New(config)
		if !errors.Is(err, store.ErrLocked) {
			return opened, err
		}
		if !wait.Sleep(ctx, 20*time.Millisecond) {
			return nil, fmt.Errorf("%w; each node needs a store of its own: choose another folder with --store", err)
		}
	}
}
