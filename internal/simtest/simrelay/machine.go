package simrelay

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/simtest/simnet"
	"github.com/selfware/selfware/relay"
	"github.com/selfware/selfware/relay/sockets"
	"github.com/selfware/selfware/tree"
)

// controlIP has the control sockets of relays on the loopback, with their numbers as ports.
const controlIP = "127.255.0.1"

// Machine implements control.Machine.
type Machine struct {
	// Loopback is where programs listen and clients dial, as hosts at 127.0.0.1.
	Loopback *simnet.Net

	wide   *simnet.Net
	ip     string
	clock  func() time.Duration
	serves func(tree.Ref) bool

	mu     sync.Mutex
	relays map[int]func() // each kills one
	all    sync.WaitGroup
}

// New returns the machine at an address of a network. clock is that of its leases, and serves answers Serves.
func New(wide *simnet.Net, ip string, clock func() time.Duration, serves func(tree.Ref) bool) *Machine {
	m := &Machine{Loopback: simnet.New(0), wide: wide, ip: ip, clock: clock, serves: serves, relays: make(map[int]func())}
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
	n := &network{m: m, hosts: make(map[string]*simnet.Host)}
	control, err := n.host(controlIP).Listen(number)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	m.mu.Lock()
	defer m.mu.Unlock()
	m.relays[number] = func() { n.crash(); cancel() }
	m.all.Go(func() {
		_ = relay.Serve(ctx, relay.Config{Control: control, Network: n, Clock: m.clock})
		m.KillRelay(number)
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.relays, number)
	})
	return nil
}

// KillRelay implements control.Machine.
func (m *Machine) KillRelay(number int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if kill := m.relays[number]; kill != nil {
		kill()
	}
}

// Close kills all relays, and waits for them. No controller may run any more.
func (m *Machine) Close() {
	for number := range m.Relays() {
		m.KillRelay(number)
	}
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

// network is the relay.Network of one relay.
type network struct {
	m     *Machine
	mu    sync.Mutex
	hosts map[string]*simnet.Host // the relay's process at each address
}

func (n *network) host(ip string) *simnet.Host {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.hosts[ip] == nil && ip == n.m.ip {
		n.hosts[ip] = n.m.wide.Host(ip)
	} else if n.hosts[ip] == nil {
		n.hosts[ip] = n.m.Loopback.Host(ip)
	}
	return n.hosts[ip]
}

func (n *network) crash() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, h := range n.hosts {
		h.Crash()
	}
}

func (n *network) Bind(addr netip.AddrPort, _ string) (relay.Socket, error) {
	return socket{n.host(addr.Addr().String()), int(addr.Port())}, nil
}

func (*network) ListenPacket(netip.AddrPort, string) (net.PacketConn, error) {
	return nil, errors.ErrUnsupported
}

func (n *network) Dial(ctx context.Context, _ netip.Addr, addr string) (net.Conn, error) {
	return n.host(n.m.ip).Dial(ctx, addr)
}

func (n *network) DialProgram(ctx context.Context, port sockets.Port, published bool) (net.Conn, error) {
	from := tree.Localhost
	if published {
		from = "127.66.0.1"
	}
	return n.host(from).Dial(ctx, fmt.Sprint(tree.Localhost, ":", port.Number))
}

func (*network) Queued(sockets.Port) bool { return false }

// socket refuses as soon as its listener is closed.
type socket struct {
	host *simnet.Host
	port int
}

func (s socket) Listen() (net.Listener, error) { return s.host.Listen(s.port) }
func (socket) Refuse()                         {}
func (socket) Close() error                    { return nil }
