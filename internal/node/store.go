package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/storage/store/host"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file connects the node to its store, which has its shipped files and volumes.

// storeDir returns the absolute path of the store of the node in dataDir.
func (s Settings) storeDir(dataDir string) string { return host.Dir(dataDir, s.Store) }

// withCheckedStore returns o with an absolute Store. It fails if Store cannot be used with the data dir.
func (o Options) withCheckedStore(dataDir string) (Options, error) {
	if o.Store == "" {
		return o, nil
	}
	o.Store = host.Absolute(o.Store)
	return o, cmp.Or(host.CheckApart(o.Store, host.Absolute(dataDir)), host.CheckNewDir(o.Store))
}

// checkStoreChange refuses another store while the present one has volumes, because their children could not start.
func checkStoreChange(from, to string) error {
	if from != to && host.HasVolumes(from) {
		return fmt.Errorf("cannot change the store to %s: %s has volumes; stop the node, move that folder to the new place, and repeat this command", to, from)
	}
	return nil
}

// newStoreHost returns the host of the node's store. The host calls the node's other parts only once the node runs.
func (n *Node) newStoreHost() *host.Host {
	return host.New(host.Config{
		Settings: host.Settings{
			// A forced recovery changes the cluster's id, but not its volumes.
			Dir: n.settings.storeDir(n.dir), ClusterID: mux.FirstID(n.settings.ClusterID), NodeID: n.settings.ID,
			AllowTmpfs: os.Getenv(host.EnvTemporary) != "",
		},
		DataDir:   host.Absolute(n.dir),
		EraseLog:  n.eraseLogs,
		SocketDir: filepath.Join(host.Absolute(n.dir), "run", "store"), Node: storeNode{n}, HasKeys: n.keys.hasClusterKeys, Log: n.log.With("part", "store"),
	})
}

// eraseLogs is the node's store.LogEraser.
func (n *Node) eraseLogs(ctx context.Context, erasures []plan.Erasure) plan.ErasureReport {
	if err := n.eraseRequests(ctx, erasures); err != nil {
		return plan.ErasureReport{Why: "cannot erase the logged requests: " + err.Error()}
	}
	return plan.ReportErasures(erasures, n.eraseOutput)
}

func (n *Node) eraseOutput(e plan.Erasure) error {
	if n.runner == nil {
		return nil // functions have no logs of their own
	}
	for _, path := range e.Logs {
		if err := n.runner.EraseLog(path, uint64(e.Epoch)); err != nil {
			return err
		}
	}
	return nil
}

// openShipping creates the coordinator, which directs the stores of all nodes while this node leads.
func (n *Node) openShipping() {
	n.storePort = n.cluster.StoreListener()
	n.shipping = leader.New(leader.Config{
		NodeID: n.self.ID, Cluster: n.cluster, Local: n.storeHost.Client(), Dial: storeNode{n}.DialStore,
		ClusterID: mux.FirstID(n.settings.ClusterID), Unseal: n.cluster.UnsealSecrets, Log: n.log.With("part", "ship"),
	})
	n.cluster.SetShipping(n.shipping)
	n.cluster.Machine().SetImageCheck(n.shipping.WhyNoImage)
	n.cluster.Machine().SetStoreChecks(n.shipping.WhyNoStore, n.shipping.IsStoreFull)
}

// storePart returns the part that serves the node's store.
func (n *Node) storePart() part {
	var services host.Services
	if n.runner != nil {
		services = n.runner
	}
	return part{name: "store", early: true, run: func(ctx context.Context) error {
		n.storeHost.Run(ctx, n.storePort, services)
		return nil
	}}
}

// storeNode implements store.Node.
type storeNode struct{ n *Node }

// DialStore implements store.Node.
func (s storeNode) DialStore(ctx context.Context, peer plan.Peer) (net.Conn, error) {
	if peer.ID == s.n.self.ID {
		return s.n.storeHost.DialLocal(ctx)
	}
	return s.n.cluster.DialStore(ctx, peer.ID, peer.Address)
}

// FoldersInUse implements store.Node.
func (s storeNode) FoldersInUse(context.Context) ([]string, error) {
	if s.n.runner == nil {
		return nil, nil
	}
	return s.n.runner.FoldersInUse()
}

// VolumesOfCommands implements store.Node.
func (s storeNode) VolumesOfCommands(context.Context) ([]string, error) {
	return s.n.commands.listVolumes(), nil
}

// Freeze implements store.Node.
func (s storeNode) Freeze(ctx context.Context, paths []string, limit time.Duration) (thaw func() bool, err error) {
	if s.n.runner == nil {
		return func() bool { return true }, nil
	}
	return s.n.runner.FreezeVolumes(ctx, paths, limit)
}

// CanStart implements store.Node.
func (s storeNode) CanStart(_ context.Context, p *tree.Program) error {
	if s.n.runner == nil {
		return errors.New("the node is embedded in a program, and runs no processes")
	}
	// The tree makes no difference to whether the program's user can reach the store.
	return agent.CheckProgram(s.n.runner, p, s.n.storeHost.FoldersOf("tree", "", p))
}
