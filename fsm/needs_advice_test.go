package fsm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestPredictedRefusalSaysHowToReachTheLevel(t *testing.T) {
	h := &harness{failer: t, m: New()}
	h.must(initial("new", 1))
	program := &tree.Program{Argv: []string{"a"}, EnvFile: "env", EitherEnvFormat: true}
	h.m.View(func(v View) {
		got := fmt.Sprint(v.Refusals(&tree.Spec{Name: "shop", Children: []tree.ChildSpec{{ID: "a", Program: program}}})[0])
		if !strings.Contains(got, "needs level 8") || !strings.Contains(got, "`selfware-node upgrade --finish`, after which no node can go back") {
			t.Errorf("the refusal is %s", got)
		}
	})
}
