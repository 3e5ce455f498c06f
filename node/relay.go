package node

import (
	"context"
	"math/rand/v2"
	"net"
	"net/netip"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/agent"
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/relay"
	"github.com/selfware/selfware/relay/control"
	"github.com/selfware/selfware/relay/system"
	"github.com/selfware/selfware/tree"
)

// openPorts makes what controls the relay. An embedded node has none.
func (n *Node) openPorts() agent.Ports {
	if n.runner == nil {
		return nil
	}
	host, _, _ := net.SplitHostPort(n.self.Address)
	n.ports = control.New(control.Config{
		Machine: system.Machine{Runner: n.runner, Key: agent.Key, Dir: filepath.Join(n.dir, "run", "relay")},
		Node:    n.forRelay, Host: host, Relabel: func() { n.agent.Introduce() }, Seed: rand.Uint64(), Logger: n.log.With("part", "relay"),
	})
	for _, p := range n.runner.Live() {
		n.ports.Adopt(p.Memo, p.Stopping)
	}
	return n.ports
}

// forRelay describes the node as it is now.
func (n *Node) forRelay() relay.Node {
	s, k := &n.settings, n.tls.Keys()
	bind, _ := netip.ParseAddr(s.Bind)
	key, _ := n.keys.Own().PEM() // it was read or written like this before
	if len(k.Token) == 0 {
		k.Token = n.keys.first.Key
	}
	return relay.Node{
		Cluster: s.ClusterID, ID: s.ID, Bind: bind.Unmap(), Gate: n.gatePort(bind), Reserved: []int{s.Port, s.Port + 1, s.Port + 2},
		Hold: tree.DefaultHold(string(s.Profile)), Key: key, Certificate: k.Certificate, CA: k.CA, Token: k.Token,
	}
}

// gatePort is the port after those of the node; 0 if there is none, or if another node of this machine needs it,
// which may be down at the moment.
func (n *Node) gatePort(bind netip.Addr) int {
	port := n.settings.Port + 3
	own, _ := netip.ParseAddrPort(n.self.Address)
	needed := slices.ContainsFunc(n.seeds(), func(gossip string) bool {
		other, _ := netip.ParseAddrPort(gossip)
		return int(other.Port()) == port && (bind.IsUnspecified() || other.Addr() == own.Addr())
	})
	if needed || port > tree.MaxPort {
		return 0
	}
	return port
}

func (n *Node) relayPart() part {
	if n.ports == nil {
		return part{name: "relay", run: func(ctx context.Context) error { <-ctx.Done(); return nil }}
	}
	return part{name: "relay", run: n.ports.Run, leave: n.ports.Leave}
}

// relay is for the API; nil if the node has none.
func (n *Node) relay() api.Relay {
	if n.ports == nil {
		return nil
	}
	return n.ports
}

// endChild stops a child because the node stops, once no connection is on its way to it.
func (n *Node) endChild(ref tree.Ref) {
	stop := func() { n.table.Stop(ref, "the node stops") }
	if n.ports == nil {
		stop()
		return
	}
	n.ports.Shut(ref, func() {
		stop()
		n.runner.Hurry(agent.Key(ref), n.timeToStop())
	})
}
