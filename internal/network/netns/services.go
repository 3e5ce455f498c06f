//go:build linux

package netns

import (
	"fmt"
	"hash/fnv"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// Services maps the paths of children to their addresses in netmap.ServiceRange. A value is never modified once it is shared.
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
			bytes := netmap.ServiceRange.Addr().As4()
			bytes[2], bytes[3] = byte(n>>8), byte(n)
			if ip := netip.AddrFrom4(bytes); !taken[ip] && bytes[3] != 0 && bytes[3] != 255 {
				next[path], taken[ip] = ip, true
			}
		}
	}
	return next
}

// VisibleTo returns the addresses without those that its networks hide from the container with this path.
func (s Services) VisibleTo(childPath string, networks netmap.Networks) Services {
	if len(networks[tree.TreeName(childPath)]) == 0 {
		return s
	}
	visible := maps.Clone(s)
	maps.DeleteFunc(visible, func(other string, _ netip.Addr) bool { return networks.Hides(childPath, other) })
	return visible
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
		if extra[name] == childPath {
			ip = own
		}
		add(ip, name)
	}
	paths := slices.Sorted(maps.Keys(s))
	for above := path.Dir(childPath); above != "."; above = path.Dir(above) {
		for _, other := range paths {
			if strings.HasPrefix(other, above+"/") {
				add(s[other], netmap.ServiceName(other))
			}
		}
	}
	return text.String()
}

// WithOwnAddress returns the text of an /etc/hosts in which the container's own names lead to addr. The agent writes
// netmap.Self for them, because it does not know the address yet.
func WithOwnAddress(hosts string, addr netip.Addr) string {
	if !addr.IsValid() {
		return hosts
	}
	return strings.ReplaceAll(hosts, "\n"+netmap.Self.String()+"\t", "\n"+addr.String()+"\t")
}

// ResolvConf returns the /etc/resolv.conf of a container. It has the relay's name server, and the search domains and
// options from the machine's file.
func ResolvConf(machine string) string {
	var out strings.Builder
	fmt.Fprintf(&out, "nameserver %s\noptions ndots:0\n", netmap.NameServer.Addr())
	for line := range strings.Lines(machine) {
		words := slices.DeleteFunc(strings.Fields(line), func(word string) bool { return word == "." }) // systemd-resolved writes "search ."
		if len(words) > 1 && slices.Contains([]string{"search", "domain", "options"}, words[0]) {
			fmt.Fprintln(&out, strings.Join(words, " "))
		}
	}
	return out.String()
}
