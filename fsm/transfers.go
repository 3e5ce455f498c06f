package fsm

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file has the transfers of volumes. A transfer builds the next generation of some volumes on one node: from
// nothing, from an archive or a backup, or from their current home. One command commits it, once that node has the data on its
// disk. Until then the previous generation stays current, so a fault at any moment loses nothing.
//
// A move has all four phases, and a restore the last three (backup_restores.go). The other kinds begin in tree.TransferFinal.

// TransferKind says where the data of a transfer comes from.
type TransferKind string

const (
	TransferCreate TransferKind = "create"
	TransferImport TransferKind = "import"
	TransferMove   TransferKind = "move"
)

// Transfer is a transfer that is under way. A volume is part of one transfer at most.
type Transfer struct {
	// Generation identifies the transfer. It becomes the generation of the volumes.
	Generation uint64       `cbor:"1,keyasint"`
	Kind       TransferKind `cbor:"2,keyasint"`
	// Volumes are full names, all of one tree.
	Volumes []string `cbor:"3,keyasint"`
	// From, for a move or a restore with Sources, and To are ids of nodes. To may be empty in tree.TransferChoosing.
	From  string             `cbor:"4,keyasint,omitempty"`
	To    string             `cbor:"5,keyasint,omitempty"`
	Phase tree.TransferPhase `cbor:"6,keyasint"`
	// Since is the cluster time at which the phase began.
	Since time.Duration `cbor:"7,keyasint"`
	// Drain is set for a move that the leader began because From is being drained.
	Drain bool   `cbor:"8,keyasint,omitempty"`
	By    string `cbor:"9,keyasint,omitempty"`
}

// keepsUsersStopped reports whether the workers that use the volumes must not be placed.
func (t Transfer) keepsUsersStopped() bool {
	return t.Kind != TransferCreate && (t.Phase == tree.TransferStopping || t.Phase == tree.TransferFinal)
}

// VolumeOp is the operation of a VolumeChange.
type VolumeOp string

// These operations name Volumes. All but VolumeRemove also name a Node, and begin a transfer to it.
const (
	VolumeCreate VolumeOp = "create" // by the leader, for a worker that is on Node
	VolumeDrain  VolumeOp = "drain"  // by the leader, for volumes whose home is being drained
	VolumeImport VolumeOp = "import" // by an operator, for one volume
	VolumeRemove VolumeOp = "remove" // by an operator, for one volume
)

// These operations name a Transfer. All but VolumeAbort are stale unless it is in the phase that they end.
const (
	VolumeTarget VolumeOp = "target" // ends tree.TransferChoosing; Node is the target
	VolumeCopied VolumeOp = "copied" // ends tree.TransferCopying
	VolumeFreeze VolumeOp = "freeze" // ends tree.TransferStopping
	VolumeCommit VolumeOp = "commit" // ends tree.TransferFinal
	VolumeAbort  VolumeOp = "abort"  // ends the transfer; it has failed if there is a Why
)

// VolumeChange is the body of TypeVolume.
type VolumeChange struct {
	Op       VolumeOp `cbor:"1,keyasint"`
	Volumes  []string `cbor:"2,keyasint,omitempty"`
	Node     string   `cbor:"3,keyasint,omitempty"` // id or name
	Transfer uint64   `cbor:"4,keyasint,omitempty"` // its Generation
	Why      string   `cbor:"5,keyasint,omitempty"`
	// Replace lets VolumeImport replace a volume that exists.
	Replace bool `cbor:"6,keyasint,omitempty"`
	// Marks is the content of VolumeMarks.
	Marks []VolumeMark `cbor:"7,keyasint,omitempty" json:"marks" level:"3"`
	// NoSpace is set if VolumeAbort ends a restore whose target has no room.
	NoSpace bool `cbor:"20,keyasint,omitempty" json:"no_space" level:"4"`
	// Clearance is the content of VolumeCleared.
	Clearance *Clearance `cbor:"21,keyasint,omitempty" json:"clearance" level:"9"`
}

func unknownVolumeError(name string) error {
	return message.Refuse(tree.ErrUnknown, "volume.unknown", plainText(name))
}

func (t *volumeTable) transferOf(name string) (Transfer, bool) {
	for _, transfer := range t.Transfers {
		if slices.Contains(transfer.Volumes, name) {
			return transfer, true
		}
	}
	return Transfer{}, false
}

func (t *volumeTable) transferIndex(generation uint64) int {
	return slices.IndexFunc(t.Transfers, func(transfer Transfer) bool { return transfer.Generation == generation })
}

