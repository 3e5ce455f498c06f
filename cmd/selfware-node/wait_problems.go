package main

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/process/redact"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// otherProblemsDelay is how long a wait must last before it prints problems outside its trees. They may be the cause of a
// long wait, but an ordinary deploy should not repeat them.
const otherProblemsDelay = 30 * time.Second

// waitProblems prints the warnings and critical problems of status while a command waits for trees.
type waitProblems struct {
	w              io.Writer
	cl             *client.Client
	trees          []string
	secretEnv      []string // see awaitedChange
	began, askedAt time.Time
	printed        map[string]bool // by the id of a problem: whether it was printed with output
}

func newWaitProblems(w io.Writer, cl *client.Client, trees, secretEnv []string) *waitProblems {
	now := time.Now()
	return &waitProblems{w: w, cl: cl, trees: trees, secretEnv: secretEnv, began: now, askedAt: now, printed: make(map[string]bool)}
}

// printNew prints each problem once, and a second time if the output of its program arrives later.
func (s *waitProblems) printNew(ctx context.Context, now time.Time) {
	if now.Sub(s.askedAt) < slowStartInterval {
		return
	}
	s.askedAt = now
	ctx, cancel := context.WithTimeout(ctx, quoteTimeout)
	defer cancel()
	all, _ := s.cl.Problems(ctx) // the wait goes on without them
	fresh := view.Overview{Sentence: "Meanwhile, status reports:", Now: all.Now}
	for _, p := range all.Problems {
		if p.Kind == view.Updating && p.Cause != "" && now.Sub(s.began) >= otherProblemsDelay {
			p.Severity = view.Watch // a rollback to a revision that crashes too takes long, so its cause must not wait
		}
		hadOutput, wasPrinted := s.printed[p.ID]
		isNew := !wasPrinted || !hadOutput && len(p.Output) > 0
		if isNew && s.isRelevant(p, now) {
			s.printed[p.ID] = len(p.Output) > 0
			for i, line := range p.Output {
				p.Output[i] = redact.Values(line, s.secretEnv)
			}
			fresh.Problems = append(fresh.Problems, p)
		}
	}
	fresh.Watch = len(fresh.Problems) // for the number of problems that are not shown
	if len(fresh.Problems) > 0 {
		show.Problems(s.w, fresh, show.ShownProblems, outputStyle())
	}
}

func (s *waitProblems) isRelevant(p view.Problem, now time.Time) bool {
	if p.Severity == view.Note || p.Kind == view.UpdateHalted || p.Kind == view.UpdateReverted { // the wait reports a failed update itself
		return false
	}
	stopsChildren := p.Path == "" && (p.Severity == view.Act || p.Down > 0)
	return stopsChildren || slices.Contains(s.trees, tree.TreeName(p.Path)) || now.Sub(s.began) >= otherProblemsDelay
}
