package metrics

import (
	"math"
	"strconv"
	"strings"
)

// Writer writes one page. The samples of a metric must follow each other.
type Writer struct {
	open bool // the format is OpenMetrics
	last *Family
	buf  []byte
}

const openMetrics = "application/openmetrics-text"

// NewWriter chooses the format by the header Accept of a request.
func NewWriter(accept string) *Writer {
	quality := make(map[string]float64)
	for offer := range strings.SplitSeq(strings.ReplaceAll(accept, " ", ""), ",") {
		name, _, _ := strings.Cut(offer, ";")
		q := 1.0
		if _, text, given := strings.Cut(offer, ";q="); given {
			text, _, _ = strings.Cut(text, ";")
			q, _ = strconv.ParseFloat(text, 64)
		}
		quality[name] = max(quality[name], q)
	}
	return &Writer{open: quality[openMetrics] > 0 && quality[openMetrics] >= quality["text/plain"]}
}

// End returns the page.
func (w *Writer) End() (contentType string, page []byte) {
	if w.open {
		return openMetrics + "; version=1.0.0; charset=utf-8", append(w.buf, "# EOF\n"...)
	}
	return "text/plain; version=0.0.4; charset=utf-8", w.buf
}

// Put writes a sample, with the values of its labels.
func (w *Writer) Put(f *Family, value float64, labels ...string) { w.sample(f, "", labels, "", value) }

// Flag writes 1 or 0.
func (w *Writer) Flag(f *Family, set bool, labels ...string) {
	if set {
		w.Put(f, 1, labels...)
	} else {
		w.Put(f, 0, labels...)
	}
}

// Exemplar adds to the last sample, a counter, the log entry that raised it last. Only OpenMetrics has those.
func (w *Writer) Exemplar(index uint64, unixMilli int64) {
	if w.open {
		w.buf = w.buf[:len(w.buf)-1]
		w.add(` # {index="`, strconv.FormatUint(index, 10), `"} 1 `)
		w.endWith(float64(unixMilli) / 1000)
	}
}

var labelEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

func (w *Writer) sample(f *Family, suffix string, labels []string, le string, value float64) {
	if f != w.last {
		w.begin(f)
	}
	w.add(f.Name, suffix)
	before := "{"
	for i, name := range f.Labels {
		w.add(before, name, `="`, labelEscapes.Replace(strings.ToValidUTF8(labels[i], "?")), `"`)
		before = ","
	}
	if le != "" {
		w.add(before, `le="`, le, `"`)
	}
	if le != "" || len(f.Labels) > 0 {
		w.add("}")
	}
	w.add(" ")
	w.endWith(value)
}

func (w *Writer) begin(f *Family) {
	name := f.Name
	if w.last = f; w.open {
		name = strings.TrimSuffix(name, "_total")
	}
	w.add("# HELP ", name, " ", f.Help, "\n# TYPE ", name, " ", string(f.Type), "\n")
}

func (w *Writer) add(texts ...string) {
	for _, text := range texts {
		w.buf = append(w.buf, text...)
	}
}

// endWith ends a line with a number. Nothing is measured more finely than in millionths.
func (w *Writer) endWith(value float64) {
	if value != math.Trunc(value) {
		value = math.Round(value*1e6) / 1e6
	}
	w.buf = append(strconv.AppendFloat(w.buf, value, 'f', -1, 64), '\n')
}
