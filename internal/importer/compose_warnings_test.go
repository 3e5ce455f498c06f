package importer

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/risk"
)

func mustConvertFlat(t *testing.T, dir, keys string) *composedeploy.Project {
	t.Helper()
	p, text := convertFlat(dir, imageCase{keys: keys}, compose.Flags{})
	if p == nil {
		t.Fatalf("%s: %s", keys, text)
	}
	return p
}

func TestDatabaseOnTheHostNetworkIsARisk(t *testing.T) {
	dir := writeFlatProject(t)
	for keys, isExposed := range map[string]bool{
		"image: redis, environment: {DB_HOST: localhost}":                              true,
		"image: etcd, environment: {ETCD_LISTEN_CLIENT_URLS: 'http://127.0.0.1:2379'}": false,
		"image: redis": true,
		"image: redis, command: 'redis-server --bind 127.0.0.1'": false,
		"image: own": false,
	} {
		p := mustConvertFlat(t, dir, keys+", network_mode: host")
		risks := composedeploy.ListRisks(composedeploy.Comparison{Next: p.Tree, Compose: p.Compose, Services: p.Services})
		if (len(risks) == 1 && risks[0].Code == string(risk.PortOpened)) != isExposed || len(risks) > 1 {
			t.Errorf("%s: the risks are %v", keys, risks)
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
