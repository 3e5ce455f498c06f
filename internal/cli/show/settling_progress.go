package show

import (
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/tree"
)

// This file prints the progress of a Wait. The steps of an update appear only in the progress line, which a log gets once a
// minute. So a deploy prints hardly more for a thousand instances than for one.

// printEstimate says how long the deploy will take, if now is the first status of the tree and the answer is a second or more.
func (t *settlingTree) printEstimate(now apitype.TreeStatus) {
	if t.tree.Status != "" {
		return
	}
	isNew := func(ch apitype.ChildStatus) bool {
		return !ch.Supervisor && ch.Job == nil && (!isSteady(ch) || ch.Status == tree.PhaseRunning && t.startedSinceChange(ch))
	}
	what, takes := "deploy", t.Stable
	switch r := now.Rollout; {
	case isRolling(r) && r.SecondsLeft > 0:
		takes += time.Duration(r.SecondsLeft) * time.Second
		if r.Status == tree.RolloutReverting {
			what = "rollback"
		}
	case r != nil, !slices.ContainsFunc(now.Children, isNew):
		return
	}
	if takes >= time.Second {
		fmt.Fprintf(t.W, "  the %s of %s will take about %s, if its programs start quickly\n", what, Clean(now.Name), formatEstimate(takes))
	}
}

// formatEstimate rounds a duration, so that it looks no more exact than it is.
func formatEstimate(d time.Duration) string {
	switch {
	case d >= 2*time.Minute:
		return textutil.Duration(d.Round(time.Minute))
	case d >= 20*time.Second:
		return fmt.Sprintf("%.0fs", d.Round(5*time.Second).Seconds())
	}
	return d.Round(time.Second).String()
}

// describeStep says in parentheses how far an update or a rollback has come. It returns "" if there is nothing to count.
func describeStep(r *apitype.Rollout) string {
	step := fmt.Sprintf("%d of %d done", r.Done, r.Total)
	switch {
	case r.Total == 0:
		return ""
	case r.MemoryWaits > 0:
		step += ", " + describeMemoryWaits(r)
	case len(r.Trying) == 1:
		step += ", now " + r.Trying[0]
	case len(r.Trying) > 1:
		step += ", now " + r.Trying[0] + " and others"
	}
	return " (" + step + ")"
}

// describeWhatIsMissing says what a tree that has not settled is waiting for. It has a countdown only at a terminal.
func (t *settlingTree) describeWhatIsMissing() string {
	var left []string
	for _, ch := range t.tree.Children {
		if _, worker := t.workers[ch.Path]; worker && !isSteady(ch) {
			left = append(left, fmt.Sprintf("%s (%s)", ch.Path, ShortStatus(ch)))
		}
	}
	switch r, unrecovered := t.tree.Rollout, t.findUnrecovered(false); {
	case isRolling(r) && r.Status == tree.RolloutReverting:
		return "the rollback of " + t.tree.Name + describeStep(r)
	case isRolling(r), mayStillRollBack(r):
		return "the update of " + t.tree.Name + describeStep(r)
	case len(left) > 0:
		return progress.Left(left, len(t.workers), "children")
	case t.awaitedPool != "":
		return fmt.Sprintf("an instance of %s to stay up for %v", t.awaitedPool, t.Stable)
	case unrecovered != nil:
		return fmt.Sprintf("%s to stay up for %v after its crash", unrecovered.lastCrash.path, unrecovered.needs)
	case t.findRunningMigration() != "":
		return "the exit of " + t.findRunningMigration()
	case !t.Style.Person:
		return fmt.Sprintf("%s to stay up for %v", t.tree.Name, t.Stable)
	}
	rest := t.Stable - min(time.Since(t.upSince), time.Since(t.crashed))
	return fmt.Sprintf("%s to stay up for another %v", t.tree.Name, max(rest.Round(time.Second), time.Second))
}

// printProgress prints what is unusual: a rollback, a wait for a migration or a suspect node, and the first few workers that
// crash or fit on no node. Other changes are left out, so that they do not bury the reason of a failure.
func (t *settlingTree) printProgress(now apitype.TreeStatus) {
	if r := now.Rollout; isRolling(r) {
		isUnusual := r.Status == tree.RolloutReverting || r.Migration != "" || len(r.SuspectNodes) > 0
		if state := fmt.Sprint(r.Status, r.Migration, r.SuspectNodes); isUnusual && t.rollout != state {
			t.rollout = state
			withoutReason := *r
			withoutReason.Why = ""
			fmt.Fprintln(t.W, "  "+describeRollout(&withoutReason, t.Style))
		}
		advice, before := describeEndOfMigration(now, r.Migration), t.tree.Rollout
		if r.Migration != "" && (before == nil || describeEndOfMigration(t.tree, before.Migration) != advice) {
			fmt.Fprintln(t.W, "  if the migration is stuck, "+advice)
		}
		t.lastMigration = r.Migration
	}
	for _, ch := range now.Children {
		if ch.WaitsForMemory && !t.hasExplainedMemory {
			t.hasExplainedMemory = true
			fmt.Fprintln(t.W, "  "+Clean(ch.Reason)+"; no deadline runs during such a wait")
		}
		inTrouble := ch.Status == tree.PhaseBackoff && !isHalted(now.Rollout) || ch.Nowhere
		if inTrouble && !ch.Supervisor && !ch.StandIn && !t.noticed[ch.Path] && len(t.noticed) < maxListedChildren {
			t.noticed[ch.Path] = true
			printChildRow(t.W, ch, pathColumnWidth(now), t.Style)
		}
	}
}
