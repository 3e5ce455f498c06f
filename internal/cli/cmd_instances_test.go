package cli

import (
	"maps"
	"slices"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestDrainDoesNotWaitForBrokenNames(t *testing.T) {
	children := []apitype.ChildStatus{
		{Path: "saas/p/well", Named: true, Status: "running", PID: 1},
		{Path: "saas/p/unready", Named: true, Status: "running", PID: 2, NotReady: "status 503"},
		{Path: "saas/p/crashed", Named: true, Status: "running", PID: 3},
		{Path: "saas/p/down", Named: true, Status: "backoff"},
		{Path: "saas/web", Status: "backoff"},
	}
	children[2].Budget.Used = 1
	m := movingChildren{before: make(map[string]apitype.ChildStatus)}
	for _, ch := range children {
		m.before[ch.Path] = ch
	}
	m.dropBrokenNames([]apitype.TreeStatus{{Children: children}})
	if got := slices.Sorted(maps.Keys(m.before)); !slices.Equal(got, []string{"saas/p/well", "saas/web"}) {
		t.Errorf("the drain waits for %q", got)
	}
}
