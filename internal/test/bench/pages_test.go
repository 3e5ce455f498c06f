package bench

import (
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// pageFigure matches a number with its unit. The groups are the number, its decimals and the unit.
var pageFigure = regexp.MustCompile(`(\d+(?:\.(\d+))?) (µs|ms|s|/s|GB/s|KiB|MiB)`)

// TestSummaryPageMatchesReference checks the figures in the tables of docs/benchmarks.md against
// docs/internals/benchmarks.md. It fails when "make bench" has written new results and the summary is out of date.
func TestSummaryPageMatchesReference(t *testing.T) {
	reference := readTableRows(t, "../../../docs/internals/benchmarks.md")
	checked, hasResults := 0, false
	for _, cells := range readTableRows(t, "../../../docs/benchmarks.md") {
		what, ours, floor, id := cells[0], cells[1], cells[2], cells[len(cells)-1]
		if id == "row" || what == "profile" { // a header; the table of profiles has no results of "make bench"
			hasResults = id == "row"
			continue
		}
		if !hasResults {
			continue
		}
		checked++
		if !hasResult(reference, id, ours, floor) {
			t.Errorf("%s: no result of row %s has the median %s and the floor %s", what, id, ours, floor)
		}
		for _, figure := range pageFigure.FindAllString(strings.Join(cells[3:], " "), -1) {
			if !hasNomadFigure(reference, id, figure) {
				t.Errorf("%s: the reference does not give %s for Nomad in row %s", what, figure, id)
			}
		}
	}
	if checked == 0 {
		t.Error("docs/benchmarks.md has no figures")
	}
}

// readTableRows returns the cells of every table row in a Markdown file.
func readTableRows(t *testing.T, path string) (tableRows [][]string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if !strings.HasPrefix(line, "| ") {
			continue
		}
		cells := strings.Split(strings.Trim(line, "|\n"), "|")
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		tableRows = append(tableRows, cells)
	}
	return tableRows
}

// hasResult reports whether one result of the benchmark row id has both medians.
func hasResult(reference [][]string, id, ours, floor string) bool {
	return slices.ContainsFunc(reference, func(cells []string) bool {
		if len(cells) != len(columns) || cells[0] != id {
			return false
		}
		cell := func(column string) string { return cells[slices.Index(columns, column)] }
		return roundsTo(cell("ours: median"), cell("unit"), ours) && roundsTo(cell("floor: median"), cell("unit"), floor)
	})
}

// hasNomadFigure reports whether the table of Nomad's results has the figure for the benchmark row id.
func hasNomadFigure(reference [][]string, id, figure string) bool {
	return slices.ContainsFunc(reference, func(cells []string) bool {
		return len(cells) == 4 && strings.HasPrefix(cells[1], id) &&
			slices.Contains(pageFigure.FindAllString(strings.Join(cells[2:], " "), -1), figure)
	})
}

// roundsTo reports whether a value in the given unit equals figure, when rounded to the decimals that figure has.
// The figure may give milliseconds as seconds.
func roundsTo(value, unit, figure string) bool {
	exact, err := strconv.ParseFloat(value, 64)
	match := pageFigure.FindStringSubmatch(figure)
	if err != nil || match == nil {
		return false
	}
	if unit == "ms" && match[3] == "s" {
		exact, unit = exact/1000, "s"
	}
	rounded, err := strconv.ParseFloat(match[1], 64)
	return err == nil && unit == match[3] && math.Abs(exact-rounded) <= 0.501*math.Pow10(-len(match[2]))
}
