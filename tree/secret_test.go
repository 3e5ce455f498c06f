package tree

import (
	"slices"
	"strings"
	"testing"
)

func TestCheckSecret(t *testing.T) {
	longest := strings.Repeat("abc/", MaxSecretName/4-1) + "abcd"
	checkNames(t, func(name string) bool { return CheckSecret(name) == nil },
		[]string{"shop/db", "shop/db/password", longest}, []string{"", "shop", "shop/", "/db", "shop/../db", "shop/d b", longest + "e"})
}

func TestValidateSecrets(t *testing.T) {
	type names = map[string]string
	for name, c := range map[string]struct {
		files, variables names
		signal           string
		want             string
	}{
		"valid":                {names{"key": "shop/key"}, names{"DB": "shop/db"}, "SIGHUP", ""},
		"bad file name":        {names{"../key": "shop/key"}, nil, "", `shop/a: "../key" cannot be the name of a file`},
		"bad secret name":      {names{"key": "shop"}, nil, "", `shop/a: the secret "shop" does not belong to this tree`},
		"secret of other tree": {nil, names{"DB": "bank/db"}, "", `shop/a: the secret "bank/db" does not belong to this tree: its name must begin with shop/`},
		"signal without files": {nil, names{"DB": "shop/db"}, "SIGHUP", "shop/a: on_secret has no effect without secrets"},
	} {
		t.Run(name, func(t *testing.T) {
			checkWorker(t, c.want, func(w *ChildSpec) {
				w.Program.Secrets, w.Program.SecretEnv, w.Program.OnSecret = c.files, c.variables, c.signal
			})
		})
	}
}

func TestUsesSecrets(t *testing.T) {
	p := &Program{Secrets: map[string]string{"key": "shop/z"}, SecretEnv: map[string]string{"KEY": "shop/z", "DB": "shop/a"}}
	if got := p.UsesSecrets(); !slices.Equal(got, []string{"shop/a", "shop/z"}) {
		t.Errorf("got %q", got)
	}
}

// TestExpandSetsSecretVersions checks that each program gets the newest version among the secrets that
// restart it, at any depth, and that the original spec stays as it was.
func TestExpandSetsSecretVersions(t *testing.T) {
	versions := func(s Spec) (all []uint64) {
		s.EachProgram(func(_ string, p *Program) { all = append(all, p.SecretVersion) })
		return all
	}
	files, variables := map[string]string{"key": "shop/key"}, map[string]string{"DB": "shop/db"}
	s := Spec{Name: "shop", Children: []ChildSpec{
		{ID: "none", Program: &Program{}},
		{ID: "both", Program: &Program{Secrets: files, SecretEnv: variables}},
		{ID: "s", Supervisor: &SupervisorSpec{}, Children: []ChildSpec{
			{ID: "signalled", Program: &Program{Secrets: files, SecretEnv: variables, OnSecret: "SIGHUP"}},
		}},
		{ID: "last", Program: &Program{}},
	}}
	shape := Shape{Secrets: []Secret{{"shop/db", 3}, {"shop/key", 5}, {"shop/unused", 9}}}
	if got := versions(shape.Expand(s)); !slices.Equal(got, []uint64{0, 5, 3, 0}) {
		t.Errorf("got %v", got)
	}
	if got := versions(s); !slices.Equal(got, []uint64{0, 0, 0, 0}) {
		t.Errorf("the original has %v", got)
	}
	unused := Shape{Secrets: []Secret{{"shop/unused", 9}}}
	if got := unused.Expand(s); &got.Children[0] != &s.Children[0] {
		t.Error("the children are copied although no version changes")
	}
}

func TestEachProgram(t *testing.T) {
	var got []string
	s := good()
	s.EachProgram(func(path string, p *Program) { got = append(got, path+" runs "+p.Argv[0]) })
	if want := []string{"shop/a runs a", "shop/s/b runs b"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestExpandSetsTheVersionOfTheOnlySecret(t *testing.T) {
	s := good()
	s.Children[0].Program.SecretEnv = map[string]string{"DB": "shop/db"}
	shape := Shape{Secrets: []Secret{{"shop/db", 3}}}
	if got := shape.Expand(s).Children[0].Program.SecretVersion; got != 3 {
		t.Errorf("got version %d, want 3", got)
	}
}
