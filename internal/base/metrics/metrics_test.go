package metrics

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/test/reference"
)

func TestFormats(t *testing.T) {
	const sample = `selfware_escalations_total{tree="a\"\\\n?"} 3`
	head := func(name string) string {
		return "# HELP " + name + " " + Escalations.Help + "\n# TYPE " + name + " counter\n"
	}
	text, open := head("selfware_escalations_total")+sample+"\n", head("selfware_escalations")+sample+" # {index=\"7\"} 1 1.5\n# EOF\n"
	for accept, want := range map[string]string{
		"": text, "*/*": text, openMetricsType + ";q=0": text, openMetricsType + "; q=0.2, text/plain": text,
		openMetricsType: open, openMetricsType + ";version=1.0.0;q=0.6,text/plain;version=0.0.4;q=0.5,*/*;q=0.1": open,
	} {
		w := NewWriter(accept)
		w.Put(Escalations, 3, "a\"\\\n\xff")
		w.Exemplar(7, 1500)
		if kind, page := w.End(); string(page) != want || strings.HasPrefix(kind, openMetricsType) != (want == open) {
			t.Errorf("Accept %q: %s\n%s", accept, kind, page)
		}
	}
}

func TestHistogram(t *testing.T) {
	var h Histogram
	for _, d := range []time.Duration{50 * time.Millisecond, 51 * time.Millisecond, time.Hour} {
		h.Observe(d)
	}
	w := NewWriter("")
	w.Histogram(Commit, &h)
	w.Histogram(APIRequest, &h, "read")
	for _, want := range []string{`{le="0.025"} 0`, `{le="0.05"} 1`, `{le="10.0"} 2`, `{kind="read",le="+Inf"} 3`, `_sum 3600.101`, `_count{kind="read"} 3`} {
		if _, page := w.End(); !strings.Contains(string(page), want+"\n") {
			t.Errorf("no %s in\n%s", want, page)
		}
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestReference(t *testing.T) {
	p := reference.New("Metrics", "This page lists every metric. It is generated from the code.\n"+
		"The [monitoring guide](../guides/monitoring.md) explains how to scrape the metrics.")
	rows := make(map[Page][][]string)
	for _, f := range All() {
		if strings.ContainsAny(f.Help, "\"\\\n") || strings.HasSuffix(f.Name, "_total") != (f.Type == TypeCounter) {
			t.Errorf("%s cannot be written in both formats", f.Name)
		}
		rows[f.Page] = append(rows[f.Page], []string{"`" + f.Name + "`", string(f.Type), strings.Join(f.Labels, ", "), f.Help})
	}
	for _, page := range []Page{ClusterPage, NodePage} {
		p.Add("## " + string(page))
		p.Table([]string{"name", "type", "labels", "meaning"}, rows[page])
	}
	var counted [][]string
	all := slices.Clone(Limits())
	for _, row := range site.Limits() { // the relay counts these
		all = append(all, &Limit{Name: string(row.Limit), Row: row.What})
	}
	pagesOfLimits := read(t, "../../../docs/reference/limits.md") + read(t, "../../../docs/internals/limits.md")
	for _, l := range all {
		counted = append(counted, []string{"`" + l.Name + "`", l.Row})
		if !strings.Contains(pagesOfLimits, "\n| "+l.Row) {
			t.Errorf("neither docs/reference/limits.md nor docs/internals/limits.md has a row %q", l.Row)
		}
	}
	p.Add("## Limits that are counted")
	p.Add("`selfware_limit_reached_total` has one series for each of these limits.")
	p.Table([]string{"label `limit`", "row of the [limits](limits.md) or the [internal limits](../internals/limits.md)"}, counted)
	p.Check(t, "../../../docs/reference/metrics.md")
}
