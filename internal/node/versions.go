package node

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/remote/peerversion"
)

// This version must not run beside one that is older than the previous release. So until a recent leader has accepted it, a
// node asks the other nodes for their versions: before it starts, and then again and again, because they may start later.
// If one is too old, this node stops, and leaves the cluster to the others. A leader also asks before it raises the level of
// old data (package cluster).

// versionPollInterval is shorter than an election, so that a node usually stops before it gets children.
const versionPollInterval = 250 * time.Millisecond

// versionsCheckedFile records that a recent leader has accepted the node. From then on, an old node can no longer take part
// in the cluster, so it must not keep this node from starting. The file holds the oldest level that the check allowed,
// because each release has to check again. Version 0.9 left it empty.
const versionsCheckedFile = "versions-checked"

func (n *Node) hasCheckedVersions() bool {
	text, _ := os.ReadFile(filepath.Join(n.dir, versionsCheckedFile))
	level, err := strconv.Atoi(string(text))
	return err == nil && level >= release.PreviousLevel
}

func (n *Node) checkVersions(ctx context.Context, apiAddrs []string) error {
	return peerversion.Check(ctx, n.bindDialer(), apiAddrs)
}

// checkVersionsBeforeStart returns an error if a running peer is too old. It writes nothing to the data dir.
func (n *Node) checkVersionsBeforeStart() error {
	if n.hasCheckedVersions() || n.followsAgent { // the lease of adopted children leaves no time to wait
		return nil
	}
	if err := n.checkVersions(context.Background(), n.peerAPIAddrs()); err != nil {
		return fmt.Errorf("cannot start node %s: %w", n.settings.Name, err)
	}
	return nil
}

func (n *Node) peerAPIAddrs() []string {
	addrs := peerversion.APIAddrs(n.peers.collectAddresses(func(p peer) string { return p.Cluster }))
	for _, seed := range n.settings.Seeds {
		addrs = append(addrs, addPortOffset(seed, 2))
	}
	return addrs
}

// watchVersions is a part of the node. It fails if a node that is too old has started after this node.
func (n *Node) watchVersions(ctx context.Context) error {
	for isDone := n.hasCheckedVersions(); !isDone && ctx.Err() == nil; wait.Sleep(ctx, versionPollInterval) {
		var addrs []string
		_, leader := n.cluster.Leader()
		isDone = n.accepted.Load() && leader != ""
		switch {
		case n.followsAgent: // CheckTakeover or an earlier agent has checked, and the node may have children
		case isDone: // a recent leader refuses old nodes itself
			addrs = peerversion.APIAddrs([]string{leader})
		default:
			addrs = n.peerAPIAddrs()
		}
		if err := n.checkVersions(ctx, addrs); err != nil {
			return err
		}
		if isDone && ctx.Err() == nil {
			n.recordCheckedVersions()
		}
	}
	<-ctx.Done()
	return nil
}

func (n *Node) recordCheckedVersions() {
	if err := writeFileAtomic(filepath.Join(n.dir, versionsCheckedFile), []byte(strconv.Itoa(release.PreviousLevel)), 0o600); err != nil {
		n.log.Warn("the next start checks the versions of the other nodes again", "why", err)
	}
}
