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

// cureTime is how long the list may take to become empty. A clock that has jumped counts for a minute,
// and the node's circuit is open for a while after that.
const cureTime = 3 * time.Minute

func problemsOf(ctx context.Context, n lab.Node) ([]view.Problem, error) {
	c, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP(), Timeout: probeTime})
	if err != nil {
		return nil, err
	}
	o, err := c.Stale().Problems(ctx)
	return o.Problems, err
}

// readLists notes what each node lists, until stop is called.
func (t *tester) readLists(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	nodes := t.here()
	lists := make([][]history.Listed, len(nodes))
	for i, n := range nodes {
		all.Go(func() { lists[i] = readList(ctx, n) })
	}
	return func() {
		cancel()
		all.Wait()
		for _, list := range lists {
			t.run.Listed = append(t.run.Listed, list...)
		}
	}
}

func readList(ctx context.Context, n lab.Node) (all []history.Listed) {
	var open map[string]int // by the id of a problem
	for pause(ctx, probeEvery) == nil {
		problems, _ := problemsOf(ctx, n) // a node that is down lists nothing
		still := make(map[string]int)
		for _, p := range problems {
			if p.Path != "" { // faults are done to nodes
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

// listedTrial is trial, with the lists read meanwhile and until they are empty.
func (t *tester) listedTrial(ctx context.Context) error {
	defer t.readLists(ctx)()
	if err := t.trial(ctx); err != nil {
		return err
	}
	t.run.Checkers = append(t.run.Checkers, "problems")
	for end := time.Now().Add(cureTime); ; {
		if t.run.Uncured = t.uncured(ctx); t.run.Uncured == nil || time.Now().After(end) {
			return nil
		}
		if err := pause(ctx, time.Second); err != nil {
			return err
		}
	}
}

// uncured returns what the nodes still list. Crashes that are over would stay for up to an hour, so it
// resets those children, as the list advises.
func (t *tester) uncured(ctx context.Context) (left []string) {
	for _, n := range t.here() {
		problems, err := problemsOf(ctx, n)
		if err != nil {
			left = append(left, fmt.Sprintf("%s has no list: %v", n.Name(), err))
		}
		for _, p := range problems {
			if t.curable(p) {
				left = append(left, fmt.Sprintf("%s lists: %s (%s)", n.Name(), p.Headline, p.Cause))
			}
			if last := p.Remedies[len(p.Remedies)-1]; last.Action == "reset" {
				t.reset(ctx, n, last.Target)
			}
		}
	}
	return left
}

// curable is false for the speed of this machine's disk, and for the trees in which clients store their
// values: those are made to fit on no node.
func (t *tester) curable(p view.Problem) bool {
	name, _, _ := strings.Cut(p.Path, "/")
	shouldRun := slices.ContainsFunc(t.run.Children, func(c history.Child) bool { return strings.HasPrefix(c.Path, name+"/") })
	return p.Kind != view.DiskSlow && (p.Kind != view.NoNodeFits || shouldRun)
}

func (t *tester) reset(ctx context.Context, n lab.Node, path string) {
	c, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP()})
	if err == nil {
		_, err = c.Reset(ctx, path, "the faults are over")
	}
	if err != nil {
		t.say("cannot reset %s: %v", path, err)
	}
}
