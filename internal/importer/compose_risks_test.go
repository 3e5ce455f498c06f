package importer

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/tree"
)

// listRisks deploys the service a with a .env, and then with other keys and the given .env.
func listRisks(t *testing.T, before, after, dotenv string) risk.List {
	t.Helper()
	return composedeploy.ListRisks(compareDeploys(t, before, after, dotenv))
}

func compareDeploys(t *testing.T, before, after, dotenv string) composedeploy.Comparison {
	t.Helper()
	convert := func(keys, dotenv string) *composedeploy.Project {
		dir := writeProject(t, map[string]string{compose.ClusterFile: "name: shop", ".env": dotenv})
		p, text := convertFlat(dir, imageCase{keys: keys, others: "b: {image: b}"}, compose.Flags{})
		if p == nil {
			t.Fatal(text)
		}
		return p
	}
	first, next := convert(before, "PW=v1\nNET=10.1.0.0/16\nN=3\nURL=db://${PW}@db"), convert(after, dotenv)
	running := first.Tree
	running.ReplaceValuesToEncrypt(func(_, _ string) string { return tree.EncryptedName("shop", "old") })
	c := risk.Comparison{Running: running, Next: next.Tree}
	running.EachProgram(func(_ string, p *tree.Program) {
		for _, v := range p.Volumes {
			c.Volumes = append(c.Volumes, v.FullName("shop", ""))
		}
	})
	return composedeploy.Comparison{
		Comparison: c, Compose: next.Compose, Services: next.Services, MentionedBy: next.MentionedBy,
		RunningVariables: first.Compose.ListSetVariables(),
	}
}

func TestRisksOfEdits(t *testing.T) {
	const web, data = "expose: [80], x-selfware: {url: 'http://a.test'", "volumes: ['d:/d'], x-selfware: {"
	const ports = "x-selfware: {ports: {web: {listen: 80, url: 'http://a.test', allow: 10.0.0.0/8}"
	checkRisks(t, []editCase{
		{"user: a", "user: b, ports: ['81:81']", nil},
		{"environment: {A: $PW, B: $PW}", "environment: {A: literal}", nil},
		{"image: 'a:${TAG:-16}'", "image: 'a:${TAG:-17}'", nil},
		{"user: a", "profiles: [jobs]", []string{"--profile jobs"}},
		{web + ", allow: 10.0.0.0/8}", "ports: ['81:80']", []string{`{url: "http://a.test"}`, `allow: ["10.0.0.0/8"]`, "port 81 of a"}},
		{web + ", allow: 10.0.0.0/8}", web + ", allow: 10.1.0.0/16}", nil},
		{web + ", allow: 10.0.0.0/8}", web + ", allow: 0.0.0.0/0}", []string{"allow: "}},
		{web + ", basic_auth: shop/users}", web + "}", []string{"basic_auth: shop/users"}},
		{web + "}", "expose: [80], x-selfware: {url: 'https://b.test', redirect_from: a.test}", nil},
		{web + ", allow: 10.0.0.0/8}", "expose: [80], x-selfware: {url: 'https://b.test', redirect_from: a.test}", []string{"allow: "}},
		{ports + "}}", ports + ", api: {listen: 81, url: 'http://a.test/api'}}}", []string{"a.test/api loses"}},
		{ports + "}}", "ports: ['81:81'], " + ports + "}}", []string{"127.0.0.1:81:81"}},
		{data + "mirror: 1GiB, backup: {schedule: '@daily'}}", data + "}", []string{"mirror: 1024MiB", `backup: {schedule: "@daily"}`}},
		{data + "backup: {schedule: '@daily', to: 'sftp:h:r', env: {RESTIC_PASSWORD: $PW}}}", data + "backup: {schedule: '@daily'}}", []string{"to a repository"}},
		{web + ", ports: {admin: {listen: 80, url: 'http://b.test'}}}", web + "}", []string{"b.test is no longer served"}},
		{ports + "}}", "x-selfware: {ports: {web: {listen: 80, url: 'http://a.test'}}}", []string{"beside the url of the port web"}},
		{web + "}", "network_mode: host", []string{"no longer served", "network_mode"}},
		{data + "}", data + "replicas: 1}", []string{"share the writable volume d"}},
		{data + "}", data + "replicas: 1, update: {order: stop_first}}", nil},
		{data + "replicas: 2}", data + "replicas: 3}", nil},
		{data + "backup: {schedule: '@daily'}}", data + "backup: {schedule: manual}}", []string{`schedule: "@daily"`}},
		{"working_dir: /a", "pre_start: [{command: [migrate, $PW]}]", []string{"service_completed_successfully"}},
		{"pre_start: [{command: a}]", "pre_start: [{command: b}]", []string{"pre_start of a"}},
	})
}

