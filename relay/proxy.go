package relay

import (
	"encoding/binary"
	"net/netip"
)

// proxyHeader returns the header that tells a program the addresses of a client's connection, in version
// 2 of the PROXY protocol.
func proxyHeader(from, to netip.AddrPort) []byte {
	const (
		signature = "\r\n\r\n\x00\r\nQUIT\n"
		proxied   = 0x21 // version 2, on behalf of a client
		tcp4      = 0x11
		tcp6      = 0x21
	)
	src, dst, family := from.Addr(), to.Addr(), byte(tcp4)
	if !src.Is4() || !dst.Is4() {
		src, dst, family = netip.AddrFrom16(src.As16()), netip.AddrFrom16(dst.As16()), tcp6
	}
	ends := append(src.AsSlice(), dst.AsSlice()...)
	ends = binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(ends, from.Port()), to.Port())
	return append(append([]byte(signature), proxied, family, 0, byte(len(ends))), ends...)
}
