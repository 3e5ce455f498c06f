package api_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
)

// protections has the keys of a child that it must not lose unasked, each with words that the stored file has for it.
var protections = []struct{ key, stored string }{
	{"user: www", "user: www"}, {"move_after: never", "never"}, {"volumes: [data]", "data"},
	{"ports: {http: {at: 8000, url: 'http://a.test', allow: [10.0.0.0/8]}}", "10.0.0.0/8"},
}

func randomShop(rng *rand.Rand) string {
	child := fmt.Sprintf("id: a, run: v%d", rng.IntN(3))
	for _, p := range protections {
		if rng.IntN(4) > 0 {
			child += ", " + p.key
		} else if strings.HasPrefix(p.key, "ports") {
			child += ", ports: {http: {at: 8000, url: 'http://a.test'}}"
		}
	}
	return shopOf("{" + child + "}")
}

// TestUnconfirmedRequestsLoseNothing checks P41 while requests come through every node and the leader changes.
func TestUnconfirmedRequestsLoseNothing(t *testing.T) {
	rng, ctx, w := rand.New(rand.NewPCG(1, 2)), t.Context(), newWorld(t, 2)
	w.addVolume("shop/data", "n1")
	clients := []*client.Client{w.nodes[0].client(t), w.nodes[1].client(t)}
	file := shopOf("{id: a, run: v0}")
	must(clients[0].Apply(ctx, "shop", file, ""))(t)
	refusals := 0
	for step := range 120 {
		c, next, revision := clients[rng.IntN(2)], randomShop(rng), 0
		send := []func(*client.Client) (apitype.Done, error){
			func(c *client.Client) (apitype.Done, error) { return c.Apply(ctx, "shop", next, "") },
			func(c *client.Client) (apitype.Done, error) { return c.ApplyAll(ctx, []string{next}) },
			func(c *client.Client) (apitype.Done, error) { return c.RevertTo(ctx, "shop", revision) },
		}[rng.IntN(3)]
		revisions := must(c.Versions(ctx, "shop"))(t)
		revision = revisions[rng.IntN(len(revisions))].Number
		if rng.IntN(10) == 0 {
			w.lead(w.nodes[rng.IntN(2)])
		}
		before := must(c.Spec(ctx, "shop"))(t)
		_, err := send(c)
		after := must(c.Spec(ctx, "shop"))(t)
		for _, p := range protections {
			if strings.Contains(before, p.stored) && !strings.Contains(after, p.stored) {
				t.Fatalf("P41: step %d has taken %q away unasked", step, p.key)
			}
		}
		if refusal, isRefusal := errors.AsType[*client.UnconfirmedError](err); isRefusal {
			refusals++
			if _, err := send(c.Confirm(refusal.Risks)); errors.As(err, &refusal) {
				t.Fatalf("step %d is refused despite its confirmation: %v", step, err)
			}
		}
	}
	if refusals < 20 {
		t.Errorf("only %d requests were refused", refusals)
	}
}
