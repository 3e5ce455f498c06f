package problems

import (
	"math"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/health"
	"github.com/selfware/selfware/tree/message"
)

func TestReplacedRunsAreFoundInAnyWording(t *testing.T) {
	wording := message.Today["job.replaced"]
	t.Cleanup(func() { message.Today["job.replaced"] = wording })
	message.Today["job.replaced"] = "run {0} took its place"
	got := newWorld(t).do(
		"apply {name: ops, children: [{id: backup, run: x, schedule: every 1m, overlap: replace}]}",
		"repeat 5 schedule; schedule; wait 1m",
		"list",
	)
	if !strings.Contains(strings.Join(got, "\n"), "run 3: run 4 took its place") {
		t.Errorf("got %q", got)
	}
}

func TestReasonOfTheDiskCheckIsRecognized(t *testing.T) {
	status := health.Disk{Path: t.TempDir(), Degraded: math.SmallestNonzeroFloat64}.Check(t.Context())
	if status.Reason != "" && !isReasonOfDiskCheck(status.Reason) { // an empty file system gives no reason
		t.Errorf("the reason is %q", status.Reason)
	}
}

func TestFailedUpdateQuotesOutputSoThatItCanBeHidden(t *testing.T) {
	if got := message.Today.Words(message.New("spoilt.wrote", "it failed", "x")); !strings.HasSuffix(got, textutil.OutputQuote+`"x"`) {
		t.Errorf("got %q", got)
	}
}
