package api

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/spec"
)

func TestPauseNotesHaveAdviceForCompose(t *testing.T) {
	for keys, want := range map[string]string{
		"volumes: [data]": "waiting 40s",
		"user: shop":      "waiting 40s",
		"replicas: 1, update: {order: stop_first}": "`x-selfware: {update: {order: start_first}}`",
	} {
		text := "edition: 2\nname: shop\nchildren: [{id: web, ports: {http: {at: 8000, publish: 80, hold: 40s}}, " + keys
		old, oldErr := spec.Parse("t.yaml", []byte(text+", run: a}]"))
		next, nextErr := spec.Parse("t.yaml", []byte(text+", run: b}]"))
		if oldErr != nil || nextErr != nil {
			t.Fatal(oldErr, nextErr)
		}
		notes := findPauses(&old, &next, nil, profileOrDefault(""))
		if len(notes) != 1 || notes[0].Path != "shop/web" || !strings.HasSuffix(applynote.Note.TextForCompose(notes[0]), want) {
			t.Errorf("with %s, got %q, want one note that ends with %q", keys, notes, want)
		}
	}
}
