package simulate

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/spec"
)

const withJob = `
name: shop
strategy: one_for_all
children:
  - {id: web, run: ./web, nodes: [n2]}
  - {id: job, run: ./job, nodes: [n1], schedule: "* * * * *"}
  - {id: again, run: ./job, schedule: manual, restart_type: transient, max_restarts: 2}
`

// TestJobLosesItsNode: the run on a leader that loses its power has failed, the next ones go elsewhere, and
// nobody has a gap.
func TestJobLosesItsNode(t *testing.T) {
	cfg := Config{Nodes: 3, For: 330 * time.Second, JobTime: 70 * time.Second, Faults: []spec.Fault{{At: 65 * time.Second, Node: "n1"}}}
	cfg.Trees = append(cfg.Trees, parse(t, withJob))
	r := run(t, cfg)
	want := JobSummary{Started: 3, Succeeded: 2, Failed: 1, Skipped: 2, Next: defaultStart.Add(6 * time.Minute)}
	if got := *r.Children[1].Job; got != want || len(r.Gaps) > 0 {
		t.Errorf("%+v, want %+v; gaps: %+v", got, want, r.Gaps)
	}
}

func TestExplainAJob(t *testing.T) {
	all, err := Explain(parse(t, withJob), "shop/again")
	if err != nil || len(all[0].Steps) != 3 || all[0].Steps[2].At != 3*time.Second || !strings.HasPrefix(all[0].End, "the run has failed") {
		t.Errorf("%+v, %v", all, err)
	}
}
