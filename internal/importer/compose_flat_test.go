package importer

import (
	"maps"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

// convertFlat converts a case for apply. In text, which is the tree file or the error, each run of white space is one space.
func convertFlat(dir string, c imageCase, flags compose.Flags) (p *composedeploy.Project, text string) {
	p, err := ConvertProject(filepath.Join(dir, "compose.yaml"), []byte(c.composeFile()), composedeploy.Options{Flags: flags})
	if err != nil {
		return nil, err.Error()
	}
	return p, strings.Join(strings.Fields(cachedRegexp(`(?m)^\s*#.*`).ReplaceAllString(p.Text, "")), " ")
}

func writeFlatProject(t *testing.T) string {
	files := map[string]string{compose.ClusterFile: "name: shop", ".env": "PW='p$(w)'\nN=2\nHALF=a$SHOP_NONE", "half.env": "A=$SHOP_NONE"}
	maps.Copy(files, imageCaseFiles)
	return writeProject(t, files)
}

func TestFlatTrees(t *testing.T) {
	t.Setenv("SHOP_SET", "here")
	dir := writeFlatProject(t)
	for _, c := range []imageCase{
		{"depends_on: {b: {condition: service_completed_successfully}}", "b: {image: b, restart: always}", "starts_after: b: finished", "stage"},
		{"depends_on: [b]", "b: {image: '$SHOP_NONE', profiles: [x]}", "per_child: true", "id: b"},
		{"ulimits: {nofile: 1000000, memlock: -1}", "", "nofile: 1000000 memlock: unlimited", "lowered"},
		{"privileged: true, x-selfware: {ignore: [privileged]}", "", "image: app", "ignore"},

		{"environment: {A: 'x:$PW@db', B: plain, C: '${SHOP_NONE:-c}'}", "", `A: {encrypt: "x:p$(w)@db"} B: plain C: c`, "$$"},
		{"environment: [SHOP_SET, PW, A=own], env_file: app.env", "", `{encrypt: here} PW: {encrypt: "p$(w)"} A: own B: {encrypt: "$(id)"}`, "file"},
		{"command: 'db --pass=$SHOP_SET -v'", "", `run: [db, "$(COMPOSE_ARG_1)", -v] env: COMPOSE_ARG_1: {encrypt: --pass=here}`, "ARG_2"},
		{"healthcheck: {test: [CMD-SHELL, 'ping $SHOP_SET']}", "", `-c, "$(COMPOSE_ARG_1)"]`, "here\"]"},
		{"environment: {A: a, B: $PW, C: c}, x-selfware: {env: {B: {secret: shop/b}, C: null, D: $SHOP_SET}}", "", "A: a B: {secret: shop/b} D: {encrypt: here}", "(w)"},
		{"volumes: ['d:/d'], x-selfware: {backup: {schedule: '@daily', to: 's3:x/y', env: {RESTIC_PASSWORD: $PW}}}", "", "{secret: shop/RESTIC_PASSWORD.a}", "(w)"},

		{"ports: ['80:8000'], x-selfware: {url: 'https://shop.test', allow: 10.0.0.0/8}", "", `url: "https://shop.test", allow:`, "publish"},
		{"x-selfware: {ports: {web: {listen: 80, url: 'http://shop.test'}}}", "", "hold_for_update: true", "publish"},
		{"image: postgres:16, volumes: ['./pg:/var/lib/postgresql/data']", "", "a-data: /var", "mounts"},
		{"ports: ['80:8000'], volumes: ['d:/d:ro']", "", "replicas: 1", "listening"},
		{"ports: ['80:8000'], volumes: ['d:/d']", "", "hold_for_update: true", "replicas"},
		{"ports: ['80:8000'], volumes: ['d:/d'], x-selfware: {update: {order: start_first}}", "", "shared: true", "listening"},
		{"volumes: ['d:/d'], x-selfware: {replicas: $N}", "", "shared: true", "replicas: 1"},
		{"x-selfware: {update: {deadline: 1h}}", "", "deadline: 1h children:", "replicas"},
		{"restart: always, depends_on: [b], x-selfware: {schedule: '@daily'}", "b: {image: b}", "schedule:", "permanent"},
	} {
		if p, text := convertFlat(dir, c, compose.Flags{}); p == nil || !strings.Contains(text, c.want) || strings.Contains(text, c.unwanted) {
			t.Errorf("want %q and no %q for %s, got\n%s", c.want, c.unwanted, c.keys, text)
		}
	}
}

func TestFlatErrorsSayWhatToAdd(t *testing.T) {
	dir := writeFlatProject(t)
	for keys, want := range map[string]string{
		"environment: [A=$SHOP_NONE]":                             "${SHOP_NONE} (line 1) is not set",
		"command: $HALF":                                          "HALF in .env uses a variable that is not set",
		"env_file: half.env":                                      "A (./half.env, line 1) uses a variable",
		"env_file: none.env":                                      "./none.env does not exist",
		"image: ''":                                               "neither image nor build",
		"volumes: ['/proc:/host/proc:ro']":                        "without an image, in a tree file of its own",
		"depends_on: [b]":                                         "no such service",
		"sysctls: [a=1]":                                          "ignore: [sysctls]",
		"volumes: ['./dist:/www:ro']":                             "./dist, which does not exist",
		"volumes: ['./conf:/conf']":                               `x-selfware-volumes: {"./conf": shipped}`,
		"x-selfware: [url]":                                       "must be a map",
		"x-selfware: {id: b}":                                     `cannot have the key "id"`,
		"\n x-selfware: {miror: 1GiB}":                            "a (line 2): ",
		"ports: [1, 2], x-selfware: {url: 'http://a.test'}":       `{ports: {app: {listen: 1, url: "http://a.test"}}}`,
		"x-selfware: {backup: {to: 'rest:http://ann:$PW@host/'}}": `add RESTIC_REST_PASSWORD: "${`,
		"x-selfware: {backup: {schedule: manual, env: {RESTIC_FLAGS: --host x}}}":         "has --host",
		"x-selfware: {backup: {schedule: manual, env: {RESTIC_FLAGS: '-r s3:a:b@c/d'}}}":  "has a password",
		"ports: ['443:1'], x-selfware: {ports: {web: {listen: 2, url: 'http://a.test'}}}": "publishes port 443",
	} {
		if p, text := convertFlat(dir, imageCase{keys: keys}, compose.Flags{}); p != nil || !strings.Contains(text, want) {
			t.Errorf("want the error %q for %s, got\n%s", want, keys, text)
		}
	}
	if _, text := convertFlat(t.TempDir(), imageCase{}, compose.Flags{}); !strings.Contains(text, "no name") {
		t.Errorf("a project without a name gives\n%s", text)
	}
}

func TestSettingsWithoutEffectAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"volumes: {d: {x-selfware: {mirror: 1GiB}}}":                                             `no effect inside "d"`,
		"volumes: {d: {mirror: 1GiB}}":                                                           "mirror (compose.selfware.yaml, line 2) is not a key",
		"services: {a: {deploy: {x-selfware: {replicas: 2}}}}":                                   `no effect inside "deploy"`,
		"services: {a: {allow: 10.0.0.0/8}}":                                                     "move it into the x-selfware",
		"services: {a: {x-selfwear: {mirror: 1GiB}}}":                                            "did you mean x-selfware?",
		"x-Selfware: {update: {min_ready: 1s}}":                                                  "did you mean x-selfware?",
		"services: {a: {configs: [c]}}\nconfigs: {c: {content: x}}":                              "`file: PATH`",
		"x-selfware-a: &a {x-selfware: {replicas: 2}}\nservices: {a: *a}\nvolumes: {backup: {}}": "replicas: 2",
	} {
		dir := writeProject(t, map[string]string{compose.ClusterFile: "name: shop\n" + text})
		if _, got := convertFlat(dir, imageCase{}, compose.Flags{}); !strings.Contains(got, want) {
			t.Errorf("want %q for %s, got\n%s", want, text, got)
		}
	}
}

