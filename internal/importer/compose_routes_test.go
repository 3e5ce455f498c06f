package importer

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/site"
)

// traefikLabels returns the key labels. A space separates the labels, and "traefik.http." is left out.
func traefikLabels(labels string) string {
	return "labels: " + yamlList(strings.Fields(cachedRegexp(`(^| )(routers|services|middlewares)\.`).ReplaceAllString(labels, " traefik.http.$2.")))
}

// traefikWith returns a public Traefik with further flags and keys.
func traefikWith(flags, keys string) string {
	flags = "--providers.docker --entrypoints.web.address=:80 --entrypoints.websecure.address=:443 " + flags
	return "proxy: {image: 'traefik:v3', " + publicPorts + "command: " + yamlList(strings.Fields(flags)) + ", " + keys + "}, "
}

func caddyWith(keys string) string {
	return "proxy: {image: lucaslorentz/caddy-docker-proxy, " + publicPorts + keys + "}, "
}
func nginxWith(keys string) string {
	return "proxy: {image: nginxproxy/nginx-proxy, " + publicPorts + keys + "}, "
}
func caddyLabels(more string) string {
	return "labels: {caddy: a.test, caddy.reverse_proxy: '{{upstreams 81}}', " + more + "}"
}
func nginxVariables(more string) string {
	return "environment: {VIRTUAL_HOST: a.test, VIRTUAL_PORT: 82, " + more + "}"
}

const (
	publicPorts     = "ports: ['80:80', '443:443'], "
	hostRule        = "routers.a.rule=Host(`a.test`) "
	portLabel       = "services.a.loadbalancer.server.port=3000 "
	siteRoute       = hostRule + portLabel
	adminRule       = "routers.b.rule=Host(`a.test`)&&PathPrefix(`/admin`) "
	adminFolderRule = "routers.b.rule=Host(`a.test`)&&PathPrefix(`/admin/`) "
	otherPort       = "services.b.loadbalancer.server.port=81 "
	officeOnly      = "middlewares.lan.ipallowlist.sourcerange=10.0.0.0/8 "
	redirect        = "routers.r.entrypoints=web routers.r.middlewares=up middlewares.up.redirectscheme.scheme=https "
	saltAndSum      = "0123456789012345678901234567890123456789012345678901x"
	escapedHash     = "$$2y$$05$$" + saltAndSum
	password        = "middlewares.pw.basicauth.users=bob:" + escapedHash + " "
	staticFile      = "providers: {docker: {}}\nentryPoints:\n  web:\n    address: ':443'\n"
)

var routeFiles = map[string]string{
	"static/traefik.yml": staticFile, "guarded.yml": staticFile + "    http: {middlewares: [sso@file]}", "traefik.toml": "[api]",
	"lan/a.yml":        "http: {middlewares: {lan: {ipAllowList: {sourceRange: [10.0.0.0/8, 192.0.2.1]}}}}",
	"router/sub/a.yml": "http: {routers: {x: {rule: 'Host(`a.test`) && Path(`/x`)', service: a@docker}}}",
	"mutual/a.yml":     "tls: {options: {default: {clientAuth: {caFiles: [ca.crt]}}}}",
	"sso.labels":       "traefik.http.routers.a.middlewares=sso", "site.env": "VIRTUAL_HOST=a.test\nVIRTUAL_PORT=82", "lan.env": "NETWORK_ACCESS=internal",
	"users/a.test": "bob:$2y$05$" + saltAndSum, "md5/a.test": "bob:$apr1$x$" + saltAndSum, "certs/a.test.crt": "", "ca/ca.crt": "",
	"large/default": "# uploads\nclient_max_body_size 1g; # enough", "deny/a.test": "gzip on; deny all;",
	"app/Dockerfile": "EXPOSE 3000/tcp", "labelled/Dockerfile": "LABEL traefik.http.routers.a.middlewares=sso",
}

