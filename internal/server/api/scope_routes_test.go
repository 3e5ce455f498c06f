package api_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor/health"
)

// TestEveryWayToChangeOneTreeChecksItsKeys: a caller with rights for one tree cannot bring in a key that an
// administrator had set and removed, nor scale beyond the file.
func TestEveryWayToChangeOneTreeChecksItsKeys(t *testing.T) {
	w, ask := twoTrees(t, access.Grant{Role: access.Admin, As: "shop"})
	const plain = `name: shop
update: none
children:
  - {id: job, run: a, user: shop, schedule: manual}
  - {id: pool, pool: {max: 3, template: {run: a, user: shop}}}
`
	const withAfter = plain + "after: secret/store\n"
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, withAfter)})
	if code, body := ask("POST", "/v1/runs", `{"path":"shop/job","args":["x"]}`); code != 200 {
		t.Errorf("arguments for a job in a file of an administrator: %d %s", code, body)
	}
	if code, body := ask("PUT", "/v1/trees/shop", plain); code != 200 {
		t.Fatalf("%d %s", code, body)
	}
	before := w.lastIndex()
	for _, c := range [][3]string{
		{"PUT", "/v1/trees/shop", withAfter},
		{"POST", "/v1/trees", string(must(json.Marshal(apitype.Changes{Apply: []string{withAfter}}))(t))},
		{"POST", "/v1/rollout/revert", `{"path":"shop"}`},
	} {
		if code, body := ask(c[0], c[1], c[2]); code != 403 || !strings.Contains(body, "`after`") {
			t.Errorf("%s %s: %d %s", c[0], c[1], code, body)
		}
	}
	if w.lastIndex() != before {
		t.Error("something has changed")
	}
	if code, body := ask("POST", "/v1/scale", `{"path":"shop/pool","size":4}`); code != 409 {
		t.Errorf("scale beyond max: %d %s", code, body)
	}
}

// TestEverySecretIsInScope checks that a caller with rights for one tree cannot set a secret of another
// tree together with its own.
func TestEverySecretIsInScope(t *testing.T) {
	_, ask := twoTrees(t, access.Grant{Role: access.Admin, As: "shop"})
	code, body := ask("POST", "/v1/secrets", `{"values":{"shop/a":"YQ==","shopping/b":"Yg=="}}`)
	if code != 403 || !strings.Contains(body, "shopping/b is not in it") {
		t.Errorf("%d %s", code, body)
	}
}

// TestHealthChecksAreNotRoot covers the URLs that apply cannot refuse, such as the API of a node that joins later.
func TestHealthChecksAreNotRoot(t *testing.T) {
	w := closedWorld(t, 2)
	for _, m := range w.nodes {
		for path, passes := range map[string]bool{"/v1/health": true, "/v1/status": true, "/v1/trees/shop/spec": false, "/v1/access": false} {
			got := health.HTTP{URL: "http://" + m.addr + path}.Check(t.Context())
			if got.IsHealthy() != passes || !passes && !strings.Contains(got.Reason, "403") {
				t.Errorf("%s on %s: got %v", path, m.self.Name, got)
			}
		}
	}
}
