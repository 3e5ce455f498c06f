package relay

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// binding is what Network needs to make a socket.
type binding struct {
	network string
	addr    netip.AddrPort
	group   string
}

// frontend is a socket at which clients arrive. It changes under relay.mu.
type frontend struct {
	binding
	address   *address
	published bool
	optional  bool   // it is no fault if the machine does not have it
	fault     string // why it does not listen, although it should

	socket   Socket
	listener net.Listener // nil while it refuses
	packets  net.PacketConn
	senders  map[string]*sender // by their addresses
}

// frontendsOf lists the sockets that an address needs. Under mu.
func (r *relay) frontendsOf(a *address) (all []*frontend) {
	group := ""
	if r.node.Bind.IsLoopback() || a.Publish == a.At { // in the second case it shares with itself
		group = r.node.Cluster
	}
	at, _ := netip.ParseAddr(cmp.Or(a.IP, tree.Localhost))
	for _, network := range a.Protocol.Networks() {
		on := func(ip netip.Addr, port int) binding {
			return binding{network, netip.AddrPortFrom(ip, uint16(port)), group}
		}
		all = append(all, &frontend{binding: on(at, a.At), address: a})
		if a.IP == "" { // localhost is ::1 for some
			all = append(all, &frontend{binding: on(netip.IPv6Loopback(), a.At), address: a, optional: true})
		}
		if a.Publish != 0 {
			all = append(all, &frontend{binding: on(r.node.Bind, a.Publish), address: a, published: true})
		}
	}
	return all
}

// setFrontends opens and closes sockets for a new list of addresses. Those that stay are not touched. Under mu.
func (r *relay) setFrontends(list []link.Address) {
	if r.retired {
		return
	}
	former := r.frontends
	r.frontends = make(map[binding]*frontend)
	var all []*frontend
	for i := range list {
		for _, f := range r.frontendsOf(r.addresses[list[i].ID()]) {
			if r.frontends[f.binding] != nil {
				continue
			}
			if old := former[f.binding]; old != nil {
				old.address, old.published, old.optional = f.address, f.published, f.optional
				f = old
			}
			delete(former, f.binding)
			r.frontends[f.binding], all = f, append(all, f)
		}
	}
	for _, f := range former {
		f.close()
	}
	for _, f := range all {
		r.adjust(f)
	}
}

// adjust makes a socket listen or refuse, as its address wants. Under mu.
func (r *relay) adjust(f *frontend) {
	var err error
	switch {
	case slices.Contains(r.node.Reserved, int(f.addr.Port())):
		err = errors.New("the node itself needs this port")
	case f.network == "udp":
		err = r.listenPackets(f)
	default:
		err = r.listen(f)
	}
	fault := ""
	if err != nil {
		fault = fmt.Sprintf("cannot listen on %s/%s: %v", f.addr, f.network, err)
	}
	if fault != f.fault {
		f.fault = fault
		r.news.fire()
	}
}

// listen binds a socket of TCP, and makes it listen or refuse. During an upgrade two relays have the socket, and the
// other one may change it at any time. So the chores call this again, and it restores the wanted state. Under mu.
func (r *relay) listen(f *frontend) error {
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
	defer r.locked(func() {
		if f.listener == lis { // another relay has made the socket refuse
			f.closeListener()
		}
		r.accepting--
		r.quitIfIdle()
	})
	fresh := make(chan struct{}, maxFresh)
	r.accept(lis, func(conn net.Conn) {
		fresh <- struct{}{}
		client := newStream(conn, false)
		r.locked(func() { r.arrive(f, client, conn.RemoteAddr(), conn.LocalAddr(), func() { <-fresh }) })
	})
}

// closeListener ends acceptClients, and keeps the socket. Under mu.
func (f *frontend) closeListener() {
	if f.listener != nil {
		f.listener.Close()
		f.listener = nil
	}
}

// close gives the address up. Under mu.
func (f *frontend) close() {
	f.closeListener()
	if f.socket != nil {
		f.socket.Close()
	}
	if f.packets != nil {
		f.packets.Close()
	}
	for _, s := range f.senders {
		s.abort()
	}
	f.senders = nil
}
