package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/poll"
)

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
	l.Submit(strings.Replace(text, "sleep 1000", "sleep 1000, log: {max_age: never}", 1), "--wait", "--yes")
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
