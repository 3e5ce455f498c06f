package move

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/fakeapi"
	"github.com/selfware/selfware/tree"
)

func TestDrainDoesNotWaitForBrokenNames(t *testing.T) {
	children := []apitype.ChildStatus{
		{Path: "saas/p/well", Named: true, Status: "running", PID: 1},
		{Path: "saas/p/unready", Named: true, Status: "running", PID: 2, NotReady: "status 503"},
		{Path: "saas/p/crashed", Named: true, Status: "running", PID: 3},
		{Path: "saas/p/down", Named: true, Status: "backoff"},
		{Path: "saas/web", Status: "backoff"},
	}
	children[2].Budget.Used = 1
	m := movingChildren{before: make(map[string]apitype.ChildStatus)}
	for _, ch := range children {
		m.before[ch.Path] = ch
	}
	m.dropBrokenNames([]apitype.TreeStatus{{Children: children}})
	if got := slices.Sorted(maps.Keys(m.before)); !slices.Equal(got, []string{"saas/p/well", "saas/web"}) {
		t.Errorf("the drain waits for %q", got)
	}
}

// TestArrive: children have arrived when they run elsewhere for a second. A command that is ended
// says so.
func TestArrive(t *testing.T) {
	child := func(status, node string, epoch uint64) []apitype.ChildStatus {
		pid := 0
		if status == "running" || status == "stopping" {
			pid = int(epoch)
		}
		return []apitype.ChildStatus{{Path: "a/b", Status: tree.Phase(status), Node: node, Epoch: epoch, PID: pid, Reason: "that is so"}}
	}
	lost := child("pending", "", 2)
	lost[0].Nowhere = true
	stops := child("stopping", "n1", 1)
	unready, waits := child("running", "n2", 2), child("running", "n1", 1)
	unready[0].NotReady, waits[0].WaitsFor = "status 503", "a/c is not ready"
	starting := child("starting", "n2", 2)
	starting[0].PID = 2
	for name, test := range map[string]struct {
		to    string
		steps fakeapi.Steps
		err   string
	}{
		"it moves":                {"", fakeapi.Steps{stops, child("pending", "", 2), child("running", "n2", 2)}, ""},
		"it is back":              {"", fakeapi.Steps{stops, child("running", "n1", 2)}, "a/b runs on n1"},
		"it is elsewhere":         {"n3", fakeapi.Steps{stops, child("running", "n2", 2)}, "a/b runs on n2"},
		"it was not told to move": {"", fakeapi.Steps{child("running", "n1", 1)}, ""},
		"no node fits":            {"", fakeapi.Steps{stops, lost}, "a/b is not running on any node: that is so"},
		"it fits in the end":      {"", fakeapi.Steps{stops, lost, lost, child("running", "n2", 2)}, ""},
		"it crashes there":        {"", fakeapi.Steps{stops, child("running", "n2", 2), child("running", "n2", 2), child("backoff", "n2", 3)}, "a/b (backoff): that is so"},
		"it takes too long":       {"", fakeapi.Steps{stops}, "a/b (stopping)"},
		"it does not come up":     {"", fakeapi.Steps{stops, starting}, "a/b (starting)"},
		"it is not ready":         {"", fakeapi.Steps{stops, unready}, "a/b (not ready): status 503"},
		"its turn does not come":  {"", fakeapi.Steps{waits}, "a/b (waits): a/c is not ready"},
		"its turn comes":          {"", fakeapi.Steps{waits, waits, stops, starting, child("running", "n2", 2)}, ""},
		"it is finished":          {"", fakeapi.Steps{stops, child("finished", "", 1)}, ""},
		"it is deleted":           {"", fakeapi.Steps{stops, nil}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				m := selectRunningWorkers([]apitype.TreeStatus{{Children: child("running", "n1", 1)}}, func(apitype.ChildStatus) bool { return true })
				m.to = test.to
				_, err := m.waitUntilMoved(ctx, test.steps.Fetch)
				if (err == nil) != (test.err == "") || err != nil && !strings.Contains(err.Error(), test.err) {
					t.Errorf("%v, want %q", err, test.err)
				}
			})
		})
	}
	ended := errors.New("ended by signal")
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(ended)
	m := selectRunningWorkers([]apitype.TreeStatus{{Children: child("running", "n1", 1)}}, func(apitype.ChildStatus) bool { return true })
	if _, err := m.waitUntilMoved(ctx, (&fakeapi.Steps{stops}).Fetch); !errors.Is(err, ended) {
		t.Errorf("ended by the user: %v", err)
	}
}

func TestMoveDoesNotRestOnASuspectNode(t *testing.T) {
	m := movingChildren{before: map[string]apitype.ChildStatus{"a/w/1": {Node: "n1", Epoch: 1, PID: 1}}}
	for name, children := range map[string][]apitype.ChildStatus{
		"its new node is suspect":   {{Path: "a/w/1", Status: "running", Node: "n2", Epoch: 2, PID: 2, Unreachable: true}},
		"its stand-in has the room": {{Path: "a/w/1", Status: "pending", Epoch: 2, Nowhere: true}, {Path: "a/w/2", Status: "running", StandIn: true}},
	} {
		if p := m.checkProgress([]apitype.TreeStatus{{Children: children}}); len(p.moving) != 1 {
			t.Errorf("%s: %+v", name, p)
		}
	}
}
