package leader

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// status is what the leader knows about one store. It is immutable. The zero value stands for a store that has not
// answered in this term.
type status struct {
	// report is the last report, or nil.
	report *plan.Report
	have   map[plan.Folder]bool
	// kept are the folders that the store has, and that it may not delete under its plan or under any later plan that was
	// sent to it. Only they count towards a majority.
	kept map[plan.Folder]bool
	// accepted is the last plan that the store has accepted, and readers is its Wanted.Workers.
	accepted plan.Plan
	readers  map[plan.Folder][]string
	// stalled is set if the store answers, but its fetches have made no progress for stalledAfter.
	stalled bool
	// failure is the error of the last call, if that failed. failingFor is how long calls had been failing by then.
	failure    string
	failingFor time.Duration
	timedOut   bool // the last call that failed got no answer
	unusable   bool // the node has answered the last call by saying that it cannot open its store
}

// whyUnusable returns why the node cannot open its store, or "" if no reason is known.
func (s *status) whyUnusable() string {
	if !s.unusable {
		return ""
	}
	return s.failure
}

// isUnreachable reports whether the store has failed for so long that nothing should wait for it.
func (s *status) isUnreachable() bool { return s.failingFor >= unreachableAfter }

// hangs reports whether the store is unreachable because calls time out, and not because it refuses them.
func (s *status) hangs() bool { return s.isUnreachable() && s.timedOut }

// arch returns the node's architecture, or "" if it is not known yet.
func (s *status) arch() string {
	if s.report == nil {
		return ""
	}
	return s.report.Arch
}

// hasImageLacks reports whether the node has reported that it lacks something to run images.
func (s *status) hasImageLacks() bool {
	return s.report != nil && s.report.ImageLacks != plan.ImageLacks{}
}

// whyNoImage returns why the node cannot run an image, or "" if no reason is known.
func (s *status) whyNoImage(ownNetwork bool) string {
	switch {
	case s.report == nil || s.isUnreachable():
	case s.report.ImageLacks.Runtime != "":
		return "cannot run images: " + s.report.ImageLacks.Runtime
	case s.report.ImageLacks.Network != "" && ownNetwork:
		return "cannot run images that have their own network: " + s.report.ImageLacks.Network
	}
	return ""
}

// hasFiles reports whether the store has all folders for its architecture.
func (s *status) hasFiles(treeName string, files []tree.Files) bool {
	needed, found := tree.FoldersFor(files, s.arch())
	return found && !slices.ContainsFunc(needed, func(f tree.Files) bool { return !s.have[plan.Folder{Tree: treeName, Digest: f.Digest}] })
}

// fetchOf returns the progress of a folder that the store lacks.
func (s *status) fetchOf(f plan.Folder) plan.Fetch {
	if s.report != nil {
		if i := slices.IndexFunc(s.report.Fetches, func(fetch plan.Fetch) bool { return fetch.Folder == f }); i >= 0 {
			return s.report.Fetches[i]
		}
	}
	return plan.Fetch{Folder: f}
}

// hasSourceFor reports whether the plan that the store follows names a source for a folder. Without one, a failed fetch
// says nothing about the node.
func (s *status) hasSourceFor(f plan.Folder) bool {
	return slices.ContainsFunc(s.accepted.Folders, func(w plan.Wanted) bool { return w.Folder == f && len(w.Sources) > 0 })
}

// transferOf returns the progress of an incoming transfer.
func (s *status) transferOf(generation uint64) plan.TransferReport {
	if s.report != nil {
		if i := slices.IndexFunc(s.report.Transfers, func(r plan.TransferReport) bool { return r.Generation == generation }); i >= 0 {
			return s.report.Transfers[i]
		}
	}
	return plan.TransferReport{}
}

// givesSamePlans reports whether two statuses agree in all that plans depend on. Reports of progress do.
func (s *status) givesSamePlans(other *status) bool {
	if s == other {
		return true
	}
	if s.report == nil || other.report == nil {
		return s.report == other.report && s.isUnreachable() == other.isUnreachable()
	}
	sameState := s.arch() == other.arch() && s.report.Empty == other.report.Empty && s.isUnreachable() == other.isUnreachable()
	return sameState && maps.Equal(s.have, other.have) && maps.Equal(s.kept, other.kept) && maps.EqualFunc(s.readers, other.readers, slices.Equal)
}
