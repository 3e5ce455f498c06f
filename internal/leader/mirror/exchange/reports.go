package exchange

import (
	"context"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file has the leader's decisions that depend on the reports of a node.

// maxStallMinutes is how long a standby may make no progress before another node replaces it.
const maxStallMinutes = 5

// actOnReports commits what follows from the request of a node.
func (e *Exchange) actOnReports(ctx context.Context, node string, req steps.Request) {
	var cmds []fsm.Command
	e.cluster.Machine().View(func(v fsm.View) {
		cmds = hostCommands(v, node, req)
		for _, r := range req.Reports {
			if volume, isCurrent := findMirror(v, r); isCurrent && volume.Home == node {
				cmds = append(cmds, e.homeCommands(v, volume, r)...)
			}
		}
	})
	for _, cmd := range cmds {
		_, _ = e.cluster.Submit(ctx, cmd) // the next request has the same reports
	}
}

// findMirror returns the volume of a reported image. isCurrent is false if the volume's data is no longer in that mirror.
func findMirror(v fsm.View, r steps.Report) (volume fsm.Volume, isCurrent bool) {
	volume, _ = v.Volume(r.Volume)
	return volume, volume.Mirror.HasImage() && volume.Mirror.ID == r.ID
}

// hostCommands records the state of a node's disk if it has changed.
func hostCommands(v fsm.View, node string, req steps.Request) []fsm.Command {
	stored, isHost := v.MirrorHost(node)
	host := stored
	host.Fault, host.NoRoomFor = message.Clip(req.Fault, tree.MaxWhy), 0
	for _, r := range req.Reports {
		volume, isCurrent := findMirror(v, r)
		lacksRoom := isCurrent && r.Allocated > 0 && !r.HasRoomToSetAside(sizeOfGroup(v, volume))
		if lacksRoom && (host.NoRoomFor == 0 || volume.Mirror.Size < host.NoRoomFor) {
			host.NoRoomFor = volume.Mirror.Size
		}
	}
	if !isHost || host == stored {
		return nil
	}
	return []fsm.Command{{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Register, Host: &host}}}
}

// sizeOfGroup returns the size of the mirrors that are promoted together with a volume, including its own.
func sizeOfGroup(v fsm.View, volume fsm.Volume) (size int64) {
	for _, other := range v.VolumesMovingWith(volume.Name) {
		if other.Mirror.HasImage() {
			size += other.Mirror.Size
		}
	}
	return size
}

// homeCommands gives up a move that the home cannot complete, or removes a stalled standby that the home has dropped.
func (e *Exchange) homeCommands(v fsm.View, volume fsm.Volume, r steps.Report) []fsm.Command {
	m := volume.Mirror
	switch move, isMoving := v.TransferOf(volume.Name); {
	case isMoving && move.Kind == fsm.TransferMove && move.Generation == r.BlockedMove:
		why := message.Clip(r.Fault, tree.MaxWhy)
		return []fsm.Command{{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeAbort, Transfer: move.Generation, Why: why}}}
	case m.Sync == record.Behind && e.mustReplaceStandby(v, volume):
		return []fsm.Command{{Type: fsm.TypeMirror, Mirror: &record.Change{
			Op: record.Refuse, Volume: volume.Name, Node: m.Standby, ID: m.ID, Epoch: m.Epoch, Version: m.Version,
			Why: fmt.Sprintf("made no progress as the standby for %d minutes", r.Stall.Minutes),
		}}}
	}
	return nil
}

// mustReplaceStandby reports whether a running standby has made no progress for too long, and another node can replace it.
// Package decide replaces the standbys that are lost.
func (e *Exchange) mustReplaceStandby(v fsm.View, volume fsm.Volume) bool {
	m := volume.Mirror
	home, _ := e.Report(volume.Home, m.ID)
	if home.Stall.Minutes < maxStallMinutes || home.Stall.Pair != m.Pair || m.Sync == record.InSync || !v.CanMirror(volume.Home) {
		return false
	}
	standby := v.Roster().Node(m.Standby)
	return standby != nil && standby.State == fsm.NodeAlive && standby.Paused == nil && decide.ChooseStandby(v, v.Clock(), volume).Node != ""
}
