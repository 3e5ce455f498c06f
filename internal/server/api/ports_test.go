package api_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/spec"
)

// fakeRelay listens for shop/web:http alone.
type fakeRelay struct{ net.Listener }

func (fakeRelay) ListSleep() []nodereport.Sleep { return nil }

func (r fakeRelay) Addresses() []link.Address {
	at := r.Addr().(*net.TCPAddr).Port
	return []link.Address{
		{Wanted: true, Path: "shop/web", Name: "admin", At: at},
		{Wanted: true, Path: "shop/web", Name: "http", At: at, Publish: 80},
	}
}

func (fakeRelay) Labels(own map[string]string) map[string]string { return own }

func (r fakeRelay) Ask(context.Context, relay.Request) (map[string]relay.Usage, error) {
	return map[string]relay.Usage{"shop/web:http": {Serves: true, Listens: r.Addr().String()}}, nil
}

func withRelay(t *testing.T) (fakeRelay, option) {
	r := fakeRelay{must(net.Listen("tcp", "127.0.0.1:0"))(t)}
	t.Cleanup(func() { r.Close() })
	return r, func(c *setup) { c.Relay = r }
}

func TestRightsForPorts(t *testing.T) {
	_, with := withRelay(t)
	w := closedWorld(t, 2, with)
	ask := w.nodes[1].tls(t)
	own := w.grant(access.Grant{Name: "own", Role: access.Admin, Tree: "shop", As: "shop"})
	other := w.grant(access.Grant{Name: "other", Role: access.Operate, Tree: "other"})
	balancer := func(r *http.Request) { r.Host = "www.example.org" }
	for _, tt := range []struct {
		method, path string
		who          func(*http.Request)
		want         int
	}{
		{"GET", "ports/shop/web/health", balancer, 200}, {"HEAD", "ports/shop%2Fweb:http/health", balancer, 200},
		{"GET", "ports/shop/web:admin/health", balancer, 401}, {"GET", "ports/shop/none/health", balancer, 401},
		{"GET", "ports/shop/web:admin/health", other, 403}, {"GET", "ports/shop/web:admin/health", own, 503}, {"GET", "ports/shop/none/health", own, 404},
		{"GET", "urls/health", balancer, 503}, {"HEAD", "urls/health", balancer, 503},
		{"GET", "connect?path=shop/web", own, 200}, {"POST", "connect?path=shop/web:http", other, 403}, {"POST", "connect?path=shop/web:admin", own, 502},
	} {
		if code, body := ask(tt.method, "/v1/"+tt.path, "", tt.who, header("Upgrade", apitype.TunnelProtocol)); code != tt.want {
			t.Errorf("%s %s: %d %s", tt.method, tt.path, code, body)
		}
	}
	for port, want := range map[string]int{"8080": 200, "80": 403, "{at: 8080, publish: 8000}": 403, "{at: 8080, listen: 3000}": 403} {
		if code, body := ask("PUT", "/v1/trees/shop", "{name: shop, children: [{id: a, run: ./a, user: shop, ports: {p: "+port+"}}]}", own); code != want {
			t.Errorf("%s: %d %s", port, code, body)
		}
	}
}

func TestConnectTellsResetFromEnd(t *testing.T) {
	r, with := withRelay(t)
	c := newWorld(t, 2, with).nodes[1].client(t)
	for linger, want := range map[int]error{-1: nil, 0: io.ErrUnexpectedEOF} {
		tunnel := must(c.Connect(t.Context(), "shop/web:http"))(t)
		defer tunnel.Close()
		program := must(r.Accept())(t).(*net.TCPConn)
		io.WriteString(tunnel, "text")
		tunnel.CloseWrite()
		got := must(io.ReadAll(program))(t)
		program.SetLinger(linger)
		program.Close()
		if _, err := io.ReadAll(tunnel); !errors.Is(err, want) || string(got) != "text" {
			t.Errorf("%q, %v", got, err)
		}
	}
}

