package show

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/tree"
)

// maxQuotedChildren is the number of children whose last log lines are shown.
const maxQuotedChildren = 3

// settlingTree is what a Wait knows about one tree. Its times come from the clock of this process.
type settlingTree struct {
	*Wait
	began     time.Time
	tree      api.TreeStatus
	workers   map[string]api.ChildStatus // without scheduled jobs, whose runs come and go
	seen      map[string]string          // the last printed status, by path; see printStatusChanges
	printedUp bool                       // the notice that all children are up was printed

	upSince time.Time   // zero while something is not up
	waited  bool        // some child was not up at an earlier poll
	crashed time.Time   // when the last crash became known
	crashes []api.Event // the last crash of each of up to maxQuotedChildren children, newest first
	gaveUp  string      // the sentence of the decision to give up, if any
}

// updateStatus records the tree's current status, and prints what has changed.
func (t *settlingTree) updateStatus(now api.TreeStatus) {
	printStatusChanges(t.W, now, t.seen, t.Style)
	workers := make(map[string]api.ChildStatus)
	up, renewed := now.Status != "" && !isRolling(now.Rollout), false
	for _, ch := range now.Children {
		if ch.Supervisor || ch.Job != nil {
			continue
		}
		workers[ch.Path] = ch
		up = up && isSteady(ch)
		renewed = renewed || ch.Status == "running" && ch.Epoch != t.workers[ch.Path].Epoch
	}
	t.tree, t.workers = now, workers
	switch {
	case !up:
		t.upSince, t.waited = time.Time{}, true
	case renewed || t.upSince.IsZero():
		t.upSince = time.Now()
	}
}

func isSteady(ch api.ChildStatus) bool {
	return slices.Contains([]string{"running", "finished", "stopped", "failed", "away", "paused"}, ch.Status)
}

// describeWhatIsMissing says what a tree that has not settled is waiting for.
func (t *settlingTree) describeWhatIsMissing() string {
	var left []string
	for _, ch := range t.tree.Children {
		if _, worker := t.workers[ch.Path]; worker && !isSteady(ch) {
			left = append(left, fmt.Sprintf("%s (%s)", ch.Path, ch.Status))
		}
	}
	switch r := t.tree.Rollout; {
	case isRolling(r):
		return fmt.Sprintf("the update of %s: %d of %d left", t.tree.Name, r.Total-r.Done, r.Total)
	case len(left) > 0:
		return progress.Left(left, len(t.workers), "children")
	}
	rest := t.Stable - min(time.Since(t.upSince), time.Since(t.crashed))
	return fmt.Sprintf("%s to stay up for %v more", t.tree.Name, max(rest.Round(time.Second), time.Second))
}

// recordIfCrash records an event if it is a crash. A crash from just before the change counts too,
// unless the change replaced that child: applying the same file again does not fix a crash loop.
func (t *settlingTree) recordIfCrash(e api.Event) {
	d, before := e.Decision, e.Index < t.Index
	ch, worker := t.workers[e.Path]
	if !worker || d == nil || !isCrash(d) || before && (t.startedSinceChange(ch) || time.Since(e.At) > t.Stable+d.Delay) {
		return
	}
	t.crashed = time.Now()
	others := slices.DeleteFunc(t.crashes, func(c api.Event) bool { return c.Path == e.Path })
	t.crashes = append([]api.Event{e}, others[:min(len(others), maxQuotedChildren-1)]...)
	retriesLater := d.Before.Period > 0 && d.Before.Spent() && d.Delay > 0
	if !before && t.gaveUp == "" && (d.Verdict == tree.VerdictEscalate || d.Verdict == tree.VerdictFail || retriesLater) {
		t.gaveUp = e.Sentence
	}
}

// isCrash reports whether a decision is about a worker that exited although it should run.
func isCrash(d *tree.Decision) bool {
	switch d.Verdict {
	case tree.VerdictEscalate, tree.VerdictFail:
		return true
	case tree.VerdictRestart, tree.VerdictMove:
		return d.After.Used > d.Before.Used || slices.Contains([]tree.CauseKind{tree.CauseCrash, tree.CauseExit, tree.CauseOOM}, d.Cause.Kind)
	}
	return false
}

func (t *settlingTree) startedSinceChange(ch api.ChildStatus) bool {
	return tree.Epoch(ch.Epoch).Index() >= t.Index
}

