//go:build linux

package portfilter

import (
	"errors"
	"fmt"
	"os"

	"github.com/google/nftables"

	"github.com/selfware/selfware/internal/network/nftable"
)

// socketFile is the name under which the keeper stores the socket of the table.
const socketFile = "port-table"

// table is the filter's part in the kernel. Only Filter.Run uses it.
type table struct {
	keeper nftable.Keeper
	// inherited is the socket of an earlier agent, until it is adopted.
	inherited *os.File
	owned     *nftable.Table // nil without a table
	applied   content
	// hasRules is true once this process has written the rules, and isStored once the keeper has the socket.
	hasRules, isStored bool
}

// adoptInherited takes over the table of an earlier agent. If it cannot, that table stays until setContent gives the keeper
// another.
func (t *table) adoptInherited() {
	if t.inherited == nil {
		return
	}
	socket := t.inherited
	t.inherited = nil
	owned, err := nftable.Adopt(nftables.TableFamilyINet, socket)
	if err == nil { // the table of an earlier version lacks some sets
		b := owned.NewBatch()
		addSets(b)
		err = b.Commit()
	}
	applied := make(content)
	for set := range keyTypes {
		if err == nil {
			applied[set], err = owned.ReadSet(set)
		}
	}
	if err != nil {
		socket.Close()
		return
	}
	t.owned, t.applied, t.isStored = owned, applied, true
}

func addSets(b *nftable.Batch) {
	for set, key := range keyTypes {
		b.AddSet(set, key)
	}
}

// setContent changes the table in one transaction. It creates the table if isNeeded is true.
func (t *table) setContent(next content, isNeeded bool) (err error) {
	if t.owned == nil {
		if !isNeeded {
			return nil
		}
		if t.owned, err = nftable.Create(nftables.TableFamilyINet, nftable.NamePrefix+"_ports"); err != nil {
			return err
		}
	}
	b := t.owned.NewBatch()
	if hasUDP := len(next[udpSet]) > 0; !t.hasRules || hasUDP != (len(t.applied[udpSet]) > 0) {
		addSets(b)
		b.SetChain(buildClosingChain(hasUDP))
		b.SetChain(buildMarkingChain())
	}
	for set := range keyTypes {
		b.UpdateSet(set, t.applied[set], next[set])
	}
	if err := b.Commit(); err != nil {
		return fmt.Errorf("cannot fill the nftables table %s, which needs the kernel's modules nft_fib_inet and nft_ct: %w", t.owned.Name, err)
	}
	t.applied, t.hasRules = next, true
	if !t.isStored {
		err = t.keeper.Store(socketFile, int(t.owned.Socket.Fd()))
		t.isStored = err == nil
	}
	return err
}

// removeTable deletes the table, if there is one.
func (t *table) removeTable() {
	if t.owned != nil {
		// If either of them fails, the other removes the table. It is deleted first, so that the keeper need not wait for the kernel.
		_ = errors.Join(t.owned.Delete(), t.keeper.Drop(socketFile))
		t.closeSockets()
		*t = table{keeper: t.keeper}
	}
}

func (t *table) closeSockets() {
	t.inherited.Close() // it may be nil
	if t.owned != nil {
		t.owned.Socket.Close()
	}
}
