package show

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/tree"
)

const pollInterval = 150 * time.Millisecond

// Wait waits until trees have settled after a change.
type Wait struct {
	W     io.Writer // receives the progress, and the verdict of a deploy that has succeeded
	Style Style
	Index uint64 // index of the change's log entry
	// Stable is how long all children must be up without a crash. Without it, a child that crashes soon
	// after its start would count as running.
	Stable time.Duration
	// StableAfterCrash is the shortest time for which a worker must be up again after a crash. It matters only if it is
	// longer than Stable. An exit with code 0 does not count as a crash here.
	StableAfterCrash time.Duration
	// Migrations has the paths of the workers that must exit before the wait ends, if the change runs them.
	Migrations []string

	Tree func(ctx context.Context, name string) (apitype.TreeStatus, error)
	// Events returns the events since the last call, or the latest events on the first call.
	Events func(context.Context) ([]apitype.Event, error)
	// LastLines returns the end of a child's log on a node, or nothing if that cannot be read.
	LastLines func(path, node string) []string
	// LastLinesOfRun, if set, is like LastLines for the run with this epoch. After a rollback, the run that
	// failed is not the child's last run.
	LastLinesOfRun func(path, node string, epoch uint64) []string
	// Confirm, if set, is called when the trees have settled. If it returns an error, the wait fails.
	Confirm func() error
}

// Settle waits until all children of the trees are up, and those that are new or have crashed have
// stayed up for w.Stable, or longer (crash_loops.go). It fails as soon as a child gives up. If the deadline
// of ctx comes first, it is enough that all children are up, none has crashed within w.Stable, and none
// keeps crashing. Otherwise the error says what is missing.
func (w *Wait) Settle(ctx context.Context, names ...string) error {
	var trees []*settlingTree
	for _, name := range names {
		trees = append(trees, &settlingTree{
			Wait: w, began: time.Now(), tree: apitype.TreeStatus{Name: name}, lastNode: make(map[string]string),
			lastEpoch: make(map[string]tree.Epoch), noticed: make(map[string]bool), runs: make(map[string]*runHistory),
		})
	}
	spinner := progress.Begin(ctx, "the cluster")
	defer spinner.End()
	for {
		if err := w.pollAcrossOutage(ctx, trees); err != nil && ctx.Err() == nil {
			return err
		}
		late := ctx.Err() != nil
		if cause := context.Cause(ctx); late && !errors.Is(cause, context.DeadlineExceeded) {
			return cause
		}
		done := true
		for _, t := range trees {
			ok, err := t.checkSettled(late)
			if err != nil {
				return err
			}
			if done && !ok {
				done = false
				spinner.Refine(t.describeWhatIsMissing())
			}
		}
		if done {
			return w.confirmAndPrint(trees)
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
		}
	}
}

func (w *Wait) confirmAndPrint(trees []*settlingTree) error {
	if w.Confirm != nil {
		if err := w.Confirm(); err != nil {
			for _, t := range trees {
				err = fmt.Errorf("%w\n%s", err, t.formatResult("tree "+Clean(t.tree.Name)+" is "+string(t.tree.Status)))
			}
			return err
		}
	}
	for _, t := range trees {
		t.printSettled()
	}
	return nil
}

// pollAcrossOutage is like pollTreesAndEvents, but gives the cluster some time to answer again, as after an upgrade or an election.
func (w *Wait) pollAcrossOutage(ctx context.Context, trees []*settlingTree) error {
	const outageTime = 10 * time.Second
	err := w.pollTreesAndEvents(ctx, trees)
	for end := time.Now().Add(outageTime); IsOutage(err) && time.Now().Before(end) && wait.Sleep(ctx, pollInterval); {
		err = w.pollTreesAndEvents(ctx, trees)
	}
	return err
}

// IsOutage reports whether a read has failed because the cluster could not answer it.
func IsOutage(err error) bool {
	if p, isAnswer := errors.AsType[*apitype.Problem](err); isAnswer {
		return slices.Contains([]string{apitype.CodeNoLeader, apitype.CodeUncertain, apitype.CodeUnreachable, apitype.CodeBusy}, p.Code)
	}
	_, isLost := errors.AsType[net.Error](err)
	return isLost
}

