package await

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
)

const (
	// slowStartInterval is how often a deploy asks why the processes that it waits for are not up.
	slowStartInterval = 5 * time.Second
	// maxSlowStarts is how many workers it asks about at a time, and how many it explains.
	maxSlowStarts = 3
)

// slowStarts prints why a deploy waits for a process. Only the node of that process knows which health check fails.
type slowStarts struct {
	w         io.Writer
	cl        *client.Client
	askedAt   map[string]time.Time // by tree
	explained map[string]bool      // by the path of a worker, or by the line about a volume
}

func newSlowStarts(w io.Writer, cl *client.Client) *slowStarts {
	return &slowStarts{w: w, cl: cl, askedAt: make(map[string]time.Time), explained: make(map[string]bool)}
}

// explainWaits prints a line for each of the first few workers of a tree that have been starting for some seconds.
func (s *slowStarts) explainWaits(ctx context.Context, t apitype.TreeStatus) {
	if time.Since(s.askedAt[t.Name]) < slowStartInterval {
		return
	}
	s.explainMissingVolumes(ctx, t)
	questions := maxSlowStarts - len(s.explained)
	for _, ch := range t.Children {
		if questions == 0 || ch.Status != tree.PhaseStarting || ch.PID == 0 || s.explained[ch.Path] || time.Since(ch.Since) < slowStartInterval {
			continue
		}
		questions--
		connect.FetchChildReport(ctx, s.cl, &ch)
		s.askedAt[t.Name] = time.Now()
		if why := describeFailingCheck(ch.Says); why != "" {
			s.explained[ch.Path] = true
			fmt.Fprintln(s.w, show.Clean("  "+ch.Path+" is still starting: "+why))
			PrintCheckOutput(ctx, s.w, s.cl, ch)
		}
	}
}

// explainMissingVolumes prints why volumes cannot be created, if their workers have waited for some seconds.
func (s *slowStarts) explainMissingVolumes(ctx context.Context, t apitype.TreeStatus) {
	waiting := slices.DeleteFunc(slices.Clone(t.Children), func(ch apitype.ChildStatus) bool {
		return ch.Supervisor || ch.Status != tree.PhaseStarting || ch.PID != 0 || ch.WaitsForMemory || time.Since(ch.Since) < slowStartInterval
	})
	if len(waiting) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, connect.ChildReportTimeout)
	defer cancel()
	volumes, _ := s.cl.Volumes(ctx) // the deploy goes on without an explanation
	s.askedAt[t.Name] = time.Now()
	for _, v := range volumes {
		isAwaited := slices.ContainsFunc(waiting, func(ch apitype.ChildStatus) bool { return IsUserOf(v, ch.Path) })
		line := "  the volume " + v.Name + " cannot be created on " + v.Node + ": " + v.Fault
		if isAwaited && v.Status == apitype.VolumeCreating && v.Fault != "" && !s.explained[line] && len(s.explained) < maxSlowStarts {
			s.explained[line] = true
			fmt.Fprintln(s.w, show.Clean(line))
		}
	}
}

func describeFailingCheck(report *apitype.Says) string {
	switch {
	case report == nil:
		return ""
	case report.Waiting == "" && report.NotReady != "" && report.Health == apitype.ChildUnhealthy && report.Severity != apitype.FailureWarning:
		return "it is not ready: " + report.NotReady
	case report.Waiting == "" && report.NotReady != "":
		return "its readiness check fails: " + report.NotReady
	}
	return report.Waiting
}

// checkSource is logs.HealthCheck, whose package exists only for Linux.
const checkSource = "health_check"

// PrintCheckOutput prints the last output of a worker's health check, if that check fails and the caller may read logs.
func PrintCheckOutput(ctx context.Context, w io.Writer, cl *client.Client, ch apitype.ChildStatus) {
	if ch.Says == nil || ch.Says.Waiting+ch.Says.NotReady+ch.Says.Reason == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, QuoteTimeout)
	defer cancel()
	_ = cl.Logs(ctx, ch.Path, client.LogOptions{Tail: 3, Epoch: ch.Epoch, Details: true}, func(l apitype.LogLine) error {
		if l.Source == checkSource {
			fmt.Fprintf(w, "    a failed health check wrote: %.*s\n", QuotedWidth, show.Clean(l.Text))
		}
		return nil
	})
}
