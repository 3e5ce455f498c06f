package api_test

import "testing"

func TestPinToAnUnknownNodeIsRefusedByEveryWayToApply(t *testing.T) {
	const file, want = "name: t\nchildren: [{id: db, run: x, move_after: never, nodes: [n9]}]\n", "it has n1 and n2"
	c, ctx := newWorld(t, 2).nodes[0].client(t), t.Context()
	wantWords(t, must(c.Plan(ctx, file))(t).Refusal, want)
	_, err := c.Apply(ctx, "t", file, "ann")
	wantErrorText(t, err, want)
	_, err = c.ApplyAll(ctx, []string{file})
	wantErrorText(t, err, want)
}
