package importer

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/syntax/expand"
)

// imageCase has the keys of a service named a, and the other services of its project.
type imageCase struct{ keys, others, want, unwanted string }

func (c imageCase) composeFile() string {
	image := "image: app, "
	if matchesRegexp(`\b(image|build):`, c.keys) {
		image = ""
	}
	return "services: {a: {" + image + c.keys + "}, " + c.others + "}\n" +
		"secrets: {key: {environment: KEY}, ssh: {file: id_rsa}}\nconfigs: {site: {file: conf/site.conf}, inline: {content: x}}\nvolumes: {nfs: {driver_opts: {type: nfs}}}"
}

// imageCaseFiles are the other files of the project of an imageCase.
var imageCaseFiles = map[string]string{
	"conf/site.conf": "upstream b:9000;", "pg/PG_VERSION": "16", "empty/.gitkeep": "", "app.env": "A=file\nB=$$(id)", "ui/package.json": "{}",
	"id_rsa": "-----BEGIN OPENSSH PRIVATE KEY-----",
}

// workingImageCases are imported without a warning, and without a setting that is not carried over.
var workingImageCases = []imageCase{
	{"command: worker -v", "", "image: app run: [worker, -v]", "docker"},
	{"build: ., entrypoint: ./api", "", `image: "docker-daemon:shop-a:latest" entrypoint: [./api]`, "run:"},
	{"build: ., image: example.com/app:2", "", "docker-daemon:example.com/app:2", "latest"},
	{"build: ., profiles: [x]", "", "docker compose build a", "images"},
	{"command: worker", "b: {build: ., image: 'app:latest'}", `image: "docker-daemon:app:latest" run: [worker]`, "image: app"},
	{"command: worker", "b: {build: ., image: 'app:2'}", "image: app run: [worker]", "latest"},
	{"pull_policy: never", "", "docker-daemon:app:latest", "Build"},
	{`entrypoint: [""], command: app`, "", "entrypoint: [] run: [app]", "root"},
	{"user: '70:71', working_dir: /app", "", `dir: /app user: "70" group: "71"`, "root"},
	{"env_file: [app.env, {path: none.env, required: false}], environment: [A=own]", "", `env: A: own B: {encrypt: "$(id)"}`, "env_file:"},
	{"environment: [SHOP_SET, SHOP_NONE]", "", "env: SHOP_SET: {encrypt: here} env_unset: [SHOP_NONE] stop_signal_to", "env_inherit"},
	{"build: ui, stdin_open: true", "", `CI: "true"`, "no input"},
	{"cap_drop: [ALL], cap_add: [CHOWN]", "", "capabilities: [chown] capabilities_for: root", "kill"},
	{"cap_drop: [ALL]", "", "capabilities: []", "capabilities_for"},
	{"cap_drop: [NET_RAW], user: app", "", "sys_chroot] capabilities_for: root", "net_raw"},
	{"cap_drop: [MKNOD], cap_add: [NET_ADMIN]", "", "kill, net_admin,", "mknod"},
	{"secrets: [{source: key, target: api.key}]", "", "secrets: api.key: shop/key", "<"},
	{"labels: [x], shm_size: 1g, platform: linux/amd64, privileged: false", "", "Not needed here: labels, shm_size, platform, privileged.", "not carried"},
	{"init: true", "", "init: true restart_type: transient", "stop_signal_to"},
	{"cpus: '0.0', mem_limit: 0, pids_limit: -1", "", "image: app", "limits"},
	{"init: false", "", "stop_signal_to: first", "init:"},
	{"secrets: [{source: key, uid: '70', mode: 0440}]", "", `key: {secret: shop/key, owner: "70", mode: 440}`, "group"},
	{"secrets: [ssh]", "", "ssh: {secret: shop/ssh, ", "mode: 444"},
	{"restart: 'no'", "", "max_restarts: 0 on_exhausted: give_up", "temporary"},
	{"healthcheck: {test: [NONE]}", "", "image: app", "probe"},
	{"healthcheck: {test: [CMD, ok], start_period: 1h}", "", "start_timeout: 2h", "liveness:"},

	{"ports: ['8080:80', '53:53/udp']", "", "http: {listen: 80, publish: 8080, optional: true, ready: listening} dns-udp:", "expose"},
	{"ports: ['8080:80'], scale: 2", "", "http: {listen: 80, publish: 8080, optional: true}", "ready:"},
	{"ports: ['127.0.0.1:8080:80', '[::1]:8080:80']", "", "{listen: 80, at: 8080, optional", "publish"},
	{"ports: ['127.0.0.2:81:80']", "", `{listen: 80, at: "127.0.0.2:81", optional`, "publish"},
	{"ports: ['80:80', '81:80']", "", "http-80: {listen: 80, publish: 81,", "expose"},
	{"ports: ['9000-9001:7000-7001']", "", "app-7001: {listen: 7001, publish: 9001,", "7002"},
	{"ports: [80]", "", "Add publish", "publish:"},
	{"expose: [80, 1000-2000]", "b: {image: b, ports: ['80:80']}", "{listen: 80, optional", "1000"},
	{"ports: ['127.0.0.1:9229:9229']", "b: {image: b, depends_on: [a]}", "expose: inside", "readiness"},
	{"ports: ['1:1', '2:2'], environment: {PORT: 2}", "", "port_from: env", "ports: app-2:"},
	{"ports: ['1:1'], environment: {PORT: ':80'}", "", `PORT: ":80"`, "listen: 80"},
	{"environment: {PORT: 2}", "", `PORT: "2"`, "ports:"},
	{"environment: {DB_HOST: b, DB_PORT: 5433}", "b: {image: b}", "app: {listen: 5433,", "publish"},
	{"volumes: ['./conf:/etc/app:ro']", "b: {image: b}", "listen: 9000", "is data"},
	{"command: jobs", "b: {image: b, ports: ['1:1']}", "run: [jobs]", "expose:"},
	{"links: ['b:db'], extra_hosts: ['mail:192.0.2.1']", "b: {image: b}", `hosts: mail: "192.0.2.1" db: b`, " b: b"},
	{"ports: ['1:1']", "shop: {image: b, container_name: main}", "main: shop/shop", "stage"},
	{"hostname: rabbit", "", "hostname: rabbit", "not the host name"},
	{"extra_hosts: ['gate:host-gateway']", "", "gate: host-gateway", "no fixed IP address"},
	{"healthcheck: {test: [CMD, ok], interval: 20s}", "", "delay: 20s", "liveness:"},
	{"healthcheck: {test: [CMD, ok], interval: 1h}", "", "delay: 2m", "liveness:"},
	{"hostname: front", "b: {image: b, container_name: tool, profiles: [x]}", "front: a", "stage"},

	{"volumes: ['data:/data', /app/cache], tmpfs: ['/tmp:rw']", "", "volumes: data: /data a-cache: /app/cache scratch: - {empty: /tmp, in_memory: true}", "mounts"},
	{"volumes: ['a.b:/x', 'A-b:/y']", "", "a-b: /x A-b-", "mounts"},
	{"volumes: ['./none:/srv/x', './empty:/srv/y']", "", "volumes: a-x: /srv/x a-y: /srv/y", "mounts"},
	{"volumes: ['./conf/site.conf:/etc/a.conf']", "", "mounts: /etc/a.conf: ./conf/site.conf", "Create"},
	{"volumes: ['.:/app:ro'], env_file: app.env", "", "Move ./app.env if it has passwords", "is data"},
	{"volumes: ['d:/d']", "b: {image: b, volumes: ['d:/e:ro']}", "d: {path: /e, shared: true, read_only: true}", "mounts:"},
	{"volumes: ['d:/d', 'd:/e', /own], scale: 2", "", "d: [{path: /d, shared: true}, {path: /e, shared: true}] a-own: /own", "mounts:"},
	{"volumes: ['./pg/PG_VERSION:/v']", "", "a-v: {path: /v, subfolder: PG_VERSION}", "mounts:"},
	{"configs: [site]", "", "mounts: /site: ./conf/site.conf", "read-only"},
	{"volumes: ['/etc/localtime:/etc/localtime']", "", "{host: /etc/localtime, read_only: true}", "Before"},
	{"volumes: ['/srv/media:/media']", "", "/srv/media is data in the volume a-media", "mounts:"},
	{"image: postgres:16, volumes: ['./pg:/var/lib/postgresql/data']", "", "volumes import shop --compose compose.yaml", "mounts"},
	{"image: postgres:16, volumes: ['./pg:/docker-entrypoint-initdb.d']", "", "a-data: /var/lib/postgresql/data", "is data"},
	{"image: postgres, volumes: ['d:/var/lib/postgresql/data']", "", "PGDATA: /var/lib/postgresql/data", "mounts"},
	{"image: redis, tmpfs: /data", "", "scratch: - {empty: /data, in_memory: true}", "volumes"},

	{"depends_on: [b]", "b: {image: b}", "children: - id: b", "strategy"},
	{"depends_on: [b]", "b: {working_dir: /, command: db}", "- id: stage-2", "stage-3"},
	{"depends_on: {b: {condition: service_healthy}}", "b: {image: b, command: c}, c: {image: c}", "expose: inside port_from: env - id: stage-2", "stage-3"},
	{"depends_on: {b: {condition: service_healthy}}", "b: {image: b}", "The HEALTHCHECK of an image is not used", "readiness:"},
}