// importRoutes returns the tree file of a case with its line breaks, and the warnings.
func importRoutes(t *testing.T, c imageCase) (text, warnings string) {
	const networks = "\nnetworks: {back: {internal: true}, side: {}, local: {driver_opts: {com.docker.network.bridge.host_binding_ipv4: 127.0.0.1}}}"
	result, err := Import(filepath.Join(writeProject(t, routeFiles), "compose.yaml"), []byte(c.composeFile()+networks), Options{})
	if err != nil {
		t.Fatalf("%s: %v", c.keys, err)
	}
	if strings.Contains(result.Text+result.Warnings, saltAndSum) {
		t.Errorf("%s: a hash is in:\n%s\n%s", c.keys, result.Text, result.Warnings)
	}
	return result.Text, result.Warnings
}

func withoutCommentLines(text string) string {
	return cachedRegexp(`(?m)^ *#.*`).ReplaceAllString(text, "")
}

func TestPublicRoutesBecomeURLs(t *testing.T) {
	const open = `url: "https://a.test"}`
	public := traefikWith("", "")
	for _, c := range []imageCase{
		{traefikLabels(siteRoute), public, "{listen: 3000, optional: true, ready: listening, " + open, "publish"},
		{traefikLabels(siteRoute), "proxy: {image: traefik, network_mode: host}", open, ""},
		{traefikLabels(siteRoute), "proxy: {image: traefik, ports: ['443:8443'], environment: ['TRAEFIK_ENTRYPOINTS_X_ADDRESS=:8443']}", open, ""},
		{traefikLabels(siteRoute), "proxy: {image: traefik, ports: ['443:443'], volumes: ['./static:/etc/traefik']}", open, ""},
		{traefikLabels(siteRoute), traefikWith("--certificatesresolvers.x.acme.email=${SHOP_NONE} --certificatesresolvers.x.acme.storage=/x/acme.json", "volumes: ['x:/x']"), open, ""},
		{traefikLabels(siteRoute), traefikWith("--entrypoints.web.http.redirections.entrypoint.to=websecure", ""), open, ""},
		{traefikLabels(siteRoute), traefikWith("", traefikLabels(redirect+"routers.r.rule=HostRegexp(`.+`) routers.b.rule=Host(`b.test`) routers.b.middlewares=sso")), open, "b.test"},
		{traefikLabels(siteRoute), public + "b: {image: b, " + traefikLabels(adminRule+"traefik.enable=false") + "}", open, "admin"},
		{traefikLabels(siteRoute), public + "b: {image: b, " + traefikLabels(adminRule+otherPort) + "}", `url: "https://a.test/admin"}`, ""},
		{traefikLabels(siteRoute + "traefik.enable=True zone=x"), traefikWith("--providers.docker.exposedByDefault=false --providers.docker.constraints=Label(`zone`,`x`)", ""), open, ""},
		{"deploy: {" + traefikLabels(siteRoute) + "}", traefikWith("--providers.docker.swarmmode", ""), open, ""},
		{"ports: ['81:81'], expose: [81], " + traefikLabels(hostRule+"routers.a.entrypoints=web"), public, `url: "http://a.test"`, "listen: 80"},
		{"build: app, " + traefikLabels(hostRule), public, "{listen: 3000, optional: true, ready: listening, " + open, ""},
		{"image: traefik/whoami, " + traefikLabels(hostRule), public, "{listen: 80, optional: true, ready: listening, " + open, ""},
		{traefikLabels(siteRoute + "routers.a.entrypoints=web"), traefikWith("--entrypoints.web.http.tls", ""), open, ""},
		{traefikLabels(portLabel + adminRule + "routers.b.tls=true " + redirect + "routers.r.rule=Host(`a.test`)"), public, `url: "https://a.test/admin"}`, `a.test"`},
		{traefikLabels(portLabel + "routers.a.rule=(Host(`a.test`)||Host(`b.test`))&&PathPrefix(`/api`) routers.a.middlewares=cut@docker middlewares.cut.stripprefix.prefixes=/api"), public,
			`url: ["https://a.test/api", "https://b.test/api"], strip_path: true`, ""},
		{traefikLabels(siteRoute + "routers.a.middlewares=h middlewares.h.headers.stsSeconds=1"), public, open, ""},
		{traefikLabels(siteRoute + adminFolderRule + officeOnly + "routers.b.middlewares=lan"), public, `url: "https://a.test/admin", allow: [`, ""},
		{traefikLabels(siteRoute + "routers.a.middlewares=lan@file"), traefikWith("--providers.file.directory=/d", "volumes: ['./lan:/d']"), `allow: ["10.0.0.0/8", "192.0.2.1"]`, open},
		{traefikLabels(siteRoute + officeOnly + "routers.a.tls=true"), traefikWith("--entrypoints.websecure.http.middlewares=lan@docker", ""), "allow: [", open},
		{caddyLabels("caddy.encode: gzip"), caddyWith("labels: {caddy.email: a@a.test}, volumes: ['x:/data']"), "listen: 81, optional: true, ready: listening, " + open, ""},
		{"env_file: site.env", nginxWith("volumes: ['./large:/etc/nginx/vhost.d']"), `listen: 82, optional: true, ready: listening, url: "http://a.test"`, ""},
		{nginxVariables(""), nginxWith("volumes: ['./certs:/etc/nginx/certs']"), open, ""},
		{nginxVariables("LETSENCRYPT_HOST: a.test"), nginxWith("volumes: ['x:/etc/nginx/certs', 'y:/etc/nginx/vhost.d']") + "b: {image: acme-companion, volumes_from: [proxy]}", open, ""},
	} {
		text, _ := importRoutes(t, c)
		if live := withoutCommentLines(text); !strings.Contains(live, c.want) || c.unwanted != "" && strings.Contains(live, c.unwanted) {
			t.Errorf("%s, %s: want %s and not %q in:\n%s", c.keys, c.others, c.want, c.unwanted, text)
		}
	}
}

