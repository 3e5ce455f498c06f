package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/tree"
)

// This file finds the processes that a stop or a scale cannot reach, because their node is lost.

// maxEventsPerRequest is the highest limit that the API accepts for a list of events.
const maxEventsPerRequest = 1000

// lostRun is a run of a worker that may continue on a lost node.
type lostRun struct{ path, node string }

// checkExitsAreConfirmed returns an error if a lost node may still run a process that the command was meant to end.
func (a *awaitedChildren) checkExitsAreConfirmed(children []apitype.ChildStatus) error {
	if !a.onlyExits {
		return nil
	}
	runs, err := a.fetchLostRuns(a.c.Context, children)
	if err != nil || len(runs) == 0 {
		return err
	}
	leased := a.fetchLeasedPaths(a.c.Context, children)
	var doubts []string
	for _, run := range runs {
		stays := a.verb == "scale" && slices.ContainsFunc(children, func(ch apitype.ChildStatus) bool { return ch.Path == run.path && !ch.Supervisor })
		if !stays && !leased[run.path] && !leased[path.Dir(run.path)] {
			doubts = append(doubts, run.path+" on "+run.node)
		}
	}
	if len(doubts) == 0 {
		return nil
	}
	slices.Sort(doubts)
	return fmt.Errorf("cannot confirm the exit of %s: the node is lost\n"+
		"%s stays in force; if the machine is still running, the process runs until its node reaches the cluster again",
		shortList(slices.Compact(doubts)), a.name())
}

// fetchLostRuns returns the runs that the awaited children had on unreachable nodes when those were declared lost. It may
// list a run more than once.
func (a *awaitedChildren) fetchLostRuns(ctx context.Context, children []apitype.ChildStatus) (runs []lostRun, _ error) {
	nodes, err := a.cl.Nodes(ctx)
	if err != nil {
		return nil, err
	}
	nodes = slices.DeleteFunc(nodes, func(n apitype.NodeStatus) bool {
		return n.Status != "lost" || textutil.IsStoredReasonAgentGone(n.Reason)
	})
	if len(nodes) == 0 {
		return nil, nil
	}
	decisions, err := a.fetchDecisions(ctx, children)
	if err != nil {
		return nil, err
	}
	for _, n := range nodes {
		for _, ch := range a.processes {
			if cmp.Or(ch.KeptOn, ch.Node) == n.Name {
				runs = append(runs, lostRun{ch.Path, n.Name})
			}
		}
		for _, d := range decisions {
			if isAboutCurrentLoss(d, n) {
				runs = append(runs, lostRun{d.Path, n.Name})
			}
		}
	}
	return runs, nil
}

// isAboutCurrentLoss reports whether a decision is about a run that was on the lost node n. A node that has come back in between
// has ended the runs of its earlier losses.
func isAboutCurrentLoss(d tree.Decision, n apitype.NodeStatus) bool {
	return d.Cause.Kind == tree.CauseNodeLost && d.Cause.Path == n.Name && d.Node == n.Name && d.Time >= n.LostAt
}

// fetchDecisions returns the decisions about the awaited children. The history of a child outlasts the events of a busy
// cluster, but only the events have the instances that were removed.
func (a *awaitedChildren) fetchDecisions(ctx context.Context, children []apitype.ChildStatus) (decisions []tree.Decision, _ error) {
	for _, awaited := range a.paths {
		events, err := a.cl.EventsOf(ctx, strings.TrimSuffix(awaited, "/"), "", maxEventsPerRequest)
		if err != nil {
			return nil, err
		}
		for _, e := range events {
			if e.Decision != nil {
				decisions = append(decisions, *e.Decision)
			}
		}
	}
	for _, ch := range children {
		why, err := a.cl.Why(ctx, ch.Path)
		if err != nil && !isNotFound(err) {
			return nil, err
		}
		decisions = append(decisions, why.Decisions...)
	}
	return decisions, nil
}

// fetchLeasedPaths returns the paths of the children that are exclusive or have a mirror. They and their instances run only
// while their node has a lease, and the cluster itself waits until that lease has expired.
func (a *awaitedChildren) fetchLeasedPaths(ctx context.Context, children []apitype.ChildStatus) map[string]bool {
	leased := make(map[string]bool)
	for _, ch := range slices.AppendSeq(slices.Clone(children), maps.Values(a.processes)) {
		leased[ch.Path] = ch.Exclusive
	}
	for _, name := range a.listTrees() {
		file, _ := fetchRunningTree(ctx, a.cl, name) // without the file, the exit stays in doubt
		file.EachProgram(func(path string, p *tree.Program) { leased[path] = leased[path] || p.Mirror > 0 })
	}
	return leased
}
