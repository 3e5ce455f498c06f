package api

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestPlanDescribesAChangeOfEdition(t *testing.T) {
	first, second := &tree.Spec{}, &tree.Spec{Edition: tree.EditionServices}
	if notes := append(editionNotes(nil, second), editionNotes(second, second)...); len(notes) != 0 {
		t.Errorf("notes without a change of edition: %q", notes)
	}
	if notes := editionNotes(first, second); len(notes) != 1 || !strings.Contains(notes[0], "is retried") {
		t.Errorf("adding the edition: %q", notes)
	}
	if notes := editionNotes(second, first); len(notes) != 1 || !strings.Contains(notes[0], "stop the whole tree") {
		t.Errorf("removing the edition: %q", notes)
	}
}
