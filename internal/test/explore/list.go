package main

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// shallow are all scopes but the largest. All are closed.
func shallow() []*scope {
	flat2, flat3 := flats(2), flats(3)
	some := match(flat3, "PPP", "PTM")
	return slices.Concat(
		exhausted(flat2),
		// Nodes that restart children alone.
		happen(limits{ends: 3, losses: 1}, 2, lending(2, match(flats(1), "one P", "one T"))),
		happen(limits{ends: 3, losses: 1}, 2, lending(2, moving(match(flats(1), "one P")))),
		happen(limits{ends: 1, losses: 1}, 2, lending(2, exclusive(match(flats(1), "one P")))),
		happen(limits{ends: 3, losses: 1, asks: 1}, 2, asking("reset", lending(2, match(flats(1), "one P")))),
		// Every strategy with every type of three children.
		happen(limits{ends: 2}, 1, flat3),
		happen(limits{ends: 1, asks: 1}, 1, flat3),
		// Budgets, and what they are spent on.
		happen(limits{ends: 1, asks: 1}, 1, budget(0, "", match(flat3, "PPP", "PTM"))),
		happen(limits{ends: 3}, 1, budget(2, "", some)),
		happen(limits{ends: 3}, 1, budget(1, tree.ScopeSupervisor, some)),
		happen(limits{ends: 1, fatals: 1, asks: 1}, 1, some),
		happen(limits{ends: 2, asks: 1}, 1, slower(match(flat2, "PP", "TM"))),
		// Every strategy in every strategy, with every type of the inner supervisor.
		happen(limits{ends: 2}, 1, nested(perm, perm, trans)),
		happen(limits{ends: 1, asks: 1}, 1, nested(trans, temp, perm)),
		happen(limits{ends: 3}, 1, deepest()),
		// Two nodes.
		happen(limits{ends: 1, losses: 1}, 2, flat2),
		happen(limits{ends: 2}, 2, moving(flat2)),
		happen(limits{asks: 1, losses: 1}, 2, match(flat2, "PT")),
		happen(limits{ends: 1, losses: 1}, 2, exclusive(match(flat2, "PP", "PT", "TM"))),
		happen(limits{ends: 1, losses: 2}, 2, exclusive(flats(1))),
		happen(limits{ends: 1, asks: 1}, 2, match(flat2, "PP", "PM")),
		happen(limits{ends: 1, asks: 2}, 1, edited(match(flat2, "PT", "TM"))),
		// Supervisors that end with their significant children.
		happen(limits{ends: 2, asks: 1}, 1, significant(tree.AutoAny, match(flat2, "TM", "TT"))),
		happen(limits{ends: 2, asks: 1}, 1, significant(tree.AutoAll, match(flat2, "TM", "TT"))),
		happen(limits{ends: 2}, 1, significant(tree.AutoAny, nested(perm, trans, temp))),
		happen(limits{ends: 3}, 1, significant(tree.AutoAll, nested(temp, trans, temp))),
		// What children say, and edits that are carried out child by child.
		happen(limits{ends: 2, words: 1}, 1, flat2),
		happen(limits{ends: 1, words: 1}, 2, flat2),
		happen(limits{ends: 1, asks: 1}, 1, rolling(false, edited(flat2))),
		happen(limits{ends: 1, asks: 1}, 1, rolling(true, edited(flat2))),
		happen(limits{ends: 2, asks: 1}, 1, rolling(true, edited(match(flat2, "PT")))),
		// The words of an operator about a rollout.
		happen(limits{ends: 1, asks: 2}, 1, asking("edit rollout", rolling(false, edited(match(flat2, "PT"))))),
		happen(limits{ends: 1, asks: 2}, 1, asking("edit rollout", rolling(true, edited(match(flat2, "PT"))))),
		happen(limits{ends: 1, asks: 1, pauses: 1}, 1, asking("edit", rolling(true, edited(match(flat2, "PT"))))),
		happen(limits{asks: 1, pauses: 1}, 1, asking("edit", rolling(false, edited(flat2)))),
		happen(limits{asks: 2, pauses: 1}, 1, asking("edit rollout", rolling(false, edited(match(flat2, "one PT", "all PT"))))),
		happen(limits{asks: 1, pauses: 1}, 1, asking("edit", edited(match(nested(perm, perm, trans), " P(")))),
		// Pools, and edits of their files.
		happen(limits{ends: 1, asks: 1}, 1, pools()),
		happen(limits{asks: 2}, 1, pools()),
		happen(limits{asks: 1, pauses: 1}, 1, pools()),
		happen(limits{ends: 1, asks: 1}, 1, rolling(true, pools())),
		// An instance on each node.
		happen(limits{ends: 1, losses: 1}, 2, everywhere()),
		happen(limits{asks: 1}, 2, everywhere()),
		happen(limits{asks: 1, pauses: 1}, 2, asking("drain", everywhere())),
		// A tree after another one, with another one after it.
		happen(limits{ends: 1, others: 1}, 1, between(flat2)),
		happen(limits{asks: 1, others: 1}, 1, asking("stop start restart", between(match(flat2, "PT")))),
		happen(limits{pauses: 1, others: 1}, 1, between(match(flat2, "PT"))),
		happen(limits{pauses: 1, others: 2}, 1, between(match(flat2, "one PP"))),
		paused(flat2),
	)
}