// pollTreesAndEvents fetches the trees and then the events. In that order, the events explain every
// status in the trees. If the events show that a child has given up, its tree is fetched again, because
// the report needs to know what followed.
func (w *Wait) pollTreesAndEvents(ctx context.Context, trees []*settlingTree) error {
	for _, t := range trees {
		now, err := w.Tree(ctx, t.tree.Name)
		if err != nil {
			return err
		}
		t.updateStatus(now)
	}
	events, err := w.Events(ctx)
	for _, t := range trees {
		hadGivenUp := t.gaveUp.path != ""
		for _, e := range events {
			t.recordEvent(e)
		}
		if !hadGivenUp && t.gaveUp.path != "" {
			if now, err := w.Tree(ctx, t.tree.Name); err == nil {
				t.updateStatus(now)
			}
		}
	}
	return err
}

// pathColumnWidth returns the width that aligns the rows of a tree's children.
func pathColumnWidth(t apitype.TreeStatus) int {
	width := 20
	for _, ch := range t.Children {
		width = max(width, len(ch.Path))
	}
	return width
}

// printChildRow prints the path, status and node of a worker, and a note.
func printChildRow(w io.Writer, ch apitype.ChildStatus, pathWidth int, s Style) {
	if ch.Status == tree.PhaseRunning && ch.Unreachable {
		ch.Status, ch.Reason = apitype.PhaseUnknown, ShortStatus(ch)
	}
	line := fmt.Sprintf("  %-*s  %s", pathWidth, Clean(ch.Path), s.colorize(colorOf(ch.Status), fmt.Sprintf("%-8s", ch.Status)))
	if ch.Node != "" {
		line += "  on " + Clean(ch.Node)
	}
	if note := strings.TrimPrefix(describeChildState(ch), ch.Path+" "); note != "" {
		line += "  (" + Clean(note) + ")"
	}
	fmt.Fprintln(w, strings.TrimRight(line, " "))
}

// describePausedChildren mentions the children that keep their old specification because they are
// paused.
func describePausedChildren(t apitype.TreeStatus) string {
	paused, which := 0, ""
	for _, ch := range t.Children {
		if ch.Paused != nil && ch.Turn == tree.TurnWaits {
			paused, which = paused+1, Clean(ch.Path)
		}
	}
	switch paused {
	case 0:
		return ""
	case 1:
		return "; " + which + " is paused and will be updated when you resume it"
	}
	return fmt.Sprintf("; %d children are paused and will be updated when you resume them", paused)
}

// Unsettled lists the first few children that are not running as they should, and a command that shows
// more. Each line starts with a newline.
func Unsettled(t apitype.TreeStatus) string {
	text := listUnsettled(t)
	if text == "" {
		return "\nthe cluster has not answered"
	}
	path := t.Name
	if workers := unsettledWorkers(t); len(workers) > 0 {
		path = workers[0].Path
	}
	return text + "\n`" + cmdline.Format("why", path) + "` shows the details"
}

func unsettledWorkers(t apitype.TreeStatus) []apitype.ChildStatus {
	return slices.DeleteFunc(slices.Clone(t.Children), func(ch apitype.ChildStatus) bool {
		return ch.Supervisor || !isUnready(ch) && !isUnconfirmed(ch) &&
			slices.Contains([]tree.Phase{tree.PhaseRunning, tree.PhaseFinished, tree.PhaseScheduled}, ch.Status)
	})
}

func listUnsettled(t apitype.TreeStatus) string {
	var b strings.Builder
	workers := unsettledWorkers(t)
	for _, ch := range workers[:min(len(workers), maxListedChildren)] {
		b.WriteString("\n" + describeStatus(ch))
	}
	if more := len(workers) - maxListedChildren; more > 0 {
		fmt.Fprintf(&b, "\n… and %d more", more)
	}
	if t.Rollout != nil {
		b.WriteString("\n" + describeRollout(t.Rollout, Style{}))
	}
	return b.String()
}

// statusPhrases has the statuses that cannot follow "is".
var statusPhrases = map[tree.Phase]string{
	tree.PhaseFailed: "has failed", tree.PhaseBackoff: "is waiting to restart", tree.PhaseAway: "is waiting for its node",
}

// describeStatus says what state a child is in and why, such as "shop/web has failed: exit code 1".
func describeStatus(ch apitype.ChildStatus) string {
	if isUnconfirmed(ch) {
		return Clean(ch.Path + " was running when last seen, but " + ShortStatus(ch))
	}
	if isUnready(ch) {
		return Clean(ch.Path + " is not ready: " + ch.NotReady)
	}
	text := ch.Path + " " + cmp.Or(statusPhrases[ch.Status], "is "+string(ch.Status))
	if rest, startsWithPath := strings.CutPrefix(ch.Reason, ch.Path+" "); startsWithPath {
		text += ": it " + rest
	} else if ch.Reason != "" {
		text += ": " + ch.Reason
	}
	return Clean(text)
}
