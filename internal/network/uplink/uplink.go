//go:build linux

package uplink

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/google/nftables"

	"github.com/selfware/selfware/internal/network/nftable"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// RouterInterface is the name of the router's end.
const RouterInterface = "uplink"

// How long a node waits for the other nodes of its machine, which may be waiting for firewalld.
const (
	lockTimeout        = time.Minute
	restoreLockTimeout = 5 * time.Second
)

// An Uplink is the connection of one router to the machine. Its methods must not be called concurrently.
type Uplink struct {
	name         string // of the machine's end
	table        *nftable.Table
	tableContent *nftable.Batch // with which this process has last filled the table
	dockerUser   netmap.DockerUser
	bind         netip.Addr
	firewalls    firewallCache
	lastSeen     sharedChanges
}

// Create connects a router's network namespace to the machine. After an error nothing is left. A firewall that cannot
// be opened is no error here, because it may let the traffic pass anyway. Restore reports it.
func Create(router *os.File, dockerUser netmap.DockerUser) (*Uplink, error) {
	u := &Uplink{dockerUser: dockerUser}
	err := u.withRecord(lockTimeout, func(rec *record) error {
		if err := u.connectRouter(router, rec); err != nil {
			return errors.Join(err, u.removeLocked(rec))
		}
		_ = u.openFirewalls(rec)
		return nil
	})
	if err != nil {
		u.Close()
		return nil, fmt.Errorf("cannot connect containers to the machine's network: %w", err)
	}
	return u, nil
}

func (u *Uplink) connectRouter(router *os.File, rec *record) error {
	tables, err := listUplinkTables()
	if err != nil {
		return err
	}
	if err := deleteUnusedLinks(tables); err != nil {
		return err
	}
	slot, err := findFreeSlot(tables)
	if err != nil {
		return err
	}
	u.name = slot.interfaceName()
	if u.table, err = nftable.Create(nftables.TableFamilyIPv4, u.name); err != nil {
		return err
	}
	if err := createPair(slot, router); err != nil {
		return err
	}
	return u.enableForwarding(rec)
}

// Adopt takes over the uplink of an earlier agent, which may have been another binary. It takes ownership of table, also
// if it fails. It changes nothing: the first Restore replaces the earlier agent's rules.
func Adopt(router, table *os.File) (*Uplink, error) {
	var name string
	owned, err := nftable.Adopt(nftables.TableFamilyIPv4, table)
	if err == nil {
		name, _ = tableName(owned.Name).splitParts()
		err = checkPair(name, router)
	}
	if err != nil {
		table.Close()
		return nil, fmt.Errorf("cannot take over the containers' connection to the machine's network: %w", err)
	}
	return &Uplink{name: name, table: owned}, nil
}

// Table returns the netlink socket that owns the nftables table. The caller stores a copy in the keeper.
func (u *Uplink) Table() *os.File { return u.table.Socket }

// SetDockerUser changes the setting for the next Restore.
func (u *Uplink) SetDockerUser(setting netmap.DockerUser) {
	if setting != u.dockerUser {
		u.dockerUser, u.firewalls = setting, firewallCache{}
	}
}

// SetBindAddress sets the address of the node's published ports for the next Restore.
func (u *Uplink) SetBindAddress(bind netip.Addr) { u.bind = bind }

// machineAddress returns the address to which netmap.Machine leads. Programs that listen on all addresses are reached at
// any address of the machine, but published ports only at the node's bind address.
func (u *Uplink) machineAddress() netip.Addr {
	if u.bind.Is4() && u.bind.IsGlobalUnicast() {
		return u.bind
	}
	return slotOf(u.name).hostAddress(machineHost)
}

// Restore puts back what a firewall reload has removed, and handles interfaces that are new or renamed. While nothing
// changes, it runs no program, except on a machine with a legacy iptables firewall.
func (u *Uplink) Restore() error {
	return u.withRecord(restoreLockTimeout, func(rec *record) error {
		return errors.Join(u.enableForwarding(rec), u.openFirewalls(rec))
	})
}

// withRecord calls do with the locked record. If someone has deleted the record, it starts from this node's copy.
// Otherwise the node would stop guarding the interfaces that still forward.
func (u *Uplink) withRecord(timeout time.Duration, do func(*record) error) error {
	rec, err := lockRecord(timeout)
	if err != nil {
		return err
	}
	defer rec.unlock()
	if len(rec.saved) == 0 {
		rec.sharedChanges = u.lastSeen
	}
	err = do(rec)
	u.lastSeen = rec.sharedChanges
	return err
}

// Close releases this process's descriptors, and changes nothing while another copy of the table's socket is open.
func (u *Uplink) Close() {
	if u.table != nil {
		u.table.Socket.Close()
	}
}

// Remove undoes everything that no other node needs, and closes u. Other copies of the table's socket may still be open.
func (u *Uplink) Remove() error {
	defer u.Close()
	return u.withRecord(lockTimeout, u.removeLocked)
}

func (u *Uplink) removeLocked(rec *record) error {
	tables, err := listUplinkTables()
	if err != nil {
		return err
	}
	if u.table == nil {
		return undoUnusedChanges(rec, tables)
	}
	// The table goes last, because it guards the machine until forwarding is off.
	others := slices.DeleteFunc(tables, func(t tableName) bool { return string(t) == u.table.Name })
	return errors.Join(undoUnusedChanges(rec, others), u.table.Delete())
}
