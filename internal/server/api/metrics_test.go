package api_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/tree"
)

// scrape returns a page that must have these texts.
func (m *member) scrape(path string, texts ...string) string {
	t := m.w.t
	t.Helper()
	res := get(t, http.MethodGet, m.web.URL+path, "", func(r *http.Request) { r.Header.Set("Accept", "application/openmetrics-text, application/json") })
	defer res.Body.Close()
	page := string(must(io.ReadAll(res.Body))(t))
	for _, want := range texts {
		if !strings.Contains(page, want) {
			t.Errorf("%s has no %q:\n%.3000s", path, want, page)
		}
	}
	return page
}

// crashPendingChildren places all children that wait for a node, and lets them crash. It returns the index of the crashes.
func (w *world) crashPendingChildren() uint64 {
	assign, crash := fsm.Command{Type: fsm.TypeAssign}, fsm.Command{Type: fsm.TypeEvents}
	w.nodes[0].machine.View(func(v fsm.View) {
		for _, r := range v.Pending(fsm.MaxLives) {
			assign.Assign = append(assign.Assign, tree.Assign{Path: r.Path, Epoch: r.Epoch, Node: w.nodes[0].self.ID})
			crash.Events = append(crash.Events, tree.ChildEvent{Path: r.Path, Epoch: r.Epoch, Type: tree.EventCrashed})
		}
	})
	w.must(assign)
	return w.must(crash).Index
}

func TestSeriesOfANamedPoolDoNotGrowWithItsNames(t *testing.T) {
	w := newWorld(t, 1)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWithTenants(2000, "max_restarts: 1"))})
	w.nodes[0].scrape("/metrics/cluster", `pool_names{tree="shop",path="shop/tenants"} 0`)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, "{name: wiki, children: [{id: db, run: x, max_restarts: 4}]}")})
	change := &fsm.Names{Path: "shop/tenants"}
	for i := range 1000 {
		change.Add = append(change.Add, fmt.Sprint("n", i))
	}
	w.must(fsm.Command{Type: fsm.TypeNames, Names: change})
	w.crashPendingChildren()
	const pool = `{tree="shop",path="shop/tenants"} `
	page := w.nodes[0].scrape("/metrics/cluster", "pool_names"+pool+"1000\n", "pool_max_names"+pool+"2000\n", "budget_used_ratio"+pool+"1\n",
		`budget_used_ratio{tree="wiki",path="wiki/db"} 0.25`)
	if n := strings.Count(page, "shop/tenants/"); n > 0 {
		t.Errorf("%d series have the path of an instance", n)
	}
}

func TestScrapeOfTenThousandChildren(t *testing.T) {
	need.NotShort(t)
	w := newWorld(t, 1)
	var ids []string
	for i := range 100 {
		ids = append(ids, fmt.Sprint("worker-", i))
	}
	for i := range 100 {
		s := statetest.Shop(ids...)
		s.Name, s.RestartPolicy.MaxRestarts = fmt.Sprint("service-", i), 101-i
		w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: s})
	}
	index := w.crashPendingChildren()
	w.lead(nil)
	page := w.nodes[0].scrape("/metrics/cluster", "quorum_margin -1\n", `{tree="service-7",state="waiting"} 100`, `path="service-99/worker-0"} 0.5`,
		fmt.Sprintf(`restarts_total{tree="service-7",cause="crash"} 100 # {index="%d"}`, index), `moves_total{tree="service-7",cause="node"} 0`+"\n")
	budgets := strings.Count(page, "budget_used_ratio{")
	if t.Logf("%d bytes, %d budgets", len(page), budgets); len(page) > 1e6 || budgets != 1000 {
		t.Error("want at most 1 MB, and 1,000 budgets")
	}
}

