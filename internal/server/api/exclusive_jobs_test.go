package api_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/applynote"
)

func TestPlanSaysWhenOutagesBeginToEndRuns(t *testing.T) {
	w := newWorld(t, 1)
	c, ctx := w.nodes[0].client(t), t.Context()
	const (
		exclusive = "name: shop\nchildren: [{id: invoices, run: a, schedule: manual}]"
		optedOut  = "name: shop\nchildren: [{id: invoices, run: a, schedule: manual, exclusive: false}]"
	)
	for _, step := range []struct {
		file    string
		hasNote bool
	}{{exclusive, true}, {exclusive, false}, {optedOut, false}, {exclusive, true}} {
		notes := must(c.Plan(ctx, step.file))(t).CodedNotes
		i := slices.IndexFunc(notes, func(n applynote.Note) bool { return n.Code == applynote.ExclusiveJob })
		if (i >= 0) != step.hasNote || i >= 0 && !strings.Contains(notes[i].Text, "`exclusive: false`") {
			t.Errorf("the plan of %q has the notes %q", step.file, notes)
		}
		must(c.Apply(ctx, "shop", step.file, ""))(t)
	}
}
