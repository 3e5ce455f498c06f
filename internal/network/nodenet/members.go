//go:build linux

package nodenet

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/router"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// This file gives containers their addresses, and connects them to the router.

// maxRelayWait is how long a start waits for the relay, which may have to start first.
const maxRelayWait = 5 * time.Second

// Member is a container with a network of its own.
type Member struct {
	// Path is the path of its child. It is empty for the trial of `doctor`, which belongs to no tree.
	Path      string
	Exclusive bool
	// AccessKey is from netmap.AccessKey. The relay tells containers apart by their addresses, so a child gets another address
	// when this key changes. Otherwise its next run could begin with the access of the previous run.
	AccessKey string
}

// addressKey returns the name under which the addressBook remembers the member's address.
func (m Member) addressKey() string { return m.Path + " " + m.AccessKey }

func (m Member) treeName() string { return tree.TreeName(m.Path) }

type member struct {
	Member
	group uint32
}

// addressBook chooses the addresses of containers.
type addressBook struct {
	next  int
	byKey map[string]netip.Addr // the address that each child has had last, by Member.addressKey
}

// choose returns a free address of a block: the child's previous address, or else the next in turn.
func (b *addressBook) choose(key string, block netip.Prefix, inUse map[netip.Addr]*member) (netip.Addr, error) {
	if addr := b.byKey[key]; block.Contains(addr) && inUse[addr] == nil {
		return addr, nil
	}
	for range netmap.MaxContainers {
		b.next++
		if addr := netmap.ContainerAt(block, b.next); inUse[addr] == nil {
			maps.DeleteFunc(b.byKey, func(_ string, other netip.Addr) bool { return other == addr })
			b.byKey[key] = addr
			return addr, nil
		}
	}
	return netip.Addr{}, fmt.Errorf("a node has addresses for %d containers, and all are in use", netmap.MaxContainers)
}

// Attach connects a network namespace to the router, which it creates if needed, and returns the namespace's address.
func (n *Network) Attach(namespace *os.File, m Member) (netip.Addr, error) {
	n.work.Lock()
	defer n.work.Unlock()
	defer wait.Wake(n.wake)
	if n.isClosed {
		return netip.Addr{}, errors.New("the node is stopping")
	}
	if n.parts == nil {
		n.usedAt = time.Time{} // so that the router of a trial is removed at once
		if err := n.createRouter(); err != nil {
			return netip.Addr{}, err
		}
	}
	plan, block, whole := n.currentPlan(), netmap.LocalBlock, netip.Prefix{}
	if plan != nil && m.Path != "" {
		block, whole = plan.Mesh.Block, plan.Mesh.Range
	}
	addr, err := n.addresses.choose(m.addressKey(), block, n.members)
	if err != nil {
		return addr, err
	}
	n.members[addr] = &member{Member: m, group: n.groupOf(m.treeName())}
	if err = n.applyTables(plan); err == nil {
		err = n.parts.router.Attach(namespace, router.Attachment{Addr: addr, Group: n.members[addr].group}, whole)
	}
	if err != nil {
		n.Detach(addr)
		return netip.Addr{}, err
	}
	if plan != nil && m.Path != "" {
		n.applyMesh(plan, false)
	}
	return addr, nil
}

// IsInBlock reports whether a new container could get this address. It does not block.
func (n *Network) IsInBlock(addr netip.Addr) bool {
	plan := n.currentPlan()
	return plan == nil || plan.Mesh.Block.Contains(addr)
}

// groupOf returns the number of a tree in the router. The caller holds work.
func (n *Network) groupOf(treeName string) uint32 {
	if n.groups[treeName] == 0 {
		n.lastGroup++
		n.groups[treeName] = n.lastGroup
	}
	return n.groups[treeName]
}

// Detach frees the address of a container that has ended. It does not block.
func (n *Network) Detach(addr netip.Addr) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.leaving = append(n.leaving, addr)
	wait.Wake(n.wake)
}

// detachLeavingMembers does the slow part of Detach, without holding up Attach. Only Run calls it, so the router stays.
func (n *Network) detachLeavingMembers() {
	n.mu.Lock()
	leaving := n.leaving
	n.leaving = nil
	n.mu.Unlock()
	for _, addr := range leaving {
		n.work.Lock()
		p := n.parts
		n.work.Unlock()
		if p != nil {
			if err := p.router.Detach(addr); err != nil {
				n.cfg.Logger.Warn("cannot remove the network of a container that has ended", "err", err)
			}
		}
		n.forgetMember(addr)
	}
}

func (n *Network) forgetMember(addr netip.Addr) {
	n.work.Lock()
	defer n.work.Unlock()
	gone := n.members[addr]
	if gone == nil {
		return
	}
	delete(n.members, addr)
	if gone.Path != "" {
		n.usedAt = time.Now()
	}
	for _, other := range n.members {
		if other.group == gone.group {
			return
		}
	}
	maps.DeleteFunc(n.groups, func(_ string, group uint32) bool { return group == gone.group })
}

// SetServed records the containers whose queries and connections the relay serves now.
func (n *Network) SetServed(containers []netip.Addr) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.served = make(map[netip.Addr]bool, len(containers))
	for _, addr := range containers {
		n.served[addr] = true
	}
	close(n.onServed)
	n.onServed = make(chan struct{})
}

// WaitUntilServed waits a limited time for the relay to serve a new container, which Containers of the runner must list by
// now. It returns at once on a node that has no plan, and therefore no relay.
func (n *Network) WaitUntilServed(ctx context.Context, addr netip.Addr) {
	ctx, cancel := context.WithTimeout(ctx, maxRelayWait)
	defer cancel()
	wait.Wake(n.changed)
	for ctx.Err() == nil {
		n.mu.Lock()
		isDone, changed := n.plan == nil || n.served[addr], n.onServed
		n.mu.Unlock()
		if isDone {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}
