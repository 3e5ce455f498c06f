package control

import (
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

// TestOrdinaryTreesNeedNoDryRun keeps a command with many paths from copying the state of the cluster for each of them.
func TestOrdinaryTreesNeedNoDryRun(t *testing.T) {
	whole := apitype.ChildStatus{Path: "shop", Supervisor: true}
	for _, status := range []string{"running", "stopped", "failed"} {
		worker := apitype.ChildStatus{Path: "shop/web", Status: tree.Phase(status)}
		shop := apitype.TreeStatus{Name: "shop", Status: tree.TreeStatus(status), Compose: true, Children: []apitype.ChildStatus{worker}}
		if mayBeRefused(shop, whole) {
			t.Errorf("a tree that is %s gets a dry run", status)
		}
		shop.Status, shop.Compose = "degraded", false
		if mayBeRefused(shop, worker) {
			t.Errorf("a worker that is %s gets a dry run", status)
		}
	}
}
