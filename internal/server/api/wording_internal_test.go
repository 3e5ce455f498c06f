package api

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

func TestOutputIncludesTheLastException(t *testing.T) {
	const exception = "ModuleNotFoundError: No module named 'app'"
	shutdown := []string{"[ERROR] Worker (pid:8) exited with code 3", "[ERROR] Shutting down: Master", "[ERROR] Reason: Worker failed to boot."}
	for name, c := range map[string]struct{ lines, want []string }{
		"further up":   {slices.Concat([]string{"KeyError: 'a'", exception, "[INFO] Worker exiting"}, shutdown), slices.Concat([]string{exception}, shutdown)},
		"at the end":   {[]string{"KeyError: 'a'", "b", "c", exception}, []string{"b", "c", exception}},
		"no exception": {slices.Concat([]string{"a"}, shutdown), shutdown},
		"no output":    {},
	} {
		var log []apitype.LogLine
		for _, text := range c.lines {
			log = append(log, apitype.LogLine{Stream: "stderr", Text: text})
		}
		if got := lastOutput(append(log, apitype.LogLine{Event: apitype.LogEnd})); !slices.Equal(got, c.want) || (got == nil) != (c.want == nil) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAnswerCountsChildrenAndNotDecisions(t *testing.T) {
	for want, paths := range map[string][]string{
		"":                          {"shop", "shop"},
		": 1 child is affected":     {"shop", "shop/a", "shop/a"},
		": 2 children are affected": {"shop/a", "shop/b", "shop/a"},
	} {
		var decisions []tree.Decision
		for _, path := range paths {
			decisions = append(decisions, tree.Decision{Path: path})
		}
		if got := describeChildCount(decisions); got != want {
			t.Errorf("%q: got %q, want %q", paths, got, want)
		}
	}
}

func TestAnswerDoesNotCountAScaledParentOrAnExtraInstance(t *testing.T) {
	for _, uncounted := range []tree.Decision{
		{Path: "shop/web", Verdict: tree.VerdictScale},
		{Path: "shop/web/6", Verdict: tree.VerdictStart, Cause: tree.Cause{Kind: tree.CauseExtra}},
	} {
		got := describeChildCount([]tree.Decision{uncounted, {Path: "shop/web/4"}, {Path: "shop/web/5"}})
		if got != ": 2 children are affected" {
			t.Errorf("with %s: %q", uncounted.Path, got)
		}
	}
}
