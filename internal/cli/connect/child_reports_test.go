package connect

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

// TestHear: in large clusters no node is asked. Otherwise those with children are, and a node
// that does not answer is left out.
func TestHear(t *testing.T) {
	var asked atomic.Int32
	srv := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		if r.URL.Path != "/v1/says" || r.URL.Query().Get("node") == "N2" {
			http.NotFound(w, r)
			return
		}
		_ = json.NewEncoder(w).Encode([]apitype.Says{{Path: "shop/a", Node: "n1", Status: "at work"}, {Path: "shop/b", Node: "n1", Status: "it has left"}})
	})
	defer srv.Close()
	cl, err := client.New(client.Config{API: srv.Listener.Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	nodes := []apitype.NodeStatus{
		{ID: "N1", Status: "alive", Children: 2}, {ID: "N2", Status: "alive", Children: 1},
		{ID: "N3", Status: "lost", Children: 1}, {ID: "N4", Status: "alive"},
	}
	trees := []apitype.TreeStatus{{Children: []apitype.ChildStatus{{Path: "shop/a", Node: "n1"}, {Path: "shop/b", Node: "n2"}, {Path: "shop/c"}}}}
	FetchChildReports(t.Context(), cl, nodes, trees)
	all := trees[0].Children
	if all[0].Says == nil || all[0].Says.Status != "at work" || all[1].Says != nil || all[2].Says != nil || asked.Load() != 2 {
		t.Errorf("%d nodes asked: %+v", asked.Load(), all)
	}
	for i := range maxReportNodes {
		nodes = append(nodes, apitype.NodeStatus{ID: fmt.Sprint("M", i), Status: "alive", Children: 1})
	}
	if FetchChildReports(t.Context(), cl, nodes, trees); asked.Load() != 2 {
		t.Errorf("%d asked of %d nodes", asked.Load(), len(nodes))
	}
	one := apitype.ChildStatus{Path: "shop/a", Node: "n1"}
	if FetchChildReport(t.Context(), cl, &one); one.Says == nil || one.Says.Status != "at work" {
		t.Errorf("of one: %+v", one)
	}
	sup := apitype.ChildStatus{Path: "shop", Supervisor: true}
	if FetchChildReport(t.Context(), cl, &sup); sup.Says != nil || asked.Load() != 3 {
		t.Errorf("a supervisor says nothing: %+v", sup)
	}
}
