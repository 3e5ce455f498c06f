package exchange

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// This file checks that a mirror can grow. A mirror never shrinks, so it must not outgrow its home, or a standby that protects it.

// planGrowth returns the size to which a mirror should grow, and the name of a node that has no room for it. The size is 0
// until both nodes have reported their free space.
func (e *Exchange) planGrowth(v fsm.View, volume fsm.Volume) (size int64, fullNode string) {
	size = v.DueMirrorSize(volume)
	if size == 0 {
		return 0, ""
	}
	nodes := []string{volume.Home}
	if volume.Mirror.IsProtected() {
		nodes = append(nodes, volume.Mirror.Standby)
	}
	for _, id := range nodes {
		own, isReported := e.Report(id, volume.Mirror.ID)
		node := v.Roster().Node(id)
		switch {
		case !isReported || node == nil:
			return 0, ""
		case size-own.Allocated > e.freeSpaceFor(v, id, own):
			return size, node.Name
		}
	}
	return size, ""
}

// freeSpaceFor returns the space that a node has for one image, once its other images have grown. A growth that cannot fit
// even alone does not count, so one mistyped size does not hold up the other mirrors.
func (e *Exchange) freeSpaceFor(v fsm.View, node string, own steps.Report) int64 {
	free, promised := own.Free, int64(0)
	for _, other := range v.Volumes() {
		m := other.Mirror
		if !m.HasImage() || m.ID == own.ID || other.Home != node && m.Standby != node {
			continue
		}
		report, _ := e.Report(node, m.ID)
		if report.Allocated > 0 { // the image may have grown since own was measured
			free = min(free, report.Free)
		}
		size := m.Size
		if due := v.DueMirrorSize(other); due-report.Allocated <= own.Free {
			size = max(size, due)
		}
		promised += max(0, size-report.Allocated)
	}
	return free - promised
}

// isStandbyExtending reports whether a standby that is in sync has yet to extend its image. DRBD would reject it if the home grew first.
func (e *Exchange) isStandbyExtending(volume fsm.Volume) bool {
	m := volume.Mirror
	standby, isReported := e.Report(m.Standby, m.ID)
	return m.IsProtected() && isReported && standby.Fault == "" && standby.Allocated < m.Size
}