func TestPasswordsBecomeBasicAuth(t *testing.T) {
	for _, c := range []imageCase{
		{"ports: ['81:3000'], " + traefikLabels(siteRoute+password+"routers.a.middlewares=all middlewares.all.chain.middlewares=pw"), traefikWith("", ""), "those of the middleware pw", ""},
		{traefikLabels(siteRoute + "routers.a.middlewares=pw middlewares.pw.basicauth.usersfile=/u/a.test"), traefikWith("", "volumes: ['./users:/u']"), "shop/htpasswd < ./users/a.test", ""},
		{caddyLabels("caddy.basic_auth.bob: '" + escapedHash + "'"), caddyWith(""), "those of the labels caddy.basic_auth of a", ""},
		{nginxVariables(""), nginxWith("volumes: ['./users:/etc/nginx/htpasswd']"), "shop/htpasswd < ./users/a.test", ""},
	} {
		text, warnings := importRoutes(t, c)
		if !strings.Contains(text, `//a.test", basic_auth: shop/htpasswd}`) || !strings.Contains(text, c.want) || !strings.Contains(warnings, c.want) {
			t.Errorf("%s: want basic_auth and the step %q in:\n%s\n%s", c.keys, c.want, text, warnings)
		}
	}
}

// checkNoURL checks that a project gets no url, and a warning with the reason.
func checkNoURL(t *testing.T, keys, others, reason string) {
	t.Helper()
	text, warnings := importRoutes(t, imageCase{keys: keys, others: others})
	if !strings.Contains(warnings, reason) || strings.Contains(withoutCommentLines(text), "url: ") {
		t.Errorf("%s, %s: want the warning %q and no url in:\n%s\n%s", keys, others, reason, text, warnings)
	}
}

func TestClosedRouteIsAComment(t *testing.T) {
	text, _ := importRoutes(t, imageCase{keys: traefikLabels(siteRoute + password + "routers.a.middlewares=pw")})
	if !matchesRegexp(`# For the port \S+: url: "https://a.test", basic_auth: shop/htpasswd\n`, text) {
		t.Errorf("the comment is missing in:\n%s", text)
	}
}

