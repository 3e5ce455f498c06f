package node

import (
	"context"
	"math/rand/v2"
	"net"
	"net/netip"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/profiles"
	"github.com/selfware/selfware/internal/leader/issuer"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/relay/control"
	"github.com/selfware/selfware/internal/relay/proxy"
	"github.com/selfware/selfware/internal/relay/system"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// requestLogFile is the name of the request log in the data directory.
const requestLogFile = "requests.log"

// openRelayController creates the controller of the relay. It returns nil for an embedded node, which
// has no relay.
func (n *Node) openRelayController() agent.Ports {
	if n.runner == nil {
		return nil
	}
	host, _, _ := net.SplitHostPort(n.self.Address)
	n.ports = control.New(control.Config{
		Machine: system.Machine{Runner: n.runner, Key: agent.Key, Dir: filepath.Join(n.dir, "run", "relay")},
		Node:    n.relayNodeInfo, Host: host, Relabel: func() { n.agent.Introduce() }, Seed: rand.Uint64(), Logger: n.log.With("part", "relay"),
		IsUnhealthy: func(ref tree.Ref) bool { return n.runner.IsUnhealthy(agent.Key(ref)) },
		Filter:      n.portFilter(), Members: n.listMemberAddresses,
	})
	for _, p := range n.runner.Live() {
		n.ports.Adopt(p.Memo, p.Stopping)
	}
	return n.ports
}

// portFilter returns what closes the ports of programs to other machines. It returns nil on a loopback address other than the
// default, which is for trying several nodes on one machine, as dev does. Such a node leaves the machine's firewall alone.
func (n *Node) portFilter() control.Filter {
	if bind := net.ParseIP(n.settings.Bind); bind.IsLoopback() && bind.To4() != nil && bind.String() != tree.Localhost {
		return nil
	}
	return n.runner.PortFilter()
}

// portFilterNotices reports ports that should be closed and are not. An ordinary user may run a node on loopback without that.
func (n *Node) portFilterNotices() []notice.Notice {
	if n.runner == nil || net.ParseIP(n.settings.Bind).IsLoopback() {
		return nil
	}
	return n.runner.PortFilter().Notices()
}

// listMemberAddresses returns the cluster addresses of the nodes that this node knows by itself.
func (n *Node) listMemberAddresses() (all []string) {
	n.cluster.Machine().View(func(v fsm.View) { all = v.MemberAddresses() })
	if len(all) == 0 { // a worker node has no replica
		return n.knownClusterAddrs()
	}
	return all
}

// relayNodeInfo returns the node's current addresses and keys for the relay.
func (n *Node) relayNodeInfo() relay.Node {
	s, k := &n.settings, n.tls.Keys()
	bind, _ := netip.ParseAddr(s.Bind)
	key, _ := n.keys.Own().PEM() // cannot fail: the key has been read or written as PEM before
	if len(k.Token) == 0 {
		k.Token = n.keys.startToken.Key
	}
	requestLog, _ := filepath.Abs(filepath.Join(n.dir, requestLogFile)) // without a path, requests are not logged
	return relay.Node{
		Cluster: s.ClusterID, ID: s.ID, Bind: bind.Unmap(), Gate: n.relayGatePort(bind), Reserved: []int{s.Port, s.Port + 1, s.Port + 2},
		Hold: profiles.Hold(decide.TimesOf(s.Profile)), Key: key, Certificate: k.Certificate, CA: k.CA, Token: k.Token,
		RequestLog: requestLog,
	}
}

// relayGatePort returns the port on which the relay accepts connections from other relays: the port
// that follows the node's gossip, cluster and API ports. It returns 0 if that number is too high, or if it is the gossip port of
// another node on this machine, which may be down at the moment.
func (n *Node) relayGatePort(bind netip.Addr) int {
	port := n.settings.Port + 3
	own, _ := netip.ParseAddrPort(n.self.Address)
	needed := slices.ContainsFunc(n.gossipSeeds(), func(gossip string) bool {
		other, _ := netip.ParseAddrPort(gossip)
		return int(other.Port()) == port && (bind.IsUnspecified() || other.Addr() == own.Addr())
	})
	if needed || port > tree.MaxPort {
		return 0
	}
	return port
}

// eraseRequests removes the requests of erased instances from the request log. It reads the files once for all erasures.
func (n *Node) eraseRequests(ctx context.Context, erasures []plan.Erasure) error {
	if n.ports == nil {
		return nil
	}
	erased := make(proxy.Erasure)
	for _, e := range erasures {
		for _, path := range e.Logs {
			erased[path] = max(erased[path], uint64(e.Epoch))
		}
	}
	if err := n.ports.StopLogging(ctx, erased); err != nil {
		return err
	}
	return proxy.EraseRequests(filepath.Join(n.dir, requestLogFile), erased)
}

func (n *Node) relayPart() part {
	if n.ports == nil {
		return part{name: "relay", run: func(ctx context.Context) error { <-ctx.Done(); return nil }}
	}
	return part{name: "relay", run: n.ports.Run, leave: n.ports.Leave}
}

// relayForAPI returns the relay as the API sees it, or nil if the node has no relay.
func (n *Node) relayForAPI() api.Relay {
	if n.ports == nil {
		return nil
	}
	return n.ports
}

// runIssuer gets and renews the certificates of sites whenever this node leads.
func (n *Node) runIssuer(ctx context.Context) error {
	bind, _ := netip.ParseAddr(n.settings.Bind)
	issuer.Run(ctx, issuer.Config{
		Cluster: n.cluster, Authority: issuer.ACME{}, RecentVisits: n.api.RecentVisits, OnLoopback: bind.IsLoopback(), Logger: n.log.With("part", "certificates"),
	})
	return nil
}
