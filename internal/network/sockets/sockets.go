package sockets

import (
	"bufio"
	"encoding/binary"
	"encoding/hex"
	"io"
	"iter"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// Port is a port number on the network "tcp" or "udp".
type Port struct {
	Network string
	Number  int
	// Netns is set if the port is inside the network of a container. It is a path that leads to that network.
	Netns string `json:",omitempty"`
}

func (p Port) String() string { return strconv.Itoa(p.Number) + "/" + p.Network }

// Socket is a listening TCP socket or an unconnected UDP socket.
type Socket struct {
	Addr netip.AddrPort
	// Queued is what the program has not taken yet: connections for TCP, bytes for UDP.
	Queued int
	inode  string
}

// States of sockets in the kernel.
const (
	stateListen      = 10
	stateUnconnected = 7
)

// All returns the sockets of a network.
func All(network string) iter.Seq[Socket] {
	if all, err := listFromSockDiag(network); err == nil {
		return slices.Values(all)
	}
	return listFromProc(network)
}

// listFromProc reads the sockets from /proc, for a kernel without sock_diag or a process that may not
// use it.
func listFromProc(network string) iter.Seq[Socket] {
	return func(yield func(Socket) bool) {
		for _, name := range []string{network, network + "6"} {
			f, err := os.Open("/proc/thread-self/net/" + name)
			if err != nil {
				continue // a kernel without IPv6
			}
			more := scanProcTable(f, network, yield)
			f.Close()
			if !more {
				return
			}
		}
	}
}

// scanProcTable reads one table of /proc/net. The TCP table lists the listeners first. The rest may be
// long, and is slow to produce even if it is empty, so the table is read in small portions.
func scanProcTable(r io.Reader, network string, yield func(Socket) bool) bool {
	lines := bufio.NewScanner(r)
	lines.Buffer(make([]byte, 256), 4096)
	for lines.Scan() {
		s, state, ok := parseProcLine(lines.Text())
		switch {
		case !ok:
		case network == "tcp" && state != stateListen:
			return true
		case (state == stateListen || state == stateUnconnected) && !yield(s):
			return false
		}
	}
	return true
}

func parseProcLine(line string) (s Socket, state uint64, ok bool) {
	f := strings.Fields(line)
	if len(f) < 10 {
		return s, 0, false
	}
	host, port, _ := strings.Cut(f[1], ":")
	raw, _ := hex.DecodeString(host)
	for i := 0; i+4 <= len(raw); i += 4 {
		binary.NativeEndian.PutUint32(raw[i:], binary.BigEndian.Uint32(raw[i:]))
	}
	ip, ok := netip.AddrFromSlice(raw)
	number, err := strconv.ParseUint(port, 16, 16)
	state, _ = strconv.ParseUint(f[3], 16, 8)
	_, received, _ := strings.Cut(f[4], ":")
	queued, _ := strconv.ParseUint(received, 16, 31)
	return Socket{netip.AddrPortFrom(ip.Unmap(), uint16(number)), int(queued), f[9]}, state, ok && err == nil
}

// Overlaps reports whether the socket receives some or all of the traffic that is sent to addr.
func (s Socket) Overlaps(addr netip.AddrPort) bool {
	has, ip := s.Addr.Addr(), addr.Addr()
	return s.Addr.Port() == addr.Port() && (has == ip || has.IsUnspecified() || ip.IsUnspecified())
}

// InNetworkOf returns all sockets that are on the same network as a port, and in the same namespace.
func InNetworkOf(p Port) (all []Socket) {
	if p.Netns == "" {
		return slices.Collect(All(p.Network))
	}
	_ = netns.Enter(p.Netns, func() error { // a container that is not running has no sockets
		all = slices.Collect(All(p.Network))
		return nil
	})
	return all
}

// Local returns the socket that is reached at a port of localhost, or at that port of a container's address.
func Local(p Port) (Socket, bool) {
	isReached := Socket.isOnLocalhost
	if p.Netns != "" {
		own := netns.AddressOf(p.Netns)
		isReached = func(s Socket) bool {
			return s.Addr.Addr().IsUnspecified() || s.Addr.Addr() == own || s.Addr.Addr() == netmap.Self
		}
	}
	for _, s := range InNetworkOf(p) {
		if int(s.Addr.Port()) == p.Number && isReached(s) {
			return s, true
		}
	}
	return Socket{}, false
}

func (s Socket) isOnLocalhost() bool {
	ip := s.Addr.Addr()
	return ip.IsUnspecified() || ip == netip.AddrFrom4([4]byte{127, 0, 0, 1}) || ip == netip.IPv6Loopback()
}

// recentListeners caches, by network, the ports of localhost that had a listener a moment ago.
var recentListeners = map[string]*snapshot{"tcp": {}, "udp": {}}

type snapshot struct {
	sync.Mutex
	ports       map[int]bool
	made, until time.Time
}

// Listens reports whether a port of localhost was seen to listen after the given time. The answer may
// lag a little: however many callers there are, at most a tenth of the time is spent reading the
// kernel's table.
func Listens(p Port, after time.Time) bool {
	if p.Netns != "" { // the table of a container is short
		_, found := Local(p)
		return found
	}
	known := recentListeners[p.Network]
	known.Lock()
	defer known.Unlock()
	if now := time.Now(); now.After(known.until) {
		known.ports = make(map[int]bool)
		for s := range All(p.Network) {
			if s.isOnLocalhost() {
				known.ports[int(s.Addr.Port())] = true
			}
		}
		known.made, known.until = now, expiryOfTable(now)
	}
	return known.ports[p.Number] && known.made.After(after)
}

// expiryOfTable returns how long a table stays in use that has just been read. began is when the reading began.
func expiryOfTable(began time.Time) time.Time {
	return began.Add(min(10*time.Since(began), time.Second))
}
