package problems

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
	"github.com/selfware/selfware/view"
)

// This file turns the notices of nodes into problems.

// maxNoticeDetail limits the text that a node can put into a problem.
const maxNoticeDetail = 1024

// noticeRow says how the notices of one kind are shown.
type noticeRow struct {
	severity view.Severity
	// describe sets the headline and the remedies. node is the name of the node that has sent the notice. The cause is the
	// notice's detail, unless describe changes it.
	describe func(f *finding, n notice.Notice, node string)
}

// noticeRows has a row for each kind of notice that is always a problem. Each kind is also listed in kinds.go.
var noticeRows = map[notice.Kind]noticeRow{
	notice.HeartbeatFailing:   {view.Watch, describeFailingHeartbeat},
	notice.NotifyFailing:      {view.Watch, describeFailingReceiver},
	notice.BackupMissing:      {view.Watch, describeMissingBackup},
	notice.ReplacedDataKept:   {view.Note, describeReplacedData},
	notice.StrandedDataKept:   {view.Note, describeStrandedData},
	notice.FunctionStuck:      {view.Act, describeStuckFunction},
	notice.VolumeStuck:        {view.Act, describeStuckMirror},
	notice.VolumeDamaged:      {view.Act, describeDamagedMirror},
	notice.VolumeNearlyFull:   {view.Watch, describeFullMirror},
	notice.VolumeCopiesDiffer: {view.Watch, describeDifferentCopies},
	notice.SiteLimitReached:   {view.Watch, describeSiteLimit},
	notice.PortsExposed:       {view.Watch, describeExposedPorts},
}

func describeExposedPorts(f *finding, _ notice.Notice, node string) {
	f.Headline = node + " cannot keep other machines from the ports on which its programs listen"
	f.addRemedies(commandRemedy("Run "+node+" as root, on a kernel with nftables. Until then, let the programs of these ports listen only on 127.0.0.1", "ports"))
}

func describeSiteLimit(f *finding, n notice.Notice, node string) {
	if n.Subject == "" {
		f.Headline = node + " turns away its busiest clients, so that it can serve the others"
		f.addRemedies(view.Remedy{
			Text: "Block them in a firewall. If they are your load balancer or CDN, trust its networks instead", Command: "selfware-node urls set --trust CIDR",
		})
		return
	}
	f.Headline = node + " turns away clients of " + n.Subject + ", so that it can serve the other sites"
	f.addRemedies(commandRemedy("See whether the program hangs. With response_timeout in its port, requests do not pile up", "logs", n.Subject))
}

func describeStuckFunction(f *finding, n notice.Notice, node string) {
	f.Headline = n.Subject + " is stuck on " + node + ", and cannot stop, restart or move"
	f.Cause += "; Go cannot kill a function, so restart the program that embeds " + node + " (SIGQUIT ends it, and prints where it hangs)"
	f.addRemedies(seeWhyRemedy(n.Subject))
}

func describeFailingHeartbeat(f *finding, _ notice.Notice, node string) {
	f.Headline = node + " cannot deliver the heartbeat"
	f.addRemedies(commandRemedy("Check that "+node+" can reach the service, or set another URL", "notify heartbeat"))
}

func describeFailingReceiver(f *finding, _ notice.Notice, node string) {
	f.Headline = node + " cannot deliver alerts to their receiver"
	f.addRemedies(
		commandRemedy("Check that "+node+" can reach the receiver and that the webhook still exists, then test it", "notify test"),
		commandRemedy("Or see how to set another URL or format", "notify set --help"),
	)
}

func (s *survey) checkNotices(node *fsm.Node) {
	all := s.r.Nodes[node.ID].Notices
	for _, n := range all[:min(len(all), notice.MaxPerNode)] {
		if n.Subject != "" && !naming.IsVisible(s.r.Tree, n.Subject) {
			continue
		}
		n.Detail = message.Clip(n.Detail, maxNoticeDetail)
		if n.Kind == notice.VolumeInUse {
			s.checkCommandOnVolume(node, n)
		}
		s.liveness.addNotice(n)
		row, isKnown := noticeRows[n.Kind]
		if !isKnown {
			continue
		}
		subject := node.ID
		if n.Subject != "" {
			subject = n.Subject + " on " + node.Name
		}
		isCopy := n.Kind == notice.ReplacedDataKept || n.Kind == notice.StrandedDataKept
		if isCopy && s.v.IsBeingErased(n.Subject, 0, node.ID) {
			continue
		}
		if isCopy && s.byKey[findingKey{view.Kind(n.Kind), subject}] != nil {
			subject += " in " + n.Detail // each copy has other data
		}
		s.addFinding(view.Kind(n.Kind), subject, row.severity, 0, func(f *finding) {
			f.Path, f.Node, f.Since, f.Cause = s.pathOfSubject(n.Subject), node.ID, n.Since.UTC(), n.Detail
			row.describe(f, n, node.Name)
			switch n.Kind {
			case notice.VolumeStuck:
				s.offerPromotions(f, s.volumes.Find(n.Subject))
			case notice.StrandedDataKept:
				s.offerStrandedData(f, n, node.Name)
			}
		})
	}
}

// checkCommandOnVolume reports a command of `exec --new` that a move, a restore or a conversion must wait for.
func (s *survey) checkCommandOnVolume(node *fsm.Node, n notice.Notice) {
	volume := s.volumes.Find(n.Subject)
	what, severity := "conversion", view.Watch // a warning at once, so that the deploy that waits for it prints it
	if t := volume.Transfer; t != nil {
		what, severity = string(t.Kind), s.severityByAge(t.Since, waitTolerance, view.Note, view.Watch)
	} else if !volume.Mirror.HasEarlyCopy() && !volume.Mirror.IsConverting() {
		return
	}
	s.addFinding(view.VolumeInUse, n.Subject, severity, 0, func(f *finding) {
		f.Path, f.Node = ownerOf(volume), node.ID
		f.Headline = "the " + what + " of " + n.Subject + " waits for " + n.Detail + " on " + node.Name
		f.Cause = "that command uses the volume; exit it, or end its process with `kill -9` on " + node.Name
		f.addRemedies(commandRemedy("See who has started it", "events", tree.TreeName(n.Subject)))
	})
}

// pathOfSubject returns the child or the tree that the subject of a notice belongs to, or "".
func (s *survey) pathOfSubject(subject string) string {
	t := s.v.Tree(tree.TreeName(subject))
	if t == nil {
		return ""
	}
	if _, isChild := t.Find(subject); isChild && !s.volumes.Find(subject).Exists() {
		return subject
	}
	return ownerOf(s.volumes.Find(subject))
}
