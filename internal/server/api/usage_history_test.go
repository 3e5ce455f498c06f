package api_test

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/tree"
)

func TestUsageHistoryFollowsAChildThatMoves(t *testing.T) {
	w := newWorld(t, 3)
	for i, m := range w.nodes {
		m.server.RecordUsage(&nodereport.Sample{
			At: time.Now(), Machine: nodereport.MachineUsage{Memory: int64(901 + i)}, Children: []nodereport.ChildUsage{{Path: "shop/a", CPU: float64(71 + i)}},
		})
	}
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: statetest.Shop("a")})
	w.start("shop/a", w.nodes[1], 1)
	exit := tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: 1, Path: "shop/a", Epoch: w.epoch("shop/a")}
	w.must(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "move", Path: "shop/a", To: "n3"}})
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{exit}})
	w.start("shop/a", w.nodes[2], 2)
	asked := w.nodes[0]
	if body := asked.scrape("/v1/usage/history?path=shop/a", `"cpu":72`, `"cpu":73`); strings.Contains(body, `"cpu":71`) {
		t.Errorf("a node on which the child never ran was asked: %s", body)
	}
	asked.scrape("/v1/usage/history?node=n2", `"memory":902`)
	asked.scrape("/ui/c/shop/a", "peak 73")
	asked.scrape("/v1/usage/history", "give either path")
	asked.scrape("/v1/usage/history?path=shop", "is a supervisor")
	asked.scrape("/v1/usage/history?node=n9", apitype.CodeNotFound)
	w.nodes[2].stop()
	asked.scrape("/v1/usage/history?path=shop/a", `"cpu":72`, `"node":"n3","error":"cannot ask it`)
}

func TestUsageHistoryOfAnotherTreeIsForbidden(t *testing.T) {
	_, ask := twoTrees(t, access.Grant{Role: access.View})
	for path, want := range map[string]int{"shop/store": 200, "secret/store": 403} {
		if code, body := ask("GET", "/v1/usage/history?path="+path, ""); code != want {
			t.Errorf("%s: %d %s", path, code, body)
		}
	}
}
