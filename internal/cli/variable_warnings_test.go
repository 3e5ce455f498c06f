package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/spec"
)

func TestVariableWarnings(t *testing.T) {
	for _, c := range []struct{ argument, want string }{
		{"$(A)", ""}, {"$(KEY)", "a secret is passed as an argument in $(KEY)"},
	} {
		s, err := spec.Parse("", []byte("name: t\nchildren: [{id: a, run: 'app "+c.argument+"', env: {A: a, KEY: {secret: t/key}}}]"))
		got := strings.Join(variableWarnings(s), "\n")
		if err != nil || !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}

const programsWithVariables = `name: mill
children:
  - {id: same, run: sleep 1000}
  - id: show
    schedule: manual
    run: [sh, -c, 'echo $0 $URL $FILE', $(KEY)]
    env: {KEY: {secret: mill/key}, URL: "u:$(KEY)@$(HOST)", HOST: h}
    env_file: ENVFILE
    env_format: compose
`

func TestDefaultsChangeRealPrograms(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	envFile := filepath.Join(t.TempDir(), "env")
	if err := os.WriteFile(envFile, []byte("FILE=${HOST} # comment\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if r := runBinary(t, l.dir, "pw", "secret", "set", "mill/key", "--data", l.data); r.code != 0 {
		t.Fatalf("secret set: %+v", r)
	}
	text := strings.ReplaceAll(programsWithVariables, "ENVFILE", envFile)
	l.Submit(strings.Replace(text, "sleep 1000", "sleep 1000, log: {max_age: never}", 1), "--wait")
	l.Submit(text, "--yes")
	if out := l.run(t, "run-job mill/show"); !strings.Contains(out, "pw u:pw@h h\n") {
		t.Errorf("the job prints %q", out)
	}
	poll.Until(t, "the running child has the new max_age", func() bool {
		bounds, _ := os.ReadFile(filepath.Join(l.data, "logs/mill/same/bounds.json"))
		return strings.Contains(string(bounds), "2592000000000000")
	})
	if out := l.run(t, "logs mill/same --timestamps"); strings.Contains(out, "run 2") || strings.Contains(out, "ended") {
		t.Errorf("the child has restarted: %s", out)
	}
}

func TestShellVariableWarnings(t *testing.T) {
	for _, c := range []struct{ keys, want string }{
		{"run: 'app --bind :$PORT'", "Write $(PORT) instead"},
		{"run: 'app --bind :${PORT} $HOME'", "Write $(PORT) instead"},
		{"run: 'app $A'", "Write $(A) instead"},
		{"run: [sh, -c, app], readiness: {exec: [curl, 'localhost:$PORT']}", "Write $(PORT) instead"},
		{"run: 'app $(PORT) $PORTAL $HOME $'", ""},
		{"run: [env, /bin/bash, -c, 'app $PORT']", ""},
		{"image: app, entrypoint: [sh, -c], run: ['app $PORT']", ""},
		{"image: app, entrypoint: app $PORT", "Write $(PORT) instead"},
		{"run: ./app $FILES, files: ./build", "Write $(FILES) instead"},
	} {
		s, err := spec.Parse("", []byte("name: t\nchildren: [{id: a, ports: {http: 80}, env: {A: a}, "+c.keys+"}]"))
		got := strings.Join(shellVariableWarnings(s), "\n")
		if err != nil || !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}

func TestShellVariablesInEnv(t *testing.T) {
	for _, c := range []struct{ keys, want string }{
		{"env: {PATH: '/private:$PATH:$PATH'}", "$PATH and ${PATH} are not expanded in env.PATH. Write the whole value instead."},
		{"env: {A: '${HOME}/private'}", "Write the whole value instead."},
		{"env: {A: $B}, env_inherit: B", "Write the whole value instead."},
		{"env: {A: $B, B: {encrypt: private}}", "Write $(B) instead."},
		{"env: {A: ':$PORT'}", "Write $(PORT) instead."},
		{"env: {A: '$2y$private$ $(PORT)', B: {encrypt: $HOME}}", ""},
		{"image: app, env: {PATH: '/private:$PATH'}", "Write the whole value instead."},
		{"image: app, env: {TEMPLATE: '${HOME} $PORT'}", ""},
	} {
		s, err := spec.Parse("", []byte("name: t\nchildren: [{id: a, run: app, ports: {http: 80}, "+c.keys+"}]"))
		warnings := shellVariableWarnings(s)
		got := strings.Join(warnings, "\n")
		if err != nil || len(warnings) > 1 || !strings.HasSuffix(got, c.want) || c.want == "" && got != "" || strings.Contains(got, "private") {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}

func TestStartFirstWarnings(t *testing.T) {
	for _, c := range []struct {
		keys      string
		withNotes bool
		want      string
	}{
		{"dir: /data", false, "warning: t/s/a"}, {"user: u", true, "note: t/s/a"}, {"user: u", false, ""}, {"dir: /data, replicas: 1", true, ""},
		{"dir: bin, files: ./build", true, "note: t/s/a"},
		{"dir: /app, image: app", true, "note: t/s/a"}, {"image: app, mounts: {/data: {host: /data}}", false, "warning: t/s/a"},
	} {
		text := []byte("name: t\nchildren: [{id: s, supervisor: {}, children: [{id: a, run: x, update: {order: start_first}, " + c.keys + "}]}]")
		s, err := spec.Parse("", text)
		got, _, _ := strings.Cut(strings.Join(startFirstWarnings(s, text, c.withNotes), "\n"), ": with")
		if err != nil || got != c.want {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}

func TestValidateWarnsOfReservedVariables(t *testing.T) {
	for file, text := range map[string]string{
		"tree.yaml":    "name: t\nchildren: [{id: a, run: app, env: {SELFWARE_API: x, MY_SELFWARE_API: y}}]",
		"compose.yaml": "name: t\nservices: {a: {image: app, environment: {SELFWARE_API: x, MY_SELFWARE_API: y}}}",
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		if r := runBinary(t, dir, "", "validate", file); r.code != 0 || !strings.Contains(r.err, "t/a does not get SELFWARE_API") || strings.Contains(r.err, "MY_") {
			t.Errorf("%s: %+v", file, r)
		}
	}
}
