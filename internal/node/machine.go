package node

import (
	"errors"
	"fmt"
	"net"
	"runtime"
	"slices"

	"github.com/selfware/selfware/supervisor/health"
)

// machineCapacity returns the CPU, in thousandths of a core, and the memory, in bytes, that children can
// reserve. These come from the settings, or else from the machine or its container.
func machineCapacity(s Settings) (cpu, memory int64) {
	cpu, memory = s.CPU, s.Memory
	if cpu == 0 {
		cpu = int64(runtime.NumCPU()) * 1000
	}
	if memory == 0 {
		memory = int64(health.TotalMemory())
	}
	return cpu, memory
}

// Address returns the host and cluster port at which other nodes connect to this node. If neither Bind
// nor Advertise is a specific IP, the address may change with each start.
func (s Settings) Address() (string, error) {
	host, err := s.advertisedIP()
	return s.addrAtPortOffset(host, 1), err
}

// advertisedIP returns the IP at which other nodes reach this node. It may change with each start, for
// example in a container.
func (s Settings) advertisedIP() (string, error) {
	bind := net.ParseIP(s.Bind)
	var loopback net.IP // set if the name in Advertise resolves only to loopback addresses
	if s.Advertise != "" {
		if ip := net.ParseIP(s.Advertise); ip != nil {
			return s.Advertise, nil
		}
		ips, err := net.LookupIP(s.Advertise)
		if err != nil || len(ips) == 0 {
			return "", fmt.Errorf("cannot resolve --advertise %s: %w", s.Advertise, err)
		}
		if i := slices.IndexFunc(ips, func(ip net.IP) bool { return !ip.IsLoopback() }); i >= 0 {
			return ips[i].String(), nil
		}
		loopback = ips[0]
		if s.Advertise == "localhost" || bind.IsLoopback() {
			return loopback.String(), nil
		}
	}
	if !bind.IsUnspecified() {
		return s.Bind, nil
	}
	for _, seed := range s.Seeds {
		if ip := sourceIPFor(seed); ip != nil {
			return ip.String(), nil
		}
	}
	ips, err := OwnAddresses()
	switch {
	case err != nil:
		return "", fmt.Errorf("cannot find an address to advertise: %w", err)
	case len(ips) > 0:
		return ips[0].String(), nil
	case loopback != nil:
		return loopback.String(), nil
	}
	return "", errors.New("cannot find an address to advertise: this machine has only loopback addresses; give --advertise")
}

// sourceIPFor returns the local IP from which this machine would reach addr, or nil if there is no
// route.
func sourceIPFor(addr string) net.IP {
	// No packet is sent. The kernel only chooses the local address for the route.
	conn, err := net.Dial("udp", addr)
	if err != nil {
		return nil
	}
	defer conn.Close()
	return conn.LocalAddr().(*net.UDPAddr).IP
}

// OwnAddresses returns the global unicast addresses of this machine, which excludes loopback and
// link-local addresses.
func OwnAddresses() (ips []net.IP, err error) {
	addrs, err := net.InterfaceAddrs()
	for _, a := range addrs {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() {
			ips = append(ips, n.IP)
		}
	}
	return ips, err
}

// exampleAddressHint returns ", such as IP" with an address of this machine, for error messages. It
// returns "" if there is no such address.
func exampleAddressHint() string {
	if ips, _ := OwnAddresses(); len(ips) > 0 {
		return fmt.Sprintf(", such as %v", ips[0])
	}
	return ""
}

// warnIfAdvertiseDiffers logs a warning if the name in Advertise does not resolve to advertisedIP on
// this machine.
func (n *Node) warnIfAdvertiseDiffers(advertisedIP string) {
	name := n.settings.Advertise
	if name == "" || net.ParseIP(name) != nil {
		return
	}
	ips, _ := net.LookupIP(name)
	if len(ips) > 0 && !slices.ContainsFunc(ips, net.ParseIP(advertisedIP).Equal) {
		n.log.Warn(fmt.Sprintf("--advertise %s is %v here, which only this machine reaches; other nodes get %s. If that is wrong, give --advertise an IP", name, ips[0], advertisedIP))
	}
}