// unsupportedImageCases are imported with a warning that contains want.
var unsupportedImageCases = []imageCase{
	{"volumes: ['/var/run/docker.sock:/var/run/docker.sock:ro']", "", "Docker does not run", "mounts:"},
	{"volumes: ['/dev/dri:/dev/dri']", "", "the devices", "mounts:"},
	{"volumes: ['./none.conf:/etc/a.conf']", "", "Create ./none.conf", "a-conf"},
	{"volumes: ['.:/app:ro', './pg:/data']", "", "echo '/pg/*' >> ./.selfwareignore", "mkdir"},
	{"volumes: ['/srv/media:/media:ro']", "", "Put /srv/media on every node", "a-media"},
	{"volumes_from: ['container:old']", "", "mount a named volume in both", "mounts:"},
	{"labels: ['traefik.tcp.routers.a.rule=HostSNI(`a`)']", "", "import reads only the HTTP routers", "Not needed"},
	{"volumes: ['nfs:/d']", "", "the driver of", "mounts:"},
	{"volumes: ['d:/proc/d']", "", "must be a path inside the container", "d: /proc"},
	{"configs: [inline]", "", "save its content in a file", "mounts:"},
	{"secrets: [{source: key, target: /etc/key}]", "", "only appear directly in /run/secrets", "secrets:"},
	{"env_file: none.env", "", "the env_file ./none.env", "env_file:"},
	{"entrypoint: []", "", "an empty entrypoint needs a command", "run:"},
	{"privileged: true", "", "no privileges", "capabilities"},
	{"cap_add: [SYS_MODULE]", "", "only inside the container", "sys_module,"},
	{"devices: [/dev/fuse]", "", "no devices", "mounts:"},
	{"pid: host", "", "shares no namespace", "network:"},
	{"network_mode: 'service:b'", "b: {image: b}", "a network of its own", "network: host restart"},
	{"networks: {n: {ipv4_address: 192.0.2.2}}", "", "no fixed address", "hosts:"},
	{"extra_hosts: ['gate:router']", "", "no fixed IP address", "gate: router"},
	{"hostname: 'a b'", "", "not a valid host name", "hostname: a"},
	{"ports: ['192.0.2.1:80:80']", "", "add publish: 80 if that is safe", "publish: 80,"},
	{"ports: ['80:80']", "b: {image: b, ports: ['80:81']}", "a has that port already", "listen: 81, publish"},
	{"ports: ['1-99:1-99']", "", "at most 32 ports", "listen:"},
	{"ports: ['80:http']", "", `"http" is not a port`, "listen:"},
}

