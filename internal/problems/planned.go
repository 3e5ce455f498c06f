package problems

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds planned restarts that have failed, and drains that make no progress.

// drainTolerance is how long a drain may wait for one instance. It is longer than the default timeout of
// a start.
const drainTolerance = 2 * time.Minute

// checkPlanned reports the problems of the tree's planned restarts and moves.
func (w *treeWalk) checkPlanned() {
	all := w.t.Planned()
	if len(all) == 0 {
		return
	}
	lastTurn := make(map[string]time.Duration) // by pool
	for _, p := range all {
		if c, ok := w.t.Find(p.Path); ok && p.Begun {
			lastTurn[c.Pool()] = max(lastTurn[c.Pool()], p.Since)
		}
	}
	for _, p := range all {
		switch c, ok := w.t.Find(p.Path); {
		case !ok:
		case p.Failed != "":
			w.reportFailedRestart(c, p)
		case p.Cause == tree.CauseDrain && !p.Begun && w.now-max(p.Since, lastTurn[c.Pool()]) >= drainTolerance:
			w.reportBlockedDrain(c, p)
		}
	}
}

// reportFailedRestart reports a worker that has failed after a rolling restart, or after a restart for a
// changed watched file. The finding also stands for the worker's crashes.
func (w *treeWalk) reportFailedRestart(c core.Inspected, p tree.Planned) {
	f := w.addFinding(view.RestartFailed, c.Pool(), view.Watch, p.Since, func(f *finding) {
		f.Path, f.Culprit, f.Node, f.Cause = c.Pool(), p.Path, c.Node(), p.Failed
		f.singular, f.plural = "has failed after a rolling restart", "have failed after a rolling restart"
		f.addRemedies(seeLogsRemedy(p.Path))
		if p.Cause == tree.CauseFiles {
			f.singular, f.plural = "has failed after a watched file changed", "have failed after a watched file changed"
			f.Severity, f.Cause = view.Act, p.Failed+"; the other instances keep running with the previous file"
			f.Remedies[0].Text = "Read its output and fix the file; the instance then recovers by itself"
		}
		w.partialOutages = append(w.partialOutages, f)
	})
	w.recordFailedChange(p.Path, f.addSubject(p.Path))
}

// recordFailedChange notes that the finding about a failed change explains the failures of a worker.
func (w *treeWalk) recordFailedChange(path string, f *finding) {
	if w.failedChanges == nil {
		w.failedChanges = make(map[string]*finding)
	}
	w.failedChanges[path] = f
}

// addStayingChildren makes the finding about a drained node a warning if children that cannot move still run there.
// Somebody may be about to switch the machine off. checkDrainedVolume reports the children with volumes.
func (s *survey) addStayingChildren(n *fsm.Node, f *finding) {
	staying := slices.DeleteFunc(decide.Leavers(s.v, n.ID), func(l decide.Leaving) bool {
		return !l.Stays || !naming.IsVisible(s.r.Tree, l.Path) || usesVolumes(s.v, l.Path)
	})
	if len(staying) == 0 {
		return
	}
	paths := make([]string, len(staying))
	for i, l := range staying {
		paths[i] = l.Path
	}
	first := staying[0]
	f.Severity, f.Headline = view.Watch, n.Name+" is drained, but still runs "+textutil.ShortList(paths)
	f.Cause = first.Path + " cannot move: " + first.Nowhere
	if c, _ := s.v.Tree(tree.TreeName(first.Path)).Find(first.Path); c.Spec().Stays {
		move := cmdline.FormatWithFlags("move", []string{first.Path}, "--to=NODE")
		f.addRemedies(view.Remedy{Text: "Copy its data to another node, then move it there", Command: move})
	}
	force := view.Action{Operation: "drain", Target: n.Name, Force: true}
	f.addRemedies(view.Remedy{Text: "Stop the children that cannot move", Command: force.CommandLine()})
}

// reportBlockedDrain reports a worker that has been waiting too long for its turn to leave a drained node.
func (w *treeWalk) reportBlockedDrain(c core.Inspected, p tree.Planned) {
	node := w.names.Of(p.From)
	f := w.addFinding(view.DrainBlocked, c.Pool()+" "+node, view.Watch, p.Since, func(f *finding) {
		f.Path, f.Node, f.Cause = c.Pool(), p.From, cmp.Or(p.WaitsFor, "it waits for its turn to move")
		f.singular, f.plural = "holds up the drain of "+node, "hold up the drain of "+node
		f.addRemedies(seeWhyRemedy(p.Path), actionRemedy("Cancel the drain", "undrain", node))
	})
	f.addSubject(p.Path).Affects = append(f.Affects, p.Path)
}

func usesVolumes(v fsm.View, path string) bool {
	return len(v.Tree(tree.TreeName(path)).Volumes(path)) > 0
}
