package judge

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/decide/verdict"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file reads what the judge needs from the replicated state.

type treeState struct {
	verdict.State
	name       string
	version    treeVersion
	isRollback bool
	// stored is the baseline in the log, or nil.
	stored *site.Baseline
	// allRoutes has every route that is no redirect.
	allRoutes []site.Route
	// down has the children with ports of which no worker serves. The value is verdict.State.StaysDown.
	down map[string]bool
	// canSleep has the children with idle.
	canSleep map[string]bool
}

// treeVersion changes when the evidence so far no longer describes the programs that are being tried.
type treeVersion struct {
	revision int
	secrets  uint64
}

// readTree returns the state of a tree at the cluster time now.
func readTree(t *core.Tree, now time.Duration) *treeState {
	state := &treeState{name: t.Name(), version: treeVersion{revision: t.Version()}, stored: t.Baseline(), down: make(map[string]bool)}
	state.canSleep = make(map[string]bool)
	state.allRoutes = slices.DeleteFunc(slices.Clone(t.Routes()), func(r site.Route) bool { return r.RedirectTo != "" })
	state.Routes = slices.CompactFunc(slices.Clone(state.allRoutes), func(a, b site.Route) bool { return a.Address == b.Address })
	state.isRollback = state.stored == nil && t.Origin() != nil && t.Origin().Rollback
	for _, r := range state.Routes {
		state.down[r.Child()] = true // a pool may have no instances
	}
	t.EachStatus(func(st tree.Status, _ core.Reason) {
		// A worker without ports gets no requests, not even through another child.
		if _, isJob := t.Job(st.Path); isJob || t.Program(st.Path) == nil || len(t.Program(st.Path).Ports) == 0 {
			return
		}
		state.version.secrets = max(state.version.secrets, t.Program(st.Path).SecretVersion)
		w := verdict.Worker{Path: st.Path, Epoch: uint64(st.Epoch), Child: cmp.Or(t.Kin(st.Path), st.Path), Turn: st.Turn}
		if t.Program(st.Path).Idle > 0 {
			state.canSleep[w.Child] = true
		}
		if st.Phase == tree.PhaseRunning && st.NotReady == "" && !st.Supervisor {
			state.Workers = append(state.Workers, w)
		} else if !t.MustFinish(st.Path) { // no site needs a migration to serve
			awaited, _ := t.AwaitedSibling(st.Path)
			state.down[w.Child] = st.Phase == tree.PhaseStopped || st.Phase == tree.PhaseFailed || st.Phase == tree.PhaseFinished || st.Turn == tree.TurnWaits || awaited != ""
		}
	})
	indexes := make(map[string]int, len(state.Workers))
	for i, w := range state.Workers {
		delete(state.down, w.Child)
		indexes[w.Path] = i
	}
	t.EachTrial(func(worker tree.Ref, since time.Duration, policy tree.UpdatePolicy) {
		i, serves := indexes[worker.Path]
		if !serves || policy.MaxErrors == tree.NoErrorLimit {
			return
		}
		servesSince, deadline, isAwaited := t.AnswerTimes(worker.Path)
		state.Trials = append(state.Trials, verdict.Trial{
			Worker: state.Workers[i], Policy: policy, Since: since, Age: max(0, now-servesSince), TimeLeft: deadline - now, IsAwaited: isAwaited,
		})
	})
	return state
}

func (s *treeState) listDownChildren() []string { return slices.Sorted(maps.Keys(s.down)) }

// comparedWith returns the state with what has changed since a baseline.
func (s *treeState) comparedWith(b *site.Baseline) verdict.State {
	state := s.State
	for _, child := range s.listDownChildren() {
		if !slices.Contains(b.Down, child) && !state.StaysDown {
			state.Missing, state.StaysDown = child, s.down[child]
		}
	}
	return state
}
