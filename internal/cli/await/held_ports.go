package await

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/relay/heldport"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// quotedRun is the output of a worker that the report of a failure quotes.
type quotedRun struct {
	path  string
	lines []string
	// isSuperseded is set if the worker waits for its update, so that the lines say nothing about the current revision.
	isSuperseded bool
}

// remember stores the lines of a worker, and returns them.
func (q *quotedRun) remember(path string, lines []string) []string {
	q.path, q.lines = path, lines
	return lines
}

// explainHeldPort says if the run has failed because its node holds its port, or returns "". applied has the trees of a
// deploy, because the cluster may have rolled them back. Any other tree is read from the cluster.
func (q quotedRun) explainHeldPort(ctx context.Context, cl *client.Client, applied []tree.Spec) string {
	if q.isSuperseded || !slices.ContainsFunc(q.lines, heldport.IsAddressInUse) {
		return ""
	}
	name := tree.TreeName(q.path)
	if i := slices.IndexFunc(applied, func(t tree.Spec) bool { return t.Name == name }); i >= 0 {
		return show.Clean(heldport.Explain(&applied[i], q.path, q.lines))
	}
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	file, _ := treefile.FetchRunning(ctx, cl, name) // an empty tree has no ports
	return show.Clean(heldport.Explain(&file, q.path, q.lines))
}

// addHeldPortHint returns the report of a failure, with a line for the result of explainHeldPort.
func (q quotedRun) addHeldPortHint(ctx context.Context, cl *client.Client, applied []tree.Spec, report error) error {
	if advice := q.explainHeldPort(ctx, cl, applied); advice != "" {
		return fmt.Errorf("%w\nhint:   %s", report, advice)
	}
	return report
}

// PrintHeldPort says if a child, or the first failing worker below it, is down because its node holds its port.
func PrintHeldPort(ctx context.Context, w io.Writer, cl *client.Client, ch apitype.ChildStatus) {
	children := []apitype.ChildStatus{ch}
	if ch.Supervisor {
		t, _ := cl.Tree(ctx, tree.TreeName(ch.Path)) // the hint is optional
		children = selectAtOrBelow(t.Children, childpath.NewSet(ch.Path))
	}
	i := slices.IndexFunc(children, isDownAfterCrash)
	if i < 0 {
		return
	}
	run := fetchFailedRun(ctx, cl, children[i])
	if advice := run.explainHeldPort(ctx, cl, nil); advice != "" {
		fmt.Fprintf(w, "\n%s cannot listen on its port, because %s\n", show.Clean(run.path), advice)
	}
}

// PrintHeldPortOfRollback says if the update that the decisions quote was rolled back because of a held port. Only the
// cluster still has the revision that failed, so the advice comes from its list of problems.
func PrintHeldPortOfRollback(ctx context.Context, w io.Writer, cl *client.Client, y apitype.Why) {
	if !slices.ContainsFunc(y.Decisions, func(d tree.Decision) bool { return heldport.IsAddressInUse(d.Sentence) }) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, QuoteTimeout)
	defer cancel()
	all, _ := cl.Problems(ctx) // the hint is optional
	for _, p := range all.Problems {
		i := slices.IndexFunc(p.Remedies, func(r view.Remedy) bool { return r.Command == cmdline.Format("apply", "FILE") })
		if p.Kind == view.UpdateReverted && p.Path == tree.TreeName(y.Child.Path) && i >= 0 {
			fmt.Fprintf(w, "\nThe last update was rolled back. %s\n", show.Clean(p.Remedies[i].Text))
		}
	}
}

// fetchFailedRun returns the output of a worker's last run that has exited.
func fetchFailedRun(ctx context.Context, cl *client.Client, ch apitype.ChildStatus) quotedRun {
	lines := Change{}.fetchLastLogLines(ctx, cl, ch.Path, client.LogOptions{Node: ch.Node}, true)
	return quotedRun{path: ch.Path, lines: lines, isSuperseded: ch.Turn == tree.TurnWaits}
}
