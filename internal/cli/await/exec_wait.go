package await

import (
	"context"
	"time"

	"github.com/selfware/selfware/view"
)

// ProblemClient is the part of *client.Client that lists the problems.
type ProblemClient interface {
	Problems(context.Context) (view.Overview, error)
}

// CommandWatch finds out whether a slow move or restore waits for a command of `exec --new`.
type CommandWatch struct {
	askedAt  time.Time
	problems []view.Problem
}

// DescribeWait returns a sentence that names the command which one of the volumes waits for, or "".
func (w *CommandWatch) DescribeWait(ctx context.Context, cl ProblemClient, volumes ...string) string {
	switch {
	case w.askedAt.IsZero(): // most transfers end before the first request
		w.askedAt = time.Now()
	case time.Since(w.askedAt) >= slowStartInterval:
		w.FetchProblems(ctx, cl)
	}
	return w.FindProblem(volumes...).Headline
}

// FetchProblems reads the problems of the cluster. It keeps the previous problems if the request fails.
func (w *CommandWatch) FetchProblems(ctx context.Context, cl ProblemClient) {
	ctx, cancel := context.WithTimeout(ctx, QuoteTimeout)
	defer cancel()
	if all, err := cl.Problems(ctx); err == nil {
		w.problems = all.Problems
	}
	w.askedAt = time.Now()
}

// FindProblem returns the problem about a command that one of the volumes waits for, or the zero value.
func (w *CommandWatch) FindProblem(volumes ...string) view.Problem {
	for _, p := range w.problems {
		for _, name := range volumes {
			if p.ID == string(view.VolumeInUse)+":"+name {
				return p
			}
		}
	}
	return view.Problem{}
}
