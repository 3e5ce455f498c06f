package show

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

func TestWhyIsNewestFirstForAPerson(t *testing.T) {
	at := time.Date(2030, 1, 2, 3, 12, 0, 0, time.Local)
	y := apitype.Why{Decisions: []tree.Decision{{Sentence: "older"}, {Sentence: "newer", Count: 43}}, FirstAt: []time.Time{{}, at}}
	for _, person := range []bool{true, false} {
		var b strings.Builder
		Why(&b, y, Style{Person: person})
		out := b.String()
		if strings.Index(out, "newer") < strings.Index(out, "older") != person || !strings.Contains(out, "newer\n     ×43 since 2030-01-02 03:12:00") {
			t.Errorf("for a person %v:\n%s", person, out)
		}
	}
}

func TestFormatCause(t *testing.T) {
	for cause, want := range map[tree.Cause]string{
		{Kind: tree.CauseConfirmed}:                                  "",
		{Kind: tree.CausePlacement, Detail: "it has room"}:           "",
		{Kind: tree.CauseUpdate, Detail: "root"}:                     "  cause update (by root)",
		{Kind: tree.CauseOperator, Detail: "root"}:                   "  cause operator (by root)",
		{Kind: tree.CauseUpdate, Path: "t/a", Detail: "exit code 1"}: "  cause update (exit code 1)",
	} {
		if got := formatCause(tree.Decision{Path: "t/a", Cause: cause, Sentence: "t/a goes to n1: it has room"}); got != want {
			t.Errorf("%+v: got %q, want %q", cause, got, want)
		}
	}
}
