//go:build linux

package uplink

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/nftable"
)

// namePrefix begins the name of the machine's end of every uplink.
const namePrefix = nftable.NamePrefix

// A slot numbers the /30 networks of 198.19.0.0/17. It is also the number in the name of the machine's end.
type slot int

const (
	rangeBits = 17
	slotCount = 1 << (30 - rangeBits)

	machineHost, routerHost = 1, 2 // within the /30
)

func (s slot) interfaceName() string { return namePrefix + strconv.Itoa(int(s)) }

func (s slot) hostAddress(host int) netip.Addr {
	n := int(s)*4 + host
	return netip.AddrFrom4([4]byte{198, 19, byte(n >> 8), byte(n)})
}

// isUplinkName reports whether name belongs to the machine's end of an uplink.
func isUplinkName(name string) bool { return slotOf(name).interfaceName() == name }

// slotOf returns the number in the name of an uplink, or 0 if the name has no number.
func slotOf(name string) slot {
	n, _ := strconv.Atoi(strings.TrimPrefix(name, namePrefix))
	return slot(n)
}

// retryDump repeats a netlink dump that a concurrent change has interrupted.
func retryDump[T []netlink.Link | []netlink.Route](dump func() (T, error)) (list T, err error) {
	for range 10 {
		if list, err = dump(); !errors.Is(err, netlink.ErrDumpInterrupted) {
			break
		}
	}
	return list, err
}

func listLinks() ([]netlink.Link, error) {
	links, err := retryDump(netlink.LinkList)
	if err != nil {
		return nil, fmt.Errorf("cannot list the machine's interfaces: %w", err)
	}
	return links, nil
}

// findFreeSlot returns the first slot whose name and addresses are not in use.
func findFreeSlot(tables []tableName) (slot, error) {
	links, err := listLinks()
	if err != nil {
		return 0, err
	}
	networks, err := listUsedNetworks()
	if err != nil {
		return 0, err
	}
	for s := range slot(slotCount) {
		name, network := s.interfaceName(), netip.PrefixFrom(s.hostAddress(0), 30)
		named := slices.ContainsFunc(links, func(l netlink.Link) bool { return l.Attrs().Name == name })
		if !named && !hasTable(tables, name) && !slices.ContainsFunc(networks, network.Overlaps) {
			return s, nil
		}
	}
	return 0, errors.New("the machine's routes leave no free /30 in 198.19.0.0/17")
}

// listUsedNetworks returns the machine's addresses, gateways and routes. It leaves out routes that cover the whole
// range, such as the default route, because no slot could avoid them.
func listUsedNetworks() ([]netip.Prefix, error) {
	routes, err := retryDump(func() ([]netlink.Route, error) {
		return netlink.RouteListFiltered(unix.AF_INET, &netlink.Route{Table: unix.RT_TABLE_UNSPEC}, netlink.RT_FILTER_TABLE)
	})
	if err != nil {
		return nil, fmt.Errorf("cannot list the machine's routes: %w", err)
	}
	var used []netip.Prefix
	for _, route := range routes {
		if gateway, ok := netip.AddrFromSlice(route.Gw.To4()); ok {
			used = append(used, netip.PrefixFrom(gateway, 32))
		}
		if network, err := netip.ParsePrefix(route.Dst.String()); err == nil && network.Bits() > rangeBits {
			used = append(used, network)
		}
	}
	return used, nil
}

// openRouter returns a netlink handle for the router's namespace.
func openRouter(router *os.File) (*netlink.Handle, error) {
	inside, err := netlink.NewHandleAt(netns.NsHandle(router.Fd()), unix.NETLINK_ROUTE)
	if err != nil {
		return nil, fmt.Errorf("cannot enter the router's network namespace: %w", err)
	}
	return inside, nil
}

// createPair creates the veth pair, its addresses and the router's default route.
func createPair(s slot, router *os.File) error {
	inside, err := openRouter(router)
	if err != nil {
		return err
	}
	defer inside.Close()
	pair := netlink.NewVeth(netlink.NewLinkAttrs())
	pair.Name, pair.PeerName, pair.PeerNamespace = s.interfaceName(), RouterInterface, netlink.NsFd(router.Fd())
	// udev replaces an address that the kernel has chosen, possibly after the router has learned it.
	pair.HardwareAddr = net.HardwareAddr{2, 0, 0, 0, 0, 0}
	rand.Read(pair.HardwareAddr[1:])
	if err := netlink.LinkAdd(pair); err != nil {
		return fmt.Errorf("cannot create the veth interface %s: %w", pair.Name, err)
	}
	_ = os.WriteFile("/proc/sys/net/ipv6/conf/"+pair.Name+"/disable_ipv6", []byte("1"), 0) // if the machine has IPv6
	machine := new(netlink.Handle)
	err = errors.Join(
		configureEnd(machine, pair.Name, s.hostAddress(machineHost)),
		configureEnd(inside, RouterInterface, s.hostAddress(routerHost)))
	if err == nil {
		err = inside.RouteAdd(&netlink.Route{Gw: s.hostAddress(machineHost).AsSlice()})
	}
	if err == nil {
		err = errors.Join(waitUntilOperational(machine, pair.Name), waitUntilOperational(inside, RouterInterface))
	}
	if err != nil {
		return fmt.Errorf("cannot configure the veth interface %s: %w", pair.Name, err)
	}
	return nil
}

func configureEnd(h *netlink.Handle, name string, address netip.Addr) error {
	link, err := h.LinkByName(name)
	if err != nil {
		return err
	}
	if err := h.AddrAdd(link, &netlink.Addr{IPNet: &net.IPNet{IP: address.AsSlice(), Mask: net.CIDRMask(30, 32)}}); err != nil {
		return err
	}
	return h.LinkSetUp(link)
}

// waitUntilOperational waits until an interface sends packets. Until then the kernel drops them.
func waitUntilOperational(h *netlink.Handle, name string) error {
	for deadline := time.Now().Add(10 * time.Second); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		link, err := h.LinkByName(name)
		if err != nil || link.Attrs().OperState == netlink.OperUp {
			return err
		}
	}
	return fmt.Errorf("%s does not come up", name)
}

// checkPair checks that the machine's interface with this name leads to the router.
func checkPair(name string, router *os.File) error {
	inside, err := openRouter(router)
	if err != nil {
		return err
	}
	defer inside.Close()
	machineEnd, err := netlink.LinkByName(name)
	if err != nil {
		return fmt.Errorf("cannot find the interface %s: %w", name, err)
	}
	routerEnd, err := inside.LinkByName(RouterInterface)
	if err != nil || routerEnd.Attrs().ParentIndex != machineEnd.Attrs().Index {
		return fmt.Errorf("the interface %s does not lead to the router", name)
	}
	return nil
}

// deleteUnusedLinks deletes the veth pairs of the uplinks that have none of these tables.
func deleteUnusedLinks(inUse []tableName) error {
	links, err := listLinks()
	if err != nil {
		return err
	}
	for _, link := range links {
		name := link.Attrs().Name
		if link.Type() != "veth" || !isUplinkName(name) || hasTable(inUse, name) {
			continue
		}
		// The kernel may be deleting it too, together with its router.
		if err := netlink.LinkDel(link); err != nil && !errors.Is(err, unix.ENODEV) {
			return fmt.Errorf("cannot delete the interface %s: %w", name, err)
		}
	}
	return nil
}
