package api

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/relay"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// Relay is that of this node; *control.Controller implements it.
type Relay interface {
	Addresses() []link.Address
	Labels(own map[string]string) map[string]string
	Ask(context.Context, relay.Request) (map[string]relay.Usage, error)
}

// PortAddress says where a port is reached.
type PortAddress struct {
	Name     string `json:"name"`
	Address  string `json:"address" example:"127.0.0.1:6379" doc:"The same on every node"`
	Publish  int    `json:"publish,omitempty" doc:"Port at the address of every node"`
	Protocol string `json:"protocol" enum:"tcp,udp,both"`
}

// Port is a port with what is behind it.
type Port struct {
	Path string `json:"path"`
	PortAddress
	Status   string        `json:"status" enum:"serving,holding,refusing" doc:"What becomes of a new connection"`
	Backends []PortBackend `json:"backends"`
	Faults   []Refusal     `json:"faults,omitempty" doc:"Nodes that cannot listen for it"`
	Age      time.Duration `json:"age" doc:"How old this is, in nanoseconds: 0 unless the node knows no leader"`
	Clients  *PortClients  `json:"clients,omitempty" doc:"Left out by the API, see /v1/connections; the command line fills it in"`
}

// PortBackend is a worker behind a port.
type PortBackend struct {
	Path   string `json:"path"`
	Node   string `json:"node"`
	Status string `json:"status"`
}

