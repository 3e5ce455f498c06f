package problems

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds the problems that a lost node probably causes.

// detectionTime is how much older than the loss of a node its consequences may be. It covers an election and the time until
// the leader declares the node lost, with any profile.
const detectionTime = time.Minute

// linkConsequences follows each lost node to the findings about its data, and from there to the programs that use a child
// that is down. It must run after the checks of the trees and the volumes.
func (s *survey) linkConsequences() {
	var queue []*finding
	for _, n := range s.nodes {
		if f := s.absent[n.ID]; f != nil && f.Kind != view.NoQuorum && f.Severity != view.Note {
			f.loss, queue = f, append(queue, f)
		}
	}
	candidates := slices.DeleteFunc(slices.Clone(s.findings), func(f *finding) bool { return f.lostHolder == "" && f.downUsedChild == "" })
	for ; len(queue) > 0; queue = queue[1:] {
		cause, loss := queue[0], queue[0].loss
		for _, f := range candidates {
			if f.loss != nil {
				continue
			}
			if f.lostHolder == loss.Node || cause.keepsFromServing(f.downUsedChild) && !s.beganBefore(f, loss) {
				f.loss, queue = loss, append(queue, f)
				loss.downInConsequences += f.Down
			}
		}
	}
}

// isLoss reports whether f is about a lost or unreachable node. The result is valid after linkConsequences.
func (f *finding) isLoss() bool { return f.loss == f }

// keepsFromServing reports whether the child at path does not serve because of f. path may be "".
func (f *finding) keepsFromServing(path string) bool {
	if path == "" || f.Down == 0 && !f.isLoss() && f.downUsedChild == "" {
		return false
	}
	isPart := func(other string) bool { return paths.IsWithin(other, path) }
	return isPart(f.Path) || slices.ContainsFunc(f.Affects, isPart)
}

// beganBefore reports whether f is too old to be a consequence of cause. A node that is only unreachable has no time yet.
func (s *survey) beganBefore(f, cause *finding) bool {
	return f.since > 0 && cmp.Or(cause.since, s.now)-f.since > detectionTime
}

// findLossBehindSite returns the lost node because of which the site of a tree fails, or nil. outage is any finding that
// keeps a child of that tree down, even a child that the site does not need.
func (s *survey) findLossBehindSite(treeName string, outage *finding) *finding {
	// If a loss has stayed a warning, only the node's instances of each_node children wait for it.
	isTolerated := outage.isLoss() && outage.Severity != view.Act && outage.since > 0 && s.now-outage.since > waitTolerance
	if outage.loss == nil || isTolerated {
		return nil
	}
	failsByItself := func(f *finding) bool {
		// A health check often needs the database, even if its program does not declare that with uses.
		mayFollowLoss := f.downUsedChild != "" || f.Kind == view.NotReady && !s.beganBefore(f, outage)
		return f.Severity == view.Act && f.Culprit != "" && tree.TreeName(f.Culprit) == treeName && !mayFollowLoss
	}
	if slices.ContainsFunc(s.findings, failsByItself) {
		return nil
	}
	return outage.loss
}
