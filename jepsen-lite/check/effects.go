package check

import (
	"slices"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// effectsOfKind returns the matching effects of all faults, in recorded order. Checkers base their
// exceptions on these effects, not on the names of nemeses.
func (in *Input) effectsOfKind(kind history.EffectKind) (all []history.Effect) {
	for _, f := range in.Faults {
		for _, e := range f.Effects {
			if e.Kind == kind {
				all = append(all, e)
			}
		}
	}
	return all
}

// wasFrozenMatching reports whether l was frozen with its whole node by an effect that matches.
func (in *Input) wasFrozenMatching(l *life, match func(history.Effect) bool) bool {
	return slices.ContainsFunc(in.effectsOfKind(history.Frozen), func(e history.Effect) bool {
		return slices.Contains(e.Nodes, l.Node) && l.Time < e.From && e.From <= l.last && match(e)
	})
}
