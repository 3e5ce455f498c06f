package relay

import (
	"context"
	"net"
	"net/netip"
	"slices"

	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay/proxy"
	"github.com/selfware/selfware/tree"
)

// This file listens for the requests to the cluster's URLs, and passes their connections to package proxy.

// siteService is guarded by relay.mu.
type siteService struct {
	proxy *proxy.Server // nil until the cluster has had a URL
	// ports has the port for HTTP and the port for HTTPS. It is nil if this node does not listen.
	ports []int
	// hasLocalName is true if a host is below "localhost", which clients resolve to 127.0.0.1.
	hasLocalName  bool
	conns         int // of clients; they are counted apart from relay.busy, so that a flood cannot lock out other ports
	held          int // requests that wait for a program, apart from relay.held
	routesChanged signal
}

// updateSites gives the proxy the known sites, and reports whether the frontends must change. The caller holds mu.
func (r *relay) updateSites() (needsOtherSockets bool) {
	s, table := &r.sites, r.known.Sites
	if s.proxy == nil && table == nil {
		return false
	}
	if s.proxy == nil {
		s.proxy = proxy.New(requestGates{r}, r.node.RequestLog)
	}
	s.proxy.SetSites(table, r.known.Certificates)
	s.routesChanged.fire()
	ports, hadLocalName := s.ports, s.hasLocalName
	s.ports = nil
	if table != nil && table.Listens {
		plain, secure := table.Settings.Ports()
		s.ports = []int{plain, secure}
		s.hasLocalName = slices.ContainsFunc(table.Routes, func(r site.Route) bool { return site.IsInDomains(r.Host, []string{"localhost"}) })
	}
	return !slices.Equal(ports, s.ports) || hadLocalName != s.hasLocalName
}

// findSiteRoute returns the first matching route that leads to a program, or nil. The caller holds mu.
func (r *relay) findSiteRoute(matches func(site.Route) bool) *site.Route {
	if r.known.Sites == nil {
		return nil
	}
	for i, route := range r.known.Sites.Routes {
		if route.RedirectTo == "" && matches(route) {
			return &r.known.Sites.Routes[i]
		}
	}
	return nil
}

// siteFrontends lists the sockets for requests. They listen on all addresses, because Node.Bind is usually private, unless
// Node.Bind is on loopback. In that case the nodes of the machine share 127.0.0.1 if a host needs it. The caller holds mu.
func (r *relay) siteFrontends() (all []*frontend) {
	ips := []netip.Addr{r.node.Bind}
	if !r.node.Bind.IsLoopback() {
		ips[0] = netip.IPv4Unspecified()
	} else if r.sites.hasLocalName {
		ips = append(ips, netip.MustParseAddr(tree.Localhost))
	}
	for _, ip := range ips {
		for i, port := range r.sites.ports {
			all = append(all, &frontend{
				binding: binding{"tcp", netip.AddrPortFrom(ip, uint16(port)), r.node.Cluster}, address: &address{Wanted: true},
				published: true, sitePort: []sitePort{plainPort, securePort}[i],
			})
		}
	}
	return all
}

// sitePort says which requests a frontend accepts. It is 0 for the frontend of an address.
type sitePort int

const (
	plainPort sitePort = iota + 1
	securePort
)

// serveSiteClient passes a new client to the proxy. It returns false if the frontend is not for sites.
func (r *relay) serveSiteClient(f *frontend, conn net.Conn) bool {
	r.mu.Lock()
	port, server := f.sitePort, r.sites.proxy
	if port != 0 {
		r.sites.conns++
	}
	r.mu.Unlock()
	if port == 0 {
		return false
	}
	if raw := netconn.NewRawConn(conn); raw != nil {
		conn = raw
	}
	server.ServeConn(conn, port == securePort, r.releaseSiteClient)
	return true
}

func (r *relay) releaseSiteClient() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sites.conns--
	r.quitIfIdle()
}

// maxSiteFaults limits the addresses for which a fault of the shared sockets is reported, because each becomes a label.
const maxSiteFaults = 16

// siteFaults reports the fault of a frontend for sites as a fault of the addresses with URLs. The caller holds mu.
func (r *relay) siteFaults(f *frontend) (faults []Fault) {
	for _, a := range r.known.Addresses.List {
		if a.HasURL && len(faults) < maxSiteFaults {
			faults = append(faults, Fault{ID: a.ID(), Published: true, Why: f.fault})
		}
	}
	return faults
}

// servesURLsOf reports whether this node accepts requests for the URLs of an address, or of all addresses if the ID is empty. It
// does not wait for a certificate to be issued, because the CA's challenge must get past the load balancer. The caller holds mu.
func (r *relay) servesURLsOf(addressID string) bool {
	for _, f := range r.frontends {
		if f.sitePort != 0 && f.listener == nil {
			return false
		}
	}
	return r.sites.ports != nil && !r.known.Sites.LacksSecrets(r.known.Certificates, addressID)
}

// currentProxy returns the proxy, or nil if the cluster has never had a URL.
func (r *relay) currentProxy() *proxy.Server {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sites.proxy
}

func (r *relay) answerSiteQuery(ctx context.Context, q *site.Query) *site.Report {
	if q.Health {
		r.mu.Lock()
		defer r.mu.Unlock()
		return &site.Report{Unhealthy: !r.servesURLsOf("") || r.isDrained()}
	}
	server := r.currentProxy()
	switch {
	case server == nil:
		return new(site.Report)
	case q.Visits:
		return &site.Report{Visits: server.RecentVisits()}
	}
	return server.Answer(ctx, q)
}

// retireSites makes the clients of sites, and the proxies of other nodes, move to the next relay. The caller holds mu.
func (r *relay) retireSites() {
	if r.sites.proxy != nil {
		r.sites.proxy.SetLeaving(true)
	}
	for f := range r.flows {
		f.endReuse()
	}
}
