package store

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/plan"
)

func (s *Store) servePlan(w http.ResponseWriter, r *http.Request) error {
	m, err := readMessage[planMessage](r.Body)
	if err == nil && r.URL.Path == pathPlanChanges {
		err = s.completePlan(&m)
	}
	if err != nil {
		return err
	}
	p := m.Plan
	for _, wanted := range p.Folders {
		if err := checkFolderName(wanted.Folder); err != nil {
			return err
		}
	}
	s.followPlan(p)
	s.setImageLacks(findImageLacks(r.Context(), s.config.Node, p))
	return writeMessage(w, s.sentCopies.abridge(s.currentReport(), m.KnownCopies))
}

// imageCheckTimeout limits how long the answer to a plan waits for Node.FindImageLacks.
const imageCheckTimeout = 2 * time.Second

// findImageLacks returns Report.ImageLacks for a plan. A node that does not answer counts as able to run images.
func findImageLacks(ctx context.Context, node Node, p plan.Plan) plan.ImageLacks {
	if !p.CheckImages {
		return plan.ImageLacks{}
	}
	ctx, cancel := context.WithTimeout(ctx, imageCheckTimeout)
	defer cancel()
	lacks, _ := node.FindImageLacks(ctx)
	return lacks
}

func (s *Store) setImageLacks(lacks plan.ImageLacks) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.imageLacks != lacks {
		s.imageLacks = lacks
		s.announceChange()
	}
}

// followPlan puts a plan into effect, unless the store has a newer plan.
func (s *Store) followPlan(p plan.Plan) {
	s.planMu.Lock()
	defer s.planMu.Unlock()
	s.mu.Lock()
	order := p.Version.Compare(s.version)
	s.mu.Unlock()
	if order < 0 {
		return
	}
	s.lastPlan = &p
	s.volumes.SetPlan(p.Version, p.Volumes)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.setWantedFolders(p.Folders)
	s.version, s.planArrived = p.Version, true
	if order > 0 {
		s.announceChange()
	}
	wait.Wake(s.wakeFetcher)
	wait.Wake(s.wakeCollector)
}

// setWantedFolders gives each folder its entry of a plan. The caller holds s.mu.
func (s *Store) setWantedFolders(all []plan.Wanted) {
	listed := make(map[plan.Folder]bool, len(all))
	s.wanted = nil
	for i := range all {
		if listed[all[i].Folder] {
			continue
		}
		listed[all[i].Folder] = true
		f := s.stateOf(all[i].Folder)
		f.fetch.followPlan(f.wanted, &all[i])
		f.wanted, f.unwantedSince, f.pending = &all[i], time.Time{}, false
		s.wanted = append(s.wanted, f)
	}
	hasNewObsolete := false
	for id, f := range s.folders {
		if listed[id] {
			continue
		}
		hasNewObsolete = hasNewObsolete || f.wanted != nil && f.isOnDisk()
		if f.wanted != nil || f.unwantedSince.IsZero() {
			f.unwantedSince = time.Now()
		}
		f.wanted = nil
		f.fetch.interrupt()
		f.fetch.forgetFailures()
		s.forgetIfUnused(f)
	}
	for _, f := range s.wanted {
		if hasNewObsolete && isNoSpace(f.fetch.failure) {
			f.fetch.forgetFailures()
		}
	}
}

func (s *Store) serveReport(w http.ResponseWriter, r *http.Request) error {
	known, err := readMessage[knownReport](r.Body)
	if err != nil {
		return err
	}
	s.awaitState(r.Context(), PollTime, func() bool { return known.Run != s.run || known.Seq != s.seq })
	if err := context.Cause(r.Context()); err != nil {
		return err
	}
	return writeMessage(w, s.sentCopies.abridge(s.currentReport(), known.KnownCopies))
}

// awaitState calls holds under s.mu after each change of the report, and returns whether it became true in time.
func (s *Store) awaitState(ctx context.Context, limit time.Duration, holds func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		s.mu.Lock()
		done, changed := holds(), s.changed
		s.mu.Unlock()
		if done {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

// announceChange answers those who wait for a new report. The caller holds s.mu.
func (s *Store) announceChange() {
	s.seq++
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *Store) announceVolumeChange() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.announceChange()
}

// currentReport reads Seq before the state of the volumes, so that a change in between causes another report.
func (s *Store) currentReport() plan.Report {
	free, _ := s.availableSpace() // A fetch or an upload reports the error.
	s.planMu.Lock()
	defer s.planMu.Unlock()
	report := s.reportFolders()
	volumes := s.volumes.Report()
	report.Free, report.Copies, report.Transfers, report.Orphans = free, volumes.Copies, volumes.Transfers, volumes.Orphans
	report.MissingBackups, report.Notices = volumes.MissingBackups, volumes.Notices
	report.Empty = report.Empty && volumes.Empty
	return report
}

func (s *Store) reportFolders() plan.Report {
	s.mu.Lock()
	defer s.mu.Unlock()
	report := plan.Report{Run: s.run, Seq: s.seq, Plan: s.version, Arch: s.config.Arch, ImageLacks: s.imageLacks, Empty: len(s.wanted) == 0}
	for id, f := range s.folders {
		if f.isOnDisk() {
			report.Empty = false
		}
		if f.isIntact() {
			report.Have = append(report.Have, id)
		}
	}
	slices.SortFunc(report.Have, plan.Folder.Compare)
	for _, f := range s.wanted {
		if !f.isIntact() {
			report.Fetches = append(report.Fetches, f.reportFetch())
		}
	}
	return report
}

// serveVolumeUse passes the node's news about starts and exits on to the volumes.
func (s *Store) serveVolumeUse(r *http.Request, caller Caller) error {
	if caller.ID != s.config.NodeID {
		return errorf(ErrForbidden, "a node may report only the use of its own volumes")
	}
	use, err := readMessage[volumeUse](r.Body)
	if err != nil {
		return err
	}
	s.volumes.NoteUse(use.Paths)
	if use.Wait {
		s.volumes.AwaitMarks(r.Context())
	}
	return nil
}

func (s *Store) serveVolumesOfCommands(w http.ResponseWriter, r *http.Request) error {
	names, err := s.config.Node.VolumesOfCommands(r.Context())
	if err != nil {
		return err
	}
	return writeMessage(w, names)
}
