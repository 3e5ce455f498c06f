package proxyproto

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/netip"
	"strings"
)

// textSignature begins a header of version 1.
const textSignature = "PROXY "

var errNoHeader = errors.New("the connection does not begin with a header of the PROXY protocol")

// ReadHeader reads a header of version 1 or 2, and nothing after it. It returns the client's address, which is invalid if the
// header has none, as in the health check of a load balancer.
func ReadHeader(r io.Reader) (netip.AddrPort, error) {
	start := make([]byte, len(signature))
	switch _, err := io.ReadFull(r, start); {
	case err != nil:
		return netip.AddrPort{}, err
	case string(start) == signature:
		return readBinaryHeader(r)
	case strings.HasPrefix(string(start), textSignature):
		return readTextHeader(r, start)
	}
	return netip.AddrPort{}, errNoHeader
}

// SkipHeader discards the header at the start of r, if there is one, and returns the rest. It waits for another byte only
// while the bytes so far could begin a header.
func SkipHeader(r io.Reader) (rest io.Reader, found bool, err error) {
	var start []byte
	for strings.HasPrefix(signature, string(start)) || strings.HasPrefix(textSignature, string(start)) {
		if string(start) == signature || string(start) == textSignature {
			_, err = ReadHeader(io.MultiReader(bytes.NewReader(start), r))
			return r, true, err
		}
		var next [1]byte
		if _, err := io.ReadFull(r, next[:]); err != nil {
			return nil, false, err
		}
		start = append(start, next[0])
	}
	return io.MultiReader(bytes.NewReader(start), r), false, nil
}

func readBinaryHeader(r io.Reader) (client netip.AddrPort, err error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return client, err
	}
	ends := make([]byte, binary.BigEndian.Uint16(head[2:]))
	if _, err := io.ReadFull(r, ends); err != nil {
		return client, err
	}
	size := net.IPv4len
	if head[1] == tcp6 {
		size = net.IPv6len
	}
	switch {
	case head[0] == local, head[0] == proxied && head[1] != tcp4 && head[1] != tcp6:
		return client, nil
	case head[0] != proxied || len(ends) < 2*size+4:
		return client, errNoHeader
	}
	ip, _ := netip.AddrFromSlice(ends[:size])
	return netip.AddrPortFrom(ip.Unmap(), binary.BigEndian.Uint16(ends[2*size:])), nil
}

// readTextHeader reads the rest of a line such as "PROXY TCP4 192.0.2.1 192.0.2.2 4711 443".
func readTextHeader(r io.Reader, line []byte) (client netip.AddrPort, err error) {
	const maxLength = 107
	for next := make([]byte, 1); line[len(line)-1] != '\n'; line = append(line, next...) {
		if len(line) >= maxLength {
			return client, errNoHeader
		}
		if _, err := io.ReadFull(r, next); err != nil {
			return client, err
		}
	}
	switch words := strings.Fields(string(line)); {
	case len(words) > 1 && words[1] == "UNKNOWN":
		return client, nil
	case len(words) == 6:
		return netip.ParseAddrPort(net.JoinHostPort(words[2], words[4]))
	}
	return client, errNoHeader
}
