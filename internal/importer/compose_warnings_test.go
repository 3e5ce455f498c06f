package importer

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/operator/risk"
)

func mustConvertFlat(t *testing.T, dir, keys string) *composedeploy.Project {
	t.Helper()
	p, text := convertFlat(dir, imageCase{keys: keys}, compose.Flags{})
	if p == nil {
		t.Fatalf("%s: %s", keys, text)
	}
	return p
}

func TestPublishedPortOfADatabaseGetsAWarning(t *testing.T) {
	dir := writeFlatProject(t)
	for keys, isDatabase := range map[string]bool{
		"image: postgres:16":                             true,
		"image: docker.io/bitnami/redis:7":               true,
		"image: own, volumes: ['d:/var/lib/mysql']":      true,
		"image: own, volumes: ['/srv/db:/data/db']":      true,
		"image: own, tmpfs: [/var/lib/postgresql/data]":  true,
		"image: own, volumes: ['d:/var/lib/mysql:ro']":   false,
		"image: postgres-exporter, volumes: ['d:/data']": false,

		"image: memcached": true,
		"image: 'mcr.microsoft.com/mssql/server:2022-latest'": true,
		"image: quay.io/coreos/etcd":                          true,
		"image: redis/redis-stack":                            true,
		"image: vaultwarden/server":                           false,

		"image: own, command: 'nice -n 5 redis-server'":                 true,
		"image: own, entrypoint: [/usr/lib/postgresql/16/bin/postgres]": true,
		"image: own, command: [sh, -c, 'initdb; exec postgres -D /d']":  true,
		"image: own, command: [sh, -c, 'cd /d&&memcached']":             true,
		"image: own, command: 'app --user postgres --cache memcached'":  false,
		"image: own, command: 'app --sockets /run/mysqld'":              false,
	} {
		p := mustConvertFlat(t, dir, keys+", ports: ['15432:5432']")
		warnings := strings.Join(p.WarnOfPublishedDatabases(true), "\n")
		if strings.Contains(warnings, "port 15432 of the database a will be published") != isDatabase {
			t.Errorf("%s: the warnings are %q", keys, warnings)
		}
		if risks := composedeploy.ListRisks(composedeploy.Comparison{Comparison: risk.Comparison{Next: p.Tree}, Services: p.Services}); risks != nil {
			t.Errorf("%s: the risks are %v", keys, risks)
		}
		if advice := regexp.MustCompile("`(.*)`").FindStringSubmatch(warnings); isDatabase {
			p = mustConvertFlat(t, dir, keys+", ports: ['"+advice[1]+"']")
			if strings.Contains(p.Text, "publish:") || p.WarnOfPublishedDatabases(false) != nil {
				t.Errorf("after the advice %s, the tree is\n%s", advice[1], p.Text)
			}
		}
	}
}

func TestPublishedPortOfADatabaseIsNamedOnce(t *testing.T) {
	p := mustConvertFlat(t, writeFlatProject(t), "image: redis, x-selfware: {ports: {db: {listen: 6379, publish: 6379}, ui: {listen: 80, url: 'http://a.test'}}}")
	if got := p.WarnOfPublishedDatabases(true); got != nil {
		t.Errorf("a port that is a risk has the warnings %q", got)
	}
	p.Running = p.Tree
	if got := p.WarnOfPublishedDatabases(true); len(got) != 1 || !strings.Contains(got[0], "its port db in x-selfware; a deploy asks once") {
		t.Errorf("a port that stays published has the warnings %q", got)
	}
}

func TestDatabaseOnTheHostNetworkGetsAWarning(t *testing.T) {
	dir := writeFlatProject(t)
	for keys, isExposed := range map[string]bool{
		"image: redis, environment: {DB_HOST: localhost}":                              true,
		"image: etcd, environment: {ETCD_LISTEN_CLIENT_URLS: 'http://127.0.0.1:2379'}": false,
		"image: redis": true,
		"image: redis, command: 'redis-server --bind 127.0.0.1'": false,
		"image: own": false,
	} {
		warnings := strings.Join(mustConvertFlat(t, dir, keys+", network_mode: host").WarnOfPublishedDatabases(true), "\n")
		if strings.Contains(warnings, "(usually 6379) will be published") != isExposed || !isExposed && warnings != "" {
			t.Errorf("%s: the warnings are %q", keys, warnings)
		}
	}
}