func TestSeriesOfChildrenAreBounded(t *testing.T) {
	var sample nodereport.Sample
	for i := range 2003 {
		sample.Children = append(sample.Children, nodereport.ChildUsage{Path: fmt.Sprint("shop/", i), Memory: 10, MemoryLimit: 20, CPU: 0.5})
	}
	sample.Children = append(sample.Children, nodereport.ChildUsage{Path: "wiki/db", Memory: 7, MemoryLimit: 20})
	w := newWorld(t, 2, func(c *setup) { c.Usage = func() *nodereport.Sample { return &sample } })
	page := w.nodes[0].scrape("/metrics?node=n2", "\nselfware_leads 0\n", "children_unmeasured 4\n", `memory_bytes{tree="shop",path=""} 40`, `cpu_cores{tree="shop"} 2`,
		`memory_bytes{tree="wiki",path="wiki/db"} 7`)
	if n := strings.Count(page, "memory_limit_bytes{"); n != 2000 {
		t.Errorf("%d series", n)
	}
	w.nodes[0].scrape("/metrics?node=n9", apitype.CodeNotFound)
}

func TestScrapeOfANodeWithoutAVote(t *testing.T) {
	w := newWorld(t, 2, func(c *setup) {
		c.Peers = func() []api.RaftServer { return []api.RaftServer{{ID: "NODE1ID", Voter: true}} }
	})
	w.nodes[1].scrape("/v1/scrape", `"instance":"(cluster)"`, `"instance":"n2"`)
	if page := w.nodes[1].scrape("/metrics/cluster", `nodes{status="alive"} 2`); w.nodes[0].dials.Load() == 0 {
		t.Errorf("the leader was not asked:\n%s", page)
	}
	w.lead(nil)
	w.nodes[1].scrape("/metrics/cluster", "ask a node that votes")
}

func TestUsageComesFromTheNodeOfAChild(t *testing.T) {
	var readings atomic.Int32
	w := newWorld(t, 3, func(c *setup) {
		c.Usage = func() *nodereport.Sample {
			readings.Add(1)
			return &nodereport.Sample{Children: []nodereport.ChildUsage{{Path: "shop/a", Memory: 7}, {Path: "shop/ab", Memory: 9, MemoryLimit: 10}, {Path: "shop/c"}}}
		}
	})
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: statetest.Shop("a", "ab", "c")})
	w.start("shop/a", w.nodes[1], 1)
	w.start("shop/ab", w.nodes[1], 2)
	w.start("shop/c", w.nodes[2], 3)
	w.nodes[2].set(func() { w.nodes[2].down = true })
	cl := w.nodes[0].client(t)
	for range 20 {
		if got := must(cl.Usage(t.Context(), "shop/a"))(t); len(got) != 1 || got[0].Node != "n2" || len(got[0].Children) != 1 {
			t.Fatalf("%+v", got)
		}
	}
	if got := must(cl.Usage(t.Context(), "shop"))(t); len(got) != 2 || len(got[0].Children) != 2 || got[1].Error == "" || readings.Load() > 10 {
		t.Errorf("%d readings: %+v", readings.Load(), got)
	}
	if page := w.nodes[0].scrape("/v1/usage", `"shop/ab"`); strings.Contains(page, `"shop/a"`) {
		t.Error(page)
	}
	w.nodes[0].scrape("/v1/usage?path=shop/x", apitype.CodeNotFound)
}

func TestScrapeOfAJob(t *testing.T) {
	w := newWorld(t, 1)
	s := statetest.Shop("backup")
	s.Children[0].Job = &tree.Job{Schedule: "manual", Overlap: tree.OverlapSkip, Missed: tree.MissedRunOnce, Keep: 1}
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: s})
	w.must(fsm.Command{Type: fsm.TypeRunJob, Run: &tree.RunJob{Path: "shop/backup"}})
	w.must(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "stop", Path: "shop/backup"}})
	const job = `{tree="shop",path="shop/backup"`
	page := w.nodes[0].scrape("/metrics/cluster", "job_last_success_timestamp_seconds"+job+"} 0\n", "job_running_seconds"+job+"} 0\n",
		"job_runs_total"+job+`,result="cancelled"} 1`, "job_runs_total"+job+`,result="succeeded"} 0`)
	if strings.Contains(page, "job_next_due_timestamp_seconds"+job) {
		t.Error("a stopped job has a due time")
	}
}
