package relay

import (
	"cmp"
	"net"
	"net/netip"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// This file serves the instances of named pools. Each instance has an address for each port of its pool, whose route has no
// other instance. Programs reach it at a Unix socket that has its name, and containers at an IP address of its own in the router.
// A change of one instance visits no other instance.

// namedService is guarded by relay.mu.
type namedService struct {
	layout    namedLayout
	instances map[string]*namedInstance // by path
	faults    []Fault
}

// namedLayout is what the sockets of all instances depend on.
type namedLayout struct {
	pools                  map[string][]link.Address // by the path of the pool
	socketDir, routerGroup string
}

// namedInstance has the addresses and the sockets of one instance.
type namedInstance struct {
	*link.NamedInstance
	addresses map[string]*address // by ID
	frontends map[binding]*frontend
}

// updateNamed applies what an update says about named instances. r.known has the update already. The caller holds mu.
func (r *relay) updateNamed(u *Update) {
	s := &r.named
	layout := namedLayout{pools: s.layout.pools, socketDir: cmp.Or(u.SocketDir, s.layout.socketDir), routerGroup: r.containers.routerGroup}
	if u.Ports.Addresses != nil {
		layout.pools = make(map[string][]link.Address)
		for _, a := range u.Ports.Addresses.List {
			if a.IsOfPool() {
				layout.pools[a.Pool] = append(layout.pools[a.Pool], a)
			}
		}
	}
	changed := u.Ports.Named.ByPath
	if u.Ports.Named.IsComplete || !reflect.DeepEqual(layout, s.layout) {
		s.layout, changed = layout, r.known.Named.ByPath
		for instance := range s.instances { // order-free: each is removed alone
			if changed[instance] == nil {
				r.setNamedInstance(instance, nil)
			}
		}
	}
	for instance, now := range changed { // order-free: instances share no socket
		r.setNamedInstance(instance, now)
	}
	_ = r.cfg.Network.PublishSockets() // maintainNamed tries again, and reports a failure
}

// setNamedInstance adds or changes an instance, or removes it if now is nil. The caller holds mu.
func (r *relay) setNamedInstance(instance string, now *link.NamedInstance) {
	ports, former := r.named.layout.pools[path.Dir(instance)], cmp.Or(r.named.instances[instance], new(namedInstance))
	next := &namedInstance{NamedInstance: now, addresses: make(map[string]*address), frontends: make(map[binding]*frontend)}
	if now == nil || ports == nil {
		delete(r.named.instances, instance)
		ports = nil
	} else {
		r.named.instances[instance] = next
		r.noteRoute(now.Route, false)
	}
	for _, in := range ports {
		in.Path, in.Wanted, in.WasReady = instance, now.Wanted, now.WasReady
		a := r.adoptAddress(former.addresses, in)
		a.instance, a.passesUnready, next.addresses[a.id] = now, false, a
		a.changed.fire()
		for _, f := range r.namedFrontendsOf(a) {
			if next.frontends[f.binding] == nil { // a lingering address may have the same number
				next.frontends[f.binding] = cmp.Or(former.frontends[f.binding], f)
				next.frontends[f.binding].address = a
				delete(former.frontends, f.binding)
			}
		}
	}
	for _, a := range former.addresses {
		a.cancel()
	}
	for _, f := range former.frontends {
		f.close()
	}
	for _, f := range next.frontends {
		r.reconcileFrontend(f)
	}
}

// namedFrontendsOf lists the sockets that the address of an instance needs. The caller holds mu.
func (r *relay) namedFrontendsOf(a *address) (all []*frontend) {
	if r.retired {
		return nil
	}
	layout, folder := &r.named.layout, netmap.SocketFolder(&a.Address.Address)
	if layout.socketDir != "" && folder != "" {
		socket := unixSocket{r.cfg.Network, filepath.Join(layout.socketDir, folder), path.Base(a.Path)}
		at, _ := netip.ParseAddrPort(a.HostPort())
		all = append(all, &frontend{binding: binding{"tcp", at, socket.folder}, socket: socket})
	}
	if layout.routerGroup == "" || !a.HasServiceAddress() {
		return all
	}
	for _, network := range a.Protocol.Networks() {
		at := netip.AddrPortFrom(a.instance.Addr, uint16(a.ServicePort()))
		all = append(all, &frontend{binding: binding{network, at, layout.routerGroup}, forContainers: true})
	}
	return all
}

// unixSocket is a Socket that exists only while it listens.
type unixSocket struct {
	network      Network
	folder, name string
}

// Listen implements Socket.
func (s unixSocket) Listen() (net.Listener, error) { return s.network.ListenUnix(s.folder, s.name) }

// Refuse implements Socket.
func (unixSocket) Refuse() {}

// Close implements Socket.
func (unixSocket) Close() error { return nil }

// maintainNamed is like maintainFrontends. It reports one fault for each port of a pool, and forgets the runs of removed instances.
// The caller holds mu.
func (r *relay) maintainNamed() {
	s := &r.named
	var faults []Fault
	unpublished, now := r.cfg.Network.PublishSockets(), r.cfg.Clock()
	for _, instance := range s.instances { // order-free: sorted below
		for _, f := range instance.frontends {
			r.reconcileFrontend(f)
			f.dropIdleUDPClients(now)
			if why := f.fault; why != "" {
				faults = append(faults, Fault{ID: f.address.poolID(), Why: why})
			} else if unpublished != nil && !f.forContainers {
				faults = append(faults, Fault{ID: f.address.poolID(), Why: "cannot create the folder for its sockets: " + unpublished.Error()})
			}
		}
	}
	slices.SortFunc(faults, func(a, b Fault) int { return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Why, b.Why)) })
	faults = slices.CompactFunc(faults, func(a, b Fault) bool { return a.ID == b.ID })
	if !slices.Equal(faults, s.faults) {
		s.faults = faults
		r.reportChanged.fire()
	}
	if len(s.layout.pools) > 0 {
		r.table.Prune(func(worker string) bool { return s.instances[worker] != nil || s.layout.pools[path.Dir(worker)] == nil })
	}
}

