package doctor

import (
	"io"
	"net"
	"net/netip"
	"sync"
)

// StandIn listens on the ports of a node that does not exist yet, so that other nodes can probe them.
type StandIn struct {
	sockets []io.Closer
	answers sync.WaitGroup
}

// Listen opens the four ports of a node, beginning with first.
func Listen(first netip.AddrPort) (*StandIn, error) {
	udp, err := net.ListenPacket("udp", first.String())
	if err != nil {
		return nil, err
	}
	s := &StandIn{sockets: []io.Closer{udp}}
	for i := range uint16(4) {
		// The kernel completes the connections; nobody needs to accept them.
		tcp, err := net.Listen("tcp", netip.AddrPortFrom(first.Addr(), first.Port()+i).String())
		if err != nil {
			s.Close()
			return nil, err
		}
		s.sockets = append(s.sockets, tcp)
	}
	s.answers.Go(func() { s.answerPings(udp) })
	return s, nil
}

func (s *StandIn) answerPings(udp net.PacketConn) {
	for buf := make([]byte, Datagram); ; {
		_, from, err := udp.ReadFrom(buf)
		if err != nil {
			return
		}
		_, _ = udp.WriteTo([]byte{0}, from)
	}
}

// Close frees the ports.
func (s *StandIn) Close() {
	for _, socket := range s.sockets {
		socket.Close()
	}
	s.answers.Wait()
}

// Callback is the answer of a node that has probed a StandIn.
type Callback struct {
	Report
	// Small and Large are pings for probing in the other direction. A machine that has not joined cannot
	// create them, because it lacks the gossip key.
	Small, Large, Greeting []byte
}

// Prober returns a Prober for the node that has answered.
func (c Callback) Prober(from net.IP) Prober {
	return Prober{From: from, Greeting: c.Greeting, Ping: func(size int) []byte {
		if size > len(c.Small) {
			return c.Large
		}
		return c.Small
	}}
}
