package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/tree"
)

// The leader creates the keys of a cluster that has none. That is a new cluster, or one whose data version 0.1 has
// written. A node that is away at that time gets its keys like a newcomer, in a session that it opens with the join token.

// firstKeysTimeout is how long a request waits for the first keys.
const firstKeysTimeout = 5 * time.Second

var errNoKeys = fmt.Errorf("%w: the cluster is still creating its keys; try again in a moment", tree.ErrRefused)

// proposeFirstKeys proposes the first keys of the cluster, with an envelope for each connected node.
func (l *leader) proposeFirstKeys() {
	if l.keys.proposing || !l.isReadyForFirstKeys() {
		return
	}
	next, state, err := newClusterKeys(l.n.cfg.ClusterID, l.n.cfg.Keys.Token())
	if err != nil {
		l.n.log.Error("cannot make the keys of the cluster", "why", err)
		return
	}
	nodes := l.nodes()
	for i, n := range nodes {
		if c := l.contacts[n.ID]; len(n.Key) == 0 && c != nil && c.session != nil {
			known := *n // its record was written at a level that has no field for the key
			known.Key, known.Ephemeral = c.session.hello.Key, c.session.hello.Ephemeral
			nodes[i] = &known
		}
	}
	l.proposeKeys(&fsm.KeysChange{Next: next, Envelopes: makeEnvelopes(next, nodes, state, l.n.log)})
}

// isReadyForFirstKeys reports whether enough nodes are connected. Once the leader has keys, raft's transport refuses a node
// whose key is not in the state, and only a commit can add it. So the leader itself and a majority of the voters must be
// connected. The leader also waits for every other node until that node is lost, so that no voter is locked out needlessly.
func (l *leader) isReadyForFirstKeys() bool {
	isConnected := func(id string) bool {
		c := l.contacts[id]
		return c != nil && c.session != nil && c.admitted
	}
	for _, n := range l.nodes() {
		if n.State == fsm.NodeAlive && !isConnected(n.ID) {
			return false
		}
	}
	voters, connected := l.n.voters(), 0
	for _, v := range voters {
		if isConnected(string(v.ID)) {
			connected++
		}
	}
	return isConnected(l.n.cfg.Self.ID) && connected > len(voters)/2
}

// awaitFirstKeys waits until the cluster has keys. Leader only.
func (n *Node) awaitFirstKeys(ctx context.Context) error {
	if !n.Leads() {
		return n.notLeaderError()
	}
	ctx, cancel := context.WithTimeout(ctx, firstKeysTimeout)
	defer cancel()
	for n.cfg.Keys != nil && n.currentKeys().State == 0 {
		if !wait.Sleep(ctx, keysPollInterval) {
			return errNoKeys
		}
	}
	return nil
}
