package core

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/selfware/selfware/tree"
)

// player lets a Go test use the directives of TestScripts to bring a tree into a state. It is for tests
// of methods whose results no script prints.
type player struct {
	*script
	t *testing.T
}

// newPlayer makes a tree at level 1 and plays the directives. The directive settle uses the node n1,
// unless it names others.
func newPlayer(t *testing.T, spec string, directives ...string) player {
	t.Helper()
	return newPlayerAt(t, 1, spec, directives...)
}

// newPlayerAt is like newPlayer, for any level.
func newPlayerAt(t *testing.T, level int, spec string, directives ...string) player {
	t.Helper()
	p := player{&script{level: level, nodes: []string{"n1"}}, t}
	if problem := p.newTree(t, spec); problem != "" {
		t.Fatal(problem)
	}
	p.play(directives...)
	return p
}

// play runs directives, and fails the test if the tree does not accept one.
func (p player) play(directives ...string) {
	p.t.Helper()
	for _, line := range directives {
		out := p.try(line)
		if strings.HasPrefix(out, "stale") || strings.HasPrefix(out, "refused") || strings.HasPrefix(out, "unknown") {
			p.t.Fatalf("%s: %s", line, out)
		}
	}
}

// try runs a directive, and returns what a script would print.
func (p player) try(line string) string {
	p.t.Helper()
	cmd, args, err := datadriven.ParseLine(line)
	if err != nil {
		p.t.Fatal(err)
	}
	return p.command(&datadriven.TestData{}, cmd, args)
}

// edit gives the tree a new spec.
func (p player) edit(text string) {
	p.t.Helper()
	spec, err := parseSpec(text)
	if err != nil {
		p.t.Fatal(err)
	}
	p.must(tree.Edit{Spec: spec, By: "ann", Members: p.members})
}

// expect fails the test unless the values, printed with spaces between them, are equal to want.
func (p player) expect(want string, values ...any) {
	p.t.Helper()
	if got := strings.TrimSuffix(fmt.Sprintln(values...), "\n"); got != want {
		p.t.Errorf("got  %s\nwant %s", got, want)
	}
}
