package metrics

import (
	"math"
	"strconv"
	"strings"
)

// Writer writes one page of metrics. All samples of a metric must be written consecutively.
type Writer struct {
	isOpenMetrics bool
	lastFamily    *Family
	buf           []byte
}

const openMetricsType = "application/openmetrics-text"

// NewWriter returns a Writer for the format that the Accept header of a request prefers.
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
	return &Writer{isOpenMetrics: quality[openMetricsType] > 0 && quality[openMetricsType] >= quality["text/plain"]}
}

// End finishes the page and returns it with its content type.
func (w *Writer) End() (contentType string, page []byte) {
	if w.isOpenMetrics {
		return openMetricsType + "; version=1.0.0; charset=utf-8", append(w.buf, "# EOF\n"...)
	}
	return "text/plain; version=0.0.4; charset=utf-8", w.buf
}

// Put writes a sample. labels are the label values, in the order of f.Labels.
func (w *Writer) Put(f *Family, value float64, labels ...string) {
	w.writeSample(f, "", labels, "", value)
}

// Flag writes a sample with the value 1 if set is true, and 0 otherwise.
func (w *Writer) Flag(f *Family, set bool, labels ...string) {
	if set {
		w.Put(f, 1, labels...)
	} else {
		w.Put(f, 0, labels...)
	}
}

// Exemplar attaches an exemplar to the previous sample, which must be a counter. The exemplar names the
// log entry that last increased the counter. Only OpenMetrics supports exemplars; in the other format
// Exemplar does nothing.
func (w *Writer) Exemplar(index uint64, unixMilli int64) {
	if w.isOpenMetrics {
		w.buf = w.buf[:len(w.buf)-1]
		w.writeStrings(` # {index="`, strconv.FormatUint(index, 10), `"} 1 `)
		w.writeValueAndNewline(float64(unixMilli) / 1000)
	}
}

var labelEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

func (w *Writer) writeSample(f *Family, suffix string, labels []string, le string, value float64) {
	if f != w.lastFamily {
		w.writeFamilyHeader(f)
	}
	w.writeStrings(f.Name, suffix)
	before := "{"
	for i, name := range f.Labels {
		w.writeStrings(before, name, `="`, labelEscapes.Replace(strings.ToValidUTF8(labels[i], "?")), `"`)
		before = ","
	}
	if le != "" {
		w.writeStrings(before, `le="`, le, `"`)
	}
	if le != "" || len(f.Labels) > 0 {
		w.writeStrings("}")
	}
	w.writeStrings(" ")
	w.writeValueAndNewline(value)
}

func (w *Writer) writeFamilyHeader(f *Family) {
	name := f.Name
	w.lastFamily = f
	if w.isOpenMetrics {
		name = strings.TrimSuffix(name, "_total")
	}
	w.writeStrings("# HELP ", name, " ", f.Help, "\n# TYPE ", name, " ", string(f.Type), "\n")
}

func (w *Writer) writeStrings(texts ...string) {
	for _, text := range texts {
		w.buf = append(w.buf, text...)
	}
}

// writeValueAndNewline ends a line with a number. It rounds to six decimal places, since nothing is
// measured more precisely.
func (w *Writer) writeValueAndNewline(value float64) {
	if value != math.Trunc(value) {
		value = math.Round(value*1e6) / 1e6
	}
	w.buf = append(strconv.AppendFloat(w.buf, value, 'f', -1, 64), '\n')
}
