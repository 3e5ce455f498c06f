package exchange

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

func TestMirrorsGrowOnlyIfBothNodesHaveRoomForAll(t *testing.T) {
	const gib = 1 << 30
	for name, c := range map[string]struct {
		otherSize             string
		homeFree, standbyFree int64
		wantFull              string
	}{
		"room for both":                    {"3GiB", 4, 4, ""},
		"the home has room for one":        {"3GiB", 3, 4, "n1"},
		"the standby has no room":          {"1GiB", 4, 1, "n2"},
		"the other size is out of reach":   {"900GiB", 2, 2, ""},
		"the other mirror does not change": {"1GiB", 2, 2, ""},
	} {
		l := newTestLeader(t)
		l.propose("n1", record.Add)
		const children = "{id: db, run: x, volumes: [data], mirror: %s}, {id: other, run: x, volumes: [more], mirror: %s}"
		l.applyChildren(t, fmt.Sprintf(children, "1GiB", "1GiB"))
		otherID := l.addMirror("shop/more")
		l.applyChildren(t, fmt.Sprintf(children, "3GiB", c.otherSize))
		l.M.View(func(v fsm.View) {
			volume, _ := v.Volume("shop/data")
			if size, _ := l.planGrowth(v, volume); size != 0 {
				t.Errorf("%s: the mirror grows without reports", name)
			}
		})
		planOf := func(node string, free int64) steps.Plan {
			reports := []steps.Report{{ID: l.volume().Mirror.ID, Allocated: gib, Free: free * gib}, {ID: otherID, Allocated: gib, Free: free * gib}}
			plan, _ := l.answerRequest(t.Context(), node, steps.Request{Reports: reports})
			return plan
		}
		planOf("n2", c.standbyFree)
		if got := planOf("n1", c.homeFree).Tasks[0]; got.GrowTo != 3*gib || got.FullNode != c.wantFull {
			t.Errorf("%s: got the size %d and the full node %q, want 3 GiB and %q", name, got.GrowTo, got.FullNode, c.wantFull)
		}
	}
}