func TestTraefikMustBePublic(t *testing.T) {
	bare := func(keys string) string { return "proxy: {image: traefik, " + keys + "}" }
	withFiles := func(source string) string {
		return traefikWith("--providers.file.directory=/d", "volumes: ['"+source+":/d']")
	}
	for _, c := range [][2]string{
		{"", "no service of the project has the image traefik"},
		{"proxy: {image: ours/traefik, " + publicPorts + "}", "official image"},
		{"proxy: {image: 'traefik:1.7', " + publicPorts + "}", "Traefik 2 and 3"},
		{traefikWith("", "") + "b: {image: traefik}", "proxy or b"},
		{bare(""), "is not published"},
		{bare("ports: ['443:443/udp', '80']"), "is not published"},
		{bare("ports: ['10.0.0.1:443:443', '8080:8080']"), "only on 10.0.0.1"},
		{bare("ports: ['${SHOP_NONE}:80:80']"), "${SHOP_NONE}"},
		{bare("ports: ['8443:443']"), "as port 8443"},
		{bare("network_mode: host, command: '--entrypoints.web.address 127.0.0.1:80'"), "listens only on"},
		{bare(publicPorts + "command: --providers.docker=false"), "provider docker is off"},
		{bare(publicPorts + "env_file: none.env"), "cannot read the env_file"},
		{bare(publicPorts + "volumes: ['./guarded.yml:/traefik.yml']"), "sso@file"},
		{bare(publicPorts + "volumes: ['./traefik.toml:/traefik.toml']"), "only plain YAML"},
		{bare(publicPorts + "volumes: ['x:/etc/traefik']"), "cannot see the configuration"},
		{bare(publicPorts + "configs: [{source: inline, target: /traefik.yml}]"), "cannot see the configuration"},
		{traefikWith("", "build: app"), "official image"},
		{traefikWith("", "profiles: [x]"), "is not started"},
		{traefikWith("", "networks: [back]"), "internal networks"},
		{traefikWith("", "networks: [default, local]"), "only on 127.0.0.1"},
		{traefikWith("", "networks: [side]"), "shares no network"},
		{traefikWith("", "network_mode: 'service:a'"), "network_mode: service:a"},
		{traefikWith("", "entrypoint: /start"), "the key entrypoint"},
		{traefikWith("", "volumes: ['./lan:/new']"), "the mount /new"},
		{traefikWith("", "environment: [TRAEFIK_ENTRYPOINTS_WEB_HTTP_MIDDLEWARES=sso]"), "apart from its other settings"},
		{traefikWith("", traefikLabels(adminRule+"routers.b.service=a")), "a route of proxy for a.test/admin"},
		{traefikWith("--new", ""), "the setting new"},
		{traefikWith("${SHOP_NONE}", ""), "more than flags"},
		{traefikWith("--providers.docker.exposedbydefault=false", ""), "lacks traefik.enable"},
		{traefikWith("--providers.docker.constraints=Label(`zone`,`x`)", ""), "constraint"},
		{traefikWith("--providers.docker.swarmmode", ""), "only deploy.labels"},
		{traefikWith("--entrypoints.websecure.http.tls.options=x", ""), "tls.options"},
		{traefikWith("--entrypoints.vpn.address=:81 --entrypoints.vpn.asdefault", ""), "port 81"},
		{withFiles("./router"), "the router x in a file"},
		{withFiles("./mutual"), "clientauth"},
		{withFiles("./none"), "cannot see the configuration"},
	} {
		checkNoURL(t, traefikLabels(siteRoute), c[0], c[1])
	}
}

