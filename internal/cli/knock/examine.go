package knock

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/base/keys"
)

// thisMachine is the name that findings use for a machine that is not a node yet.
const thisMachine = "this machine"

// Candidate is a machine that is about to join a cluster.
type Candidate struct {
	Machine doctor.Machine
	Version string
	Bind    netip.Addr // if zero, the address from which the machine reaches the cluster
	Port    uint16     // the gossip port
	Token   string     // without a token, the nodes do not probe this machine
	Worker  bool
}

// Examine checks a machine, and the network between it and the cluster that has a node at addr. It
// changes nothing on the machine or in the cluster.
func Examine(ctx context.Context, c Candidate, addr string) (all []doctor.Finding, err error) {
	if _, err := mux.ParseToken(c.Token); err != nil && c.Token != "" {
		return nil, err
	}
	first, own, err := resolveRoute(ctx, addr)
	if err != nil {
		return nil, err
	}
	if !c.Bind.IsValid() || c.Bind.IsUnspecified() {
		c.Bind = own
	}
	standIn, err := doctor.Listen(netip.AddrPortFrom(c.Bind, c.Port))
	if err != nil {
		return nil, fmt.Errorf("cannot open the ports that a node would need here: %w; give another --bind or --port, or, if a node runs here, leave out --before-join", err)
	}
	defer standIn.Close()
	prober, peers := doctor.Prober{From: c.Bind.AsSlice()}, []doctor.Peer{{Name: addr, Cluster: first, NoGossip: c.Worker}}
	var others []doctor.Report
	if c.Token == "" {
		all = append(all, doctor.Found(doctor.Note, "ports", "not checked: the other direction, UDP, other nodes, clocks and versions").
			Mend("to check these too, give the cluster's join token (not a worker token) with --token or --token-file"))
	} else if back, err := c.requestProbes(ctx, first); err != nil {
		all = append(all, doctor.Found(doctor.Act, "join", "%v", err))
	} else {
		others, all = back.reports, back.missing
		if len(others) > 0 {
			prober, peers = back.prober, back.peers
		}
	}
	r := c.Machine.Examine(ctx, prober, peers)
	r.Node, r.Version, r.Relay, r.Asked, r.Answered = thisMachine, c.Version, true, r.Began, r.Ended
	return append(all, doctor.Compare(append(others, r))...), nil
}

// resolveRoute resolves addr, and finds the local address from which this machine reaches it. It sends
// nothing to addr.
func resolveRoute(ctx context.Context, addr string) (to netip.AddrPort, from netip.Addr, err error) {
	if addr, err = withDefaultPort(addr); err != nil {
		return to, from, err
	}
	d := net.Dialer{Timeout: attemptTimeout}
	conn, err := d.DialContext(ctx, "udp", addr)
	if err != nil {
		return to, from, fmt.Errorf("cannot find a route to %s: %s", addr, shortReason(err))
	}
	defer conn.Close()
	return conn.RemoteAddr().(*net.UDPAddr).AddrPort(), conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap(), nil
}

// probeResults has what the nodes found when they probed this machine, and what is needed to probe them
// in turn.
type probeResults struct {
	reports []doctor.Report
	missing []doctor.Finding
	prober  doctor.Prober
	peers   []doctor.Peer
}

// requestProbes asks all nodes to probe this machine.
func (c Candidate) requestProbes(ctx context.Context, first netip.AddrPort) (back probeResults, err error) {
	t, _ := mux.ParseToken(c.Token)
	m := &reachCheck{Bind: c.Bind.String(), contactAddr: first.String()}
	m.dialer = mux.Dialer{Self: mux.Identity{ClusterID: t.ClusterID, NodeID: "knock-" + rand.Text(), Key: t.Key},
		Dial: m.dialFromBindAddress, HandshakeTimeout: 2 * time.Second, TLS: new(mux.TLS)}
	nodes, err := m.listFullNodes(ctx, t)
	if err != nil {
		return back, err
	}
	names := slices.Sorted(maps.Keys(nodes))
	for _, name := range names {
		back.peers = append(back.peers, doctor.Peer{Name: name, Cluster: nodes[name]})
	}
	var once sync.Once // the pings from any one node work for all nodes
	back.reports, back.missing = doctor.Collect(ctx, names, func(ctx context.Context, name string) (doctor.Report, error) {
		answer, err := m.requestProbe(ctx, nodes[name], c.Port+1)
		if err == nil {
			once.Do(func() { back.prober = answer.Prober(c.Bind.AsSlice()) })
		}
		return answer.Report, err
	})
	return back, nil
}

// listFullNodes returns the cluster addresses of the live nodes that accept the token, by name. Worker
// nodes are left out.
func (m *reachCheck) listFullNodes(ctx context.Context, t mux.Token) (map[string]netip.AddrPort, error) {
	members, err := m.fetchMembers(ctx)
	if verdict := explainIfPermanent(m.contactAddr, t, err); verdict != nil {
		return nil, verdict
	} else if err != nil {
		return nil, fmt.Errorf("cannot join through %s: %s; is that the cluster port of a running node (7401 by default)?", m.contactAddr, shortReason(err))
	}
	if len(members) == 0 { // that node has no copy of the state
		members = []member{{Name: m.contactAddr, Address: m.contactAddr}}
	}
	nodes := make(map[string]netip.AddrPort)
	for _, n := range members {
		if at, err := netip.ParseAddrPort(n.Address); err == nil && n.isAlive() && !keys.IsWorker(n.ID) {
			nodes[n.Name] = at
		}
	}
	return nodes, nil
}

func (m *reachCheck) requestProbe(ctx context.Context, node netip.AddrPort, port uint16) (answer doctor.Callback, err error) {
	conn, err := m.dialer.DialPurpose(ctx, node.String(), mux.Join)
	if err != nil {
		return answer, err
	}
	defer conn.Close()
	line, err := mux.AskProbe(conn, port)
	if timeout, ok := err.(net.Error); ok && timeout.Timeout() {
		return answer, err
	}
	if json.Unmarshal([]byte(line), &answer) != nil {
		return answer, fmt.Errorf("cannot understand its answer %.80q", line)
	}
	for i := range answer.Probes {
		answer.Probes[i].To = thisMachine
	}
	return answer, nil
}
