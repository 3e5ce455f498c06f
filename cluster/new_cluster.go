package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wait"
	"github.com/selfware/selfware/tree"
)

// A new cluster starts in two steps. Its first entry sets the id and the level, which closes the API. Then
// the leader's own node connects, and the leader creates the keys (keys.go).

// initCluster commits the first entry of a new cluster, and does nothing in any other cluster. The leader
// must not serve before that, because an empty state has level 0 and an open API.
func (l *leader) initCluster() error {
	entry := fsm.Entry{Time: l.n.stateClock(), Wall: time.Now().UnixMilli()}
	l.n.rep.m.View(func(v fsm.View) {
		if v.ClusterID() == "" {
			entry.Commands = append(entry.Commands, fsm.Command{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: mux.FirstID(l.n.cfg.ClusterID)}})
		}
		// A cluster without nodes has no older node, so it can start at the newest level.
		if newest := l.n.cfg.maxLevel(); v.Level() == 0 && len(v.Nodes()) == 0 && newest > 0 {
			entry.Commands = append(entry.Commands, raiseLevelCommand(newest, ""))
		}
	})
	if len(entry.Commands) == 0 {
		return nil
	}
	data, err := entry.Encode()
	if err != nil {
		return err
	}
	return l.raft.Apply(data, 5*time.Second).Error()
}

// firstKeysTimeout is how long a request waits for the keys of a new cluster.
const firstKeysTimeout = 5 * time.Second

// awaitFirstKeys waits for the keys that a new cluster creates by itself in its first moments. It returns at
// once in a cluster with an open API, which has no keys until an operator calls Secure. Leader only.
func (n *Node) awaitFirstKeys(ctx context.Context) error {
	if !n.Leads() {
		return n.notLeaderError()
	}
	ctx, cancel := context.WithTimeout(ctx, firstKeysTimeout)
	defer cancel()
	for {
		var pending bool
		n.rep.m.View(func(v fsm.View) { pending = v.Keys().State == 0 && v.Access().Closed })
		if !pending || n.cfg.Keys == nil {
			return nil
		}
		if !wait.Sleep(ctx, keysPollInterval) {
			return fmt.Errorf("%w: the cluster is new and is still creating its keys; try again in a moment", tree.ErrRefused)
		}
	}
}