func TestRestrictionsInTraefikLabelsCloseTheHost(t *testing.T) {
	for _, c := range [][2]string{
		{"traefik.enable=0", "the route is off"},
		{"traefik.new=1", "the label traefik.new"},
		{"traefik.tcp.routers.t.rule=HostSNI(`*`)", "TCP router"},
		{"routers.a.entrypoints=vpn", `no entry point "vpn"`},
		{"routers.a.tls.options=mutual", "option tls.options"},
		{"routers.a.middlewares=${SHOP_NONE}", "${SHOP_NONE}"},
		{"routers.a.middlewares=m middlewares.m.basicauth.users=bob:$$apr1$$" + saltAndSum, "htpasswd -nB"},
		{"routers.a.middlewares=m middlewares.m.chain.middlewares=m,m", "more than 50 middlewares"},
		{"routers.a.middlewares=m middlewares.m.headers.customrequestheaders.x-admin=", "x-admin"},
		{"routers.a.middlewares=m middlewares.m.stripprefix.prefixes=/x", "strip_path"},
		{"routers.a.middlewares=pw " + password + "middlewares.pw.basicauth.headerfield=X-User", "forge"},
		{"routers.a.middlewares=lan " + officeOnly + "middlewares.lan.ipallowlist.ipstrategy.depth=1", "ipstrategy"},
		{"routers.a.entrypoints=web " + redirect + "routers.r.rule=HostRegexp(`.+`)", "redirects it to HTTPS"},
		{adminRule + "routers.b.middlewares=sso", "the middleware sso"},
		{adminRule + officeOnly + "routers.b.middlewares=lan", "/admin.php"},
		{adminRule + officeOnly + "routers.a.middlewares=lan routers.a.priority=100", "priority"},
		{adminFolderRule + officeOnly + "routers.a.middlewares=lan", "would also match /admin"},
		{"routers.b.rule=Host(`A.test`) " + officeOnly + "routers.b.middlewares=lan", "a different route"},
		{"routers.b.rule=Host(`b.test`)||PathPrefix(`/x`)", "for any host"},
		{"routers.b.rule=Host(`${SHOP_NONE}b.test`)", "${SHOP_NONE}"},
		{"routers.a.rule=Host(`a.test`)&&Header(`Key`,`" + saltAndSum + "`)", "use of Header"},
		{"routers.a.rule=Host(`a.test`)&&!PathPrefix(`/admin`)", "use of !"},
		{"routers.a.rule=(Host(`a.test`)", "cannot read its rule"},
	} {
		checkNoURL(t, traefikLabels(siteRoute+c[0]), traefikWith("", ""), c[1])
	}
}

