//go:build linux

package uplink

import (
	"bytes"
	"encoding/binary"
	"errors"
	"net"
	"net/netip"
	"os"
	"slices"

	"github.com/google/nftables"
)

// An Opening lets the packets to and from another interface of the node through the machine's firewalls. Only one node of a
// machine may have that interface. Nothing of an Opening survives a reboot, so it needs no record.
type Opening struct {
	Interface string
	// Range has the addresses of the interface, as in "192.0.2.0/24". It also tells the node's rule from an operator's.
	Range string
	cache firewallCache
}

// Restore adds what is missing. It is as cheap as Uplink.Restore.
func (o *Opening) Restore() error {
	err := o.cache.openIfChanged(func() error { return o.changeNftablesFirewalls(true) })
	return errors.Join(err, o.changeLegacyFirewall(true))
}

// Remove undoes Restore, even if an earlier process has called it.
func (o *Opening) Remove() error {
	return errors.Join(o.changeNftablesFirewalls(false), o.changeLegacyFirewall(false))
}

func (o *Opening) changeLegacyFirewall(open bool) error {
	if !hasLegacyFilterTable() {
		return nil
	}
	return o.changeIptables(iptablesLegacy, open)
}

func (o *Opening) changeNftablesFirewalls(open bool) error {
	chains, err := new(nftables.Conn).ListChains()
	if slices.ContainsFunc(chains, func(c *nftables.Chain) bool { return isFilterTable(c.Table) }) {
		err = o.changeIptables(iptablesNft, open)
	}
	if slices.ContainsFunc(chains, isFirewalldChain) {
		err = errors.Join(err, o.changeFirewalld(open))
	}
	return err
}

func (o *Opening) changeIptables(kind firewall, open bool) error {
	path := findIptables(kind)
	if path == "" {
		return nil
	}
	incoming := changeIptablesRule(path, "INPUT", "-d "+o.Range+" -i "+o.Interface+" -j ACCEPT", open)
	outgoing := changeIptablesRule(path, "OUTPUT", "-d "+o.Range+" -o "+o.Interface+" -j ACCEPT", open)
	return errors.Join(incoming, outgoing)
}

func changeIptablesRule(path, chain, rule string, open bool) error {
	present, acceptsAll, err := listIptablesRules(path, chain)
	switch {
	case err != nil || acceptsAll || slices.Contains(present, rule) == open:
	case open:
		_, err = runIptables(path, "-I "+chain+" "+rule)
	default:
		_, err = runIptables(path, "-D "+chain+" "+rule)
	}
	return err
}

// changeFirewalld leaves the interface alone if an operator has put it into a zone.
func (o *Opening) changeFirewalld(open bool) (err error) {
	path := findProgram("firewall-cmd")
	if permanent, _ := os.ReadFile(trustedZoneFile); path == "" || bytes.Contains(permanent, []byte(`"`+o.Interface+`"`)) {
		return nil
	}
	switch zone, _ := runProgram(path, "--get-zone-of-interface="+o.Interface); { // it fails if there is no zone
	case open && zone == "":
		_, err = runProgram(path, trustedZone, "--add-interface="+o.Interface)
	case !open && zone == "trusted\n":
		_, err = runProgram(path, trustedZone, "--remove-interface="+o.Interface)
	}
	return err
}

// IsOutgoingTCPBlocked reports whether the machine's own firewall stops connections to an IPv4 address. An ordinary socket cannot
// tell that firewall's refusal from the other machine's, but a raw socket gets EPERM. The probe has no checksum, so the other
// machine ignores it.
func IsOutgoingTCPBlocked(to netip.AddrPort) bool {
	conn, err := net.DialIP("ip4:tcp", nil, &net.IPAddr{IP: to.Addr().AsSlice()})
	if err != nil {
		return false
	}
	defer conn.Close()
	const headerWords, synFlag = 5, 2
	header := [4 * headerWords]byte{12: headerWords << 4, 13: synFlag}
	binary.BigEndian.PutUint16(header[0:], to.Port()) // any source port will do
	binary.BigEndian.PutUint16(header[2:], to.Port())
	_, err = conn.Write(header[:])
	return errors.Is(err, os.ErrPermission)
}
