package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/keys"
)

// TestNewClusterServesOnlyAfterItsFirstEntry: an empty state has level 0, so a leader that served from it
// would follow old rules.
func TestNewClusterServesOnlyAfterItsFirstEntry(t *testing.T) {
	inLab(t, func(l *lab) {
		l.disks["n1"] = raftstore.NewMem()
		l.disks["n1"].OnWrite(func(string) error { l.later(50 * time.Millisecond); return nil }) // a slow disk
		l.leader().Machine().View(func(v fsm.View) {
			if v.ClusterID() != "c" || v.Level() != fsm.MaxLevel || !v.Access().Closed {
				t.Errorf("it serves with the cluster id %q, level %d, and a closed API: %t", v.ClusterID(), v.Level(), v.Access().Closed)
			}
		})
		l.disks["n1"].OnWrite(nil)
	})
}

// TestRequestsWaitForTheFirstKeys of a new cluster.
func TestRequestsWaitForTheFirstKeys(t *testing.T) {
	_, public := keys.NewRecovery()
	for _, tt := range []struct {
		name    string
		request func(context.Context, *Node) error
	}{
		{"secret", func(ctx context.Context, n *Node) error {
			_, err := n.SetSecret(ctx, fsm.Command{}, "shop/db", []byte("x"))
			return err
		}},
		{"notify", func(ctx context.Context, n *Node) error {
			_, err := n.SetNotify(ctx, fsm.Command{}, fsm.Notify{}, "https://example.com/hook")
			return err
		}},
		{"recovery code", func(ctx context.Context, n *Node) error { return n.SetRecovery(ctx, public, false, "ann") }},
		{"rotate", func(ctx context.Context, n *Node) error { return n.Rotate(ctx, "ann") }},
		{"lock off", func(ctx context.Context, n *Node) error { return n.SetLock(ctx, false, "ann") }},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inLab(t, func(l *lab) {
				l.withKeys()
				n, result := l.leader(), make(chan error, 1)
				go func() { result <- tt.request(l.t.Context(), n) }()
				l.later(100 * time.Millisecond)
				l.join(n) // the keys are created when the first node connects
				if err := <-result; err != nil {
					l.t.Error(err)
				}
			})
		})
	}
}
