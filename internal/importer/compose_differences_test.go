package importer

import (
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

func TestNamedEnvFilesAreNotShipped(t *testing.T) {
	files := map[string]string{
		compose.ClusterFile: "name: shop\ninclude: [sub/a.yaml, {path: b.yaml, env_file: included.env}]\nservices: {a: {env_file: !override flag.env}}",
		"sub/a.yaml":        "services: {c: {image: c}}", "b.yaml": "services: {d: {image: d}}", "other.env": "",
	}
	named := strings.Fields("replaced.env inactive.env listed.env included.env flag.env sub/.env")
	for _, name := range named {
		files[name] = "A=1"
	}
	dir := writeProject(t, files)
	t.Setenv("COMPOSE_ENV_FILES", "listed.env")
	c := imageCase{keys: "env_file: replaced.env", others: "b: {image: b, profiles: [x], env_file: [{path: inactive.env}, 'sub/$SHOP_NONE']}"}
	p, text := convertFlat(dir, c, compose.Flags{EnvFiles: []string{dir + "/flag.env"}})
	if p == nil {
		t.Fatal(text)
	}
	for _, name := range append(named, "other.env", "sub") {
		if got := slices.Contains(p.LeftOut, filepath.Join(dir, name)); got != slices.Contains(named, name) {
			t.Errorf("%s is left out: %t", name, got)
		}
	}
}

func TestPortOfASharedEnvFile(t *testing.T) {
	file := filepath.Join(writeProject(t, map[string]string{compose.ClusterFile: "name: shop", ".env": "PORT=3000"}), "compose.yaml")
	convert := func(keys string, running tree.Spec) tree.Spec {
		text := imageCase{keys: "env_file: .env, " + keys, others: "web: {image: web, env_file: .env}"}.composeFile()
		p, err := ConvertProject(file, []byte(text), composedeploy.Options{FetchRunning: func(string) (tree.Spec, error) { return running, nil }})
		if err != nil {
			t.Fatal(err)
		}
		return p.Tree
	}
	for keys, want := range map[string]struct {
		ports     int
		isChecked bool
	}{
		"image: postgres:16": {0, false}, "image: postgres:16, expose: [5432]": {1, true}, "volumes: ['d:/var/lib/mysql']": {0, false},
		"image: unknown": {1, false}, "x-selfware: {url: 'http://a.test'}": {1, true}, "image: redis, command: 'sh -c \"serve $$PORT\"'": {1, true},
	} {
		first := convert(keys, tree.Spec{})
		if got := first.Children[0].Program; len(got.Ports) != want.ports || (got.Readiness != nil) != want.isChecked {
			t.Errorf("%s: got the ports %v and the check %v", keys, got.Ports, got.Readiness)
		}
		asIn05 := convert(keys+", environment: [PORT]", tree.Spec{})
		for _, running := range []tree.Spec{first, asIn05} {
			if !reflect.DeepEqual(convert(keys, running).Children[0], running.Children[0]) {
				t.Errorf("%s: the running service would change", keys)
			}
		}
	}
}

func TestWarningsOfDifferencesFromCompose(t *testing.T) {
	dir := writeFlatProject(t)
	for keys, want := range map[string]string{
		"pull_policy: always": "", "pull_policy: missing": "", "pull_policy: build": "no service builds",
		"pull_policy: always, build: .": "never pulled", "pull_policy: build, build: .": "", "pull_policy: build, x-selfware: {ignore: [pull_policy]}": "",
		"image: shop-web": "give web `image: shop-web`", "image: shop-test-web": "", "image: other/shop-web": "",
	} {
		p, text := convertFlat(dir, imageCase{keys: keys, others: "web: {build: .}"}, compose.Flags{ProjectName: "shop-test"})
		if p == nil {
			t.Fatal(text)
		}
		if got := strings.Join(p.Warnings, "\n"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: want %q, got %q", keys, want, got)
		}
	}
}
