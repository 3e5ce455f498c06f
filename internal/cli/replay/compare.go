package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// compareDecisions compares the decisions in one entry (was) with the decisions that the other policies
// would have led to (would).
func (p *player) compareDecisions(index uint64, was, would []fsm.Record) {
	before, after := decisionsByPath(was), decisionsByPath(would)
	var departs []string
	for _, path := range pathsWithDecisions(was, would) {
		if tree.TreeName(path) == p.Tree && !p.hasDiverged(path) && !slices.Equal(before[path], after[path]) {
			departs = append(departs, path)
		}
	}
	differs := func(r fsm.Record) bool { return r.Decision != nil && slices.Contains(departs, r.Decision.Path) }
	for _, r := range was {
		switch {
		case differs(r):
			p.Lines = append(p.Lines, recordToLine(r, Was))
		case r.Decision != nil && p.hasDiverged(r.Decision.Path):
			p.Lines = append(p.Lines, recordToLine(r, Beyond))
		default:
			p.Lines = append(p.Lines, recordToLine(r, Same))
		}
	}
	for _, r := range would {
		if differs(r) {
			p.Lines = append(p.Lines, recordToLine(r, Would))
		}
	}
	for _, path := range departs {
		p.Departures = append(p.Departures, Departure{path, index})
		p.diverged[path] = true
	}
	for _, r := range slices.Concat(was, would) {
		if differs(r) && r.Decision.Verdict == tree.VerdictEscalate {
			p.diverged[parentPath(r.Decision.Path)] = true // its supervisor gives up and stops all its children
		}
	}
}

// hasDiverged reports whether the child, or a supervisor above it, is no longer compared.
func (p *player) hasDiverged(path string) bool {
	for at := path; at != ""; at = parentPath(at) {
		if p.diverged[at] {
			return true
		}
	}
	return false
}

func parentPath(path string) string {
	return path[:max(0, strings.LastIndexByte(path, '/'))]
}

// decisionsByPath returns the decisions about each child, reduced to the fields that have an effect.
func decisionsByPath(records []fsm.Record) map[string][]string {
	all := make(map[string][]string)
	for _, r := range records {
		if d := r.Decision; d != nil {
			all[d.Path] = append(all[d.Path], fmt.Sprint(d.Verdict, d.Node, d.Delay))
		}
	}
	return all
}

// pathsWithDecisions returns the children that have decisions, in the order of the decisions.
func pathsWithDecisions(all ...[]fsm.Record) (list []string) {
	for _, r := range slices.Concat(all...) {
		if r.Decision != nil && !slices.Contains(list, r.Decision.Path) {
			list = append(list, r.Decision.Path)
		}
	}
	return list
}
