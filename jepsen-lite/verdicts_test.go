package main

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/jepsen-lite/check"
)

func TestResultsExplainTheirCheckers(t *testing.T) {
	var out strings.Builder
	printResults(&out, "out", results{Checkers: []check.Verdict{{Checker: "undisturbed", Promise: "P26"}}})
	checker, _ := check.Find("undisturbed")
	const row = "undisturbed   P26      NOT VALID" // internal/test/bug looks for it
	for _, want := range []string{row, checker.Line, "docs/internals/reliability.md"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in:\n%s", want, &out)
		}
	}
	if !strings.HasSuffix(out.String(), "\nNOT VALID: out\n") {
		t.Errorf("the verdict is not the last line of:\n%s", &out)
	}
}
