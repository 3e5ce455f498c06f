package childreport

import (
	"testing"
	"time"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/process/usage"
)

func TestReasonOfAChildThatWasNeverReadyReachesTheList(t *testing.T) {
	c := usage.ChildUsage{Path: "shop/web", NotReady: "status 503"}
	r := ForView(c, time.Now())
	if !c.Notable() || r.NotReadyYet != "status 503" || r.NotReady != "" {
		t.Errorf("notable: %v, report: %+v", c.Notable(), r)
	}
}

func TestWaitForFilesReachesTheList(t *testing.T) {
	since := time.Now().Add(-time.Minute)
	report := FromProcess(runner.Process{Name: "shop/web", Waiting: "fetching its files", WaitingSince: since})
	sample := usage.NewMeter(func() []usage.Run { return []usage.Run{report.Run} }).Read()
	if !report.HasText() || len(sample.Children) != 1 || !sample.Children[0].Notable() {
		t.Fatalf("report: %+v, sample: %+v", report, sample.Children)
	}
	if r := ForView(sample.Children[0], since.Add(time.Minute)); r.Waiting != "fetching its files" || r.WaitingFor != time.Minute {
		t.Errorf("for the list: %+v", r)
	}
}
