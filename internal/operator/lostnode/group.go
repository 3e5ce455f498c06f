package lostnode

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const (
	// detectionTime is how much older than the loss of a node its consequences may be. It covers an election and the time
	// until the leader declares the node lost, with any profile.
	detectionTime = time.Minute
	// escalationTime is how long children wait for a lost node before package view makes its problem critical.
	escalationTime = time.Minute
)

// usedChild matches the cause of a problem whose program uses a child that is down.
var usedChild = regexp.MustCompile(`^it uses (\S+), which is down`)

// strandedChild matches the part of a loss's cause that names a child that waits for the node.
var strandedChild = regexp.MustCompile(`(\S+) can go nowhere else: `)

// Group is a problem with its consequences, the worst first. Only a lost node has consequences.
type Group struct {
	view.Problem
	Consequences []view.Problem
}

// IsLoss reports whether p is the problem of a lost or unreachable node. Its kind may change, but its id does not.
func IsLoss(p view.Problem) bool {
	return strings.HasPrefix(p.ID, string(view.NodeLost)+":") && p.Severity != view.Note
}

// GroupProblems puts the consequences of each lost node into the group of that node. A missing leader comes first, and then
// the lost nodes that keep children down. Any other group takes the place of its worst problem.
//
// Consequences lose their advice to restart a program, because that brings no node back.
func GroupProblems(o view.Overview) (groups []Group) {
	positions := make(map[int]int) // in groups, by the index of the group's own problem
	for i, root := range findRoots(o) {
		if _, exists := positions[root]; !exists {
			positions[root] = len(groups)
			groups = append(groups, Group{Problem: o.Problems[root]})
		}
		if i != root {
			p, group := o.Problems[i], &groups[positions[root]]
			p.Remedies = slices.DeleteFunc(slices.Clone(p.Remedies), func(r view.Remedy) bool { return r.Action == "restart" })
			group.Consequences = append(group.Consequences, p)
		}
	}
	slices.SortStableFunc(groups, func(a, b Group) int { return cmp.Compare(a.rank(o.Now), b.rank(o.Now)) })
	return groups
}

// rank returns the key by which groups are sorted. The lowest comes first.
func (g Group) rank(now time.Time) int {
	hasDownChildren := g.Down > 0 && !isTolerated(g.Problem, now) ||
		slices.ContainsFunc(g.Consequences, func(p view.Problem) bool { return p.Down > 0 })
	switch {
	case g.Kind == view.NoQuorum:
		return 0
	case IsLoss(g.Problem) && hasDownChildren:
		return 1
	}
	return 2
}

// isTolerated reports whether a loss has stayed a warning. The children that it counts as down are then only the node's
// instances of each_node children.
func isTolerated(loss view.Problem, now time.Time) bool {
	return loss.Severity != view.Act && !loss.Since.IsZero() && now.Sub(loss.Since) > escalationTime
}

// findRoots returns, for each problem, the index of the loss that explains it, or else its own index.
func findRoots(o view.Overview) []int {
	roots := make([]int, len(o.Problems))
	var queue []int
	for i, p := range o.Problems {
		roots[i] = i
		if IsLoss(p) {
			queue = append(queue, i)
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		cause, root := o.Problems[queue[0]], roots[queue[0]]
		loss := o.Problems[root]
		lostAt := cmp.Or(loss.Since, o.Now) // a node that is only unreachable has no time yet
		for i, p := range o.Problems {
			if roots[i] != i || IsLoss(p) {
				continue
			}
			if missesDataOn(p, loss.Node) || usesChildOf(p, cause) && !beganBefore(p, lostAt) || explainsSite(o, cause, p) {
				roots[i], queue = root, append(queue, i)
			}
		}
	}
	return roots
}

// missesDataOn reports whether p is about a volume, a standby or a backup on the lost node.
func missesDataOn(p view.Problem, node string) bool {
	switch p.Kind {
	case view.VolumeUnavailable, view.BackupMissing:
		return p.Node == node
	case view.VolumeUnprotected:
		return strings.HasPrefix(p.Cause, "its standby "+node+" is not running")
	}
	return false
}

// usesChildOf reports whether the program of p uses a child that does not serve because of the problem cause.
func usesChildOf(p, cause view.Problem) bool {
	used := usedChild.FindStringSubmatch(p.Cause)
	if used == nil || cause.Down == 0 && !IsLoss(cause) && !usedChild.MatchString(cause.Cause) {
		return false
	}
	isUsed := func(path string) bool { return strings.HasPrefix(path+"/", used[1]+"/") }
	if stranded := strandedChild.FindStringSubmatch(cause.Cause); stranded != nil && isUsed(stranded[1]) {
		return true
	}
	return isUsed(cause.Path) || slices.ContainsFunc(cause.Affects, isUsed)
}

func beganBefore(p view.Problem, lostAt time.Time) bool {
	return !p.Since.IsZero() && lostAt.Sub(p.Since) > detectionTime
}

// explainsSite reports whether site is a failing site that quotes the problem cause, and has no other explanation. A site
// quotes any outage in its tree, even of a child that it does not need.
func explainsSite(o view.Overview, cause, site view.Problem) bool {
	headline := cause.Headline
	if _, withoutSite, found := strings.Cut(headline, " is down: "); found {
		headline = withoutSite
	}
	if site.Kind != view.SiteFailing || !strings.HasSuffix(site.Cause, "; "+headline) {
		return false
	}
	if IsLoss(cause) && isTolerated(cause, o.Now) {
		return false
	}
	return !slices.ContainsFunc(o.Problems, func(p view.Problem) bool {
		// A health check often needs the database, even if its program does not declare that with uses.
		mayFollowLoss := usedChild.MatchString(p.Cause) || p.Kind == view.NotReady && !beganBefore(p, cmp.Or(cause.Since, o.Now))
		failsByItself := p.Severity == view.Act && p.Culprit != "" && !mayFollowLoss
		return failsByItself && tree.TreeName(p.Culprit) == tree.TreeName(site.Path)
	})
}
