package fsm

import (
	"slices"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file keeps a long conversion from causing a long downtime or a rollback. The home first makes an early
// copy, while the workers run and their update waits. The conversion then copies only what has changed, and its time does not
// count against the update's deadline. No data depends on these rules: a conversion works without an early copy too.

// upcomingConversion reports whether a volume must be converted once its users are updated, and the size that they then ask for.
func (s *state) upcomingConversion(volume Volume) (size int64, isUpcoming bool) {
	if s.oldRulesLackEarlyCopies() {
		return 0, false
	}
	size, isAgreed := s.agreeOnMirrorSize(volume.Name, func(t *core.Tree, path string) int64 { return t.MirrorAfterUpdate(path, volume.Name) })
	return size, isAgreed && s.canConvert(volume, size)
}

// lacksEarlyCopy reports whether the users of a volume should keep running for its early copy.
func (s *state) lacksEarlyCopy(name string) bool {
	volume, _ := s.volumes.find(name)
	size, isUpcoming := s.upcomingConversion(volume)
	return isUpcoming && !(hasEarlyCopyFor(volume, size) && volume.Mirror.Early == record.EarlyCopyEnded)
}

func hasEarlyCopyFor(volume Volume, size int64) bool {
	return volume.Mirror.HasEarlyCopy() && (size == 0 || size == volume.Mirror.Size)
}

// releasableUsers returns the users of a volume whose update waits for early copies that have all ended, or are not needed.
// Each worker is released through its first volume.
func (s *state) releasableUsers(name string) []string {
	return slices.DeleteFunc(s.usersOfVolumes([]string{name}), func(path string) bool {
		volumes := s.volumesByPath[path]
		return volumes[0] != name || !s.trees[tree.TreeName(path)].WaitsForEarlyCopy(path) || slices.ContainsFunc(volumes, s.lacksEarlyCopy)
	})
}

// areUsersUp reports whether a user of a volume runs, and none is about to start.
func (s *state) areUsersUp(name string) (areUp bool) {
	for _, path := range s.usersOfVolumes([]string{name}) {
		switch worker, found := s.trees[tree.TreeName(path)].Find(path); {
		case !found:
		case worker.Phase() == tree.PhaseStarting, worker.Phase() == tree.PhaseStopping:
			return false
		case worker.Phase() == tree.PhaseRunning:
			areUp = true
		}
	}
	return areUp
}

// NextStepToConversion returns what the leader should propose so that the conversion of a volume can begin, or "".
func (v View) NextStepToConversion(volume Volume) record.Op {
	switch size, isUpcoming := v.s.upcomingConversion(volume); {
	case v.IsConversionDue(volume) && !(v.s.lacksEarlyCopy(volume.Name) && v.s.areUsersUp(volume.Name)):
		return record.Convert
	case volume.Mirror.HasEarlyCopy() && !(isUpcoming && hasEarlyCopyFor(volume, size)):
		return record.Cancel
	case isUpcoming && !volume.Mirror.HasEarlyCopy():
		return record.BeginEarlyCopy
	case len(v.s.releasableUsers(volume.Name)) > 0:
		return record.ReleaseUsers
	}
	return ""
}

// prepareConversion applies BeginEarlyCopy or ReleaseUsers.
func (s *state) prepareConversion(volume Volume, op record.Op) Result {
	if (View{s: s}).NextStepToConversion(volume) != op {
		return Result{Err: tree.ErrStale}
	}
	if op == record.ReleaseUsers {
		ds, err := s.stepTree(s.trees[tree.TreeName(volume.Name)], tree.ReleaseUpdates{Paths: s.releasableUsers(volume.Name)})
		return Result{Decisions: ds, Err: err}
	}
	size, _ := s.upcomingConversion(volume)
	next := s.recordForConversion(volume, size)
	next.Early = record.EarlyCopyRunning
	s.putMirror(volume, next)
	return Result{}
}

// extendDeadlinesIfConverting restarts the deadlines of a tree's update, if a running node is converting one of its volumes, or
// has yet to mount the result. It is called before a deadline is checked, and before each of these two steps ends.
func (s *state) extendDeadlinesIfConverting(treeName string) (isExtended bool) {
	if s.oldRulesLackEarlyCopies() {
		return false
	}
	isConverting := func(volume *Volume) bool {
		m, home := volume.Mirror, s.nodes[volume.Home]
		isBusy := m.IsConverting() || m.HasImage() && m.Epoch == 0 && !m.IsMounted
		return isBusy && tree.TreeName(volume.Name) == treeName && home != nil && home.State == NodeAlive
	}
	t := s.trees[treeName]
	if t == nil || !slices.ContainsFunc(s.volumes.Volumes, isConverting) {
		return false
	}
	_, err := s.stepTree(t, tree.ExtendDeadlines{})
	return err == nil
}
