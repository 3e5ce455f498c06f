package show

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/selfware/selfware/doctor"
)

// maxHealthyNodesNamed is how many nodes are named in the line of a check that passed.
const maxHealthyNodesNamed = 5

// Findings prints what doctor has found: a line for each check that passed, and then the problems. The
// worst come last, where the reader looks first. Nodes with the same finding share a line.
func Findings(w io.Writer, all []doctor.Finding) {
	marks := map[doctor.Level]string{doctor.OK: "✔", doctor.Note: "·", doctor.Watch: "▲", doctor.Act: "✖"}
	for _, level := range []doctor.Level{doctor.OK, doctor.Note, doctor.Watch, doctor.Act} {
		rest := slices.DeleteFunc(slices.Clone(all), func(f doctor.Finding) bool { return f.Level != level })
		slices.SortStableFunc(rest, func(a, b doctor.Finding) int { return cmp.Compare(a.Check, b.Check) })
		for len(rest) > 0 {
			first, text := rest[0], rest[0].Text
			var nodes []string
			rest = slices.DeleteFunc(rest, func(f doctor.Finding) bool {
				if f.Check != first.Check || level != doctor.OK && f.On(first.Node) != first {
					return false
				}
				nodes = append(nodes, f.Node)
				if f.Text != first.Text {
					text = "OK; for example on " + first.Node + ": " + first.Text
				}
				return true
			})
			if len(nodes) > maxHealthyNodesNamed && level == doctor.OK {
				nodes = []string{fmt.Sprint(len(nodes), " nodes")}
			}
			fmt.Fprintf(w, "%s %-12s %s\n", marks[level], Clean(first.Check), Clean(strings.TrimPrefix(strings.Join(nodes, ", ")+": "+text, ": ")))
			if first.Remedy != "" {
				fmt.Fprintf(w, "%15s→ %s\n", "", Clean(first.Remedy))
			}
		}
	}
}
