package api_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

func (w *world) crashStore(fatal bool) {
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{
		{Path: "shop/store", Epoch: w.epoch("shop/store"), Type: tree.EventCrashed, Fatal: fatal, Detail: `a hook failed, and wrote "hunter2"`},
	}})
}

func TestProblemsWithoutAQuorum(t *testing.T) {
	w := shopWorld(t, 3, func(c *setup) {
		c.Ages = func() (entry, leader time.Duration) { return time.Hour, time.Minute }
	})
	w.lead(nil)
	o := must(w.nodes[1].client(t).Stale().Problems(t.Context()))(t)
	if o.Act == 0 || o.Problems[0].Kind != view.NoQuorum || o.Age != time.Minute || o.Margin != -1 {
		t.Errorf("%+v", o)
	}
}

// TestOutputOfProblems: it is the end of the run that failed, from the node that has it, for those who may read logs.
func TestOutputOfProblems(t *testing.T) {
	w := closedWorld(t, 2) // the store runs on n2
	say := func(text string) logs.Line { return logs.Line{Stream: "stderr", Text: text} }
	start, end := logs.Line{Stream: logs.Marks, Event: logs.EventStart}, logs.Line{Stream: logs.Marks, Event: logs.EventEnd}
	w.nodes[1].logs.lines = map[string][]logs.Line{"shop/store": {
		start, say("1"), say("hunter2"), say(strings.Repeat("x", 999)), say("4"), {Stream: "stdout", Text: "bye"}, end, start, say("next run"),
	}}
	w.crashStore(true)
	operator, viewer := w.grant(access.Grant{Name: "op", Role: access.Operate}), w.grant(access.Grant{Name: "eye", Role: access.View})
	stranger := w.grant(access.Grant{Name: "other", Role: access.Operate, Tree: "other"})
	for _, m := range w.nodes {
		ask := m.tls(t)
		var output []string
		poll.Until(t, "a problem with output", func() bool {
			var o view.Overview
			if _, body := ask("GET", "/v1/problems", "", operator); json.Unmarshal([]byte(body), &o) == nil && o.Act > 0 {
				output = o.Problems[0].Output
			}
			return output != nil
		})
		if !slices.Equal(output, []string{"hunter2", strings.Repeat("x", 300) + "…", "4"}) {
			t.Errorf("output %q", output)
		}
		if _, body := ask("GET", "/v1/problems", "", viewer); !strings.Contains(body, "a hook failed") || strings.Contains(body, "hunter2") {
			t.Errorf("a viewer gets %s", body)
		}
		if code, body := ask("GET", "/v1/problems", "", stranger); code != 200 || strings.Contains(body, "shop") {
			t.Errorf("one with another tree gets %s", body)
		}
	}
}

func TestDryRunKeepsToItsTree(t *testing.T) {
	w := closedWorld(t, 2)
	caller, ask := w.grant(access.Grant{Name: "ci", Role: access.Operate, Tree: "shop"}), w.nodes[1].tls(t)
	before := w.epoch("shop/store")
	for body, want := range map[string]int{
		`{"operation": "restart", "target": "shop/store"}`:   200,
		`{"operation": "restart", "target": "shop/none"}`:    404,
		`{"operation": "restart", "target": "other"}`:        403,
		`{"operation": "drain", "target": "shop"}`:           403,
		`{"operation": "delete", "target": "shop"}`:          400,
		`{"operation": "stop", "target": "shop", "size": 1}`: 400,
	} {
		if code, answer := ask("POST", "/v1/dry-run", body, caller, header("Content-Type", "application/json")); code != want {
			t.Errorf("%s: %d, want %d: %s", body, code, want, answer)
		}
	}
	if w.epoch("shop/store") != before {
		t.Error("it was done")
	}
}

// TestRegressionBudgetIsOfNow: it was that of the last crash, however long ago.
func TestRegressionBudgetIsOfNow(t *testing.T) {
	for now, want := range map[time.Duration]int{0: 1, 24 * time.Hour: 0} {
		w := shopWorld(t, 2, func(c *setup) { c.Now = func() time.Duration { return now } })
		w.crashStore(false)
		if y := must(w.nodes[0].client(t).Why(t.Context(), "shop/store"))(t); y.Budget.Used != want || y.Child.Budget.Used != want {
			t.Errorf("at %v: %v and %v", now, y.Budget, y.Child.Budget)
		}
	}
}

// TestRegressionViewerReadsNoOutput where a reason quotes it.
func TestRegressionViewerReadsNoOutput(t *testing.T) {
	w := closedWorld(t, 2)
	for _, quote := range []string{fmt.Sprintf("%q", "a \"b\" <c>\thunter2\\"), `"hunter2\...`} {
		w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{
			{Path: "shop/store", Epoch: w.epoch("shop/store"), Type: tree.EventCrashed, Detail: "before_start failed, and wrote " + quote},
		}})
	}
	ask := w.nodes[1].tls(t)
	for _, role := range []access.Role{access.View, access.Operate} {
		caller := w.grant(access.Grant{Name: role.String(), Role: role})
		for _, path := range []string{"/v1/status", "/v1/events", "/v1/why?path=shop/store"} {
			_, body := ask("GET", path, "", caller)
			if !json.Valid([]byte(body)) || !strings.Contains(body, "before_start failed") || strings.Contains(body, "hunter2") != (role == access.Operate) {
				t.Errorf("%s, %s: %s", role, path, body)
			}
		}
	}
}

func TestRegressionMissingReportIsNotAllRight(t *testing.T) {
	mayAnswer := make(chan struct{})
	w := newWorld(t, 3, func(c *setup) {
		if c.Self.Name == "n2" {
			c.Notices = []notice.Notice{{Kind: notice.VolumeDamaged, Subject: "shop/data"}}
			c.Usage = func() *nodereport.Sample { <-mayAnswer; return new(nodereport.Sample) }
		}
	})
	c := w.nodes[0].client(t)
	o, err := c.Problems(t.Context())
	close(mayAnswer)
	if err != nil || !strings.HasPrefix(o.Sentence, "No known problems. No programs need") || !strings.Contains(o.Sentence, " not reported") {
		t.Errorf("without the report of n2, the summary is %q, and the error is %v", o.Sentence, err)
	}
	poll.Until(t, "the problem of n2, and a summary without missing reports", func() bool {
		o := must(c.Problems(t.Context()))(t)
		return len(o.Problems) == 1 && o.Problems[0].Kind == view.VolumeDamaged && !strings.Contains(o.Sentence, "not reported")
	})
}
