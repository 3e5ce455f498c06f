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
	"github.com/selfware/selfware/keys"
)

// here is what findings call a machine that is no node yet.
const here = "this machine"

// Candidate is a machine that is to join.
type Candidate struct {
	Machine doctor.Machine
	Version string
	Bind    netip.Addr // zero: the address from which it reaches the cluster
	Port    uint16     // of gossip
	Token   string     // without one, no node probes back
	Worker  bool
}

// Examine checks a machine, and the network between it and the cluster that has a node at addr. It leaves
// nothing behind on either.
func Examine(ctx context.Context, c Candidate, addr string) (all []doctor.Finding, err error) {
	if _, err := mux.ParseToken(c.Token); err != nil && c.Token != "" {
		return nil, err
	}
	first, own, err := route(ctx, addr)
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
			Mend("for these give the join token of a full node: --token or --token-file"))
	} else if back, err := c.callBack(ctx, first); err != nil {
		all = append(all, doctor.Found(doctor.Act, "join", "%v", err))
	} else if others, all = back.reports, back.missing; len(others) > 0 {
		prober, peers = back.prober, back.peers
	}
	r := c.Machine.Examine(ctx, prober, peers)
	r.Node, r.Version, r.Relay, r.Asked, r.Answered = here, c.Version, true, r.Began, r.Ended
	return append(all, doctor.Compare(append(others, r))...), nil
}

// route resolves addr, and finds the address from which this machine reaches it. Nothing is sent to it.
func route(ctx context.Context, addr string) (to netip.AddrPort, from netip.Addr, err error) {
	if addr, err = joinAddress(addr); err != nil {
		return to, from, err
	}
	d := net.Dialer{Timeout: tryTime}
	conn, err := d.DialContext(ctx, "udp", addr)
	if err != nil {
		return to, from, fmt.Errorf("cannot find a way to %s: %s", addr, short(err))
	}
	defer conn.Close()
	return conn.RemoteAddr().(*net.UDPAddr).AddrPort(), conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap(), nil
}

// callbacks are what the nodes have found, and how to probe them in turn.
type callbacks struct {
	reports []doctor.Report
	missing []doctor.Finding
	prober  doctor.Prober
	peers   []doctor.Peer
}

// callBack has all nodes probe this machine.
func (c Candidate) callBack(ctx context.Context, first netip.AddrPort) (back callbacks, err error) {
	t, _ := mux.ParseToken(c.Token)
	m := &meeting{Newcomer: Newcomer{Bind: c.Bind.String()}, through: first.String()}
	m.dialer = mux.Dialer{Self: mux.Identity{ClusterID: t.ClusterID, NodeID: "knock-" + rand.Text(), Key: t.Key},
		Dial: m.dial, HandshakeTimeout: 2 * time.Second, TLS: new(mux.TLS)}
	nodes, err := m.fullNodes(ctx, t)
	if err != nil {
		return back, err
	}
	names := slices.Sorted(maps.Keys(nodes))
	for _, name := range names {
		back.peers = append(back.peers, doctor.Peer{Name: name, Cluster: nodes[name]})
	}
	var once sync.Once // the pings of any node do for all
	back.reports, back.missing = doctor.Collect(ctx, names, func(ctx context.Context, name string) (doctor.Report, error) {
		answer, err := m.askProbe(ctx, nodes[name], c.Port+1)
		if err == nil {
			once.Do(func() { back.prober = answer.Prober(c.Bind.AsSlice()) })
		}
		return answer.Report, err
	})
	return back, nil
}

// fullNodes returns the cluster addresses of the nodes that accept the token, by name.
func (m *meeting) fullNodes(ctx context.Context, t mux.Token) (map[string]netip.AddrPort, error) {
	members, err := m.members(ctx)
	if verdict := permanent(m.through, t, err); verdict != nil {
		return nil, verdict
	} else if err != nil {
		return nil, fmt.Errorf("cannot join through %s: %s; is that the cluster port of a running node (7401 by default)?", m.through, short(err))
	}
	if len(members) == 0 { // it has no copy of the state
		members = []member{{Name: m.through, Address: m.through}}
	}
	nodes := make(map[string]netip.AddrPort)
	for _, n := range members {
		if at, err := netip.ParseAddrPort(n.Address); err == nil && n.alive() && !keys.IsWorker(n.ID) {
			nodes[n.Name] = at
		}
	}
	return nodes, nil
}

func (m *meeting) askProbe(ctx context.Context, node netip.AddrPort, port uint16) (answer doctor.Callback, err error) {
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
		return answer, doctor.ErrTooOld
	}
	for i := range answer.Probes {
		answer.Probes[i].To = here
	}
	return answer, nil
}