func TestWhatIsSaidOfPorts(t *testing.T) {
	const file = `{name: web, children: [{id: a, run: ./a, replicas: 2, uses: {DB: data/pg}, ports: {http: {at: %d, hold: 1s}, metrics: {at: 9100, each: true}}}]}`
	w := closedWorld(t, 1)
	ask, admin := w.nodes[0].tls(t), w.grant(access.Grant{Name: "ann", Role: access.Admin})
	for _, tt := range [][4]string{
		{"PUT", "trees/web", fmt.Sprintf(file, 8080), "web/a will wait for data/pg, which it uses"},
		{"POST", "plan", fmt.Sprintf(file, 40000), `prefer one below 32768","web/a:http moves from 127.0.0.1:8080 to 127.0.0.1:40000`},
		{"POST", "plan", "{name: x, children: [{id: a, run: ./a, ports: {p: 9101}}]}", "it belongs to web/a/2:metrics"},
		{"GET", "ports", "", `"address":"127.0.0.1:8080","protocol":"tcp","status":"holding"`},
		{"GET", "status", "", `{"name":"metrics","address":"127.0.0.1:9101"`},
		{"GET", "why?path=web/a/1", "", "it uses data/pg, and there is no such port yet"},
		{"GET", "explain?path=web", "", "node lost may take longer than hold"},
		{"POST", "stop", `{"path":"web/a/1"}`, "accepted"},
		{"GET", "targets?port=metrics", "", `[{"targets":["127.0.0.1:9101"]`},
	} {
		if _, body := ask(tt[0], "/v1/"+tt[1], tt[2], admin); !strings.Contains(body, tt[3]) {
			t.Errorf("%s: no %s in %s", tt[1], tt[3], body)
		}
	}
}

func TestPlanSaysWhenFixedPortCloses(t *testing.T) {
	const file = "{name: game, children: [{id: a, run: ./a, ports: {play: {at: 1, listen: 3000}, admin: 2}}]}"
	w := newEmptyWorld(t, 1)
	w.createCluster(7)
	ask, admin := w.nodes[0].tls(t), w.grant(access.Grant{Name: "ann", Role: access.Admin})
	wantNote := func(method, path, want string) {
		t.Helper()
		if code, body := ask(method, path, file, admin); code >= 300 || !strings.Contains(body, want) || strings.Contains(body, "will be closed") != (want != "") {
			t.Errorf("%s: want %q, got %d %s", path, want, code, body)
		}
	}
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: new(must(spec.Parse("", []byte(file)))(t))}) // as version 0.8 has stored it
	w.must(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	wantNote("POST", "/v1/plan", "game/a:play: its port 3000 will be closed to machines outside the cluster; "+
		"to keep it open, remove `listen: 3000`, set `publish: 3000`")
	if code, body := ask("POST", "/v1/plan", strings.Replace(file, "listen:", "publish:", 1), admin); code != 200 || strings.Contains(body, "refused") {
		t.Errorf("the advice gives %d %s", code, body)
	}
	wantNote("PUT", "/v1/trees/game", "will be closed")
	wantNote("POST", "/v1/plan", "")
}

func TestPlanNamesLostPortsThatOtherTreesUse(t *testing.T) {
	w := closedWorld(t, 1)
	ask := w.nodes[0].tls(t)
	admin := w.grant(access.Grant{Name: "admin", Role: access.Admin})
	own := w.grant(access.Grant{Name: "own", Role: access.Admin, Tree: "store", As: "store"})
	const store = "{name: store, children: [{id: db, run: ./db, user: store, ports: {%s}}]}"
	ask("PUT", "/v1/trees/store", fmt.Sprintf(store, "sql: 8080, stats: 8081"), admin)
	ask("PUT", "/v1/trees/blog", "{name: blog, children: [{id: web, run: ./web, uses: {DB: 'store/db:sql'}}]}", admin)
	for _, tt := range []struct {
		who         func(*http.Request)
		ports, want string
	}{
		{admin, "stats: 8081", `{"store/db:sql":["blog/web"]}`}, {own, "stats: 8081", `{"store/db:sql":["another tree"]}`}, {admin, "sql: 8080", ""},
	} {
		code, body := ask("POST", "/v1/plan", fmt.Sprintf(store, tt.ports), tt.who)
		if code != 200 || !strings.Contains(body, tt.want) || strings.Contains(body, "lost_ports") != (tt.want != "") {
			t.Errorf("with %s, got %d %s", tt.ports, code, body)
		}
	}
}

func TestPortThatKeepsItsNameDoesNotMove(t *testing.T) {
	file := `{name: shop, children: [{id: db, image: {name: "example.com/db:1", digests: {amd64: "` + imageDigest + `"}}, ports: {p: {%s}}}]}`
	w := closedWorld(t, 1)
	ask, admin := w.nodes[0].tls(t), w.grant(access.Grant{Name: "ann", Role: access.Admin})
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, fmt.Sprintf(file, "listen: 6379, publish: 6395"))})
	for port, moves := range map[string]bool{"listen: 6379, at: 6395": false, "listen: 6380": true} {
		code, plan := ask("POST", "/v1/plan", fmt.Sprintf(file, port), admin)
		if code != 200 || strings.Contains(plan, "moves from") != moves {
			t.Errorf("%s: %s", port, plan)
		}
	}
}
