package importer

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// writeProject writes files into a new folder named shop, and returns its path.
func writeProject(t *testing.T, files map[string]string) string {
	dir := filepath.Join(t.TempDir(), "shop")
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return dir
}

// importCompose writes files into a new folder, and imports the one named compose.yaml. In the result, the
// folder is DIR and each run of white space is one space.
func importCompose(t *testing.T, files map[string]string) string {
	dir := writeProject(t, files)
	text, _ := imported(t, filepath.Join(dir, "compose.yaml"), files["compose.yaml"], Options{})
	return strings.Join(strings.Fields(strings.ReplaceAll(text, dir, "DIR")), " ")
}

func TestComposeServices(t *testing.T) {
	t.Setenv("SHOP_UID", "1000")
	const local = "entrypoint: ./api"
	for _, c := range []struct{ services, want, unwanted string }{
		{"a: {" + local + ", command: serve}", "run: [./api, serve]", "image:"},
		{"a: {" + local + ", command: 'serve && echo done'}", "compose ignores everything from & on", "echo, done"},

		{"a: {" + local + "}", "usually as root", "user:"},
		{"a: {" + local + ", user: '${SHOP_NONE}:${SHOP_NONE}'}", "usually as root", "user:"},
		{"a: {" + local + ", user: '${SHOP_UID}:'}", `user: "1000"`, "root"},

		{"a: {image: shop, environment: ['URL=redis://b:1']}, b: {image: redis, command: redis-server}", "image: redis", "host name"},
		{"a: {image: shop, environment: ['URL=redis://b:1']}, b: {" + local + "}", "It refers to b, but", "refers to a"},
		{"a: {" + local + ", command: --db=pg}, b: {image: pg, networks: {n: {aliases: [pg]}}}", "It refers to pg, but", "refers to a"},
		{"a: {" + local + ", environment: {DB: b}}, b: {" + local + "}", "It refers to b, but", "Some services"},
		{"a: {image: shop}, b: {" + local + "}", "the name of a service is not a host name", "It refers"},

		{"a: {image: shop, depends_on: {b: {required: false}}}, b: {image: pg, profiles: [x]}", "does not wait for it", "rest_for_one"},
		{"a: {" + local + ", working_dir: /app/x/y, volumes: ['.:/app', './z:/app/x']}", "dir: DIR/z/y", "dir: DIR/x"},
	} {
		text := importCompose(t, map[string]string{"compose.yaml": "services: {" + c.services + "}"})
		if !strings.Contains(text, c.want) || strings.Contains(text, c.unwanted) {
			t.Errorf("want %q and no %q for %s, got\n%s", c.want, c.unwanted, c.services, text)
		}
	}
}

func TestComposeEnvFileIsCopiedOnlyIfANodeWouldMisreadIt(t *testing.T) {
	const kept = "env_file: - DIR/api.env env_format: compose"
	for _, c := range []struct{ text, want string }{
		{"# note\r\nexport A=b#c\r\nB = \"d e\" # note\nC='$f'\nD=", kept},
		{"A=b\nB=${A}c$OWN$$ # note", kept},
		{"A: b", kept},
		{"OWN=theirs # note\nA=b", kept},
		{"SHOP_PROXY", kept},
		{"SHOP_HOST", "SHOP_HOST: {encrypt: db}"},
		{"SHOP_HOST=own\nA=$SHOP_HOST", "SHOP_HOST: {encrypt: own} A: {encrypt: db}"},
		{"A=${SHOP_HOST:?}", "A: {encrypt: db}"},
		{"A=b\nB='c", "api.env: line 2: the quote"},
	} {
		text := importCompose(t, map[string]string{
			"compose.yaml": "services: {a: {command: app, env_file: api.env, environment: {OWN: mine}}}", ".env": "SHOP_HOST=db", "api.env": c.text,
		})
		if !strings.Contains(text, c.want) || strings.Contains(text, kept) == strings.Contains(text, "are copied") {
			t.Errorf("want %q for %q, got\n%s", c.want, c.text, text)
		}
	}
}

func TestRawEnvFileIsCopiedOnlyIfANodeWouldMisreadIt(t *testing.T) {
	for line, want := range map[string]string{"A=b$c#d": "env_file: - DIR/api.env env_format: plain", `A="b"`: `env: A: {encrypt: '"b"'}`} {
		text := importCompose(t, map[string]string{"compose.yaml": "services: {a: {command: app, env_file: [{path: api.env, format: raw}]}}", "api.env": line})
		if !strings.Contains(text, want) {
			t.Errorf("want %q for %q, got\n%s", want, line, text)
		}
	}
}

func TestComposeServiceOfAnIncludedProjectRunsInItsFolder(t *testing.T) {
	text := importCompose(t, map[string]string{
		"compose.yaml": "include: [api/compose.yaml]", "api/compose.yaml": "services:\n  a: {command: ./api, tty: true}",
	})
	if !strings.Contains(text, "dir: DIR/api ") || !strings.Contains(text, "tty=true (api/compose.yaml, line 2)") {
		t.Error(text)
	}
}

func TestComposeServiceWithTooManyInheritedVariablesIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "api.env")
	must(t, os.WriteFile(path, []byte(strings.Repeat("SHOP_PROXY\n", maxSettings+1)), 0o600))
	_, err := Import("compose.yaml", []byte("services: {a: {command: app, env_file: [{path: "+path+", format: raw}]}}"), Options{})
	if err == nil || !strings.Contains(err.Error(), "more than 1000 variables without a value") {
		t.Error(err)
	}
}

func TestComposeProjectWithTooManyPortsIsRefusedAtItsOwnLine(t *testing.T) {
	text := "services:\n"
	for i := range 1000 {
		text += fmt.Sprintf("  s%03d: {image: app, expose: [8001-8005]}\n", i)
	}
	_, err := Import("compose.yaml", []byte(text), Options{})
	if err == nil || !strings.Contains(err.Error(), `"s819"`) || !strings.Contains(err.Error(), "more than 4096 ports") {
		t.Error(err)
	}
}
