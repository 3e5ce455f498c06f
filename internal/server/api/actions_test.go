package api_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/preview"
	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/view"
)

// everyAction has each operation, and each field that an operation takes. The actions succeed in this order.
var everyAction = []view.Action{
	{Operation: "rollout-pause", Target: "t"},
	{Operation: "rollout-resume", Target: "t"},
	{Operation: "rollout-revert", Target: "t", Version: 1},
	{Operation: "restart", Target: "t/w", Rolling: true},
	{Operation: "restart", Target: "t/w", AtOnce: true},
	{Operation: "restart", Target: "t/a", Group: true},
	{Operation: "move", Target: "t/a", To: "n2", Group: true},
	{Operation: "stop", Target: "t/a"},
	{Operation: "start", Target: "t/a"},
	{Operation: "pause", Target: "t/a"},
	{Operation: "resume", Target: "t/a"},
	{Operation: "reset", Target: "t/a"},
	{Operation: "scale", Target: "t/w", Size: 3},
	{Operation: action.AddInstances, Target: "t/named", Instances: "acme bolt"},
	{Operation: action.RemoveInstances, Target: "t/named", Instances: "acme"},
	{Operation: "drain", Target: "n1"},
	{Operation: "drain", Target: "n1", Force: true},
	{Operation: "undrain", Target: "n1"},
	{Operation: "pause-node", Target: "n1"},
	{Operation: "pause-node", Target: "n1", For: "5m"},
	{Operation: "resume-node", Target: "n1"},
}

// TestPreviewAndRequestGiveTheSameCommand follows each action through the client and its route to the log.
func TestPreviewAndRequestGiveTheSameCommand(t *testing.T) {
	for _, name := range action.Names() {
		if !slices.ContainsFunc(everyAction, func(a view.Action) bool { return a.Operation == name }) {
			t.Errorf("everyAction lacks %s", name)
		}
	}
	const file = "name: t\nchildren: [{id: a, run: v1}, {id: w, run: x, replicas: 2}, {id: named, pool: {named: true, max: 2, template: {run: x}}}]"
	w := newWorld(t, 2)
	leader := w.nodes[0]
	c := leader.client(t)
	must(c.Apply(t.Context(), "t", file, "ann"))(t)
	for i, path := range []string{"t/a", "t/w/1", "t/w/2"} {
		w.start(path, leader, 41+i)
	}
	must(c.Apply(t.Context(), "t", strings.Replace(file, "v1", "v2", 1), "ann"))(t)
	for _, a := range everyAction {
		a.Why = "a new disk"
		var previewed fsm.Command
		var err error
		leader.machine.View(func(v fsm.View) { previewed, err = preview.Command(v, a) })
		shown, previewErr := c.DryRun(t.Context(), a)
		_, requestErr := c.Confirm(shown.Risks).Perform(t.Context(), a)
		if err := errors.Join(err, previewErr, requestErr); err != nil {
			t.Fatalf("%s: %v", a.CommandLine(), err)
		}
		leader.mu.Lock()
		requested := leader.latest
		leader.mu.Unlock()
		previewed.Request, previewed.By = requested.Request, requested.By
		got, want := string(must(json.Marshal(requested))(t)), string(must(json.Marshal(previewed))(t))
		if got != want {
			t.Errorf("%s: the request writes\n%s\nbut the preview tries\n%s", a.CommandLine(), got, want)
		}
		if strings.Count(got, a.Why) != 1 {
			t.Errorf("%s does not record its reason exactly once: %s", a.CommandLine(), got)
		}
	}
}
