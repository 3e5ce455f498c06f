package web

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// shape names a status symbol. Each symbol has a text label, and can be recognized without colour.
type shape string

const (
	shapeAct      shape = "act"
	shapeWatch    shape = "watch"
	shapeOOM      shape = "oom"
	shapeLost     shape = "lost"
	shapeNote     shape = "note"
	shapeUp       shape = "up"
	shapeStarting shape = "starting"
	shapeWaiting  shape = "waiting"
	shapeStopped  shape = "stopped"
	shapePaused   shape = "paused"
	shapeRestart  shape = "restart"
	shapeDeploy   shape = "deploy"
)

// Word returns the label for screen readers.
func (s shape) Word() string {
	switch s {
	case shapeAct:
		return "critical"
	case shapeWatch:
		return "warning"
	case shapeNote:
		return "info"
	case shapeOOM:
		return "out of memory"
	case shapeLost:
		return "node lost"
	}
	return string(s)
}

// severity ranks shapes by how bad they are. It is 0 for shapes that are no problem.
func (s shape) severity() int {
	switch s {
	case shapeAct:
		return 2
	case shapeWatch, shapeOOM:
		return 1
	}
	return 0
}

// worseOf returns other if it is worse than s, and otherwise s.
func (s shape) worseOf(other shape) shape {
	if other.severity() > s.severity() {
		return other
	}
	return s
}

func shapeOfPhase(p tree.Phase) shape {
	switch p {
	case tree.PhaseRunning:
		return shapeUp
	case tree.PhaseStarting, tree.PhaseStopping:
		return shapeStarting
	case tree.PhaseFailed:
		return shapeAct
	case tree.PhaseStopped, tree.PhaseFinished, tree.PhaseScheduled:
		return shapeStopped
	case tree.PhasePaused:
		return shapePaused
	}
	return shapeWaiting
}

// stamp is a time in UTC, with the name of the format in which the script shows it in the viewer's zone.
type stamp struct {
	unix   int64
	Format string
}

func stampOf(t time.Time, format string) stamp {
	if format == "minute" || format == "zone" {
		t = t.Truncate(time.Minute) // or its block would change every second
	}
	return stamp{t.Unix(), format}
}

// ISO returns the time in RFC 3339.
func (s stamp) ISO() string { return time.Unix(s.unix, 0).UTC().Format(time.RFC3339) }

// Text returns the time as it is shown without the script.
func (s stamp) Text() string {
	layouts := map[string]string{"minute": "15:04", "second": "15:04:05", "day": "2 Jan, 15:04", "zone": "15:04 MST", "exact": "15:04:05 MST", "full": "2 Jan 2006, 15:04:05 MST"}
	return time.Unix(s.unix, 0).UTC().Format(layouts[s.Format])
}

// percentOf returns part as a percentage of whole, at most 100. A part that is not 0 gives at least 1, so that its bar
// is visible.
func percentOf(part, whole float64) int {
	if part <= 0 || whole <= 0 {
		return 0
	}
	return int(max(1, min(100, math.Round(100*part/whole))))
}

// restartMeter shows the use of a restart limit as a bar.
type restartMeter tree.Budget

// Percent returns the length of the bar.
func (m restartMeter) Percent() int { return percentOf(float64(m.Used+m.Held), float64(m.Max)) }

// Text describes the meter in words.
func (m restartMeter) Text() string {
	text := fmt.Sprintf("%s of %s in %s", textutil.Number(m.Used), textutil.Number(m.Max), view.Span(m.Period))
	if m.Held > 0 {
		text += fmt.Sprintf(", %d reserved", m.Held)
	}
	return text
}

func formatChildCount(n int) string {
	if n == 1 {
		return "1 child"
	}
	return textutil.Number(n) + " children"
}

// formatMeasurement formats a value with one decimal, unless that decimal is 0 or the value is at least 10.
func formatMeasurement(v float64) string {
	if v >= 10 {
		return textutil.Number(int(math.Round(v)))
	}
	return strings.TrimSuffix(strconv.FormatFloat(v, 'f', 1, 64), ".0")
}

func formatMiB(n int64) string { return formatMeasurement(float64(n) / (1 << 20)) }

// formatBackoff formats a restart delay, which is often less than a second.
func formatBackoff(d time.Duration) string {
	switch {
	case d == 0:
		return "at once"
	case d < 10*time.Second:
		return fmt.Sprintf("after %.2g s", d.Seconds())
	}
	return "after " + view.Span(d)
}

// withFullStop ends a text with a full stop. It does not capitalize the first word, which may be a name.
func withFullStop(text string) string {
	if text == "" || strings.HasSuffix(text, ".") {
		return text
	}
	return text + "."
}

// parentOf returns the supervisor of a path; empty for a tree.
func parentOf(path string) string { return path[:max(0, strings.LastIndexByte(path, '/'))] }
