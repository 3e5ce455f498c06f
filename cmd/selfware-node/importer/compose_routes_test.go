package importer

import (
	"path/filepath"
	"strings"
	"testing"
)

// traefikLabels returns the key labels. Each label is given without "traefik.http.", and a space separates them.
func traefikLabels(labels string) string {
	return "labels: ['traefik.http." + strings.Join(strings.Fields(labels), "', 'traefik.http.") + "']"
}

const hostRule = "routers.a.rule=Host(`a.example.com`) "

// importRoutes returns the tree file of a case with its line breaks, and the warnings.
func importRoutes(t *testing.T, c imageCase) (text, warnings string) {
	result, err := Import(filepath.Join(writeProject(t, imageCaseFiles), "compose.yaml"), []byte(c.composeFile()), Options{Edition: 2})
	if err != nil {
		t.Fatalf("%s: %v", c.keys, err)
	}
	return result.Text, result.Warnings
}

func TestRoutesOfProxiesBecomeURLs(t *testing.T) {
	for _, c := range []imageCase{
		{traefikLabels(hostRule + "services.x.loadbalancer.server.port=3000"), "", `{listen: 3000, optional: true, ready: listening, url: "https://a.example.com"}`, ""},
		{"expose: [8000], " + traefikLabels(hostRule+"routers.a.entrypoints=web"), "", `listen: 8000, optional: true, ready: listening, url: "http://a.example.com"`, ""},
		{traefikLabels(hostRule + "routers.a.entrypoints=web routers.a.middlewares=up middlewares.up.redirectscheme.scheme=https routers.b.rule=Host(`a.example.com`) routers.b.tls=true"), "",
			`url: "https://a.example.com"}`, "http://a"},
		{traefikLabels("routers.a.rule=(Host(`a.test`)||Host(`b.test`))&&PathPrefix(`/api`) routers.a.middlewares=cut@docker middlewares.cut.stripprefix.prefixes=/api"), "",
			`url: ["https://a.test/api", "https://b.test/api"], strip_path: true`, ""},
		{traefikLabels(hostRule + "routers.b.rule=Host(`a.example.com`)&&PathPrefix(`/admin`) routers.b.middlewares=lan middlewares.lan.ipallowlist.sourcerange=10.0.0.0/8"), "",
			`url: "https://a.example.com/admin", allow: [`, ""},
		{traefikLabels(hostRule), "proxy: {image: 'traefik:v3', ports: ['80:80']}", "the proxy is no longer needed", "publish"},
		{"labels: {caddy: 'a.test, b.test', caddy.reverse_proxy: '{{upstreams 81}}'}", "", `listen: 81, optional: true, ready: listening, url: ["https://a.test", "https://b.test"]`, ""},
		{"environment: {VIRTUAL_HOST: a.test, VIRTUAL_PORT: 82, LETSENCRYPT_HOST: a.test}", "", `listen: 82, optional: true, ready: listening, url: "https://a.test"`, ""},
		{"labels: ['traefik.enable=false', 'traefik.http.routers.a.rule=Host(`a.test`)']", "", "image: app", "url"},
	} {
		text, _ := importRoutes(t, c)
		if !strings.Contains(text, c.want) || c.unwanted != "" && strings.Contains(text, c.unwanted) {
			t.Errorf("%s: want %s and not %q in:\n%s", c.keys, c.want, c.unwanted, text)
		}
	}
}

func TestRestrictedRoutesBecomeComments(t *testing.T) {
	for _, c := range []imageCase{
		{traefikLabels(hostRule + "routers.a.middlewares=auth middlewares.auth.basicauth.users=x"), "", "the middleware auth", ""},
		{traefikLabels(hostRule + "routers.a.middlewares=sso@file"), "", "the middleware sso@file", ""},
		{traefikLabels(hostRule + "routers.b.rule=Host(`a.example.com`)&&PathPrefix(`/admin`) routers.b.middlewares=auth"), "", "the middleware auth", ""},
		{traefikLabels(hostRule + "routers.a.entrypoints=vpn"), "", "the entry point vpn", ""},
		{traefikLabels(hostRule + "routers.a.tls.options=mutual"), "", "option tls.options", ""},
		{traefikLabels("routers.a.rule=Host(`a.test`)&&ClientIP(`10.0.0.0/8`)"), "", "cannot express the rule", ""},
		{traefikLabels("routers.a.rule=Host(`a.test`)&&!PathPrefix(`/admin`)"), "", "cannot express the rule", ""},
		{traefikLabels("routers.a.rule=Host(`a.test`)||Host(`b.test`)&&PathPrefix(`/x`)"), "", "cannot express the rule", ""},
		{traefikLabels(hostRule), "proxy: {image: traefik, command: --entrypoints.websecure.http.middlewares=auth}", "entry points of proxy", ""},
		{traefikLabels(hostRule), "proxy: {image: traefik, ports: ['10.0.0.1:443:443']}", "only one address", ""},
		{"labels: {caddy: a.test, caddy.reverse_proxy: '{{upstreams}}', caddy.basicauth.bob: x}", "", "the directive basicauth.bob", ""},
		{"environment: {VIRTUAL_HOST: a.test, NETWORK_ACCESS: internal}", "", "NETWORK_ACCESS=internal", ""},
		{"environment: {VIRTUAL_HOST: a.test}", "proxy: {image: nginxproxy/nginx-proxy, volumes: ['./conf:/etc/nginx/htpasswd']}", "may ask for a password", ""},
	} {
		text, warnings := importRoutes(t, c)
		if !strings.Contains(warnings, c.want) || !strings.Contains(text, "# For the port http: url: ") || matchesRegexp(`(?m)^[^#\n]*url: `, text) {
			t.Errorf("%s: want the warning %q and only a comment in:\n%s\n%s", c.keys, c.want, text, warnings)
		}
	}
}

func TestURLIsSuggestedForPort80(t *testing.T) {
	for ports, want := range map[string]bool{"'80:8000'": true, "'8080:80'": false, "'127.0.0.1:80:80'": false, "'80:80/udp'": false} {
		text, _ := importRoutes(t, imageCase{keys: "ports: [" + ports + "]"})
		if strings.Contains(text, "replace publish: 80 with url") != want {
			t.Errorf("%s: the suggestion should be there: %v\n%s", ports, want, text)
		}
	}
}

func TestBackupIsSuggestedOnceForASharedVolume(t *testing.T) {
	for volumes, want := range map[string]int{"'files:/a'": 1, "'files:/a', 'own:/b'": 2} {
		file := "services: {a: {image: app, volumes: ['files:/a']}, b: {image: app, volumes: [" + volumes + "]}}\nvolumes: {files: {}, own: {}}"
		result, err := Import(filepath.Join(t.TempDir(), "compose.yaml"), []byte(file), Options{Edition: 2})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(result.Text, "# backup:"); got != want {
			t.Errorf("%d suggestions, want %d:\n%s", got, want, result.Text)
		}
	}
}
