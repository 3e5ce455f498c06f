package spec

import (
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// checkRestartWindow reports a restart limit that can never be reached, and then returns false. The
// first and the last of restarts+1 failures are at least as far apart as the sum of the back-offs
// between them. If that sum is longer than the window, the first failure no longer counts when the last
// one happens, and the supervisor never gives up.
func (r *reader) checkRestartWindow(n *node, p tree.RestartPolicy, restarts int) bool {
	total, sum := sumBackoffs(p.Backoff, restarts)
	if total <= p.MaxSeconds {
		return true
	}
	what := "fixed back-off " + formatSeconds(p.Backoff.Base)
	if p.Backoff.Kind == tree.Exponential {
		what = fmt.Sprintf("exponential back-off %s to %s", formatSeconds(p.Backoff.Base), formatSeconds(p.Backoff.Max))
	}
	r.addError(n, "lower the back-off or max_restarts, or raise max_seconds to "+formatSecondsNumber(total)+" or more",
		"max_restarts %d with %s needs %s = %s, longer than max_seconds %s: the restart limit can never be reached",
		restarts, what, sum, formatSeconds(total), formatSeconds(p.MaxSeconds))
	return false
}

func formatSeconds(d time.Duration) string { return formatSecondsNumber(d) + "s" }

// sumBackoffs adds up the back-offs before a number of restarts. It also returns the sum as text, which
// lists each back-off until the maximum is reached, and then how often the maximum repeats.
func sumBackoffs(b tree.Backoff, restarts int) (total time.Duration, sum string) {
	var terms []string
	for i := range restarts {
		wait, n := b.Duration(i), 1
		if b.Kind != tree.Exponential || wait == b.Max {
			n = restarts - i // all that follow are the same
		}
		total += wait * time.Duration(n)
		if n > 1 {
			terms = append(terms, fmt.Sprintf("%d × %s", n, formatSeconds(wait)))
			break
		}
		terms = append(terms, formatSeconds(wait))
	}
	const shown = 8
	if n := len(terms); n > shown {
		terms = append(append(terms[:shown-2:shown-2], "…"), terms[n-1])
	}
	return total, strings.Join(terms, " + ")
}
