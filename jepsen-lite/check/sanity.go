package check

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// checkEvidence checks that the run tested something: each fault took effect, each nemesis was used, and
// operations succeeded.
func checkEvidence(in *Input, v *Verdict) {
	struck := make(map[string]int)
	traces := uint64(0)
	for _, f := range in.Faults {
		struck[f.Name()]++
		v.requireCoverage(f.Real(), "%s (%s) left no trace", f.Nemesis, f.What)
		for _, n := range f.Evidence {
			traces += n
		}
	}
	for _, asked := range in.Run.Nemeses {
		n := 0
		for name, times := range struck { // order-free: a sum
			if matchesNemesisName(asked, name) {
				n += times
			}
		}
		v.requireCoverage(n > 0, "%s never struck", asked)
	}
	ok, failed, unknown := 0, 0, 0
	for _, c := range in.pairCalls() {
		switch c.outcome {
		case history.OK:
			ok++
		case history.Fail:
			failed++
		default:
			unknown++
		}
	}
	v.requireCoverage(ok >= 20, "%d operations succeeded", ok)
	v.addCount("faults", len(in.Faults))
	v.addCount("traces", int(traces))
	v.addCount("operations ok", ok)
	v.addCount("failed", failed)
	v.addCount("unknown", unknown)
}

// matchesNemesisName reports whether a word of --nemesis selects name. The word is the name, or its
// beginning up to a hyphen. Combinations are compared part by part.
func matchesNemesisName(word, name string) bool {
	words, names := strings.Split(word, "+"), strings.Split(name, "+")
	return slices.EqualFunc(words, names, func(w, n string) bool { return n == w || strings.HasPrefix(n, w+"-") })
}

// checkAvailability checks that requests succeed again once the cluster has settled.
func checkAvailability(in *Input, v *Verdict) {
	type phase struct{ ok, all int }
	var before, during, after phase
	for _, c := range in.pairCalls() {
		if c.Final {
			continue
		}
		p := &during
		switch {
		case c.Time < in.Run.Faults:
			p = &before
		case in.Run.Settled > 0 && c.Time >= in.Run.Settled:
			p = &after
		}
		p.all++
		if c.wasServed() {
			p.ok++
		}
	}
	v.requireCoverage(before.ok > 0, "no operation succeeded before the faults")
	v.requireCoverage(after.all >= 5, "%d operations after all had settled", after.all)
	if 100*after.ok < 95*after.all {
		v.addFinding("%d of %d operations succeeded after all had settled", after.ok, after.all)
	}
	for _, p := range []struct {
		name string
		phase
	}{{"before", before}, {"during", during}, {"after", after}} {
		v.addCount("ok "+p.name, p.ok)
		v.addCount("asked "+p.name, p.all)
	}
}

// wasServed reports whether the cluster did what was asked, or correctly responded that there was
// nothing to do.
func (c *call) wasServed() bool {
	if c.outcome != history.Fail {
		return c.outcome == history.OK
	}
	switch c.answer.Error {
	case "not_found", history.Conflict:
		return true
	case history.Refused: // it is paused already, it is not paused, or the pool is full
		return c.Kind == history.Pause || c.Kind == history.Resume || c.Kind == history.AddNames
	}
	return false
}

// How much more an agent may use at the end than before the faults.
const (
	extraFilesAllowed   = 64
	extraThreadsAllowed = 32
	extraMemoryAllowed  = 96 << 20
	// filesPerChild is what an agent holds open for each child that has moved to its node: two pipes.
	filesPerChild = 2
)

// checkResources compares each agent's usage at the end with the highest usage of any agent before the
// faults. It uses the highest because a node starts low after a restart.
func checkResources(in *Input, v *Verdict) {
	base, end := history.Sample{}, make(map[string]history.Sample)
	most := history.Sample{}
	for _, s := range in.Samples {
		if s.Time < in.Run.Faults {
			base = maxOfEachField(base, s)
		}
		if s.Time >= in.Run.Healed {
			end[s.Node] = s // the last counts
		}
		most = maxOfEachField(most, s)
	}
	for node, s := range end {
		if s.Files > base.Files+extraFilesAllowed+filesPerChild*max(0, s.Children-base.Children) {
			v.addFinding("%s has %d files open at the end, before the faults there were up to %d", node, s.Files, base.Files)
		}
		if s.Threads > base.Threads+extraThreadsAllowed {
			v.addFinding("%s has %d threads at the end, before the faults there were up to %d", node, s.Threads, base.Threads)
		}
		if s.Memory > 2*base.Memory+extraMemoryAllowed {
			v.addFinding("%s has %d MiB at the end, before the faults there were up to %d", node, s.Memory>>20, base.Memory>>20)
		}
	}
	v.requireCoverage(base.Files > 0, "there is no sample from before the faults")
	v.requireCoverage(len(end) > 0, "there is no sample from the end")
	v.addCount("samples", len(in.Samples))
	v.addCount("most files", most.Files)
	v.addCount("most threads", most.Threads)
	v.addCount("most memory, MiB", int(most.Memory>>20))
}

func maxOfEachField(a, b history.Sample) history.Sample {
	return history.Sample{Files: max(a.Files, b.Files), Threads: max(a.Threads, b.Threads), Memory: max(a.Memory, b.Memory), Children: max(a.Children, b.Children)}
}

// checkNodeLogs reports log lines that no node may ever write.
func checkNodeLogs(in *Input, v *Verdict) {
	for _, l := range in.Lines {
		v.addFinding("%s: %s", l.Node, l.Text[:min(len(l.Text), 300)])
	}
	v.requireCoverage(in.Read > 0, "the nodes wrote no logs")
	v.addCount("lines", in.Read)
	v.addCount("alarming", len(in.Lines))
}
