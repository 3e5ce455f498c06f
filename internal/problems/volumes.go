package problems

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/mirror/status"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds the problems of volumes and of shipped files.

func hasVolumes(spec *tree.ChildSpec) bool {
	return spec != nil && spec.Program != nil && len(spec.Program.Volumes) > 0
}

// checkVolumes finds the problems of volumes that do not depend on the state of a worker.
func (s *survey) checkVolumes() {
	for _, n := range s.nodes {
		s.checkStore(n.ID)
		s.announceTakeovers(n)
	}
	s.checkUntrustedNodes()
	for _, volume := range s.volumes {
		s.pinned = s.pinned || volume.Exists()
		s.checkMirror(volume)
		if volume.Availability != volumestatus.Available || volume.Transfer != nil {
			continue
		}
		if s.absent[volume.Home] != nil || !naming.IsVisible(s.r.Tree, volume.Name) {
			continue
		}
		s.checkFaultyVolume(volume)
		if volume.HomeNode.Draining {
			s.checkDrainedVolume(volume)
		} else {
			s.checkFailedMove(volume)
		}
	}
}

// checkStore reports a running node that cannot open its store. It returns nil for other nodes.
func (s *survey) checkStore(node string) *finding {
	why := s.r.Stores.Unusable[node]
	if n := s.v.Roster().Node(node); why == "" || n == nil || n.State != fsm.NodeAlive {
		return nil
	}
	return s.addFinding(view.StoreUnusable, node, view.Watch, 0, func(f *finding) {
		f.Node, f.Cause = node, why
		f.Headline = s.names.Of(node) + " cannot open its store, so it takes no files or volumes"
		var names []string
		for _, volume := range s.v.Volumes() {
			if volume.Home == node && naming.IsVisible(s.r.Tree, volume.Name) {
				names = append(names, volume.Name)
			}
		}
		if len(names) > 0 {
			f.Severity, f.Headline = view.Act, s.names.Of(node)+" cannot open its store, which has "+textutil.ShortList(names)
		}
		f.addRemedies(commandRemedy("Check the disk: run this on "+s.names.Of(node), "doctor"))
	})
}

// checkFaultyVolume reports a volume whose node does not find its current copy. It returns nil for other volumes.
func (s *survey) checkFaultyVolume(volume volumestatus.Status) *finding {
	if f := s.checkStore(volume.Home); f != nil {
		return f
	}
	fault, isOlder := s.r.Stores.Faults[volume.Name], slices.Contains(s.r.Stores.Older, volume.Name)
	// Until a mirror is mounted, the store sees an empty folder or the earlier plain copy. Its node says why it is not mounted.
	if fault == "" || volume.Mirror.HasImage() && !(isOlder && volume.Mirror.IsMounted) {
		return nil
	}
	return s.addFinding(view.VolumeFaulty, volume.Name, view.Watch, 0, func(f *finding) {
		f.Path, f.Node, f.Cause = ownerOf(volume), volume.Home, fault
		f.Headline = "the volume " + volume.Name + " cannot be used on " + volume.HomeName
		f.addRemedies(commandRemedy("See where its folder belongs, and put the folder back if you have it", "volumes"))
		if isOlder {
			f.Headline = volume.HomeName + " has only an older copy of the volume " + volume.Name
			f.Remedies = []view.Remedy{commandRemedy("If you have no newer copy, use this one, without the later changes", "volumes accept", volume.Name)}
		}
		f.addRemedies(s.restoreRemedies(volume.Volume)...)
		users := volume.Users
		if volume.Group.IsShared(volume.Name) {
			users = volumestatus.ChildrenOf(s.v, users)
		}
		for _, user := range users {
			f.Severity = view.Act
			f.addRemedies(actionRemedy("Or stop "+user+" for one of the next commands, and start it afterwards", "stop", user))
		}
		f.addRemedies(replaceVolumeRemedies(volume.Name)...)
	})
}

// replaceVolumeRemedies returns the two ways to go on without the data of a volume.
func replaceVolumeRemedies(name string) []view.Remedy {
	return []view.Remedy{
		{Text: "Replace the volume with an archive", Command: cmdline.FormatWithFlags("volumes import", []string{name, "FILE"}, "--replace")},
		commandRemedy("Give up the data, and start with an empty volume", "volumes remove", name),
	}
}

