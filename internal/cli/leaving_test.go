package cli

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestEndsOnlyWhenDone: drain, move and leave succeed only if the children run where they should
// afterwards. What belongs to a node does not count.
func TestEndsOnlyWhenDone(t *testing.T) {
	t.Parallel()
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 3, Profile: "lan"})
	run := func(want int, line string) string {
		t.Helper()
		r := runBinary(t, ".", "name: lab\nchildren:\n  - {id: cup, run: sleep 99}\n  - {id: log, run: sleep 99, each_node: true}\n"+
			"  - {id: triplet, run: sleep 99, replicas: 3, spread: strict}\n", append(strings.Fields(line), "--data", c.Nodes[0].Dir)...)
		if r.code != want {
			t.Errorf("%s: exit code %d, want %d\n%s%s", line, r.code, want, r.out, r.err)
		}
		return r.out + r.err
	}
	has := func(out string, words ...string) {
		t.Helper()
		for _, word := range words {
			if !strings.Contains(out, word) {
				t.Errorf("%q is missing in\n%s", word, out)
			}
		}
	}
	run(0, "apply - --wait")
	if out := runBinary(t, ".", "", "move", "lab/cup", "--data", c.Nodes[0].Dir); out.code != 0 || !regexp.MustCompile(`\nlab/cup runs on n\d\n$`).MatchString(out.out) {
		t.Errorf("move does not end with the new node: %+v", out)
	}
	has(run(1, "move lab/triplet/1"), "lab/triplet/1 runs on ", "`selfware-node why lab/triplet/1` shows the reason")
	out := run(1, "drain n2")
	has(out, "node n2 is draining, but these children cannot move and keep running there", "lab/triplet/", "`selfware-node drain n2 --force`")
	if strings.Contains(out, "lab/log/n2 runs") || strings.Contains(out, "lab/log/n2 fits") || strings.Contains(out, "lab/cup runs") {
		t.Errorf("too much is said:\n%s", out)
	}
	run(0, "undrain n2")
	c.Wait("all triplets run", func(s apitype.Status) string {
		for _, ch := range s.Trees[0].Children {
			if ch.Status != "running" {
				return ch.Path + " is " + ch.Status
			}
		}
		return ""
	})
	has(run(1, "leave n2"), "node n2 has left the cluster", "no other node can run these children: lab/triplet/")
	run(0, "leave n2")
	run(0, "delete lab --wait")
}

// answers are given to one question after the other; the last one stays.
type answers [][]apitype.ChildStatus

func (a *answers) look(context.Context) ([]apitype.TreeStatus, error) {
	now := (*a)[0]
	if len(*a) > 1 {
		*a = (*a)[1:]
	}
	return []apitype.TreeStatus{{Children: now}}, nil
}

// TestArrive: children have arrived when they run elsewhere for a second. A command that is ended
// says so.
func TestArrive(t *testing.T) {
	child := func(status, node string, epoch uint64) []apitype.ChildStatus {
		pid := 0
		if status == "running" || status == "stopping" {
			pid = int(epoch)
		}
		return []apitype.ChildStatus{{Path: "a/b", Status: status, Node: node, Epoch: epoch, PID: pid, Reason: "that is so"}}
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
		steps answers
		err   string
	}{
		"it moves":                {"", answers{stops, child("pending", "", 2), child("running", "n2", 2)}, ""},
		"it is back":              {"", answers{stops, child("running", "n1", 2)}, "a/b runs on n1"},
		"it is elsewhere":         {"n3", answers{stops, child("running", "n2", 2)}, "a/b runs on n2"},
		"it was not told to move": {"", answers{child("running", "n1", 1)}, ""},
		"no node fits":            {"", answers{stops, lost}, "a/b is not running on any node: that is so"},
		"it fits in the end":      {"", answers{stops, lost, lost, child("running", "n2", 2)}, ""},
		"it crashes there":        {"", answers{stops, child("running", "n2", 2), child("running", "n2", 2), child("backoff", "n2", 3)}, "a/b (backoff): that is so"},
		"it takes too long":       {"", answers{stops}, "a/b (stopping)"},
		"it does not come up":     {"", answers{stops, starting}, "a/b (starting)"},
		"it is not ready":         {"", answers{stops, unready}, "a/b (not ready): status 503"},
		"its turn does not come":  {"", answers{waits}, "a/b (waits): a/c is not ready"},
		"its turn comes":          {"", answers{waits, waits, stops, starting, child("running", "n2", 2)}, ""},
		"it is finished":          {"", answers{stops, child("finished", "", 1)}, ""},
		"it is deleted":           {"", answers{stops, nil}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				m := selectRunningWorkers([]apitype.TreeStatus{{Children: child("running", "n1", 1)}}, func(apitype.ChildStatus) bool { return true })
				m.to = test.to
				_, err := m.waitUntilMoved(ctx, test.steps.look)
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
	if _, err := m.waitUntilMoved(ctx, (&answers{stops}).look); !errors.Is(err, ended) {
		t.Errorf("ended by the user: %v", err)
	}
}
