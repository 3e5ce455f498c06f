package api_test

import (
	"testing"

	"github.com/selfware/selfware/tree/message"
)

func TestEventsOfATreeAreFoundInAnyWording(t *testing.T) {
	message.Today["tree.new"] = "{1} has created {0}"
	t.Cleanup(func() { delete(message.Today, "tree.new") })
	c := newWorld(t, 2).nodes[0].client(t)
	must(c.Apply(t.Context(), "quiet", "name: quiet\nchildren: [{id: a, run: a}]\n", "ann"))(t)
	events := must(c.EventsOf(t.Context(), "quiet", "", 0))(t)
	if len(events) == 0 || events[0].Tree != "quiet" || !events[0].About("quiet") || events[0].About("other") {
		t.Errorf("the events are %+v", events)
	}
}
