package main

import (
	"go/token"
	"os/exec"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
)

func TestPartsDivideTheMutantsOfChangedFiles(t *testing.T) {
	need.Program(t, "git")
	t.Chdir(t.TempDir())
	const script = `git init -q && mkdir a b && touch a/same.go a/edited.go b/edited.go && git add . &&
		git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -q -m first &&
		echo x >a/edited.go && touch b/new.go`
	if out, err := exec.Command("sh", "-c", script).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var all []mutant
	for i, file := range []string{"a/same.go", "a/edited.go", "a/edited.go", "b/edited.go", "b/new.go"} {
		all = append(all, mutant{id: i + 1, pos: token.Position{Filename: file}})
	}
	for part, want := range map[string][]int{"1/1": {2, 3, 5}, "1/2": {2}, "2/2": {3, 5}} {
		o := options{folders: []string{"a", "b"}, since: "HEAD"}
		if err := o.setPart(part); err != nil {
			t.Fatal(err)
		}
		chosen, err := o.chooseMutants(all)
		if err != nil || !slices.EqualFunc(chosen, want, func(m mutant, id int) bool { return m.id == id }) {
			t.Errorf("part %s has %v (%v), want the ids %v", part, chosen, err, want)
		}
	}
	for _, part := range []string{"0/2", "3/2", "1", ""} {
		if new(options).setPart(part) == nil {
			t.Errorf("the part %q is accepted", part)
		}
	}
}