// poolID returns the ID that the address of a named instance has in its pool.
func (a *address) poolID() string { return a.Pool + ":" + a.Name }

// closeSockets closes the sockets of all instances. The caller holds relay.mu.
func (s *namedService) closeSockets() {
	for _, instance := range s.instances {
		for _, f := range instance.frontends {
			f.close()
		}
		clear(instance.frontends)
	}
}

// addUsage counts the clients of all instances under the addresses of their pools. The caller holds relay.mu.
func (s *namedService) addUsage(all map[string]Usage) {
	for _, instance := range s.instances {
		for _, a := range instance.addresses {
			u := all[a.poolID()]
			all[a.poolID()] = Usage{Open: u.Open + a.open, Held: u.Held + a.held}
		}
	}
}

// findAddress returns the address with an ID, which may belong to a named instance, or nil. The caller holds mu.
func (r *relay) findAddress(id string) *address {
	child, _, _ := strings.Cut(id, ":")
	if instance := r.named.instances[child]; instance != nil {
		return instance.addresses[id]
	}
	return r.addresses[id]
}

// lookUpNamed implements nameserver.LookUp. It answers for all names in the domain of a pool, so that no other name server
// can. A container gets only the addresses to which it may connect.
func (r *relay) lookUpNamed(client netip.Addr, host string) (addrs []netip.Addr, isOurs bool) {
	target, isNamedHost := netmap.PathOfNamedHost(host)
	if !isNamedHost {
		return nil, false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if instance := r.named.instances[target]; instance != nil {
		for _, a := range instance.addresses { // order-free: any one is enough
			if r.containers.view.Directory.MayConnect(client, &a.Address.Address, netip.AddrPort{}) {
				return []netip.Addr{instance.Addr}, true
			}
		}
	}
	for pool := range r.named.layout.pools { // order-free: any one is enough
		if strings.HasPrefix(target+"/", pool+"/") {
			return nil, true
		}
	}
	return nil, false
}