// importImageCase returns the result for a case. In its text, each run of white space is one space.
func importImageCase(t *testing.T, dir string, c imageCase) Result {
	result, err := Import(filepath.Join(dir, "compose.yaml"), []byte(c.composeFile()), Options{Node: "n1"})
	if err != nil {
		t.Fatalf("%s: %v", c.keys, err)
	}
	result.Text = strings.Join(strings.Fields(result.Text), " ")
	return result
}

func TestComposeServicesBecomeImages(t *testing.T) {
	t.Setenv("SHOP_SET", "here")
	dir := writeProject(t, imageCaseFiles)
	for _, c := range workingImageCases {
		r := importImageCase(t, dir, c)
		if !strings.Contains(r.Text, c.want) || strings.Contains(r.Text, c.unwanted) || r.Skipped > 0 || r.Warnings != "" {
			t.Errorf("want %q and no %q for %s, got\n%s", c.want, c.unwanted, c.keys, r.Text)
		}
	}
}

func TestComposeSettingsThatCannotWorkGetAWarning(t *testing.T) {
	dir := writeProject(t, imageCaseFiles)
	for _, c := range unsupportedImageCases {
		r := importImageCase(t, dir, c)
		if !strings.Contains(r.Warnings, c.want) || !strings.Contains(r.Text, c.want) || strings.Contains(r.Text, c.unwanted) {
			t.Errorf("want the warning %q and no %q for %s, got\n%s%s", c.want, c.unwanted, c.keys, r.Warnings, r.Text)
		}
	}
}

