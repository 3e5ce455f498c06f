package api

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/internal/server/revision"
	"github.com/selfware/selfware/internal/syntax/envfile"
	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file says what applying tree files would change.

type planInput struct {
	Asked
	File
}

func (s *Server) planTree(ctx context.Context, in *planInput) (*answer[apitype.Plan], error) {
	next, err := parseTreeFile("tree.yaml", in.RawBody)
	if err != nil {
		return nil, err
	}
	plans, err := s.computePlans(ctx, in.Asked, []tree.Spec{next})
	if err != nil {
		return nil, err
	}
	return &answer[apitype.Plan]{plans.Index, plans.Body[0]}, nil
}

type plansInput struct {
	Asked
	Body apitype.Changes
}

func (s *Server) planTrees(ctx context.Context, in *plansInput) (*answer[[]apitype.Plan], error) {
	if len(in.Body.Delete) > 0 {
		return nil, badRequest("a plan is for files to apply, not for trees to delete")
	}
	trees, err := parseTreeFiles(in.Body.Apply)
	if err != nil {
		return nil, err
	}
	return s.computePlans(ctx, in.Asked, trees)
}

// plannedFile is a tree file as an apply would store it, with what is known about it before its plan is written.
type plannedFile struct {
	old, next  *tree.Spec // old is nil for a new tree
	valueNotes []string
	labelNotes []string
	refusal    error
}

// computePlans returns what applying some trees together would change. It does the work that concerns the whole cluster once.
func (s *Server) computePlans(ctx context.Context, in Asked, trees []tree.Spec) (_ *answer[[]apitype.Plan], err error) {
	if err := s.ensureFresh(ctx, in); err != nil {
		return nil, err
	}
	all := &answer[[]apitype.Plan]{Body: make([]apitype.Plan, len(trees))}
	files, specs := make([]plannedFile, len(trees)), make([]*tree.Spec, len(trees))
	for i := range trees {
		f := &files[i]
		f.next, specs[i] = &trees[i], &trees[i]
		f.old, all.Index = s.findTreeSpec(in, f.next.Name)
		if f.valueNotes, err = s.hideValuesInPlan(ctx, f.next); err != nil {
			return nil, err
		}
		s.adoptRules(f.next)
		envfile.KeepFormats(f.next, f.old)
	}
	s.cluster.Machine().View(func(v fsm.View) {
		labelNotes := labelMismatchNotes(v, requestInfoOf(ctx).rights.Tree)
		for i, refusal := range v.Refusals(specs...) {
			files[i].refusal, files[i].labelNotes = refusal, labelNotes[specs[i].Name]
		}
	})
	together := s.newFileSet(trees)
	for i, f := range files {
		all.Body[i] = s.computePlan(ctx, f, together)
	}
	return all, nil
}

// computePlan returns the plan for one of the files that are applied together.
func (s *Server) computePlan(ctx context.Context, f plannedFile, together fileSet) apitype.Plan {
	old, next := f.old, f.next
	changes := spec.Diff(old, next)
	if changes == nil {
		changes = []spec.Change{}
	}
	var notes []applynote.Note
	refusal := s.predictRefusal(requestInfoOf(ctx).rights.Tree, f)
	if refusal != "" {
		notes = applynote.WithCode(applynote.Refusal, "an apply will be refused: "+strings.TrimPrefix(refusal, "refused: "))
	}
	notes = slices.Concat(
		notes,
		applynote.WithCode(applynote.Encrypted, f.valueNotes...),
		applynote.WithCode(applynote.Defaults, serviceRuleNotes(old)...),
		applynote.WithCode(applynote.Change, spec.Reasons(changes)...),
		applynote.WithCode(applynote.Scale, s.scaleNotes(next)...),
		applynote.WithCode(applynote.Scale, s.namedPoolNotes(next)...),
		applynote.WithCode(applynote.Labels, f.labelNotes...),
		s.applyNotes(ctx, next, together),
		exclusiveJobNotes(old, next, profileOrDefault(s.cfg.Self.Profile)),
		applynote.WithCode(applynote.Schedule, scheduleNotes(next, changes, time.Now())...),
		s.missingBackupNotes(*next),
	)
	tag := fsm.TagNone
	if old != nil {
		revision.SplitEncryptedEnv(changes, old, next)
		tag = fsm.Tag(*old)
	}
	var lostPorts map[string][]string
	var risks risk.List
	s.cluster.Machine().View(func(v fsm.View) {
		lostPorts = findLostPorts(v, next, together.specs, requestInfoOf(ctx).rights)
		risks = listRisksOfApply(v, risk.Comparison{Next: *next, LostPorts: lostPorts})
	})
	changes = s.addChangesOfKeptCode(changes, next)
	return apitype.Plan{
		Tree: next.Name, New: old == nil, Tag: tag, Changes: changes,
		Notes: applynote.Texts(notes), CodedNotes: notes, Refusal: refusal, LostPorts: lostPorts, Risks: risks,
	}
}

// predictRefusal returns the error that applying a file would get, or "". The caller has rights for onlyTree.
func (s *Server) predictRefusal(onlyTree string, f plannedFile) (refusal string) {
	if err := checkFilesResolved(f.next); err != nil {
		return "refused: " + err.Error()
	}
	s.cluster.Machine().View(func(v fsm.View) {
		if err := cmp.Or(f.refusal, decide.CheckPlacement(v, f.next)); err != nil {
			refusal = namesFor(v, onlyTree).replaceIDs(hideCycle(onlyTree, err).Error())
		}
	})
	if err := s.checkCertificatesOf(f.next); err != nil && refusal == "" {
		return "refused: " + err.Error()
	}
	return refusal
}

// labelMismatchNotes names the children that still have to move because their node no longer has the labels that they need. The
// notes are listed by tree. The caller has rights for onlyTree.
func labelMismatchNotes(v fsm.View, onlyTree string) map[string][]string {
	notes, names := make(map[string][]string), namesFor(v, onlyTree)
	for _, u := range decide.ListUnfit(v) {
		note := u.Path + " is to leave " + names.nameOf(u.Node) + ": " + names.replaceIDs(u.Why)
		if u.Stays != "" {
			note += "; it stays for now: " + names.replaceIDs(u.Stays)
		}
		notes[tree.TreeName(u.Path)] = append(notes[tree.TreeName(u.Path)], note)
	}
	return notes
}
