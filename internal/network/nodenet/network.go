//go:build linux

package nodenet

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/mesh"
	"github.com/selfware/selfware/internal/network/nftable"
	"github.com/selfware/selfware/internal/network/router"
	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/wire/netmap"
)

const (
	// checkInterval is how often the machine's firewall and the mesh are checked.
	checkInterval = 5 * time.Second
	// idleTime is how long the router stays after its last container.
	idleTime = time.Minute
)

// Config is what a Network needs. Every field is required.
type Config struct {
	Keeper    nftable.Keeper
	WireGuard mesh.Program
	Logger    *slog.Logger
	// EnterContainer calls do in the network namespace that has an address. It does nothing if there is no such namespace.
	EnterContainer func(addr netip.Addr, do func() error) error
}

// Plan is what the node knows about the containers of the cluster. A value is never modified once it is shared.
type Plan struct {
	Directory *netmap.Directory
	Declared  []router.Port
	// Mesh has the block from which new containers get their addresses. With netmap.LocalBlock the node has no mesh.
	Mesh       mesh.Config
	DockerUser netmap.DockerUser
	// Bind is the address of the node's published ports.
	Bind netip.Addr
	// Ended has the containers of lost nodes whose runs are not kept. Such a node may still be a peer.
	Ended []netip.Addr
}

// Status is the state of a node's network.
type Status struct {
	// RouterID and RouterLink are as in netmap.RelayView.
	RouterID, RouterLink string
	// Port is the UDP port of the mesh, or 0.
	Port int
	// Range is the cluster's range if the node has a block of it, and otherwise the zero Prefix.
	Range netip.Prefix
	// HasPeers is true if another node has containers of the same trees.
	HasPeers bool
	// NoWireGuard is true if MeshFault is mesh.ErrNoWireGuard.
	NoWireGuard bool
	// MachineFault says why containers may not reach the outside, and MeshFault why they cannot reach other nodes.
	MachineFault, MeshFault string
	// Unreachable has the peers from which no packet arrives.
	Unreachable []netmap.Peer
	// Stranded has the paths of the containers that other nodes cannot reach, because their addresses are not in the node's
	// block. They have started before the node had that block.
	Stranded []string
}

// Faults returns what an operator should know of s. The mesh does not matter on a node without peers.
func (s Status) Faults() netmap.Faults {
	f := netmap.Faults{Machine: s.MachineFault}
	if !s.HasPeers {
		return f
	}
	f.Mesh, f.NoWireGuard, f.Stranded = s.MeshFault, s.NoWireGuard, s.Stranded
	for _, p := range s.Unreachable {
		_, digits, _ := net.SplitHostPort(p.Endpoint)
		port, _ := strconv.ParseUint(digits, 10, 16)
		f.Unreachable = append(f.Unreachable, netmap.UnreachablePeer{ID: p.ID, Port: uint16(port)})
	}
	return f
}

// Network is the network of a node's containers.
type Network struct {
	cfg           Config
	changed, wake chan struct{} // capacity 1

	// work is held while the kernel is changed, and guards the next group of fields. Take it before mu.
	work      sync.Mutex
	parts     *parts // nil without a router
	members   map[netip.Addr]*member
	groups    map[string]uint32 // by the name of the tree
	lastGroup uint32
	addresses addressBook
	usedAt    time.Time // when the last container of a tree was detached
	isClosed  bool

	mu       sync.Mutex
	plan     *Plan // nil until SetPlan
	leaving  []netip.Addr
	status   Status
	served   map[netip.Addr]bool
	onServed chan struct{} // closed when served changes
}

// New returns the network of a node, with the router of an earlier agent if there is one. members has the containers that
// still run. Call Run, and then Close or Remove.
func New(cfg Config, members map[netip.Addr]Member) *Network {
	n := &Network{
		cfg: cfg, changed: make(chan struct{}, 1), wake: make(chan struct{}, 1), onServed: make(chan struct{}),
		members: make(map[netip.Addr]*member), groups: make(map[string]uint32), usedAt: time.Now(),
		addresses: addressBook{next: rand.N(netmap.MaxContainers), byKey: make(map[string]netip.Addr)},
	}
	if os.Geteuid() == 0 {
		if err := uplink.RemoveLeftovers(); err != nil {
			cfg.Logger.Warn("cannot undo what a killed node has changed in the machine's network", "err", err)
		}
	}
	if err := n.adoptRouter(members); err != nil {
		cfg.Logger.Error("cannot take over the network of the containers; restart the node", "err", err)
	}
	return n
}

// Changed delivers a value when a container has been attached, or Status may return something else.
func (n *Network) Changed() <-chan struct{} { return n.changed }

// Status returns the state of the network.
func (n *Network) Status() Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.status
}

func (n *Network) updateStatus(change func(*Status)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	change(&n.status)
	wait.Wake(n.changed)
}

// SetPlan replaces the plan. It does not block.
func (n *Network) SetPlan(p *Plan) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.plan = p
	wait.Wake(n.wake)
}

func (n *Network) currentPlan() *Plan {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.plan
}

// DockerUser returns the cluster's setting, which a node receives with its first container.
func (n *Network) DockerUser() netmap.DockerUser {
	if plan := n.currentPlan(); plan != nil {
		return plan.DockerUser
	}
	return netmap.DockerUserUnknown
}

func (n *Network) bindAddress() netip.Addr {
	if plan := n.currentPlan(); plan != nil {
		return plan.Bind
	}
	return netip.Addr{}
}

// Run applies plans, detaches containers and repairs the network, until ctx ends. Without a router it uses no timer.
func (n *Network) Run(ctx context.Context) {
	var check <-chan time.Time
	for isCheckDue := true; ; {
		n.detachLeavingMembers()
		n.work.Lock()
		n.removeRouterIfIdle()
		open := n.parts
		if open != nil {
			n.reconcile(isCheckDue)
		}
		n.work.Unlock()
		n.resetLostConnections()
		if open != nil && (isCheckDue || open.dockerUser != n.DockerUser() || open.bind != n.bindAddress()) {
			n.restoreUplink(open)
		}
		if open == nil {
			check = nil
		} else if isCheckDue || check == nil {
			check = time.After(checkInterval)
		}
		select {
		case <-ctx.Done():
			return
		case <-n.wake:
			isCheckDue = false
		case <-check:
			isCheckDue = true
		}
	}
}

// Close releases the network, and leaves it as it is for the next agent. Run must have returned.
func (n *Network) Close() {
	n.work.Lock()
	defer n.work.Unlock()
	n.isClosed = true
	if n.parts != nil {
		n.parts.close()
		n.parts = nil
	}
}

// Remove undoes all changes to the machine, for a node that stops. Run must have returned.
func (n *Network) Remove() {
	n.work.Lock()
	defer n.work.Unlock()
	n.isClosed = true
	n.removeRouter()
}
