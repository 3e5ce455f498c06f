package check

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/tree"
)

// checkUndisturbed checks P26: from the first load to the end of the run there is no election, no node is lost, no
// agent exits, and no healthy child is stopped. It applies to runs whose faults are all loads. It measures no
// durations, so it needs no allowance for a starved tester or witness, and makes none for a starved node.
func checkUndisturbed(in *Input, v *Verdict) {
	loads := 0
	for _, f := range in.Faults {
		v.requireCoverage(f.Load, "%s is no load", f.Nemesis)
		if f.Evidence["requests failed"] > 0 {
			v.addFinding("the cluster did not apply or remove %s at %d: %s", f.Nemesis, f.Start, f.What)
		} else if f.Load && f.Real() {
			loads++
		}
		if f.NotStarted > 0 {
			v.addFinding("%d children of %s at %d did not start (%s)", f.NotStarted, f.Nemesis, f.Start, f.What)
		}
	}
	v.requireCoverage(loads > 0, "there was no load")
	v.requireCoverage(in.Run.Term > 0, "the term before the first load is not known")
	v.requireCoverage(in.Log.Complete, "the log is not complete")
	v.addCount("loads", loads)
	in.checkTermUnchanged(v)
	in.checkNoNodeLost(v)
	in.checkSameAgents(v)
	in.checkSameLives(v)
	in.checkNoLoadFailed(v)
}

// checkTermUnchanged looks for a later term than Run.Term, on the disks and in the nodes' logs.
func (in *Input) checkTermUnchanged(v *Verdict) {
	last := in.Run.Term
	for _, l := range in.Leaders {
		last = max(last, l.Term)
	}
	for _, d := range in.Log.Disks {
		for _, e := range d.Entries {
			last = max(last, e.Term)
		}
	}
	if last > in.Run.Term {
		v.addFinding("there was an election: the term rose from %d to %d", in.Run.Term, last)
	}
	v.addCount("new terms", int(last-in.Run.Term))
}

func (in *Input) checkNoNodeLost(v *Verdict) {
	lost := 0
	for _, c := range in.Log.Commands {
		if c.Type == "lost" && c.Index > in.Run.Index {
			lost++
			v.addFinding("node %s was lost at index %d: %s", in.nodeName(c.By), c.Index, c.Request)
		}
	}
	v.addCount("nodes lost", lost)
}

// checkSameAgents checks that each node has the same agent before the first load and after the last.
func (in *Input) checkSameAgents(v *Verdict) {
	exits := 0
	for _, node := range in.Run.Nodes {
		var last history.Sample
		sampledBefore := false
		for _, s := range in.Samples {
			if s.Node != node {
				continue
			}
			if s.Time <= in.Run.Faults {
				sampledBefore = true
			} else if last.PID != 0 && s.PID != last.PID {
				exits++
				v.addFinding("the agent of %s exited between %d and %d", node, last.Time, s.Time)
			}
			last = s
		}
		v.requireCoverage(sampledBefore, "the agent of %s was not seen before the first load", node)
		if last.Time < in.Run.Healed {
			exits++
			v.addFinding("%s had no agent after the last load", node)
		}
	}
	v.addCount("agent exits", exits)
}

// checkSameLives checks that each permanent child keeps its process. A process that only stalls has not been stopped.
func (in *Input) checkSameLives(v *Verdict) {
	healthy, disturbed := 0, 0
	byChild := in.livesByChild()
	for _, c := range in.Run.Children {
		if !c.Permanent {
			continue
		}
		healthy++
		lives := slices.DeleteFunc(byChild[c.Path], func(l *life) bool { return l.gone < in.Run.Faults })
		v.requireCoverage(len(lives) > 0 && lives[0].Time < in.Run.Faults, "%s did not run before the first load", c.Path)
		for _, l := range lives {
			switch {
			case l.term != 0 && l.term < in.Run.Killed:
				v.addFinding("%s was asked to stop on %s at %d", c.Path, l.Node, l.term)
			case l.gone < in.Run.Killed:
				v.addFinding("%s was killed on %s at %d", c.Path, l.Node, l.gone)
			case l.Time > in.Run.Faults:
				v.addFinding("%s was started again on %s at %d", c.Path, l.Node, l.Time)
			default:
				continue
			}
			disturbed++
		}
	}
	v.requireCoverage(healthy > 0, "the workload has no permanent child")
	v.addCount("healthy children", healthy)
	v.addCount("processes stopped or started", disturbed)
}

// checkNoLoadFailed checks that the children that make the loads are not killed, such as by a startup health check.
func (in *Input) checkNoLoadFailed(v *Verdict) {
	failed := 0
	for _, d := range in.Log.Decisions {
		if strings.HasPrefix(d.Path, history.LoadTreePrefix) && d.Verdict == tree.VerdictFail {
			failed++
			v.addFinding("%s failed at index %d: %s", d.Path, d.Index, d.Sentence)
		}
	}
	v.addCount("children of loads that failed", failed)
}

// isDuringLoad reports whether a load from children was active at some time in s.
func (in *Input) isDuringLoad(s span) bool {
	return slices.ContainsFunc(in.Faults, func(f history.Fault) bool { return f.Load && f.Start < s.to && s.from < f.End })
}
