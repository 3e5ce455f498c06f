package problems

import (
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/mirror/status"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds the problems of mirrored volumes.

// catchUpTolerance is how long a standby may catch up before that is a warning.
const catchUpTolerance = 15 * time.Minute

// checkMirror reports a volume that should survive the loss of its home, and would not.
func (s *survey) checkMirror(volume volumestatus.Status) {
	if !volume.IsHomeRunning() || !naming.IsVisible(s.r.Tree, volume.Name) {
		return
	}
	m, severity := status.Describe(s.v, volume.Volume), view.Watch
	switch {
	case volume.Mirror != nil && volume.Mirror.InDoubt:
		s.reportMirrorInDoubt(volume)
		return
	case volume.Mirror.HasImage() && !s.v.CanMirror(volume.Home) && !m.TakesOver:
		s.reportUnusableHome(volume, m.Why)
		return
	case m.State == tree.MirrorCatchingUp && s.r.Stores.Mirrors[volume.Name].Stall != "":
		m.Why = "its standby " + m.Standby + " makes no progress: " + s.r.Stores.Mirrors[volume.Name].Stall
	case m.State == tree.MirrorCatchingUp:
		severity, m.Why = s.severityByAge(m.Since, catchUpTolerance, view.Note, view.Watch), "its standby "+m.Standby+" is catching up"
		m.Why = textutil.JoinClauses(m.Why, s.describeReplacedStandby(volume.Mirror))
	case m.State != tree.MirrorUnprotected:
		return
	}
	s.addFinding(view.VolumeUnprotected, volume.Name, severity, m.Since, func(f *finding) {
		f.Path, f.Node, f.Cause = ownerOf(volume), volume.Home, m.Why
		f.Headline = "the volume " + volume.Name + " would not survive the loss of " + volume.HomeName
		switch {
		case m.State == tree.MirrorCatchingUp, m.TakesOver:
			f.addRemedies(commandRemedy("See the progress", "volumes"))
		case volume.Mirror != nil && volume.Mirror.Phase == record.Plain:
			f.addRemedies(actionRemedy("Make room, or correct the size in mirror. To try again with the same size, stop it and start it", "stop", f.Path))
		case m.Standby != "":
			s.offerToRepairStandby(f, s.v.Roster().Node(volume.Mirror.Standby))
		default:
			f.addRemedies(commandRemedy("See which nodes can keep mirrors, and what the others lack", "doctor"))
		}
	})
}

func (s *survey) isHomeOfMirror(node string) bool {
	return slices.ContainsFunc(s.v.Volumes(), func(volume fsm.Volume) bool { return volume.Home == node && volume.Mirror.HasImage() })
}

// describeReplacedStandby says why the previous standby was replaced since the volume was last protected, or returns "".
func (s *survey) describeReplacedStandby(m *record.Mirror) string {
	if len(m.Refusals) == 0 {
		return ""
	}
	last := m.Refusals[len(m.Refusals)-1]
	if last.At < m.Since || last.Node == m.Standby {
		return ""
	}
	return "it replaces " + s.names.Of(last.Node) + " (" + last.Why + ")"
}

// offerToRepairStandby adds the command for a standby that could not take over.
func (s *survey) offerToRepairStandby(f *finding, standby *fsm.Node) {
	switch {
	case standby.State != fsm.NodeAlive:
		f.lostHolder = standby.ID
		f.addRemedies(s.returnRemedy(standby.ID, standby.Name))
	case !s.v.CanMirror(standby.ID):
		f.addRemedies(commandRemedy("See what "+standby.Name+" lacks", "doctor"))
	case standby.Paused != nil:
		s.offerToResume(f, standby.ID)
	default:
		f.addRemedies(commandRemedy("See the volumes and their nodes", "volumes"))
	}
}

// offerToResume adds a command for each of the nodes that is paused.
func (s *survey) offerToResume(f *finding, nodes ...string) {
	for _, id := range nodes {
		if n := s.v.Roster().Node(id); n != nil && n.Paused != nil {
			f.addRemedies(actionRemedy("Resume "+n.Name, "resume-node", n.Name))
		}
	}
}

// reportUnusableHome reports a volume whose running home lacks DRBD or a working disk, and whose standby does not take over.
func (s *survey) reportUnusableHome(volume volumestatus.Status, why string) {
	s.addFinding(view.VolumeStuck, volume.Name+" on "+volume.HomeName, view.Act, 0, func(f *finding) {
		f.Path, f.Node, f.Cause = ownerOf(volume), volume.Home, why
		s.offerToResume(f, volume.Mirror.Standby)
		describeStuckMirror(f, notice.Notice{Subject: volume.Name}, volume.HomeName)
		s.offerPromotions(f, volume)
	})
}

func (s *survey) reportMirrorInDoubt(volume volumestatus.Status) *finding {
	return s.addFinding(view.VolumeStuck, volume.Name, view.Act, 0, func(f *finding) {
		f.Path, f.Headline = ownerOf(volume), "the volume "+volume.Name+" waits until you choose one of its copies"
		f.Cause = "the forced recovery may have lost a failover, so either copy may be outdated"
		s.offerPromotions(f, volume)
		if len(f.Remedies) == 0 {
			f.addRemedies(commandRemedy("No running node has reported a complete copy; see which nodes had one", "volumes"))
			f.addRemedies(s.restoreRemedies(volume.Volume)...)
		}
	})
}

// offerPromotions adds a command for each copy of a volume that the leader would promote.
func (s *survey) offerPromotions(f *finding, volume volumestatus.Status) {
	advice, isKnown := s.r.Stores.Mirrors[volume.Name]
	if !isKnown && volume.Mirror.HasImage() {
		advice.Promotions = s.guessPromotions(volume)
	}
	for _, node := range advice.Promotions {
		text := "Use the copy on " + node + ", which may lack the latest writes"
		if slices.Contains(advice.Kept, node) {
			text = "As a last resort, use the older copy that " + node + " has kept, which lacks all writes since it was replaced"
		} else if node == volume.HomeName {
			text = "Use the copy on its last known home " + node + ", which may lack the latest writes"
		}
		f.addRemedies(view.Remedy{Text: text, Command: cmdline.FormatWithFlags("volumes promote", []string{volume.Name}, "--node="+node, "--lose-writes")})
	}
}

// guessPromotions returns the names of the nodes whose copies can be promoted, as far as the replicated state shows.
func (s *survey) guessPromotions(volume volumestatus.Status) (names []string) {
	m := volume.Mirror
	standby := s.v.Roster().Node(m.Standby)
	hasHome, hasStandby := volume.IsHomeRunning() && s.v.CanMirror(volume.Home), s.v.CanMirror(m.Standby) && standby.State == fsm.NodeAlive
	if hasHome && (m.InDoubt || !hasStandby && m.Sync != record.Behind) {
		names = append(names, volume.HomeName)
	}
	if hasStandby && m.MayHaveSecondCopy() && (m.InDoubt || !hasHome) {
		names = append(names, standby.Name)
	}
	return names
}

// checkMirrorWait reports a starting or pending worker that waits for the mirror of a volume. It returns nil for other workers.
func (w *treeWalk) checkMirrorWait(c core.Inspected, volume volumestatus.Status) *finding {
	why := status.WhyUsersWait(w.v, volume.Volume)
	switch {
	case why == "" || c.Phase() != tree.PhaseStarting && c.Phase() != tree.PhasePending:
		return nil
	case volume.Mirror.InDoubt:
		return w.reportMirrorInDoubt(volume).addSubject(c.Path())
	}
	return w.addFinding(view.VolumeTransfer, c.Path(), w.severityByAge(c.Since(), waitTolerance, view.Note, view.Watch), c.Since(), func(f *finding) {
		f.Path, f.Node, f.singular, f.Cause = c.Path(), volume.Home, "waits for its volume", volume.Name+" "+why
		f.addRemedies(commandRemedy("See the volume", "volumes"))
	}).addSubject(c.Path())
}

func describeStuckMirror(f *finding, n notice.Notice, node string) {
	f.Headline = node + " cannot go on with its copy of the volume " + n.Subject
	f.addRemedies(commandRemedy("See the volume and its other node", "volumes"), commandRemedy("Check the machine: run this on "+node, "doctor"))
}

func describeFullMirror(f *finding, n notice.Notice, _ string) {
	f.Headline = "the volume " + n.Subject + " is nearly full"
	f.addRemedies(editTreeRemedy("Raise mirror", tree.TreeName(n.Subject)))
}

func describeDifferentCopies(f *finding, n notice.Notice, node string) {
	f.Headline = "the two copies of the volume " + n.Subject + " have differed"
	f.Cause = "the weekly comparison found different blocks, and " + node + " has sent its own blocks again; either disk may be damaged"
	f.addRemedies(commandRemedy("Check the data with the program's own tools, and both disks; find the two nodes", "volumes"))
}

func describeDamagedMirror(f *finding, n notice.Notice, _ string) {
	f.Headline = "the file system of the volume " + n.Subject + " has errors"
	f.addRemedies(commandRemedy("Stop its children, repair it, and start them again", "volumes repair", n.Subject))
}
