package api_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

// TestRestartOfOneChild leaves its siblings as they are and names those that a crash would restart;
// with its group it restarts them, and so does a move.
func TestRestartOfOneChild(t *testing.T) {
	w := newWorld(t, 1)
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "t", `
name: t
strategy: rest_for_one
children:
  - {id: db, run: ./db}
  - {id: cache, run: ./cache, restart_type: temporary}
  - {id: web, run: ./web}
  - {id: log, run: ./log}
`, "ann"))(t)
	must(c.Verb(t.Context(), "stop", "t/log", ""))(t)
	restarts := func() int { return must(c.Tree(t.Context(), "t"))(t).Children[2].Restarts }
	for _, verb := range []string{"restart", "move"} {
		before := restarts()
		done := must(c.Verb(t.Context(), verb, "t/db", ""))(t)
		if !slices.Equal(done.Siblings, []string{"t/web"}) || restarts() != before {
			t.Errorf("%s: %+v, and t/web restarted %d times", verb, done, restarts()-before)
		}
		done = must(c.VerbGroup(t.Context(), verb, "t/db", ""))(t)
		if done.Siblings != nil || !strings.Contains(done.Message, "; with its group: ") || restarts() != before+1 {
			t.Errorf("%s with its group: %+v, and t/web restarted %d times", verb, done, restarts()-before)
		}
	}
	if done := must(c.Verb(t.Context(), "restart", "t/web", ""))(t); done.Siblings != nil {
		t.Errorf("nothing runs after t/web, and the answer is %+v", done)
	}
	_, err := c.VerbGroup(t.Context(), "stop", "t/db", "")
	wantCode(t, err, apitype.CodeBadRequest, "only restart and move")
}
