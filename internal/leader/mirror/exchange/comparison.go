package exchange

import (
	"slices"
	"time"

	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// This file lets the weekly comparisons take turns, so that each node takes part in one at a time.

// comparisonTurns has the turn that was last given on each node, by the node's id. It covers the time until the reports show
// the comparison.
type comparisonTurns map[string]comparisonTurn

type comparisonTurn struct {
	mirrorID uint64
	givenAt  time.Time
}

// takeComparisonTurn reports whether the standby of a mirror has asked to compare the copies, and may begin now.
func (e *Exchange) takeComparisonTurn(mirrorID uint64, home, standby string) bool {
	if own, _ := e.Report(standby, mirrorID); !own.IsComparisonDue {
		return false
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, node := range []string{home, standby} {
		latest, turn := e.reports[node], e.turns[node]
		mayBeComparing := time.Since(latest.at) >= reportLifetime || slices.ContainsFunc(latest.all, func(r steps.Report) bool { return r.IsComparing })
		if mayBeComparing || turn.mirrorID != mirrorID && time.Since(turn.givenAt) < reportLifetime {
			return false
		}
	}
	turn := comparisonTurn{mirrorID, time.Now()}
	e.turns[home], e.turns[standby] = turn, turn
	return true
}
