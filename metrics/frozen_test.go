package metrics

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/compat/frozen"
)

// TestMetricsOfReleases: alerts and dashboards name metrics, so each one keeps its page, its type
// and its labels. So do the buckets of histograms and the names of limits.
func TestMetricsOfReleases(t *testing.T) {
	frozen.ForEachRelease(t, func(t *testing.T, release string) {
		if release == frozen.Version01 {
			return // it has no metrics
		}
		was := read(t, "testdata/"+release+"/metrics.txt")
		if gone := frozen.Missing(was, metricLines()); len(gone) > 0 {
			t.Errorf("alerts made for %s need this back:\n%s", release, strings.Join(gone, "\n"))
		}
	})
}

// metricLines describes each metric, limit and bucket in a line.
func metricLines() string {
	var b strings.Builder
	for _, f := range All() {
		fmt.Fprintf(&b, "%s has the %s %s{%s}\n", f.Page, f.Type, f.Name, strings.Join(f.Labels, ","))
	}
	for _, l := range Limits() {
		fmt.Fprintf(&b, "limit %s\n", l.Name)
	}
	for _, bucket := range buckets {
		fmt.Fprintf(&b, "bucket %s\n", bucket.label)
	}
	return b.String()
}