// exhausted are the scopes with children that have a rule for when they cannot be kept running.
func exhausted(flat2 []*scope) (all []*scope) {
	one := match(flats(1), "one P")
	for _, after := range []time.Duration{0, 2 * period} {
		all = slices.Concat(all,
			happen(limits{ends: 3}, 1, exhausting(after, flat2)),
			happen(limits{ends: 2, asks: 1}, 1, exhausting(after, budget(0, "", edited(match(flat2, "PP", "PT"))))),
			happen(limits{ends: 2}, 1, exhausting(after, budget(1, tree.ScopeSupervisor, match(flat2, "PP")))),
			happen(limits{ends: 2, pauses: 1}, 1, exhausting(after, budget(0, "", match(flat2, "PP")))),
			happen(limits{ends: 3}, 1, exhausting(after, match(nested(perm, perm, trans), "P PT", "T PT"))),
			happen(limits{ends: 2}, 1, exhausting(after, budget(0, "", significant(tree.AutoAny, match(flat2, "TT", "TM"))))),
			happen(limits{ends: 1, others: 1}, 1, exhausting(after, budget(0, "", between(match(flat2, "PP"))))),
			happen(limits{ends: 3, losses: 1}, 2, exhausting(after, lending(2, one))),
			happen(limits{ends: 1, losses: 1}, 2, exhausting(after, budget(0, "", exclusive(one)))),
		)
	}
	return all
}

// paused are the scopes in which an operator pauses paths and nodes.
func paused(flat2 []*scope) []*scope {
	return slices.Concat(
		// Pauses, with each verb and type of child.
		happen(limits{ends: 1, pauses: 1, asks: 1}, 1, flat2),
		happen(limits{ends: 2, pauses: 1}, 1, match(flat2, "PT")),
		happen(limits{ends: 1, pauses: 1, asks: 1}, 1, budget(0, "", flat2)),
		happen(limits{ends: 1, pauses: 1}, 1, match(nested(perm, perm, trans), "P PT)", "M PT)")),
		happen(limits{ends: 1, pauses: 1, losses: 1}, 2, match(flat2, "rest PT")),
		// Pauses of nodes, which may go down and come back meanwhile.
		happen(limits{ends: 1, repairs: 1}, 2, flat2),
		happen(limits{ends: 1, repairs: 1, losses: 1}, 2, match(flat2, "all PT")),
		happen(limits{repairs: 1, losses: 1}, 2, exclusive(match(flat2, "PP"))),
		happen(limits{repairs: 1, pauses: 1}, 2, match(flat2, "PT")),
		happen(limits{repairs: 1, asks: 1}, 2, match(flat2, "PT")),
	)
}

