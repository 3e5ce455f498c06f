package api

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// Relay is the relay of this node; *control.Controller implements it.
type Relay interface {
	Addresses() []link.Address
	Labels(own map[string]string) map[string]string
	Ask(context.Context, relay.Request) (map[string]relay.Usage, error)
	ListSleep() []nodereport.Sleep
}

// Target is an entry for the service discovery of Prometheus (http_sd_configs).
type Target struct {
	Targets []string          `json:"targets"`
	Labels  map[string]string `json:"labels"`
}

type targetsInput struct {
	Asked
	Port string `query:"port" maxLength:"32" doc:"Only ports of this name" example:"metrics"`
}

func portAddress(a *tree.Address) apitype.PortAddress {
	return apitype.PortAddress{
		Name: a.Name, Address: netmap.ClientAddress(a), Publish: a.Publish, Protocol: cmp.Or(string(a.Protocol), "tcp"),
		HasSockets: a.Pool != "" && netmap.SocketFolder(a) != "",
	}
}

func (s *Server) getPorts(ctx context.Context, in *Asked) (*answer[[]apitype.Port], error) {
	a, err := s.answerRead(ctx, *in, func(p *stateReader) ([]apitype.Port, error) {
		all, faults := []apitype.Port{}, p.portFaults()
		p.eachAddress(func(t *core.Tree, a *tree.Address) { all = append(all, p.portStatus(t, a, faults)) })
		return all, nil
	})
	if err == nil {
		s.markNotReady(ctx, a.Body)
	}
	return a, err
}

// markNotReady updates ports with the readiness of their workers, which is not in the replicated state.
// A worker that is not ready gets no connections.
func (s *Server) markNotReady(ctx context.Context, ports []apitype.Port) {
	if len(ports) == 0 {
		return
	}
	s.monitoring.awaitUsage(ctx)
	notReady := make(map[apitype.PortBackend]bool)
	for _, u := range s.monitoring.clusterUsage(ctx, false, 0) {
		for _, c := range u.Children {
			if c.NoLongerReady() {
				notReady[apitype.PortBackend{Path: c.Path, Node: u.Node, Status: tree.PhaseRunning}] = true
			}
		}
	}
	for i, port := range ports {
		for k, b := range port.Backends {
			if notReady[b] {
				port.Backends[k].Status = apitype.PhaseNotReady
			}
		}
		if port.Status == apitype.PortServing && !slices.ContainsFunc(port.Backends, func(b apitype.PortBackend) bool { return b.Status == tree.PhaseRunning }) {
			ports[i].Status = apitype.PortHolding
		}
	}
}

func (p *stateReader) eachAddress(visit func(*core.Tree, *tree.Address)) {
	for _, name := range p.treeNames() {
		t := p.v.Tree(name)
		for _, a := range t.Addresses() {
			if _, exists := t.Child(a.Path); exists { // a pool has addresses for more instances than it has now
				visit(t, &a)
			}
		}
	}
}

func (p *stateReader) portStatus(t *core.Tree, a *tree.Address, faults map[string][]apitype.Refusal) apitype.Port {
	port := apitype.Port{Path: a.Path, PortAddress: portAddress(a), Status: apitype.PortHolding, Backends: []apitype.PortBackend{}, Faults: faults[cmp.Or(a.Pool, a.Path)+":"+a.Name]}
	backends, wanted := t.Backends(a.Path)
	for _, b := range backends {
		st, _ := t.Child(b.Path)
		if st.Supervisor { // a single worker that serves until its instances do
			st.Phase = tree.PhaseRunning
		}
		child := apitype.ChildStatus{Status: st.Phase, Node: p.names.nameOf(b.Node)}
		p.leaderless.correctLocalChild(&child, st)
		if child.Status == tree.PhaseRunning && p.reports.IsSuspect(p.v.Roster().Node(b.Node)) {
			child.Status = apitype.PhaseUnknown
		}
		if child.Status == tree.PhaseRunning {
			port.Status = apitype.PortServing
		}
		port.Backends = append(port.Backends, apitype.PortBackend{Path: b.Path, Node: p.names.nameOf(b.Node), Status: child.Status})
	}
	if !wanted {
		port.Status = apitype.PortRefusing
	}
	if p.leaderless != nil && !p.leaderless.AsOf.IsZero() {
		port.Age = max(0, time.Since(p.leaderless.AsOf))
	}
	return port
}

// portFaults returns, by address ID, the nodes that cannot listen on the address.
func (p *stateReader) portFaults() map[string][]apitype.Refusal {
	faults := make(map[string][]apitype.Refusal)
	for _, n := range p.v.Nodes() {
		for _, label := range slices.Sorted(maps.Keys(n.Labels)) {
			if id, is := tree.LabelAddress(label); is && n.State == fsm.NodeAlive {
				faults[id] = append(faults[id], apitype.Refusal{Node: n.Name, Reason: n.Labels[label]})
			}
		}
	}
	return faults
}

