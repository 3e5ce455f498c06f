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

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/journal"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/server/api"
)

// Machine describes this machine for package doctor, as seen from a process other than the node in dir.
func Machine(dir string) doctor.Machine {
	m := doctor.Machine{Dir: dir}
	m.Cgroup, m.Delegated = keeper.Home()
	return m
}

// runDoctorChecks returns this node's report for `selfware-node doctor`.
func (n *Node) runDoctorChecks(ctx context.Context) doctor.Report {
	m := Machine(n.dir)
	m.InNode = true
	finishMirrorChecks := n.beginMirrorChecks(ctx)
	r := m.Examine(ctx, n.newProber(), n.peersToProbe())
	r.Findings = append(r.Findings, examineStore(n.dir, n.settings, n.storeHost.Fault())...)
	r.Findings = append(r.Findings, n.examineBackups()...)
	r.Findings = append(r.Findings, n.examineOutside().Findings...)
	n.examineImageSupport(&r)
	finishMirrorChecks(&r)
	n.addNodeInfo(&r)
	for _, other := range n.gossip.Members() {
		if other.Conflict {
			r.Findings = append(r.Findings, copiedDataDirFinding(other.Name))
		}
	}
	return r
}

func copiedDataDirFinding(name string) doctor.Finding {
	return doctor.Found(doctor.Act, "data dir", "the data dir of %s was copied, and the copy is in use on another machine", name).
		Mend("on the copy: stop the node, move the data dir away, and join with another --name")
}

// addNodeInfo adds the node's name and version to a report, and whether its relay listens on the usual
// port.
func (n *Node) addNodeInfo(r *doctor.Report) {
	r.Node, r.Version = n.self.Name, n.self.Version
	if n.ports == nil {
		return
	}
	gate, usual := n.ports.Gate(), n.settings.Port+3
	r.Relay = gate == usual
	if !r.Relay && gate != 0 {
		r.Findings = append(r.Findings, doctor.Found(doctor.Watch, "ports", "%d is taken, so the relay listens on %d, which was not probed", usual, gate).
			Mend("free the port before the node's next start; ss -ltnp sport = :%d shows which process uses it", usual))
	}
}

func (n *Node) newProber() (p doctor.Prober) {
	if ip := net.ParseIP(n.settings.Bind); !ip.IsUnspecified() {
		p.From = ip
	}
	if g, ok := n.gossip.(*gossip.Gossip); ok {
		p.Ping, p.Greeting = g.Ping, gossip.Greeting(n.settings.ClusterID)
	}
	return p
}

// peersToProbe lists the other nodes that this node knows, sorted by name and starting after its own
// name. A node probes only the first doctor.MaxNodes peers, so this order makes sure that in a large
// cluster every node is probed by some others.
func (n *Node) peersToProbe() []doctor.Peer {
	byID := make(map[string]doctor.Peer)
	add := func(id, name, addr string) {
		if at, err := netip.ParseAddrPort(addr); err == nil && id != n.self.ID {
			byID[id] = doctor.Peer{Name: name, Cluster: at, NoGossip: keys.IsWorker(id) || n.settings.Worker()}
		}
	}
	if n.settings.Worker() { // a worker node knows only the addresses of other nodes
		for _, addr := range n.peers.collectAddresses(func(p peer) string { return p.Cluster }) {
			add(addr, addr, addr)
		}
	}
	if hasCopy := slices.ContainsFunc(n.raftServers(), func(s api.RaftServer) bool { return s.ID == n.self.ID }); hasCopy {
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

// probeJoiningMachine probes the ports of a machine that has the join token and has asked to be probed.
// It returns a doctor.Callback as JSON.
func (n *Node) probeJoiningMachine(ctx context.Context, at netip.AddrPort) string {
	p := n.newProber()
	if p.Ping == nil {
		return ""
	}
	c := doctor.Callback{Report: doctor.Machine{}.Begin(), Small: p.Ping(0), Large: p.Ping(doctor.Datagram), Greeting: p.Greeting}
	c.Probes = p.Probe(ctx, []doctor.Peer{{Cluster: at}})
	c.Ended = time.Now()
	n.addNodeInfo(&c.Report)
	text, _ := json.Marshal(c) // plain data
	return string(text)
}

// WhyStopped returns what would keep the stopped node in dir from starting. It returns the zero Finding
// if there is no obstacle.
func WhyStopped(ctx context.Context, dir string, s Settings) doctor.Finding {
	if isRunningElsewhere(ctx, dir, s) {
		return copiedDataDirFinding(s.Name)
	}
	if err := Obstacle(dir); err != nil {
		return doctor.Found(doctor.Act, "node", "it does not answer, and could not start: %v", err)
	}
	return doctor.Finding{}
}

// isRunningElsewhere reports whether a node with the same id answers at the address of the last start.
func isRunningElsewhere(ctx context.Context, dir string, s Settings) bool {
	text, _ := Token(dir)
	t, badToken := mux.ParseToken(text)
	tls, badKeys := PortKeys(dir)
	last, _ := readLastBoot(dir)
	if badToken != nil || badKeys != nil || last.addr == "" {
		return false
	}
	d := mux.Dialer{Self: mux.Identity{ClusterID: t.ClusterID, NodeID: s.ID, Key: t.Key}, TLS: tls, HandshakeTimeout: time.Second}
	conn, err := d.DialNode(ctx, s.ID, last.addr, mux.Join)
	return err == nil && conn.Close() == nil
}

// bundleDetails returns this node's part of `selfware-node bundle`.
func (n *Node) bundleDetails(ctx context.Context) doctor.NodeDetails {
	m := Machine(n.dir)
	m.InNode = true
	d := doctor.NodeDetails{Goroutines: doctor.Goroutines(), System: m.System()}
	var err error
	if n.host != nil {
		d.LogError = "the node is embedded in another program, and writes to that program's log"
	} else if d.Log, err = journal.Tail(ctx, m.Unit()); err != nil {
		d.LogError = err.Error()
	}
	return d
}

// ExamineDir checks the machine of a node that does not answer, and probes the TCP ports of the other
// nodes that its data dir lists.
func ExamineDir(ctx context.Context, dir string, s Settings) doctor.Report {
	addrs := loadPeerList(dir, slog.New(slog.DiscardHandler)).collectAddresses(func(p peer) string { return p.Cluster })
	if len(addrs) == 0 && len(s.Seeds) > 0 {
		addrs = []string{addPortOffset(s.Seeds[0], 1)}
	}
	var others []doctor.Peer
	for _, addr := range addrs {
		if at, err := netip.ParseAddrPort(addr); err == nil {
			others = append(others, doctor.Peer{Name: addr, Cluster: at, NoGossip: s.Worker()})
		}
	}
	r := Machine(dir).Examine(ctx, doctor.Prober{Greeting: gossip.Greeting(s.ClusterID)}, others)
	r.Findings = append(r.Findings, examineStore(dir, s, "")...)
	return r
}
