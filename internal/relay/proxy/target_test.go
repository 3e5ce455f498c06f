package proxy

import (
	"bufio"
	"bytes"
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay/share"
)

// restrictedSites has a restricted path on a public host, and public paths below restricted ones.
func restrictedSites() site.Table {
	var table site.Table
	for _, key := range []string{"shop.test", "shop.test/admin/open", "staff.test/open", "*.test"} {
		table.Routes = append(table.Routes, routeTo("shop/web", "http://"+key))
	}
	for _, key := range []string{"shop.test/admin", "shop.test/api/Keys", "staff.test"} {
		r := routeTo("shop/admin", "http://"+key)
		r.Allow = []string{"10.0.0.0/8"}
		table.Routes = append(table.Routes, r)
	}
	return table
}

// spellings lists targets by their host, and by the status for a client outside allow.
var spellings = map[string]string{
	"shop.test 400": `x:http://shop.test/admin x:http://staff.test/ x:.other.test *`,
	"shop.test 403": `/ADMIN /admin;x /Admin;x/y /;x/admin /x/..;/admin /.;/admin /admin%3Bx /%2561dmin /\admin /x\..\admin /admin%00 /admin%20/x
		/admin#x /adm%C4%B1n /api/keys /api;v=1/%E2%84%AAeys /;a%2Fb/admin /admin/open/..;/x /admin/%6Fpen /admin%2Fopen //x/admin
		//staff.test/ //me@staff.test:80/ http://staff.test/ /a%2Fb/../admin /x/%252e%252e/admin`,
	"shop.test 200":  `/ /administrator /x/admin /x;y/admin /a%2Fb/admin /x/../y /admin/open/a;b /api/keystore //x /100%25 /?/admin http://shop.test`,
	"staff.test 403": `/OPEN /open;x /open/..;/x /open%2Fx /open/..\x /open/%252e%252e/x`,
	"staff.test 200": `/open /open/a%2Fb /open/A;b`,

	"shop.test:80,staff.test 400": `/`,
	"x,staff.test 400":            `/`,
}

func TestRestrictionsCoverOtherSpellings(t *testing.T) {
	table := restrictedSites()
	table.Settings.Trust = []string{"198.51.100.1"}
	s := startServer(t, table)
	for key, targets := range spellings {
		host, status, _ := strings.Cut(key, " ")
		for target := range strings.FieldsSeq(targets) {
			request := "GET " + target + " HTTP/1.1|Host: " + host
			expectParts(t, request, send(s, "192.0.2.1", request), "HTTP/1.1 "+status)
			if status == "403" {
				expectParts(t, request, send(s, "10.0.0.1", request), "200 OK")
			}
		}
	}
	for headers, want := range map[string]string{
		"X-Forwarded-Host: shop.test, staff.test":                  "403 Forbidden",
		"X-Forwarded-Host: shop.test|X-Forwarded-Host: staff.test": "200 OK|!staff.test",
		"X-Original-Url: /admin|x_rewrite_url: /admin":             "200 OK|!/admin",
		"Connection: Upgrade|Upgrade: other|Content-Length: 2|":    "200 OK|Connection: close|!Upgrade",
		"Connection: Upgrade|Upgrade: \xff":                        "400 Bad",
	} {
		expectParts(t, headers, send(s, "198.51.100.1", "GET / HTTP/1.1|Host: shop.test|"+headers), want)
	}
}

var pathParameters = regexp.MustCompile(`;[^/]*`)

// readingSteps are what programs do to a path before they route it.
var readingSteps = []func(string) string{
	func(p string) string { return pathParameters.ReplaceAllString(p, "") },
	func(p string) string { return strings.ReplaceAll(p, `\`, "/") },
	func(p string) string { return strings.ReplaceAll(p, "//", "/") },
	func(p string) string { return new(url.URL).ResolveReference(&url.URL{Path: p}).Path },
	func(p string) string {
		if decoded, err := url.PathUnescape(p); err == nil {
			return decoded
		}
		return p
	},
	path.Clean, strings.ToLower,
}

// addReadings adds what up to depth steps, in any order, make of a path.
func addReadings(all map[string]int, p string, depth int) {
	if known, isKnown := all[p]; depth < 0 || isKnown && known >= depth {
		return
	}
	all[p] = depth
	for _, step := range readingSteps {
		addReadings(all, step(p), depth-1)
	}
}

// FuzzPassedRequestIsPublic sends bytes from outside allow, and reads what a program would get in all the ways of
// readingSteps. HTTP/2 carries the same parts without the checks of HTTP/1, so they are also given to the handler directly.
func FuzzPassedRequestIsPublic(f *testing.F) {
	for key, targets := range spellings {
		for target := range strings.FieldsSeq(targets) {
			f.Add("GET", target, strings.Fields(key)[0])
		}
	}
	f.Add("GET /admin", "/", "shop.test")
	f.Add("GET", "/? /admin", "shop.test")
	s := New(nil, "")
	f.Cleanup(s.Close)
	s.SetSites(new(restrictedSites()), nil)
	f.Fuzz(func(t *testing.T, method, target, host string) {
		s.proxy.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
			var wire bytes.Buffer
			if r.Write(&wire) == nil {
				expectPublic(t, s.sites.Load(), wire.String())
			}
			return nil, ErrNoInstance
		})
		s.streamProxy.Transport = s.proxy.Transport
		if r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(method + " " + target + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n"))); err == nil {
			serveDirectly(s, r)
		}
		if u, err := url.ParseRequestURI(target); err == nil {
			serveDirectly(s, &http.Request{Method: method, URL: u, Host: host, Header: http.Header{}, ProtoMajor: 2})
		}
	})
}

func serveDirectly(s *Server, r *http.Request) {
	socket, _ := net.Pipe()
	c := newClientConn(socket, s.limits, s.sites.Load(), func() {})
	s.limits.takePlace(&c.place, &s.limits.connections, c, share.Holder{})
	defer c.closeNow()
	r.RemoteAddr = "192.0.2.1:4711"
	s.serveRequest(httptest.NewRecorder(), r.WithContext(context.WithValue(r.Context(), clientKey{}, c)))
}

func expectPublic(t *testing.T, sites *siteTable, wire string) {
	r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(wire)))
	if err != nil || r.RequestURI[0] != '/' {
		t.Fatalf("a program gets %q: %v", wire, err)
	}
	places := []*url.URL{{Host: r.Host, Path: r.URL.Path, RawPath: r.URL.RawPath}}
	if u, err := url.Parse(r.RequestURI); err == nil && u.Host != "" {
		places = append(places, u, &url.URL{Host: r.Host, Path: u.Path, RawPath: u.RawPath})
	}
	for _, u := range places {
		name, _ := site.HostOfRequest(u.Host)
		readings := make(map[string]int)
		addReadings(readings, u.EscapedPath(), 5)
		for p := range readings {
			if to := sites.findHost(name).findRoute(p); to != nil && to.isRestricted() {
				t.Fatalf("P34: a program may read %q as %q, which belongs to %s", wire, p, to.key)
			}
		}
	}
}
