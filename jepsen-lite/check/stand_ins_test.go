package check

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// liveAsExtra is live for an extra instance.
func (in *Input) liveAsExtra(child, node string, from, to int) {
	born := len(in.Beats)
	in.live(child, node, 60, from, to, 0)
	in.Beats[born].Reason = "extra"
}

// pausedRun is a run without a stand-in, in which the node of site/a/1 is frozen from 5 s to 19 s.
func pausedRun() *Input {
	in := good()
	in.Run.Profile, in.Log.Commands = "patient", []history.Command{{Type: "suspect", By: "n1"}}
	in.Run.Children = append(in.Run.Children, history.Child{Path: "site/a/1", MayHaveStandIn: true})
	in.Faults = []history.Fault{{
		Nemesis: "freeze-node", Nodes: []string{"n1"}, Start: ms(5000), End: ms(19_000),
		Effects: []history.Effect{{Kind: history.Frozen, Nodes: []string{"n1"}, From: ms(5000), To: ms(19_000)}},
	}}
	in.live("site/a/1", "n1", 12, 100, 21_100, 0)
	in.Exchanges = []history.Exchange{
		{Node: "n2", Fresh: true, Began: ms(5100), Ended: ms(7500)},
		{Node: "n1", Fresh: true, Began: ms(5100), Ended: ms(19_100)},
		{Node: "n2", Fresh: true, Began: ms(4999), Ended: ms(19_100)},
		{Node: "n3", Began: ms(5100), Ended: ms(19_100)},
	}
	return in
}

func TestStandIns(t *testing.T) {
	checker, _ := Find("stand-ins")
	for _, tt := range []struct {
		name        string
		from, until int // when the stand-in runs
		change      func(*Input)
		finding     string
	}{
		{"in time", 7300, 19_500, func(*Input) {}, ""},
		{"late", 14_000, 19_500, func(*Input) {}, "had no stand-in"},
		{"left over", 7300, 21_100, func(*Input) {}, "still ran at the end"},
		{"not reached", 7300, 19_500, func(in *Input) { in.Exchanges[0].Ended = ms(19_100) }, "had no answer"},
		{"reset", 7300, 19_500, func(in *Input) { in.Exchanges[0].Error = "reset" }, "had no answer"},
		{"for another child", 7300, 19_500, func(in *Input) { in.liveAsExtra("steady/a/2", "n2", 7300, 8000) }, "may not have"},
		{"in another profile", 7300, 19_500, func(in *Input) { in.Run.Profile = "lan" }, "has no suspicions"},
		{"late beside another fault", 14_000, 19_500, func(in *Input) {
			in.Faults = append(in.Faults, history.Fault{Nodes: []string{"n2"}, Start: ms(4000), End: ms(12_000)})
		}, ""},
		{"late on a busy machine", 14_000, 19_500, func(in *Input) {
			in.Samples = []history.Sample{{Time: ms(6000), Node: "n2"}, {Time: ms(7000), Node: "n2", Waited: time.Second}}
		}, ""},
	} {
		in := pausedRun()
		in.liveAsExtra("site/a/2", "n2", tt.from, tt.until)
		tt.change(in)
		v := checker.Check(in)
		if v.Valid != (tt.finding == "") || !strings.Contains(strings.Join(v.Findings, "\n"), tt.finding) {
			t.Errorf("%s: want the finding %q: %+v", tt.name, tt.finding, v)
		}
	}
	if v := checker.Check(pausedRun()); v.Valid || v.Get("silences that needed a stand-in") != 1 {
		t.Errorf("without a stand-in: %+v", v)
	}
}

func TestBrakeDelaysOnlyAfterManySilentNodes(t *testing.T) {
	checker, _ := Find("liveness")
	for _, tt := range []struct {
		child           string
		nodes           int
		isDown, isValid bool
	}{
		{"steady/a", 5, false, true},
		{"steady/a", 6, false, false},
		{"steady/a", 5, true, false},
		{"solo/a", 5, false, false},
	} {
		in := good()
		in.Run.Nodes = []string{"n1", "n2", "n3", "n4", "n5", "n6"}[:tt.nodes]
		in.Run.Children = slices.DeleteFunc(in.Run.Children, func(c history.Child) bool { return c.Path != tt.child })
		in.Faults[0].Nodes, in.Faults[0].Down, in.Beats = []string{"n1", "n2"}, tt.isDown, nil
		in.live(tt.child, "n1", 10, 100, 5000, 0)
		in.live(tt.child, "n3", 50, 19_000, 20_500, 0)
		if v := checker.Check(in); v.Valid != tt.isValid {
			t.Errorf("%+v: %+v", tt, v)
		}
	}
}
