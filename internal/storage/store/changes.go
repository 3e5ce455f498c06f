package store

import (
	"cmp"
	"errors"
	"slices"
	"sync"

	"github.com/selfware/selfware/internal/wire/plan"
)

// This file leaves out of plans and reports the volumes that the other side knows already. Callers see only whole plans and
// reports. Whenever one side lacks the list that the other has assumed, the whole list is sent.

// keptCopyLists is how many versions of Report.Copies a store remembers.
const keptCopyLists = 4

// planMessage is a plan as it is sent.
type planMessage struct {
	plan.Plan
	// KnownCopies is as in knownReport.
	KnownCopies uint64 `cbor:"known_copies,omitempty"`
	// Changes is set only on pathPlanChanges. The lists that it covers are then missing from Plan.
	Changes planChanges `cbor:"changes,omitzero"`
}

// planChanges turns the long lists of the plan with the version Base into those of the next plan.
type planChanges struct {
	Base       plan.Version             `cbor:"base"`
	All        []plan.Edit[plan.Volume] `cbor:"all,omitempty"`
	Removed    []plan.Edit[plan.Volume] `cbor:"removed,omitempty"`
	Released   []plan.Edit[plan.Volume] `cbor:"released,omitempty"`
	Backups    []plan.Edit[plan.Volume] `cbor:"backups,omitempty"`
	HomeIsDown []plan.Edit[string]      `cbor:"home_is_down,omitempty"`
}

// abridge replaces the long lists of the plan by their changes since base.
func (m *planMessage) abridge(base *plan.Plan) {
	old, v := &base.Volumes, &m.Volumes
	m.Changes = planChanges{
		Base:       base.Version,
		All:        plan.FindEdits(old.All, v.All, plan.Volume.Compare),
		Removed:    plan.FindEdits(old.Removed, v.Removed, plan.Volume.Compare),
		Released:   plan.FindEdits(old.Released, v.Released, plan.Volume.Compare),
		Backups:    plan.FindEdits(old.Backups, v.Backups, plan.Volume.Compare),
		HomeIsDown: plan.FindEdits(old.HomeIsDown, v.HomeIsDown, cmp.Compare),
	}
	v.All, v.Removed, v.Released, v.Backups, v.HomeIsDown = nil, nil, nil, nil, nil
}

// restoreLists reverses abridge.
func (m *planMessage) restoreLists(old plan.Volumes) error {
	var errs [5]error
	v, c := &m.Volumes, &m.Changes
	v.All, errs[0] = plan.ApplyEdits(old.All, c.All)
	v.Removed, errs[1] = plan.ApplyEdits(old.Removed, c.Removed)
	v.Released, errs[2] = plan.ApplyEdits(old.Released, c.Released)
	v.Backups, errs[3] = plan.ApplyEdits(old.Backups, c.Backups)
	v.HomeIsDown, errs[4] = plan.ApplyEdits(old.HomeIsDown, c.HomeIsDown)
	return errors.Join(errs[:]...)
}

// completePlan restores the lists of a plan that has arrived as changes.
func (s *Store) completePlan(m *planMessage) error {
	s.planMu.Lock()
	base := s.lastPlan
	s.planMu.Unlock()
	if base == nil || base.Version != m.Changes.Base {
		return errorf(ErrNotFound, "this node does not have the previous plan")
	}
	if err := m.restoreLists(base.Volumes); err != nil {
		return errorf(ErrBadInput, "%v", err)
	}
	return nil
}

// reportMessage is a report as it is sent.
type reportMessage struct {
	plan.Report
	// CopiesID identifies this version of Report.Copies. It is 0 if the store takes no changes, as in version 0.9.
	CopiesID uint64 `cbor:"copies_id,omitempty"`
	// If IsAbridged is set, Report lacks Copies, and CopyEdits turns the caller's known copies into them.
	IsAbridged bool                   `cbor:"is_abridged,omitempty"`
	CopyEdits  []plan.Edit[plan.Copy] `cbor:"copy_edits,omitempty"`
}

// copyList is one version of Report.Copies. It is never modified.
type copyList struct {
	id     uint64
	copies []plan.Copy
}

// sentCopies has the latest versions of Report.Copies that a store has sent, the newest last.
type sentCopies struct {
	mu    sync.Mutex
	lists []copyList
}

// abridge returns the message for a caller that has the copies with the id known.
func (s *sentCopies) abridge(report plan.Report, known uint64) reportMessage {
	s.mu.Lock()
	defer s.mu.Unlock()
	m := reportMessage{Report: report}
	if i := slices.IndexFunc(s.lists, func(l copyList) bool { return l.id == known }); i >= 0 {
		m.Copies, m.IsAbridged, m.CopyEdits = nil, true, plan.FindEdits(s.lists[i].copies, report.Copies, plan.Copy.Compare)
	}
	switch last := len(s.lists) - 1; {
	case last < 0:
		s.lists = []copyList{{report.Run, report.Copies}} // Run is random, so the ids of two runs differ
	case !slices.Equal(s.lists[last].copies, report.Copies):
		s.lists = append(slices.Clone(s.lists[max(0, len(s.lists)+1-keptCopyLists):]), copyList{s.lists[last].id + 1, report.Copies})
	}
	m.CopiesID = s.lists[len(s.lists)-1].id
	return m
}

// sharedLists is what a Client and its store are both known to have.
type sharedLists struct {
	mu     sync.Mutex
	plan   *plan.Plan // nil unless the store takes changes, and has accepted this plan
	copies copyList
}

func (s *sharedLists) get() (*plan.Plan, copyList) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.plan, s.copies
}

func (s *sharedLists) setPlan(p *plan.Plan) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.plan = p
}

// completeReport returns the report in the answer to a request that has named the copies known.
func (s *sharedLists) completeReport(m reportMessage, known copyList) (_ plan.Report, err error) {
	if m.IsAbridged {
		m.Copies, err = plan.ApplyEdits(known.copies, m.CopyEdits)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		s.copies = copyList{}
		return plan.Report{}, err
	}
	s.copies = copyList{m.CopiesID, m.Copies}
	return m.Report, nil
}
