package move

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
)

// maxListedArrivals is how many moved children are listed with their new node.
const maxListedArrivals = 5

// movingChildren are the children that have to leave their node.
type movingChildren struct {
	before map[string]apitype.ChildStatus // status before the move, by path
	to     string                         // name of the required destination node; empty means any other node
}

// selectRunningWorkers returns the running workers for which include returns true.
func selectRunningWorkers(trees []apitype.TreeStatus, include func(apitype.ChildStatus) bool) movingChildren {
	m := movingChildren{before: make(map[string]apitype.ChildStatus)}
	for _, t := range trees {
		for _, ch := range t.Children {
			if await.IsRunningWorker(ch) && include(ch) {
				m.before[ch.Path] = ch
			}
		}
	}
	return m
}

// dropBrokenNames drops the named instances that were not ready or had crashed lately. They move too, but nobody waits for them.
func (m movingChildren) dropBrokenNames(before []apitype.TreeStatus) {
	for _, t := range before {
		for _, ch := range t.Children {
			if ch.Named && (ch.Status != tree.PhaseRunning || ch.NotReady != "" || ch.Budget.Used > 0) {
				delete(m.before, ch.Path)
			}
		}
	}
}

// allRunOnDestination reports whether there are running children, and all are on the required node.
func (m movingChildren) allRunOnDestination() bool {
	for _, ch := range m.before {
		if ch.Node != m.to || ch.Unreachable {
			return false
		}
	}
	return len(m.before) > 0
}

// waitUntilMoved waits until the children are ready elsewhere. It stops waiting when their state no longer
// changes or ctx ends, and then returns an error that names each child that has not arrived.
// Otherwise it returns a line for each child that says where the child runs.
func (m movingChildren) waitUntilMoved(ctx context.Context, fetchTrees func(context.Context) ([]apitype.TreeStatus, error)) (arrived []string, err error) {
	waiting := progress.Begin(ctx, "the children to run elsewhere")
	defer waiting.End()
	var f moveProgress
	for calm := 0; len(m.before) > 0; {
		trees, err := fetchTrees(ctx)
		switch {
		case err != nil && ctx.Err() == nil:
			return nil, err
		case err == nil:
			if f.fingerprint == "" {
				m.dropUnaffected(trees)
			}
			last := f.fingerprint
			f = m.checkProgress(trees)
			if len(f.moving) > 0 {
				waiting.For(progress.Left(f.moving, len(m.before), "children to run elsewhere"))
			}
			calm++
			if f.fingerprint != last || len(f.moving) > 0 {
				calm = 0
			}
		}
		if calm >= await.StablePolls {
			return f.arrived, f.misplacedError()
		}
		if !wait.Sleep(ctx, await.PollInterval) {
			if cause := context.Cause(ctx); !errors.Is(cause, context.DeadlineExceeded) {
				return nil, cause
			}
			f.misplaced = append(f.misplaced, f.moving...)
			return f.arrived, f.misplacedError()
		}
	}
	return nil, nil
}

// printArrivals prints where the first few children run after a move, and counts the others.
func printArrivals(w io.Writer, arrived []string) {
	for _, line := range arrived[:min(len(arrived), maxListedArrivals)] {
		fmt.Fprintln(w, line)
	}
	if len(arrived) > maxListedArrivals {
		fmt.Fprintf(w, "… and %d more moved\n", len(arrived)-maxListedArrivals)
	}
}

// dropUnaffected drops the children that were not ordered to move, such as those that are bound to their
// node.
func (m movingChildren) dropUnaffected(trees []apitype.TreeStatus) {
	for _, t := range trees {
		for _, ch := range t.Children {
			if was := m.before[ch.Path]; ch.Epoch == was.Epoch && (ch.PID == was.PID || ch.MaySleep()) && ch.Status != tree.PhaseStopping && ch.WaitsFor == "" {
				delete(m.before, ch.Path)
			}
		}
	}
}

// moveProgress is the state of the moving children at one poll.
type moveProgress struct {
	fingerprint string   // unchanged as long as nothing happens to the children
	moving      []string // a line for each child that is still moving
	arrived     []string // a line for each child that runs where it should
	misplaced   []string // a line for each child that runs nowhere, or on the wrong node
}

// misplacedError returns an error if any child does not run where it should.
func (f moveProgress) misplacedError() error {
	if len(f.misplaced) == 0 {
		return nil
	}
	return errors.New(strings.Join(f.misplaced, "\n"))
}

func (m movingChildren) checkProgress(trees []apitype.TreeStatus) (f moveProgress) {
	for _, t := range trees {
		for _, ch := range t.Children {
			was, ours := m.before[ch.Path]
			if !ours {
				continue
			}
			f.fingerprint += fmt.Sprintln(ch.Path, ch.Epoch, ch.Status)
			runs := ch.HasRun()
			switch {
			case ch.Status == tree.PhaseFailed, await.FitsNowhere(t, ch):
				f.misplaced = append(f.misplaced, show.Clean(fmt.Sprintf("%s is not running on any node: %s", ch.Path, ch.Reason)))
			case ch.WaitsFor != "" && ch.Node == was.Node,
				!await.IsReady(ch) && slices.Contains([]tree.Phase{tree.PhaseStopping, tree.PhasePending, tree.PhaseBackoff, tree.PhaseStarting, tree.PhaseRunning}, ch.Status):
				f.moving = append(f.moving, await.DescribeUnready(ch))
			case runs && m.to != "" && ch.Node != m.to, runs && m.to == "" && ch.Node == was.Node:
				f.misplaced = append(f.misplaced, show.Clean(fmt.Sprintf("%s runs on %s, not where it should: `%s` shows the reason", ch.Path, ch.Node, cmdline.Format("why", ch.Path))))
			case runs:
				f.arrived = append(f.arrived, show.Clean(ch.Path+" runs on "+ch.Node))
			}
		}
	}
	return f
}
