package problems

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
	"github.com/selfware/selfware/view"
)

// This file finds children whose runs the cluster has ended again and again, because a node or its lease was lost. No
// restart limit counts these runs, so no other problem shows them.

// checkInterruptions reports a running worker that has lost two runs on one node, or three on any nodes, within a day.
// Workers that lost their runs on the same nodes share one finding. It returns nil if there is nothing to report.
func (w *treeWalk) checkInterruptions(c core.Inspected, in supervisorScope) *finding {
	if w.now-c.Since() >= recentWindow || !strings.HasPrefix(string(c.StartReason()), string(tree.CauseNodeLost)) {
		return nil
	}
	var series crashSeries
	var nodes []string
	losses := w.listLostRuns(c, in)
	for i := range losses {
		series.addCrash(&losses[i])
		nodes = append(nodes, w.names.Of(losses[i].Node))
	}
	nodes = slices.Compact(slices.Sorted(slices.Values(nodes)))
	if series.n <= min(len(nodes), 2) {
		return nil
	}
	return w.addFinding(view.Interrupted, w.name+"@"+strings.Join(nodes, ","), view.Watch, series.first, func(f *finding) {
		newest := losses[0].InWords()
		why := " restarted repeatedly, because the cluster lost contact with " + textutil.AndList(nodes)
		f.Path, f.Node, f.singular, f.plural = w.name, newest.Node, "was"+why, "were"+why
		f.Cause = series.String() + "; last: " + newest.Sentence
		f.addRemedies(seeWhyRemedy(c.Path()), commandRemedy("Check the load, the disk and the network on "+w.names.Of(newest.Node), "doctor"))
		if w.r.Profile != string(gossip.Patient) {
			f.addRemedies(view.Remedy{
				Text:    "To let children outlast pauses, set the profile patient on each node, and then reload all nodes at once",
				Command: "sudoedit /var/lib/selfware/node.json",
			})
		}
		f.addRemedies(resetRemedy(w.name))
	}).addSubject(c.Path())
}

// listLostRuns returns the decisions with which a lost node or lease has ended a run that was up, newest first. A node
// that was stopped or removed on purpose does not count, and neither does a restore of the cluster's state.
func (w *treeWalk) listLostRuns(c core.Inspected, in supervisorScope) (losses []tree.Decision) {
	from := max(in.reset, w.lastDecision(c, tree.VerdictReset).Time, w.now-forgottenAfter)
	wasUp, planned := false, 0
	var upGeneration uint64
	for _, d := range w.decisionHistory(c) {
		switch d.Verdict {
		case tree.VerdictUp:
			wasUp, planned, upGeneration = true, 0, d.Generation
		case tree.VerdictWait: // an exclusive or kept run ends later, with another reason
			if d.Cause.Kind == tree.CauseNodeLost && textutil.IsStoredReasonPlanned(d.Cause.Detail) {
				planned = d.Times()
			}
		case tree.VerdictRestart, tree.VerdictMove:
			if d.FirstTime() <= from { // the decision also stands for losses before from
				d.Count, d.First = 0, 0
			}
			isOwnLoss := d.Cause.Kind == tree.CauseNodeLost && d.Cause.Path == d.Node
			// A restored state begins a generation with a quarantine, in which all leases run out.
			isQuarantined := d.Generation > upGeneration && d.Time <= w.v.Quarantine()+waitTolerance
			isRestore := isQuarantined || message.Text(d.Cause.Detail).ID() == "kept.volume-gone"
			isPlanned := textutil.IsStoredReasonPlanned(d.Cause.Detail)
			if wasUp && isOwnLoss && !isPlanned && !isRestore && d.Time > from {
				losses = dropLastLosses(append(losses, d), planned)
			}
			wasUp = false
		}
	}
	slices.Reverse(losses)
	return losses
}

// dropLastLosses removes count losses from the end of a list. A history merges repeated decisions, so one decision may
// stand for both planned and unplanned ends.
func dropLastLosses(losses []tree.Decision, count int) []tree.Decision {
	for count > 0 && len(losses) > 0 {
		last := &losses[len(losses)-1]
		if last.Times() > count {
			last.Count = last.Times() - count
			break
		}
		count -= last.Times()
		losses = losses[:len(losses)-1]
	}
	return losses
}
