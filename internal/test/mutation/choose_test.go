package main

import (
	"go/token"
	"os/exec"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
)

func TestSinceChoosesTheMutantsOfChangedFiles(t *testing.T) {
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
	o, want := options{folders: []string{"a", "b"}, since: "HEAD"}, []int{2, 3, 5}
	chosen, err := o.chooseMutants(all)
	if err != nil || !slices.EqualFunc(chosen, want, func(m mutant, id int) bool { return m.id == id }) {
		t.Errorf("it chose %v (%v), want the ids %v", chosen, err, want)
	}
}
