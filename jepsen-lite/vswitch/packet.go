package vswitch

import (
	"encoding/binary"
	"net/netip"
)

// packetHeader holds the fields of a packet that forwarding needs.
type packetHeader struct {
	dst   netip.Addr
	ports [2]uint16 // source and destination; zero if it has none
}

// parseIPv4Header reports false if packet is not IPv4. Only the first fragment of a packet carries
// ports.
func parseIPv4Header(packet []byte) (packetHeader, bool) {
	const minimum = 20
	if len(packet) < minimum || packet[0]>>4 != 4 {
		return packetHeader{}, false
	}
	h := packetHeader{dst: netip.AddrFrom4([4]byte(packet[16:20]))}
	size := int(packet[0]&0x0f) * 4
	proto, fragment := packet[9], binary.BigEndian.Uint16(packet[6:8])&0x1fff
	if (proto == 6 || proto == 17) && fragment == 0 && size >= minimum && len(packet) >= size+4 {
		h.ports[0] = binary.BigEndian.Uint16(packet[size:])
		h.ports[1] = binary.BigEndian.Uint16(packet[size+2:])
	}
	return h, true
}
