package check

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/tree"
)

// loadedRun is a run with a load from 5 s to 10 s. It starves the agent of n1 and the child solo/a, but stops nothing.
func loadedRun() *Input {
	in := good()
	in.Run.Term, in.Run.Index, in.Leaders = 2, 20, []Leader{{"n1", 2}}
	in.Faults = []history.Fault{{
		Nemesis: "cpu-hog", Start: ms(5000), End: ms(10_000), Load: true, Benign: true, Evidence: map[string]uint64{"children at work": 3},
	}}
	in.Beats, in.Samples = nil, nil
	in.live("solo/a", "n1", 10, 100, 21_100, 0)
	in.Beats = slices.DeleteFunc(in.Beats, func(b history.Beat) bool { return b.Time > ms(5000) && b.Time < ms(10_000) })
	in.live("steady/a", "n2", 11, 100, 21_100, 0)
	for _, node := range in.Run.Nodes {
		for _, at := range []int{1000, 5000, 10_000, 19_000} {
			s := history.Sample{Time: ms(at), Node: node, PID: 7}
			if node == "n1" && at >= 10_000 {
				s.Waited = 4 * time.Second
			}
			in.Samples = append(in.Samples, s)
		}
	}
	return in
}

func TestUndisturbed(t *testing.T) {
	addBeat := func(kind history.BeatType) func(*Input) {
		return func(in *Input) { in.Beats = append(in.Beats, history.Beat{Time: ms(12_000), Type: kind, Life: 1}) }
	}
	loseNode := func(index uint64) func(*Input) {
		return func(in *Input) { in.Log.Commands = []history.Command{{Index: index, Type: "lost", By: "n3"}} }
	}
	decide := func(path string, verdict tree.Verdict) func(*Input) {
		return func(in *Input) { in.Log.Decisions = []tree.Decision{{Path: path, Verdict: verdict}} }
	}
	c, _ := Find("undisturbed")
	for _, tt := range []struct {
		name   string
		change func(*Input)
		want   string // "" is valid
	}{
		{"only starved", func(*Input) {}, ""},
		{"an election in a node's log", func(in *Input) { in.scanLogLine("n2", `msg="election won" term=3`) }, "from 2 to 3"},
		{"an election on a disk", func(in *Input) { in.Log.Disks[2].Entries[899].Term = 4 }, "from 2 to 4"},
		{"an election before the load", func(in *Input) { in.Leaders = append(in.Leaders, Leader{"n2", 1}) }, ""},
		{"a lost node", loseNode(21), "n3 was lost"},
		{"a node that was lost before the load", loseNode(20), ""},
		{"a new agent", func(in *Input) { in.Samples[3].PID = 8 }, "the agent of n1 exited"},
		{"an agent that does not return", func(in *Input) { in.Samples = in.Samples[:10] }, "n3 had no agent"},
		{"a child that is asked to stop", addBeat(history.Term), "solo/a was asked to stop"},
		{"a child that is killed", addBeat(history.Gone), "solo/a was killed"},
		{"a second process", func(in *Input) { in.live("steady/a", "n3", 12, 8000, 21_100, 0) }, "steady/a was started again"},
		{"a restart before the load", func(in *Input) { in.live("steady/a", "n3", 9, 10, 50, 40) }, ""},
		{"a child that crashes by script", func(in *Input) { in.live("storm/a", "n3", 12, 6000, 7000, 0) }, ""},
		{"a load that does not start", func(in *Input) { in.Faults[0].NotStarted = 2 }, "2 children of cpu-hog"},
		{"a failed start", decide("load-1/c0", tree.VerdictFail), "load-1/c0 failed"},
		{"the removal of a load", decide("load-1/c0", tree.VerdictStopped), ""},
		{"a load without evidence", func(in *Input) { in.Faults[0].Evidence = nil }, "vacuous: there was no load"},
		{"another fault", func(in *Input) { in.Faults = append(in.Faults, good().Faults...) }, "vacuous: kill-node is no load"},
		{"no term", func(in *Input) { in.Run.Term = 0 }, "vacuous: the term"},
		{"no first sample", func(in *Input) { in.Samples = in.Samples[1:] }, "vacuous: the agent of n1"},
		{"no witnesses", func(in *Input) { in.Beats = nil }, "vacuous: solo/a"},
		{"a part of the log", func(in *Input) { in.Log.Complete = false }, "vacuous: the log"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			in := loadedRun()
			tt.change(in)
			v := c.Check(in)
			if v.Valid != (tt.want == "") || !strings.Contains(strings.Join(v.Findings, "\n"), tt.want) {
				t.Errorf("found %q, want %q", v.Findings, tt.want)
			}
		})
	}
}

func TestLoadIsNoBusyMachine(t *testing.T) {
	in := loadedRun()
	if spans := in.cpuStarvedSpans(); len(spans) != 0 {
		t.Errorf("a load excuses %v", spans)
	}
	in.Faults[0].Load = false
	if spans := in.cpuStarvedSpans(); len(spans) != 1 {
		t.Errorf("a busy machine excuses %v, want one span", spans)
	}
}

func TestLoadExcusesNoFalseDeath(t *testing.T) {
	c, _ := Find("nofalsedeath")
	in := loadedRun()
	if v := c.Check(in); !v.Valid {
		t.Fatal(v.Findings)
	}
	in.Log.Commands = []history.Command{{Index: 70, Type: "lost", By: "n1"}}
	if v := c.Check(in); v.Get("nodes lost") != 1 || v.Valid {
		t.Errorf("%+v", v)
	}
}
