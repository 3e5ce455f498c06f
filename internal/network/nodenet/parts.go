//go:build linux

package nodenet

import (
	"crypto/rand"
	"errors"
	"maps"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/network/mesh"
	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/network/router"
	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// This file creates, takes over, repairs and removes the router with its uplink and its mesh. The caller of each function
// holds Network.work, unless its comment says otherwise.

// parts is a router with its two ways out.
type parts struct {
	router *router.Router
	uplink *uplink.Uplink
	mesh   *mesh.Mesh
	// wholeRange and meshConfig are what has been applied last.
	wholeRange netip.Prefix
	meshConfig mesh.Config
	ended      []netip.Addr // the last Plan.Ended
	separation separationCache
	// lostBlocks has the blocks of former peers whose connections have yet to be reset.
	lostBlocks []netip.Prefix
	// dockerUser and bind are what the uplink has received last. Once the router exists, only Run uses them.
	dockerUser netmap.DockerUser
	bind       netip.Addr
}

func (p *parts) close() {
	if p.mesh != nil {
		p.mesh.Close()
	}
	if p.uplink != nil {
		p.uplink.Close()
	}
	p.router.Close()
}

func (n *Network) createRouter() error {
	const idLength = 8
	r, err := router.Create(strings.ToLower(rand.Text()[:idLength]))
	if err != nil {
		return err
	}
	n.parts = &parts{router: r, dockerUser: n.DockerUser()}
	if n.parts.uplink, err = uplink.Create(r.Namespace(), n.parts.dockerUser); err == nil {
		err = errors.Join(n.cfg.Keeper.Store(netmap.RouterFile, int(r.Namespace().Fd())), n.cfg.Keeper.Store(netmap.TableFile, int(n.parts.uplink.Table().Fd())))
	}
	if err == nil {
		err = n.finishOpening()
	}
	if err != nil {
		n.removeRouter()
	}
	return err
}

// adoptRouter takes over what the keeper holds, and detaches the containers that have ended meanwhile.
func (n *Network) adoptRouter(running map[netip.Addr]Member) error {
	namespace, table := n.cfg.Keeper.Stored(netmap.RouterFile), n.cfg.Keeper.Stored(netmap.TableFile)
	if namespace == nil || table == nil {
		if namespace != nil { // the earlier agent has exited between the two
			namespace.Close()
			return n.cfg.Keeper.Drop(netmap.RouterFile)
		}
		return nil
	}
	r, err := router.Adopt(namespace)
	if err != nil {
		return errors.Join(err, table.Close())
	}
	n.parts = &parts{router: r}
	n.parts.uplink, err = uplink.Adopt(r.Namespace(), table)
	attached, failed := r.Attachments()
	for _, a := range attached {
		m, runs := running[a.Addr]
		n.members[a.Addr], n.lastGroup = &member{Member: m, group: a.Group}, max(n.lastGroup, a.Group)
		if runs {
			n.groups[m.treeName()], n.addresses.byKey[m.addressKey()] = a.Group, a.Addr
		} else {
			n.leaving = append(n.leaving, a.Addr)
		}
	}
	return errors.Join(err, failed, n.finishOpening())
}

// finishOpening prepares the mesh, and announces the router.
func (n *Network) finishOpening() (err error) {
	r := n.parts.router
	if n.parts.mesh, err = mesh.Open(r.Namespace(), r.ID(), n.cfg.WireGuard); err != nil {
		return err
	}
	link, err := netns.LinkText(r.Namespace())
	n.updateStatus(func(s *Status) { s.RouterID, s.RouterLink = r.ID(), link })
	return err
}

func (n *Network) removeRouterIfIdle() {
	if len(n.members) == 0 && time.Since(n.usedAt) >= idleTime {
		n.removeRouter()
	}
}

func (n *Network) removeRouter() {
	p := n.parts
	if p == nil {
		return
	}
	if p.mesh != nil {
		p.mesh.Remove()
	}
	if p.uplink != nil {
		if err := p.uplink.Remove(); err != nil {
			n.cfg.Logger.Warn("cannot undo the changes to the machine's network", "err", err)
		}
	}
	p.router.Close()
	_ = errors.Join(n.cfg.Keeper.Drop(netmap.TableFile), n.cfg.Keeper.Drop(netmap.RouterFile)) // they end with the keeper too
	n.parts = nil
	clear(n.groups)
	n.updateStatus(func(s *Status) { *s = Status{} })
}

// reconcile makes the router and the mesh match the plan. If isCheck is true, it also looks for changes that others have made.
func (n *Network) reconcile(isCheck bool) {
	p, plan := n.parts, n.currentPlan()
	if plan != nil {
		if err := n.applyTables(plan); err != nil {
			n.cfg.Logger.Error("cannot update the network of the containers", "err", err)
		}
		n.applyMesh(plan, isCheck)
	}
	if isCheck && p.mesh != nil {
		unreachable := p.mesh.Ping()
		n.updateStatus(func(s *Status) { s.Unreachable = unreachable })
	}
}

// restoreUplink may wait for the machine's firewall, so Run calls it without holding work.
func (n *Network) restoreUplink(p *parts) {
	fault := "the node could not take over their uplink; restart the node"
	p.dockerUser, p.bind = n.DockerUser(), n.bindAddress()
	if p.uplink != nil {
		p.uplink.SetDockerUser(p.dockerUser)
		p.uplink.SetBindAddress(p.bind)
		fault = describeFault(p.uplink.Restore())
	}
	n.logNewFault(n.Status().MachineFault, fault, "containers may not reach the outside")
	n.updateStatus(func(s *Status) { s.MachineFault = fault })
}

// applyTables fills the router's sets. plan may be nil.
func (n *Network) applyTables(plan *Plan) error {
	var t router.Tables
	paths := make(map[netip.Addr]string)
	for addr, m := range n.members {
		paths[addr] = m.Path
		t.Local = append(t.Local, router.Attachment{Addr: addr, Group: m.group})
		if m.Exclusive {
			t.Exclusive = append(t.Exclusive, addr)
		}
	}
	if plan == nil {
		return n.parts.router.Add(&t)
	}
	if plan.Mesh.Range != n.parts.wholeRange {
		if err := n.parts.router.SetRange(plan.Mesh.Range); err != nil {
			return err
		}
		n.parts.wholeRange = plan.Mesh.Range
	}
	t.Declared, t.Targets = plan.Declared, plan.Directory.Targets()
	for _, i := range plan.Directory.Remote {
		if group, has := n.groups[i.Tree()]; has && n.members[i.Addr] == nil {
			t.Remote = append(t.Remote, router.Attachment{Addr: i.Addr, Group: group})
			paths[i.Addr] = i.Path
		}
	}
	t.Separation = n.parts.separation.update(plan.Directory.Networks, paths)
	return n.parts.router.Apply(&t)
}

// separationCache has the last result of netmap.Networks.Separate, which compares all pairs of classes. The start of one container
// brings several plans, of which only one changes that result.
type separationCache struct {
	networks netmap.Networks
	paths    map[netip.Addr]string
	result   netmap.Separation
}

// update returns the separation of containers, which are given as their paths by address. It keeps paths.
func (c *separationCache) update(networks netmap.Networks, paths map[netip.Addr]string) netmap.Separation {
	if !maps.Equal(paths, c.paths) || !networks.Equal(c.networks) {
		*c = separationCache{networks, paths, networks.Separate(paths)}
	}
	return c.result
}

// applyMesh configures the mesh if the plan has changed, or if isCheck is true.
func (n *Network) applyMesh(plan *Plan, isCheck bool) {
	p := n.parts
	p.noteEndedContainers(plan.Ended)
	if p.mesh == nil || plan.Mesh.Block == netmap.LocalBlock || !isCheck && reflect.DeepEqual(plan.Mesh, p.meshConfig) {
		return
	}
	p.noteLostPeers(plan.Mesh.Peers)
	p.meshConfig = plan.Mesh
	err := p.mesh.Apply(&plan.Mesh)
	fault := describeFault(err)
	n.logNewFault(n.Status().MeshFault, fault, "containers reach other nodes only through declared ports")
	var stranded []string
	for addr, m := range n.members {
		if m.Path != "" && !plan.Mesh.Block.Contains(addr) {
			stranded = append(stranded, m.Path)
		}
	}
	slices.Sort(stranded)
	n.updateStatus(func(s *Status) {
		s.MeshFault, s.NoWireGuard = fault, errors.Is(err, mesh.ErrNoWireGuard)
		s.Port, s.Range, s.HasPeers, s.Stranded = p.mesh.Port(), plan.Mesh.Range, len(plan.Mesh.Peers) > 0, stranded
	})
}

func (n *Network) logNewFault(before, now, effect string) {
	if now != "" && now != before {
		n.cfg.Logger.Warn(effect, "why", now)
	}
}

func describeFault(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
