package show

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/simulate"
	"github.com/selfware/selfware/tree"
)

// Simulation prints the result of a simulation: the plan, what happened, and how long children
// did not run.
func Simulation(w io.Writer, r simulate.Report, s Style) {
	printAssumptions(w, r)
	fmt.Fprintf(w, "\n%s\n", s.colorize(bold, "faults"))
	for i, f := range r.Faults {
		fmt.Fprintf(w, "  %3d  %s\n", i+1, Clean(f.String()))
	}
	if len(r.Faults) == 0 {
		fmt.Fprintln(w, "  none")
	}
	fmt.Fprintf(w, "\n%s\n", s.colorize(bold, "what happens"))
	printTimeline(w, r, s)
	fmt.Fprintf(w, "\n%s\n", s.colorize(bold, "downtime of each child (a gap is a period in which the child was not running)"))
	printDowntimeByChild(w, r, s)
	if len(r.Faults) > 0 {
		fmt.Fprintf(w, "\n%s\n", s.colorize(bold, "downtime caused by each fault"))
		printDowntimeByFault(w, r, s)
	}
	if len(r.Ports) > 0 {
		fmt.Fprintf(w, "\n%s\n", s.colorize(bold, "clients of each port (new connections, on the worst affected node)"))
		printSimulatedClients(w, r.Ports, s)
	}
}

func printAssumptions(w io.Writer, r simulate.Report) {
	a, what := r.Assumed, "tree"
	if len(r.Trees) > 1 {
		what = "trees"
	}
	fmt.Fprintf(w, "%s %s on %s for %s, in simulated time\n", what, Clean(strings.Join(r.Trees, ", ")), textutil.Count(r.Nodes, "node", "nodes"), textutil.Duration(r.For))
	fmt.Fprintf(w, "profile %s, %s delays: a log entry takes %v, an election %v\nan unreachable node counts as lost after %v, once gossip has confirmed the failure ",
		a.Profile, a.Delays, a.Entry, a.Election, a.Silence)
	fmt.Fprintf(w, "(which takes %v)\nexclusive children stop %v after their node last renewed its lease, and start elsewhere %v after that renewal\n",
		a.Detect, a.Soft, a.Lease)
	if a.Suspect > 0 {
		fmt.Fprintf(w, "an unreachable node is suspect after %v, and its children may get stand-ins\n", a.Suspect)
	}
}

// hiddenVerdicts are the decisions that the timeline leaves out, because they follow from others.
var hiddenVerdicts = map[tree.Verdict]bool{
	tree.VerdictUp: true, tree.VerdictStopped: true, tree.VerdictStart: true, tree.VerdictStop: true,
}

func printTimeline(w io.Writer, r simulate.Report, s Style) {
	t := table{style: s, head: []string{"AT", "WHAT", "WHO", "NODE", "WHY"}}
	for _, e := range r.Events {
		if hiddenVerdicts[e.Verdict] {
			continue
		}
		what, who := string(e.Kind), e.Path
		if e.Verdict != "" {
			what = string(e.Verdict)
		}
		if e.Fault > 0 {
			who = fmt.Sprintf("fault %d", e.Fault)
		}
		t.addRow(textCell(formatElapsed(e.At)), cell{what, colorOf(what)}, cellOrDash(who), cellOrDash(e.Node), textCell(e.Text))
	}
	t.print(w, "  ")
	if r.Untold > 0 {
		fmt.Fprintf(w, "  … and %d more\n", r.Untold)
	}
}

func printDowntimeByChild(w io.Writer, r simulate.Report, s Style) {
	t := table{style: s, head: []string{"CHILD", "GAPS", "TOTAL", "MEDIAN", "P90", "MAX", "RESTARTS", "MOVES", "AT THE END", "NOTE"}}
	for _, one := range r.Children {
		end := string(one.Phase)
		if one.Node != "" {
			end += " on " + one.Node
		}
		t.addRow(append(append([]cell{textCell(one.Path)}, downtimeCells(one)...),
			numberCell(one.Restarts), numberCell(one.Moves), cell{end, colorOf(string(one.Phase))}, textCell(formatSummaryNotes(one)))...)
	}
	t.print(w, "  ")
}

func formatSummaryNotes(one simulate.Summary) string {
	var notes []string
	if one.Job != nil {
		notes = append(notes, describeSimulatedRuns(one.Job))
	}
	if one.Open > 0 {
		notes = append(notes, "not running at the end")
	}
	if one.Twice > 0 {
		notes = append(notes, fmt.Sprintf("two processes ran at once for %s", formatElapsed(one.Twice)))
	}
	if one.StandIn > 0 {
		notes = append(notes, "a stand-in ran for "+formatElapsed(one.StandIn))
	}
	if one.Why != "" {
		notes = append(notes, one.Why)
	}
	return strings.Join(notes, "; ")
}

func printDowntimeByFault(w io.Writer, r simulate.Report, s Style) {
	t := table{style: s, head: []string{"FAULT", "GAPS", "TOTAL", "MEDIAN", "P90", "MAX", "CHILDREN", "PLAN"}}
	for _, one := range r.ByFault {
		number, plan := "-", "no fault"
		if one.Fault > 0 {
			number, plan = fmt.Sprint(one.Fault), r.Faults[one.Fault-1].String()
		}
		t.addRow(append(append([]cell{textCell(number)}, downtimeCells(one)...), numberCell(one.Children), textCell(plan))...)
	}
	t.print(w, "  ")
}

func downtimeCells(one simulate.Summary) []cell {
	cells := []cell{numberCell(one.Count)}
	for _, d := range []time.Duration{one.Total, one.Median, one.P90, one.Max} {
		if one.Count == 0 {
			cells = append(cells, textCell("-"))
		} else {
			cells = append(cells, textCell(formatElapsed(d)))
		}
	}
	return cells
}

func printSimulatedClients(w io.Writer, ports []simulate.PortSummary, s Style) {
	t := table{style: s, head: []string{"PORT", "HOLD", "WAITS", "LONGEST", "RESET FOR", "REFUSED FOR", "NOTE"}}
	for _, p := range ports {
		row := func(x simulate.Waits, note string) {
			t.addRow(textCell(p.Port), textCell(p.Hold.String()), numberCell(x.Count), textCell(formatElapsed(x.Longest)), textCell(formatElapsed(x.Reset)), textCell(formatElapsed(x.Refused)), textCell(note))
		}
		if !p.Served {
			t.addRow(textCell(p.Port), textCell(p.Hold.String()), textCell("-"), textCell("-"), textCell("-"), textCell("-"), textCell("no client was ever served"))
			continue
		}
		row(p.Clients, "")
		if p.CutOff != (simulate.Waits{}) {
			row(p.CutOff, "on a node that is cut off")
		}
	}
	t.print(w, "  ")
}
