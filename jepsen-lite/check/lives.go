package check

import (
	"slices"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// life is one process of a child.
type life struct {
	history.Beat              // the Born beat
	last         history.Time // the last time at which it certainly ran
	term         history.Time // when it was asked to stop; 0 if never
	gone         history.Time // Never if its exit was not seen
	segments     []span       // the times in which it ran without a long stall
}

// span is an interval of time.
type span struct{ from, to history.Time }

func (s span) length() time.Duration { return s.to.Sub(s.from) }

// intersect returns the common part of two spans. If there is none, its length is negative.
func (s span) intersect(o span) span { return span{max(s.from, o.from), min(s.to, o.to)} }

// stallThreshold is how long a life must send no heartbeat to count as stalled. Running lives are
// recorded every 200 ms.
const stallThreshold = 400 * time.Millisecond

// livesByChild returns all processes of a run by child, in the order in which they started.
func (in *Input) livesByChild() map[string][]*life {
	byID := make(map[int]*life)
	byChild := make(map[string][]*life)
	for _, b := range in.Beats {
		if b.Type == history.Born {
			l := &life{Beat: b, last: b.Time, gone: history.Never, segments: []span{{b.Time, b.Time}}}
			byID[b.Life] = l
			byChild[b.Child] = append(byChild[b.Child], l)
			continue
		}
		if l := byID[b.Life]; l != nil {
			l.addBeat(b)
		}
	}
	for _, lives := range byChild {
		slices.SortFunc(lives, func(a, b *life) int { return int(a.Time - b.Time) })
	}
	return byChild
}

func (l *life) addBeat(b history.Beat) {
	switch b.Type {
	case history.Gone:
		l.gone = b.Time
		return
	case history.Term:
		if l.term == 0 {
			l.term = b.Time
		}
	}
	if b.Time.Sub(l.last) > stallThreshold+l.Every {
		l.segments = append(l.segments, span{b.Time, b.Time})
	}
	l.last = max(l.last, b.Time)
	l.segments[len(l.segments)-1].to = l.last
}

// wholeLifetime returns one span from the start to the last heartbeat, including stalls.
func (l *life) wholeLifetime() []span { return []span{{l.Time, l.last}} }

// runningSpans returns the times in which l counts as running. Stalls are excluded only if its node was
// frozen, because no other fault excuses a process that stalls and then continues.
func (in *Input) runningSpans(l *life) []span {
	if in.wasFrozenMatching(l, func(history.Effect) bool { return true }) {
		return l.segments
	}
	return l.wholeLifetime()
}

// childByPath returns the workload's description of a child.
func (in *Input) childByPath(path string) history.Child {
	for _, c := range in.Run.Children {
		if c.Path == path {
			return c
		}
	}
	return history.Child{Path: path}
}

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
