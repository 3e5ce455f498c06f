package show

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/tree"
)

// treeWithCustomers has shop/a and a pool of healthy named instances, all started by the change with the index 10.
func treeWithCustomers(count int) apitype.TreeStatus {
	shop := statusOf("running", "running", "", 10<<16)
	for i := range count {
		shop.Children = append(shop.Children, apitype.ChildStatus{Path: fmt.Sprint("shop/p/c", i), Named: true, Status: "running", Epoch: 10 << 16})
	}
	return shop
}

// settleAndTell returns all that a command prints for a wait in a script, including its error.
func settleAndTell(t *testing.T, timeout time.Duration, adjust func(*Wait), look func() apitype.TreeStatus) string {
	var out strings.Builder
	w := waitFor(&out, func(context.Context) (apitype.TreeStatus, error) { return look(), nil })
	w.Index = 10
	adjust(w)
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	var log strings.Builder // the progress is written by another goroutine
	if err := w.Settle((&progress.Display{W: &log}).In(ctx), "shop"); err != nil {
		fmt.Fprintln(&out, err)
	}
	return log.String() + out.String()
}

func TestEachVerdictCountsEveryInstance(t *testing.T) {
	const want = "instances serve; shop/p/c0 is down; shop/p/c1 is stopped; shop/p/c2 and shop/p/c3 keep the code of revision 2\n"
	for name, c := range map[string]struct {
		rollout *apitype.Rollout
		adjust  func(*Wait, *apitype.TreeStatus)
		begins  string
	}{
		"success":               {begins: "tree shop is running (after 5.1s): "},
		"canary":                {rollout: &apitype.Rollout{Status: "halted", Canary: true, Paused: true, Total: 1}, begins: "with 1 instance left; "},
		"rollback":              {rollout: &apitype.Rollout{Status: "reverted"}, begins: "result: the update was rolled back; "},
		"halt":                  {rollout: &apitype.Rollout{Status: "halted", Total: 2}, begins: "result: the update is halted, with 0 of 2 children updated; "},
		"timeout":               {rollout: &apitype.Rollout{Status: "updating"}, begins: "result: the change stays applied, and the cluster keeps trying; "},
		"a supervisor gives up": {begins: "the change stays applied; ", adjust: func(_ *Wait, shop *apitype.TreeStatus) { shop.Children[0].Status = "failed" }},
		"a port does not work": {begins: "no port\nresult: tree shop is running; ", adjust: func(w *Wait, _ *apitype.TreeStatus) {
			w.Confirm = func() error { return errors.New("no port") }
		}},
		"a migration still runs": {begins: "the rest of shop is up; ", adjust: func(w *Wait, _ *apitype.TreeStatus) { w.Migrations = []string{"shop/a"} }},
	} {
		synctest.Test(t, func(t *testing.T) {
			shop := treeWithCustomers(5)
			customers := shop.Children[2:]
			shop.Rollout, customers[0].Status, customers[1].Status = c.rollout, "backoff", "stopped"
			customers[2].KeptRevision, customers[3].KeptRevision = 2, 2
			shop.Children = append(shop.Children,
				apitype.ChildStatus{Path: "shop/web/2", Status: "running", Extra: true}, apitype.ChildStatus{Path: "shop/migrate", Status: "finished"},
				apitype.ChildStatus{Path: "shop/report", Status: "scheduled", Job: &apitype.JobStatus{}})
			adjust := func(w *Wait) {
				if c.adjust != nil {
					c.adjust(w, &shop)
				}
			}
			if text := settleAndTell(t, time.Minute, adjust, func() apitype.TreeStatus { return shop }); !strings.Contains(text, c.begins+"4 of 6 "+want) {
				t.Errorf("%s: the output is\n%s", name, text)
			}
		})
	}
}

func TestVerdictDoesNotCountANamedInstanceBetweenTwoCrashes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		shop := treeWithCustomers(2)
		shop.Rollout = &apitype.Rollout{Status: "reverted"}
		crash := apitype.Event{Index: 12, At: time.Now(), Path: "shop/p/c0", Decision: &tree.Decision{Verdict: tree.VerdictRestart, Cause: tree.Cause{Kind: tree.CauseCrash}}}
		adjust := func(w *Wait) {
			w.Events = func(context.Context) ([]apitype.Event, error) { return []apitype.Event{crash}, nil }
		}
		text := settleAndTell(t, time.Minute, adjust, func() apitype.TreeStatus { return shop })
		if !strings.Contains(text, "result: the update was rolled back; 2 of 3 instances serve; shop/p/c0 has just crashed\n") {
			t.Errorf("the output is\n%s", text)
		}
	})
}

func TestVerdictNamesTheFirstOfManyInstances(t *testing.T) {
	shop := treeWithCustomers(300)
	for i := range shop.Children[2:] {
		shop.Children[2+i].Status = "failed"
	}
	text := (&settlingTree{tree: shop}).describeInstances()
	if !strings.HasPrefix(text, "1 of 301 instances serve; shop/p/c0, ") || !strings.HasSuffix(text, ", shop/p/c19 and 280 more are down") {
		t.Errorf("the verdict is %q", text)
	}
}

func TestDeployToManyInstancesPrintsFewLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		text := settleAndTell(t, time.Hour, func(*Wait) {}, func() apitype.TreeStatus {
			shop := treeWithCustomers(19)
			if done := int(time.Since(began).Seconds()); done < 100 {
				shop.Rollout = &apitype.Rollout{Status: "updating", Done: done / 5, Total: 20, SecondsLeft: 100 - done}
			}
			return shop
		})
		const want = `1s of 1h0m0s at most: waiting for the update of shop (0 of 20 done)
1m1s of 1h0m0s at most: waiting for the update of shop (12 of 20 done)
  the deploy of shop will take about 105s, if its programs start quickly
tree shop is running (after 1m45.15s): 20 of 20 instances serve
`
		if text != want {
			t.Errorf("the output is\n%s", text)
		}
	})
}

func TestDeployThatStartsNothingHasNoEstimate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		text := settleAndTell(t, time.Minute, func(*Wait) {}, func() apitype.TreeStatus { return statusOf("running", "running", "", 9<<16) })
		if text != "tree shop is running (after 0s): 1 of 1 instance serves\n" {
			t.Errorf("the output is\n%s", text)
		}
	})
}

func TestRollbackIsReportedWhileACustomerWaitsForItsNode(t *testing.T) {
	shop := treeWithCustomers(3)
	shop.Rollout = &apitype.Rollout{Status: "reverted", Why: "shop/p/c2 was not up within 20s"}
	shop.Children[len(shop.Children)-1].Status = "pending"
	synctest.Test(t, func(t *testing.T) {
		wantMatches(t, settleAndTell(t, time.Minute, func(w *Wait) { w.Stable = 0 }, func() apitype.TreeStatus { return shop }), "was rolled back")
	})
}