func (s *state) changeVolumes(c *VolumeChange, by string) Result {
	if c.Op == VolumeMarks {
		return s.recordMarks(c.Marks)
	}
	if c.Op == VolumeCleared && c.Clearance != nil {
		return Result{Err: s.clearPlace(c.Clearance, c.Why)}
	}
	if i := s.volumes.transferIndex(c.Transfer); i >= 0 {
		return s.advanceTransfer(s.volumes.Transfers[i], c)
	}
	if len(c.Volumes) == 0 {
		return Result{Err: tree.ErrStale}
	}
	if err := checkVolumeNames(c.Volumes); err != nil {
		return Result{Err: err}
	}
	if c.Op == VolumeRemove {
		return s.removeVolume(c.Volumes[0], by)
	}
	if c.Op == VolumeAccept {
		return s.acceptOlderCopy(c.Volumes[0], by)
	}
	t, err := s.newTransfer(c, by)
	switch {
	case err == nil && t.Kind == TransferRestore: // only beginRestore has what that needs
		err = tree.ErrStale
	case err == nil:
		s.beginTransfer(t)
	}
	return Result{Err: err}
}

// checkVolumeNames accepts different volumes of one tree.
func checkVolumeNames(names []string) error {
	for i, name := range names {
		if !tree.ValidVolumeName(name) || tree.TreeName(name) != tree.TreeName(names[0]) || slices.Contains(names[:i], name) {
			return refusalError("volume.name", plainText(name))
		}
	}
	return nil
}

// newTransfer returns the transfer that a change asks for, or the reason why it cannot begin.
func (s *state) newTransfer(c *VolumeChange, by string) (Transfer, error) {
	target, err := s.findNode(c.Node)
	if err != nil {
		return Transfer{}, err
	}
	if target.State != NodeAlive {
		return Transfer{}, refusalError("move.down", plainText(target.Name), text(target.State))
	}
	existing := 0
	for _, name := range c.Volumes {
		if other, busy := s.volumes.transferOf(name); busy {
			return Transfer{}, refusalError("volume.busy", text(name), text(other.Kind))
		}
		if _, exists := s.volumes.find(name); exists {
			existing++
		}
	}
	if existing < len(c.Volumes) && !(View{s: s}).HasRoomForVolumes(len(c.Volumes)-existing) {
		return Transfer{}, refusalError("cluster.volumes", numberText(s.volumeLimit()))
	}
	t := Transfer{Kind: TransferKind(c.Op), Volumes: c.Volumes, To: target.ID, Phase: tree.TransferFinal, By: by}
	first, _ := s.volumes.find(c.Volumes[0])
	switch user := s.placedUserOf(c.Volumes); {
	case c.Op == VolumeCreate && existing == 0:
	case c.Op == VolumeDrain && target.ID != first.Home && s.areAllOn(c.Volumes, first.Home):
		t.Kind, t.From, t.Phase, t.Drain = TransferMove, first.Home, tree.TransferCopying, true
	case c.Op == volumeRestore:
		t.Phase = tree.TransferCopying
	case c.Op != VolumeImport:
		return Transfer{}, tree.ErrStale
	case existing > 0 && !c.Replace:
		return Transfer{}, refusalError("volume.exists", text(first.Name), plainText(first.HomeName))
	case existing == 0 && c.Replace && len(s.usersOfVolumes(c.Volumes)) == 0: // most likely a mistyped name
		return Transfer{}, unknownVolumeError(c.Volumes[0])
	case user != "":
		return Transfer{}, refusalError("volume.in-use", text(c.Volumes[0]), text(user))
	}
	return t, nil
}

func (s *state) areAllOn(names []string, nodeID string) bool {
	return !slices.ContainsFunc(names, func(name string) bool {
		volume, exists := s.volumes.find(name)
		return !exists || volume.Home != nodeID
	})
}

func (s *state) beginTransfer(t Transfer) {
	s.postponeBackups(t.Volumes)
	s.cancelConversions(t.Volumes)
	t.Generation, t.Since = s.nextVolumeNumber(), s.clock
	s.volumes.Transfers = append(slices.Clip(s.volumes.Transfers), t)
	s.markVolumesChanged(t.Volumes)
	if t.Kind == TransferMove && t.Phase == tree.TransferCopying {
		s.appendMoveRecord("volume.copying", t, plainText(t.By))
	}
}

func (s *state) appendMoveRecord(messageID string, t Transfer, last text) {
	s.appendVolumeRecord(messageID, t.Volumes, plainText(s.nodeName(t.From)), plainText(s.nodeName(t.To)), last)
}

