package bench

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
)

// Report has all results and the machine they were measured on.
type Report struct {
	// Version is the version of the measured binary, as the binary prints it.
	Version string   `json:"version"`
	Machine Machine  `json:"machine"`
	Results []Result `json:"results"`
}

// Missed returns the number of goals that were not met.
func (r *Report) Missed() int {
	n := 0
	for _, res := range r.Results {
		if res.hasMissedGoal() {
			n++
		}
	}
	return n
}

// JSON writes everything, including the single samples.
func (r *Report) JSON(w io.Writer) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	return enc.Encode(r)
}

var columns = []string{"row", "what", "unit", "floor: median", "p99", "ours: median", "p99", "worst", "ours / floor", "goal", "met", "n"}

func (r *Result) tableCells() []string {
	floor := []string{"", ""}
	if r.Bare != nil {
		floor = []string{formatNumber(r.Bare.Median), formatNumber(r.Bare.P99)}
	}
	return []string{
		r.Row, r.What, r.Unit, floor[0], floor[1], formatNumber(r.Ours.Median), formatNumber(r.Ours.P99), formatNumber(r.Ours.Max),
		r.formatRatio(), r.Goal, r.formatVerdict(), fmt.Sprint(r.Ours.N),
	}
}

// Text writes the table for a terminal.
func (r *Report) Text(w io.Writer) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, strings.ToUpper(strings.Join(columns, "\t")))
	for _, res := range r.Results {
		fmt.Fprintln(t, strings.ReplaceAll(strings.Join(res.tableCells(), "\t"), "**", ""))
	}
	fmt.Fprint(t, r.formatMisses(), r.formatOthers())
	return t.Flush()
}

// formatMisses lists the lines that have missed their goals, each with its cause.
func (r *Report) formatMisses() string {
	var b strings.Builder
	for _, res := range r.Results {
		if !res.hasMissedGoal() {
			continue
		}
		if b.Len() == 0 {
			b.WriteString("\nThe missed goals:\n\n")
		}
		fmt.Fprintf(&b, "- (%s) %s. %s\n", res.Row, res.What, cmp.Or(res.Cause, "The cause is not known."))
	}
	return b.String()
}

// formatOthers lists the figures of Result.Others, which have no column in the table.
func (r *Report) formatOthers() string {
	var b strings.Builder
	for _, res := range r.Results {
		if len(res.Others) == 0 {
			continue
		}
		if b.Len() == 0 {
			b.WriteString("\nIn the same turns, as median (p99):\n\n")
		}
		fmt.Fprintf(&b, "- (%s) %s, %s: ours %s (%s)", res.Row, res.What, res.Unit, formatNumber(res.Ours.Median), formatNumber(res.Ours.P99))
		for _, o := range res.Others {
			fmt.Fprintf(&b, "; %s %s (%s)", o.Name, formatNumber(o.Median), formatNumber(o.P99))
		}
		b.WriteString("\n")
	}
	return b.String()
}

// formatMarkdown returns the generated part of the Markdown document.
func (r *Report) formatMarkdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "Measured: %s.\n%s", r.Version, r.Machine.formatMarkdown())
	fmt.Fprintf(&b, "\n| %s |\n|%s\n", strings.Join(columns, " | "), strings.Repeat("---|", len(columns)))
	for _, res := range r.Results {
		fmt.Fprintf(&b, "| %s |\n", strings.Join(res.tableCells(), " | "))
	}
	b.WriteString(r.formatMisses())
	b.WriteString("\nThe floors:\n\n")
	for _, line := range r.describeFloors() {
		b.WriteString(line)
	}
	b.WriteString(r.formatOthers())
	return b.String()
}

// describeFloors returns one line for each distinct floor of each row.
func (r *Report) describeFloors() []string {
	var lines []string
	for _, res := range r.Results {
		if line := fmt.Sprintf("- (%s) %s\n", res.Row, res.Floor); res.Floor != "" && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// The generated part is between these lines; the text around it is written by hand and kept.
const (
	beginMark = "<!-- begin: made by make bench -->"
	endMark   = "<!-- end: made by make bench -->"
)

// WriteMarkdown replaces the table in a document, or appends it if there is none. If the
// document does not exist, it is created.
func (r *Report) WriteMarkdown(path string) error {
	old, err := os.ReadFile(path)
	if err != nil && !os.IsNotExist(err) {
		return fmt.Errorf("cannot write the report: %w", err)
	}
	text, err := replaceGeneratedSection(string(old), r.formatMarkdown())
	if err != nil {
		return fmt.Errorf("cannot write the report to %s: %w", path, err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		return fmt.Errorf("cannot write the report: %w", err)
	}
	return nil
}

func replaceGeneratedSection(document, generated string) (string, error) {
	generated = beginMark + "\n\n" + strings.TrimSpace(generated) + "\n\n" + endMark
	head, rest, has := strings.Cut(document, beginMark)
	if !has {
		return strings.TrimSpace(strings.TrimSpace(document)+"\n\n"+generated) + "\n", nil
	}
	_, foot, ended := strings.Cut(rest, endMark)
	if !ended {
		return "", fmt.Errorf("it has the line %q and no %q", beginMark, endMark)
	}
	return head + generated + foot, nil
}
