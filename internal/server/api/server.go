package api

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/leader/judge"
	"github.com/selfware/selfware/internal/server/web"
)

// Server is the API of one node. Create it with New; Run serves it.
type Server struct {
	localState
	cfg      Config
	shipping *leader.Coordinator // distributes files and moves volumes
	log      *slog.Logger
	hosts    map[string]bool

	router router
	huma   huma.API

	// These parts have no pointer to the Server.
	otherNodes *otherNodes
	admission  *admission
	forwarding *forwarding
	monitoring *monitoring

	capacity     capacity
	pages        *web.Dashboard
	overviews    overviewCache
	examinations examinations
	scopedTrees  scopedTrees
	riskLocks    treeLocks // see submitIfConfirmed
	judge        *judge.Judge
	// claimingURLs is held while a caller with rights for one tree applies a file with URLs.
	claimingURLs chan struct{}

	stopping    context.Context // canceled when the server stops, which ends all streams
	stopStreams context.CancelFunc
	wg          sync.WaitGroup
}

// New returns a server. It serves nothing before Run.
func New(cluster Cluster, node LocalNode, shipping *leader.Coordinator, cfg Config) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.setDefaults()
	s := &Server{
		localState: localState{self: cfg.Self, cluster: cluster, node: node, relay: cfg.Relay}, cfg: cfg, shipping: shipping,
		log: cfg.Logger, hosts: make(map[string]bool), router: router{http.NewServeMux(), make(map[string]routeRule)},
		capacity: newCapacity(), riskLocks: newTreeLocks(),
	}
	for _, name := range append([]string{"localhost", cfg.Self.Name}, cfg.Hosts...) {
		s.hosts[strings.ToLower(name)] = true
	}
	s.stopping, s.stopStreams = context.WithCancel(context.Background())
	s.otherNodes = newOtherNodes(cluster)
	s.admission = newAdmission(s.stopping, s.localState, s.router, s.otherNodes, cfg)
	s.forwarding = newForwarding(s.stopping, s.localState, s.admission, s.otherNodes, cfg)
	s.monitoring = newMonitoring(s.stopping, s.localState, s.otherNodes, cfg)
	s.pages = web.New(pageSource{s})
	s.judge, s.claimingURLs = judge.New(cluster, judgedRelays{s.monitoring}, s.clusterTime), make(chan struct{}, 1)
	s.setUpHuma()
	s.addAllRoutes()
	return s, nil
}

// setUpHuma prepares the router and its OpenAPI document. There is no documentation page, because all
// pages that huma offers load scripts from other sites.
func (s *Server) setUpHuma() {
	c := huma.DefaultConfig("selfware", cmp.Or(s.cfg.Version, "dev"))
	c.Info.Description = "Supervision trees over a cluster. Every node answers for the whole cluster."
	c.Components.SecuritySchemes = map[string]*huma.SecurityScheme{
		"bearer": {Type: "http", Scheme: "bearer", Description: "A credential with at least the role in the route's x-role."},
	}
	c.Security = []map[string][]string{{"bearer": {}}, {}} // optional, because a caller's account or address may have a role
	c.DocsPath, c.SchemasPath, c.CreateHooks = "", "", nil
	c.RejectUnknownQueryParameters = true
	s.huma = newHuma(s.router.mux, c)
	for _, format := range []string{".json", ".yaml", "-3.0.json", "-3.0.yaml"} {
		s.router.rules["GET "+c.OpenAPIPath+format] = routeRule{kind: local, role: access.View}
	}
}

// Handler serves clients in the same way as Run does on its listeners.
func (s *Server) Handler() http.Handler { return http.HandlerFunc(s.serveClient) }

// Run serves clients on the listeners, and other nodes on the cluster port, until ctx ends or a
// listener fails. It closes the listeners. Streams end at once. Other requests have a moment to
// finish and are then canceled, so that no client can delay an upgrade of the node.
func (s *Server) Run(ctx context.Context, listeners ...net.Listener) error {
	requests, cancelRequests := context.WithCancel(context.Background())
	defer cancelRequests()
	failed := make(chan error, len(listeners)+2)
	accepting, stopAccepting := context.WithCancel(context.Background())
	var servers sync.WaitGroup
	var tables []*connTable // each listener has its own limit of connections
	serve := func(h http.HandlerFunc, lis net.Listener, sparePerSource int) {
		conns := &connTable{sparePerSource: sparePerSource}
		tables = append(tables, conns)
		lis = &onceClosedListener{lis, sync.OnceValue(lis.Close)}
		context.AfterFunc(accepting, func() { lis.Close() })
		servers.Go(func() { failed <- s.httpServer(requests, h, conns).Serve(lis) })
	}
	for _, lis := range listeners {
		serve(withTLSState(s.serveClient), s.withOptionalTLS(lis), maxConns)
	}
	serve(s.serveNode, s.cluster.HTTP(), maxConns)
	serve(withTLSState(s.serveProxiedClient), s.withOptionalTLS(s.cluster.PassedOn()), maxSparePerWorker)
	s.wg.Go(s.admission.recordGrantUses)
	s.wg.Go(s.monitoring.recordUsageHistory)
	var err error
	select {
	case <-ctx.Done():
	case err = <-failed:
		err = fmt.Errorf("cannot serve the API: %w", err)
	}
	stopAccepting()
	s.stopStreams()
	servers.Wait()
	s.closeConnections(tables, cancelRequests)
	s.otherNodes.transport.CloseIdleConnections()
	s.wg.Wait()
	s.monitoring.waitForFetches()
	return err
}

// httpServer returns the server for one listener. Its requests are canceled when ctx ends.
func (s *Server) httpServer(ctx context.Context, h http.HandlerFunc, conns *connTable) *http.Server {
	return &http.Server{
		Handler: h, ReadHeaderTimeout: headerTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeader,
		ErrorLog:    slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
		BaseContext: func(net.Listener) context.Context { return ctx },
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(withConn(ctx, c), connTableKey{}, conns)
		},
		ConnState: conns.trackState,
	}
}

// onceClosedListener is a listener that both Run and its http.Server may close.
type onceClosedListener struct {
	net.Listener
	close func() error
}

// Close implements net.Listener.
func (l *onceClosedListener) Close() error { return l.close() }