func TestDroppedPublishedPortGetsAWarning(t *testing.T) {
	dir := writeFlatProject(t)
	for ports, isDropped := range map[string]bool{
		"'127.0.0.1:8080:80', '8080:80'":           true,
		"'127.0.0.1:8080:80', '127.0.0.2:8080:80'": true,
		"'8080:80', '[::]:8080:81'":                true,
		"'0.0.0.0:8080:80', '[::]:8080:80'":        false,
		"'127.0.0.1:8080:80', '[::1]:8080:80'":     false,
		"'8080:80', '8080:80/udp'":                 false,
	} {
		warnings := strings.Join(mustConvertFlat(t, dir, "ports: ["+ports+"]").Warnings, "\n")
		if strings.Contains(warnings, "is not published, because") != isDropped {
			t.Errorf("%s: the warnings are %q", ports, warnings)
		}
	}
}

func TestAllUnsetVariablesAreNamedAtOnce(t *testing.T) {
	var variables, unknownServices []string
	for i := range 133 {
		variables, unknownServices = append(variables, fmt.Sprintf("V%d=$UNSET_%[1]d", i)), append(unknownServices, fmt.Sprint("s", i))
	}
	c := imageCase{keys: "environment: [" + strings.Join(variables, ", ") + "]"}
	_, text := convertFlat(writeFlatProject(t), c, compose.Flags{})
	names := regexp.MustCompile(`UNSET_\d+`).FindAllString(text, -1)
	dir := writeProject(t, map[string]string{compose.ClusterFile: "name: shop", ".env": strings.Join(names, "=\n") + "=\n"})
	mustConvertFlat(t, dir, c.keys)

	_, text = convertFlat(dir, imageCase{keys: "depends_on: [" + strings.Join(unknownServices, ", ") + "]"}, compose.Flags{})
	if !strings.HasSuffix(text, "there are more errors; correct these first") {
		t.Errorf("the errors end in silence: %s", text)
	}
}

func TestSecretFileWithAByteOrderMarkGetsAWarning(t *testing.T) {
	for value, count := range map[string]int{"\ufeffhunter2\r\n": 1, "\xff\xfeh\x00": 1, "hunter2\r\n": 0} {
		p := mustConvertFlat(t, writeProject(t, map[string]string{compose.ClusterFile: "name: shop", "id_rsa": value}), "secrets: [ssh]")
		if warnings := p.WarnOfByteOrderMarks(); len(warnings) != count || strings.Contains(fmt.Sprint(warnings), "hunter2") {
			t.Errorf("%q has the warnings %q", value, warnings)
		}
		if secrets, err := p.ReadSecrets(); err != nil || string(secrets["shop/ssh"]) != value {
			t.Errorf("%q is stored as %q: %v", value, secrets, err)
		}
	}
}

func TestAdviceForAValueOfATraefikEntryPoint(t *testing.T) {
	const proxy = "proxy: {image: 'traefik:v3', ports: ['80:80'], volumes: ['/var/run/docker.sock:/var/run/docker.sock:ro'], " +
		"command: [--providers.docker, %s'--entrypoints.web.address=:80']}"
	c := imageCase{keys: "expose: [80], labels: {traefik.http.routers.a.rule: 'Host(`a.test`)'}", others: fmt.Sprintf(proxy, "--entrypoints.web=true, ")}
	dir := writeFlatProject(t)
	if _, text := convertFlat(dir, c, compose.Flags{}); !strings.Contains(text, "a value of entrypoints.web itself; remove that setting") {
		t.Errorf("got %s", text)
	}
	c.others = fmt.Sprintf(proxy, "")
	if p, text := convertFlat(dir, c, compose.Flags{}); p == nil || !strings.Contains(text, "http://a.test") {
		t.Errorf("after the advice: %s", text)
	}
}