// addListenFailures moves the labels in which a node reports that it cannot listen on a port from
// st.Labels to st.Reason.
func (p *stateReader) addListenFailures(st *apitype.NodeStatus) {
	all, shown := st.Labels, 0
	st.Labels = tree.WithoutPortLabels(all)
	for _, label := range slices.Sorted(maps.Keys(all)) {
		if id, is := tree.LabelAddress(label); is && p.mayShow(id) {
			shown++
			if shown <= maxReasonItems {
				st.Reason = textutil.JoinClauses(st.Reason, id+": "+all[label])
			}
		}
	}
	if shown > maxReasonItems {
		st.Reason = textutil.JoinClauses(st.Reason, "`selfware-node ports` names more")
	}
}

// addressesOf returns the addresses that lead to a child.
func (p *stateReader) addressesOf(path string) *[]apitype.PortAddress {
	var all []apitype.PortAddress
	t := p.v.Tree(tree.TreeName(path))
	if program := t.Program(path); program == nil || len(program.Ports) == 0 {
		return nil
	}
	for _, a := range t.Addresses() {
		if a.Serves(path) {
			all = append(all, portAddress(new(a.OfInstance(path))))
		}
	}
	if all == nil {
		return nil
	}
	return &all
}

// portsOf returns the ports that a child has, and those that it uses.
func (p *stateReader) portsOf(t *core.Tree, path string) (all []apitype.Port) {
	var faults map[string][]apitype.Refusal
	add := func(a *tree.Address) {
		if faults == nil {
			faults = p.portFaults()
		}
		all = append(all, p.portStatus(p.v.Tree(tree.TreeName(a.Path)), a, faults))
	}
	for _, a := range t.Addresses() {
		if a.Serves(path) {
			add(new(a.OfInstance(path)))
		}
	}
	if program := t.Program(path); program != nil {
		for _, use := range program.Used() {
			if a := p.v.Address(use); a != nil && p.mayShow(a.Path) && !a.Serves(path) {
				add(a)
			}
		}
	}
	return all
}

func (s *Server) getTargets(ctx context.Context, in *targetsInput) (*answer[[]Target], error) {
	return s.answerRead(ctx, in.Asked, func(p *stateReader) ([]Target, error) {
		all := []Target{}
		p.eachAddress(func(t *core.Tree, a *tree.Address) {
			if backends, wanted := t.Backends(a.Path); wanted && a.Protocol != tree.ProtocolUDP && cmp.Or(in.Port, a.Name) == a.Name {
				all = append(all, p.prometheusTargets(a, backends)...)
			}
		})
		return all, nil
	})
}

// prometheusTargets returns the address as a target. If each node publishes its own instance, it returns
// one target for each node instead, and for a named pool one for each instance.
func (p *stateReader) prometheusTargets(a *tree.Address, backends []tree.Backend) (all []Target) {
	target := func(addr, path string) Target {
		const meta = "__meta_selfware_"
		return Target{[]string{addr}, map[string]string{"instance": path + ":" + a.Name, meta + "tree": tree.TreeName(path), meta + "path": path, meta + "port": a.Name}}
	}
	if a.IsOfPool() {
		for _, b := range backends {
			all = append(all, target(netmap.ClientAddress(new(a.OfInstance(b.Path))), b.Path))
		}
		return all
	}
	if !a.EachNode || a.Publish == 0 {
		return []Target{target(netmap.ClientAddress(a), a.Path)}
	}
	for _, b := range backends {
		if n, err := p.v.Node(b.Node); err == nil {
			host, _, _ := net.SplitHostPort(n.Address)
			all = append(all, target(net.JoinHostPort(host, strconv.Itoa(a.Publish)), b.Path))
		}
	}
	return all
}

// isPortHealth reports whether a URL path is a health check for load balancers: for a port, or for the ports of all URLs.
func isPortHealth(path string) bool {
	return path == urlHealthPath || strings.HasPrefix(path, "/v1/ports/") && strings.HasSuffix(path, "/health")
}

// The code below produces the notes about ports for plan, apply and explain.

const (
	// firstEphemeral is the first port that Linux gives to outgoing connections.
	firstEphemeral = 32768
	// maxPortNotes is how many notes about its ports one tree gets.
	maxPortNotes = 10
)

