package check

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// volumeHistory is what the runs of one child have acknowledged so far.
type volumeHistory struct {
	saved, flushed history.Stored // those with the highest Value and Mapped
	node           string         // of the latest run
}

// checkVolumes checks P23: each run finds all that earlier runs have acknowledged, and no two runs count on different
// copies of a volume.
func checkVolumes(in *Input, v *Verdict) {
	byChild := make(map[string]volumeHistory)
	counts := make(map[history.StoredType]int)
	moves := 0
	for _, s := range slices.SortedStableFunc(slices.Values(in.Stored), func(a, b history.Stored) int { return cmp.Compare(a.Time, b.Time) }) {
		h := byChild[s.Child]
		counts[s.Type]++
		switch s.Type {
		case history.Opened:
			h.checkOpened(s, v)
			if h.node != "" && h.node != s.Node {
				moves++
			}
			// The run is judged by what it found, so that one loss is one finding.
			h.node, h.saved.Value, h.flushed.Mapped = s.Node, min(h.saved.Value, s.Value), min(h.flushed.Mapped, s.Mapped)
		case history.Saved:
			if s.Value <= h.saved.Value || s.Node != h.node {
				v.addFinding("%s acknowledged %d on %s (life %d) after another run had started on %s: two runs use the volume", s.Child, s.Value, s.Node, s.Life, h.node)
			}
			h.saved = s
		case history.Flushed:
			h.flushed = s
		}
		byChild[s.Child] = h
	}
	v.requireCoverage(counts[history.Saved] > 0, "no value was acknowledged")
	v.requireCoverage(moves > 0, "no volume has moved")
	v.addCount("acknowledged values", counts[history.Saved])
	v.addCount("starts", counts[history.Opened])
	v.addCount("moves", moves)
}

// checkOpened compares what a run found in its volume with what was acknowledged before.
func (h volumeHistory) checkOpened(s history.Stored, v *Verdict) {
	const run = "%s started on %s (life %d) "
	switch {
	case s.Value == 0 && h.saved.Value > 0:
		v.addFinding(run+"with an empty volume, after %s had acknowledged %d", s.Child, s.Node, s.Life, h.saved.Node, h.saved.Value)
	case s.Value < h.saved.Value:
		v.addFinding(run+"with an older volume: it has %d, but %s had acknowledged %d", s.Child, s.Node, s.Life, s.Value, h.saved.Node, h.saved.Value)
	case s.Gaps > 0:
		v.addFinding(run+"with a volume that lacks %d of the values before %d", s.Child, s.Node, s.Life, s.Gaps, s.Value)
	case s.Mapped < h.flushed.Mapped:
		v.addFinding(run+"with an older mapped file: it has %d, but %s had synced %d", s.Child, s.Node, s.Life, s.Mapped, h.flushed.Node, h.flushed.Mapped)
	}
}

// checkShippedFiles checks P22: each run finds exactly the files of its revision.
func checkShippedFiles(in *Input, v *Verdict) {
	starts, nodes := 0, make(map[string]bool)
	for _, s := range in.Stored {
		if s.Type != history.Verified {
			continue
		}
		starts, nodes[s.Node] = starts+1, true
		if s.Fault != "" {
			v.addFinding("%s started on %s (life %d) with wrong files: %s", s.Child, s.Node, s.Life, s.Fault)
		}
	}
	v.requireCoverage(len(nodes) > 1, "shipped files were used on %d nodes", len(nodes))
	v.addCount("starts", starts)
	v.addCount("nodes", len(nodes))
}
