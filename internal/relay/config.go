package relay

import (
	"context"
	"net"
	"net/netip"
	"time"

	"github.com/selfware/selfware/internal/network/sockets"
)

// Limits of a relay.
const (
	MaxConnections = 16_384
	// At most MaxHeld connections wait for a program at one address, and at most MaxHeldInAll at all
	// addresses together.
	MaxHeld      = 1024
	MaxHeldInAll = 4096
	// MaxSenders is how many UDP clients one socket remembers.
	MaxSenders = 1024
	// maxReleased is how many waiting clients may try to connect at the same time.
	maxReleased = 64
	// maxFirstAttempts is how many connections of one socket make their first attempt at the same time.
	// Further connections stay in the kernel's queue.
	maxFirstAttempts = 256
)

// Times of a relay.
const (
	// DrainTime limits how long the stop of a program is delayed so that it can serve the connections
	// that have just arrived. For connections that are in use, tree.Port.Drain can allow more.
	DrainTime = 100 * time.Millisecond
	// StaleTime is how long the last bytes of an exclusive run may still be in transit once a later run
	// is known. Meanwhile no client of this node is connected to the later run.
	StaleTime = 100 * time.Millisecond
	// RetireTime is how long a relay serves its connections after another has taken over.
	RetireTime = 24 * time.Hour
	// SenderIdle is how long a UDP client may be idle before it is forgotten.
	SenderIdle = 30 * time.Second
	// maintenanceInterval is how often the relay retries addresses that are in use and looks for idle
	// UDP clients.
	maintenanceInterval = time.Second
)

// Config holds everything through which a relay reaches the outside. Every field is required.
type Config struct {
	// Control is where agents connect. Serve closes it.
	Control net.Listener
	Network Network
	// Clock returns the time on the clock that Update.Lease refers to.
	Clock func() time.Duration
	// Seed seeds the random choice between instances that are equally good.
	Seed uint64
}

// Network is the network of the relay's machine. If its connections have CloseWrite and SetLinger, as
// TCP connections do, the relay passes on half-closes and resets. Otherwise both become Close.
type Network interface {
	// Bind binds a TCP address without listening yet. If group is not empty, other sockets of the same
	// group may share the address. Port 0 means any free port.
	Bind(addr netip.AddrPort, group string) (Socket, error)
	// ListenPacket binds a UDP address. Its arguments are those of Bind.
	ListenPacket(addr netip.AddrPort, group string) (net.PacketConn, error)
	// Dial connects to the relay of another node.
	Dial(ctx context.Context, from netip.Addr, addr string) (net.Conn, error)
	// DialProgram connects to a port of this machine, from the address that stands for the origin.
	DialProgram(ctx context.Context, port sockets.Port, origin Origin) (net.Conn, error)
	// Queued reports whether a port of this machine has connections or data that its program has not
	// taken yet.
	Queued(port sockets.Port) bool
	// ListensOnlyOnIPv6 reports whether a port has a listener on ::1, and none that 127.0.0.1 reaches.
	ListensOnlyOnIPv6(port sockets.Port) bool

	// SetRouter opens the router with this ID, and closes the previous router. Both arguments are empty if there is none.
	SetRouter(id, link string) error
	// DialContainer connects to the port of a container, which sees the address of the client.
	DialContainer(ctx context.Context, port sockets.Port, client netip.Addr) (net.Conn, error)

	// ListenUnix creates a socket to which every account can connect. Closing the listener removes it.
	ListenUnix(folder, name string) (net.Listener, error)
	// PublishSockets makes new folders visible, in place of the folders of an earlier relay. So a client finds all sockets
	// at any moment of an upgrade.
	PublishSockets() error
}

// RouterGroup, followed by the ID of a router, is the group of the sockets that a Network binds in that router.
const RouterGroup = "router "

// Origin says where a connection comes from. A program on the machine sees another address for each value.
type Origin int

const (
	// FromCluster is a client of Port.At or of a service address.
	FromCluster Origin = iota
	// FromProxy is a request to a URL, or a connection to a published port that begins with a PROXY header. Programs trust
	// its address for the headers. It also stands for a client that reaches a published port from a loopback address.
	FromProxy
	// FromOutside is any other client of a published port.
	FromOutside
)

// Socket holds a TCP address, even while it refuses connections.
type Socket interface {
	// Listen begins to accept connections. Closing the listener only ends its Accept; the socket stays
	// bound.
	Listen() (net.Listener, error)
	// Refuse makes the socket refuse connections until the next Listen. It is also called if the socket refuses already.
	Refuse()
	// Close releases the address. A later relay that has inherited the socket keeps using it.
	Close() error
}
