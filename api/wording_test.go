package api_test

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/selfware/selfware/internal/operator/oldnode"
	"github.com/selfware/selfware/tree/message"
)

func TestEventsOfATreeAreFoundInAnyWording(t *testing.T) {
	message.Today["tree.new"] = "{1} has created {0}"
	t.Cleanup(func() { delete(message.Today, "tree.new") })
	c := worldAtLevel2(t).nodes[0].client(t)
	must(c.Apply(t.Context(), "quiet", "name: quiet\nchildren: [{id: a, run: a}]\n", "ann"))(t)
	events := must(c.EventsOf(t.Context(), "quiet", "", 0))(t)
	if len(events) == 0 || events[0].Tree != "quiet" || !events[0].About("quiet") || events[0].About("other") {
		t.Errorf("the events are %+v", events)
	}
}

// This version will be the older one for the clients of the next version.
func TestClientsRecognizeWhatThisNodeDoesNotKnow(t *testing.T) {
	c := newWorld(t, 1).nodes[0].client(t)
	if _, err := c.Stream(t.Context(), http.MethodGet, "/v1/future", nil, "", nil); !oldnode.LacksRoute(err) {
		t.Errorf("an unknown route gives %v", err)
	}
	if _, err := c.Stream(t.Context(), http.MethodGet, "/v1/status", url.Values{"future": {"1"}}, "", nil); !oldnode.LacksQueryParameter(err) {
		t.Errorf("an unknown parameter gives %v", err)
	}
}