// slower has back-off, and a tree that starts again after it has failed.
func slower(all []*scope) []*scope {
	return with("back-off, retry_after", all, func(_ *scope, s *tree.Spec) {
		s.RestartPolicy.Backoff, s.RetryAfter = tree.Backoff{Kind: tree.Fixed, Base: period}, period
	})
}

// moving has children that move after a crash.
func moving(all []*scope) []*scope {
	return with("move_after", all, func(_ *scope, s *tree.Spec) {
		for i := range s.Children {
			s.Children[i].MoveAfter = 1
		}
	})
}

// deep are those of "make soak".
func deep() []*scope {
	flat2, flat3 := flats(2), flats(3)
	return with("deep", slices.Concat(
		happen(limits{ends: 2, asks: 1}, 1, flat3),
		happen(limits{ends: 1, losses: 1}, 2, flat3),
		happen(limits{ends: 1, losses: 1}, 2, exclusive(flat3)),
		happen(limits{ends: 2, asks: 1}, 1, nested(perm, perm, trans)),
		happen(limits{ends: 1, losses: 1}, 2, nested(perm, perm, trans)),
		happen(limits{ends: 2, asks: 1, losses: 1}, 2, flat2),
		happen(limits{ends: 1, asks: 1, losses: 1}, 2, exclusive(flat2)),
		happen(limits{ends: 4, fatals: 1}, 1, budget(2, "", flat3)),
		happen(limits{ends: 4}, 1, budget(2, tree.ScopeSupervisor, flat3)),
		happen(limits{ends: 2, asks: 2}, 1, edited(flat2)),
		happen(limits{ends: 2, asks: 2}, 1, rolling(true, edited(flat2))),
		happen(limits{ends: 1, asks: 1, losses: 1}, 2, rolling(true, edited(flat2))),
		happen(limits{ends: 2, words: 2, losses: 1}, 2, flat2),
		happen(limits{ends: 1, pauses: 1}, 1, nested(perm, perm, trans)),
		happen(limits{ends: 1, pauses: 1, losses: 1}, 2, flat2),
		happen(limits{ends: 1, repairs: 1, losses: 1}, 2, flat2),
		happen(limits{ends: 1, asks: 2, pauses: 1}, 1, asking("edit rollout", rolling(true, edited(flat2)))),
		happen(limits{ends: 1, asks: 1, pauses: 1, losses: 1}, 2, asking("edit", rolling(true, edited(flat2)))),
		happen(limits{ends: 1, asks: 1, pauses: 1}, 1, nested(perm, perm, trans)),
		happen(limits{ends: 1, asks: 2, pauses: 1}, 1, asking("scale edit", rolling(true, pools()))),
		happen(limits{ends: 3, losses: 2}, 2, lending(2, match(flats(1), "one"))),
		happen(limits{ends: 3, losses: 1, pauses: 1}, 2, lending(2, match(flats(1), "one"))),
		happen(limits{ends: 3, asks: 1, losses: 1}, 2, lending(2, match(flats(1), "one"))),
		happen(limits{ends: 3, losses: 1}, 2, lending(2, match(flat2, "one"))),
		happen(limits{ends: 1, asks: 1, losses: 1}, 2, everywhere()),
		happen(limits{ends: 1, asks: 1, pauses: 1, others: 1}, 1, between(flat2)),
	), func(sc *scope, _ *tree.Spec) { sc.limit = 1_000_000 })
}

// scopes are those to explore, by parts of their names if there are any.
func scopes(deeper bool, parts []string) []*scope {
	all := shallow()
	if deeper {
		all = append(all, deep()...)
	}
	if len(parts) > 0 {
		all = match(all, parts...)
	}
	return all
}
