package await

import (
	"context"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/process/redact"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// otherProblemsDelay is how long a wait must make no progress before it prints the problems of the trees that its own trees
// depend on, and warnings about the whole cluster or its load. They may be the cause of a long wait, but
// an ordinary deploy should not repeat them.
const otherProblemsDelay = 30 * time.Second

// waitProblems prints the warnings and critical problems of status while a command waits for trees.
type waitProblems struct {
	w              io.Writer
	cl             *client.Client
	trees          []string
	related        []string // the result of fetchRelatedTrees, once the wait has stalled
	secretEnv      []string // see Change
	began, askedAt time.Time
	advancedAt     time.Time       // when an update last completed a worker, or else began
	done           map[string]int  // the workers that the update of each tree has completed
	printed        map[string]bool // by the id of a problem: whether it was printed with output
}

func newWaitProblems(w io.Writer, cl *client.Client, trees, secretEnv []string) *waitProblems {
	now := time.Now()
	return &waitProblems{
		w: w, cl: cl, trees: trees, secretEnv: secretEnv, began: now, advancedAt: now, done: make(map[string]int), printed: make(map[string]bool),
	}
}

// recordProgress notes whether the update of a tree has advanced.
func (s *waitProblems) recordProgress(t apitype.TreeStatus, now time.Time) {
	if r := t.Rollout; r != nil && r.Status == tree.RolloutUpdating && r.Done > s.done[t.Name] {
		s.done[t.Name], s.advancedAt = r.Done, now
	}
}

func (s *waitProblems) hasStalled(now time.Time) bool {
	return now.Sub(s.advancedAt) >= otherProblemsDelay
}

// printNew prints each problem once, and a second time if the output of its program arrives later.
func (s *waitProblems) printNew(ctx context.Context, now time.Time) {
	if now.Sub(s.askedAt) < slowStartInterval {
		return
	}
	s.askedAt = now
	ctx, cancel := context.WithTimeout(ctx, QuoteTimeout)
	defer cancel()
	all, _ := s.cl.Problems(ctx) // the wait goes on without them
	if s.related == nil && s.hasStalled(now) {
		s.related = fetchRelatedTrees(ctx, s.cl, s.trees)
	}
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
		show.Problems(s.w, fresh, show.ShownProblems, console.Style())
	}
}

func (s *waitProblems) isRelevant(p view.Problem, now time.Time) bool {
	if p.Severity == view.Note || p.Kind == view.UpdateHalted || p.Kind == view.UpdateReverted || p.Kind == view.MixedRevisions { // the wait reports these itself
		return false
	}
	switch name := tree.TreeName(p.Path); {
	case p.Path == "":
		isNodeFault := p.Node != "" && p.Kind != view.NodeSaturated && p.Kind != view.DiskSlow
		return isNodeFault || p.Severity == view.Act || p.Down > 0 || s.hasStalled(now)
	case slices.Contains(s.trees, name):
		return now.Sub(s.began) >= slowStartInterval // the change may be about to fix the problem
	default:
		return slices.Contains(s.related, name)
	}
}

// fetchRelatedTrees returns the names of some trees, and of all trees that they use or wait for, directly or not. It returns
// nil if ctx ends first.
func fetchRelatedTrees(ctx context.Context, cl *client.Client, trees []string) []string {
	related := slices.Clone(trees)
	for i := 0; i < len(related); i++ {
		t, _ := treefile.FetchRunning(ctx, cl, related[i]) // a token for one tree may not read the others
		if ctx.Err() != nil {
			return nil
		}
		for _, path := range listDependencies(t) {
			if name := tree.TreeName(path); !slices.Contains(related, name) {
				related = append(related, name)
			}
		}
	}
	return related
}

// listDependencies returns the paths that a tree names in after, uses and hosts.
func listDependencies(t tree.Spec) []string {
	paths := slices.Clone(t.After)
	for _, p := range treefile.Programs(t) {
		paths = append(paths, p.Used()...)
		if p.Container == nil {
			continue
		}
		for _, target := range p.Container.Hosts {
			if strings.Contains(target, "/") { // not an address
				paths = append(paths, target)
			}
		}
	}
	return paths
}
