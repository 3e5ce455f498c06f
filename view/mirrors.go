package view

import (
	"time"

	"github.com/selfware/selfware/internal/mirror/record"
	"github.com/selfware/selfware/internal/mirror/status"
	"github.com/selfware/selfware/internal/operator/cmdline"
	"github.com/selfware/selfware/internal/operator/notice"
	"github.com/selfware/selfware/internal/shipping/volumestatus"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// This file finds the problems of mirrored volumes.

// catchUpTolerance is how long a standby may catch up before that is a warning.
const catchUpTolerance = 15 * time.Minute

// checkMirror reports a volume that should survive the loss of its home, and would not.
func (s *survey) checkMirror(volume volumestatus.Status) {
	if !volume.IsHomeRunning() || !isVisible(s.r.Tree, volume.Name) {
		return
	}
	m, severity := status.Describe(s.v, volume.Volume), Watch
	switch {
	case volume.Mirror != nil && volume.Mirror.InDoubt:
		s.reportMirrorInDoubt(volume)
		return
	case m.State == status.CatchingUp:
		severity, m.Why = s.severityByAge(m.Since, catchUpTolerance, Note, Watch), "its standby "+m.Standby+" is catching up"
	case m.State != status.Unprotected:
		return
	}
	s.addFinding(VolumeUnprotected, volume.Name, severity, m.Since, func(f *finding) {
		f.Path, f.Node, f.Cause = ownerOf(volume), volume.Home, m.Why
		f.Headline = "the volume " + volume.Name + " would not survive the loss of " + volume.HomeName
		switch {
		case m.State == status.CatchingUp:
			f.addRemedies(commandRemedy("See the progress", "volumes"))
		case volume.Mirror != nil && volume.Mirror.Phase == record.Plain:
			f.addRemedies(actionRemedy("Make room, or correct the size in mirror. To try again with the same size, stop it and start it", "stop", f.Path))
		case m.Standby != "":
			f.addRemedies(startNodeRemedy(m.Standby))
		default:
			f.addRemedies(commandRemedy("See which nodes can keep mirrors, and what the others lack", "doctor"))
		}
	})
}

func (s *survey) reportMirrorInDoubt(volume volumestatus.Status) *finding {
	return s.addFinding(VolumeStuck, volume.Name, Act, 0, func(f *finding) {
		f.Path, f.Headline = ownerOf(volume), "the volume "+volume.Name+" waits until you choose one of its copies"
		f.Cause = "the forced recovery may have lost a failover, so either copy may be outdated"
		f.addRemedies(promoteRemedy("Use the copy of its last known home", volume.Name, volume.HomeName))
		s.offerStandbyCopy(f, volume)
	})
}

func promoteRemedy(text, volume, node string) Remedy {
	return Remedy{Text: text, Command: cmdline.FormatWithFlags("volumes promote", []string{volume}, "--node="+node, "--lose-writes")}
}

// offerStandbyCopy adds the command that promotes the standby of a volume, if it has one that runs.
func (s *survey) offerStandbyCopy(f *finding, volume volumestatus.Status) {
	if !volume.Mirror.MayHaveSecondCopy() {
		return
	}
	if standby := s.v.Roster().Node(volume.Mirror.Standby); volumestatus.AvailabilityOn(standby) == volumestatus.Available {
		f.addRemedies(promoteRemedy("Use the copy on "+standby.Name+", which may lack the latest writes", volume.Name, standby.Name))
	}
}

// checkMirrorWait reports a starting or pending worker that waits for the mirror of a volume. It returns nil for other workers.
func (w *treeWalk) checkMirrorWait(c supervisor.Inspected, volume volumestatus.Status) *finding {
	why := status.WhyUsersWait(w.v, volume.Volume)
	switch {
	case why == "" || c.Phase() != tree.PhaseStarting && c.Phase() != tree.PhasePending:
		return nil
	case volume.Mirror.InDoubt:
		return w.reportMirrorInDoubt(volume).addSubject(c.Path())
	}
	return w.addFinding(VolumeTransfer, c.Path(), w.severityByAge(c.Since(), waitTolerance, Note, Watch), c.Since(), func(f *finding) {
		f.Path, f.Node, f.singular, f.Cause = c.Path(), volume.Home, "waits for its volume", volume.Name+" "+why
		f.addRemedies(commandRemedy("See the volume", "volumes"))
	}).addSubject(c.Path())
}

func describeStuckMirror(f *finding, n notice.Notice, node string) {
	f.Headline = node + " cannot go on with its copy of the volume " + n.Subject
	f.addRemedies(commandRemedy("See the volume and its other node", "volumes"), commandRemedy("Check the machine: run this on "+node, "doctor"),
		promoteRemedy("If the other node is lost for good, use this copy, which may lack the latest writes", n.Subject, node))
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