// hasChildWithStatus reports whether any child, other than a scheduled job, has this status.
func (t *settlingTree) hasChildWithStatus(status string) bool {
	return slices.ContainsFunc(t.tree.Children, func(ch api.ChildStatus) bool { return ch.Job == nil && ch.Status == status })
}

// isStable reports whether all children have been up for long enough, or no running child is in doubt.
func (t *settlingTree) isStable() bool {
	for _, ch := range t.workers {
		if ch.Status == "running" && (t.startedSinceChange(ch) || t.waited || len(t.crashes) > 0) {
			return min(time.Since(t.upSince), time.Since(t.crashed)) >= t.Stable
		}
	}
	return true
}

// checkSettled reports whether the tree has settled, or returns the reason why it will not.
func (t *settlingTree) checkSettled(timedOut bool) (bool, error) {
	if err := t.permanentFailure(); err != nil {
		return false, err
	}
	up := !t.upSince.IsZero()
	switch {
	case up && t.tree.Status == "degraded" && (t.hasChildWithStatus("paused") || t.hasChildWithStatus("away")):
		return false, fmt.Errorf("tree %s is %s: %s", t.tree.Name, t.tree.Status, Unsettled(t.tree))
	case up && (t.isStable() || timedOut && time.Since(t.crashed) >= t.Stable):
		return true, nil
	case timedOut:
		why := Unsettled(t.tree)
		if up {
			why = fmt.Sprintf("something has crashed within the last %v\n%s", t.Stable, Clean(t.crashes[0].Sentence))
		}
		return false, fmt.Errorf("tree %s has not settled after %v: %s", t.tree.Name, time.Since(t.began).Round(time.Second), why)
	case up && !t.printedUp && t.Style.Person:
		t.printedUp = true
		fmt.Fprintf(t.W, "  %s is up; waiting until nothing has crashed for %v\n", Clean(t.tree.Name), t.Stable)
	}
	return false, nil
}

// permanentFailure returns an error if waiting longer cannot help. An update that is in progress handles
// failures itself.
func (t *settlingTree) permanentFailure() error {
	name, r := t.tree.Name, t.tree.Rollout
	switch {
	case isHalted(r) || r != nil && r.Status == "reverted" && !t.upSince.IsZero():
		return fmt.Errorf("the update of tree %s is %s: %s", name, r.Status, Clean(r.Why))
	case isRolling(r) && t.tree.Status != "failed":
		return nil
	case t.tree.Status == "failed" || t.hasChildWithStatus("failed"):
		return fmt.Errorf("tree %s is %s: %s", name, t.tree.Status, Unsettled(t.tree))
	case t.gaveUp != "":
		return fmt.Errorf("tree %s does not stay up: %s\n`selfware-node why PATH` shows more", name, Clean(t.gaveUp))
	}
	return nil
}

// formatLastLogLines returns the last log lines of the children that crashed. If none crashed, it uses
// the children that failed or are still starting. It returns "" for a failed update, whose reason
// already includes the lines.
func (t *settlingTree) formatLastLogLines() string {
	if r := t.tree.Rollout; r != nil && r.Why != "" {
		return ""
	}
	culprits := t.crashes
	for _, ch := range t.tree.Children {
		if len(t.crashes) == 0 && !ch.Supervisor && slices.Contains([]string{"failed", "starting", "backoff"}, ch.Status) {
			culprits = append(culprits, api.Event{Path: ch.Path})
		}
	}
	var b strings.Builder
	for _, c := range culprits[:min(len(culprits), maxQuotedChildren)] {
		for i, line := range t.LastLines(c.Path, c.Node) {
			if i == 0 {
				fmt.Fprintf(&b, "\nthe last lines of %s:", Clean(c.Path))
			}
			b.WriteString("\n  " + Clean(strings.ReplaceAll(line, "\t", "    ")))
		}
	}
	return b.String()
}

// printSettled prints the state of a tree that has settled.
func (t *settlingTree) printSettled() {
	status := t.Style.colorize(colorOf(t.tree.Status), t.tree.Status)
	fmt.Fprintf(t.W, "tree %s is %s (after %v)%s\n", Clean(t.tree.Name), status, time.Since(t.began).Round(10*time.Millisecond), describePausedChildren(t.tree))
}
