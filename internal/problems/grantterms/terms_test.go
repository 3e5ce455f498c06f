package grantterms

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
)

func TestCommandKeepsEveryLimit(t *testing.T) {
	hash := access.Hash("x")
	for want, g := range map[string]access.Grant{
		"--role view":                     {Hash: hash, Idle: day},
		"--role view --print":             {Hash: hash},
		"--role view --for 8h":            {Hash: hash, IsLogin: true, Until: day, Lifetime: 8*time.Hour - 3*time.Second},
		"--role view --for 1h30m --print": {Hash: hash, Until: day, Lifetime: 90*time.Minute - time.Millisecond},
		"--role view --for 1s --print":    {Hash: hash, Until: day, Lifetime: time.Millisecond},
		"--role view --for 90d --print":   {Hash: hash, Until: day},
		"--role view --tree shop --local": {Local: true, Tree: "shop"},
		"--role view --from 10.0.0.0/8":   {From: "10.0.0.0/8"},

		"--role view --tree shop --as www --url a.test --url '*.b.test'": {Invitation: hash, Tree: "shop", As: "www", Hosts: []string{"a.test", "*.b.test"}},
	} {
		g.Role = access.View
		if got := Of(g).Command("ci"); got != "selfware-node access add ci "+want {
			t.Errorf("got %q, want %q", got, want)
		}
		if lost := ListLostLimits(Of(g), Of(g)); lost != nil {
			t.Errorf("%s loses %q", want, lost)
		}
	}
}

func TestKeepLimits(t *testing.T) {
	token := Terms{Role: "admin", Tree: "shop", As: "www", Hosts: "shop.test", For: "2160h", Print: true}
	for next, want := range map[Terms]string{
		{Role: "admin", Print: true}:                          "--role admin --tree shop --as www --url shop.test --for 90d --print",
		{Role: "operate", Tree: "shop", For: "1h"}:            "--role operate --tree shop --as www --for 1h",
		{Role: "view"}:                                        "--role view --tree shop --for 90d",
		{Role: "admin", Tree: "blog", As: "me", For: "4320h"}: "--role admin --tree blog --as me --for 180d",
	} {
		if got := next.KeepLimits(token).Command("ci"); got != "selfware-node access add ci "+want {
			t.Errorf("%+v: got %q, want %q", next, got, want)
		}
	}
}

func TestListLostLimits(t *testing.T) {
	token := Terms{Role: "admin", Tree: "shop", As: "www", Hosts: "*.shop.test", For: "2160h", Print: true}
	login, address, account := Terms{Role: "view"}, Terms{Role: "view", From: "10.1.0.0/16"}, Terms{Role: "view", Local: true}
	for _, c := range []struct {
		old    Terms
		change func(*Terms)
		want   []string
	}{
		{token, func(n *Terms) { *n = Terms{Role: "admin", Print: true} }, []string{"tree shop", "only as www", "only for *.shop.test", "90d, and now never"}},
		{token, func(n *Terms) { n.Tree, n.As = "blog", "root" }, []string{"now has the tree blog", "now as root"}},
		{token, func(n *Terms) { n.Hosts = "A.shop.test,b.test" }, []string{"URLs for b.test,"}},
		{token, func(n *Terms) { n.For = "4320h" }, []string{"after 180d"}},
		{token, func(n *Terms) { n.For, n.Print = "", false }, []string{"only when it is not used"}},
		{token, func(n *Terms) { n.Hosts, n.For = "", "1h" }, nil},
		{token, func(n *Terms) { n.Role, n.As, n.Hosts = "view", "", "" }, nil},
		{login, func(n *Terms) { n.Role = "operate" }, []string{"the role view"}},
		{login, func(n *Terms) { n.Print = true }, []string{"never expires"}},
		{login, func(n *Terms) { n.Tree, n.For = "shop", "8h" }, nil},
		{login, func(n *Terms) { n.From, n.For = "10.0.0.9", "1h" }, []string{"needs none from 10.0.0.9"}},
		{address, func(n *Terms) { n.From = "10.0.0.0/8" }, []string{"only from 10.1.0.0/16"}},
		{address, func(n *Terms) { n.From = "10.1.0.9" }, nil},
		{address, func(n *Terms) { n.From = "" }, []string{"any address"}},
		{account, func(n *Terms) { n.Local = false }, []string{"only on the machines"}},
	} {
		next := c.old
		c.change(&next)
		got := ListLostLimits(c.old, next)
		if len(got) != len(c.want) {
			t.Errorf("from %+v to %+v: got %q, want %q", c.old, next, got, c.want)
			continue
		}
		for i, want := range c.want {
			if !strings.Contains(got[i], want) {
				t.Errorf("%q is missing in %q", want, got[i])
			}
		}
	}
}
