package relay

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// binding is what Network needs to make a socket.
type binding struct {
	network string
	addr    netip.AddrPort
	group   string
}

func (b binding) isInRouter() bool { return strings.HasPrefix(b.group, RouterGroup) }

// frontend is a socket to which clients connect. It is guarded by relay.mu.
type frontend struct {
	binding
	address       *address
	published     bool
	sitePort      sitePort
	forContainers bool   // its address is from Services
	optional      bool   // failing to bind it is not reported as a fault
	fault         string // why it does not listen, although it should

	socket     Socket
	listener   net.Listener // nil while the socket refuses connections
	packets    net.PacketConn
	udpClients map[string]*udpClient // by client address
}

// serviceAddressOf returns the address at which containers reach a. It returns false if there is none. The caller holds
// mu.
func (r *relay) serviceAddressOf(a *link.Address) (netip.AddrPort, bool) {
	if r.services == nil || !a.HasServiceAddress() {
		return netip.AddrPort{}, false
	}
	ip, has := r.services.ByPath[a.Path]
	return netip.AddrPortFrom(ip, uint16(a.ServicePort())), has
}

// sharedPorts returns the published ports that images use at other addresses too. If the node publishes on all its
// addresses, the sockets of such a port overlap, so they must be in one group. The same holds for the ports of sites.
// The caller holds mu.
func (r *relay) sharedPorts(list []link.Address) map[int]bool {
	published, shared := make(map[int]bool), make(map[int]bool)
	for _, port := range r.sites.ports {
		shared[port] = true
	}
	for i := range list {
		published[list[i].Publish] = r.node.Bind.IsUnspecified()
	}
	for i := range list {
		if a := &list[i]; a.Inside != 0 && published[a.At] {
			shared[a.At] = true
		}
		if service, has := r.serviceAddressOf(&list[i]); has && published[int(service.Port())] && r.containers.isOnMachine(list[i].Path) {
			shared[int(service.Port())] = true
		}
	}
	return shared
}

// frontendsOf lists the sockets that an address needs. shared is the result of sharedPorts. The caller holds mu.
func (r *relay) frontendsOf(a *address, shared map[int]bool) (all []*frontend) {
	inGroup := r.node.Bind.IsLoopback() || a.Publish == a.At // in the second case, two sockets of this relay share the port
	at, _ := netip.ParseAddr(cmp.Or(a.IP, tree.Localhost))
	for _, network := range a.Protocol.Networks() {
		on := func(ip netip.Addr, port int) binding {
			b := binding{network: network, addr: netip.AddrPortFrom(ip, uint16(port))}
			if inGroup || shared[port] {
				b.group = r.node.Cluster
			}
			return b
		}
		if a.At != 0 {
			all = append(all, &frontend{binding: on(at, a.At), address: a})
		}
		if a.At != 0 && a.IP == "" { // some clients resolve localhost to ::1
			all = append(all, &frontend{binding: on(netip.IPv6Loopback(), a.At), address: a, optional: true})
		}
		if a.Publish != 0 {
			all = append(all, &frontend{binding: on(r.node.Bind, a.Publish), address: a, published: true})
		}
		service, has := r.serviceAddressOf(&a.Address)
		if has && r.containers.isOnMachine(a.Path) {
			all = append(all, &frontend{binding: on(service.Addr(), int(service.Port())), address: a, forContainers: true})
		}
		if group := r.containers.routerGroup; has && group != "" {
			all = append(all, &frontend{binding: binding{network, service, group}, address: a, forContainers: true})
		}
	}
	return all
}

// setFrontends opens and closes sockets to match a new list of addresses. Sockets that are still needed
// stay open. The caller holds mu.
func (r *relay) setFrontends(list []link.Address) {
	if r.retired {
		return
	}
	former := r.frontends
	r.frontends = make(map[binding]*frontend)
	var all []*frontend
	taken := make(map[binding]bool) // without groups; if two addresses want a socket, the first gets it
	shared := r.sharedPorts(list)
	wanted := r.siteFrontends()
	for i := range list {
		wanted = append(wanted, r.frontendsOf(r.addresses[list[i].ID()], shared)...)
	}
	for _, f := range wanted {
		socket := binding{network: f.network, addr: f.addr}
		if f.isInRouter() {
			socket = f.binding
		}
		if taken[socket] {
			continue
		}
		taken[socket] = true
		if old := former[f.binding]; old != nil {
			old.address, old.published, old.optional, old.sitePort = f.address, f.published, f.optional, f.sitePort
			f = old
		}
		delete(former, f.binding)
		r.frontends[f.binding] = f
		all = append(all, f)
	}
	for _, f := range former {
		f.close()
	}
	for _, f := range all {
		r.reconcileFrontend(f)
	}
}

// reconcileFrontend makes a socket listen or refuse connections, as its address requires, and records a
// failure as its fault. The caller holds mu.
func (r *relay) reconcileFrontend(f *frontend) {
	var err error
	switch {
	case slices.Contains(r.node.Reserved, int(f.addr.Port())) && !f.isInRouter():
		err = errors.New("the node itself needs this port")
	case f.network == "udp":
		err = r.listenUDP(f)
	default:
		err = r.reconcileTCPSocket(f)
	}
	fault := ""
	if err != nil {
		fault = fmt.Sprintf("cannot listen on %s/%s: %v", f.addr, f.network, err)
	}
	if fault != f.fault {
		f.fault = fault
		r.reportChanged.fire()
	}
}

// reconcileTCPSocket binds a TCP socket, and makes it listen or refuse connections. During an upgrade
// two relays share the socket, and the other relay may change it at any time. So maintainFrontends calls
// this regularly, which restores the wanted state. The caller holds mu.
func (r *relay) reconcileTCPSocket(f *frontend) error {
	if f.socket == nil {
		s, err := r.cfg.Network.Bind(f.addr, f.group)
		if err != nil {
			return err
		}
		f.socket = s
	}
	switch {
	case !f.address.Wanted:
		f.closeListener()
		f.socket.Refuse()
	case f.listener == nil:
		lis, err := f.socket.Listen()
		if err != nil {
			return err
		}
		f.listener = lis
		r.accepting++
		r.wg.Go(func() { r.acceptClients(f, lis) })
	}
	return nil
}

func (r *relay) acceptClients(f *frontend, lis net.Listener) {
	defer r.withLock(func() {
		if f.listener == lis { // another relay has made the socket refuse
			f.closeListener()
		}
		r.accepting--
		r.quitIfIdle()
	})
	fresh := make(chan struct{}, maxFirstAttempts)
	r.acceptLoop(lis, func(conn net.Conn) {
		if r.serveSiteClient(f, conn) {
			return
		}
		fresh <- struct{}{}
		client := newStream(conn, false)
		r.withLock(func() { r.serveClient(f, client, conn.RemoteAddr(), conn.LocalAddr(), func() { <-fresh }) })
	})
}

// closeListener ends acceptClients, but keeps the socket bound. The caller holds relay.mu.
func (f *frontend) closeListener() {
	if f.listener != nil {
		f.listener.Close()
		f.listener = nil
	}
}

// close closes the socket and releases its address. The caller holds relay.mu.
func (f *frontend) close() {
	f.closeListener()
	if f.socket != nil {
		f.socket.Close()
	}
	if f.packets != nil {
		f.packets.Close()
	}
	for _, s := range f.udpClients {
		s.abortWrite()
	}
	f.udpClients = nil
}
