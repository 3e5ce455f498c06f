package preview

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/storage/mirror/status"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file has the part of a dry run that is about volumes. It assumes that every copy succeeds.

// simulateStores returns what the leader would propose once the nodes have copied or created the volumes.
func (r *Simulation) simulateStores(v fsm.View) (cmds []fsm.Command) {
	cmds = status.PredictChanges(v, func(id string) bool { return v.Roster().Node(id) != nil && v.Roster().Node(id).State == fsm.NodeAlive })
	for _, t := range v.Transfers() {
		change := fsm.VolumeChange{Op: fsm.VolumeCommit, Transfer: t.Generation}
		switch {
		case status.WaitsForMirrors(v, t):
			continue
		case t.Phase == tree.TransferCopying:
			change.Op = fsm.VolumeCopied
			for _, name := range t.Volumes {
				if volume, _ := v.Volume(name); volume.Mirror.HasImage() {
					continue // its standby has the data by now
				}
				r.steps = append(r.steps, step{Round: r.round, Does: copies, Path: name, Node: t.To, Why: "a volume, from " + t.From})
			}
		case t.Phase != tree.TransferFinal:
			continue
		}
		cmds = append(cmds, fsm.Command{Type: fsm.TypeVolume, Volume: &change})
	}
	return cmds
}

// addKeptVolumeSteps adds a step for each volume that stays on a drained node.
func (r *Simulation) addKeptVolumeSteps(v fsm.View, node string) {
	explained := 0
	for _, volume := range v.Volumes() {
		if volume.Home != node || explained >= maxExplained {
			continue
		}
		explained++
		if why := decide.WhyVolumeStays(v, volume.Name); why != "" {
			r.steps = append(r.steps, step{Round: r.round, Does: keeps, Path: volume.Name, Node: node, Why: why})
		}
	}
}

// addFailedMoveSteps adds a step for each volume whose move, among those that the command has begun, has failed.
func (r *Simulation) addFailedMoveSteps(v fsm.View) {
	for _, t := range r.moves {
		for _, name := range t.Volumes {
			if volume, _ := v.Volume(name); volume.Failure != nil {
				r.steps = append(r.steps, step{Round: r.round, Does: keeps, Path: name, Node: volume.Home, Why: volume.Failure.Why})
			}
		}
	}
}

// recordBegunMoves remembers the moves of volumes that an operator's move has just begun.
func (r *Simulation) recordBegunMoves(v fsm.View) {
	r.moves = slices.DeleteFunc(slices.Clone(v.Transfers()), func(t fsm.Transfer) bool { return t.Phase != tree.TransferChoosing })
}

// describeVolumes returns the sentences about volumes, each after a space.
func describeVolumes(p *view.Preview) (text string) {
	if p.Copies > 0 {
		text += " " + textutil.LargeCount(p.Copies, "volume is", "volumes are") + " copied."
	}
	if p.Keeps > 0 {
		text += " " + textutil.LargeCount(p.Keeps, "volume", "volumes") + " cannot move."
	}
	return text
}

// whyStartWaits says why a starting worker has no order at the end of a dry run.
func whyStartWaits(v fsm.View, path string) string {
	for _, name := range v.VolumesByPath()[path] {
		if _, exists := v.Volume(name); !exists && v.Where()[path] != "" {
			return "its volume " + name + " cannot be created"
		}
	}
	return "a child before it is not up"
}
