package applynote

import (
	"slices"
	"testing"
)

func TestNotesAreEditedByCode(t *testing.T) {
	notes := []Note{
		{Code: Ports, Text: "open"},
		{Code: "of_a_later_version", Text: "new; with two clauses"},
		{Code: Pause, Text: "pause: a key", ComposeText: "pause"},
		{Code: NoBackup, Text: "no backup"},
	}
	edit := func(n Note) string {
		if n.Code == Ports || n.Code == NoBackup {
			return ""
		}
		return n.TextForCompose()
	}
	message := AppendToMessage("Applied shop", notes)
	if want := "Applied shop; open; new; with two clauses; pause: a key\n  no backup"; message != want {
		t.Errorf("the message is %q, want %q", message, want)
	}
	if got, want := EditMessage(message, notes, edit), "Applied shop; new; with two clauses; pause"; got != want {
		t.Errorf("the edited message is %q, want %q", got, want)
	}
	if got, want := EditTexts(Texts(notes), notes, edit), []string{"new; with two clauses", "pause"}; !slices.Equal(got, want) {
		t.Errorf("the edited texts are %q, want %q", got, want)
	}
	if got := EditTexts(Texts(notes), nil, edit); !slices.Equal(got, Texts(notes)) {
		t.Errorf("the texts of a node that sends no codes became %q", got)
	}
}
