//go:build linux && !clientonly

package show

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/replay"
)

// Replay prints the decisions in a log, and those that other policies would have led to.
func Replay(w io.Writer, r replay.Report, s Style) {
	from := "from its beginning"
	if r.Snapshot > 0 {
		from = fmt.Sprintf("after its snapshot of index %d", r.Snapshot)
	}
	fmt.Fprintf(w, "the log %s, up to index %d: %s\n", from, r.Last, textutil.Count(r.Entries, "entry", "entries"))
	if r.Tree != "" {
		fmt.Fprintf(w, "%s actual decision, %s decision with the other policies for tree %s, %s can no longer be compared\n",
			s.colorize(red, "-"), s.colorize(green, "+"), Clean(r.Tree), s.colorize(dim, "?"))
	}
	fmt.Fprintln(w)
	t := table{style: s, head: []string{"", "INDEX", "AT", "WHAT", "WHO", "NODE", "WHY"}}
	if r.Tree == "" {
		t.head = t.head[1:]
	}
	for _, l := range r.Lines {
		row := replayCells(l)
		if r.Tree == "" {
			row = row[1:]
		}
		t.addRow(row...)
	}
	if len(r.Lines) == 0 {
		fmt.Fprintln(w, "no decisions were found")
	} else {
		t.print(w, "")
	}
	if r.Tree != "" {
		printDivergences(w, r)
		printUncomparedSettings(w, r)
	}
}

func replayCells(l replay.Line) []cell {
	what := cmp.Or(string(l.Verdict), "record")
	mark := cell{string(l.Mark), map[replay.Mark]string{replay.Was: red, replay.Would: green, replay.Beyond: dim}[l.Mark]}
	return []cell{
		mark, numberCell(l.Index), textCell(l.Time.Round(time.Millisecond).String()), cell{what, colorOf(what)}, cellOrDash(l.Path), cellOrDash(l.Node), textCell(l.Sentence),
	}
}

// printDivergences prints up to which index the comparison is exact for each child.
func printDivergences(w io.Writer, r replay.Report) {
	if len(r.Departures) == 0 {
		fmt.Fprintf(w, "\nwith the other policies every decision on tree %s would have been the same\n", Clean(r.Tree))
		return
	}
	fmt.Fprintln(w)
	for _, d := range r.Departures {
		fmt.Fprintf(w, "%s would have been treated differently from index %d on\n", Clean(d.Path), d.Index)
	}
	fmt.Fprintln(w, "The comparison is exact up to that index. Later events of these children (?) cannot be compared, because the")
	fmt.Fprintln(w, "children would have been started and stopped at other times. Use simulate to see what would happen instead.")
}

// printUncomparedSettings prints the differences between the tree files that were not tried.
func printUncomparedSettings(w io.Writer, r replay.Report) {
	if len(r.Kept) == 0 {
		return
	}
	fmt.Fprintln(w, "\nThese differences between the files were ignored, because they are not restart policies:")
	for _, k := range r.Kept {
		what := strings.Join(k.What, ", ")
		if what == "" {
			what = "it is in only one of the two files"
		}
		fmt.Fprintf(w, "  %s: %s\n", Clean(k.Path), what)
	}
}
