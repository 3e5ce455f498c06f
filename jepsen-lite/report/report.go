package report

import (
	"bytes"
	"fmt"
	"html"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/selfware/selfware/jepsen-lite/check"
	"github.com/selfware/selfware/jepsen-lite/history"
)

// Names of the files.
const (
	FileTimeline  = "timeline.html"
	FileRegisters = "registers.html"
	FilePlot      = "plot.svg"
)

// searchTimeout limits the search for the linearization that porcupine draws.
const searchTimeout = 10 * time.Second

// Write writes the timeline, the registers and the plot into the folder of a run.
func Write(dir string, in *check.Input, verdicts []check.Verdict) error {
	plot := Plot(in)
	for name, data := range map[string][]byte{
		FilePlot: plot, FileTimeline: renderTimeline(in, verdicts, plot), FileRegisters: renderRegisters(in),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			return fmt.Errorf("cannot write the report: %w", err)
		}
	}
	return nil
}

// renderRegisters returns porcupine's page for all registers, annotated with the faults.
func renderRegisters(in *check.Input) []byte {
	byKey, _, _ := in.Registers()
	model := check.Model()
	keys := slices.Sorted(maps.Keys(byKey))
	model.Partition = func([]porcupine.Operation) (parts [][]porcupine.Operation) {
		for _, k := range keys {
			parts = append(parts, closeOpenOperations(byKey[k], in.Run.Ended))
		}
		return parts
	}
	_, info := porcupine.CheckOperationsVerbose(model, nil, searchTimeout)
	var notes []porcupine.Annotation
	for _, f := range in.Faults {
		notes = append(notes, porcupine.Annotation{
			Tag: "faults", Start: int64(f.Start), End: int64(f.End), Description: f.Nemesis, Details: f.What,
			BackgroundColor: faultColor(f.Nemesis),
		})
	}
	info.AddAnnotations(notes)
	var b bytes.Buffer
	if err := porcupine.Visualize(model, info, &b); err != nil {
		return []byte("<p>cannot draw: " + html.EscapeString(err.Error()))
	}
	return b.Bytes()
}

// closeOpenOperations returns a copy of ops in which operations that never returned have an end time, so
// that they can be drawn.
func closeOpenOperations(ops []porcupine.Operation, end history.Time) []porcupine.Operation {
	ops = slices.Clone(ops)
	for i := range ops {
		if ops[i].Return == int64(history.Never) {
			ops[i].Return = max(int64(end), ops[i].Call+1)
		}
	}
	return ops
}

// faultColor returns a stable color for the name of a nemesis.
func faultColor(nemesis string) string {
	sum := uint32(2166136261)
	for _, c := range []byte(nemesis) {
		sum = (sum ^ uint32(c)) * 16777619
	}
	return fmt.Sprintf("hsl(%d 70%% 80%%)", sum%360)
}

const htmlHead = `<!doctype html><meta charset="utf-8"><title>jepsen-lite</title><style>
body{font:14px system-ui,sans-serif;margin:2em;max-width:1200px}table{border-collapse:collapse}td,th{padding:.2em .8em;text-align:left;vertical-align:top}
.bad{color:#b00020;font-weight:bold}.ok{color:#00701a}svg{width:100%;height:auto}</style>
`

// renderTimeline returns the page with the verdicts, the plot, the faults and the lives of every child.
func renderTimeline(in *check.Input, verdicts []check.Verdict, plot []byte) []byte {
	var b bytes.Buffer
	b.WriteString(htmlHead)
	fmt.Fprintf(&b, "<h1>%s</h1><p>faults %v, %s, profile %s, seed %d, nodes %v. <a href=%s>The registers</a>.\n<table>",
		html.EscapeString(in.Run.Workload), in.Run.Nemeses, in.Run.Backend, in.Run.Profile, in.Run.Seed, in.Run.Nodes, FileRegisters)
	for _, v := range verdicts {
		class, word := "ok", "valid"
		if !v.Valid {
			class, word = "bad", "not valid"
		}
		checker, _ := check.Find(v.Checker)
		fmt.Fprintf(&b, "<tr><td>%s<td>%s<td class=%s>%s<td>%s<br>", v.Checker, v.Promise, class, word, html.EscapeString(checker.Line))
		for _, c := range v.Counts {
			fmt.Fprintf(&b, "%s %d; ", html.EscapeString(c.Name), c.N)
		}
		for _, f := range v.Findings {
			fmt.Fprintf(&b, "<br><span class=bad>%s</span>", html.EscapeString(f))
		}
		b.WriteByte('\n')
	}
	b.WriteString("</table><p>A life is one run of a child. A number such as P13 names a promise in docs/internals/reliability.md.\n")
	b.WriteString("<h2>Requests</h2>\n")
	b.Write(plot)
	b.WriteString("<h2>Lives</h2><p>Each row is a child, each bar a life, coloured by node.\n")
	drawLives(&b, in)
	b.WriteString("<h2>Faults</h2><table>\n")
	for _, f := range in.Faults {
		fmt.Fprintf(&b, "<tr><td>%.1f s<td>%.1f s<td style='background:%s'>%s<td>%s<td>%v\n", secondsSinceStart(in, f.Start), secondsSinceStart(in, f.End),
			faultColor(f.Nemesis), f.Nemesis, html.EscapeString(f.What), f.Evidence)
	}
	b.WriteString("</table>\n")
	return b.Bytes()
}

func secondsSinceStart(in *check.Input, t history.Time) float64 { return t.Sub(in.Run.Began).Seconds() }
