package control

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

func TestRestartIsFollowedToItsEnd(t *testing.T) {
	old := func(path string) apitype.ChildStatus {
		return apitype.ChildStatus{Path: path, Status: "running", Epoch: 1}
	}
	restarted := func(path string) apitype.ChildStatus {
		return apitype.ChildStatus{Path: path, Status: "running", Epoch: 2}
	}
	waits, onTrial, failed, crashed, cancelled := old("a/w/2"), restarted("a/w/1"), restarted("a/w/1"), restarted("a/w/2"), old("a/w/1")
	waits.Planned, waits.WaitsFor, onTrial.Planned = "operator", "it is not its turn yet", "operator"
	failed.Planned, failed.RestartFailed = "operator", "exit code 3"
	crashed.Budget.Used, crashed.Reason = 1, "a/w/2 has crashed"
	cancelled.Reason = "a/w/1 is not restarted: a/w/3 failed"
	unreachable, unplaced := restarted("a/w/2"), apitype.ChildStatus{Path: "a/w/2", Status: "pending", Epoch: 2, Nowhere: true, Reason: "a/w/2 has no room"}
	unreachable.Node, unreachable.Unreachable = "n2", true
	standIn, leaving := apitype.ChildStatus{Path: "a/w/3", Status: "running", Extra: true, StandIn: true}, apitype.ChildStatus{Path: "a/w/3", Status: "stopping"}
	done := restarted("a/w/1")
	for name, test := range map[string]struct {
		steps fakeapi.Steps
		err   string
	}{
		"it succeeds":          {fakeapi.Steps{{onTrial, waits}, {restarted("a/w/1"), restarted("a/w/2"), old("a/wx")}}, ""},
		"the first one fails":  {fakeapi.Steps{{onTrial, waits}, {failed, old("a/w/2")}}, "exit code 3; see `selfware-node logs a/w/1`\nnot restarted, and still running: a/w/2"},
		"the last one fails":   {fakeapi.Steps{{onTrial, waits}, {restarted("a/w/1"), crashed}}, "a/w/2 has crashed"},
		"the extra one fails":  {fakeapi.Steps{{cancelled, old("a/w/2")}}, "a/w/3 failed"},
		"a node is suspect":    {fakeapi.Steps{{done, unreachable, standIn}}, "a/w/2 (running): its node n2 does not answer"},
		"a stand-in gives way": {fakeapi.Steps{{done, unplaced, standIn}, {done, unplaced, leaving}, {done, restarted("a/w/2")}}, ""},
		"there is no room":     {fakeapi.Steps{{done, unplaced, standIn}, {done, unplaced}}, "has failed:\na/w/2 has no room"},
		"it takes too long":    {fakeapi.Steps{{onTrial, waits}}, "a/w/2 (waits): it is not its turn yet"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				r := restartingChildren{paths: []string{"a/w"}, before: map[string]apitype.ChildStatus{"a/w/1": old("a/w/1"), "a/w/2": old("a/w/2")}}
				ready, err := r.waitUntilReady(ctx, test.steps.Fetch)
				if test.err == "" && (err != nil || ready != 2) || test.err != "" && (err == nil || !strings.Contains(err.Error(), test.err)) {
					t.Errorf("got %d, %v; want the error %q", ready, err, test.err)
				}
			})
		})
	}
}
