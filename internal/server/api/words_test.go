package api_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// TestAnswersAreInWords: where the state stores codes of messages, every answer has their text,
// with the names of nodes.
func TestAnswersAreInWords(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[1].client(t)
	must(c.Apply(t.Context(), "roll", "name: roll\nchildren: [{id: a, run: ./a}, {id: b, run: ./b}]\n", "ann"))(t)
	w.start("roll/a", w.nodes[1], 42)
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{
		{Path: "roll/a", Epoch: w.epoch("roll/a"), Type: tree.EventExited, Reason: tree.ExitError, Code: 3},
	}})
	paused := must(c.Pause(t.Context(), "roll/a", "a new disk"))(t)
	_, refusal := c.Pause(t.Context(), "roll/a", "again")
	answers := []any{
		paused, refusal.Error(), must(c.Why(t.Context(), "roll/a"))(t), must(c.Tree(t.Context(), "roll"))(t),
		must(c.Events(t.Context(), "0", 1000))(t), must(c.Status(t.Context()))(t),
	}
	all := must(json.Marshal(answers))(t)
	if strings.Contains(string(all), `\u001e`) {
		t.Errorf("an answer has a message that is not in words: %s", all)
	}
	for _, want := range []string{
		"roll/a runs on n2 (pid 42)", "roll/a failed on n2 (exit code 3): restarting it", "refused: roll/a is paused by tester: a new disk already",
		"roll/a is paused (asked by tester: a new disk): what runs keeps running", "tree roll is new (by ann)", "node n2 joined",
	} {
		if !strings.Contains(string(all), want) {
			t.Errorf("no answer says %q: %s", want, all)
		}
	}
}
