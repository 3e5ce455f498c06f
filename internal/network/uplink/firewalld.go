//go:build linux

package uplink

import (
	"bytes"
	"errors"
	"os"

	"github.com/google/nftables"
)

// A node recognizes firewalld by its table, and not by asking it, because D-Bus also reaches the firewalld of another
// network namespace. With its iptables backend, firewalld is an iptables firewall like any other.
var firewalldTable = &nftables.Table{Family: nftables.TableFamilyINet, Name: "firewalld"}

const (
	trustedZone     = "--zone=trusted"
	trustedZoneFile = "/etc/firewalld/zones/trusted.xml"
)

func isFirewalldChain(c *nftables.Chain) bool {
	return c.Table.Family == firewalldTable.Family && c.Table.Name == firewalldTable.Name
}

func hasFirewalldTable() bool {
	_, err := new(nftables.Conn).ListTableOfFamily(firewalldTable.Name, firewalldTable.Family)
	return err == nil
}

func zoneFileHasUplinks() bool {
	zone, _ := os.ReadFile(trustedZoneFile)
	return bytes.Contains(zone, []byte(`"`+allUplinks+`"`))
}

// hasPermanentFirewalldEntry reports whether the firewalld of this network namespace trusts the uplinks permanently.
func hasPermanentFirewalldEntry() bool { return zoneFileHasUplinks() && hasFirewalldTable() }

// addFirewalldEntry puts the uplinks into the zone "trusted", unless they are in a zone already. The permanent entry
// keeps them there during a reload.
func addFirewalldEntry(rec *record) error {
	path := findProgram("firewall-cmd")
	if path == "" {
		return nil
	}
	if zoneFileHasUplinks() { // possibly from before a reboot
		if err := rec.addFirewall(firewalld); err != nil {
			return err
		}
	}
	if present, err := rulesMentionUplinks(firewalldTable, ""); present || err != nil {
		return err
	}
	if err := rec.addFirewall(firewalld); err != nil {
		return err
	}
	if _, err := runProgram(path, "--permanent", trustedZone, "--add-interface="+allUplinks); err != nil {
		return err
	}
	_, err := runProgram(path, trustedZone, "--add-interface="+allUplinks)
	return err
}

// removeFirewalldEntry takes the uplinks out of the zone "trusted", also if firewalld has stopped.
func removeFirewalldEntry() (err error) {
	const remove = "--remove-interface=" + allUplinks
	if !hasFirewalldTable() {
		if path := findProgram("firewall-offline-cmd"); path != "" && zoneFileHasUplinks() {
			_, err = runProgram(path, trustedZone, remove)
		}
		return err
	}
	path := findProgram("firewall-cmd")
	if path == "" {
		return nil
	}
	if zoneFileHasUplinks() {
		_, err = runProgram(path, "--permanent", trustedZone, remove)
	}
	// This query fails if the uplinks are not in the zone.
	if _, absent := runProgram(path, trustedZone, "--query-interface="+allUplinks); absent == nil {
		_, runtimeErr := runProgram(path, trustedZone, remove)
		err = errors.Join(err, runtimeErr)
	}
	return err
}
