package cli

import (
	"context"
	"time"

	"github.com/selfware/selfware/view"
)

// problemClient is the part of *client.Client that lists the problems.
type problemClient interface {
	Problems(context.Context) (view.Overview, error)
}

// commandWatch finds out whether a slow move or restore waits for a command of `exec --new`.
type commandWatch struct {
	askedAt  time.Time
	problems []view.Problem
}

// describeWait returns a sentence that names the command which one of the volumes waits for, or "".
func (w *commandWatch) describeWait(ctx context.Context, cl problemClient, volumes ...string) string {
	switch {
	case w.askedAt.IsZero(): // most transfers end before the first request
		w.askedAt = time.Now()
	case time.Since(w.askedAt) >= slowStartInterval:
		w.fetchProblems(ctx, cl)
	}
	return w.findProblem(volumes...).Headline
}

// fetchProblems keeps the previous problems if the request fails.
func (w *commandWatch) fetchProblems(ctx context.Context, cl problemClient) {
	ctx, cancel := context.WithTimeout(ctx, quoteTimeout)
	defer cancel()
	if all, err := cl.Problems(ctx); err == nil {
		w.problems = all.Problems
	}
	w.askedAt = time.Now()
}

// findProblem returns the problem about a command that one of the volumes waits for, or the zero value.
func (w *commandWatch) findProblem(volumes ...string) view.Problem {
	for _, p := range w.problems {
		for _, name := range volumes {
			if p.ID == string(view.VolumeInUse)+":"+name {
				return p
			}
		}
	}
	return view.Problem{}
}
