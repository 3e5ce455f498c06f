package system

import (
	"errors"
	"net"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// udpConn is a UDP socket that replies from the address to which the client has sent. A machine may have
// several addresses, and clients drop replies that come from a different one.
type udpConn struct {
	*net.UDPConn
	socket *socket
	info   [128]byte // control message of the last datagram
}

// udpClientAddr is the address of a client, with the control message that names the local address to
// which it has sent.
type udpClientAddr struct {
	*net.UDPAddr
	info []byte
}

// ListenPacket implements relay.Network.
func (n *network) ListenPacket(addr netip.AddrPort, group string) (net.PacketConn, error) {
	s := &socket{n: n, network: "udp", addr: addr, group: group}
	err := s.joinGroup()
	if err == nil {
		err = s.bind()
	}
	if err != nil {
		s.leaveGroup()
		return nil, s.explainBindError(err)
	}
	if addr.Addr().IsUnspecified() {
		_ = withFD(s.file, func(fd int) error {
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
	return &udpConn{UDPConn: conn.(*net.UDPConn), socket: s}, nil
}

// ReadFrom implements net.PacketConn, for one reader.
func (p *udpConn) ReadFrom(b []byte) (int, net.Addr, error) {
	n, size, _, from, err := p.ReadMsgUDP(b, p.info[:])
	if err != nil {
		return 0, nil, err
	}
	return n, udpClientAddr{from, slices.Clone(p.info[:size])}, nil
}

// WriteTo implements net.PacketConn, for the addresses from ReadFrom.
func (p *udpConn) WriteTo(b []byte, to net.Addr) (int, error) {
	s := to.(udpClientAddr)
	n, _, err := p.WriteMsgUDP(b, s.info, s.UDPAddr)
	return n, err
}

// Close implements net.PacketConn.
func (p *udpConn) Close() error { return errors.Join(p.UDPConn.Close(), p.socket.Close()) }
