package check

import (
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
