package await

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file finds the processes that a command cannot reach, because their node is lost.

// maxEventsPerRequest is the highest limit that the API accepts for a list of events.
const maxEventsPerRequest = 1000

// ExitCheck finds out whether a lost node may still run a process that stop, scale, delete or drain was meant to end.
type ExitCheck struct {
	cl    *client.Client
	paths []string // the workers at and below them are checked; nil stands for all trees
	Node  string   // if set, only the processes on the node with this name must end
	// mayStay, if set, reports whether a worker may keep its process.
	mayStay func(path string) bool

	// processes has the last status of each worker that had a process, by path.
	processes map[string]apitype.ChildStatus
	decisions []tree.Decision
	// leased has the children that are exclusive or have a mirror. They and their instances run only while their node has a
	// lease, and the cluster itself waits until that lease has expired.
	leased map[string]bool
}

// NewExitCheck returns a check of the workers at and below the paths. nil stands for all trees.
func NewExitCheck(cl *client.Client, paths []string) *ExitCheck {
	return &ExitCheck{cl: cl, paths: paths, processes: make(map[string]apitype.ChildStatus), leased: make(map[string]bool)}
}

// NewExitCheckForDelete reads what the check needs from trees that are about to be deleted.
func NewExitCheckForDelete(ctx context.Context, cl *client.Client, trees []string) (*ExitCheck, error) {
	e := NewExitCheck(cl, trees)
	lost, err := e.fetchUnreachableNodes(ctx)
	if err != nil {
		return nil, err
	}
	return e, e.fetchEvidence(ctx, len(lost) > 0)
}

// ConfirmExits returns an error if a process may still run, or if the cluster cannot say. operation is the subject of a
// sentence, such as "the stop".
func (e *ExitCheck) ConfirmExits(ctx context.Context, operation string) error {
	lost, err := e.fetchUnreachableNodes(ctx)
	if err == nil && len(lost) > 0 {
		err = e.fetchEvidence(ctx, true)
	}
	if err != nil {
		return fmt.Errorf("%s stays in force, but this command cannot confirm that all processes have exited: %v", operation, err)
	}
	var doubts []string
	for _, n := range lost {
		for _, worker := range e.listWorkersOn(n) {
			if !e.leased[worker] && !e.leased[path.Dir(worker)] && (e.mayStay == nil || !e.mayStay(worker)) {
				doubts = append(doubts, worker+" on "+n.Name)
			}
		}
	}
	if len(doubts) == 0 {
		return nil
	}
	slices.Sort(doubts)
	return fmt.Errorf("cannot confirm the exit of %s: the node is lost\n"+
		"%s stays in force; if the machine is still running, the process runs until its node reaches the cluster again",
		console.ShortList(slices.Compact(doubts)), operation)
}

// fetchUnreachableNodes returns the lost nodes whose machines may still run processes.
func (e *ExitCheck) fetchUnreachableNodes(ctx context.Context) ([]apitype.NodeStatus, error) {
	nodes, err := e.cl.Nodes(ctx)
	return slices.DeleteFunc(nodes, func(n apitype.NodeStatus) bool {
		return n.Status != apitype.NodeLost || textutil.IsStoredReasonAgentGone(n.Reason) || e.Node != "" && n.Name != e.Node
	}), err
}

// listWorkersOn returns the workers that had a run on a node when it was declared lost. It may list a worker more than once.
func (e *ExitCheck) listWorkersOn(n apitype.NodeStatus) (paths []string) {
	for _, ch := range e.processes {
		if cmp.Or(ch.KeptOn, ch.Node) == n.Name {
			paths = append(paths, ch.Path)
		}
	}
	for _, d := range e.decisions {
		if isAboutCurrentLoss(d, n) {
			paths = append(paths, d.Path)
		}
	}
	return paths
}

// isAboutCurrentLoss reports whether a decision is about a run that was on the lost node n. A node that has come back in between
// has ended the runs of its earlier losses.
func isAboutCurrentLoss(d tree.Decision, n apitype.NodeStatus) bool {
	return d.Cause.Kind == tree.CauseNodeLost && d.Cause.Path == n.Name && d.Node == n.Name && d.Time >= n.LostAt
}

// fetchChildren returns the children in their present state, and records their processes. A tree that does not exist has
// no children.
func (e *ExitCheck) fetchChildren(ctx context.Context) (children []apitype.ChildStatus, _ error) {
	if e.paths == nil {
		trees, err := e.cl.Trees(ctx)
		if err != nil {
			return nil, err
		}
		for _, t := range trees {
			children = append(children, t.Children...)
		}
	}
	selected := childpath.NewSet(e.paths...)
	for _, name := range listTreesOfPaths(e.paths) {
		t, err := e.cl.Tree(ctx, name)
		if err != nil && !connect.IsNotFound(err) {
			return nil, err
		}
		children = append(children, selectAtOrBelow(t.Children, selected)...)
	}
	e.RecordProcesses(children)
	return children, nil
}

// RecordProcesses remembers where the children have processes, in case their nodes are lost later.
func (e *ExitCheck) RecordProcesses(children []apitype.ChildStatus) {
	for _, ch := range children {
		if ch.HasRun() || ch.KeptOn != "" {
			e.processes[ch.Path] = ch
		}
		e.leased[ch.Path] = e.leased[ch.Path] || ch.Exclusive
	}
}

// fetchEvidence adds the present state of the trees to what is known.
func (e *ExitCheck) fetchEvidence(ctx context.Context, withDecisions bool) error {
	children, err := e.fetchChildren(ctx)
	if err != nil {
		return err
	}
	for _, name := range listTreesOfPaths(slices.Collect(maps.Keys(e.leased))) {
		file, err := treefile.FetchRunning(ctx, e.cl, name)
		if _, isInvalid := errors.AsType[spec.Errors](err); err != nil && !isInvalid { // without the file, the exit stays in doubt
			return err
		}
		file.EachProgram(func(path string, p *tree.Program) { e.leased[path] = e.leased[path] || p.Mirror > 0 })
	}
	if !withDecisions {
		return nil
	}
	return e.fetchDecisions(ctx, children)
}

// fetchDecisions records the decisions about the children. The history of a child outlasts the events of a busy
// cluster, but only the events have the children that were removed.
func (e *ExitCheck) fetchDecisions(ctx context.Context, children []apitype.ChildStatus) error {
	paths := e.paths
	if paths == nil {
		paths = []string{""}
	}
	for _, path := range paths {
		events, err := e.cl.EventsOf(ctx, strings.TrimSuffix(path, "/"), "", maxEventsPerRequest)
		if err != nil {
			return err
		}
		for _, event := range events {
			if event.Decision != nil {
				e.decisions = append(e.decisions, *event.Decision)
			}
		}
	}
	for _, ch := range children {
		why, err := e.cl.Why(ctx, ch.Path)
		if err != nil && !connect.IsNotFound(err) {
			return err
		}
		e.decisions = append(e.decisions, why.Decisions...)
	}
	return nil
}

// listTreesOfPaths returns the sorted names of the trees that the paths are in.
func listTreesOfPaths(paths []string) (names []string) {
	for _, path := range paths {
		names = append(names, tree.TreeName(path))
	}
	slices.Sort(names)
	return slices.Compact(names)
}
