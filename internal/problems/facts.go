package problems

import (
	"cmp"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file turns what nodes report about their children into problems.

// factRow says when the report about a child is a problem of one kind, and how that problem is shown.
type factRow struct {
	kind     view.Kind
	severity view.Severity
	// cause returns the cause of the problem, or "" if the child does not have the problem.
	cause func(c *nodereport.ChildUsage) string
	// nodeHeadline is set if all children of a node share one problem. It stands between the name of the node and the number
	// of children. Otherwise the instances of a child share one problem, and describe sets its singular and plural.
	nodeHeadline string
	// describe adds the remedies for the first child that has the problem. node is the name of its node.
	describe func(s *survey, f *finding, c *nodereport.ChildUsage, node string)
}

// factRows has a row for each problem that follows from the report alone. The problems that also depend on the phase of the
// child and on its siblings are found by treeWalk, in survey.childReports.
var factRows = []factRow{
	{view.LimitNotEnforced, view.Watch, whyNotEnforced, "does not enforce the limits of", describeNotEnforced},
	{view.NearLimit, view.Watch, whyNearLimit, "", describeNearLimit},
}

func whyNotEnforced(c *nodereport.ChildUsage) string {
	if c.NotEnforced == "" {
		return ""
	}
	return c.Path + ": " + c.NotEnforced
}

func describeNotEnforced(_ *survey, f *finding, _ *nodereport.ChildUsage, node string) {
	f.addRemedies(commandRemedy("See what is missing: run this on "+node, "doctor"))
}

func isNearLimit(used, limit int64) bool { return limit > 0 && used*100/limit >= nearLimit }

func whyNearLimit(c *nodereport.ChildUsage) string {
	switch {
	case isNearLimit(c.Memory, c.MemoryLimit):
		return fmt.Sprintf("%s uses %d of %d MiB, and is killed if it uses more", c.Path, c.Memory>>20, c.MemoryLimit>>20)
	case isNearLimit(int64(c.Tasks), int64(c.TaskLimit)):
		return fmt.Sprintf("%s uses %d of %d processes and threads", c.Path, c.Tasks, c.TaskLimit)
	}
	return ""
}

func describeNearLimit(s *survey, f *finding, c *nodereport.ChildUsage, _ string) {
	limit, name := "processes", tree.TreeName(c.Path)
	if isNearLimit(c.Memory, c.MemoryLimit) {
		limit = "memory"
	}
	f.singular, f.plural = "is near its limit of "+limit, "are near their limit of "+limit
	f.addRemedies(editTreeRemedy("Raise limits."+limit, name))
	child, _ := s.v.Tree(name).Child(c.Path)
	if child.Phase != tree.PhaseStarting && !mayStillBeStarting(c.ChildFacts) {
		f.addRemedies(actionRemedy("Restart "+c.Path, "restart", c.Path))
	}
}

// mayStillBeStarting reports whether the program may still be preparing its files. A restart can ruin a new database.
func mayStillBeStarting(c nodereport.ChildFacts) bool {
	hasNeverListened := c.ClosedPort != "" && !c.HasListened
	return !c.NoLongerReady() && (c.NotReady != "" || hasNeverListened)
}

// checkChildFacts finds the problems of factRows in what a node reports about its children, and keeps the reports for treeWalk.
func (s *survey) checkChildFacts(n *fsm.Node) {
	r := s.r.Nodes[n.ID]
	for i := range r.Children {
		c := &r.Children[i]
		if !naming.IsVisible(s.r.Tree, c.Path) || s.v.Where()[c.Path] != n.ID {
			continue
		}
		s.childReports[c.Path] = childReport{*c, r.At}
		for _, row := range factRows {
			s.checkFactRow(row, n, c)
		}
	}
}

func (s *survey) checkFactRow(row factRow, n *fsm.Node, c *nodereport.ChildUsage) {
	cause := row.cause(c)
	if cause == "" {
		return
	}
	subject, pool := n.ID, ""
	if row.nodeHeadline == "" {
		pool = cmp.Or(s.v.Tree(tree.TreeName(c.Path)).Kin(c.Path), c.Path)
		subject = pool
	}
	f := s.addFinding(row.kind, subject, row.severity, 0, func(f *finding) {
		f.Path, f.Node, f.Cause = pool, n.ID, cause
		row.describe(s, f, c, n.Name)
	})
	f.Affects = append(f.Affects, c.Path)
	if row.nodeHeadline == "" {
		f.addSubject(c.Path)
	} else {
		f.Headline = n.Name + " " + row.nodeHeadline + " " + textutil.LargeCount(len(f.Affects), "child", "children")
	}
}
