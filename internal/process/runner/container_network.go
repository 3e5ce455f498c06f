package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/network/nodenet"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// This file gives containers their networks. A network outlives its container for a moment, so that a restart need not
// wait for a new one.

// networkIdleTime is how long a network waits for the next run of its child.
const networkIdleTime = 2 * time.Second

// network is the network of a container. It is guarded by Runner.mu.
type network struct {
	nodenet.Member
	names containerNames
	// addr is the zero Addr and namespaces is nil while the network is being created. For an adopted network, namespaces is
	// nil until reopenNetwork.
	addr       netip.Addr
	namespaces *netns.Namespaces
	user       *proc // nil while the network is idle
	idleTimer  *time.Timer
}

// containerNames is what the relay must know about a container. It is part of the container's note.
type containerNames struct {
	// Known is always true. Version 0.9 takes a note without it for one of version 0.3, and may refuse to take over the node.
	Known  bool              `json:",omitempty"`
	OfMany bool              `json:",omitempty"`
	Hosts  map[string]string `json:",omitempty"`
	Access *netmap.Access    `json:",omitempty"`
}

func namesOf(childPath string, c *oci.Container) containerNames {
	ofMany := !strings.HasPrefix(path.Base(childPath), cmp.Or(c.DefaultHostname, c.Hostname))
	return containerNames{Known: true, OfMany: ofMany, Hosts: c.Aliases, Access: c.Access}
}

func newMember(childPath string, isExclusive bool, names containerNames) nodenet.Member {
	return nodenet.Member{Path: childPath, Exclusive: isExclusive, AccessKey: netmap.AccessKey(childPath, names.Access, names.Hosts)}
}

// joinNetwork is the start step that gives a container its network.
func (r *Runner) joinNetwork(p *proc) error {
	if !p.start.spec.Container.NeedsNetwork() {
		return nil
	}
	n, isNew := r.takeNetwork(p)
	if !isNew {
		return nil
	}
	return r.runInBackground(p, backgroundWork{run: func(ctx context.Context) startStep {
		err := r.createNetwork(ctx, n)
		return func(*Runner, *proc) error {
			if err != nil {
				return unfitError{fmt.Errorf("cannot start: cannot create its network: %v", err)}
			}
			return nil
		}
	}})
}

// takeNetwork gives p an idle network of its child. If there is none, p gets a network that has yet to be created.
func (r *Runner) takeNetwork(p *proc) (_ *network, isNew bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	names := namesOf(p.name, p.start.spec.Container)
	member := newMember(p.name, p.start.spec.Exclusive && !p.start.spec.LeaseOnly, names)
	if p.name == trialName {
		member.Path = ""
	}
	for n := range r.containers.networks {
		if n.user == nil && n.Member == member && r.containers.nodeNetwork.IsInBlock(n.addr) {
			n.idleTimer.Stop()
			n.user, n.names, p.container.network = p, names, n
			return n, false
		}
	}
	n := &network{Member: member, names: names, user: p}
	r.containers.networks[n], p.container.network = true, n
	return n, true
}

// createNetwork creates the namespaces of n, and connects them to the node's router.
func (r *Runner) createNetwork(ctx context.Context, n *network) error {
	namespaces, err := netns.Create()
	if err != nil {
		return err
	}
	addr, err := r.containers.nodeNetwork.Attach(namespaces.Network(), n.Member)
	if err != nil {
		return errors.Join(err, namespaces.Close())
	}
	r.mu.Lock()
	n.namespaces, n.addr = namespaces, addr
	isWanted := r.containers.networks[n]
	if !isWanted {
		r.closeNetwork(n)
	}
	r.mu.Unlock()
	if isWanted && n.Path != "" {
		r.containers.nodeNetwork.WaitUntilServed(ctx, addr)
	}
	return nil
}

// reopenNetwork opens the namespaces of an adopted network through the container p, for the child's next run. Under mu.
func (r *Runner) reopenNetwork(n *network, p *proc) {
	if n.namespaces != nil {
		return
	}
	namespaces, err := netns.OfProcess(p.pid)
	if err != nil {
		return // the program has just exited
	}
	if !leftover.Runs(p.pid, p.startTime) { // the pid may belong to another process by now
		namespaces.Close()
		return
	}
	n.namespaces = namespaces
}

