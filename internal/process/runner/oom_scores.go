package runner

import (
	"slices"
	"sync"

	"github.com/selfware/selfware/internal/base/oomscore"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
)

// updateAdoptedOOMScores gives the adopted children the OOM scores that they would get at a start, because an older version
// may have started them. It works in the background, since it reads /proc for each child. Under mu.
func (r *Runner) updateAdoptedOOMScores() {
	type child struct {
		processIDs
		hasVolume bool
	}
	var children []child
	isKnown := make(map[int]bool)
	for _, p := range r.byKey {
		isKnown[p.family.PID] = true
		if p.start.adopted && p.kind == kindChild && p.pid != 0 {
			children = append(children, child{p.processIDs, len(p.folders.volumes) > 0})
		}
	}
	node, err := oomscore.Read(oomscore.Self) // the keeper has the same score, except while it forks
	if err != nil || len(children) == 0 {
		return
	}
	orphans := sync.OnceValue(func() []int {
		return slices.DeleteFunc(leftover.Children(r.keeper.pid), func(pid int) bool { return isKnown[pid] })
	})
	r.goroutines.Go(func() {
		for _, c := range children {
			if leftover.Runs(c.pid, c.startTime) {
				oomscore.UpdateChild(node, c.hasVolume, c.pid, func() []int { return c.family.Members(orphans) })
			}
		}
	})
}
