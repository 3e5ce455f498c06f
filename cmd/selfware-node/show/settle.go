package show

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
)

const pollInterval = 150 * time.Millisecond

// Wait waits until trees have settled after a change.
type Wait struct {
	W     io.Writer // receives each change of a child's status
	Style Style
	Index uint64 // index of the change's log entry
	// Stable is how long all children must be up without a crash. Without it, a child that crashes soon
	// after its start would count as running.
	Stable time.Duration

	Tree func(ctx context.Context, name string) (api.TreeStatus, error)
	// Events returns the events since the last call, or the latest events on the first call.
	Events func(context.Context) ([]api.Event, error)
	// LastLines returns the end of a child's log on a node, or nothing if that cannot be read.
	LastLines func(path, node string) []string
}

// Settle waits until all children of the trees are up, and those that are new or have crashed have
// stayed up for w.Stable. It fails as soon as a child gives up. If the deadline of ctx comes first, it
// is enough that all children are up and none has crashed within w.Stable. Otherwise the error says what
// is missing.
func (w *Wait) Settle(ctx context.Context, names ...string) error {
	var trees []*settlingTree
	for _, name := range names {
		trees = append(trees, &settlingTree{Wait: w, began: time.Now(), tree: api.TreeStatus{Name: name}, seen: make(map[string]string)})
	}
	wait := progress.Begin(ctx, "the cluster")
	defer wait.End()
	for {
		if err := w.pollTreesAndEvents(ctx, trees); err != nil && ctx.Err() == nil {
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
				return fmt.Errorf("%w%s", err, t.formatLastLogLines())
			}
			if done && !ok {
				done = false
				wait.For(t.describeWhatIsMissing())
			}
		}
		if done {
			for _, t := range trees {
				t.printSettled()
			}
			return nil
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
		}
	}
}

// pollTreesAndEvents fetches the trees and then the events. In that order, the events explain every
// status in the trees.
func (w *Wait) pollTreesAndEvents(ctx context.Context, trees []*settlingTree) error {
	for _, t := range trees {
		now, err := w.Tree(ctx, t.tree.Name)
		if err != nil {
			return err
		}
		t.updateStatus(now)
	}
	events, err := w.Events(ctx)
	for _, e := range events {
		for _, t := range trees {
			t.recordIfCrash(e)
		}
	}
	return err
}

func printStatusChanges(w io.Writer, t api.TreeStatus, seen map[string]string, s Style) {
	if r := t.Rollout; r != nil {
		if now := fmt.Sprint(r.Status, r.Done, r.Total); seen[""] != now {
			seen[""] = now
			fmt.Fprintln(w, "  "+describeRollout(r, s))
		}
	}
	for _, ch := range t.Children {
		if ch.Supervisor || seen[ch.Path] == ch.Status+ch.Node {
			continue
		}
		seen[ch.Path] = ch.Status + ch.Node
		line := fmt.Sprintf("  %-20s  %s", Clean(ch.Path), s.colorize(colorOf(ch.Status), fmt.Sprintf("%-8s", ch.Status)))
		if ch.Node != "" {
			line += "  on " + Clean(ch.Node)
		}
		if n := describeChildState(ch); n != "" {
			line += "  (" + Clean(n) + ")"
		}
		fmt.Fprintln(w, strings.TrimRight(line, " "))
	}
}

// describePausedChildren mentions the children that keep their old specification because they are
// paused.
func describePausedChildren(t api.TreeStatus) string {
	former, which := 0, ""
	for _, ch := range t.Children {
		if ch.Paused != nil && ch.Turn == "waits" {
			former, which = former+1, Clean(ch.Path)
		}
	}
	switch former {
	case 0:
		return ""
	case 1:
		return "; " + which + " is paused and keeps its former spec until the resume"
	}
	return fmt.Sprintf("; %d children are paused and keep their former spec until the resume", former)
}

// Unsettled returns the children that are not running as they should, one per line, with the
// reasons.
func Unsettled(t api.TreeStatus) string {
	var b strings.Builder
	for _, ch := range t.Children {
		if ch.Supervisor && ch.Status != "failed" {
			continue
		}
		switch ch.Status {
		case "running", "finished", "scheduled":
			continue
		}
		fmt.Fprintf(&b, "\n%s is %s", Clean(ch.Path), ch.Status)
		if ch.Reason != "" {
			b.WriteString(": " + Clean(ch.Reason))
		}
	}
	if t.Rollout != nil {
		b.WriteString("\n" + describeRollout(t.Rollout, Style{}))
	}
	if b.Len() == 0 {
		return "the cluster has not answered"
	}
	return b.String() + "\n`selfware-node why PATH` shows more"
}