// portNotes describes the effects of the ports in a file that has not been applied yet. addresses has the
// addresses of all files of the request, by tree.
func (s *Server) portNotes(v fsm.View, next *tree.Spec, addresses map[string][]tree.Address) (notes []string) {
	note := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	own := next.Addresses()
	next.EachProgram(func(path string, p *tree.Program) {
		for _, use := range p.Used() {
			if all, applied := addresses[tree.TreeName(use)]; tree.FindAddress(all, use) == nil && (applied || v.Address(use) == nil) {
				note("%s will wait for %s, which it uses: there is no such port yet", path, use)
			}
		}
	})
	self, _ := netip.ParseAddrPort(s.cfg.Self.Address)
	for _, a := range own {
		for _, number := range []int{a.At, a.Publish, a.Listen} {
			if number >= firstEphemeral {
				note("%s has the port %d, which an outgoing connection may take first: prefer one below %d", a.ID(), number, firstEphemeral)
			} else if base := int(self.Port()) - 1; self.IsValid() && number >= base && number <= base+3 {
				note("%s has the port %d, which nodes need themselves", a.ID(), number)
			}
		}
	}
	notes = append(notes, movedAddressNotes(v, next.Name, own)...)
	if len(notes) > maxPortNotes {
		notes = append(notes[:maxPortNotes], fmt.Sprintf("%d more notes about ports", len(notes)-maxPortNotes))
	}
	return notes
}

// closedListenNotes warns about the fixed ports that other machines can reach now, and no longer after the apply.
func closedListenNotes(v fsm.View, next *tree.Spec) (notes []string) {
	isOpen := make(map[int]bool)
	if t := v.Tree(next.Name); t != nil && !t.ClosesListen() {
		for _, a := range t.Addresses() {
			isOpen[a.Listen] = true
		}
	}
	next.EachProgram(func(path string, p *tree.Program) {
		for _, port := range p.Ports {
			if port.Listen == 0 || !isOpen[port.Listen] {
				continue
			}
			notes = append(notes, fmt.Sprintf("%s:%s: its port %d will be closed to machines outside the cluster; to keep it open, remove `listen: %[3]d`, "+
				"set `publish: %[3]d` and let the program listen on $PORT, or remove the port from `ports`", path, port.Name, port.Listen))
		}
	})
	return notes
}

// closedToContainersNotes names the ports of a tree that containers can no longer reach directly.
func closedToContainersNotes(next *tree.Spec) []string {
	var ports []string
	next.EachProgram(func(path string, p *tree.Program) {
		if p.HasOwnNetwork() {
			return
		}
		for _, port := range p.Ports {
			ports = append(ports, path+":"+port.Name)
		}
	})
	if len(ports) == 0 {
		return nil
	}
	if len(ports) > maxPortNotes {
		ports = append(ports[:maxPortNotes], fmt.Sprintf("%d more", len(ports)-maxPortNotes))
	}
	return []string{"containers will no longer reach $PORT or `listen` of " + strings.Join(ports, ", ") + " directly; they need `uses`, `url` or `publish`"}
}

// movedAddressNotes warns about the ports of a tree whose address changes with a new file.
func movedAddressNotes(v fsm.View, name string, next []tree.Address) (notes []string) {
	t := v.Tree(name)
	if t == nil {
		return nil
	}
	now := make(map[string]*tree.Address, len(next))
	for i := range next {
		now[next[i].ID()] = &next[i]
	}
	for _, a := range t.Addresses() {
		moved := now[a.ID()]
		if moved == nil || a.At == 0 && a.Inside == moved.Inside { // a port that gets At keeps its address by name
			continue
		}
		if from, to := netmap.ClientAddress(&a), netmap.ClientAddress(moved); from != to {
			notes = append(notes, fmt.Sprintf("%s moves from %s to %s: restart the programs that use it", a.ID(), from, to))
		}
	}
	return notes
}

// findLostPorts returns Plan.LostPorts for a file. others are the trees that are applied with it.
func findLostPorts(v fsm.View, next *tree.Spec, others map[string]*tree.Spec, rights access.Rights) map[string][]string {
	t := v.Tree(next.Name)
	if t == nil || len(t.Addresses()) == 0 {
		return nil
	}
	lost, after := make(map[string][]string), next.Addresses()
	if slices.Equal(t.Addresses(), after) {
		return nil
	}
	for _, name := range v.TreeNames() {
		if name == next.Name {
			continue
		}
		cmp.Or(others[name], new(v.Tree(name).Spec())).EachProgram(func(user string, p *tree.Program) {
			if rights.Tree != "" {
				user = naming.OtherTree
			}
			for _, id := range listPortsLostTo(p, t.Addresses(), after) {
				lost[id] = slices.Compact(append(lost[id], user))
			}
		})
	}
	return lost
}

// listPortsLostTo returns the IDs of the addresses in before that a program reaches by `uses` or `hosts`, and cannot reach in after.
func listPortsLostTo(p *tree.Program, before, after []tree.Address) (ids []string) {
	for _, use := range p.Used() {
		old, now := tree.FindAddress(before, use), tree.FindAddress(after, use)
		if old != nil && (now == nil || p.Container == nil && old.At != 0 && now.At == 0) {
			ids = append(ids, old.ID())
		}
	}
	if p.Container == nil {
		return ids
	}
	for _, target := range p.Container.Hosts {
		for _, old := range before {
			isSame := func(a tree.Address) bool { return a.Path == old.Path && a.ServicePort() == old.ServicePort() }
			if old.Path == target && !slices.ContainsFunc(after, isSame) {
				ids = append(ids, old.ID())
			}
		}
	}
	return ids
}
