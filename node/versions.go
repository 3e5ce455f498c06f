package node

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/internal/operator/peerversion"
)

// This version must not run beside one that is older than the previous release. So until a recent leader has accepted it, a
// node asks the other nodes for their versions before it starts, and asks the leader that accepts it. A leader asks once
// more before it raises the level of old data (package cluster).

// versionsCheckedFile records that a recent leader has accepted the node. From then on, an old node can no longer take part
// in the cluster, so it must not keep this node from starting.
const versionsCheckedFile = "versions-checked"

func (n *Node) hasCheckedVersions() bool {
	_, err := os.Stat(filepath.Join(n.dir, versionsCheckedFile))
	return err == nil
}

func (n *Node) checkVersions(ctx context.Context, apiAddrs []string) error {
	return peerversion.Check(ctx, n.bindDialer(), apiAddrs)
}

// checkVersionsOfPeers returns an error if a running peer is too old. It writes nothing to the data dir.
func (n *Node) checkVersionsOfPeers() error {
	if n.hasCheckedVersions() || n.followsAnotherAgent() { // the lease of adopted children leaves no time to wait
		return nil
	}
	addrs := peerversion.APIAddrs(n.peers.collectAddresses(func(p peer) string { return p.Cluster }))
	for _, seed := range n.settings.Seeds {
		addrs = append(addrs, addPortOffset(seed, 2))
	}
	if err := n.checkVersions(context.Background(), addrs); err != nil {
		return fmt.Errorf("cannot start node %s: %w", n.settings.Name, err)
	}
	return nil
}

// followsAnotherAgent reports whether an agent has already run under this keeper.
func (n *Node) followsAnotherAgent() bool {
	return n.keeper != nil && n.keeper.HasStored(clusterPortName)
}

// checkVersionOfLeader is a part of the node. It fails if the leader that accepts the node is too old, which happens if that
// leader has started later than this node.
func (n *Node) checkVersionOfLeader(ctx context.Context) error {
	select {
	case <-n.acceptance:
	case <-ctx.Done():
		return nil
	}
	if _, addr := n.cluster.Leader(); addr != "" && !n.hasCheckedVersions() {
		if err := n.checkVersions(ctx, peerversion.APIAddrs([]string{addr})); err != nil || ctx.Err() != nil {
			return err
		}
		if err := writeFileAtomic(filepath.Join(n.dir, versionsCheckedFile), nil, 0o600); err != nil {
			n.log.Warn("the next start checks the versions of the other nodes again", "why", err)
		}
	}
	<-ctx.Done()
	return nil
}
