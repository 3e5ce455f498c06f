package api_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// All names of the other trees contain "hidden", except those that the files of shop name themselves.
var treesBesideShop = []string{`name: hidden
after: [shop/first]
children:
  - {id: hidden-port, run: a, ports: {hidden-name: 9100}}
  - {id: hidden-listener, run: a, nodes: [n1], ports: {hidden-name: {at: 9101, listen: 9102}}}
  - {id: hidden-loner, run: a, nodes: [n1], apart_from: [shop/apart], volumes: [hidden-data]}
  - {id: hidden-site, run: a, ports: {hidden-name: {at: 9103, url: "http://shared.test"}}}
  - {id: hidden-wildcard, run: a, ports: {hidden-name: {at: 9104, url: "http://*.wild.test"}}}
  - {id: hidden-client, run: a, uses: {API: shop/first}}
  - {id: hidden-large, run: a, nodes: [n1], memory: 1GiB}
`, `{name: named, after: [hidden], children: [{id: db, run: a, ports: {sql: 9105}}]}`}

const shopBesideOthers = `name: shop
children:
  - {id: first, run: a, user: shop, ports: {http: 9200}}
  - {id: apart, run: a, user: shop, nodes: [n1]}
  - {id: listener, run: a, user: shop, nodes: [n1], ports: {http: {at: 9201, listen: 9102}}}
  - {id: client, run: a, user: shop, uses: {DB: named/db}}
`

func TestTokenLearnsNoNamesOfOtherTrees(t *testing.T) {
	w := newWorld(t, 1)
	for _, file := range append([]string{shopBesideOthers}, treesBesideShop...) {
		w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, file)})
	}
	w.start("shop/first", w.nodes[0], 1)
	for i, id := range []string{"port", "listener", "site", "wildcard", "client", "large"} {
		w.start("hidden/hidden-"+id, w.nodes[0], 2+i)
	}
	w.assign("hidden/hidden-loner", w.nodes[0])
	admin, operator := w.grantShop(access.Admin), w.grantShop(access.Operate)
	leak := regexp.MustCompile(`.{0,80}hidden.{0,40}`)
	var answers strings.Builder
	ask := func(as func(method, path, body string) (int, string), method, path, body string) {
		t.Helper()
		_, answer := as(method, path, body)
		answers.WriteString(answer + "\n")
		if found := leak.FindString(answer); found != "" {
			t.Errorf("%s %s %s: %s", method, path, body, found)
		}
	}
	granted := w.grant(access.Grant{Name: "ci", Role: access.Admin, Tree: "shop", As: "shop", Hosts: []string{"shared.test", "*.wild.test"}})
	send := w.nodes[0].tls(t)
	withHosts := func(method, path, body string) (int, string) { return send(method, path, body, granted) }
	for _, keys := range []string{
		"ports: {p: 9100}", `ports: {p: {at: 9300, url: "http://shared.test"}}`, `ports: {p: {at: 9300, url: "http://shared.test/shop"}}`,
		`ports: {p: {at: 9300, url: "http://a.wild.test"}}`, "memory: 1TiB", "nodes: [n9], move_after: never", "uses: {X: named/none}",
	} {
		file := fmt.Sprintf("{name: shop, children: [{id: new, run: a, user: shop, %s}]}", keys)
		for _, as := range []func(method, path, body string) (int, string){admin, operator, withHosts} {
			ask(as, "POST", "/v1/plan", file)
			ask(as, "POST", "/v1/plans", fmt.Sprintf(`{"apply":[%q]}`, file))
		}
		if strings.HasPrefix(keys, "ports") { // these are refused
			ask(withHosts, "PUT", "/v1/trees/shop", file)
			ask(withHosts, "POST", "/v1/trees", fmt.Sprintf(`{"apply":[%q]}`, file))
		}
	}
	ask(operator, "POST", "/v1/plan", "{name: shop, after: [named], children: [{id: first, run: a}]}")
	readAll := func() {
		t.Helper()
		for _, path := range []string{"status", "trees", "nodes", "problems", "events?limit=1000", "children", "ports", "urls", "volumes", "explain", "nodes/n1/leaving"} {
			ask(operator, "GET", "/v1/"+path, "")
		}
		for _, target := range []string{"shop", "shop/first", "shop/apart", "shop/listener", "shop/client"} {
			ask(operator, "GET", "/v1/why?path="+target, "")
			for _, operation := range []string{"stop", "restart", "move"} {
				ask(operator, "POST", "/v1/dry-run", fmt.Sprintf(`{"operation":%q,"target":%q}`, operation, target))
			}
		}
	}
	readAll()
	ask(operator, "POST", "/v1/move", `{"path":"shop/apart","to":"n1"}`)
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{
		{Path: "shop/first", Epoch: w.epoch("shop/first"), Type: tree.EventCrashed, Detail: "exit code 1"},
	}})
	readAll()
	ask(admin, "DELETE", "/v1/trees/shop", "")
	readAll()
	for _, want := range []string{
		"cannot use port 9100: it belongs to a child of another tree", "shared.test: it belongs to a child of another tree",
		"a.wild.test belongs to another tree", "it shares shared.test with another tree", "shop comes after a tree that waits for it",
		"a child of another tree listens on port 9102", "a child of another tree is here", `"held_up_by":["another tree"]`, "named/none",
	} {
		if !strings.Contains(answers.String(), want) {
			t.Errorf("no answer says %q", want)
		}
	}
}
