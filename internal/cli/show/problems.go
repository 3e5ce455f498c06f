package show

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/colors"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/view"
)

// ShownProblems is how many problems Status prints above its tables.
const ShownProblems = 10

var severityMarks = map[view.Severity]cell{view.Act: {"✖", red}, view.Watch: {"▲", yellow}, view.Note: {"·", dim}}

// lastingNotes has the kinds of info that do not go away soon, so that their cause and their fix are printed.
var lastingNotes = map[view.Kind]bool{
	view.ReplacedDataKept: true, view.NoWireGuard: true, view.PeerUnreachable: true, view.AddressOutdated: true,
	view.VolumeInUse: true, view.LivenessFailing: true, view.ReplicasShareNode: true, view.StrandedDataKept: true,
}

// Problems prints the summary sentence of an overview, its first most problems, and the lost nodes that explain them.
// No line begins with the name of a child or a node, because scripts find the rows of the tables by those names.
func Problems(w io.Writer, o view.Overview, most int, s Style) {
	fmt.Fprintln(w, s.colorize(bold, Clean(o.Sentence)))
	shown := 0
	for _, group := range groupWorstProblems(o, most) {
		printProblem(w, group.Problem, o.Now, "", s)
		if len(group.Consequences) > 0 {
			fmt.Fprintf(w, "    probably because of %s:\n", Clean(group.Node))
		}
		for _, p := range group.Consequences {
			printProblem(w, p, o.Now, "    ", s)
		}
		shown += 1 + len(group.Consequences)
	}
	switch more := o.Act + o.Watch + o.Notes - shown; {
	case shown < len(o.Problems):
		fmt.Fprintf(w, "… and %d more: `selfware-node status --check` lists them\n", more)
	case more > 0:
		fmt.Fprintf(w, "… and %d more\n", more)
	}
}

// groupWorstProblems groups the first most problems, and adds the lost nodes that explain them. So a mild consequence never
// takes the place of a critical problem.
func groupWorstProblems(o view.Overview, most int) (groups []problems.Group) {
	isLeftOut := func(p view.Problem) bool {
		return slices.IndexFunc(o.Problems, func(q view.Problem) bool { return q.ID == p.ID && q.Headline == p.Headline }) >= most
	}
	for _, group := range problems.GroupByLostNode(o) {
		group.Consequences = slices.DeleteFunc(group.Consequences, isLeftOut)
		if len(group.Consequences) > 0 || !isLeftOut(group.Problem) {
			groups = append(groups, group)
		}
	}
	return groups
}

func printProblem(w io.Writer, p view.Problem, now time.Time, indent string, s Style) {
	shape, since := severityMarks[p.Severity], ""
	if !p.Since.IsZero() {
		since = "  (for " + view.Span(now.Sub(p.Since)) + ")"
	}
	fmt.Fprintf(w, "%s%s %s%s\n", indent, s.colorize(shape.color, shape.text), Clean(p.Headline), s.colorize(dim, since))
	if p.Severity != view.Note || lastingNotes[p.Kind] {
		printProblemDetails(w, p, indent, s)
	}
}

func printProblemDetails(w io.Writer, p view.Problem, indent string, s Style) {
	line := func(label, text string) {
		fmt.Fprintf(w, "%s    %s %s\n", indent, s.colorize(dim, fmt.Sprintf("%-7s", label)), text)
	}
	if isFailedUpdate(p) {
		var quoted []string
		p.Cause, quoted = splitQuotedOutput(p.Cause)
		if len(p.Output) == 0 {
			p.Output = quoted
		}
	}
	if p.Cause != "" {
		line("cause:", Clean(colors.RemoveFromReason(p.Cause)))
	}
	for _, text := range p.Output {
		line("output:", Clean(colors.Remove(text)))
	}
	width := 0
	for _, r := range p.Remedies {
		width = max(width, len(r.Command))
	}
	for _, r := range p.Remedies {
		line("do:", fmt.Sprintf("%-*s  %s", width, Clean(r.Command), s.colorize(dim, "# "+Clean(r.Text))))
	}
}

// Preview prints what an action would do.
func Preview(w io.Writer, p view.Preview, s Style) {
	fmt.Fprintf(w, "dry run, nothing was changed: %s\n", s.colorize(bold, Clean(p.Sentence)))
	for _, r := range p.Risks {
		fmt.Fprintf(w, "warning: %s\n", Clean(r.String()))
	}
	if len(p.Steps) == 0 {
		for _, d := range p.Decisions {
			fmt.Fprintf(w, "  %s\n", Clean(d))
		}
		return
	}
	t := table{style: s, head: []string{"ORDER", "STEP", "CHILD", "NODE", "WHY"}}
	for _, step := range p.Steps {
		t.addRow(numberCell(step.Round), statusCell(step.Does), textCell(step.Path), cellOrDash(step.Node), textCell(step.Why))
	}
	t.print(w, "  ")
	if more := p.Stops + p.Starts + p.Waits + p.Stays + p.Copies + p.Keeps - len(p.Steps); more > 0 {
		fmt.Fprintf(w, "  … and %s\n", textutil.Count(more, "more step", "more steps"))
	}
}
