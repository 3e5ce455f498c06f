package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/keys"
)

// Worker reports whether these are the settings of a worker node.
func (s Settings) Worker() bool { return keys.IsWorker(s.ID) }

// Enroll asks the API at addr to accept a worker node with this name and public key.
type Enroll func(addr, name string, public []byte) (apitype.Enrolled, error)

// JoinAsWorker is like Join, for a worker node. It calls enroll unless the data dir is already prepared.
func JoinAsWorker(dir, addr, cluster string, o Options, enroll Enroll) (Settings, error) {
	if o.Labels != nil {
		return Settings{}, errors.New("cannot use --label: a worker node gets its labels from its token; pass them to `selfware-node token --worker`")
	}
	// A worker node has no join token. It gets a random placeholder that no node accepts.
	none := mux.Token{ClusterID: cluster, Key: mux.NewKey()}
	s, fresh, err := Plan(dir, addr, none.Encode(), o)
	switch {
	case err != nil:
		return s, err
	case !fresh && s.Worker():
		return Join(dir, addr, none.Encode(), o)
	case !fresh:
		return s, fmt.Errorf("cannot join as a worker node: %s belongs to node %s, which is a full node; use another --data", dir, s.Name)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil { // fail before enroll uses up the token
		return s, fmt.Errorf("cannot create the data dir: %w", err)
	}
	own, err := keys.NewNodeKey()
	if err != nil {
		return s, err
	}
	got, err := enroll(addPortOffset(s.Seeds[0], 2), s.Name, own.Public())
	if err != nil {
		return s, err
	}
	if s, _, err = Plan(dir, addr, none.Encode(), o); err != nil { // addr may resolve only now
		return s, err
	}
	s.ID, s.Profile = keys.WorkerID(own.Public()), gossip.Profile(got.Profile)
	s.ClusterID, none.ClusterID = got.Cluster, got.Cluster
	private, err := own.PEM()
	if err != nil {
		return s, err
	}
	part, err := json.Marshal(got.Keys)
	if err != nil {
		return s, err
	}
	return s, writeDataDir(dir, s, none, keyFile{nodeKeyFile, private}, keyFile{keysFile, part})
}

// addPortOffset returns the address of another port of the node with the given gossip address.
func addPortOffset(gossipAddr string, offset int) string {
	host, port, _ := net.SplitHostPort(gossipAddr)
	p, _ := strconv.Atoi(port)
	return net.JoinHostPort(host, strconv.Itoa(p+offset))
}

// knownClusterAddrs returns the cluster addresses at which the node looks for its leader if gossip knows
// none.
func (n *Node) knownClusterAddrs() []string {
	all := n.peers.collectAddresses(func(p peer) string { return p.Cluster })
	if n.settings.Worker() {
		for _, seed := range n.settings.Seeds {
			all = append(all, addPortOffset(seed, 1))
		}
	}
	return all
}

// membership is the part of gossip.Gossip that a node uses.
type membership interface {
	Members() []gossip.Member
	Changed() <-chan struct{}
	Run(context.Context) error
	Leave(time.Duration) error
}

// noGossip is the membership of a worker node.
type noGossip struct{}

func (noGossip) Members() []gossip.Member      { return nil }
func (noGossip) Changed() <-chan struct{}      { return nil }
func (noGossip) Run(ctx context.Context) error { <-ctx.Done(); return nil }
func (noGossip) Leave(time.Duration) error     { return nil }
