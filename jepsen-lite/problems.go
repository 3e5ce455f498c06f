package main

import (
	"context"
	"fmt"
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

func fetchProblems(ctx context.Context, n lab.Node) ([]view.Problem, error) {
	c, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP(), Timeout: probeTimeout})
	if err != nil {
		return nil, err
	}
	o, err := c.Stale().Problems(ctx)
	return o.Problems, err
}

// startRecordingProblems records the problems that each node lists, until stop is called.
func (t *tester) startRecordingProblems(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	nodes := t.memberNodes()
	lists := make([][]history.Listed, len(nodes))
	for i, n := range nodes {
		all.Go(func() { lists[i] = recordProblemsOfNode(ctx, n) })
	}
	return func() {
		cancel()
		all.Wait()
		for _, list := range lists {
			t.run.Listed = append(t.run.Listed, list...)
		}
	}
}

func recordProblemsOfNode(ctx context.Context, n lab.Node) (all []history.Listed) {
	var open map[string]int // by the id of a problem
	for sleepOrCancel(ctx, probeInterval) == nil {
		problems, _ := fetchProblems(ctx, n) // a node that is down lists nothing
		still := make(map[string]int)
		for _, p := range problems {
			if p.Path != "" { // faults affect nodes, not children
				continue
			}
			i, known := open[p.ID]
			if !known {
				i, all = len(all), append(all, history.Listed{By: n.Name(), Kind: string(p.Kind), Node: p.Node, From: history.Now()})
			}
			all[i].To, still[p.ID] = history.Now(), i
		}
		open = still
	}
	return all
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
		problems, err := fetchProblems(ctx, n)
		if err != nil {
			left = append(left, fmt.Sprintf("%s has no list: %v", n.Name(), err))
		}
		for _, p := range problems {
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
