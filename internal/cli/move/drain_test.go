package move

import (
	"context"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/remote/machines"
)

// halfDrainedCluster answers like a cluster in which a/web has moved from n1 to n2, and a/db cannot move.
type halfDrainedCluster struct{}

func (halfDrainedCluster) Status(context.Context) (apitype.Status, error) {
	return apitype.Status{Cluster: apitype.ClusterStatus{Level: 2}, Nodes: []apitype.NodeStatus{{Name: "n1", Children: 1}}, Trees: []apitype.TreeStatus{{Children: []apitype.ChildStatus{
		{Path: "a/db", Status: "running", Node: "n1", Epoch: 1, PID: 1},
		{Path: "a/web", Status: "running", Node: "n2", Epoch: 2, PID: 3},
	}}}}, nil
}

func (halfDrainedCluster) Leaving(context.Context, string) ([]apitype.Leaving, error) {
	return []apitype.Leaving{{Path: "a/db", Nowhere: "it is pinned", Stays: true}}, nil
}

func TestDrainNamesTheChildrenThatStay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var out strings.Builder
		before := map[string]apitype.ChildStatus{"a/db": {Node: "n1", Epoch: 1, PID: 1}, "a/web": {Node: "n1", Epoch: 1, PID: 2}}
		d := drainFollower{cl: halfDrainedCluster{}, out: &out, node: "n1", children: movingChildren{before: before}}
		err := d.follow(ctx)
		if err == nil || !strings.Contains(err.Error(), "a/db: it is pinned") || !strings.Contains(err.Error(), "drain n1 --force") {
			t.Errorf("got %v", err)
		}
		if ctx.Err() != nil || out.String() != "a/web runs on n2\n" {
			t.Errorf("it printed %q, and its context has %v", out.String(), ctx.Err())
		}
	})
}

// crashingCluster is like halfDrainedCluster, but a/web keeps crashing on n2.
type crashingCluster struct{ halfDrainedCluster }

func (c crashingCluster) Status(ctx context.Context) (apitype.Status, error) {
	st, err := c.halfDrainedCluster.Status(ctx)
	st.Trees[0].Children[1].Status = "backoff"
	return st, err
}

func TestRebootUnderstandsTheErrorsOfDrain(t *testing.T) {
	for want, cl := range map[bool]drainClient{true: halfDrainedCluster{}, false: crashingCluster{}} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			children := movingChildren{before: map[string]apitype.ChildStatus{"a/web": {Node: "n1", Epoch: 1, PID: 2}}}
			d := drainFollower{cl: cl, out: io.Discard, node: "n1", children: children}
			if err := d.follow(ctx); err == nil || machines.OnlyChildrenStay("n1", exit.ErrorText(err)) != want {
				t.Errorf("OnlyChildrenStay must be %v for: %v", want, err)
			}
		})
	}
}

func TestDrainAdvisesByTheReasonWhyAChildStays(t *testing.T) {
	for _, pinned := range []bool{true, false} {
		text := stayingError("n1", []apitype.Leaving{{Path: "a/db", Stays: true, Pinned: pinned}}).Error()
		if strings.Contains(text, "move a/db --to") != pinned || strings.Contains(text, "make room") == pinned {
			t.Errorf("pinned is %v: %s", pinned, text)
		}
	}
}

// pausingCluster answers like a cluster in which the node n2 is suspect until some time. Until then, the child on the drained
// node n1 fits nowhere else. Afterwards a regular child has moved to n2, and a stand-in is gone.
type pausingCluster struct {
	until time.Time
	child apitype.ChildStatus
}

func (c pausingCluster) Status(context.Context) (apitype.Status, error) {
	nodes, children := []apitype.NodeStatus{{Name: "n1"}, {Name: "n2"}}, []apitype.ChildStatus{c.child}
	switch {
	case time.Now().Before(c.until):
		nodes[0].Children, nodes[1].Status = 1, "suspect"
	case c.child.StandIn:
		children = nil
	default:
		children[0].Node, children[0].Epoch = "n2", 2
	}
	return apitype.Status{Nodes: nodes, Trees: []apitype.TreeStatus{{Children: children}}}, nil
}

func (c pausingCluster) Leaving(context.Context, string) ([]apitype.Leaving, error) {
	return []apitype.Leaving{{Path: c.child.Path, Nowhere: "n2: is suspect", Stays: true}}, nil
}

func TestDrainWaitsForASuspectNode(t *testing.T) {
	for name, test := range map[string]struct {
		isStandIn bool
		timeout   time.Duration
		want      string
	}{
		"it returns":       {false, time.Minute, "a/web fits on no node that answers; it waits until the suspect node n2 answers or is lost\na/web runs on n2\nn1 is drained"},
		"the time is over": {false, 5 * time.Second, "cannot move and keep running there:\na/web: n2: is suspect"},
		"a stand-in goes":  {true, time.Minute, "1 left: a/web (running)\nn1 is drained"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), test.timeout)
				defer cancel()
				child := apitype.ChildStatus{Path: "a/web", Status: "running", Node: "n1", Epoch: 1, PID: 1, Extra: test.isStandIn, StandIn: test.isStandIn}
				children := selectRunningWorkers([]apitype.TreeStatus{{Children: []apitype.ChildStatus{child}}}, func(apitype.ChildStatus) bool { return true })
				var out strings.Builder
				d := drainFollower{cl: pausingCluster{time.Now().Add(15 * time.Second), child}, out: &out, node: "n1", children: children}
				if err := d.follow(ctx); err != nil {
					out.WriteString(err.Error())
				}
				if !strings.Contains(out.String(), test.want) {
					t.Errorf("%q is missing in\n%s", test.want, &out)
				}
			})
		})
	}
}
