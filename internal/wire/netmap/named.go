package netmap

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file says how clients name the instances of named pools.

// NamedRange has the addresses at which containers reach named instances. It is reserved, so no real network should use it.
// It is large, because the address of a removed instance must not lead to another instance while a client may remember it.
var NamedRange = netip.MustParsePrefix("248.0.0.0/6")

// namedSuffix is the top-level domain for private use, so no name with it exists on the internet.
const namedSuffix = ".internal"

// NamedHost returns the host name for the path of a named instance or its pool, such as acme.tenants.saas.internal.
func NamedHost(path string) string {
	ids := strings.Split(path, "/")
	slices.Reverse(ids)
	return strings.Join(ids, ".") + namedSuffix
}

// PathOfNamedHost reverses NamedHost. It returns false for any other kind of host name.
func PathOfNamedHost(host string) (path string, ok bool) {
	labels, hasSuffix := strings.CutSuffix(strings.ToLower(host), namedSuffix)
	ids := strings.Split(labels, ".")
	slices.Reverse(ids)
	return strings.Join(ids, "/"), hasSuffix && !strings.Contains(labels, "/")
}

// PoolDomain returns what `uses` gives a container for a port of a named pool, such as tenants.saas.internal:8080. The
// container puts the name of an instance and a dot in front of it.
func PoolDomain(a *tree.Address) string {
	return NamedHost(a.Pool) + ":" + strconv.Itoa(a.ServicePort())
}

// SocketFolder returns the name of the folder in which programs without an image find a Unix socket for each instance of a
// named pool. It is short, because the path of a socket has at most 107 bytes. It is empty if the port has no such sockets.
func SocketFolder(a *tree.Address) string {
	switch {
	case a.At == 0 || a.Protocol == tree.ProtocolUDP:
		return ""
	case a.IP == "":
		return strconv.Itoa(a.At)
	}
	return strings.TrimPrefix(a.IP, "127.") + "-" + strconv.Itoa(a.At)
}

// NamedAddr returns an address of NamedRange. The number wraps around.
func NamedAddr(number uint32) netip.Addr {
	return addToAddress(NamedRange.Addr(), int(number%(1<<(32-NamedRange.Bits()))))
}

// NextNamedAddr returns the address of NamedRange that follows addr. It skips those that end in 0 or 255, which some
// programs refuse.
func NextNamedAddr(addr netip.Addr) netip.Addr {
	for number := binary.BigEndian.Uint32(addr.AsSlice()) + 1; ; number++ {
		if last := byte(number); last != 0 && last != 255 {
			return NamedAddr(number)
		}
	}
}
