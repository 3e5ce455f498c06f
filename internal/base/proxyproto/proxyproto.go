package proxyproto

import (
	"context"
	"encoding/binary"
	"net"
	"net/netip"
	"slices"
)

// The fixed parts of a header of version 2.
const (
	signature = "\r\n\r\n\x00\r\nQUIT\n"
	local     = 0x20 // version 2, for the sender itself
	proxied   = 0x21 // version 2, on behalf of a client
	tcp4      = 0x11
	tcp6      = 0x21
)

// Header returns the header that tells a program the addresses of a client's connection, in version
// 2 of the PROXY protocol.
func Header(from, to netip.AddrPort) []byte {
	src, dst, family := from.Addr(), to.Addr(), byte(tcp4)
	if !src.Is4() || !dst.Is4() {
		src, dst, family = netip.AddrFrom16(src.As16()), netip.AddrFrom16(dst.As16()), tcp6
	}
	ends := append(src.AsSlice(), dst.AsSlice()...)
	ends = binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(ends, from.Port()), to.Port())
	return append(append([]byte(signature), proxied, family, 0, byte(len(ends))), ends...)
}

type portsKey struct{}

// WithPorts returns a context in which Dial sends a header to these ports of this machine.
func WithPorts(ctx context.Context, ports []int) context.Context {
	return context.WithValue(ctx, portsKey{}, ports)
}

// DialFunc is the type of net.Dialer.DialContext.
type DialFunc func(ctx context.Context, network, address string) (net.Conn, error)

type dialerKey struct{}

// WithDialer returns a context in which Dial connects through dial.
func WithDialer(ctx context.Context, dial DialFunc) context.Context {
	return context.WithValue(ctx, dialerKey{}, dial)
}

// Dial connects to a TCP address. If the address is on this machine and WithPorts has named its port, the
// connection begins with a header.
func Dial(ctx context.Context, network, address string) (net.Conn, error) {
	dial, isSet := ctx.Value(dialerKey{}).(DialFunc)
	if !isSet {
		dial = new(net.Dialer).DialContext
	}
	conn, err := dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	ports, _ := ctx.Value(portsKey{}).([]int)
	from, to := addrPortOf(conn.LocalAddr()), addrPortOf(conn.RemoteAddr())
	isLocal := to.Addr().IsLoopback() || to.Addr() == from.Addr()
	if !isLocal || !slices.Contains(ports, int(to.Port())) {
		return conn, nil
	}
	if _, err := conn.Write(Header(from, to)); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

func addrPortOf(addr net.Addr) netip.AddrPort {
	tcp, _ := addr.(*net.TCPAddr)
	return netip.AddrPortFrom(tcp.AddrPort().Addr().Unmap(), tcp.AddrPort().Port())
}
