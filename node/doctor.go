package node

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/journal"
	"github.com/selfware/selfware/keeper"
	"github.com/selfware/selfware/keys"
)

// Machine describes this machine for package doctor, as a process outside the node of dir sees it.
func Machine(dir string) doctor.Machine {
	m := doctor.Machine{Dir: dir}
	m.Cgroup, m.Delegated = keeper.Home()
	return m
}

// examine is this node's part of `selfware-node doctor`.
func (n *Node) examine(ctx context.Context) doctor.Report {
	m := Machine(n.dir)
	m.InNode = true
	r := m.Examine(ctx, n.prober(), n.toProbe())
	n.describe(&r)
	for _, other := range n.gossip.Members() {
		if other.Conflict {
			r.Findings = append(r.Findings, copied(other.Name))
		}
	}
	return r
}

func copied(name string) doctor.Finding {
	return doctor.Found(doctor.Act, "data dir", "that of %s was copied, and is in use elsewhere", name).
		Mend("on the copy: stop the node, move the data dir away, and join with another --name")
}

func (n *Node) describe(r *doctor.Report) {
	r.Node, r.Version = n.self.Name, n.self.Version
	if n.ports == nil {
		return
	}
	gate, usual := n.ports.Gate(), n.settings.Port+3
	if r.Relay = gate == usual; !r.Relay && gate != 0 {
		r.Findings = append(r.Findings, doctor.Found(doctor.Watch, "ports", "%d is taken, so the relay listens on %d, which was not probed", usual, gate).
			Mend("free it for the next start of the node; ss -ltnp sport = :%d shows who has it", usual))
	}
}

func (n *Node) prober() (p doctor.Prober) {
	if ip := net.ParseIP(n.settings.Bind); !ip.IsUnspecified() {
		p.From = ip
	}
	if g, ok := n.gossip.(*gossip.Gossip); ok {
		p.Ping, p.Greeting = g.Ping, gossip.Greeting(n.settings.ClusterID)
	}
	return p
}

// toProbe lists the nodes that this one knows, from the next name on: so in a large cluster each is probed by some.
func (n *Node) toProbe() []doctor.Peer {
	byID := make(map[string]doctor.Peer)
	add := func(id, name, addr string) {
		if at, err := netip.ParseAddrPort(addr); err == nil && id != n.self.ID {
			byID[id] = doctor.Peer{Name: name, Cluster: at, NoGossip: keys.IsWorker(id) || n.settings.Worker()}
		}
	}
	if n.settings.Worker() { // it knows no names
		for _, addr := range n.others.addresses(func(p peer) string { return p.Cluster }) {
			add(addr, addr, addr)
		}
	}
	if hasCopy := slices.ContainsFunc(n.peers(), func(s api.RaftServer) bool { return s.ID == n.self.ID }); hasCopy {
		n.cluster.Machine().View(func(v fsm.View) {
			for _, other := range v.Nodes() {
				if other.State != fsm.NodeGone {
					add(other.ID, other.Name, other.Address)
				}
			}
		})
	}
	for _, m := range n.gossip.Members() {
		if m.State == gossip.Alive {
			add(m.NodeID, m.Name, m.ClusterAddr)
		}
	}
	all := slices.SortedFunc(maps.Values(byID), func(a, b doctor.Peer) int { return cmp.Compare(a.Name, b.Name) })
	next := max(0, slices.IndexFunc(all, func(p doctor.Peer) bool { return p.Name > n.self.Name }))
	return slices.Concat(all[next:], all[:next])
}

// callBack probes a machine that has the join token and asks for it, and returns a doctor.Callback in JSON.
func (n *Node) callBack(ctx context.Context, at netip.AddrPort) string {
	p := n.prober()
	if p.Ping == nil {
		return ""
	}
	c := doctor.Callback{Report: doctor.Machine{}.Begin(), Small: p.Ping(0), Large: p.Ping(doctor.Datagram), Greeting: p.Greeting}
	c.Probes = p.Probe(ctx, []doctor.Peer{{Cluster: at}})
	c.Ended = time.Now()
	n.describe(&c.Report)
	text, _ := json.Marshal(c) // plain data
	return string(text)
}

// WhyStopped returns what would keep the stopped node of a data dir from starting; zero if nothing does.
func WhyStopped(ctx context.Context, dir string, s Settings) doctor.Finding {
	if runsElsewhere(ctx, dir, s) {
		return copied(s.Name)
	}
	if err := Obstacle(dir); err != nil {
		return doctor.Found(doctor.Act, "node", "it does not answer, and could not start: %v", err)
	}
	return doctor.Finding{}
}

func runsElsewhere(ctx context.Context, dir string, s Settings) bool {
	text, _ := Token(dir)
	t, badToken := mux.ParseToken(text)
	tls, badKeys := PortKeys(dir)
	last, _ := lastBoot(dir)
	if badToken != nil || badKeys != nil || last.addr == "" {
		return false
	}
	d := mux.Dialer{Self: mux.Identity{ClusterID: t.ClusterID, NodeID: s.ID, Key: t.Key}, TLS: tls, HandshakeTimeout: time.Second}
	conn, err := d.DialNode(ctx, s.ID, last.addr, mux.Join)
	return err == nil && conn.Close() == nil
}

// details is this node's part of `selfware-node bundle`.
func (n *Node) details(ctx context.Context) doctor.NodeDetails {
	m := Machine(n.dir)
	m.InNode = true
	d := doctor.NodeDetails{Goroutines: doctor.Goroutines(), System: m.System()}
	var err error
	if n.host != nil {
		d.LogError = "it is that of the program in which the node is embedded"
	} else if d.Log, err = journal.Tail(ctx, m.Unit()); err != nil {
		d.LogError = err.Error()
	}
	return d
}

// ExamineDir checks the machine of a node that does not tell, and the TCP ports of the nodes that it knew.
func ExamineDir(ctx context.Context, dir string, s Settings) doctor.Report {
	addrs := openPeers(dir, slog.New(slog.DiscardHandler)).addresses(func(p peer) string { return p.Cluster })
	if len(addrs) == 0 && len(s.Seeds) > 0 {
		addrs = []string{portAfter(s.Seeds[0], 1)}
	}
	var others []doctor.Peer
	for _, addr := range addrs {
		if at, err := netip.ParseAddrPort(addr); err == nil {
			others = append(others, doctor.Peer{Name: addr, Cluster: at, NoGossip: s.Worker()})
		}
	}
	return Machine(dir).Examine(ctx, doctor.Prober{Greeting: gossip.Greeting(s.ClusterID)}, others)
}
