package treefile

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/spec"
)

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
