package api_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/applynote"
)

func TestNotesHaveCodes(t *testing.T) {
	w := newWorld(t, 1)
	c, ctx := w.nodes[0].client(t), t.Context()
	const (
		before = `name: shop
children:
  - {id: web, run: a, volumes: a, backup: {schedule: manual}, ports: {http: {at: 8000, url: 'http://shop.test', allow: [10.0.0.1]}}}
  - {id: db, run: a, volumes: b, backup: {schedule: '@daily'}}`
		after = `name: shop
children:
  - {id: web, run: b, volumes: a, ports: {http: {at: 8000, url: 'http://shop.test', allow: [10.0.0.1]}}}
  - {id: db, run: a, volumes: b, backup: {schedule: manual}}`
	)
	check := func(answer, text string, notes []applynote.Note) {
		t.Helper()
		for code, words := range map[applynote.Code]string{
			applynote.Pause:    "shop/web stops before",
			applynote.NoBackup: "shop/a has no backup",
		} {
			i := slices.IndexFunc(notes, func(n applynote.Note) bool { return n.Code == code })
			if i < 0 || !strings.Contains(notes[i].Text, words) || !strings.Contains(text, notes[i].Text) {
				t.Errorf("%s lacks the note %s with %q: %q in %q", answer, code, words, notes, text)
			}
		}
	}
	must(c.Apply(ctx, "shop", before, ""))(t)
	plan := must(c.Plan(ctx, after))(t)
	check("the plan", strings.Join(plan.Notes, "\n"), plan.CodedNotes)
	done := must(c.Apply(ctx, "shop", after, ""))(t)
	check("the answer to an apply", done.Message, done.CodedNotes)
	must(c.Apply(ctx, "shop", before, ""))(t)
	done = must(c.ApplyAll(ctx, []string{after, "name: blog\nchildren: [{id: a, run: a}]"}))(t)
	check("the answer to an apply of two trees", done.Message, done.CodedNotes)
	wantWords(t, done.CodedNotes[len(done.CodedNotes)-1].ComposeText, "add `x-selfware: {backup: {schedule: \"@daily\"}}` to its service")
}
