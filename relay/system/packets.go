package system

import (
	"errors"
	"net"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// packets is a socket of UDP that answers from the address at which it was asked. A machine may have several, and
// clients drop what comes from another.
type packets struct {
	*net.UDPConn
	socket *socket
	info   [128]byte // of the last datagram
}

// sender is the address of a client, with the control message that says which it has sent to.
type sender struct {
	*net.UDPAddr
	info []byte
}

// ListenPacket implements relay.Network.
func (n *network) ListenPacket(addr netip.AddrPort, group string) (net.PacketConn, error) {
	s := &socket{n: n, network: "udp", addr: addr, group: group}
	err := s.join()
	if err == nil {
		err = s.bind()
	}
	if err != nil {
		s.leave()
		return nil, s.explain(err)
	}
	if addr.Addr().IsUnspecified() {
		_ = control(s.file, func(fd int) error {
			if unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_RECVPKTINFO, 1) == nil {
				return nil
			}
			return unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_PKTINFO, 1)
		})
	}
	conn, err := net.FilePacketConn(s.file)
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return &packets{UDPConn: conn.(*net.UDPConn), socket: s}, nil
}

// ReadFrom implements net.PacketConn, for one reader.
func (p *packets) ReadFrom(b []byte) (int, net.Addr, error) {
	n, size, _, from, err := p.ReadMsgUDP(b, p.info[:])
	if err != nil {
		return 0, nil, err
	}
	return n, sender{from, slices.Clone(p.info[:size])}, nil
}

// WriteTo implements net.PacketConn, for the addresses from ReadFrom.
func (p *packets) WriteTo(b []byte, to net.Addr) (int, error) {
	s := to.(sender)
	n, _, err := p.WriteMsgUDP(b, s.info, s.UDPAddr)
	return n, err
}

// Close implements net.PacketConn.
func (p *packets) Close() error { return errors.Join(p.UDPConn.Close(), p.socket.Close()) }
