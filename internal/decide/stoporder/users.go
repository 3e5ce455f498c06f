package stoporder

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/dependency"
	"github.com/selfware/selfware/tree"
)

// This file lets a run wait for its users: the runs of the same node that name it in uses. That wait only takes time that no
// waiting run needs for its own stop.
//
// A run for which another run waits because of the start order never waits for its users. Both waits would end together, and
// the start order would be lost. This also rules out any cycle that has waits of both kinds.

// findWaitingForUsers returns the runs that must still wait for a user. all is the group of m.Running.
func (s *Sequence) findWaitingForUsers(m Moment, all group) map[tree.Ref]bool {
	waiting := s.findUsedRuns(m.Running)
	for ref := range waiting {
		if _, isStopped := s.stoppedAt[ref]; isStopped || all.hasPredecessorOf(s.positionOf(ref)) {
			delete(waiting, ref)
		}
	}
	lacksTime := func(ref tree.Ref) bool {
		_, isStopped := s.stoppedAt[ref]
		waits := waiting[ref] || s.isEachNode(ref) || all.hasSuccessorOf(ref.Path, s.positionOf(ref))
		return !isStopped && waits && m.Limit-m.Elapsed <= s.graceOf(ref)+maxDrain
	}
	if len(waiting) == 0 || slices.ContainsFunc(m.Running, lacksTime) {
		return nil
	}
	return waiting
}

// findUsedRuns returns the runs that have a user which is in no cycle with them.
func (s *Sequence) findUsedRuns(running []tree.Ref) map[tree.Ref]bool {
	// The graph has a vertex for each run, followed by a vertex for each path that is used.
	needs, vertexOf := make(dependency.Graph, len(running)), make(map[string]int)
	instances := s.groupOfInstances(running)
	for i, ref := range running {
		// An each_node instance waits for the other runs, so none of them may wait for it, or for a run that waits for it.
		if s.isEachNode(ref) || instances.hasSuccessorOf(ref.Path, s.positionOf(ref)) {
			continue
		}
		for _, use := range s.children[ref].Uses {
			path, _, _ := strings.Cut(use, ":")
			if _, isKnown := vertexOf[path]; !isKnown {
				vertexOf[path], needs = len(needs), append(needs, nil)
			}
			needs[i] = append(needs[i], vertexOf[path])
		}
	}
	for i, ref := range running {
		for path := range pathsUpFrom(ref.Path) {
			if v, isUsed := vertexOf[path]; isUsed {
				needs[v] = append(needs[v], i)
			}
		}
	}
	// A user's component is at least as high as the component of the run that it uses, and equal only in a cycle.
	component, highestUser := needs.Components(), make([]int, len(needs))
	for user := range running {
		for _, v := range needs[user] {
			highestUser[v] = max(highestUser[v], component[user])
		}
	}
	used := make(map[tree.Ref]bool)
	for v := len(running); v < len(needs); v++ {
		for _, run := range needs[v] {
			if highestUser[v] > component[run] {
				used[running[run]] = true
			}
		}
	}
	return used
}