// ownerOf returns the path of the worker that uses a volume, or else the name of the volume's tree.
func ownerOf(volume volumestatus.Status) string {
	return cmp.Or(volume.MainUser(), tree.TreeName(volume.Name))
}

// checkDrainedVolume reports a volume that cannot leave its drained node. The volume of an each_node instance is not
// meant to leave.
func (s *survey) checkDrainedVolume(volume volumestatus.Status) {
	if s.explained >= maxExplained || volume.PerNode {
		return
	}
	s.explained++
	why := decide.WhyVolumeStays(s.v, volume.Name)
	if why == "" {
		return
	}
	s.addFinding(view.DrainBlocked, volume.Name+" volume", view.Watch, 0, func(f *finding) {
		f.Path, f.Node, f.Cause = ownerOf(volume), volume.Home, why
		f.Headline = volume.HomeName + " is drained, but still has the volume " + volume.Name
		f.addRemedies(commandRemedy("See the volumes that are left; each moves as soon as it can", "volumes"))
		if len(volume.Users) == 0 {
			f.addRemedies(commandRemedy("No child uses it: delete its data", "volumes remove", volume.Name))
		}
		f.addRemedies(actionRemedy("Cancel the drain", "undrain", volume.HomeName))
	})
}

// checkFailedMove reports a recent move that has failed. The volumes of one worker share a finding.
func (s *survey) checkFailedMove(volume volumestatus.Status) {
	failure := volume.Failure
	if failure == nil || s.now-failure.At >= recentWindow {
		return
	}
	user := volume.MainUser()
	if user == "" {
		return // only a drain moves an unused volume, and that drain has been cancelled
	}
	s.addFinding(view.VolumeMoveFailed, user, view.Watch, failure.At, func(f *finding) {
		f.Path, f.Node, f.Cause = user, volume.Home, failure.Why
		f.Headline = "the volume " + volume.Name + " could not be moved, and stays on " + volume.HomeName
		f.addRemedies(actionRemedy("Try again", "move", user))
	})
}

// checkVolumesOfWorker returns the finding that explains why a pending or starting worker waits for its volumes. It
// returns nil if it does not wait for them.
func (w *treeWalk) checkVolumesOfWorker(c core.Inspected) *finding {
	var first fsm.Volume
	for _, name := range w.v.VolumesByPath()[c.Path()] {
		var f *finding
		switch volume := w.volumes.Find(name); {
		case !volume.Exists() && c.Phase() == tree.PhaseStarting:
			f = w.checkCreation(c, name, volume.Transfer != nil)
		case volume.WaitsForTransfer():
			f = w.checkTransferWait(c, *volume.Transfer)
		case !volume.Exists():
		case status.WhyUsersWait(w.v, volume.Volume) != "":
			f = w.checkMirrorWait(c, volume)
		case c.Phase() == tree.PhaseStarting:
			f = w.checkFaultyVolume(volume)
		case first.Name != "" && first.Home != volume.Home && volume.IsHomeRunning():
			f = w.reportSplitVolumes(c, first, volume.Volume)
		default:
			first, f = volume.Volume, w.checkVolumeHome(c, volume)
		}
		if f != nil {
			return f
		}
	}
	return nil
}

// checkCreation reports a volume that a starting worker needs, and that its node does not create in time.
func (w *treeWalk) checkCreation(c core.Inspected, name string, begun bool) *finding {
	severity, cause := view.Act, w.r.Stores.NotCreated[name]
	fix := commandRemedy("Check the disk: run this on "+w.names.Of(c.Node()), "doctor")
	switch missing := w.countMissingVolumes(c.Path()); {
	case cause != "":
	case !begun && !w.v.HasRoomForVolumes(missing):
		cause = fmt.Sprintf("the cluster has reached its limit of %s volumes", textutil.Number(w.v.VolumeLimit()))
		fix = commandRemedy("Find the unused volumes, and remove some", "volumes")
	case w.now-c.Since() >= waitTolerance:
		severity, cause = view.Watch, w.names.Of(c.Node())+" has not reported that the volume is ready"
	default:
		return nil
	}
	return w.addFinding(view.VolumeNotCreated, c.Pool(), severity, c.Since(), func(f *finding) {
		f.Path, f.Node, f.Cause = c.Pool(), c.Node(), name+": "+cause
		f.singular, f.plural = "cannot start, because its volume is not created", "cannot start, because their volumes are not created"
		f.addRemedies(fix)
	}).addSubject(c.Path())
}

