package web

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// shape names a symbol of the pages. Each has a word, and works in one colour.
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
)

// Word is what is read aloud for it.
func (s shape) Word() string {
	switch s {
	case shapeAct:
		return "to act on"
	case shapeWatch:
		return "to watch"
	case shapeOOM:
		return "out of memory"
	case shapeLost:
		return "node lost"
	}
	return string(s)
}

// trouble orders shapes; it is 0 for those without a colour.
func (s shape) trouble() int {
	switch s {
	case shapeAct:
		return 2
	case shapeWatch, shapeOOM:
		return 1
	}
	return 0
}

// or returns the other shape if that is worse.
func (s shape) or(other shape) shape {
	if other.trouble() > s.trouble() {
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

// ISO is the time for programs.
func (s stamp) ISO() string { return time.Unix(s.unix, 0).UTC().Format(time.RFC3339) }

// Text is the time for those without the script.
func (s stamp) Text() string {
	layouts := map[string]string{"minute": "15:04", "second": "15:04:05", "day": "2 Jan, 15:04", "zone": "15:04 MST", "exact": "15:04:05 MST", "full": "2 Jan 2006, 15:04:05 MST"}
	return time.Unix(s.unix, 0).UTC().Format(layouts[s.Format])
}

// meter draws a restart budget: a box for each restart or, of a large budget, for each tenth.
type meter tree.Budget

const (
	meterBoxes = 10
	meterPitch = 9
)

// Width is that of the drawing.
func (m meter) Width() int { return min(m.Max, meterBoxes) * meterPitch }

// Path returns the outline of the used boxes, or of the free ones.
func (m meter) Path(used bool) string {
	var d strings.Builder
	boxes := min(m.Max, meterBoxes)
	for i := range boxes {
		if (i*m.Max < (m.Used+m.Held)*boxes) == used {
			fmt.Fprintf(&d, "M%d.5.5h6v11h-6z", i*meterPitch)
		}
	}
	return d.String()
}

// Text says the same in words.
func (m meter) Text() string {
	text := fmt.Sprintf("%s of %s in %s", number(m.Used), number(m.Max), view.Span(m.Period))
	if m.Held > 0 {
		text += fmt.Sprintf(", %d reserved", m.Held)
	}
	return text
}

// number writes a count with commas.
func number(n int) string {
	text := strconv.Itoa(n)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

func children(n int) string {
	if n == 1 {
		return "1 child"
	}
	return number(n) + " children"
}

// figure writes a measurement with a decimal where that matters.
func figure(v float64) string {
	if v >= 10 || v == math.Trunc(v) {
		return number(int(math.Round(v)))
	}
	return strconv.FormatFloat(v, 'f', 1, 64)
}

func mebibytes(n int64) string { return figure(float64(n) / (1 << 20)) }
func gibibytes(n int64) string { return figure(float64(n) / (1 << 30)) }

// delay writes a back-off, which is often less than a second.
func delay(d time.Duration) string {
	switch {
	case d == 0:
		return "at once"
	case d < 10*time.Second:
		return fmt.Sprintf("after %.2g s", d.Seconds())
	}
	return "after " + view.Span(d)
}

// sentence ends a text with a full stop. Its first letter stays, since it may be that of a name.
func sentence(text string) string {
	if text == "" || strings.HasSuffix(text, ".") {
		return text
	}
	return text + "."
}

// under tells whether a path is top or below it. All are under the empty one.
func under(top, path string) bool {
	return top == "" || strings.HasPrefix(path, top) && (len(path) == len(top) || path[len(top)] == '/')
}

// parentOf returns the supervisor of a path; empty for a tree.
func parentOf(path string) string { return path[:max(0, strings.LastIndexByte(path, '/'))] }
