package show

import (
	"fmt"
	"io"

	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/view"
)

// ShownProblems is how many problems Status prints above its tables.
const ShownProblems = 10

var severityMarks = map[view.Severity]cell{view.Act: {"✖", red}, view.Watch: {"▲", yellow}, view.Note: {"·", dim}}

// lastingNotes has the kinds of info that do not go away soon, so that their cause and their fix are printed.
var lastingNotes = map[view.Kind]bool{
	view.ReplacedDataKept: true, view.NoWireGuard: true, view.PeerUnreachable: true, view.AddressOutdated: true,
	view.VolumeInUse: true,
}

// Problems prints the summary sentence of an overview, and up to most of its problems. No line begins
// with the name of a child or a node, because scripts find the rows of the tables by those names.
func Problems(w io.Writer, o view.Overview, most int, s Style) {
	fmt.Fprintln(w, s.colorize(bold, Clean(o.Sentence)))
	shown := o.Problems[:min(most, len(o.Problems))]
	for _, p := range shown {
		shape, since := severityMarks[p.Severity], ""
		if !p.Since.IsZero() {
			since = "  (for " + view.Span(o.Now.Sub(p.Since)) + ")"
		}
		fmt.Fprintf(w, "%s %s%s\n", s.colorize(shape.color, shape.text), Clean(p.Headline), s.colorize(dim, since))
		if p.Severity != view.Note || lastingNotes[p.Kind] {
			printProblemDetails(w, p, s)
		}
	}
	switch more := o.Act + o.Watch + o.Notes - len(shown); {
	case len(shown) < len(o.Problems):
		fmt.Fprintf(w, "… and %d more: `selfware-node status --check` lists them\n", more)
	case more > 0:
		fmt.Fprintf(w, "… and %d more\n", more)
	}
}

func printProblemDetails(w io.Writer, p view.Problem, s Style) {
	line := func(label, text string) {
		fmt.Fprintf(w, "    %s %s\n", s.colorize(dim, fmt.Sprintf("%-7s", label)), text)
	}
	if isFailedUpdate(p) {
		var quoted []string
		p.Cause, quoted = splitQuotedOutput(p.Cause)
		if len(p.Output) == 0 {
			p.Output = quoted
		}
	}
	if p.Cause != "" {
		line("cause:", Clean(p.Cause))
	}
	for _, text := range p.Output {
		line("output:", Clean(text))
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