// PortClients counts the connections of one node to a port.
type PortClients struct {
	Open int `json:"open"`
	Held int `json:"held"`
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

func (s *Server) portRoutes() {
	add(s, read, access.View, get("ports", "/v1/ports", "ports", "All ports, with their addresses and what is behind them"), s.getPorts)
	add(s, read, access.View, get("targets", "/v1/targets", "ports", "The ports as targets for Prometheus (http_sd_configs)"), s.getTargets)
	s.relayRoutes()
}

func portAddress(a *tree.Address) PortAddress {
	return PortAddress{Name: a.Name, Address: a.HostPort(), Publish: a.Publish, Protocol: cmp.Or(string(a.Protocol), "tcp")}
}

func (s *Server) getPorts(ctx context.Context, in *Asked) (*answer[[]Port], error) {
	a, err := look(ctx, s, *in, func(p *picture) ([]Port, error) {
		all, faults := []Port{}, p.portFaults()
		p.eachAddress(func(t *supervisor.Tree, a *tree.Address) { all = append(all, p.port(t, a, faults)) })
		return all, nil
	})
	if err == nil {
		s.markNotReady(ctx, a.Body)
	}
	return a, err
}

// markNotReady corrects ports by what only nodes know: a worker that is not ready gets no connections.
func (s *Server) markNotReady(ctx context.Context, ports []Port) {
	if len(ports) == 0 {
		return
	}
	const running = string(tree.PhaseRunning)
	s.awaitUsage(ctx)
	notReady := make(map[PortBackend]bool)
	for _, u := range s.Usage(ctx, false, 0) {
		for _, c := range u.Children {
			notReady[PortBackend{Path: c.Path, Node: u.Node, Status: running}] = c.NoLongerReady()
		}
	}
	for i, port := range ports {
		for k, b := range port.Backends {
			if notReady[b] {
				port.Backends[k].Status = "not ready"
			}
		}
		if port.Status == "serving" && !slices.ContainsFunc(port.Backends, func(b PortBackend) bool { return b.Status == running }) {
			ports[i].Status = "holding"
		}
	}
}

func (p *picture) eachAddress(visit func(*supervisor.Tree, *tree.Address)) {
	for _, name := range p.treeNames() {
		t := p.v.Tree(name)
		for _, a := range t.Addresses() {
			if _, exists := t.Child(a.Path); exists { // a pool has addresses for more instances than it has now
				visit(t, &a)
			}
		}
	}
}

func (p *picture) port(t *supervisor.Tree, a *tree.Address, faults map[string][]Refusal) Port {
	port := Port{Path: a.Path, PortAddress: portAddress(a), Status: "holding", Backends: []PortBackend{}, Faults: faults[a.ID()]}
	backends, wanted := t.Backends(a.Path)
	for _, b := range backends {
		st, _ := t.Child(b.Path)
		child := ChildStatus{Status: string(st.Phase), Node: p.names.of(b.Node)}
		if p.known.correct(&child, st); child.Status == string(tree.PhaseRunning) {
			port.Status = "serving"
		}
		port.Backends = append(port.Backends, PortBackend{Path: b.Path, Node: p.names.of(b.Node), Status: child.Status})
	}
	if !wanted {
		port.Status = "refusing"
	}
	if p.known != nil && !p.known.AsOf.IsZero() {
		port.Age = max(0, time.Since(p.known.AsOf))
	}
	return port
}

// portFaults returns the nodes that cannot listen for an address, by its ID.
func (p *picture) portFaults() map[string][]Refusal {
	faults := make(map[string][]Refusal)
	for _, n := range p.v.Nodes() {
		for _, label := range slices.Sorted(maps.Keys(n.Labels)) {
			if id, is := tree.LabelAddress(label); is && n.State == fsm.NodeAlive {
				faults[id] = append(faults[id], Refusal{Node: n.Name, Reason: n.Labels[label]})
			}
		}
	}
	return faults
}

// takenPorts makes a note of the labels with which a node says where it cannot listen.
func (p *picture) takenPorts(st *NodeStatus) {
	all, shown := st.Labels, 0
	st.Labels = tree.WithoutPortLabels(all)
	for _, label := range slices.Sorted(maps.Keys(all)) {
		if id, is := tree.LabelAddress(label); is && p.shows(id) {
			if shown++; shown <= shownLacks {
				st.Reason = joined(st.Reason, id+": "+all[label])
			}
		}
	}
	if shown > shownLacks {
		st.Reason = joined(st.Reason, "`selfware-node ports` names more")
	}
}

// addressesOf returns the addresses that lead to a child.
func (p *picture) addressesOf(path string) *[]PortAddress {
	var all []PortAddress
	t := p.v.Tree(tree.TreeName(path))
	if program := t.Program(path); program == nil || len(program.Ports) == 0 {
		return nil
	}
	for _, a := range t.Addresses() {
		if a.Serves(path) {
			all = append(all, portAddress(&a))
		}
	}
	if all == nil {
		return nil
	}
	return &all
}

// portsOf returns the ports that a child has, and those that it uses.
func (p *picture) portsOf(t *supervisor.Tree, path string) (all []Port) {
	var faults map[string][]Refusal
	add := func(a *tree.Address) {
		if faults == nil {
			faults = p.portFaults()
		}
		all = append(all, p.port(p.v.Tree(tree.TreeName(a.Path)), a, faults))
	}
	for _, a := range t.Addresses() {
		if a.Serves(path) {
			add(&a)
		}
	}
	if program := t.Program(path); program != nil {
		for _, use := range program.Used() {
			if a := p.v.Address(use); a != nil && p.shows(a.Path) && !a.Serves(path) {
				add(a)
			}
		}
	}
	return all
}

func (s *Server) getTargets(ctx context.Context, in *targetsInput) (*answer[[]Target], error) {
	return look(ctx, s, in.Asked, func(p *picture) ([]Target, error) {
		all := []Target{}
		p.eachAddress(func(t *supervisor.Tree, a *tree.Address) {
			if backends, wanted := t.Backends(a.Path); wanted && a.Protocol != tree.ProtocolUDP && cmp.Or(in.Port, a.Name) == a.Name {
				all = append(all, p.targets(a, backends)...)
			}
		})
		return all, nil
	})
}

// targets returns the address itself or, where each node publishes its own instance, those of the nodes.
func (p *picture) targets(a *tree.Address, backends []tree.Backend) (all []Target) {
	target := func(addr, path string) Target {
		const meta = "__meta_selfware_"
		return Target{[]string{addr}, map[string]string{"instance": path + ":" + a.Name, meta + "tree": tree.TreeName(path), meta + "path": path, meta + "port": a.Name}}
	}
	if !a.EachNode || a.Publish == 0 {
		return []Target{target(a.HostPort(), a.Path)}
	}
	for _, b := range backends {
		if n, err := p.v.Node(b.Node); err == nil {
			host, _, _ := net.SplitHostPort(n.Address)
			all = append(all, target(net.JoinHostPort(host, strconv.Itoa(a.Publish)), b.Path))
		}
	}
	return all
}

// isPortHealth tells whether a URL has the path that load balancers ask.
func isPortHealth(path string) bool {
	return strings.HasPrefix(path, "/v1/ports/") && strings.HasSuffix(path, "/health")
}

// The code below has what plan, apply and explain say of ports.

const (
	// firstEphemeral is the first port that Linux gives to outgoing connections.
	firstEphemeral = 32768
	// maxPortNotes is how many notes about its ports one tree gets.
	maxPortNotes = 10
)

// portNotes describes what follows from the ports in a file that has not been applied yet. others are the
// trees that are applied with it.
func (s *Server) portNotes(v fsm.View, next *tree.Spec, others map[string]*tree.Spec) (notes []string) {
	note := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	own := next.Addresses()
	addresses := map[string][]tree.Address{next.Name: own}
	for name, other := range others {
		addresses[name] = other.Addresses()
	}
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
	if notes = append(notes, movedAddresses(v, next.Name, own)...); len(notes) > maxPortNotes {
		notes = append(notes[:maxPortNotes], fmt.Sprintf("%d more notes about ports", len(notes)-maxPortNotes))
	}
	return notes
}

// movedAddresses warns of the addresses of a tree that will not be there any more.
func movedAddresses(v fsm.View, name string, next []tree.Address) (notes []string) {
	t := v.Tree(name)
	if t == nil {
		return nil
	}
	now := make(map[string]string, len(next))
	for i := range next {
		now[next[i].ID()] = next[i].HostPort()
	}
	for _, a := range t.Addresses() {
		if to := now[a.ID()]; to != "" && to != a.HostPort() {
			notes = append(notes, fmt.Sprintf("%s moves from %s to %s: restart the programs that use it", a.ID(), a.HostPort(), to))
		}
	}
	return notes
}

// ClientWaits says how long a new connection to a port may wait because of each fault, if no other instance
// runs. The time that the program takes to start comes on top.
type ClientWaits struct {
	Port    string        `json:"port"`
	Of      string        `json:"of" doc:"The child that has the address: this one, or the one that it is an instance of"`
	Hold    time.Duration `json:"hold" doc:"After this time, in nanoseconds, it is reset"`
	Waits   []Gap         `json:"waits"`
	Warning string        `json:"warning,omitempty"`
}

// clientWaits explains the ports of a worker.
func (e *explainer) clientWaits(worker string, c *tree.ChildSpec, gaps []Gap) (all []ClientWaits) {
	for _, p := range c.Program.Ports {
		w := ClientWaits{Port: p.Name, Of: worker, Hold: cmp.Or(p.Hold, tree.DefaultHold(e.profile))}
		if a := tree.FindAddress(e.addresses, path.Dir(worker)+":"+p.Name); a != nil {
			w.Of = a.Path
		}
		for _, g := range gaps {
			longest := g.Longest
			if g.Fault == string(decide.Partition) { // it may run on, but not for the clients on the other side
				longest = gaps[slices.Index(decide.Faults, decide.LeaderLost)].Longest
			}
			if w.Waits = append(w.Waits, Gap{Fault: g.Fault, Longest: longest}); longest > w.Hold && w.Warning == "" {
				w.Warning = fmt.Sprintf("%s may take longer than hold: clients are reset then", g.Fault)
			}
		}
		if c.Stays {
			w.Warning = "until its node is back, clients are reset at the end of hold"
		}
		all = append(all, w)
	}
	return all
}
