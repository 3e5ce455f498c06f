package metrics

import (
	"math"
	"sync/atomic"
	"time"
)

// buckets are the upper bounds of every histogram. Their labels use the spelling that OpenMetrics
// requires, so that a series is the same in both formats.
var buckets = [...]struct {
	le    float64
	label string
}{
	{0.0005, "0.0005"}, {0.001, "0.001"}, {0.0025, "0.0025"}, {0.005, "0.005"}, {0.01, "0.01"}, {0.025, "0.025"}, {0.05, "0.05"},
	{0.1, "0.1"}, {0.25, "0.25"}, {1, "1.0"}, {2.5, "2.5"}, {10, "10.0"}, {math.Inf(1), "+Inf"},
}

// Histogram counts durations. The zero value is ready to use, and it is safe for concurrent use.
type Histogram struct {
	counts [len(buckets)]atomic.Uint64
	sum    atomic.Int64
}

// Observe counts a duration. It never blocks.
func (h *Histogram) Observe(d time.Duration) {
	i := 0
	for d.Seconds() > buckets[i].le {
		i++
	}
	h.counts[i].Add(1)
	h.sum.Add(int64(d))
}

// Histogram writes all samples of h.
func (w *Writer) Histogram(f *Family, h *Histogram, labels ...string) {
	var counts [len(buckets)]int64
	for i := range counts {
		counts[i] = int64(h.counts[i].Load())
	}
	w.Buckets(f, counts, time.Duration(h.sum.Load()).Seconds(), labels...)
}

// Buckets writes a histogram that another process has counted, with the same bounds as a Histogram.
func (w *Writer) Buckets(f *Family, counts [len(buckets)]int64, sumSeconds float64, labels ...string) {
	var count float64
	for i, b := range buckets {
		count += float64(counts[i])
		w.writeSample(f, "_bucket", labels, b.label, count)
	}
	w.writeSample(f, "_sum", labels, "", sumSeconds)
	w.writeSample(f, "_count", labels, "", count)
}
