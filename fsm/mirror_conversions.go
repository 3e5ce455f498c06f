package fsm

import (
	"slices"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file converts volumes to mirrors and back. Every volume is created or imported as a plain folder. If its workers
// have the key mirror, they wait while the home copies that folder into an image. The previous form stays current until one
// entry commits the new form, so a conversion that fails loses nothing.

// wantedMirrorSize returns the size that the users of a volume ask for, which is 0 for a plain volume. isAgreed is false
// if the volume is unused, and while an update has given only some of its users a mirror.
func (s *state) wantedMirrorSize(name string) (size int64, isAgreed bool) {
	return s.agreeOnMirrorSize(name, func(t *core.Tree, path string) int64 {
		if p := t.Program(path); p != nil {
			return p.Mirror
		}
		return 0
	})
}

// agreeOnMirrorSize is like wantedMirrorSize, with the size that sizeOf returns for each user.
func (s *state) agreeOnMirrorSize(name string, sizeOf func(t *core.Tree, path string) int64) (size int64, isAgreed bool) {
	users, mirrored := s.usersOfVolumes([]string{name}), 0
	for _, path := range users {
		if wanted := sizeOf(s.trees[tree.TreeName(path)], path); wanted > 0 {
			size, mirrored = max(size, wanted), mirrored+1
		}
	}
	if volume, _ := s.volumes.find(name); size > 0 {
		size = max(size, volume.MinMirrorSize)
	}
	return size, len(users) > 0 && (mirrored == 0 || mirrored == len(users))
}

// mirrorSizeToKeep returns the MinMirrorSize of the generation with which a transfer replaces a volume.
func (s *state) mirrorSizeToKeep(volume Volume, t Transfer) int64 {
	switch {
	case t.Kind == TransferImport:
		return 0
	case volume.Mirror.HasImage():
		return volume.Mirror.Size
	}
	return volume.MinMirrorSize
}

// WantedMirrorSize returns the size that the users of a volume ask for, which is 0 for a plain volume. isAgreed is false
// if the volume is unused, and while an update has given only some of its users a mirror.
func (v View) WantedMirrorSize(name string) (size int64, isAgreed bool) {
	return v.s.wantedMirrorSize(name)
}

// DueMirrorSize returns the size to which the mirror of a volume should grow, or 0.
func (v View) DueMirrorSize(volume Volume) int64 {
	if size, _ := v.s.wantedMirrorSize(volume.Name); volume.Mirror.HasImage() && size > volume.Mirror.Size {
		return size
	}
	return 0
}

// IsConversionDue reports whether a volume should now become a mirror, or a plain folder again.
func (v View) IsConversionDue(volume Volume) bool {
	size, isAgreed := v.WantedMirrorSize(volume.Name)
	return isAgreed && v.s.canConvert(volume, size)
}

// canConvert reports whether a volume needs a conversion to have a mirror of a size, or none for 0, and can have it now.
func (s *state) canConvert(volume Volume, size int64) bool {
	m, v := volume.Mirror, View{s: s}
	_, canMirror := v.MirrorHost(volume.Home)
	_, isBusy := v.TransferOf(volume.Name)
	if !canMirror || isBusy || m.IsConverting() || m != nil && m.InDoubt {
		return false
	}
	hasFailed := m != nil && m.Failure != "" && m.FailedSize == size
	return (size > 0) != m.HasImage() && !hasFailed
}

// mustWaitForMirror reports whether the worker of an order must wait for the mirror of one of its volumes. A
// process that runs already keeps its order, and is stopped when its turn comes.
func (s *state) mustWaitForMirror(volume Volume, o *tree.Order) bool {
	m := volume.Mirror
	if m == nil && o.Program.Mirror == 0 {
		return false
	}
	if m != nil && m.InDoubt {
		return true
	}
	if worker, found := s.trees[tree.TreeName(o.Path)].Find(o.Path); found && worker.Spawned() {
		return false
	}
	return m.IsConverting() || View{s: s}.IsConversionDue(volume)
}

func (s *state) beginConversion(volume Volume) bool {
	if !(View{s: s}).IsConversionDue(volume) {
		return false
	}
	size, _ := s.wantedMirrorSize(volume.Name)
	next := s.recordForConversion(volume, size)
	next.Phase, next.Early = record.Filling, record.NoEarlyCopy
	if volume.Mirror.HasImage() {
		next.Phase = record.Emptying
	}
	s.putMirror(volume, next)
	s.postponeBackups([]string{volume.Name})
	s.markVolumesChanged([]string{volume.Name})
	return true
}

// recordForConversion returns the record of a volume with the number of the generation that its conversion builds.
func (s *state) recordForConversion(volume Volume, size int64) record.Mirror {
	switch {
	case hasEarlyCopyFor(volume, size):
		return *volume.Mirror
	case volume.Mirror.HasImage():
		next := *volume.Mirror
		next.Next, next.Failure = s.nextVolumeNumber(), ""
		return next
	}
	return record.Mirror{ID: s.nextVolumeNumber(), Phase: record.Plain, Size: size, Slot: s.freeMirrorSlot()}
}

func (s *state) freeMirrorSlot() int {
	taken := make([]bool, len(s.volumes.Volumes)+1)
	for _, v := range s.volumes.Volumes {
		if v.Mirror != nil && v.Mirror.Slot < len(taken) {
			taken[v.Mirror.Slot] = true
		}
	}
	return slices.Index(taken, false)
}

// endConversion commits a conversion, or records its failure.
func (s *state) endConversion(volume Volume, c record.Change) Result {
	m, names := *volume.Mirror, []string{volume.Name}
	isFilling := m.Phase == record.Filling && c.Number == m.ID
	if !isFilling && (m.Phase != record.Emptying || c.Number != m.Next) {
		return Result{Err: tree.ErrStale}
	}
	m.Phase, m.Since, volume.Mirror = record.Active, s.clock, &m
	volume.MinMirrorSize = 0 // after a failure, the size in the tree file is tried
	switch {
	case c.Why != "":
		m.Failure, m.FailedSize, volume.Opened = c.Why, 0, s.nextVolumeNumber()
		if isFilling {
			m.Phase, m.FailedSize = record.Plain, m.Size
		}
		s.appendVolumeRecord("mirror.failed", names, plainText(c.Why))
	case isFilling:
		m.IsNew = true
		volume.Generation, volume.Opened, volume.Mark = c.Number, s.nextVolumeNumber(), 0
		s.appendVolumeRecord("mirror.filled", names, plainText(volume.HomeName))
	default:
		volume.Generation, volume.Opened, volume.Mark, volume.Mirror = c.Number, s.nextVolumeNumber(), 0, nil
		s.appendVolumeRecord("mirror.emptied", names, plainText(volume.HomeName))
	}
	s.volumes.put(volume)
	s.markVolumesChanged(names)
	return Result{}
}

// cancelConversions cancels the conversions of the volumes that are being converted. It must come before a transfer gets
// its number, because that number must be higher than Opened.
func (s *state) cancelConversions(names []string) {
	for _, name := range names {
		if volume, _ := s.volumes.find(name); volume.Mirror.IsConverting() || volume.Mirror.HasEarlyCopy() {
			s.cancelConversion(volume)
		}
	}
}

// cancelConversion leaves a volume in its present form. The home may have sealed it, so it is opened with a higher number.
func (s *state) cancelConversion(volume Volume) {
	next := *volume.Mirror
	if next.IsConverting() {
		volume.Opened = s.nextVolumeNumber()
	}
	volume.Mirror = nil
	if next.HasImage() {
		next.Phase, next.Early, next.Failure, volume.Mirror = record.Active, record.NoEarlyCopy, "", &next
	}
	s.volumes.put(volume)
	s.markVolumesChanged([]string{volume.Name})
}

// checkMirrorsOfSpec refuses a spec with the key mirror if no node can keep a mirror.
func (s *state) checkMirrorsOfSpec(parent string, children []tree.ChildSpec) error {
	if slices.ContainsFunc(s.volumes.MirrorHosts, func(h record.Host) bool { return s.nodes[h.Node] != nil && s.nodes[h.Node].State != NodeGone }) {
		return nil
	}
	for i := range children {
		c := &children[i]
		if c.Program != nil && c.Program.Mirror > 0 {
			return refusalError("mirror.no-host", text(parent+"/"+c.ID))
		}
		if len(c.Children) == 0 {
			continue
		}
		if err := s.checkMirrorsOfSpec(parent+"/"+c.ID, c.Children); err != nil {
			return err
		}
	}
	return nil
}
