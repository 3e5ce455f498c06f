package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestVariablesBelongToTheirRevision(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  a")
	p.tree.SetVariables([]string{"FIRST"})
	p.twin.SetVariables([]string{"FIRST"})
	p.play("start")
	p.expect("[FIRST]", p.tree.Variables())

	for _, c := range []struct{ run, variable string }{{"2", "SECOND"}, {"2", "SAME_SPEC"}, {"3", "THIRD"}} {
		spec, err := parseSpec("t\n  a run=" + c.run)
		if err != nil {
			t.Fatal(err)
		}
		p.must(tree.Edit{Spec: spec, Variables: []string{c.variable}})
		p.expect("["+c.variable+"]", p.tree.Variables())
	}
	p.play("revert-to 2")
	p.expect("[SAME_SPEC]", p.tree.Variables())
	p.play("revert-to 1")
	p.expect("[FIRST]", p.tree.Variables())
}
