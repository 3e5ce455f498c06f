//go:build linux

package uplink

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/nftables"

	"github.com/selfware/selfware/internal/network/nftable"
)

// A tableName consists of the uplink's interface and the port of the socket that owns the table, as in selfware0_4711.
type tableName string

func (t tableName) splitParts() (link, port string) {
	link, port, _ = strings.Cut(string(t), "_")
	return link, port
}

func (t tableName) belongsToUplink() bool {
	link, port := t.splitParts()
	return isUplinkName(link) && port != ""
}

// hasTable reports whether one of the tables belongs to the interface with this name.
func hasTable(tables []tableName, link string) bool {
	return slices.ContainsFunc(tables, func(t tableName) bool { return strings.HasPrefix(string(t), link+"_") })
}

// listUplinkTables returns the tables of all uplinks that are in use in this network namespace.
func listUplinkTables() (names []tableName, err error) {
	all, err := nftable.ListNames(nftables.TableFamilyIPv4)
	for _, name := range all {
		if tableName(name).belongsToUplink() {
			names = append(names, tableName(name))
		}
	}
	return names, err
}

// replaceChains replaces the uplink's whole table in one transaction, unless it already has these chains.
func (u *Uplink) replaceChains(chains []nftable.Chain) error {
	content := u.table.NewBatch()
	content.ClearTable()
	for _, c := range chains {
		content.SetChain(c)
	}
	if content.Equal(u.tableContent) {
		return nil
	}
	if err := content.Commit(); err != nil {
		return fmt.Errorf("cannot fill the nftables table %s, which needs the kernel's modules for NAT: %w", u.table.Name, err)
	}
	u.tableContent = content
	return nil
}
