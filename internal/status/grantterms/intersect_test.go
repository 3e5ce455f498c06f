package grantterms

import (
	"strings"
	"testing"
)

func TestIntersectKeepsTheLimitsOfBoth(t *testing.T) {
	shop := func(hosts, lifetime string) Terms {
		return Terms{Role: "admin", Tree: "shop", As: "www", Hosts: hosts, For: lifetime, Print: true}
	}
	const admin = "--role admin --tree shop --as www "
	for _, c := range []struct {
		old, next Terms
		want      string // empty if there are no such terms
	}{
		{Terms{Role: "admin", For: "2160h", Print: true}, shop("a.test", ""), admin + "--url a.test --for 90d --print"},
		{shop("a.test", "2160h"), Terms{Role: "admin", For: "10m40s", Print: true}, admin + "--url a.test --for 10m40s --print"},
		{shop("a.test", "1h"), Terms{Role: "view", For: "2h"}, "--role view --tree shop --as www --for 1h"},
		{shop("*.a.test,x.b.test,c.test", ""), shop("x.a.test,*.b.test,d.test", ""), admin + "--url x.a.test --url x.b.test --print"},
		{Terms{Role: "operate"}, shop("a.test", ""), "--role operate --tree shop --as www"},
		{Terms{Role: "view", From: "10.1.0.0/16"}, Terms{Role: "view", Tree: "shop", From: "10.0.0.0/8"}, "--role view --tree shop --from 10.1.0.0/16"},
		{Terms{Role: "view", From: "10.0.0.0/8", For: "1h"}, Terms{Role: "view", From: "10.0.0.9"}, "--role view --from 10.0.0.9 --for 1h"},
		{Terms{Role: "view", Local: true}, Terms{Role: "admin", Local: true, Print: true}, "--role view --local"},
		{shop("", ""), Terms{Role: "view", Tree: "blog"}, ""},
		{shop("", ""), Terms{Role: "admin", Tree: "shop", As: "root"}, ""},
		{Terms{Role: "view", From: "10.0.0.8"}, Terms{Role: "view", From: "10.0.0.9"}, ""},
		{Terms{Role: "view", From: "10.0.0.8"}, Terms{Role: "view"}, ""},
		{Terms{Role: "view"}, Terms{Role: "view", Local: true}, ""},
	} {
		got := ""
		if terms, exists := Intersect(c.old, c.next); exists {
			got = strings.TrimPrefix(terms.Command("ci"), "selfware-node access add ci ")
		}
		if got != c.want {
			t.Errorf("from %+v to %+v: got %q, want %q", c.old, c.next, got, c.want)
		}
	}
}
