package runner

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/execstream"
)

func TestSourcesOfVariablesOverrideEachOther(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"a": "B=a\nC=a", "b": "C=b\nD=b", "-c": "E=dash", "bad": "?"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"A", "B", "UNNAMED", "SELFWARE_TOKEN"} {
		t.Setenv(name, "node")
	}
	l := launch{dir: dir}
	err := l.buildEnv(&Spec{
		EnvInherit: []string{"A", "B", "NOT_SET", "SELFWARE_TOKEN"}, Env: []string{"D=env"},
		EnvFile: "a", MoreEnvFiles: []string{"-" + dir + "/b", "-missing", "-c"},
	}, "M=1")
	if got := strings.Join(l.env, " "); err != nil || got != "A=node B=a C=b D=env E=dash M=1" {
		t.Errorf("%s, %v", got, err)
	}
	for _, name := range []string{"missing", "-bad"} {
		if l.buildEnv(&Spec{EnvFile: "a", MoreEnvFiles: []string{name}}, "M=1") == nil {
			t.Errorf("%s is no error", name)
		}
	}
}

func TestUnclearEnvFileRefusesOnlyAStart(t *testing.T) {
	child := &Spec{EnvFile: "env", EitherEnvFormat: true, Liveness: &Liveness{Exec: []string{"check"}}}
	hookSpec := func(name hookName) *Spec {
		return (&proc{hooks: &hookState{Spec: child, Name: name}}).commandSpec(Hook{Argv: []string{"hook"}})
	}
	for text, want := range map[string]string{"A=k7$Tq": "k7$Tq", "A: b": "b"} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "env"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		for what, s := range map[string]*Spec{"the program": child, "before_start": hookSpec(beforeStart)} {
			if err := (&launch{dir: dir}).buildEnv(s, "M=1"); err == nil || !strings.Contains(err.Error(), "env_format") {
				t.Errorf("%s with %q: got the error %v", what, text, err)
			}
		}
		for what, s := range map[string]*Spec{
			"a check": execProbeSpec(specForChecks(child), nil), "exec": execSpec(child, execstream.Command{}), "after_stop": hookSpec(afterStop),
		} {
			l := launch{dir: dir}
			if err := l.buildEnv(s, "M=1"); err != nil || getEnv(l.env, "A") != want {
				t.Errorf("%s with %q: got %q, %v", what, text, l.env, err)
			}
		}
	}
}
