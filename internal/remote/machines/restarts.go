package machines

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// This file names the children that have restarted during an upgrade, which should restart none.

// workersTimeout is how long one machine may take to list the workers. It is longer than status waits for a leader.
const workersTimeout = 20 * time.Second

// fetchWorkers returns the workers that are no jobs, by path, from the first machine that answers. It returns nil if none does.
func (o *Operator) fetchWorkers(ctx context.Context, machines []*machine) map[string]apitype.ChildStatus {
	for _, m := range machines {
		ctx, cancel := context.WithTimeout(ctx, workersTimeout)
		s, err := decodeAnswer[apitype.Status](o.runNodeCommand(ctx, m, "status", "--json"))
		cancel()
		if err != nil {
			continue
		}
		workers := make(map[string]apitype.ChildStatus)
		for _, t := range s.Trees {
			for _, c := range t.Children {
				if !c.Supervisor && c.Job == nil {
					workers[c.Path] = c
				}
			}
		}
		return workers
	}
	return nil
}

// printRestarts names the workers that were running before, and have another run afterwards.
func (o *Operator) printRestarts(before, after map[string]apitype.ChildStatus) {
	if before == nil || after == nil {
		o.printLine("It is not known whether children restarted during the upgrade; see `selfware-node events`.")
		return
	}
	var paths []string
	for _, path := range slices.Sorted(maps.Keys(after)) {
		was, is := before[path], after[path]
		hasNewRun := is.Epoch != was.Epoch || is.Restarts > was.Restarts // a node without a leader restarts a child in its epoch
		if was.Status == tree.PhaseRunning && hasNewRun && is.Status != tree.PhaseStopped && is.Status != tree.PhaseFinished {
			paths = append(paths, path)
		}
	}
	if len(paths) > 0 {
		o.printLine(textutil.BlankUnprintable(textutil.AndList(paths)) + " restarted during the upgrade; `selfware-node events` says why.")
	}
}
