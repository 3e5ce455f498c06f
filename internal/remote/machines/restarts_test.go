package machines

import (
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestUpgradeNamesRestartedChildren(t *testing.T) {
	for _, fails := range []bool{false, true} {
		withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
			var children []apitype.ChildStatus
			for _, path := range []string{"shop/db", "shop/web", "shop/job", "shop/stopped", "shop/steady"} {
				children = append(children, apitype.ChildStatus{Path: path, Status: "running", Epoch: 1})
			}
			children[2].Job = new(apitype.JobStatus)
			f.trees = []apitype.TreeStatus{{Children: children}}
			f.beforeStep("h2 install", func() {
				children[0].Epoch++
				children[1].Restarts++
				children[2].Epoch++
				children[3].Epoch, children[3].Status = 2, "stopped"
				if fails {
					f.replaceStep("h2 status", errUnreachable)
				}
			})
			if err := f.operator.Upgrade(t.Context(), f.setUpByHand(3), false); (err != nil) != fails {
				t.Errorf("the upgrade has ended with %v", err)
			}
			wantText(t, f.output.String(), "\nshop/db and shop/web restarted during the upgrade")
		})
	}
}
