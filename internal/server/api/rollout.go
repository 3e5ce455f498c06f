package api

import (
	"context"
	"math"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// maxListedPaths limits how many children an answer names.
const maxListedPaths = 100

func (p *stateReader) rolloutStatus(t *core.Tree) *apitype.Rollout {
	r, ok := t.Rollout()
	if !ok {
		return nil
	}
	st := &apitype.Rollout{
		Status: r.Phase, Done: r.Done, Total: r.Total, By: r.By, Why: p.names.replaceIDs(r.Why),
		Trying: r.Trying[:min(len(r.Trying), maxListedPaths)], Paused: r.Paused, Canary: r.Canary, OnlySecrets: r.OnlySecrets,
		Migration: r.Migration, Correction: r.Correction, SuspectNodes: p.reports.NodesAwaitedByUpdate(p.v, t),
		SecondsLeft: int(math.Ceil(t.EstimateRollout().Seconds())),
	}
	for _, path := range r.Trying {
		if c, found := t.Find(path); found && c.WaitsForMemory() {
			st.MemoryWaits++
			st.MemoryNodes = append(st.MemoryNodes, p.names.nameOf(c.Node()))
		}
	}
	slices.Sort(st.MemoryNodes)
	st.MemoryNodes = slices.Compact(st.MemoryNodes)
	if r.Next > 0 {
		at := p.wallTime(r.Next)
		st.Until = &at
	}
	if r.Phase == tree.RolloutReverting || r.Phase == tree.RolloutReverted {
		st.Skipped = listSkipped(t)
	}
	if r.Phase == tree.RolloutReverted {
		for _, d := range t.Decisions(t.Root(), nil) {
			if d.Verdict == tree.VerdictUpdate {
				st.RevertedAt = p.wallTime(d.Time)
			}
		}
	}
	return st
}

// listSkipped returns the first of the finished children that a rollback did not run again.
func listSkipped(t *core.Tree) []string {
	paths := t.Skipped()
	return paths[:min(len(paths), maxListedPaths)]
}

// rolloutHandler returns the handler of the route that pauses, resumes or rolls back the update of a tree.
func (s *Server) rolloutHandler(verb tree.RolloutVerb) handler[verbInput, answer[apitype.Done]] {
	return func(ctx context.Context, in *verbInput) (*answer[apitype.Done], error) {
		if in.Body.Version > 0 && verb != tree.RolloutRevert {
			return nil, badRequest("only revert takes a version, not %s", verb)
		}
		if err := s.checkRolloutAllowed(ctx, verb, in.Body); err != nil {
			return nil, err
		}
		cmd, err := s.commandFor(view.Action{Operation: fsm.VerbRollout + string(verb), Target: in.Body.Path, Version: in.Body.Version})
		if err != nil {
			return nil, err
		}
		accepted := "rollout " + string(verb) + " of " + in.Body.Path + " is accepted"
		if verb == tree.RolloutRevert {
			return s.submitRollback(ctx, in.Written, cmd, accepted)
		}
		return s.submitCommand(ctx, in.Written, cmd, accepted)
	}
}
