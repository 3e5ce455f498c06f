package api_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
)

func TestTokenCannotChangeCertificateOfSharedHost(t *testing.T) {
	for _, host := range []string{"shop.test", "*.shop.test"} {
		w := closedWorld(t, 1, func(c *setup) {
			c.SetSecrets = func(context.Context, fsm.Command, map[string][]byte) (fsm.Result, error) { return fsm.Result{}, nil }
		})
		ask := w.grantShop(access.Admin)
		apply := func(file string) {
			w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: new(must(spec.Parse("", []byte(file)))(t))})
		}
		shop := func(keys string) string {
			return fmt.Sprintf("{name: shop, update: none, children: [{id: a, run: ./a, user: shop, ports: {p: {at: 8080, url: 'https://%s'%s}}}]}", host, keys)
		}
		expect := func(want int, method, path, body string) {
			t.Helper()
			if code, answer := ask(method, path, body); code != want || code == 403 && !strings.Contains(answer, "which another tree uses too") {
				t.Errorf("%s %s %s: %d %s", method, path, body, code, answer)
			}
		}
		for _, name := range []string{"shop/tls", "shop/next"} {
			w.must(fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: name, Key: 1, Data: []byte("pair")}})
		}
		apply(shop(", certificate: shop/tls"))
		expect(200, "PUT", "/v1/trees/shop", shop(""))
		apply(fmt.Sprintf("{name: blog, children: [{id: a, run: ./a, ports: {p: {at: 8081, url: 'https://%s/blog'}}}]}", host))
		expect(403, "PUT", "/v1/trees/shop", shop(", certificate: shop/tls"))
		apply(shop(", certificate: shop/tls"))
		expect(403, "POST", "/v1/rollout/revert", `{"path": "shop", "version": 3}`)
		expect(403, "POST", "/v1/rollout/revert", `{"path": "shop"}`)
		expect(403, "PUT", "/v1/trees/shop", shop(", certificate: shop/next"))
		expect(403, "PUT", "/v1/trees/shop", shop(""))
		expect(403, "PUT", "/v1/trees/shop", "{name: shop, children: [{id: a, run: ./a, user: shop}]}")
		expect(403, "PUT", "/v1/secrets/shop/tls", "other")
		expect(403, "POST", "/v1/secrets", `{"values": {"shop/tls": "AAAA"}}`)
		expect(403, "DELETE", "/v1/trees/shop", "")
		expect(403, "POST", "/v1/trees", `{"delete": ["shop"]}`)
		expect(200, "POST", "/v1/secrets", `{"values": {"shop/next": "AAAA"}}`)
		expect(200, "PUT", "/v1/trees/shop", shop(", certificate: shop/tls, http2: true"))
	}
}

func TestNamesWithACertificateEachHaveAShare(t *testing.T) {
	const file = "{name: shop, update: none, children: [{id: t, pool: {named: true, max: 200, template: {run: ./a, user: shop, " +
		"ports: {p: {at: 8080, url: '%s://$(SELFWARE_INSTANCE).example.com'}}}}}]}"
	w := closedWorld(t, 1, func(*setup) {})
	ask := w.grantShop(access.Admin)
	expect := func(want int, method, path, body, text string) {
		t.Helper()
		if code, answer := ask(method, path, body); code != want || !strings.Contains(answer, text) {
			t.Errorf("%s %s %s: %d %s", method, path, body, code, answer)
		}
	}
	expect(403, "PUT", "/v1/trees/shop", fmt.Sprintf(file, "https"), "may not add a URL with the host *.example.com")
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, fmt.Sprintf(file, "http"))})
	var names []string
	for i := range 99 {
		names = append(names, fmt.Sprint("n", i))
	}
	w.must(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "shop/t", Add: names}})
	expect(200, "PUT", "/v1/trees/shop", fmt.Sprintf(file, "https"), "about 7 sign-ups a day")
	expect(200, "POST", "/v1/instances", `{"path": "shop/t", "add": ["n1"]}`, "")
	expect(403, "POST", "/v1/instances", `{"path": "shop/t", "add": ["more"]}`, "more than 100 host names")
}
