package tunnel

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
	"golang.zx2c4.com/wireguard/wgctrl"
	"golang.zx2c4.com/wireguard/wgctrl/wgtypes"

	"github.com/selfware/selfware/fsm/mirror/record"
)

const (
	// InterfaceName is the name of the tunnel's interface.
	InterfaceName = "swmirror"
	// Range has the addresses inside the tunnel. They are link-local, and clouds use other parts of that range.
	Range        = "169.254.96.0/19"
	prefixLength = 19
	// interfaceMTU fits into the 1,460 bytes of Google's cloud, with IPv6.
	interfaceMTU = 1380
)

// Check returns an error if the kernel has no WireGuard. The kernel may load its module to answer.
func Check() error {
	if _, err := netlink.GenlFamilyGet(unix.WG_GENL_NAME); err != nil {
		return errors.New("the kernel has no module wireguard; install a kernel that has it")
	}
	return nil
}

// AddressOf returns the address of a host inside the tunnel.
func AddressOf(host record.Host) netip.Addr {
	number := host.Number + 1
	return netip.AddrFrom4([4]byte{169, 254, byte(96 + number>>8), byte(number)})
}

// Apply creates the interface if it is missing, and gives it exactly these peers. Open tunnels stay as they are.
func Apply(key Key, self record.Host, peers []record.Host) error {
	link, err := netlink.LinkByName(InterfaceName)
	if err != nil {
		link = &netlink.Wireguard{LinkAttrs: netlink.NewLinkAttrs()}
		link.Attrs().Name, link.Attrs().MTU = InterfaceName, interfaceMTU
		err = netlink.LinkAdd(link)
	}
	if err == nil {
		err = configureDevice(key, self, peers)
	}
	if err == nil {
		err = netlink.AddrReplace(link, &netlink.Addr{IPNet: networkOf(self, prefixLength), Scope: unix.RT_SCOPE_LINK})
	}
	if err == nil {
		err = netlink.LinkSetUp(link)
	}
	if err != nil {
		return fmt.Errorf("cannot set up WireGuard on %s: %w", self.Endpoint, err)
	}
	return nil
}

func networkOf(host record.Host, bits int) *net.IPNet {
	return &net.IPNet{IP: AddressOf(host).AsSlice(), Mask: net.CIDRMask(bits, 32)}
}

func configureDevice(key Key, self record.Host, peers []record.Host) error {
	own, err := netip.ParseAddrPort(self.Endpoint)
	if err != nil {
		return err
	}
	client, err := wgctrl.New()
	if err != nil {
		return err
	}
	defer client.Close()
	device, err := client.Device(InterfaceName)
	if err != nil {
		return err
	}
	// The kernel ignores a key and a port that it has already.
	change := wgtypes.Config{PrivateKey: new(wgtypes.Key(key.private.Bytes())), ListenPort: new(int(own.Port()))}
	for _, peer := range peers {
		public, badKey := wgtypes.ParseKey(peer.Key)
		endpoint, badEndpoint := netip.ParseAddrPort(peer.Endpoint)
		if badKey == nil && badEndpoint == nil { // one node's record must not keep the others from connecting
			allowed := []net.IPNet{*networkOf(peer, 32)}
			change.Peers = append(change.Peers, wgtypes.PeerConfig{PublicKey: public, Endpoint: net.UDPAddrFromAddrPort(endpoint), AllowedIPs: allowed})
		}
	}
	for _, old := range device.Peers {
		if !slices.ContainsFunc(peers, func(peer record.Host) bool { return peer.Key == old.PublicKey.String() }) {
			change.Peers = append(change.Peers, wgtypes.PeerConfig{PublicKey: old.PublicKey, Remove: true})
		}
	}
	return client.ConfigureDevice(InterfaceName, change)
}

// Exists reports whether the machine has the interface.
func Exists() bool {
	_, err := netlink.LinkByName(InterfaceName)
	return err == nil
}

// Remove deletes the interface, if it exists.
func Remove() error {
	link, err := netlink.LinkByName(InterfaceName)
	if err != nil {
		return nil
	}
	return netlink.LinkDel(link)
}