// releaseNetwork is called when the container of n has ended. Under mu.
func (r *Runner) releaseNetwork(n *network) {
	n.user = nil
	if n.namespaces == nil || n.Path == "" || r.closed {
		r.closeNetwork(n)
		return
	}
	var timer *time.Timer
	timer = time.AfterFunc(networkIdleTime, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if n.user == nil && n.idleTimer == timer && r.containers.networks[n] {
			r.closeNetwork(n)
		}
	})
	n.idleTimer = timer
}

// closeNetwork frees the address and the namespaces of n, as far as it has them. Under mu.
func (r *Runner) closeNetwork(n *network) {
	r.forgetNetwork(n)
	if n.addr.IsValid() {
		r.containers.nodeNetwork.Detach(n.addr)
	}
}

// forgetNetwork releases the runner's own hold on n. Under mu.
func (r *Runner) forgetNetwork(n *network) {
	delete(r.containers.networks, n)
	if n.namespaces != nil {
		n.namespaces.Close()
	}
}

// openNodeNetwork takes over the node's router, with the networks of the adopted containers.
func (r *Runner) openNodeNetwork() {
	running := make(map[netip.Addr]nodenet.Member)
	for n := range r.containers.networks {
		running[n.addr] = n.Member
	}
	cfg := nodenet.Config{Keeper: networkKeeper{r.keeper}, WireGuard: wireGuardProgram{r}, Logger: r.log, EnterContainer: r.enterNetwork}
	r.containers.nodeNetwork = nodenet.New(cfg, running)
}

// enterNetwork implements nodenet.Config.EnterContainer.
func (r *Runner) enterNetwork(addr netip.Addr, do func() error) error {
	var found *netns.Namespaces
	r.mu.Lock()
	for n := range r.containers.networks {
		if n.addr == addr {
			found = n.namespaces
		}
	}
	r.mu.Unlock()
	if found == nil {
		return nil
	}
	return netns.Within(found.Network(), do)
}

// ContainerNetwork returns the network of the node's containers.
func (r *Runner) ContainerNetwork() *nodenet.Network { return r.containers.nodeNetwork }

// Containers returns the containers of children that run or are starting, and the networks that wait for the next run. The
// list is sorted.
func (r *Runner) Containers() (all []netmap.Container) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n := range r.containers.networks {
		c := netmap.Container{Path: n.Path, OfMany: n.names.OfMany, Addr: n.addr, Hosts: n.names.Hosts, Access: n.names.Access}
		if p := n.user; p != nil && p.kind == kindChild {
			c.Running, c.Ready = p.pid != 0, p.isServing()
		}
		if n.Path != "" {
			all = append(all, c)
		}
	}
	for _, p := range r.byKey {
		if c, has := p.describeContainerWithoutAddress(); has {
			all = append(all, c)
		}
	}
	slices.SortFunc(all, func(a, b netmap.Container) int {
		if a.Path == b.Path {
			return a.Addr.Compare(b.Addr)
		}
		return strings.Compare(a.Path, b.Path)
	})
	return all
}

// describeContainerWithoutAddress returns false unless p is a child with an image that has no network in the router.
func (p *proc) describeContainerWithoutAddress() (netmap.Container, bool) {
	c, state := netmap.Container{Path: p.name}, &p.container
	switch s := p.start.spec; {
	case p.kind != kindChild || state.network != nil:
		return c, false
	case state.bundle != nil:
		c.OnMachine, c.Hosts = true, state.names.Hosts
	case s != nil && s.Container != nil:
		c.OnMachine, c.Hosts = s.Container.HostNetwork, s.Container.Aliases
	default:
		return c, false
	}
	return c, true
}

// networkKeeper implements nftable.Keeper.
type networkKeeper struct{ *Keeper }

// Store sends the keeper a copy of fd, so that the caller may close fd at any time.
func (k networkKeeper) Store(name string, fd int) error {
	copied, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return os.NewSyscallError("dup", err)
	}
	return k.conn.Send(&wire.Message{Op: wire.Store, Key: name, FDs: []int{copied}})
}

// wireGuardProgram implements mesh.Program with a service.
type wireGuardProgram struct{ r *Runner }

const wireGuardKey = ServiceMark + "wireguard"

// Start implements mesh.Program.
func (w wireGuardProgram) Start(argv []string) error {
	return w.r.Start(Spec{Key: wireGuardKey, Name: wireGuardKey, Argv: argv, Tail: true})
}

// Runs implements mesh.Program.
func (w wireGuardProgram) Runs() bool {
	_, runs := w.r.Services()[wireGuardKey]
	return runs
}

// Kill implements mesh.Program.
func (w wireGuardProgram) Kill() { w.r.Kill(wireGuardKey) }
