package show

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// Style determines how to print.
type Style struct {
	// Color writes ANSI colours.
	Color bool
	// Now is the present time, for ages.
	Now time.Time
	// Person is true if the output is for a person. Otherwise it is for a program that expects a
	// fixed format.
	Person bool
	// Dates says where decisions and events show their date and zone.
	Dates Dates
}

// Dates says where a line has its date and zone.
type Dates int

const (
	// NoDates is for output that is read as it happens.
	NoDates Dates = iota
	// DatesFirst puts date and zone at the start of the line, for people.
	DatesFirst
	// DatesLast keeps the fixed format of each line, for scripts, and appends date and zone.
	DatesLast
)

// datePrefix returns the date and time for the start of a line, or fallback if the style puts no date
// there.
func (s Style) datePrefix(at time.Time, fallback string) string {
	if s.Dates != DatesFirst || at.IsZero() {
		return fallback
	}
	return at.Local().Format(dateTimeLayout) + "  "
}

// dateSuffix returns the date and time for the end of a line, or "" if the style puts no date there.
func (s Style) dateSuffix(at time.Time) string {
	if s.Dates != DatesLast || at.IsZero() {
		return ""
	}
	return "  " + at.Local().Format("2006-01-02T15:04:05.000Z07:00")
}

// ANSI codes for colors.
const (
	plain  = ""
	bold   = "1"
	dim    = "2"
	red    = "31"
	green  = "32"
	yellow = "33"
	cyan   = "36"
)

func (s Style) colorize(color, text string) string {
	if !s.Color || color == plain || strings.TrimSpace(text) == "" {
		return text
	}
	return "\x1b[" + color + "m" + text + "\x1b[0m"
}

// colorOf returns the color of a status or a decision.
func colorOf[W ~string](word W) string {
	switch word {
	case "running", "alive", "up", "finished", "finish", "shutdown", "scheduled", "succeeded", "ready":
		return green
	case "unknown", "updating", "reverting", "update", "starting", "pending", "backoff", "stopping", "suspect", "draining", "degraded", "restart", "move", "stop", "wait", "scale", "paused", "pause",
		"creating", "importing", "moving":
		return yellow
	case "halted", "reverted", "failed", "lost", "fail", "escalate", "timed_out", "unavailable", "faulty":
		return red
	case "stopped", "left", "away", "asleep":
		return dim
	case "start", "place", "resume", "reset":
		return cyan
	}
	return plain
}

// cell is one field of a table.
type cell struct{ text, color string }

func textCell(text string) cell           { return cell{text: text} }
func statusCell[W ~string](text W) cell   { return cell{string(text), colorOf(text)} }
func numberCell[T int | uint64](n T) cell { return cell{text: fmt.Sprint(n)} }

func numberCellOrDash(n int) cell {
	if n == 0 {
		return textCell("-")
	}
	return textCell(strconv.Itoa(n))
}

func cellOrDash(text string) cell {
	return textCell(cmp.Or(text, "-"))
}

// table is a list of rows with a header.
type table struct {
	style Style
	head  []string
	rows  [][]cell
}

func (t *table) addRow(cells ...cell) { t.rows = append(t.rows, cells) }

// print writes the table with two spaces between columns and none at the end of a line. A last
// column without any text is left out.
func (t *table) print(w io.Writer, indent string) {
	widths := make([]int, len(t.head))
	used := make([]bool, len(t.head))
	for _, row := range t.rows {
		for i := range row {
			row[i].text = Clean(row[i].text)
			widths[i] = max(widths[i], utf8.RuneCountInString(row[i].text))
			used[i] = used[i] || row[i].text != ""
		}
	}
	head := make([]cell, len(t.head))
	for i, name := range t.head {
		head[i] = cell{name, bold}
		if !used[i] {
			head[i] = cell{}
		}
		widths[i] = max(widths[i], len(head[i].text))
	}
	buffered := bufio.NewWriter(w) // a table can have 100,000 rows
	defer buffered.Flush()
	for _, row := range append([][]cell{head}, t.rows...) {
		t.printRow(buffered, indent, row, widths)
	}
}

func (t *table) printRow(w io.Writer, indent string, row []cell, widths []int) {
	last := len(row) - 1
	for last > 0 && row[last].text == "" {
		last--
	}
	var b strings.Builder
	b.WriteString(indent)
	for i, f := range row[:last+1] {
		b.WriteString(t.style.colorize(f.color, f.text))
		if i < last {
			b.WriteString(strings.Repeat(" ", widths[i]-utf8.RuneCountInString(f.text)+2))
		}
	}
	fmt.Fprintln(w, b.String())
}

// Clean replaces control characters by their codes.
func Clean(text string) string { return textutil.EscapeControls(text) }

// formatAge says roughly how long ago a moment was.
func (s Style) formatAge(at time.Time) string {
	if at.IsZero() || at.Unix() <= 0 {
		return "-"
	}
	return formatShortDuration(max(0, s.Now.Sub(at)))
}

// formatShortDuration formats a duration for a table, with at most two units.
func formatShortDuration(d time.Duration) string {
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%ds", int(d.Seconds()))
	case d < time.Hour:
		return fmt.Sprintf("%dm%02ds", int(d.Minutes()), int(d.Seconds())%60)
	case d < 48*time.Hour:
		return fmt.Sprintf("%dh%02dm", int(d.Hours()), int(d.Minutes())%60)
	default:
		return fmt.Sprintf("%dd", int(d.Hours())/24)
	}
}

func formatRestartLimit(b tree.Budget) string {
	return fmt.Sprintf("%d of %d in %s", b.Used, b.Max, textutil.Duration(b.Period))
}
