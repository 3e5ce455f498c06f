//go:build linux

package netns

import (
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// ServiceRange has the addresses at which containers reach children with ports. A loopback address cannot serve for
// that, because each container has its own. The range is reserved for benchmarks, so no real network should use it.
var ServiceRange = netip.PrefixFrom(netip.AddrFrom4([4]byte{198, 18, 0, 0}), 16)

// Services maps the paths of children to their addresses in ServiceRange. A value is never modified once it is shared.
type Services map[string]netip.Addr

// For returns the addresses for another list of children. A child that has an address in s keeps it. The others get an
// address from a hash, so all nodes of a cluster choose the same address unless two hashes collide.
func (s Services) For(cluster string, paths []string) Services {
	next, taken := make(Services, len(paths)), make(map[netip.Addr]bool, len(paths))
	for _, path := range paths {
		if ip, known := s[path]; known {
			next[path], taken[ip] = ip, true
		}
	}
	for _, path := range slices.Sorted(slices.Values(paths)) {
		hash := fnv.New32a()
		hash.Write([]byte(cluster + " " + path))
		for n := hash.Sum32(); !next[path].IsValid(); n++ {
			bytes := ServiceRange.Addr().As4()
			bytes[2], bytes[3] = byte(n>>8), byte(n)
			if ip := netip.AddrFrom4(bytes); !taken[ip] && bytes[3] != 0 && bytes[3] != 255 {
				next[path], taken[ip] = ip, true
			}
		}
	}
	return next
}

// HostName returns the name of a child for the other children of its tree: its id, such as db. An instance has its
// number too, such as db-2.
func HostName(childPath string, isInstance bool) string {
	if isInstance {
		return path.Base(path.Dir(childPath)) + "-" + path.Base(childPath)
	}
	return path.Base(childPath)
}

// HostsFile returns the /etc/hosts of a container. It has the container's own name, the names in extra, and the children
// of its tree. The values of extra are IP addresses or paths of children. If two children have the same id, the child
// that is closer to the container gets the name.
func (s Services) HostsFile(childPath, ownName string, own netip.Addr, extra map[string]string) string {
	var text strings.Builder
	text.WriteString("127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n")
	listed := map[string]bool{"localhost": true}
	add := func(ip netip.Addr, name string) {
		if ip.IsValid() && !listed[name] {
			listed[name] = true
			fmt.Fprintf(&text, "%s\t%s\n", ip, name)
		}
	}
	add(own, ownName)
	for _, name := range slices.Sorted(maps.Keys(extra)) {
		ip, err := netip.ParseAddr(extra[name])
		if err != nil {
			ip = s[extra[name]]
		}
		add(ip, name)
	}
	paths := slices.Sorted(maps.Keys(s))
	for above := path.Dir(childPath); above != "."; above = path.Dir(above) {
		for _, other := range paths {
			if strings.HasPrefix(other, above+"/") {
				_, notNumber := strconv.Atoi(path.Base(other))
				add(s[other], HostName(other, notNumber == nil && strings.Count(other, "/") > 1))
			}
		}
	}
	return text.String()
}

// routeRequest is the netlink message that adds a route; see rtnetlink(7).
type routeRequest struct {
	unix.NlMsghdr
	unix.RtMsg
	DestinationHeader unix.RtAttr
	Destination       [4]byte
	InterfaceHeader   unix.RtAttr
	Interface         uint32
}

// AddServiceRoute makes all of ServiceRange local to this machine, as `ip route replace local RANGE dev lo` does.
func AddServiceRoute() error {
	const loopbackIndex = 1
	request := routeRequest{
		RtMsg: unix.RtMsg{
			Family: unix.AF_INET, Dst_len: uint8(ServiceRange.Bits()), Table: unix.RT_TABLE_LOCAL, Protocol: unix.RTPROT_STATIC,
			Scope: unix.RT_SCOPE_HOST, Type: unix.RTN_LOCAL,
		},
		DestinationHeader: unix.RtAttr{Len: unix.SizeofRtAttr + 4, Type: unix.RTA_DST}, Destination: ServiceRange.Addr().As4(),
		InterfaceHeader: unix.RtAttr{Len: unix.SizeofRtAttr + 4, Type: unix.RTA_OIF}, Interface: loopbackIndex,
	}
	request.NlMsghdr = unix.NlMsghdr{
		Len: uint32(binary.Size(request)), Type: unix.RTM_NEWROUTE, Flags: unix.NLM_F_REQUEST | unix.NLM_F_ACK | unix.NLM_F_CREATE | unix.NLM_F_REPLACE,
	}
	message, _ := binary.Append(nil, binary.NativeEndian, request) // cannot fail: all fields have a fixed size
	if err := sendNetlinkRequest(message); err != nil {
		return fmt.Errorf("cannot add the local route %s: %w", ServiceRange, err)
	}
	return nil
}

func sendNetlinkRequest(message []byte) error {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_ROUTE)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	if _, err := unix.Write(fd, message); err != nil {
		return err
	}
	answer := make([]byte, 1024)
	if _, err := unix.Read(fd, answer); err != nil {
		return err
	}
	if errno := -int32(binary.NativeEndian.Uint32(answer[unix.SizeofNlMsghdr:])); errno != 0 {
		return syscall.Errno(errno)
	}
	return nil
}
