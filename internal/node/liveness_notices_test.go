package node

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/notice"
)

func TestLivenessNotices(t *testing.T) {
	warned := runner.Process{Key: "t/warned@1", Health: "Unhealthy", Severity: "Warning", Reason: "503"}
	all := []runner.Process{
		warned,
		{Key: "t/unready@2", Health: "Healthy", NotReady: "503"},
		{Key: "t/stuck@3", Health: "Unhealthy", Severity: "Critical", Reason: "it is stuck"},
		{Key: "t/hung@4", Health: "Unhealthy", Severity: "Fatal", Reason: "503", NotReady: "it hangs"},
	}
	want := []notice.Notice{
		{Kind: notice.Unhealthy, Subject: "t/hung", Epoch: 4, Detail: "it hangs"},
		{Kind: notice.LivenessFailing, Subject: "t/warned", Epoch: 1, Detail: "503"},
	}
	if got := livenessNotices(all); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := livenessNotices(slices.Repeat([]runner.Process{warned}, notice.MaxPerNode)); len(got) != maxLivenessNotices {
		t.Errorf("got %d notices", len(got))
	}
}
