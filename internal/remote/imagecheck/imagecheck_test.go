package imagecheck

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/selfware/selfware/doctor"
)

// TestTryContainers: the answer of a node replaces its finding about images, and a node that cannot try is not asked.
func TestTryContainers(t *testing.T) {
	findings := func() []doctor.Finding {
		return []doctor.Finding{doctor.Found(doctor.OK, Name, "untried"), doctor.Found(doctor.OK, "kernel", "new")}
	}
	reports := []doctor.Report{
		{Node: "without runc", Findings: findings()},
		{Node: "broken", Findings: findings(), CanTryContainer: true},
		{Node: "lost", Findings: findings(), CanTryContainer: true},
	}
	TryContainers(t.Context(), reports, func(_ context.Context, node string) (doctor.Report, error) {
		if node == "lost" {
			return doctor.Report{}, errors.New("connection reset")
		}
		return doctor.Report{Findings: []doctor.Finding{doctor.Found(doctor.Watch, Name, "runc has failed")}}, nil
	})
	for i, want := range []string{"untried; new", "new; runc has failed", "new; cannot tell whether it can start a container: connection reset"} {
		var texts []string
		for _, f := range reports[i].Findings {
			texts = append(texts, f.Text)
		}
		if got := strings.Join(texts, "; "); got != want {
			t.Errorf("%s: got %q, want %q", reports[i].Node, got, want)
		}
	}
}
