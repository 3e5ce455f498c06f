package check

import (
	"slices"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// Rates counts operations by outcome for each interval of length step, for the plot.
func (in *Input) Rates(step time.Duration) (ok, failed, unknown []int) {
	n := int(in.Run.Ended.Sub(in.Run.Began)/step) + 1
	ok, failed, unknown = make([]int, n), make([]int, n), make([]int, n)
	for _, c := range in.pairCalls() {
		i := int(c.Time.Sub(in.Run.Began) / step)
		if i < 0 || i >= n {
			continue
		}
		switch c.outcome {
		case history.OK:
			ok[i]++
		case history.Fail:
			failed[i]++
		default:
			unknown[i]++
		}
	}
	return ok, failed, unknown
}

// Latencies returns the start time and the duration of each successful operation.
func (in *Input) Latencies() (at []history.Time, took []time.Duration) {
	for _, c := range in.pairCalls() {
		if c.outcome == history.OK {
			at, took = append(at, c.Time), append(took, c.returned.Sub(c.Time))
		}
	}
	return at, took
}

// Lane is a life for the timeline.
type Lane struct {
	Child, Node string
	Epoch       uint64
	From, To    history.Time
}

// Lanes returns all lives, sorted by child and start time.
func (in *Input) Lanes() []Lane {
	var all []Lane
	byChild := in.livesByChild()
	paths := make([]string, 0, len(byChild))
	for path := range byChild { // order-free: sorted next
		paths = append(paths, path)
	}
	slices.Sort(paths)
	for _, path := range paths {
		for _, l := range byChild[path] {
			all = append(all, Lane{path, l.Node, l.Epoch, l.Time, l.last})
		}
	}
	return all
}