func TestFlatFilesAndFlags(t *testing.T) {
	dir := writeProject(t, map[string]string{
		compose.ClusterFile: "name: shop\nservices: {a: {user: cluster, working_dir: /cluster}}", "compose.override.yaml": "services: {a: {command: debug}}",
		".env": "WHO=live", "test.env": "WHO=test", "test.yaml": "services: {a: {user: $WHO}}",
	})
	_, text := convertFlat(dir, imageCase{}, compose.Flags{ProjectName: "shop-test", MoreFiles: []string{dir + "/test.yaml"}, EnvFiles: []string{dir + "/test.env"}})
	if !strings.Contains(text, "name: shop-test") || !strings.Contains(text, "dir: /cluster user: test") {
		t.Errorf("with flags, got\n%s", text)
	}
	if _, text := convertFlat(dir, imageCase{}, compose.Flags{}); !strings.Contains(text, "image: app dir: /cluster user: cluster") {
		t.Errorf("without flags, got\n%s", text)
	}
}

func TestDependsOnChangesNoProgram(t *testing.T) {
	dir := writeFlatProject(t)
	const others = "b: {image: b, command: serve, ports: ['127.0.0.1:1:1']}, c: {image: redis, command: serve}"
	before, _ := convertFlat(dir, imageCase{others: others}, compose.Flags{})
	for _, keys := range []string{"depends_on: [b, c]", "depends_on: {b: {condition: service_healthy}, c: {condition: service_completed_successfully}}"} {
		after, text := convertFlat(dir, imageCase{keys: keys, others: others}, compose.Flags{})
		if after == nil || !reflect.DeepEqual(composedeploy.ProgramsByService(before.Tree), composedeploy.ProgramsByService(after.Tree)) {
			t.Errorf("%s changes a program:\n%s", keys, text)
		}
	}
}

