package relay

import (
	"io"
	"net"
	"net/netip"
	"time"

	"github.com/selfware/selfware/internal/network/nameserver"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// This file has what the relay does only for containers: it follows the node's router, runs the name server there, and keeps
// trees and networks apart.

// containerService is guarded by relay.mu.
type containerService struct {
	view *netmap.RelayView // nil on a node that has had no containers
	// routerGroup is the group of the sockets in the router. It is empty without a router.
	routerGroup string
	names       *nameserver.Server
	nameSockets []io.Closer // nil unless the name server listens
}

// isOnMachine reports whether the service address of a child needs sockets outside the router. Until a new relay has a view,
// it binds none, because a container's ports must take nothing from the machine.
func (s *containerService) isOnMachine(path string) bool {
	return s.view != nil && s.view.IsOnMachine(path)
}

// admitsClient is false for a container that may not reach the port behind f. The router drops packets with a forged source,
// so the client's address identifies the container.
func (s *containerService) admitsClient(f *frontend, from net.Addr) bool {
	return !f.isInRouter() || s.view.Directory.MayConnect(addrPortOf(from).Addr(), &f.address.Address.Address, f.addr)
}

// containerClient is a container of this node, with the port to which it has connected.
type containerClient struct {
	addr netip.Addr
	port *tree.Address
	to   netip.AddrPort
}

// watchContainerClient lets a later change of networks reset f. Such a change may also have come while the client was held.
func (r *relay) watchContainerClient(f *flow, client *containerClient) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f.container = client
	if r.containers.keepsApart(f) {
		f.cut()
	}
}

// keepsApart reports whether the client of f is a container whose networks keep it from the port.
func (s *containerService) keepsApart(f *flow) bool {
	c := f.container
	return c != nil && len(s.view.Directory.Networks) > 0 && s.view.Directory.KeepsApart(c.addr, c.port, c.to)
}

// clientAddressOf returns the address in whose name the gate connects to a container.
func (r *relay) clientAddressOf(q question) netip.Addr {
	if q.Use == "" {
		return q.From.Addr()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.containers.view == nil {
		return netmap.Gateway
	}
	return netmap.ProxyAddress(r.containers.view.Directory.Range)
}

// setContainerView applies Update.Network, which may be nil, and reports whether the frontends must change. The caller
// holds mu.
func (r *relay) setContainerView(view *netmap.RelayView) (needsOtherSockets bool) {
	s := &r.containers
	if view == nil {
		return false
	}
	hasOtherNetworks := s.view != nil && !view.Directory.Networks.Equal(s.view.Directory.Networks)
	needsOtherSockets, s.view = !view.HasSameSockets(s.view), view
	if hasOtherNetworks {
		r.cutMatchingFlows(s.keepsApart)
	}
	if s.names == nil {
		s.names = nameserver.New("/etc/resolv.conf", r.lookUpNamed)
	}
	s.names.SetDirectory(&view.Directory)
	group := ""
	if r.cfg.Network.SetRouter(view.RouterID, view.RouterLink) == nil && view.RouterID != "" {
		group = RouterGroup + view.RouterID
	}
	if group != s.routerGroup {
		r.closeNameServer()
		s.routerGroup, needsOtherSockets = group, true
	}
	r.openNameServer()
	r.reportChanged.fire()
	return needsOtherSockets
}

// openNameServer makes the name server listen in the router, unless it does so already. After a failure, maintainFrontends
// tries again. The caller holds mu.
func (r *relay) openNameServer() {
	s := &r.containers
	if s.routerGroup == "" || s.nameSockets != nil || r.retired {
		return
	}
	packets, err := r.cfg.Network.ListenPacket(netmap.NameServer, s.routerGroup)
	if err != nil {
		return
	}
	socket, err := r.cfg.Network.Bind(netmap.NameServer, s.routerGroup)
	if err != nil {
		packets.Close()
		return
	}
	s.nameSockets = []io.Closer{packets, socket}
	lis, err := socket.Listen()
	if err != nil {
		r.closeNameServer()
		return
	}
	s.nameSockets = append(s.nameSockets, lis)
	r.wg.Go(func() { s.names.ServeUDP(packets) })
	r.wg.Go(func() { s.names.ServeTCP(lis) })
}

// closeNameServer closes the sockets of the name server. The caller holds mu.
func (r *relay) closeNameServer() {
	for _, socket := range r.containers.nameSockets {
		socket.Close()
	}
	r.containers.nameSockets = nil
}

// oneClientWait is how long the socket from listenForOneClient waits for its client.
const oneClientWait = 5 * time.Second

// listenForOneClient lets the node's API reach a port that has no address on the machine. It returns the address of a socket
// that accepts one connection, or "".
func (r *relay) listenForOneClient(id string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := &frontend{network: "tcp", address: r.findAddress(id)}
	if f.address == nil {
		return ""
	}
	socket, err := r.cfg.Network.Bind(netip.MustParseAddrPort("127.0.0.1:0"), "")
	if err != nil {
		return ""
	}
	defer socket.Close()
	lis, err := socket.Listen()
	if err != nil {
		return ""
	}
	r.wg.Go(func() { r.acceptOneClient(f, lis) })
	return lis.Addr().String()
}

func (r *relay) acceptOneClient(f *frontend, lis net.Listener) {
	timeout := time.AfterFunc(oneClientWait, func() { lis.Close() })
	conn, err := lis.Accept()
	timeout.Stop()
	lis.Close()
	if err == nil {
		r.withLock(func() { r.serveClient(f, newStream(conn, false), conn.RemoteAddr(), conn.LocalAddr(), func() {}) })
	}
}