func TestRisksOfLostAddresses(t *testing.T) {
	at := func(url string) string { return "expose: [80], x-selfware: {url: '" + url + "'}" }
	checkRisks(t, []editCase{
		{at("https://a.test"), at("http://a.test"), []string{"https://a.test is no longer served"}},
		{at("http://a.test"), at("https://a.test"), nil},
		{at("http://a.test"), at("http://a.test/shop"), []string{"http://a.test is no longer served"}},
		{at("http://a.test/shop"), at("http://a.test"), nil},
		{"ports: ['81:80']", "ports: ['82:80']", []string{"write `0.0.0.0:81:80`"}},
		{"ports: ['81:80']", "ports: ['81:8000']", nil},
		{"ports: ['80:80']", at("http://a.test"), nil},
	})
}

func TestRisksOfUnreachableData(t *testing.T) {
	const data, own = "volumes: ['d:/d']", "x-selfware: {volumes: {d: /d}"
	lost, hidden := []string{"no longer has the volume d at /d"}, []string{"at /d/x of a hides what the volume d has"}
	checkRisks(t, []editCase{
		{"working_dir: /a", "volumes: ['d:/d', './.env:/d/x']", nil},
		{data, "user: a", lost},
		{data, "volumes: ['d:/typo']", lost},
		{data, "tmpfs: /d", lost},
		{data, "volumes: [{type: volume, source: d, target: /e}, 'd:/d']", nil},
		{data, "x-selfware: {volumes: {d: {path: /d, subfolder: x}}}", lost},
		{data, "volumes: ['d:/d', './.env:/d/x']", hidden},
		{data, "volumes: ['d:/d', 'e:/d/x']", hidden},
		{data, data + ", tmpfs: /d/x", hidden},
		{data, "volumes: ['d:/d', './.env:/dx']", nil},
		{"volumes: ['d:/d', './.env:/d/x']", data, nil},
		{"x-selfware: {mounts: {/d: {host: /srv}}}", "user: a", []string{"the machine's /srv at /d"}},
		{own + "}", own + ", replicas: 2}", []string{`{volumes: {d: {path: "/d", shared: true}}}`}},
		{"volumes: [/d]", "volumes: [/d], scale: 2", []string{"a volume of its own"}},
		{own + ", replicas: 2}", own + ", replicas: 3}", nil},
		{own + ", replicas: 2}", own + "}", []string{"no longer uses all"}},
	})
}

func TestCoveringOrIgnoringARestoredVolumeIsARisk(t *testing.T) {
	p, text := convertFlat(writeFlatProject(t), imageCase{keys: "volumes: ['d:/d', './.env:/d/x']"}, compose.Flags{})
	if p == nil {
		t.Fatal(text)
	}
	for existing, want := range map[string]int{"shop/d": 1, "shop/former": 1, "blog/d": 0} {
		c := risk.Comparison{Next: p.Tree, Volumes: []string{existing}}
		if risks := composedeploy.ListRisks(composedeploy.Comparison{Comparison: c}).KeepHarmful(); len(risks) != want {
			t.Errorf("with %s, got %q", existing, risks)
		}
	}
}

func TestAdviceForVolumesWorksWhenFollowed(t *testing.T) {
	dir := writeFlatProject(t)
	convert := func(keys string) *composedeploy.Project {
		p, text := convertFlat(dir, imageCase{keys: "ports: ['0.0.0.0:81:81'], " + keys}, compose.Flags{})
		if p == nil {
			t.Fatalf("%s: %s", keys, text)
		}
		return p
	}
	firstQuote := func(advice string) string { return strings.Split(advice, "`")[1] }
	named := firstQuote(convert("user: a").AdviseOnVolumes("a", []string{"/a/files", "/b/files", "/.c"}))
	for keys, count := range map[string]int{
		named + ", scale: 2": 3,
		named + ", " + firstQuote(convert(named).DescribePauses()[0]):             3,
		firstQuote(convert("x-selfware: {volumes: {d: /d}}").DescribePauses()[0]): 1,
	} {
		shared := make(map[string]bool)
		for _, v := range convert(keys).Tree.Children[0].Program.Volumes {
			if v.Shared {
				shared[v.Name] = true
			}
		}
		if len(shared) != count {
			t.Errorf("%s shares %v", keys, shared)
		}
	}
	if note := convert("image: postgres:16").DescribePauses()[0]; strings.Contains(note, "start_first") {
		t.Errorf("a database gets the note %q", note)
	}
}

