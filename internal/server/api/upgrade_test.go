package api_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/tree"
)

// levels is a cluster on its way to another level.
type levels struct {
	now  cluster.Upgrade
	done error
}

func (l *levels) Upgrade() (cluster.Upgrade, bool) { return l.now, true }

func (l *levels) FinishUpgrade(context.Context, string) (int, error) { return l.now.Next, l.done }

// TestWhoKeepsTheLevelDown is shown in the status of the cluster and of the node.
func TestWhoKeepsTheLevelDown(t *testing.T) {
	l := &levels{now: cluster.Upgrade{Next: 1, Blocked: []cluster.Blocker{{ID: "NODE2ID", Name: "n2", Why: "runs an older version (v0)"}}}}
	cl := newWorld(t, 2, func(c *setup) { c.Levels = l }).nodes[0].client(t)
	st, err := cl.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if up := st.Cluster.Upgrade; up == nil || up.Level != 1 || up.In != "" || len(up.Blocked) != 1 || up.Blocked[0].Node != "n2" {
		t.Errorf("the cluster's upgrade is %+v", up)
	}
	if st.Nodes[0].Upgrade != "" || st.Nodes[1].Upgrade != "runs an older version (v0)" {
		t.Errorf("n1 %q, n2 %q", st.Nodes[0].Upgrade, st.Nodes[1].Upgrade)
	}
	l.done = fmt.Errorf("%w: n2 runs an older version", tree.ErrRefused)
	var p *apitype.Problem
	if _, err := cl.FinishUpgrade(t.Context()); !errors.As(err, &p) || p.Code != apitype.CodeRefused {
		t.Errorf("finished in spite of n2: %v", err)
	}
	l.now, l.done = cluster.Upgrade{Next: 1, Ready: true, In: 42 * time.Minute}, nil
	if st, err = cl.Status(t.Context()); err != nil || st.Cluster.Upgrade.In != "42m0s" {
		t.Errorf("with nobody in the way: %+v, %v", st.Cluster.Upgrade, err)
	}
	if _, err := cl.FinishUpgrade(t.Context()); err != nil {
		t.Errorf("finished: %v", err)
	}
	l.now = cluster.Upgrade{Level: 1, Next: 1}
	if st, err = cl.Status(t.Context()); err != nil || st.Cluster.Upgrade != nil {
		t.Errorf("after it: %+v, %v", st.Cluster.Upgrade, err)
	}
}
