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

func TestMoveOfAChildThatStaysNeedsATargetAndAConfirmation(t *testing.T) {
	w := newWorld(t, 2)
	c, ctx := w.nodes[0].client(t), t.Context()
	must(c.Apply(ctx, "t", "name: t\nchildren: [{id: db, run: x, move_after: never, nodes: [n1]}]\n", "ann"))(t)
	w.start("t/db", w.nodes[0], 42)
	_, err := c.Verb(ctx, "move", "t", "")
	wantErrorText(t, err, "`selfware-node move t/db --to NODE`")
	_, err = c.Verb(ctx, "move", "t/db", "n2")
	wantWords(t, wantRisks(t, err, "pin_lost")[0].String(), "files on n1 do not move", "write n2 into nodes")
}
