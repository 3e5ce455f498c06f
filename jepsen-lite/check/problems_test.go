package check

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

func TestProblemsMustNameTheFault(t *testing.T) {
	const s = history.Time(time.Second)
	for _, test := range []struct {
		listed  history.Listed
		uncured []string
		finds   string
	}{
		{history.Listed{Kind: "node_lost", Node: "n2", From: 14 * s, To: 41 * s}, nil, ""},
		{history.Listed{Kind: "no_quorum", By: "n2", From: 14 * s, To: 41 * s}, nil, ""},
		{history.Listed{Kind: "node_lost", Node: "n3", From: 14 * s, To: 41 * s}, nil, "no list named kill-node"},
		{history.Listed{Kind: "node_lost", Node: "n2", From: 1 * s, To: 2 * s}, nil, "no list named kill-node"},
		{history.Listed{Kind: "disk_slow", Node: "n2", From: 14 * s, To: 41 * s}, nil, "no list named kill-node"},
		{history.Listed{Kind: "node_lost", Node: "n2", From: 14 * s, To: 99 * s}, []string{"n2 is lost"}, "after the cure"},
	} {
		in := &Input{
			Run:    history.Run{Profile: "lan", Listed: []history.Listed{test.listed}, Uncured: test.uncured},
			Faults: []history.Fault{{Nemesis: "kill-node", Nodes: []string{"n2"}, Start: 10 * s, End: 40 * s}},
			Probes: []history.Probe{{Time: 11 * s, Node: "n2"}, {Time: 39 * s, Node: "n1", Status: 200, Says: "ok", Leader: "n1"}},
		}
		var v Verdict
		checkProblemList(in, &v)
		if found := strings.Join(v.Findings, "; "); !strings.Contains(found, test.finds) || test.finds == "" && found != "" {
			t.Errorf("%+v: %q, want %q", test.listed, found, test.finds)
		}
	}
}

func TestProblemsMustExplainASilentChild(t *testing.T) {
	const s = history.Time(time.Second)
	for name, test := range map[string]struct {
		listed  history.Listed
		isValid bool
	}{
		"the child":         {history.Listed{Kind: "not_ready", Path: "t/a"}, true},
		"its tree":          {history.Listed{Kind: "starting", Path: "t", IsInfo: true, HasDown: true}, true},
		"a lost node":       {history.Listed{Kind: "node_lost", Node: "n2"}, true},
		"only info":         {history.Listed{Kind: "liveness_failing", Path: "t/a", IsInfo: true}, false},
		"another child":     {history.Listed{Kind: "not_ready", Path: "t/ab"}, false},
		"a slow disk":       {history.Listed{Kind: "disk_slow", Node: "n2"}, false},
		"on another's list": {history.Listed{By: "n3", Kind: "not_ready", Path: "t/a"}, false},
	} {
		l := test.listed
		l.By, l.From, l.To = cmp.Or(l.By, "n1"), 20*s, 40*s
		in := &Input{
			Run: history.Run{
				Profile: "lan", Ended: 40 * s, Children: []history.Child{{Path: "t/a", Watched: true}}, Listed: []history.Listed{l},
				Summaries: []history.Summary{{By: "n1", From: 1 * s, To: 19 * s}, {By: "n1", From: 20 * s, To: 40 * s}},
			},
			Beats: []history.Beat{{Type: history.Born, Child: "t/a", Life: 1, Time: 10 * s}},
		}
		var v Verdict
		checkAbsentChildrenAreListed(in, &v)
		if (len(v.Findings) == 0) != test.isValid {
			t.Errorf("%s: got %q", name, v.Findings)
		}
	}
}
