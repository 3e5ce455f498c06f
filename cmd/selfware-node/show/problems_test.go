package show

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/view"
)

func TestStatusShowsALostNodeFirstAndHidesNothingForIt(t *testing.T) {
	o := view.Overview{Sentence: "Problems.", Act: ShownProblems, Watch: 2}
	o.Problems = append(slices.Repeat([]view.Problem{{Severity: view.Act, Headline: "pay has stopped"}}, ShownProblems-1),
		view.Problem{Severity: view.Act, Headline: "shop/web is not ready", Cause: "it uses shop/db, which is down"},
		view.Problem{Severity: view.Watch, Headline: "n2 is lost", ID: "node_lost:n2", Node: "n2", Down: 1},
		view.Problem{Severity: view.Watch, Headline: "no backup", Kind: view.BackupMissing, Node: "n2"})
	st := apitype.Status{Trees: []apitype.TreeStatus{{Name: "shop", Children: []apitype.ChildStatus{{Path: "shop/db", Node: "n2", Status: "unknown"}}}}}
	var out strings.Builder
	StatusWith(&out, st, o, Style{})
	want := `Problems.
▲ n2 is lost
    probably because of n2:
    ✖ shop/web is not ready
        cause:  it uses shop/db, which is down
` + strings.Repeat("✖ pay has stopped\n", ShownProblems-1) + "… and 1 more: "
	if !strings.Contains(out.String(), want) {
		t.Errorf("got:\n%s\nwant:\n%s", &out, want)
	}
}
