package show

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// Explanation prints how long each fault can keep each child from running. The calculation follows, once
// for each kind of child.
func Explanation(w io.Writer, e apitype.Explanation, s Style) {
	if len(e.Children) == 0 {
		fmt.Fprintln(w, "there are no children to explain")
		return
	}
	fmt.Fprintf(w, "profile %s: the worst-case downtime of each child after each kind of failure, as long as a majority of the voters is healthy\n\n", Clean(e.Profile))
	t := table{style: s, head: []string{"CHILD", "EXCLUSIVE"}}
	for _, g := range e.Children[0].Gaps {
		t.head = append(t.head, strings.ToUpper(g.Fault))
	}
	t.head = append(t.head, "NOTE")
	for _, ch := range e.Children {
		row := []cell{textCell(ch.Path), textCell(formatExclusive(ch))}
		for _, g := range ch.Gaps {
			row = append(row, textCell(formatRoundedUp(g.Longest)))
		}
		t.addRow(append(row, textCell(ch.Note))...)
	}
	t.print(w, "")
	printClientWaits(w, e, s)
	for _, kind := range []struct {
		exclusive, standIn bool
		head               string
	}{
		{true, false, "exclusive children (at most one process in the whole cluster)"},
		{false, true, "children with a stand-in (the time until an instance serves again)"},
		{false, false, "other children (two processes may run for a short time)"},
	} {
		for _, ch := range e.Children {
			if ch.Exclusive == kind.exclusive && ch.StandIn == kind.standIn {
				fmt.Fprintf(w, "\n%s\n", s.colorize(bold, kind.head))
				printDowntimeTerms(w, ch.Gaps, s)
				break
			}
		}
	}
	fmt.Fprintln(w, "\nAdd the time that the program itself needs to start.")
	if e.Note != "" {
		fmt.Fprintln(w, Clean(e.Note))
	}
}

func formatExclusive(ch apitype.Explained) string {
	switch {
	case !ch.Exclusive:
		return "no"
	case ch.By != "" && ch.By != ch.Path:
		return "by " + ch.By
	}
	return "yes"
}

// printDowntimeTerms prints each downtime with the terms that add up to it.
func printDowntimeTerms(w io.Writer, gaps []apitype.Gap, s Style) {
	for _, g := range gaps {
		fmt.Fprintf(w, "  %s: %s", Clean(g.Fault), s.colorize(bold, g.Longest.String()))
		if g.Note != "" {
			fmt.Fprintf(w, " (%s)", Clean(g.Note))
		}
		fmt.Fprintln(w)
		for i, t := range g.Terms {
			sign := "+"
			switch {
			case t.Time < 0:
				sign = "-"
			case i == 0:
				sign = " "
			}
			fmt.Fprintf(w, "    %s %8s %s\n", sign, t.Time.Abs(), Clean(t.What))
		}
	}
}

// formatRoundedUp rounds a duration up to a tenth of a second, since it is an upper limit.
func formatRoundedUp(d time.Duration) string {
	const tenth = 100 * time.Millisecond
	return ((d + tenth - 1) / tenth * tenth).String()
}
