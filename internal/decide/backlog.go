package decide

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// backlog chooses which of the runs that wait for a node are tried next. Any number of them may fit
// nowhere, and those must neither keep the leader busy nor hold up the others. So new runs are tried at
// once. Old runs are tried in rounds, one batch at a time, and only when something has changed.
type backlog struct {
	newest tree.Ref // the last run in the queue that has ever been tried
	cursor tree.Ref // the last run tried in the current round; zero between rounds
	roomAt uint64   // fsm.View.RoomAt when the last round began
	again  bool     // another round is due even if roomAt has not changed
}

// nextBatch returns the runs to try now, in queue order: at most maxAssigns old runs and maxAssigns new
// runs.
func (b *backlog) nextBatch(queue []tree.Ref, roomAt uint64) (old, fresh []tree.Ref) {
	fresh = queueAfter(queue, b.newest)
	between := b.cursor == tree.Ref{}
	if !between || b.again || b.roomAt != roomAt {
		old = queueAfter(queue[:len(queue)-len(fresh)], b.cursor)
	}
	if between {
		b.roomAt, b.again = roomAt, false
	}
	b.cursor = (tree.Ref{})
	if len(old) > maxAssigns {
		old, b.cursor = old[:maxAssigns], old[maxAssigns-1]
	}
	return old, fresh[:min(len(fresh), maxAssigns)]
}

// markTried records that all runs up to ref have been tried.
func (b *backlog) markTried(ref tree.Ref) {
	if fsm.QueueOrder(ref, b.newest) > 0 {
		b.newest = ref
	}
}

// queueAfter returns the part of queue that follows ref. ref itself need not be in the queue any more.
func queueAfter(queue []tree.Ref, ref tree.Ref) []tree.Ref {
	i, found := slices.BinarySearchFunc(queue, ref, fsm.QueueOrder)
	return queue[i+boolToInt(found):]
}
