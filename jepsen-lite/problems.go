package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/view"
)

// problemsClearTimeout is how long the list of problems may take to become empty. A jump of the clock
// stays listed for a minute, and the node's circuit is open for a while after that.
const problemsClearTimeout = 3 * time.Minute

func fetchOverview(ctx context.Context, n lab.Node) (view.Overview, error) {
	c, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP(), Timeout: probeTimeout})
	if err != nil {
		return view.Overview{}, err
	}
	return c.Stale().Problems(ctx)
}

// startRecordingProblems records the problems that each node lists, until stop is called.
func (t *tester) startRecordingProblems(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	nodes := t.memberNodes()
	recorders := make([]listRecorder, len(nodes))
	for i, n := range nodes {
		recorders[i].node = n.Name()
		all.Go(func() { recorders[i].pollUntilDone(ctx, n) })
	}
	return func() {
		cancel()
		all.Wait()
		for _, r := range recorders {
			t.run.Listed, t.run.Summaries = append(t.run.Listed, r.listed...), append(t.run.Summaries, r.summaries...)
		}
	}
}

// listRecorder records the answers of one node.
type listRecorder struct {
	node      string
	listed    []history.Listed
	summaries []history.Summary
	// open has the index in listed of each problem of the last answer. It is nil if the node did not answer.
	open map[listedKey]int
}

// listedKey is equal for as long as a problem does not change.
type listedKey struct {
	id string
	history.Listed
}

func (r *listRecorder) pollUntilDone(ctx context.Context, n lab.Node) {
	for sleepOrCancel(ctx, probeInterval) == nil {
		if o, err := fetchOverview(ctx, n); err == nil {
			r.addAnswer(o, history.Now())
		} else {
			r.open = nil // a node that is down lists nothing
		}
	}
}

func (r *listRecorder) addAnswer(o view.Overview, now history.Time) {
	still := make(map[listedKey]int)
	for _, p := range o.Problems {
		key := listedKey{p.ID, history.Listed{By: r.node, Kind: string(p.Kind), Node: p.Node, Path: p.Path, IsInfo: p.Severity == view.Note, HasDown: p.Down > 0}}
		i, known := r.open[key]
		if !known {
			i, r.listed = len(r.listed), append(r.listed, key.Listed)
			r.listed[i].From = now
		}
		r.listed[i].To, still[key] = now, i
	}
	if r.open == nil || !maps.Equal(r.open, still) || r.summaries[len(r.summaries)-1].Sentence != o.Sentence {
		r.summaries = append(r.summaries, history.Summary{By: r.node, Sentence: o.Sentence, From: now})
	}
	r.summaries[len(r.summaries)-1].To, r.open = now, still
}

// runTrialWithProblemLists calls runTrial while it records the lists of problems, and then waits for the
// lists to become empty.
func (t *tester) runTrialWithProblemLists(ctx context.Context) error {
	defer t.startRecordingProblems(ctx)()
	if err := t.runTrial(ctx); err != nil {
		return err
	}
	t.run.Checkers = append(t.run.Checkers, "problems")
	for end := time.Now().Add(problemsClearTimeout); ; {
		t.run.Uncured = t.pollRemainingProblems(ctx)
		if t.run.Uncured == nil || time.Now().After(end) {
			return nil
		}
		if err := sleepOrCancel(ctx, time.Second); err != nil {
			return err
		}
	}
}

// pollRemainingProblems returns the problems that the nodes still list. Past crashes would stay listed
// for up to an hour, so it resets those children, as the list advises.
func (t *tester) pollRemainingProblems(ctx context.Context) (left []string) {
	for _, n := range t.memberNodes() {
		o, err := fetchOverview(ctx, n)
		if err != nil {
			left = append(left, fmt.Sprintf("%s has no list: %v", n.Name(), err))
		}
		for _, p := range o.Problems {
			if t.isExpectedToClear(p) {
				left = append(left, fmt.Sprintf("%s lists: %s (%s)", n.Name(), p.Headline, p.Cause))
			}
			if last := p.Remedies[len(p.Remedies)-1]; last.Action == "reset" {
				t.resetChild(ctx, n, last.Target)
			}
		}
	}
	return left
}

// isExpectedToClear is false for the load of this machine and the speed of its disk, and for the trees in
// which clients store their values, which are designed to fit on no node.
func (t *tester) isExpectedToClear(p view.Problem) bool {
	name, _, _ := strings.Cut(p.Path, "/")
	shouldRun := slices.ContainsFunc(t.run.Children, func(c history.Child) bool { return strings.HasPrefix(c.Path, name+"/") })
	return p.Kind != view.DiskSlow && p.Kind != view.NodeSaturated && (p.Kind != view.NoNodeFits || shouldRun)
}

func (t *tester) resetChild(ctx context.Context, n lab.Node, path string) {
	c, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP()})
	if err == nil {
		_, err = c.Reset(ctx, path, "the faults are over")
	}
	if err != nil {
		t.logf("cannot reset %s: %v", path, err)
	}
}