func (s *state) advanceTransfer(t Transfer, c *VolumeChange) Result {
	switch {
	case c.Op == VolumeAbort:
		if c.NoSpace {
			s.noteLackOfSpace(t)
		}
		return Result{Decisions: s.abortTransfer(t, message.Clip(c.Why, tree.MaxWhy))}
	case c.Op == VolumeTarget && t.Phase == tree.TransferChoosing && s.nodes[c.Node] != nil && c.Node != t.From:
		t.To, t.Phase = c.Node, tree.TransferCopying
		s.appendMoveRecord("volume.copying", t, plainText(t.By))
	case c.Op == VolumeCopied && t.Phase == tree.TransferCopying:
		t.Phase = tree.TransferStopping
	case c.Op == VolumeFreeze && t.Phase == tree.TransferStopping && s.placedUserOf(t.Volumes) == "":
		t.Phase = tree.TransferFinal
	case c.Op == VolumeCommit && !s.areMirrorsReleased(t):
		return Result{Err: tree.ErrStale}
	case c.Op == VolumeCommit && t.Phase == tree.TransferFinal && s.nodes[t.To] != nil && s.nodes[t.To].State == NodeAlive:
		s.commitTransfer(t)
		return Result{}
	default:
		return Result{Err: tree.ErrStale}
	}
	t.Since = s.clock
	s.volumes.Transfers = slices.Clone(s.volumes.Transfers)
	s.volumes.Transfers[s.volumes.transferIndex(t.Generation)] = t
	s.markVolumesChanged(t.Volumes)
	return Result{}
}

func (s *state) dropTransfer(t Transfer) {
	i := s.volumes.transferIndex(t.Generation)
	s.volumes.Transfers = slices.Delete(slices.Clone(s.volumes.Transfers), i, i+1)
	s.markVolumesChanged(t.Volumes)
}

func (s *state) commitTransfer(t Transfer) {
	s.dropTransfer(t)
	home := s.nodes[t.To]
	for _, name := range t.Volumes {
		if s.swapMirror(t, name) {
			continue
		}
		next := Volume{Name: name, ID: t.Generation, Home: home.ID, HomeName: home.Name, Generation: t.Generation, Opened: t.Generation, Since: s.wall}
		if old, exists := s.volumes.find(name); exists {
			next.ID, next.MinMirrorSize = old.ID, s.mirrorSizeToKeep(old, t)
			next.Created = old.Created
			next.BeganEmpty = old.BeganEmpty && t.Kind != TransferImport
		} else {
			next.Created = tree.WallTime(s.wall)
			next.BeganEmpty = t.Kind == TransferCreate
		}
		next.PerNode = strings.Count(name, "/") == 2 && strings.HasSuffix(name, "/"+home.Name) && !isNumber(home.Name)
		s.volumes.put(next)
	}
	switch t.Kind {
	case TransferCreate:
		s.appendVolumeRecord("volume.created", t.Volumes, plainText(home.Name))
	case TransferImport:
		s.appendVolumeRecord("volume.imported", t.Volumes, plainText(home.Name), plainText(t.By))
	case TransferRestore:
		s.commitRestore(t)
	case TransferMove:
		s.appendMoveRecord("volume.moved", t, durationText((s.clock - t.Since).Round(time.Millisecond)))
	}
}

func isNumber(s string) bool { return strings.Trim(s, "0123456789") == "" }

// abortTransfer ends a transfer without a commit, and lets the workers that wait for their turn to move stay.
func (s *state) abortTransfer(t Transfer, why string) []tree.Decision {
	s.endTransfer(t, why)
	owner := s.trees[tree.TreeName(t.Volumes[0])]
	if owner == nil || t.Kind != TransferMove || t.Phase != tree.TransferStopping {
		return nil
	}
	ds, _ := s.stepTree(owner, tree.CancelMove{Paths: s.usersOfVolumes(t.Volumes)}) // stale if they have all stopped
	return ds
}

// endTransfer drops a transfer. It has failed if why is not empty. In the final phase of a move, the home may have sealed
// the volumes, so they are opened again with a higher number.
func (s *state) endTransfer(t Transfer, why string) {
	s.dropTransfer(t)
	if t.Kind == TransferRestore {
		s.failRestore(t, why)
	}
	if t.Kind != TransferMove {
		return
	}
	for _, name := range t.Volumes {
		volume, _ := s.volumes.find(name)
		if t.Phase == tree.TransferFinal {
			volume.Opened = s.nextVolumeNumber()
		}
		earlier := volume.Failure
		volume.Failure = nil
		if why != "" {
			volume.Failure = &MoveFailure{Why: why, To: t.To, At: s.clock, Count: 1}
		}
		if why != "" && earlier != nil {
			volume.Failure.Count += earlier.Count
		}
		s.volumes.put(volume)
	}
	s.appendVolumeRecord("volume.stays", t.Volumes, plainText(s.nodeName(t.From)), plainText(why))
}

// Transfers returns the transfers that are under way, oldest first. The result stays valid after the View, and must not
// be changed.
func (v View) Transfers() []Transfer { return v.s.volumes.Transfers }

// TransferOf returns the transfer that a volume is part of.
func (v View) TransferOf(name string) (Transfer, bool) { return v.s.volumes.transferOf(name) }

// HasRoomForVolumes reports whether that many more volumes would stay within VolumeLimit.
func (v View) HasRoomForVolumes(count int) bool {
	for _, t := range v.s.volumes.Transfers {
		if t.Kind != TransferMove {
			count += len(t.Volumes)
		}
	}
	return len(v.s.volumes.Volumes)+count <= v.VolumeLimit()
}
