package show

import (
	"cmp"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/releasedtext"
	"github.com/selfware/selfware/tree"
)

// Event prints one event on one line: time, verdict, path, node, sentence.
func Event(w io.Writer, e apitype.Event, s Style) {
	verdict := cmp.Or(e.Verdict, e.Kind)
	fmt.Fprintf(w, "%s%s  %s  %s  %s%s\n", s.colorize(dim, s.datePrefix(e.At, e.At.Local().Format("15:04:05.000  "))),
		s.colorize(colorOf(verdict), fmt.Sprintf("%-8s", verdict)), fmt.Sprintf("%-20s", Clean(cmp.Or(e.Path, "-"))),
		fmt.Sprintf("%-8s", Clean(cmp.Or(e.Node, "-"))), Clean(e.Sentence), s.dateSuffix(e.At))
}

// Why prints the decisions that led to a child's state. The newest comes first for a person, and last
// otherwise.
func Why(w io.Writer, y apitype.Why, s Style) {
	printChildState(w, y.Child, s)
	if y.StartOrder != "" {
		fmt.Fprintln(w, Clean(y.StartOrder))
	}
	if len(y.SuspectWorkers) > 0 {
		fmt.Fprintf(w, "these workers are on suspect nodes, and may not be running: %s\n", Clean(strings.Join(y.SuspectWorkers, ", ")))
	}
	if y.StandIn != "" {
		fmt.Fprintln(w, Clean(y.StandIn))
	}
	printChildRevision(w, y)
	printChildPorts(w, y)
	printChildMirrors(w, y.Mirrors)
	if y.Child.Job != nil {
		printJobRuns(w, y.Child.Job, s)
	} else if y.Budget.Max > 0 || y.Budget.Period > 0 {
		fmt.Fprintf(w, "restart limit: %d of %d restarts used in %s\n", y.Budget.Used, y.Budget.Max, textutil.Duration(y.Budget.Period))
		if y.Budget.Held > 0 {
			fmt.Fprintf(w, "reserved: %d, for unreachable nodes that may have restarted the child\n", y.Budget.Held)
		}
	}
	if s.Person {
		printObstacles(w, y, s)
		printDecisions(w, y, slices.Backward(y.Decisions), s)
		return
	}
	printDecisions(w, y, slices.All(y.Decisions), s)
	printObstacles(w, y, s)
}

func printDecisions(w io.Writer, y apitype.Why, inOrder iter.Seq2[int, tree.Decision], s Style) {
	for i, d := range inOrder {
		fmt.Fprintln(w)
		var at time.Time
		if i < len(y.DecidedAt) {
			at = y.DecidedAt[i]
		}
		printDecision(w, i+1, d, at, s)
		if d.Times() > 1 && i < len(y.FirstAt) {
			fmt.Fprintf(w, "     %s since %s\n", s.colorize(bold, fmt.Sprint("×", d.Times())), y.FirstAt[i].Local().Format(dateTimeLayout))
		}
	}
}

// printObstacles prints what a child waits for.
func printObstacles(w io.Writer, y apitype.Why, s Style) {
	if len(y.WaitsFor) > 0 {
		fmt.Fprintln(w, "\nnothing in its tree starts until these dependencies are up:")
		printWaitsFor(w, "  ", y.WaitsFor)
	}
	if len(y.HeldUpBy) > 0 {
		fmt.Fprintf(w, "\nit restarts once the trees that depend on it have stopped, which can take as long as their grace period: %s\n", Clean(strings.Join(y.HeldUpBy, ", ")))
	}
	if y.Waiting != nil {
		fmt.Fprintf(w, "\nit cannot start yet: %s\n", Clean(y.Waiting.Why))
		t := table{style: s, head: []string{"NODE", "WHY NOT ON THIS NODE"}}
		for _, r := range y.Waiting.Refusals {
			t.addRow(textCell(r.Node), textCell(r.Reason))
		}
		if len(t.rows) > 0 {
			t.print(w, "  ")
		}
	}
}