func TestComposeProjectThatCannotWorkGetsAWarning(t *testing.T) {
	for services, want := range map[string]string{
		"a: {image: app, command: '${SHOP_NONE} ${SHOP_NONE:?set it}'}": "${SHOP_NONE} is required",
		"a: {image: app}, b: {image: app, extends: none}":               "b is left out of the tree",
		"a: {image: app, network_mode: host}":                           "below 1024",
		"a: {image: app, command: '${SHOP_NONE}'}":                      "",
	} {
		r, err := Import("compose.yaml", []byte("services: {"+services+"}"), Options{})
		if err != nil || !strings.Contains(r.Warnings, want) || want == "" && r.Warnings != "" {
			t.Errorf("want the warning %q for %s, got %q and %v", want, services, r.Warnings, err)
		}
	}
}

func TestComposeTextReachesAnImageUnchanged(t *testing.T) {
	words := []string{"$(PORT)", "$(A)", "$(id -u)", "$$(PORT)", "$$$(x)", "$A"}
	for _, word := range words {
		list := yamlList([]string{"x", strings.ReplaceAll(word, "$", "$$")})
		file := "services: {a: {image: app, ports: ['80:80'], environment: [A=b], entrypoint: " + list + ", command: " + list + "}}"
		text, s := imported(t, "compose.yaml", file, Options{})
		p := s.Children[0].Program
		if p.ExpandEnv {
			p = expand.Program(p, expand.PortsOf(p)).Program
		} else {
			p = expand.Rewrite(*p, func(_ string, _ expand.Place, text string) string { return expand.PortsOf(p).Fill(text) })
		}
		if p.Argv[1] != word || p.Container.Entrypoint.List[1] != word {
			t.Errorf("%s becomes %q and %q:\n%s", word, p.Argv, p.Container.Entrypoint.List, text)
		}
	}
}

func TestAnyMixOfComposeKeysIsValidWithImages(t *testing.T) {
	dir := writeProject(t, imageCaseFiles)
	var keys []string
	for _, c := range slices.Concat(workingImageCases, unsupportedImageCases) {
		keys = append(keys, c.keys)
	}
	for _, c := range keyCases(t) {
		if c.format == "compose" && strings.HasPrefix(c.frame, "services: {a: {command: app, @}") {
			keys = append(keys, c.setting)
		}
	}
	service := rapid.SliceOfN(rapid.SampledFrom(keys), 1, 8)
	rapid.Check(t, func(t *rapid.T) {
		file := imageCase{
			keys:   strings.Join(service.Draw(t, "a"), ", "),
			others: "b: {image: b, ports: ['80:80']}, c: {image: c, " + strings.Join(service.Draw(t, "c"), ", ") + "}",
		}.composeFile()
		if _, err := Import(filepath.Join(dir, "compose.yaml"), []byte(file), Options{}); err != nil {
			t.Fatalf("%s\ngives %v", file, err)
		}
	})
}
