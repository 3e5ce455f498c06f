package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/https/site"
)

func TestAnswerNamesRemovedURLSettings(t *testing.T) {
	const ca = "https://ca.test/directory"
	w := worldAtLevel2(t)
	stored := site.Settings{ACME: ca, ACMEInternal: true, EABKeyID: "ops"}
	for _, tt := range []struct {
		next    site.Settings
		removed string
	}{
		{site.Settings{ACME: ca, Trust: []string{"10.0.0.0/8"}}, "--acme-internal and --eab-key-id ops"}, // as version 0.4 sends it
		{site.Settings{ACME: ca, ACMEInternal: true}, "--eab-key-id ops"},
		{site.Settings{ACME: site.PrivateCA}, ""},
		{stored, ""},
	} {
		w.must(fsm.Command{Type: fsm.TypeSites, Sites: &fsm.SitesChange{Settings: &stored, EABKey: &fsm.Sealed{}}})
		message := must(w.nodes[0].client(t).SetURLSettings(t.Context(), tt.next))(t).Message
		_, note, _ := strings.Cut(message, "this has removed ")
		if removed, _, _ := strings.Cut(note, " ("); removed != tt.removed {
			t.Errorf("%+v: the answer is %q, want it to name %q as removed", tt.next, message, tt.removed)
		}
	}
}
