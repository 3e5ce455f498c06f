package show

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// treeWithStandIn has an instance on the suspect node n2, and its stand-in.
func treeWithStandIn() apitype.TreeStatus {
	return apitype.TreeStatus{Name: "shop", Status: "running", Children: []apitype.ChildStatus{
		{Path: "shop/web/1", Status: "running", Node: "n2", PID: 7, Epoch: 1, Unreachable: true},
		{Path: "shop/web/2", Status: "running", Node: "n1", PID: 8, Epoch: 2, Extra: true, StandIn: true},
	}}
}

func TestStatusOfASuspectNode(t *testing.T) {
	st := apitype.Status{
		Nodes: []apitype.NodeStatus{{Name: "n1", Status: "alive", Leader: true}, {Name: "n2", Status: "suspect"}},
		Trees: []apitype.TreeStatus{treeWithStandIn()},
	}
	shop := &st.Trees[0]
	shop.Rollout = &apitype.Rollout{Status: "updating", Total: 1, SuspectNodes: []string{"n2"}}
	shop.Children[0].Planned, shop.Children[0].WaitsFor = "drain", "the node of shop/web/1 is unreachable"
	Doubt(st.Nodes, st.Trees)
	var out strings.Builder
	Status(&out, st, Style{})
	for _, want := range []string{
		"degraded  0 of 1 child running",
		"updating (0 of 1 done); it waits until the suspect node n2 answers or is lost\n",
		"it was running when last seen, but its node n2 is suspect; its restart or move waits: the node of shop/web/1 is unreachable\n",
		" stand-in\n",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in\n%s", want, &out)
		}
	}
}

func TestApplyDoesNotRestOnASuspectNode(t *testing.T) {
	const pause = 15 * time.Second
	for name, test := range map[string]struct {
		change  func(*apitype.ChildStatus)
		timeout time.Duration
		took    time.Duration
		err     string
	}{
		"the node returns":   {change: func(*apitype.ChildStatus) {}, timeout: time.Minute, took: pause + 5*time.Second},
		"the time is over":   {change: func(*apitype.ChildStatus) {}, timeout: 10 * time.Second, took: 10 * time.Second, err: "shop/web/1 was running when last seen, but its node n2 does not answer"},
		"a named instance":   {change: func(ch *apitype.ChildStatus) { ch.Named = true }, timeout: time.Minute, took: pause + 5*time.Second},
		"the node is paused": {change: func(ch *apitype.ChildStatus) { ch.Paused = &apitype.Paused{Node: "n2"} }, timeout: time.Minute, took: 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), test.timeout)
				defer cancel()
				began := time.Now()
				err := waitFor(t.Output(), func(context.Context) (apitype.TreeStatus, error) {
					shop := treeWithStandIn()
					test.change(&shop.Children[0])
					if time.Since(began) >= pause {
						shop.Children = shop.Children[:1]
						shop.Children[0].Unreachable = false
					}
					return shop, nil
				}).Settle(ctx, "shop")
				if took := time.Since(began).Round(time.Second); took != test.took || (err != nil) != (test.err != "") || err != nil && !strings.Contains(err.Error(), test.err) {
					t.Errorf("got %v after %v; want the error %q after %v", err, took, test.err, test.took)
				}
			})
		})
	}
}