func (s *survey) countMissingVolumes(path string) (count int) {
	for _, name := range s.v.VolumesByPath()[path] {
		if !s.volumes.Find(name).Exists() {
			count++
		}
	}
	return count
}

// checkTransferWait reports a worker that stays down until an import or the last pass of a move has ended.
func (w *treeWalk) checkTransferWait(c core.Inspected, t fsm.Transfer) *finding {
	if c.Phase() != tree.PhasePending {
		return nil
	}
	since := max(c.Since(), t.Since)
	return w.addFinding(view.VolumeTransfer, c.Path(), w.severityByAge(since, waitTolerance, view.Note, view.Watch), since, func(f *finding) {
		f.Path, f.Node, f.singular = c.Path(), t.To, "waits while its data is imported"
		f.Cause = strings.Join(t.Volumes, ", ") + " will be on " + w.names.Of(t.To)
		f.addRemedies(commandRemedy("See the progress", "volumes"))
		if t.Kind == fsm.TransferRestore {
			f.singular = "waits while its data is restored"
		}
		if t.Kind == fsm.TransferMove {
			cancel := view.Action{Operation: "move", Target: c.Path(), To: w.names.Of(t.From)}
			f.singular = "waits while the last of its data is copied"
			f.addRemedies(view.Remedy{Text: "Cancel the move, and start it on " + cancel.To, Command: cancel.CommandLine()})
		}
	}).addSubject(c.Path())
}

func (w *treeWalk) reportSplitVolumes(c core.Inspected, a, b fsm.Volume) *finding {
	return w.addFinding(view.VolumesApart, c.Path(), view.Act, c.Since(), func(f *finding) {
		f.Path, f.singular = c.Path(), "cannot start, because its volumes are on different nodes"
		f.Cause = a.Name + " is on " + a.HomeName + ", and " + b.Name + " is on " + b.HomeName
		for _, node := range []string{a.HomeName, b.HomeName} {
			move := view.Action{Operation: "move", Target: c.Path(), To: node}
			f.addRemedies(view.Remedy{Text: "Bring them together on " + node, Command: move.CommandLine()})
		}
	}).addSubject(c.Path())
}

// checkFiles reports shipped files that too few nodes have. The children of one tree share a finding.
func (s *survey) checkFiles() {
	scarce := slices.Clone(s.r.Stores.Files)
	slices.SortFunc(scarce, func(a, b view.ScarceFiles) int {
		return cmp.Or(cmp.Compare(a.Nodes, b.Nodes), cmp.Compare(a.Path, b.Path))
	})
	for _, files := range scarce {
		name := tree.TreeName(files.Path)
		if s.v.Tree(name) == nil || !naming.IsVisible(s.r.Tree, name) {
			continue
		}
		s.addFinding(view.FilesMissing, name, view.Watch, 0, func(f *finding) { s.describeScarceFiles(f, files) })
	}
}

func (s *survey) describeScarceFiles(f *finding, files view.ScarceFiles) {
	f.Path, f.Headline = tree.TreeName(files.Path), "too few voters have the files of "+files.Path
	f.Cause = fmt.Sprintf("%d of %d voters have them, so they may be lost with a node", files.Voters, s.Voters)
	if files.Nodes == 0 {
		f.Severity, f.Headline = view.Act, "no reachable node has the files of "+files.Path
		f.Cause = "their nodes are down, or have lost them; a node without them cannot start the child"
	}
	if files.Damage == "" {
		f.addRemedies(commandRemedy("Apply the tree file again, from a machine that has the files", "apply", "FILE"))
		return
	}
	if files.Nodes == 0 {
		f.Headline, f.Cause = "no reachable node has an intact copy of the files of "+files.Path, ""
	}
	f.Cause = textutil.JoinClauses(f.Cause, files.Damage+"; a program must write to a volume, not to its files")
	f.addRemedies(commandRemedy("Repair the copies: apply the tree file again, from a machine that has the files", "apply", "FILE"))
}
