package revision

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

func TestOnlyEnvWithEncryptedValuesIsSplit(t *testing.T) {
	file := func(a, b string) *tree.Spec {
		program := &tree.Program{Env: map[string]string{"SAME": "1"}, SecretEnv: map[string]string{"A": a, "B": b}}
		return &tree.Spec{Name: "t", Children: []tree.ChildSpec{{ID: "web", Program: program}}}
	}
	for name, want := range map[string][]string{"t/@new": {"env.A", "env.B"}, "t/other": {"env"}} {
		from, to := file("t/a", "t/b"), file(name, "t/c")
		changes := spec.Diff(from, to)
		SplitEncryptedEnv(changes, from, to)
		if !slices.EqualFunc(changes[0].Fields, want, func(f spec.FieldChange, name string) bool { return f.Name == name }) {
			t.Errorf("with %s, got %v, want %v", name, changes[0].Fields, want)
		}
	}
}
