package api_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/poll"
)

func shopWithTenants(most int, keys string) string {
	return fmt.Sprintf("name: shop\nchildren: [{id: tenants, pool: {named: true, max: %d, template: {run: a, user: shop, %s}}}]", most, keys)
}

func TestTokenForOneTreeChangesNames(t *testing.T) {
	w := newWorld(t, 2)
	operator, viewer := w.grantShop(access.Operate), w.grantShop(access.View)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWithTenants(2, ""))})
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, strings.Replace(shopWithTenants(2, ""), "name: shop", "name: other", 1))})
	for _, c := range []struct {
		ask                func(method, path, body string) (int, string)
		method, path, body string
		code               int
		want               string
	}{
		{viewer, "GET", "?path=shop/tenants", "", 200, `"names":[]`},
		{operator, "POST", "", `{"path":"shop/tenants","add":["b","a","a"]}`, 200, "shop/tenants has these 2 instances"},
		{operator, "POST", "", `{"path":"shop/tenants","add":["c"]}`, 409, "its max is 2"},
		{operator, "POST", "", `{"path":"shop/tenants","add":["No"],"remove":["a"]}`, 409, "cannot be the name of an instance"},
		{operator, "POST", "", `{"path":"shop/tenants","add":["c"],"remove":["b"]}`, 200, "no longer has the instance b"},
		{operator, "POST", "", `{"path":"shop/tenants","remove":["b","x","x"]}`, 200, `"shop/tenants did not have the names b and x"`},
		{operator, "POST", "", `{"path":"shop/nobody","add":["a"]}`, 404, ""},
		{operator, "POST", "", `{"path":"other/tenants","add":["a"]}`, 403, ""},
		{viewer, "POST", "", `{"path":"shop/tenants","remove":["a"]}`, 403, ""},
		{viewer, "GET", "?path=other/tenants", "", 403, ""},
		{viewer, "GET", "?path=shop", "", 404, "no named pool"},
		{viewer, "GET", "?path=shop/tenants", "", 200, `"names":["a","c"]`},
	} {
		if code, body := c.ask(c.method, "/v1/instances"+c.path, c.body); code != c.code || !strings.Contains(body, c.want) {
			t.Errorf("%s %s%s: %d %s", c.method, c.path, c.body, code, body)
		}
	}
}

func TestVolumesOfNamesHaveAShare(t *testing.T) {
	w := newFilesWorld(t, 1)
	admin := w.grantShop(access.Admin)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWithTenants(150, "volumes: [a, b, c, d]"))})
	var names []string
	for i := range 100 {
		names = append(names, fmt.Sprintf(`"n%d"`, i))
	}
	if code, body := admin("POST", "/v1/instances", `{"path":"shop/tenants","add":[`+strings.Join(names, ",")+`]}`); code != 200 {
		t.Fatalf("up to the share: %d %s", code, body)
	}
	if code, body := admin("POST", "/v1/instances", `{"path":"shop/tenants","add":["more"]}`); code != 403 || !strings.Contains(body, "404 volumes") {
		t.Errorf("one more name: %d %s", code, body)
	}
	if code, body := admin("PUT", "/v1/trees/shop", shopWithTenants(150, "volumes: [a, b, c, d, e]")); code != 403 || !strings.Contains(body, "500 volumes") {
		t.Errorf("one more volume for each name: %d %s", code, body)
	}
}

func TestPlanSaysWhatHappensToNames(t *testing.T) {
	w := newWorld(t, 1)
	admin := w.grantShop(access.Admin)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWithTenants(2, ""))})
	w.must(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "shop/tenants", Add: []string{"a", "b"}}})
	for file, want := range map[string]string{
		shopWithTenants(3, ""): `shop/tenants keeps its 2 names"`,
		shopWithTenants(1, ""): "keeps its 2 names, although max is 1",
		strings.Replace(shopWithTenants(2, ""), "tenants", "other", 1): "an apply will be refused: the file lacks the named pool shop/tenants",
	} {
		if code, body := admin("POST", "/v1/plan", file); code != 200 || !strings.Contains(body, want) {
			t.Errorf("%s: %d %s", file, code, body)
		}
	}
}

func TestNameCannotChooseTheTargetOfAHealthCheck(t *testing.T) {
	admin := newWorld(t, 1).grantShop(access.Admin)
	for url, want := range map[string]int{"http://$(SELFWARE_INSTANCE):9000/": 403, "http://127.0.0.1:9000/$(SELFWARE_INSTANCE)": 200} {
		if code, body := admin("POST", "/v1/plan", shopWithTenants(2, fmt.Sprintf("liveness: {http: %q}", url))); code != want {
			t.Errorf("%s: %d %s", url, code, body)
		}
	}
}

// A sign-up service has a token for one tree, and its requests must be able to share a log entry.
func TestAddsWithoutVolumesAreCommittedTogether(t *testing.T) {
	const count = 3
	w := newWorld(t, 1)
	operator, leader := w.grantShop(access.Operate), w.nodes[0]
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWithTenants(count, ""))})
	var submitted atomic.Int32
	commit := make(chan struct{})
	leader.mu.Lock()
	leader.before = func(context.Context) error {
		submitted.Add(1)
		<-commit
		return nil
	}
	leader.mu.Unlock()
	var requests sync.WaitGroup
	defer requests.Wait()
	defer close(commit)
	for i := range count {
		requests.Go(func() {
			if code, body := operator("POST", "/v1/instances", fmt.Sprintf(`{"path":"shop/tenants","add":["n%d"]}`, i)); code != 200 {
				t.Errorf("%d %s", code, body)
			}
		})
	}
	poll.Until(t, "all requests are submitted", func() bool { return submitted.Load() == count })
}

func TestConcurrentAddsStayWithinTheShareOfVolumes(t *testing.T) {
	w := newFilesWorld(t, 1)
	operator := w.grantShop(access.Operate)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWithTenants(50, "volumes: [a, b, c, d, e, f, g, h, i, j]"))})
	var accepted atomic.Int32
	var requests sync.WaitGroup
	for i := range 32 {
		requests.Go(func() {
			if code, _ := operator("POST", "/v1/instances", fmt.Sprintf(`{"path":"shop/tenants","add":["n%d"]}`, i)); code == 200 {
				accepted.Add(1)
			}
		})
	}
	requests.Wait()
	if got := accepted.Load(); got != 20 {
		t.Errorf("%d names with 10 volumes each were accepted, want 20", got)
	}
}
