package tree

import (
	"time"
)

// MaxShare is the maximum number of restarts that are delegated to a node for one life. So it also
// limits the number of ages in one EventRestarted.
const MaxShare = 64

// LocalBudget says how often a node may restart one life by itself while no leader responds. The node
// gets it with the order. It is never more than half of the restart limit: the rest is for the life that
// the cluster starts elsewhere if the node is lost.
type LocalBudget struct {
	// The node may make Left restarts in any Period as long as earlier restarts may still count, which
	// is until it has had this budget for a whole Period. After that it may make Share restarts.
	Left   int           `json:"left,omitempty"`
	Share  int           `json:"share"`
	Period time.Duration `json:"period"`
	// Used is the number of earlier restarts. They make the first back-offs longer.
	Used    int     `json:"used,omitempty"`
	Backoff Backoff `json:"backoff"`
	// After MoveAfter crashes in a row the child must move, which a node cannot do. Crashes is the
	// number of crashes in a row that came before this budget.
	MoveAfter int `json:"move_after,omitempty"`
	Crashes   int `json:"crashes,omitempty"`
	// Transient: after a normal exit the child is finished.
	Transient bool `json:"transient,omitempty"`
}

// Next reports whether the node may restart the life once more. ages are the ages of the restarts that
// the node has made in this life, oldest first. row is how many of them came in a row. held is how long
// the node has had the budget.
//
// If wait is 0, the node may restart the life after backoff, and newRow is the new value of row.
// Otherwise it may not, and must ask again after wait, or when a leader has responded.
func (b *LocalBudget) Next(ages []time.Duration, row int, held time.Duration) (backoff time.Duration, newRow int, wait time.Duration) {
	recent := b.Recent(ages)
	limit, used := b.Share, len(recent)
	young := held <= b.Period
	if young {
		limit, used = b.Left, used+b.Used
	}
	switch {
	case len(recent) > 0:
	case young && b.Used > 0:
		row = b.Crashes
	default:
		row = 0
	}
	if len(recent) < limit && (b.MoveAfter == 0 || row+1 < b.MoveAfter) {
		return b.Backoff.Duration(used), row + 1, 0
	}
	if young {
		wait = b.Period - held + 1
	}
	if len(recent) > 0 && (wait == 0 || b.Period-recent[0]+1 < wait) {
		wait = b.Period - recent[0] + 1
	}
	return 0, row, max(wait, 1)
}

// Sure reports whether the cluster would certainly handle the next end of the life with a restart on
// this node, whenever it gets the report. count is the number of restarts that the node has made while
// disconnected.
//
// After an end that it has already reported, a node may restart the life itself only if Sure is true.
// Otherwise the cluster may have moved the child without the node knowing it.
func (b *LocalBudget) Sure(count int) bool {
	return count < b.Left && (b.MoveAfter == 0 || b.Crashes+count+1 < b.MoveAfter)
}

// Recent returns the ages that are within the period, including its boundary.
func (b *LocalBudget) Recent(ages []time.Duration) []time.Duration {
	i := 0
	for i < len(ages) && ages[i] > b.Period {
		i++
	}
	return ages[i:]
}