func TestOtherSettingsCloseTheHost(t *testing.T) {
	labels, public := traefikLabels(siteRoute), traefikWith("", "")
	guard := traefikLabels(adminFolderRule + otherPort + officeOnly + "routers.b.middlewares=lan")
	for _, c := range [][3]string{
		{traefikLabels(hostRule), public, "port is not certain"},
		{"ports: ['127.0.0.1:9229:9229'], " + traefikLabels(hostRule), public, "port is not certain"},
		{"build: app, expose: [9229], " + traefikLabels(hostRule), public, "port is not certain"},
		{"label_file: sso.labels, " + labels, public, "the middleware sso"},
		{"label_file: none.labels, " + labels, public, "cannot read the label_file"},
		{"build: labelled, " + labels, public, "into its image"},
		{"profiles: [x], " + labels, public, "a is not started"},
		{labels, public + "b: {image: b, network_mode: host, " + guard + "}", "a route of b"},
		{labels, public + "b: {image: b, command: 'x (', " + guard + "}", "cannot have port 81 of b"},
		{labels, public + "b: {image: b, command: '--upstream=http://a', " + traefikLabels(adminRule+otherPort) + "}", "b may guard a"},
		{caddyLabels(""), "proxy: {image: caddy-docker-proxy, ports: ['80:80']}", "port 443"},
		{caddyLabels("caddy.import: sso"), caddyWith(""), "the directive import"},
		{caddyLabels("caddy.basic_auth: /x*, caddy.basic_auth.bob: '" + escapedHash + "'"), caddyWith(""), "the directive basic_auth"},
		{caddyLabels("caddy_1: a.test/x, caddy_1.reverse_proxy: '{{upstreams}}'"), caddyWith(""), "the address a.test/x"},
		{caddyLabels(""), caddyWith("labels: {caddy: '*.test', caddy.respond: 403}"), "a route of proxy for *.test"},
		{caddyLabels(""), caddyWith("labels: {caddy.default_bind: 127.0.0.1}"), "default_bind"},
		{caddyLabels(""), caddyWith("environment: [CADDY_DOCKER_LABEL_PREFIX=x]"), "LABEL_PREFIX"},
		{caddyLabels(""), caddyWith("environment: [CADDY_INGRESS_NETWORKS=side]"), "ingress network"},
		{caddyLabels(""), caddyWith("command: docker-proxy --caddyfile-path=/data/x"), "--caddyfile-path"},
		{nginxVariables(""), "", "has the image nginx-proxy"},
		{"env_file: [site.env, lan.env]", nginxWith(""), "NETWORK_ACCESS=internal"},
		{nginxVariables("VIRTUAL_PATH: null"), nginxWith(""), "${VIRTUAL_PATH}"},
		{nginxVariables(""), nginxWith("environment: [HTTP_PORT=81]"), "HTTP_PORT"},
		{nginxVariables(""), nginxWith("volumes: ['./md5:/etc/nginx/htpasswd']"), "htpasswd -nB"},
		{nginxVariables(""), nginxWith("volumes: ['./none:/etc/nginx/htpasswd']"), "cannot see"},
		{nginxVariables(""), nginxWith("volumes: ['x:/etc/nginx/vhost.d']"), "cannot see"},
		{nginxVariables(""), nginxWith("volumes: ['./deny:/etc/nginx/vhost.d']"), "the directive deny"},
		{nginxVariables(""), nginxWith("volumes: ['./ca:/etc/nginx/certs']"), "certificates of clients"},
		{nginxVariables(""), nginxWith("volumes: ['./large/default:/app/nginx.tmpl']"), "the mount /app/nginx.tmpl"},
	} {
		checkNoURL(t, c[0], c[1], c[2])
	}
}

func TestPortsThatDockerDoesNotPublish(t *testing.T) {
	for _, c := range []imageCase{
		{"networks: [back], ports: ['81:81']", "", "because it is only on internal networks", "publish"},
		{"network_mode: none, ports: ['81:81']", "", "because it has network_mode: none", "publish"},
		{"networks: [local], ports: ['81:81']", "", "only on 127.0.0.1", "publish"},
	} {
		text, warnings := importRoutes(t, c)
		if !strings.Contains(warnings, c.want) || strings.Contains(withoutCommentLines(text), c.unwanted) {
			t.Errorf("%s: want the warning %q and no %s in:\n%s\n%s", c.keys, c.want, c.unwanted, text, warnings)
		}
	}
	text, warnings := importRoutes(t, imageCase{keys: "networks: [back, default], ports: ['81:81']", others: "b: {image: b}"})
	if warnings != "" || !strings.Contains(text, "publish: 81") {
		t.Errorf("want a published port and no warning:\n%s\n%s", text, warnings)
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
		result, err := Import(filepath.Join(t.TempDir(), "compose.yaml"), []byte(file), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(result.Text, "# backup:"); got != want {
			t.Errorf("%d suggestions, want %d:\n%s", got, want, result.Text)
		}
	}
}

func TestLimitsOfRoutes(t *testing.T) {
	hosts := strings.Repeat("a.test,", site.MaxRoutes+1)
	checkNoURL(t, "environment: {VIRTUAL_PORT: 82, VIRTUAL_HOST: '"+hosts+"'}", nginxWith(""), "more than 4096 routes")

	dir := writeProject(t, map[string]string{"default": strings.Repeat("\n", MaxFile+1)})
	checkNoURL(t, nginxVariables(""), nginxWith("volumes: ['"+dir+":/etc/nginx/vhost.d']"), "larger than")
}
