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

// maxQuoted is of how many children the last lines are shown.
const maxQuoted = 3

// settling is what a Wait knows of one tree. Its times are those of this process.
type settling struct {
	*Wait
	began   time.Time
	tree    api.TreeStatus
	workers map[string]api.ChildStatus // without scheduled jobs, whose runs come and go
	seen    map[string]string          // for changes
	told    bool                       // that all is up

	upSince time.Time   // zero while something is not up
	waited  bool        // something was not up at some look
	crashed time.Time   // when the last crash became known
	crashes []api.Event // the last one of each of some children, the newest first
	gaveUp  string      // the sentence of the decision
}

// update takes in the present status.
func (t *settling) update(now api.TreeStatus) {
	changes(t.W, now, t.seen, t.Style)
	workers := make(map[string]api.ChildStatus)
	up, renewed := now.Status != "" && !rolling(now.Rollout), false
	for _, ch := range now.Children {
		if ch.Supervisor || ch.Job != nil {
			continue
		}
		workers[ch.Path] = ch
		up = up && atRest(ch)
		renewed = renewed || ch.Status == "running" && ch.Epoch != t.workers[ch.Path].Epoch
	}
	switch t.tree, t.workers = now, workers; {
	case !up:
		t.upSince, t.waited = time.Time{}, true
	case renewed || t.upSince.IsZero():
		t.upSince = time.Now()
	}
}

func atRest(ch api.ChildStatus) bool {
	return slices.Contains([]string{"running", "finished", "stopped", "failed", "away", "paused"}, ch.Status)
}

// awaited says what is missing in a tree that has not settled.
func (t *settling) awaited() string {
	var left []string
	for _, ch := range t.tree.Children {
		if _, worker := t.workers[ch.Path]; worker && !atRest(ch) {
			left = append(left, fmt.Sprintf("%s (%s)", ch.Path, ch.Status))
		}
	}
	switch r := t.tree.Rollout; {
	case rolling(r):
		return fmt.Sprintf("the update of %s: %d of %d left", t.tree.Name, r.Total-r.Done, r.Total)
	case len(left) > 0:
		return progress.Left(left, len(t.workers), "children")
	}
	rest := t.Stable - min(time.Since(t.upSince), time.Since(t.crashed))
	return fmt.Sprintf("%s to stay up for %v more", t.tree.Name, max(rest.Round(time.Second), time.Second))
}

// note takes in an event. A crash from just before the change counts too, unless the change has
// replaced that child: to apply its file again does not mend a crash loop.
func (t *settling) note(e api.Event) {
	d, before := e.Decision, e.Index < t.Index
	ch, worker := t.workers[e.Path]
	if !worker || d == nil || !isCrash(d) || before && (t.isNew(ch) || time.Since(e.At) > t.Stable+d.Delay) {
		return
	}
	t.crashed = time.Now()
	others := slices.DeleteFunc(t.crashes, func(c api.Event) bool { return c.Path == e.Path })
	t.crashes = append([]api.Event{e}, others[:min(len(others), maxQuoted-1)]...)
	retriesLater := d.Before.Period > 0 && d.Before.Spent() && d.Delay > 0
	if !before && t.gaveUp == "" && (d.Verdict == tree.VerdictEscalate || d.Verdict == tree.VerdictFail || retriesLater) {
		t.gaveUp = e.Sentence
	}
}

// isCrash is true of the decisions about a worker that has ended although it should run.
func isCrash(d *tree.Decision) bool {
	switch d.Verdict {
	case tree.VerdictEscalate, tree.VerdictFail:
		return true
	case tree.VerdictRestart, tree.VerdictMove:
		return d.After.Used > d.Before.Used || slices.Contains([]tree.CauseKind{tree.CauseCrash, tree.CauseExit, tree.CauseOOM}, d.Cause.Kind)
	}
	return false
}

func (t *settling) isNew(ch api.ChildStatus) bool { return tree.Epoch(ch.Epoch).Index() >= t.Index }

// has is true if a child that is no scheduled job has this status.
func (t *settling) has(status string) bool {
	return slices.ContainsFunc(t.tree.Children, func(ch api.ChildStatus) bool { return ch.Job == nil && ch.Status == status })
}

// proven is true if all has been up for long enough, or nothing runs that could be in doubt.
func (t *settling) proven() bool {
	for _, ch := range t.workers {
		if ch.Status == "running" && (t.isNew(ch) || t.waited || len(t.crashes) > 0) {
			return min(time.Since(t.upSince), time.Since(t.crashed)) >= t.Stable
		}
	}
	return true
}

// judge returns whether the tree has settled, or why it will not. late says that the time is over.
func (t *settling) judge(late bool) (bool, error) {
	if err := t.failure(); err != nil {
		return false, err
	}
	up := !t.upSince.IsZero()
	switch {
	case up && t.tree.Status == "degraded" && (t.has("paused") || t.has("away")):
		return false, fmt.Errorf("tree %s is %s: %s", t.tree.Name, t.tree.Status, Unsettled(t.tree))
	case up && (t.proven() || late && time.Since(t.crashed) >= t.Stable):
		return true, nil
	case late:
		why := Unsettled(t.tree)
		if up {
			why = fmt.Sprintf("something has crashed within the last %v\n%s", t.Stable, Clean(t.crashes[0].Sentence))
		}
		return false, fmt.Errorf("tree %s has not settled after %v: %s", t.tree.Name, time.Since(t.began).Round(time.Second), why)
	case up && !t.told && t.Style.Person:
		t.told = true
		fmt.Fprintf(t.W, "  %s is up; waiting until nothing has crashed for %v\n", Clean(t.tree.Name), t.Stable)
	}
	return false, nil
}

// failure returns what no waiting mends. An update that is under way deals with failures itself.
func (t *settling) failure() error {
	name, r := t.tree.Name, t.tree.Rollout
	switch {
	case stuck(r) || r != nil && r.Status == "reverted" && !t.upSince.IsZero():
		return fmt.Errorf("the update of tree %s is %s: %s", name, r.Status, Clean(r.Why))
	case rolling(r) && t.tree.Status != "failed":
		return nil
	case t.tree.Status == "failed" || t.has("failed"):
		return fmt.Errorf("tree %s is %s: %s", name, t.tree.Status, Unsettled(t.tree))
	case t.gaveUp != "":
		return fmt.Errorf("tree %s does not stay up: %s\n`selfware-node why PATH` shows more", name, Clean(t.gaveUp))
	}
	return nil
}

// lastWords returns what the children that have crashed wrote last; if none has, those that have
// failed or are awaited. The reason of a failed update has that already.
func (t *settling) lastWords() string {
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
	for _, c := range culprits[:min(len(culprits), maxQuoted)] {
		for i, line := range t.LastLines(c.Path, c.Node) {
			if i == 0 {
				fmt.Fprintf(&b, "\nthe last lines of %s:", Clean(c.Path))
			}
			b.WriteString("\n  " + Clean(strings.ReplaceAll(line, "\t", "    ")))
		}
	}
	return b.String()
}

// report prints the state of a tree that has settled.
func (t *settling) report() {
	status := t.Style.paint(colorOf(t.tree.Status), t.tree.Status)
	fmt.Fprintf(t.W, "tree %s is %s (after %v)%s\n", Clean(t.tree.Name), status, time.Since(t.began).Round(10*time.Millisecond), unchanged(t.tree))
}