// printChildState prints the state of a child and what it reports.
func printChildState(w io.Writer, ch apitype.ChildStatus, s Style) {
	status, since := ch.ShownStatus()
	fmt.Fprintf(w, "%s: %s", s.colorize(bold, Clean(ch.Path)), s.colorize(colorOf(status), status))
	if at := formatNodeAndPID(ch); at != "" {
		fmt.Fprintf(w, " %s", Clean(at))
	}
	if ch.Epoch > 0 {
		fmt.Fprintf(w, ", epoch %d", ch.Epoch)
	}
	if a := s.formatAge(since); a != "-" {
		fmt.Fprintf(w, ", for %s", a)
	}
	if wakes := DescribeWakes(ch); wakes != "" {
		fmt.Fprint(w, ", "+wakes)
	}
	fmt.Fprintln(w)
	if ch.Status == apitype.PhaseUnknown || ch.Unreachable || s.Person && releasedtext.HasSupervisorGivenUp(ch) {
		fmt.Fprintln(w, Clean(ch.Reason))
	}
	if says := reportWithReadiness(ch); says != nil {
		if says.Status != "" {
			fmt.Fprintf(w, "it says: %s\n", Clean(says.Status))
		}
		if says.Waiting != "" {
			fmt.Fprintf(w, "its start waits: %s\n", Clean(says.Waiting))
		}
		if says.Hooks != "" {
			fmt.Fprintln(w, Clean(says.Hooks))
		}
		if says.NotReady != "" {
			fmt.Fprintf(w, "it is not ready: %s\n", Clean(says.NotReady))
		}
		if says.NotEnforced != "" {
			fmt.Fprintf(w, "limits not enforced: %s\n", Clean(says.NotEnforced))
		}
		if says.Health != "" {
			fmt.Fprintf(w, "liveness check: %s\n", Clean(describeHealth(says)))
		}
	}
}

// printChildRevision prints the revision that a worker runs, with its image, command and folder if they are known.
func printChildRevision(w io.Writer, y apitype.Why) {
	if y.Child.Extra && !y.Child.StandIn {
		fmt.Fprintln(w, "it is an extra instance, which only runs while the other instances are replaced")
	}
	if y.Child.Revision > 0 {
		fmt.Fprintf(w, "revision: %d\n", y.Child.Revision)
	}
	if y.Child.Image != "" {
		fmt.Fprintf(w, "image: %s\n", Clean(y.Child.Image))
	}
	if len(y.Command) > 0 {
		fmt.Fprintf(w, "command: %s\n", Clean(cmdline.Join(y.Command)))
	}
	if y.Dir != "" {
		fmt.Fprintf(w, "folder: %s\n", Clean(y.Dir))
	}
}

// formatCause returns the end of a decision's first line. It is empty if the cause adds nothing to the
// decision's sentence.
func formatCause(d tree.Decision) string {
	c := d.Cause
	if c.Kind == tree.CauseConfirmed || c.Kind == tree.CausePlacement && strings.Contains(d.Sentence, c.Detail) {
		return ""
	}
	text := "  cause " + string(c.Kind)
	if c.Path != "" && c.Path != d.Path {
		text += " of " + c.Path
	}
	switch {
	case c.Detail == "":
		return text
	case isStoredDetailAUser(c):
		return text + " (by " + c.Detail + ")"
	}
	return text + " (" + c.Detail + ")"
}

// isStoredDetailAUser reports whether the detail of a cause is only the name of a user. An update that names a path has failed
// there, and an operator's detail may include a reason.
func isStoredDetailAUser(c tree.Cause) bool {
	return c.Kind == tree.CauseUpdate && c.Path == "" || c.Kind == tree.CauseOperator && !strings.Contains(c.Detail, " ")
}

func printDecision(w io.Writer, n int, d tree.Decision, at time.Time, s Style) {
	fmt.Fprintf(w, "%3d. %sindex %d  %s", n, s.colorize(dim, s.datePrefix(at, "")), d.Index, s.colorize(colorOf(string(d.Verdict)), string(d.Verdict)))
	if d.Node != "" {
		fmt.Fprintf(w, "  on %s", Clean(d.Node))
	}
	fmt.Fprintln(w, Clean(formatCause(d))+s.dateSuffix(at))
	if d.Before != d.After {
		fmt.Fprintf(w, "     restarts %s → %s", formatRestartLimit(d.Before), formatRestartLimit(d.After))
		if d.Delay > 0 {
			fmt.Fprintf(w, ", after a backoff of %s", textutil.Duration(d.Delay))
		}
		fmt.Fprintln(w)
	}
	fmt.Fprintf(w, "     %s\n", Clean(d.Sentence))
}
