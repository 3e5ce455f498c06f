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

const pollEvery = 150 * time.Millisecond

// Wait waits until trees have settled after a change.
type Wait struct {
	W     io.Writer // gets each change of a child's status
	Style Style
	Index uint64 // of the log entry of the change
	// Stable is how long all must be up without a crash. A child that crashes sooner would otherwise
	// count as running.
	Stable time.Duration

	Tree func(ctx context.Context, name string) (api.TreeStatus, error)
	// Events returns those since the last call; the first time, the latest ones.
	Events func(context.Context) ([]api.Event, error)
	// LastLines returns the end of what a child wrote on a node; nothing if that cannot be read.
	LastLines func(path, node string) []string
}

// Settle waits until all of the trees is up, and what is new or has crashed has stayed up for
// w.Stable. It fails as soon as a child gives up. If the deadline of ctx comes first, it is enough
// that all is up and nothing has crashed in that time; otherwise the error says what is missing.
func (w *Wait) Settle(ctx context.Context, names ...string) error {
	var trees []*settling
	for _, name := range names {
		trees = append(trees, &settling{Wait: w, began: time.Now(), tree: api.TreeStatus{Name: name}, seen: make(map[string]string)})
	}
	wait := progress.Begin(ctx, "the cluster")
	defer wait.End()
	for {
		if err := w.look(ctx, trees); err != nil && ctx.Err() == nil {
			return err
		}
		late := ctx.Err() != nil
		if cause := context.Cause(ctx); late && !errors.Is(cause, context.DeadlineExceeded) {
			return cause
		}
		done := true
		for _, t := range trees {
			ok, err := t.judge(late)
			if err != nil {
				return fmt.Errorf("%w%s", err, t.lastWords())
			}
			if done && !ok {
				done = false
				wait.For(t.awaited())
			}
		}
		if done {
			for _, t := range trees {
				t.report()
			}
			return nil
		}
		select {
		case <-time.After(pollEvery):
		case <-ctx.Done():
		}
	}
}

// look asks for the events after the trees, so that it has the reasons for all that these show.
func (w *Wait) look(ctx context.Context, trees []*settling) error {
	for _, t := range trees {
		now, err := w.Tree(ctx, t.tree.Name)
		if err != nil {
			return err
		}
		t.update(now)
	}
	events, err := w.Events(ctx)
	for _, e := range events {
		for _, t := range trees {
			t.note(e)
		}
	}
	return err
}

func changes(w io.Writer, t api.TreeStatus, seen map[string]string, s Style) {
	if r := t.Rollout; r != nil {
		if now := fmt.Sprint(r.Status, r.Done, r.Total); seen[""] != now {
			seen[""] = now
			fmt.Fprintln(w, "  "+rolloutLine(r, s))
		}
	}
	for _, ch := range t.Children {
		if ch.Supervisor || seen[ch.Path] == ch.Status+ch.Node {
			continue
		}
		seen[ch.Path] = ch.Status + ch.Node
		line := fmt.Sprintf("  %-20s  %s", Clean(ch.Path), s.paint(colorOf(ch.Status), fmt.Sprintf("%-8s", ch.Status)))
		if ch.Node != "" {
			line += "  on " + Clean(ch.Node)
		}
		if n := note(ch); n != "" {
			line += "  (" + Clean(n) + ")"
		}
		fmt.Fprintln(w, strings.TrimRight(line, " "))
	}
}

// unchanged mentions children that keep their old specification because they are paused.
func unchanged(t api.TreeStatus) string {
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
		b.WriteString("\n" + rolloutLine(t.Rollout, Style{}))
	}
	if b.Len() == 0 {
		return "the cluster has not answered"
	}
	return b.String() + "\n`selfware-node why PATH` shows more"
}
