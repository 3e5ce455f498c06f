package decide

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// backlog chooses which of the runs that wait for a node are tried. Any number of them may fit nowhere.
// They must neither keep the leader busy nor hold up the others. So new ones are tried at once, and the old
// ones in rounds, a part at a time, when something has changed.
type backlog struct {
	newest tree.Ref // the last of the queue that was ever tried
	at     tree.Ref // the last that the present round has tried; zero between rounds
	roomAt uint64   // fsm.View.RoomAt when the last round began
	again  bool     // another round is due, even if that is the same
}

// take returns the runs to try now, in their order: at most maxAssigns old ones, and as many new ones.
func (b *backlog) take(queue []tree.Ref, roomAt uint64) (old, fresh []tree.Ref) {
	fresh = behind(queue, b.newest)
	between := b.at == tree.Ref{}
	if !between || b.again || b.roomAt != roomAt {
		old = behind(queue[:len(queue)-len(fresh)], b.at)
	}
	if between {
		b.roomAt, b.again = roomAt, false
	}
	if b.at = (tree.Ref{}); len(old) > maxAssigns {
		old, b.at = old[:maxAssigns], old[maxAssigns-1]
	}
	return old, fresh[:min(len(fresh), maxAssigns)]
}

// tried notes that a run has had its turn.
func (b *backlog) tried(ref tree.Ref) {
	if fsm.QueueOrder(ref, b.newest) > 0 {
		b.newest = ref
	}
}

// behind returns what follows a run in a queue, which need not have it any more.
func behind(queue []tree.Ref, ref tree.Ref) []tree.Ref {
	i, found := slices.BinarySearchFunc(queue, ref, fsm.QueueOrder)
	return queue[i+count(found):]
}