func TestAdviceForAFileThatIsWritten(t *testing.T) {
	dir := writeProject(t, map[string]string{compose.ClusterFile: "name: shop", ".gitignore": "own.yml", "a.yml": "", "own.yml": ""})
	p, text := convertFlat(dir, imageCase{keys: "volumes: ['./a.yml:/etc/a.yml', './own.yml:/etc/own.yml']"}, compose.Flags{})
	if p == nil {
		t.Fatal(text)
	}
	for output, want := range map[string]string{
		"chown: /etc/a.yml: Read-only file system":                       `{"./a.yml": scratch}`,
		"chmod: a.yml: Read-only file system":                            `{"./a.yml": scratch}`,
		"reading /etc/a.yml\nchown: /etc/own.yml: Read-only file system": `{"./own.yml": scratch}`,
		"chown: /etc/other.yml: Read-only file system":                   "`user: NAME`",
	} {
		if advice := p.AdviseOnReadOnlyError(output); !strings.Contains(advice, want) {
			t.Errorf("%s gets the advice %q", output, advice)
		}
	}
}

func TestAdviceNamesTheFolderThatIsWritten(t *testing.T) {
	dir := writeProject(t, map[string]string{compose.ClusterFile: "name: shop", "main.php": "", "web/files/logo": ""})
	p, text := convertFlat(dir, imageCase{keys: "volumes: ['.:/app']"}, compose.Flags{})
	if p == nil {
		t.Fatal(text)
	}
	for output, want := range map[string]string{
		"/app/main.php: cannot create /app/web/files/new/a: Read-only file system": `"./web/files": data`,
		"/app/web/run.php, line 3: EROFS":                                          `"./FOLDER": data`,
	} {
		if advice := p.AdviseOnReadOnlyError(output); !strings.Contains(advice, want) {
			t.Errorf("%s gets the advice %q", output, advice)
		}
	}
}

// editCase has the keys of a service before and after an edit, and a part of each risk.
type editCase struct {
	before, after string
	want          []string
}

// checkRisks also checks that repeating either deploy has no risk.
func checkRisks(t *testing.T, cases []editCase) {
	for _, c := range cases {
		risks := listRisks(t, c.before, c.after, "PW=v2")
		if len(risks) != len(c.want) {
			t.Errorf("from %s to %s, got %q", c.before, c.after, risks)
			continue
		}
		for i, want := range c.want {
			if !strings.Contains(risks[i].String(), want) {
				t.Errorf("got %q, want %q", risks[i], want)
			}
		}
		for _, keys := range []string{c.before, c.after} {
			if risks := listRisks(t, keys, keys, "PW=v1"); len(risks) > 0 {
				t.Errorf("unchanged %s gives %q", keys, risks)
			}
		}
	}
}

func TestMistypedVariableDoesNotShowItsValue(t *testing.T) {
	dir := writeProject(t, map[string]string{compose.ClusterFile: "name: shop", ".env": "PW=hunter2=="})
	for _, entry := range []string{"A ${PW}", "A: ${PW}"} {
		_, text := convertFlat(dir, imageCase{keys: "environment: ['" + entry + "']"}, compose.Flags{})
		if strings.Contains(text, "hunter2") {
			t.Errorf("%q gives\n%s", entry, text)
		}
	}
}

func TestAdviceToIgnoreRoutesNamesRestrictions(t *testing.T) {
	const router = "labels: {traefik.http.routers.a.rule: 'Host(`a.test`)', traefik.http.routers.a.middlewares: m, traefik.http.middlewares."
	dir := writeFlatProject(t)
	for keys, want := range map[string]string{
		router + "m.ipallowlist.sourcerange: 10.0.0.0/8}":               "allow: [10.0.0.0/8]",
		router + "m.basicauth.usersfile: /users}":                       "basic_auth",
		router + "m.forwardauth.address: 'http://sso'}":                 "m with forwardauth",
		router + "other.compress: true}":                                "the middleware m",
		"labels: {caddy: a.test, caddy.basicauth.ann: hash}":            "basic_auth",
		"environment: {VIRTUAL_HOST: a.test, NETWORK_ACCESS: internal}": "NETWORK_ACCESS=internal",
	} {
		if _, text := convertFlat(dir, imageCase{keys: keys}, compose.Flags{}); !strings.Contains(text, "ignore: [routes]") || !strings.Contains(text, want) {
			t.Errorf("want %q for %s, got\n%s", want, keys, text)
		}
	}
}
