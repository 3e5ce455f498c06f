package simrelay

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/network/nodenet"
	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/test/simtest/simnet"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// controlIP has the control sockets of relays on the loopback, with their numbers as ports.
const controlIP = "127.255.0.1"

// Machine implements control.Machine.
type Machine struct {
	// Loopback is where programs listen and clients dial, as hosts at 127.0.0.1.
	Loopback *simnet.Net

	wide   *simnet.Net
	clock  func() time.Duration
	serves func(tree.Ref) bool

	mu             sync.Mutex
	ip             string
	relays         map[int]*network
	halted, frozen bool
	overdue        []net.Conn // closed while it was frozen
	all            sync.WaitGroup
}

// New returns the machine at an address of a network. clock is that of its leases, and serves answers Serves.
func New(wide *simnet.Net, ip string, clock func() time.Duration, serves func(tree.Ref) bool) *Machine {
	m := &Machine{Loopback: simnet.New(0), wide: wide, ip: ip, clock: clock, serves: serves, relays: make(map[int]*network)}
	m.Loopback.SetLatency(0, 0)
	return m
}

// Relays implements control.Machine.
func (m *Machine) Relays() map[int]bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := make(map[int]bool)
	for number := range m.relays {
		all[number] = true
	}
	return all
}

// StartRelay implements control.Machine.
func (m *Machine) StartRelay(number, _ int) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.halted {
		return errors.New("the machine is down")
	}
	n := &network{m: m, wide: m.wide.Host(m.ip), hosts: make(map[string]*simnet.Host)}
	control, err := n.host(controlIP).Listen(number)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	m.relays[number], n.cancel = n, cancel
	m.all.Go(func() {
		_ = relay.Serve(ctx, relay.Config{Control: control, Network: n, Clock: m.clock})
		m.KillRelay(number)
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.relays, number)
	})
	return nil
}

// KillRelay implements control.Machine. On a frozen machine nothing is killed, though the timers of its controller go on.
func (m *Machine) KillRelay(number int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if n := m.relays[number]; n != nil && !m.frozen {
		n.end((*simnet.Host).Crash)
	}
}

// Close kills all relays, and waits for them.
func (m *Machine) Close() {
	m.Halt((*simnet.Host).Crash)
	m.all.Wait()
}

// DialRelay implements control.Machine.
func (m *Machine) DialRelay(ctx context.Context, number int) (net.Conn, error) {
	return m.Loopback.Host(controlIP).Dial(ctx, fmt.Sprint(controlIP, ":", number))
}

// Reserve implements control.Machine.
func (m *Machine) Reserve(port int, running bool) (release func(), err error) {
	if !running && m.Listener(sockets.Port{Number: port}) != "" {
		return nil, errors.New("it is taken")
	}
	return func() {}, nil
}

// Listener implements control.Machine.
func (m *Machine) Listener(port sockets.Port) string {
	lis, err := m.Loopback.Host(tree.Localhost).Listen(port.Number)
	if err != nil {
		return "another program"
	}
	lis.Close()
	return ""
}

// Serves implements control.Machine.
func (m *Machine) Serves(ref tree.Ref) bool { return m.serves(ref) }

// SocketDir implements control.Machine. Unix sockets are not simulated.
func (*Machine) SocketDir() (string, error) { return "", errors.New("this node has no Unix sockets") }

// ContainerNetwork implements control.Machine. Containers are not simulated.
func (*Machine) ContainerNetwork() *nodenet.Network { return nil }

// Containers implements control.Machine.
func (*Machine) Containers() []netmap.Container { return nil }

// NetworkOf implements control.Machine. All programs use the network of the machine.
func (*Machine) NetworkOf(tree.Ref) string { return "" }

// network is the relay.Network of one relay.
type network struct {
	m      *Machine
	wide   *simnet.Host
	cancel context.CancelFunc

	mu    sync.Mutex
	hosts map[string]*simnet.Host // the relay's process at each address of the loopback
}

func (n *network) host(ip string) *simnet.Host {
	if ip == n.wide.Addr() || ip == "0.0.0.0" {
		return n.wide
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.hosts[ip] == nil {
		n.hosts[ip] = n.m.Loopback.Host(ip)
	}
	return n.hosts[ip]
}

// end kills the relay. how is what other machines see of that.
func (n *network) end(how func(*simnet.Host)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	how(n.wide)
	for _, h := range n.hosts {
		h.Crash()
	}
	n.cancel()
}

func (n *network) Bind(addr netip.AddrPort, _ string) (relay.Socket, error) {
	return socket{n, addr}, nil
}

func (*network) ListenPacket(netip.AddrPort, string) (net.PacketConn, error) {
	return nil, errors.ErrUnsupported
}

func (n *network) Dial(ctx context.Context, _ netip.Addr, addr string) (net.Conn, error) {
	return n.wide.Dial(ctx, addr)
}

func (n *network) DialProgram(ctx context.Context, port sockets.Port, origin relay.Origin) (net.Conn, error) {
	from := map[relay.Origin]string{relay.FromCluster: tree.Localhost, relay.FromProxy: "127.66.0.1", relay.FromOutside: "198.19.255.2"}[origin]
	return n.m.local(n.host(from).Dial(ctx, fmt.Sprint(tree.Localhost, ":", port.Number)))
}

func (*network) Queued(sockets.Port) bool { return false }

// IPv6, containers and Unix sockets are not simulated.

func (*network) ListensOnlyOnIPv6(sockets.Port) bool { return false }
func (*network) SetRouter(id, link string) error     { return errors.ErrUnsupported }
func (*network) PublishSockets() error               { return nil }

func (*network) DialContainer(context.Context, sockets.Port, netip.Addr) (net.Conn, error) {
	return nil, errors.ErrUnsupported
}

func (*network) ListenUnix(folder, name string) (net.Listener, error) {
	return nil, errors.ErrUnsupported
}

// socket refuses as soon as its listener is closed.
type socket struct {
	n    *network
	addr netip.AddrPort
}

func (s socket) Listen() (net.Listener, error) {
	lis, err := s.n.host(s.addr.Addr().String()).Listen(int(s.addr.Port()))
	if err != nil || !s.addr.Addr().IsLoopback() {
		return lis, err
	}
	return localListener{lis, s.n.m}, nil
}

func (socket) Refuse()      {}
func (socket) Close() error { return nil }