func TestSwitchFromATreeFileLosesNoMirrorOrURL(t *testing.T) {
	file := filepath.Join(writeFlatProject(t), "compose.yaml")
	worker := tree.ChildSpec{ID: "a", Program: &tree.Program{Mirror: 1 << 30}, Sites: []tree.Site{{}}}
	o := composedeploy.Options{FetchRunning: func(string) (tree.Spec, error) {
		return tree.Spec{Children: []tree.ChildSpec{{ID: "stage-1", Children: []tree.ChildSpec{worker}}}}, nil
	}}
	for own, lost := range map[string]string{"url: null": "`mirror`", "mirror: 1GiB": "`url`", "mirror: null, url: 'http://a.test'": ""} {
		_, err := ConvertProject(file, []byte(imageCase{keys: "volumes: ['d:/d'], expose: [80], x-selfware: {" + own + "}"}.composeFile()), o)
		if (err == nil) != (lost == "") || err != nil && !strings.Contains(err.Error(), lost) {
			t.Errorf("with %s, got %v", own, err)
		}
	}
}

func TestTwoDatabasesOnOneVolumeAreRefused(t *testing.T) {
	dir := writeFlatProject(t)
	const postgres = "image: postgres:17, volumes: ['d:/var/lib/postgresql/data'], "
	for keys, isRefused := range map[string]bool{
		postgres + "x-selfware: {replicas: 2, mirror: 1GiB}":             true,
		postgres + "x-selfware: {replicas: 1}":                           true,
		postgres + "x-selfware: {update: {order: start_first}}":          true,
		postgres + "deploy: {replicas: 2}":                               true,
		postgres + "deploy: {update_config: {order: start-first}}":       true,
		"image: bitnami/redis:7, volumes: ['d:/bitnami'], scale: 2":      true,
		"image: own, volumes: ['d:/var/lib/postgresql/18/x'], scale: 2":  true,
		postgres + "deploy: {replicas: 1}, ports: ['5432:5432']":         false,
		postgres + "x-selfware: {replicas: 2, ignore: [replicas]}":       false,
		postgres + "x-selfware: {replicas: 2, volumes: {d: /own}}":       false,
		"image: own, volumes: ['d:/var/lib/postgresql:ro'], scale: 2":    false,
		"image: own, volumes: ['d:/var/lib/postgresql-dumps'], scale: 2": false,
		"image: wordpress, volumes: ['d:/var/www/html'], scale: 2":       false,
	} {
		p, text := convertFlat(dir, imageCase{keys: keys}, compose.Flags{})
		if (p == nil) != isRefused || isRefused && !strings.Contains(text, "corrupts a database") {
			t.Errorf("%s must be refused: %t, got\n%s", keys, isRefused, text)
		}
	}
}

func TestCapabilitiesOfTheExtensionAreForEveryUser(t *testing.T) {
	for keys, want := range map[string]bool{
		"user: app": true, "capabilities: [kill]": false, "capabilities: null": false, "capabilities_for: root, capabilities: [kill]": true,
	} {
		p := mustConvertFlat(t, writeFlatProject(t), "cap_drop: [NET_RAW], x-selfware: {"+keys+"}")
		if strings.Contains(p.Text, "capabilities_for: root") != want {
			t.Errorf("%s gives\n%s", keys, p.Text)
		}
	}
}
