package leader

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// volumeState is the replicated state of volumes. It is immutable.
type volumeState struct {
	volumes   []*fsm.Volume
	transfers []fsm.Transfer
	removed   []fsm.RemovedVolume
	erasures  []fsm.Erasure
	last      uint64
	// programs has the programs of the children whose volumes a move or a restore takes, by the generation of the transfer.
	programs map[uint64][]*tree.Program
	backups  backupState
}

// readVolumes returns the current state of volumes. It returns previous if nothing has changed.
func readVolumes(v fsm.View, previous *volumeState) *volumeState {
	s := volumeState{volumes: v.VolumeRecords(), transfers: v.Transfers(), removed: v.RemovedVolumes(), last: v.LastGeneration(), programs: movingPrograms(v)}
	s.backups, s.erasures = readBackups(v), v.Erasures()
	sameLists := s.backups.isSame(&previous.backups) && isSameSlice(s.volumes, previous.volumes) && isSameSlice(s.transfers, previous.transfers) && isSameSlice(s.removed, previous.removed)
	if sameLists && isSameSlice(s.erasures, previous.erasures) && s.last == previous.last && maps.EqualFunc(s.programs, previous.programs, slices.Equal) {
		return previous
	}
	return new(s)
}

// isSameSlice reports whether two slices that are never modified are the same.
func isSameSlice[Element any](a, b []Element) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0])
}

// movingPrograms returns volumeState.programs.
func movingPrograms(v fsm.View) map[uint64][]*tree.Program {
	if len(v.Transfers()) == 0 {
		return nil
	}
	programs := make(map[uint64][]*tree.Program)
	for _, t := range v.Transfers() {
		if t.Kind != fsm.TransferMove && t.Kind != fsm.TransferRestore {
			continue
		}
		users := volumestatus.ListUsers(v, t.Volumes[0])
		users = users[:min(1, len(users))]
		if v.VolumeGroup(t.Volumes[0]) != nil {
			users = v.VolumeUsers(t.Volumes...)
		}
		owner, seen := v.Tree(tree.TreeName(t.Volumes[0])), make(map[string]bool)
		for _, user := range users {
			if child := cmp.Or(owner.Kin(user), user); !seen[child] {
				seen[child], programs[t.Generation] = true, append(programs[t.Generation], owner.Program(user))
			}
		}
	}
	return programs
}

func (s *volumeState) isUsed() bool { return len(s.volumes)+len(s.transfers)+len(s.backups.copies) > 0 }

// find returns the volume with a full name, or the zero value.
func (s *volumeState) find(name string) fsm.Volume {
	i, exists := slices.BinarySearchFunc(s.volumes, name, func(v *fsm.Volume, name string) int { return strings.Compare(v.Name, name) })
	if !exists {
		return fsm.Volume{}
	}
	return *s.volumes[i]
}

func (s *volumeState) hasTransfer(generation uint64) bool {
	return slices.ContainsFunc(s.transfers, func(t fsm.Transfer) bool { return t.Generation == generation })
}

// usedBy returns the existing volumes of all instances of a worker.
func (s *volumeState) usedBy(p program) (volumes []fsm.Volume) {
	for _, wanted := range p.spec.Program.Volumes {
		name := wanted.FullName(tree.TreeName(p.path), "")
		for _, v := range s.volumes {
			if paths.IsWithin(v.Name, name) {
				volumes = append(volumes, *v)
			}
		}
	}
	return volumes
}

// involvedNodes returns the ids of the nodes that are the home of a volume, the target of a transfer, or have or get a backup.
func (s *volumeState) involvedNodes() map[string]bool {
	ids := make(map[string]bool)
	for _, v := range s.volumes {
		ids[v.Home] = true
		if v.Mirror.HasImage() && v.Mirror.Standby != "" {
			ids[v.Mirror.Standby] = true
		}
	}
	for _, t := range s.transfers {
		ids[t.To] = ids[t.To] || t.Phase != tree.TransferChoosing
	}
	for _, c := range s.backups.copies {
		ids[c.Node] = true
	}
	for _, run := range s.backups.activeRuns() {
		ids[run.To] = true
	}
	return ids
}

// planFor returns the part of a node's plan that is about volumes. It reuses the long lists of previous if they are unchanged.
func (s *volumeState) planFor(node string, roster *fsm.Roster, unseal Unsealer, previous plan.Volumes) plan.Volumes {
	p := plan.Volumes{LastGeneration: s.last}
	p.All = convertList(s.volumes, previous.All, func(v *fsm.Volume) plan.Volume { return volumeFor(node, v) })
	p.Removed = convertList(s.removed, previous.Removed, func(v fsm.RemovedVolume) plan.Volume { return plan.Volume{Name: v.Name, ID: v.ID} })
	for _, v := range s.volumes {
		p.IsStandby = p.IsStandby || v.Mirror.HasImage() && v.Mirror.Standby == node
		p.RecordsMarks = p.RecordsMarks || v.Home == node
		if volumestatus.AvailabilityOn(roster.Node(v.Home)) != volumestatus.Available {
			p.HomeIsDown = append(p.HomeIsDown, v.Name)
		}
	}
	for _, t := range s.transfers {
		t.Volumes = s.copiedVolumes(t)
		switch {
		case t.Phase == tree.TransferChoosing, len(t.Volumes) == 0:
		case t.To == node:
			incoming := transferFor(t, p.All, roster.Node(t.From))
			if programs := s.programs[t.Generation]; len(programs) > 0 {
				incoming.Program, incoming.OtherPrograms = programs[0], programs[1:]
			}
			p.Incoming = append(p.Incoming, incoming)
		case t.From == node:
			p.Outgoing = append(p.Outgoing, transferFor(t, p.All, roster.Node(t.To)))
		}
	}
	s.backups.addToPlan(&p, node, roster, unseal)
	return p
}

// convertList returns the result of convert for each record. It returns previous if that has the same elements.
func convertList[Record any](records []Record, previous []plan.Volume, convert func(Record) plan.Volume) []plan.Volume {
	if len(records) == 0 {
		return nil
	}
	same := 0
	for same < min(len(records), len(previous)) && previous[same] == convert(records[same]) {
		same++
	}
	if same == len(records) {
		return previous[:same]
	}
	all := append(make([]plan.Volume, 0, len(records)), previous[:same]...)
	for i := same; i < len(records); i++ {
		all = append(all, convert(records[i]))
	}
	return all
}

func volumeFor(node string, v *fsm.Volume) plan.Volume {
	p := plan.Volume{Name: v.Name, ID: v.ID, Generation: v.Generation, Here: v.Home == node, Created: v.Created}
	if p.Here {
		p.Mark, p.AcceptsOlder = v.Mark, v.AcceptsOlder
	}
	return p
}

// transferFor describes a transfer to one of its nodes. other is its other node, and may be nil.
func transferFor(t fsm.Transfer, all []plan.Volume, other *fsm.Node) plan.Transfer {
	p := plan.Transfer{Generation: t.Generation, Kind: plan.TransferKind(t.Kind), Final: t.Phase == tree.TransferFinal}
	if other != nil {
		p.Peer = peerOf(other)
	}
	for _, name := range t.Volumes {
		volume := plan.Volume{Name: name, ID: t.Generation}
		if i, exists := slices.BinarySearchFunc(all, volume, plan.Volume.Compare); exists {
			volume = all[i]
		}
		p.Volumes = append(p.Volumes, volume)
	}
	return p
}
