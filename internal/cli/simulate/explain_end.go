package simulate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file finds out when a schedule repeats itself, and describes how it goes on.

// windowStateKey encodes everything that determines the next decisions: the ages of the counted restarts
// of the target and of the supervisors above it, the number of crashes on the current node, and the delay of
// the latest retry if delays grow.
func (l *crashLoop) windowStateKey() string {
	var b strings.Builder
	for _, path := range append(slices.Clone(l.target.above), l.target.path) {
		st, _ := l.tree.Child(path)
		l.countedRestarts[path] = slices.DeleteFunc(l.countedRestarts[path], func(at time.Duration) bool { return l.now-at > st.Budget.Period })
		fmt.Fprint(&b, path, " ")
		for _, at := range l.countedRestarts[path] {
			fmt.Fprint(&b, l.now-at, " ")
		}
	}
	here := 0
	for _, s := range slices.Backward(l.schedule.Steps) {
		if s.Verdict == tree.VerdictMove {
			break
		}
		here++
	}
	if l.schedule.MoveAfter > 0 {
		fmt.Fprint(&b, min(here, l.schedule.MoveAfter))
	}
	if hasGrowingRetries(l.spec.Children) {
		fmt.Fprint(&b, " ", l.retryDelay)
	}
	return b.String()
}

// markEndless ends a schedule that repeats for ever with the given period. Either on_exhausted keeps
// restarting, or the topmost path with counted restarts never exceeds its limit because its window is
// too short.
func (l *crashLoop) markEndless(period time.Duration) {
	l.schedule.Endless = true
	if l.beyondLimit {
		l.schedule.End = fmt.Sprintf("it never ends: the same repeats every %v (on_exhausted)", period)
		return
	}
	top, most := l.target.path, tree.Budget{}
	for _, s := range l.schedule.Steps {
		switch {
		case s.Verdict != tree.VerdictRestart && s.Verdict != tree.VerdictMove:
		case len(s.Path) < len(top):
			top, most = s.Path, s.Window
		case s.Path == top && s.Window.Used > most.Used:
			most = s.Window
		}
	}
	l.schedule.End = fmt.Sprintf("it never ends: the same repeats every %v, and %s never has more than %d of %d restarts in %v",
		period, top, most.Used, most.Max, most.Period)
}

// hasGrowingRetries reports whether any child at or below children has a retry delay that doubles.
func hasGrowingRetries(children []tree.ChildSpec) bool {
	return slices.ContainsFunc(children, func(c tree.ChildSpec) bool {
		return c.OnExhausted != nil && c.OnExhausted.RetryMax > 0 || hasGrowingRetries(c.Children)
	})
}

// describeTreeRetry says what follows when a tree with retry_after has failed.
func describeTreeRetry(s *tree.Spec) string {
	end := fmt.Sprintf("the tree has failed and is stopped; %v later it starts again with no restarts counted (on_exhausted), and the same follows", s.RetryAfter)
	if s.RetryMax > s.RetryAfter {
		end += fmt.Sprintf(", with a delay that doubles up to %v", s.RetryMax)
	}
	return end
}
