package proxy

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/site"
)

func TestProgramGetsAllCookiesExceptTheDashboards(t *testing.T) {
	s := startServer(t, site.Table{Routes: []site.Route{routeTo("shop/web", "http://shop.test")}})
	const login, similar = DashboardCookie + "=credential", "a=" + DashboardCookie + "=1; " + DashboardCookie + "2=b"
	for _, c := range []struct{ sent, want []string }{
		{[]string{login}, nil},
		{[]string{login + "; a=1"}, []string{"a=1"}},
		{[]string{"a=1; " + login}, []string{"a=1"}},
		{[]string{`a="x y";b;  c={"d":1}; ` + login + "; " + login + "; é=%20;"}, []string{`a="x y";b;  c={"d":1}; é=%20;`}},
		{[]string{"a=1", login, "b=2;" + login}, []string{"a=1", "b=2"}},
		{[]string{similar}, []string{similar}},
	} {
		var got []string
		for line := range strings.Lines(send(s, "10.0.0.1", "GET / HTTP/1.1|Host: shop.test|Cookie: "+strings.Join(c.sent, "|Cookie: "))) {
			if value, isCookie := strings.CutPrefix(line, "Cookie: "); isCookie {
				got = append(got, strings.TrimSuffix(value, "\r\n"))
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("the client sent %q, and the program got %q, want %q", c.sent, got, c.want)
		}
	}
}

func TestOtherCookiesCostNoAllocation(t *testing.T) {
	header := http.Header{"Cookie": {"a=1; b=2", "c=3"}}
	if n := testing.AllocsPerRun(10, func() { removeDashboardCookie(header) }); n != 0 {
		t.Errorf("got %v allocations", n)
	}
}
