package api

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/https/site"
	"github.com/selfware/selfware/internal/shipping/volumestatus"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// The client recognizes advice by its words, so this test gives it the sentences of a node.
func TestAdviceCanBeRewrittenForCompose(t *testing.T) {
	for keys, want := range map[string]string{
		"volumes: [data]": "waiting 40s; next",
		"user: shop":      "waiting 40s; next",
		"replicas: 1, update: {order: stop_first}": "`x-selfware: {update: {order: start_first}}`; next",
	} {
		text := "edition: 2\nname: shop\nchildren: [{id: web, ports: {http: {at: 8000, publish: 80, hold: 40s}}, " + keys
		old, oldErr := spec.Parse("t.yaml", []byte(text+", run: a}]"))
		next, nextErr := spec.Parse("t.yaml", []byte(text+", run: b}]"))
		if oldErr != nil || nextErr != nil {
			t.Fatal(oldErr, nextErr)
		}
		notes := append(findPauses(&old, &next, nil, 4, profileOrDefault("")), "next")
		if got := composedeploy.RewriteAdvice(strings.Join(notes, "; ")); !strings.HasSuffix(got, want) {
			t.Errorf("with %s, got %q, want %q", keys, got, want)
		}
	}
	for _, volumes := range [][]string{{"shop/a"}, {"shop/a", "shop/b"}} {
		_, remedy := volumestatus.AdviseBackup(volumes)
		if got := composedeploy.RewriteAdvice(remedy); !strings.Contains(got, `x-selfware: {backup: {schedule: "@daily"}}`) {
			t.Errorf("for %v, got %q", volumes, got)
		}
	}
}

func TestListedWarningsAreOmittedForCompose(t *testing.T) {
	a, b := site.URL{Host: "a.test"}, site.URL{Host: "b.test"}
	notes := compareRestrictions([]site.Route{{URL: a, BasicAuth: "users"}, {URL: b, Allow: []string{"10.0.0.0/8"}}}, []site.Route{{URL: a}, {URL: b}})
	notes = append(notes, chooseBackupWarning(new(tree.Backup), nil))
	if got := composedeploy.OmitListedWarnings("applied; " + strings.Join(notes, "; ") + "; next"); len(notes) != 3 || got != "applied; next" {
		t.Errorf("%q became %q", notes, got)
	}
}
