package layout

import (
	"crypto/sha256"
	"encoding/binary"
	"net/netip"
)

// LoopbackIP returns an address from 127.64.0.1 to 127.127.255.254 for the ports of a child, such as shop/db. It depends
// only on the path, so that it stays the same from one apply to the next. Its last byte is neither 0 nor 255.
func LoopbackIP(childPath string) string {
	sum := sha256.Sum256([]byte(childPath))
	last := 1 + binary.BigEndian.Uint32(sum[2:])%254
	return netip.AddrFrom4([4]byte{127, 64 + sum[0]%64, sum[1], byte(last)}).String()
}
