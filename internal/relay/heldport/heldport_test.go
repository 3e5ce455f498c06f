package heldport

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/spec"
)

func TestExplain(t *testing.T) {
	const (
		python = "OSError: [Errno 98] Address already in use"
		own    = "the node listens on port 8100 itself, to forward connections: make the program listen on $(PORT), or give the port http `listen: 8100` and another `at`"
	)
	for _, tt := range []struct{ keys, output, want string }{
		{"run: serve 8100, ports: {http: 8100}", python, own},
		{"run: serve, env: {BIND: ':8100'}, ports: {http: 8100}", python, own},
		{"run: serve, ports: {http: 8100}", python, "probably " + own},
		{"run: serve, ports: {http: 8100}", "12:30:45 main.go:17: listen tcp 127.0.0.1:8100: bind: address already in use", own},
		{"run: serve, ports: {http: 8100}", "Error: listen EADDRINUSE: address already in use :::8100", own},
		{"run: serve, ports: {http: 8100}", "[ERROR] Connection in use: ('0.0.0.0', 8100)", own},
		{"run: serve, ports: {http: 8100}", "Web server failed to start. Port 8100 was already in use.", own},
		{"run: serve 8100, replicas: 2, ports: {http: 8100}", python, own},
		{"run: serve $(PORT) 8101, ports: {http: 8100, admin: 8101}", python, "the node listens on port 8101 itself, to forward connections: make the program listen on $(PORT_ADMIN)"},
		{"run: serve 90, ports: {http: {at: 8100, publish: 90}}", python, "the node listens on port 90 itself, to forward connections: make the program listen on $(PORT), or give the port http `listen: 90` and another `publish`"},
		{"run: serve", "listen tcp :5432: bind: address already in use", "the node listens on port 5432 itself, for shop/db"},
		{"run: nginx, ports: {http: {at: 8100, url: 'http://shop.test'}}", "bind() to 0.0.0.0:80 failed (98: Address already in use)", "the node listens on port 80 itself, for URLs"},

		// The node is not the cause.
		{"run: serve 8100, ports: {http: 8100}", "KeyError: 'DATABASE_URL'", ""},
		{"run: serve", python, ""},
		{"run: serve $(PORT), ports: {http: 8100}", python, ""},
		{"run: serve $(PORT), ports: {http: 8100}", "failed to listen on TCP port 8100: Address already in use", ""},
		{"run: serve, ports: {http: {at: 8100, listen: 9000}}", python, ""},
		{"run: serve, ports: {http: 8100}", "listen tcp :9090: bind: address already in use", ""},
		{"image: nginx, ports: {http: 8100}", "listen tcp :8100: bind: address already in use", ""},
	} {
		file, err := spec.Parse("", []byte("edition: 2\nname: shop\nchildren:\n- {id: db, run: db, ports: {sql: 5432}}\n- {id: web, "+tt.keys+"}\n"))
		if err != nil {
			t.Fatal(err)
		}
		path := "shop/web"
		if file.Children[1].Many() {
			path += "/2"
		}
		got := Explain(&file, path, []string{"starting", tt.output, "shutting down"})
		if !strings.HasPrefix(got, tt.want) || tt.want == "" && got != "" {
			t.Errorf("%s, after %q:\n got %q\nwant %q", tt.keys, tt.output, got, tt.want)
		}
	}
}
