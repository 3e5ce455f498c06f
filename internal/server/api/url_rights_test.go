package api

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/spec"
)

// treeThatGets returns the tree to which the documented rules route a request, or "".
func treeThatGets(routes []site.Route, host, path string) (name string) {
	if !slices.ContainsFunc(routes, func(r site.Route) bool { return strings.EqualFold(r.Host, host) }) {
		host = "*" + host[strings.Index(host, "."):]
	}
	longest := -1
	for _, r := range routes {
		if strings.EqualFold(r.Host, host) && strings.HasPrefix(path+"/", r.Path+"/") && len(r.Path) > longest {
			name, longest = r.Tree(), len(r.Path)
		}
	}
	return name
}

// TestTokensTakeNoRequestsFromOtherTrees checks P31 with random files and tokens.
func TestTokensTakeNoRequestsFromOtherTrees(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	var all []site.Route
	accepted := 0
	for range 1500 {
		name, granted := pick("shop", "blog", "wiki"), []string{pick("*.test", "*.a.test", "a.test", "b.a.test")}
		url := func() string {
			return "http://" + pick("a.test", "A.Test", "a.test.", "b.test", "*.test", "b.a.test", "B.A.TEST", "*.a.test") + pick("", "", "/x", "/x/y")
		}
		file, err := spec.Parse("", fmt.Appendf(nil, "{name: %s, children: [{id: web, run: x, ports: {http: {at: 8080, url: [%q, %q]}}}]}", name, url(), url()))
		others := slices.DeleteFunc(slices.Clone(all), func(r site.Route) bool { return r.Tree() == name })
		if err != nil {
			all = others
			continue
		}
		if refuseNewRoutes(access.Rights{Role: access.Admin, Tree: name}, access.Grant{Hosts: granted}, file.Routes(), all) != nil {
			continue
		}
		accepted++
		next := append(others, file.Routes()...)
		for _, host := range []string{"a.test", "b.test", "c.test", "b.a.test", "c.a.test"} {
			isGranted := host == granted[0] || granted[0][0] == '*' && strings.HasSuffix(host, granted[0][1:])
			for _, path := range []string{"", "/x", "/x/y"} {
				before, after := treeThatGets(all, host, path), treeThatGets(next, host, path)
				hadWildcard := slices.ContainsFunc(all, func(r site.Route) bool { return r.Tree() == name && r.Host == site.WildcardOf(host) })
				if after == name && before != name && (before != "" || !isGranted && !hadWildcard) {
					t.Fatalf("P31: with %v, %s has taken %s%s from %q by applying %+v", granted, name, host, path, before, file.Routes())
				}
			}
		}
		all = next
	}
	if accepted < 100 {
		t.Errorf("only %d files were accepted", accepted)
	}
}

func TestShareOfHosts(t *testing.T) {
	var wanted []site.Route
	for i := range maxScopedHosts + 1 {
		wanted = append(wanted, site.Route{Host: fmt.Sprintf("h%d.test", i), Address: "shop/web:http"})
	}
	rights, granted := access.Rights{Role: access.Admin, Tree: "shop"}, access.Grant{Hosts: []string{"*.test"}}
	if err := refuseNewRoutes(rights, granted, wanted[1:], nil); err != nil {
		t.Errorf("the whole share: %v", err)
	}
	if refuseNewRoutes(rights, granted, wanted, wanted[1:]) == nil {
		t.Error("a host above the share was accepted")
	}
	if err := refuseNewRoutes(rights, granted, wanted, wanted); err != nil {
		t.Errorf("a tree that is already above its share: %v", err)
	}
}
