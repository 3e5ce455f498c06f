package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/web"
	"github.com/selfware/selfware/metrics"
)

// Server is the API of one node. Create it with New; Run serves it.
type Server struct {
	cfg   Config
	log   *slog.Logger
	hosts map[string]bool

	mux   *http.ServeMux
	huma  huma.API
	rules map[string]rule // of routes, by pattern
	inner http.Handler    // answers at this node, or says that another one should

	monitoring
	strangers strangers
	pages     pages
	overviews overviews
	transport *http.Transport
	addrs     sync.Map // node id -> last known address
	// Requests of clients and of nodes have separate limits: a node that is full of requests
	// waiting for a leader must still be able to become the leader.
	// So have those of root on this machine: others may come from anywhere.
	fromClients, fromNodes, fromRoot gates
	hashing, listing                 chan struct{}
	failures                         failures
	used                             chan string // names of grants whose use is to be noted

	examinations examinations

	ending context.Context // streams end with it
	end    context.CancelFunc
	wg     sync.WaitGroup
}

// New returns a server. It serves nothing before Run.
func New(cfg Config) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	cfg.HoldFor = cmp.Or(cfg.HoldFor, 10*time.Second)
	cfg.MaxStreams = cmp.Or(cfg.MaxStreams, 256)
	s := &Server{
		cfg: cfg, log: cfg.Logger, hosts: make(map[string]bool), mux: http.NewServeMux(), rules: make(map[string]rule),
		fromClients: newGates(cfg.MaxStreams), fromNodes: newGates(cfg.MaxStreams), fromRoot: newGates(cfg.MaxStreams), hashing: make(chan struct{}, 1), listing: make(chan struct{}, 1), used: make(chan string, 16),
	}
	for _, name := range append([]string{"localhost", cfg.Self.Name}, cfg.Hosts...) {
		s.hosts[strings.ToLower(name)] = true
	}
	s.ending, s.end = context.WithCancel(context.Background())
	s.transport = &http.Transport{
		DialContext: s.dial, MaxIdleConnsPerHost: 16, IdleConnTimeout: 30 * time.Second, DisableCompression: true,
		MaxResponseHeaderBytes: maxHeader,
	}
	s.pages.Dashboard = web.New(pageSource{s})
	s.openHuma()
	s.routes()
	s.inner = http.HandlerFunc(s.serveHere)
	return s, nil
}

// openHuma prepares the routes and their OpenAPI document. There is no documentation page: all
// those that huma offers load scripts from other sites.
func (s *Server) openHuma() {
	c := huma.DefaultConfig("selfware", cmp.Or(s.cfg.Version, "dev"))
	c.Info.Description = "Supervision trees over a cluster. Every node answers for the whole cluster."
	c.DocsPath, c.SchemasPath, c.CreateHooks = "", "", nil
	c.RejectUnknownQueryParameters = true
	s.huma = newHuma(s.mux, c)
	for _, format := range []string{".json", ".yaml", "-3.0.json", "-3.0.yaml"} {
		s.rules["GET "+c.OpenAPIPath+format] = rule{local, access.View}
	}
}

// Handler serves clients in the same way as Run does on its listeners.
func (s *Server) Handler() http.Handler { return http.HandlerFunc(s.serveClient) }

// Run serves clients on the listeners, and other nodes on the cluster port, until ctx ends or a
// listener fails. It closes the listeners. Streams end at once; other requests have a few
// seconds to finish.
func (s *Server) Run(ctx context.Context, listeners ...net.Listener) error {
	failed := make(chan error, len(listeners)+2)
	var servers []*http.Server // each counts its own connections
	serve := func(h http.HandlerFunc, lis net.Listener) {
		srv := s.server(h)
		servers = append(servers, srv)
		s.wg.Go(func() { failed <- srv.Serve(lis) })
	}
	for _, lis := range listeners {
		serve(tellTLS(s.serveClient), s.encrypts(lis))
	}
	if lis := s.cfg.Cluster.HTTP(); lis != nil {
		serve(s.serveNode, lis)
	}
	if s.cfg.Workers != nil {
		serve(tellTLS(s.servePassedOn), s.encrypts(s.cfg.Workers.PassedOn()))
	}
	s.wg.Go(s.noteUses)
	var err error
	select {
	case <-ctx.Done():
	case err = <-failed:
		err = fmt.Errorf("cannot serve the API: %w", err)
	}
	s.end()
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), endTimeout)
	defer cancel()
	for _, srv := range servers {
		if e := srv.Shutdown(late); e != nil {
			_ = srv.Close() // close requests that have not finished by now
		}
	}
	s.transport.CloseIdleConnections()
	s.wg.Wait()
	return err
}

func (s *Server) server(h http.HandlerFunc) *http.Server {
	var conns atomic.Int64
	return &http.Server{
		Handler: h, ReadHeaderTimeout: headerTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeader,
		ErrorLog: slog.NewLogLogger(s.log.Handler(), slog.LevelDebug), ConnContext: withConn,
		ConnState: func(c net.Conn, state http.ConnState) {
			switch state {
			case http.StateNew:
				if conns.Add(1) > maxConns {
					metrics.LimitAPIConns.Reached()
					c.Close()
				}
			case http.StateClosed, http.StateHijacked:
				conns.Add(-1)
			}
		},
	}
}

// gates limit the number of simultaneous requests, and the size of their bodies in memory.
type gates struct {
	requests, streams chan struct{}
	bodies            *atomic.Int64
}

func newGates(streams int) gates {
	return gates{make(chan struct{}, maxRequests), make(chan struct{}, streams), new(atomic.Int64)}
}

var errFull = errors.New("full")

// enter takes a slot for a request; leave returns it.
func (g gates) enter(k kind) (leave func(), err error) {
	gate, limit := g.requests, metrics.LimitRequests
	if k.long() {
		gate, limit = g.streams, metrics.LimitStreams
	}
	select {
	case gate <- struct{}{}:
		return func() { <-gate }, nil
	default:
		limit.Reached()
		return nil, errFull
	}
}
