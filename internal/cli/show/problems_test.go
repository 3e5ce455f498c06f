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
		view.Problem{Severity: view.Act, Headline: "shop/web is not ready", Cause: "it uses shop/db, which is down", CausedBy: "node_lost:n2"},
		view.Problem{Severity: view.Watch, Headline: "n2 is lost", ID: "node_lost:n2", Node: "n2", Down: 1},
		view.Problem{Severity: view.Watch, Headline: "no backup", Kind: view.BackupMissing, CausedBy: "node_lost:n2"})
	var out strings.Builder
	StatusWith(&out, apitype.Status{}, o, Style{})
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

func TestStatusQuotesOutputWithoutItsColors(t *testing.T) {
	const quote = `, and wrote "\x1b[31mERROR\x1b[0m in a quote"`
	tr := rolls("halted", 0, "shop/a failed"+quote)
	tr.Children = []apitype.ChildStatus{
		{Path: "shop/a", Status: "backoff", Reason: `before_start failed, and wrote "[31mERROR [0m in a hook"`},
		{Path: "shop/b", Status: "running", Says: &apitype.Says{Status: "[32mOK [0m in a status"}},
	}
	o := view.Overview{Sentence: "Problems.", Problems: []view.Problem{
		{Severity: view.Act, Cause: "pay/a failed" + quote, Output: []string{"\x1b[1;31mERROR\x1b[m in the log\x1b[2J"}},
	}}
	var out strings.Builder
	StatusWith(&out, apitype.Status{Trees: []apitype.TreeStatus{tr}}, o, Style{})
	for _, want := range []string{`wrote "ERROR in a quote"`, "output: ERROR in a quote", `output: ERROR in the log\x1b[2J`, `"ERROR in a hook"`, "says: OK in a status"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("want %q in:\n%s", want, &out)
		}
	}
}
