package risk

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/oldspec"
	"github.com/selfware/selfware/spec"
)

func TestFileForEarlierDefaultsNeedsYesOnce(t *testing.T) {
	const (
		keepsLogs = "run: a, log: {max_age: never}"
		logs      = "the logs of a begin to expire, so old logs are deleted; to avoid that, give a `log: {max_age: never}`"
		retries   = "a failure of a is retried without end"
	)
	for _, c := range []struct{ keys, want string }{
		{"on_exhausted: {retry_after: 1m}, children: [{id: a, run: a}]", logs},
		{"children: [{id: a, pool: {template: {run: a, restart_type: temporary}}}]", logs},
		{"children: [{id: a, run: a, schedule: manual}, {id: b, run: b, schedule: manual}]", "the logs of a and b begin to expire, so old logs are deleted; to avoid that, give each of them"},
		{"children: [{id: a, func: a}]", retries},
		{"children: [{id: a, " + keepsLogs + "}]", retries},
		{"strategy: one_for_all, children: [{id: a, " + keepsLogs + "}]", retries},
		{"on_exhausted: stop, children: [{id: a, " + keepsLogs + "}]", retries},
		{"on_exhausted: stop, strategy: one_for_all, children: [{id: a, replicas: 2, " + keepsLogs + "}]", retries},
		{"on_exhausted: {retry_after: 1m}, children: [{id: s, supervisor: {}, on_exhausted: give_up, children: [{id: a, " + keepsLogs + "}]}]", retries},
		{"on_exhausted: {retry_after: 1m}, children: [{id: s, supervisor: {}, restart_type: transient, children: [{id: a, " + keepsLogs + "}]}]", retries},
		{"on_exhausted: stop, strategy: one_for_all, children: [{id: a, " + keepsLogs + "}]", ""},
		{"on_exhausted: {retry_after: 1m}, children: [{id: a, " + keepsLogs + "}]", ""},
		{"children: [{id: a, run: a, on_exhausted: give_up, log: {max_age: 90d}}]", ""},
	} {
		file := []byte("{name: shop, " + c.keys + "}")
		stored, storedErr := oldspec.Parse("", file)
		next, nextErr := spec.Parse("", file)
		kept, keptErr := spec.Parse("", spec.Format(stored))
		if storedErr != nil || nextErr != nil || keptErr != nil {
			t.Fatal(storedErr, nextErr, keptErr)
		}
		// apply compares with the file that the cluster writes, which is kept.
		got := Compare(Comparison{Running: kept, Next: next}, TreeFileAdvisor{}).KeepHarmful()
		if len(got) != min(len(c.want), 1) || !strings.Contains(fmt.Sprint(got), c.want) {
			t.Errorf("%s: got %v, want %q", c.keys, got, c.want)
		}
		if got := append(Compare(Comparison{Running: kept, Next: kept}, TreeFileAdvisor{}), Compare(Comparison{Running: next, Next: next}, TreeFileAdvisor{})...); len(got) > 0 {
			t.Errorf("%s: with the keys that keep the behavior, or in a second deploy: %v", c.keys, got)
		}
	}
}

func TestOnlyEarlierExpiryOfLogsNeedsYes(t *testing.T) {
	const usual, longer = "{id: a, run: a}", "{id: a, run: a, log: {max_age: 90d}}"
	if got := compareFiles(t, longer, usual).KeepHarmful(); !strings.Contains(fmt.Sprint(got), "expire earlier, so old logs are deleted; to avoid that, give a `log: {max_age: 2160h}`") {
		t.Errorf("got %v", got)
	}
	for _, edit := range [][2]string{
		{usual, longer}, {usual, "{id: a, run: a, log: {max_age: never}}"}, {"{id: a, func: a}", usual},
		{"{id: a, run: a, on_exhausted: give_up}", usual}, {"{id: a, run: a, on_exhausted: escalate}", usual},
	} {
		if got := compareFiles(t, edit[0], edit[1]); len(got) > 0 {
			t.Errorf("from %s to %s: %v", edit[0], edit[1], got)
		}
	}
}
