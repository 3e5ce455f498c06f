package leader

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file keeps the stores from copying mirrored volumes. The move of such a volume makes the target its standby, and
// then swaps the roles of the two nodes.

// copiedVolumes returns the volumes of a transfer that the target's store must build.
func (s *volumeState) copiedVolumes(t fsm.Transfer) []string {
	if t.Kind != fsm.TransferMove {
		return t.Volumes
	}
	return slices.DeleteFunc(slices.Clone(t.Volumes), func(name string) bool { return s.find(name).Mirror.HasImage() })
}

// withMirrors adds the progress of a move's mirrored volumes to the report of the target's store.
func (s *volumeState) withMirrors(t fsm.Transfer, report plan.TransferReport) plan.TransferReport {
	if t.Kind != fsm.TransferMove {
		return report
	}
	if len(s.copiedVolumes(t)) == 0 {
		report = plan.TransferReport{Copied: true, Ready: true}
	}
	for _, name := range t.Volumes {
		volume := s.find(name)
		if !volume.Mirror.HasImage() {
			continue
		}
		hasCaughtUp := volume.Mirror.IsProtected() && volume.Mirror.Standby == t.To
		report.Copied, report.Ready = report.Copied && hasCaughtUp, report.Ready && volume.IsReleasedFor(t)
		if !hasCaughtUp && (t.Phase == tree.TransferStopping || t.Phase == tree.TransferFinal) {
			report.Failed = cmp.Or(report.Failed, "its copy of "+name+" is no longer in sync")
		}
	}
	return report
}
