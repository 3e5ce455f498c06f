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

func TestEnvIsComparedAcrossANewPath(t *testing.T) {
	from, fromErr := spec.Parse("", []byte("{name: shop, children: [{id: stage, supervisor: {}, children: [{id: db, run: db, env: {A: a, B: b}}]}]}"))
	to, toErr := spec.Parse("", []byte("{name: shop, children: [{id: db, run: db, env: {A: a}}]}"))
	if fromErr != nil || toErr != nil {
		t.Fatal(fromErr, toErr)
	}
	changes := Diff(&from, &to)
	if fields := changes[len(changes)-1].Fields; len(fields) != 1 || fields[0].Name != "env.B" {
		t.Errorf("got %v", changes)
	}
}
