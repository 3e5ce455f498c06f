//go:build linux

package uplink

import (
	"bytes"
	"errors"
	"os"
	"slices"

	"github.com/google/nftables"
)

// An Opening lets the packets that arrive on another interface of the node through the machine's firewalls. Only one node of a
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
	if slices.ContainsFunc(chains, isIptablesChain) {
		err = o.changeIptables(iptablesNft, open)
	}
	if slices.ContainsFunc(chains, isFirewalldChain) {
		err = errors.Join(err, o.changeFirewalld(open))
	}
	return err
}

func (o *Opening) changeIptables(kind firewall, open bool) error {
	path, rule := findIptables(kind), "-d "+o.Range+" -i "+o.Interface+" -j ACCEPT"
	if path == "" {
		return nil
	}
	present, acceptsAll, err := listIptablesRules(path, "INPUT")
	switch {
	case err != nil || acceptsAll || slices.Contains(present, rule) == open:
	case open:
		_, err = runIptables(path, "-I INPUT "+rule)
	default:
		_, err = runIptables(path, "-D INPUT "+rule)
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
