package api_test

import (
	"encoding/json"
	"os/user"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
)

// TestOwnerOfTCPConnectionOnlyViews sends what a proxy of the node's own account would pass on, without any header of a proxy.
func TestOwnerOfTCPConnectionOnlyViews(t *testing.T) {
	w := closedWorld(t, 2)
	own := access.Grant{Name: must(user.Current())(t).Username, Role: access.Admin, Local: true}
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &own}})
	before := w.lastIndex()
	for _, m := range w.nodes {
		base := "http://" + m.addr
		var doc document
		if err := json.Unmarshal([]byte(read(t, get(t, "GET", base+"/openapi.json", ""))), &doc); err != nil || len(doc.Paths) == 0 {
			t.Fatalf("no routes: %v", err)
		}
		for path, ops := range doc.Paths {
			for method, op := range ops {
				if op.Role == "none" || op.Role == "view" {
					continue
				}
				res := get(t, strings.ToUpper(method), base+values.Replace(path), "")
				if body := read(t, res); res.StatusCode != 403 || !strings.Contains(body, "--unix-socket "+m.socket) {
					t.Errorf("%s: %s %s: %d %s", m.self.Name, method, path, res.StatusCode, body)
				}
			}
		}
		if page := wantPage(t, get(t, "GET", base+"/ui/c/shop/store", ""), 200, "shop/store"); strings.Contains(page, "redis") {
			t.Errorf("%s shows the command of a child", m.self.Name)
		}
		wantPage(t, get(t, "POST", base+"/ui/do/stop", m.confirmed(t, "stop?target=shop"), asForm), 403, "")
		wantPage(t, get(t, "GET", base+"/ui/login", ""), 200, "needs no login")
	}
	if w.lastIndex() != before {
		t.Error("something has changed")
	}
}

func TestRootGetsNoGrantForItsAccount(t *testing.T) {
	res := closedWorld(t, 1).nodes[0].getAsRoot(t, "PUT", "/v1/access/root", `{"role":"admin","local":true}`)
	if body := read(t, res); res.StatusCode != 400 || !strings.Contains(body, "--print") {
		t.Errorf("%d %s", res.StatusCode, body)
	}
}
