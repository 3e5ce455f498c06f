package relay

import (
	"context"
	"net"
	"net/netip"
	"time"

	"github.com/selfware/selfware/relay/sockets"
)

// Limits of a relay.
const (
	MaxConnections = 16_384
	// MaxHeld connections wait at one address, and MaxHeldInAll at all of them.
	MaxHeld      = 1024
	MaxHeldInAll = 4096
	// MaxSenders is how many clients of UDP one socket remembers.
	MaxSenders = 1024
	// maxReleased of those that have waited go on at a time.
	maxReleased = 64
	// maxFresh connections of one socket make their first attempt at a time. Others stay in the kernel's queue.
	maxFresh = 256
)

// Times of a relay.
const (
	// DrainTime bounds how long a program that is to stop may first serve what has just entered.
	DrainTime = 100 * time.Millisecond
	// StaleTime is how long the last bytes of an exclusive run may be on their way when a later one is known.
	// Nobody enters the later one from this node meanwhile.
	StaleTime = 100 * time.Millisecond
	// RetireTime is how long a relay serves its connections after another has taken over.
	RetireTime = 24 * time.Hour
	// SenderIdle is when a silent client of UDP is forgotten.
	SenderIdle = 30 * time.Second
	// choreStep is how often addresses that are taken are tried again, and what is idle is looked for.
	choreStep = time.Second
)

// Config is all that a relay knows of the world. Every field is required.
type Config struct {
	// Control is where agents connect. Run closes it.
	Control net.Listener
	Network Network
	// Clock is that of Update.Lease.
	Clock func() time.Duration
	// Seed decides between instances that are equally good.
	Seed uint64
}

// Network is that of the relay's machine. Where its connections have CloseWrite and SetLinger, as those of TCP
// do, half-closes and resets are passed on; else both become Close.
type Network interface {
	// Bind takes an address of TCP, without listening yet. If group is not empty, others who name the same group
	// may have the address too. With port 0, the number is any free one.
	Bind(addr netip.AddrPort, group string) (Socket, error)
	// ListenPacket is the same for UDP.
	ListenPacket(addr netip.AddrPort, group string) (net.PacketConn, error)
	// Dial connects to the relay of another node.
	Dial(ctx context.Context, from netip.Addr, addr string) (net.Conn, error)
	// DialProgram connects to a port of this machine, for a client from outside the cluster if published is true.
	DialProgram(ctx context.Context, port sockets.Port, published bool) (net.Conn, error)
	// Queued reports whether something waits at such a port that its program has not taken yet.
	Queued(port sockets.Port) bool
}

// Socket keeps an address, also while it refuses connections.
type Socket interface {
	// Listen begins to take connections. Closing the listener ends its Accept, and no more.
	Listen() (net.Listener, error)
	// Refuse makes the socket refuse connections until the next Listen. It is also called if the socket refuses already.
	Refuse()
	// Close gives the address up. A later relay that has got the socket goes on with it.
	Close() error
}
