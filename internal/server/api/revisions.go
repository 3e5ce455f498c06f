package api

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/server/revision"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// mayReadTreeFiles reports whether the caller may see the contents of tree files.
func mayReadTreeFiles(ctx context.Context) bool {
	return requestInfoOf(ctx).rights.Role >= access.Operate
}

// getVersions lists the stored revisions of a tree file, the current revision first.
func (s *Server) getVersions(ctx context.Context, in *treeNameInput) (*answer[[]apitype.FileVersion], error) {
	return s.answerRead(ctx, in.Asked, func(p *stateReader) ([]apitype.FileVersion, error) {
		t := p.v.Tree(in.Name)
		if t == nil {
			return nil, notFound("there is no tree %q", in.Name)
		}
		all, next := []apitype.FileVersion{p.newFileVersion(t.Version(), t.Origin())}, t.Spec()
		if mayReadTreeFiles(ctx) {
			all[0].Variables = t.Variables()
		}
		for _, v := range slices.Backward(t.Versions()) {
			old := p.newFileVersion(v.Number, v.Origin)
			old.Until, old.By, old.Unfinished = new(p.wallTime(v.Until)), v.By, v.Unfinished
			if mayReadTreeFiles(ctx) {
				old.Variables = v.Variables
			}
			changes := spec.Diff(&v.Spec, &next)
			for _, c := range changes[:min(len(changes), maxListedPaths)] {
				old.Changed = append(old.Changed, c.Path)
				if mayReadTreeFiles(ctx) {
					old.Details = append(old.Details, describeFileChange(c, &v.Spec, &next))
				}
			}
			old.Changes, next = len(changes), v.Spec
			all = append(all, old)
		}
		return all, nil
	})
}

// newFileVersion describes how a revision was applied. origin may be nil.
func (p *stateReader) newFileVersion(number int, origin *core.Origin) apitype.FileVersion {
	if origin == nil {
		return apitype.FileVersion{Number: number}
	}
	return apitype.FileVersion{
		Number: number, AppliedAt: origin.At.Time(), AppliedBy: origin.By, Message: origin.Message,
		Rollback: origin.Rollback, Restores: origin.Restores, Reason: p.names.replaceIDs(origin.Reason()),
	}
}

// These limit an entry of FileVersion.Details: the characters of a value, and the names of variables.
const (
	maxDetailValue     = 120
	maxDetailVariables = 5
)

// describeFileChange returns the entry of FileVersion.Details for a change from one spec to another.
func describeFileChange(c spec.Change, from, to *tree.Spec) string {
	switch c.Kind {
	case spec.Add:
		return "added"
	case spec.Remove:
		return "removed"
	case spec.Reorder:
		return "children reordered"
	}
	var keys []string
	for _, f := range c.Fields {
		key := strings.TrimPrefix(f.Name, "pool.template.")
		switch {
		case key == "env":
			key += formatVariableNames(revision.ChangedVariables(from, to, c.Path))
		case key == "files" && f.New != "" && utf8.RuneCountInString(f.New) <= maxDetailValue:
			key += " " + f.New
		case (key == "run" || key == "dir" || key == "image") && f.New != "":
			key += fmt.Sprintf(" %.*s", maxDetailValue, f.New)
			if utf8.RuneCountInString(f.New) > maxDetailValue {
				key += "…"
			}
		}
		keys = append(keys, key)
	}
	return strings.Join(keys, ", ")
}

// formatVariableNames returns the first few names in parentheses after a space, or "" if there are none.
func formatVariableNames(names []string) string {
	if len(names) == 0 {
		return ""
	}
	text := strings.Join(names[:min(len(names), maxDetailVariables)], ", ")
	if more := len(names) - maxDetailVariables; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return " (" + text + ")"
}

type diffInput struct {
	Asked
	Name string `path:"name" maxLength:"64" doc:"Name of the tree"`
	From int    `query:"from" minimum:"1" doc:"The revision to compare from. The default is the revision before to"`
	To   int    `query:"to" minimum:"1" doc:"The revision to compare with. The default is the current revision"`
}

func (s *Server) getRevisionDiff(ctx context.Context, in *diffInput) (*answer[apitype.RevisionDiff], error) {
	var from, to *tree.Spec
	a, err := s.answerRead(ctx, in.Asked, func(p *stateReader) (d apitype.RevisionDiff, err error) {
		t := p.v.Tree(in.Name)
		if t == nil {
			return d, notFound("there is no tree %q", in.Name)
		}
		d = apitype.RevisionDiff{Tree: in.Name, From: in.From, To: in.To, Changes: []spec.Change{}}
		if d.To == 0 {
			d.To = t.Version()
		}
		if d.From == 0 {
			d.From = d.To - 1
		}
		if to, err = findRevision(t, d.To); err != nil {
			return d, err
		}
		if d.From == 0 {
			return d, notFound("revision 1 is the first revision of %s, so there is no earlier revision to compare it with", in.Name)
		}
		from, err = findRevision(t, d.From)
		return d, err
	})
	if err != nil {
		return nil, err
	}
	a.Body.Changes = append(a.Body.Changes, revision.Diff(from, to)...) // specs never change, so this needs no lock
	return a, nil
}

// findRevision returns the spec of a current or previous revision.
func findRevision(t *core.Tree, number int) (*tree.Spec, error) {
	if number == t.Version() {
		return new(t.Spec()), nil
	}
	for _, v := range t.Versions() {
		if v.Number == number {
			return &v.Spec, nil
		}
	}
	return nil, notFound("the cluster has no revision %d of %s; the current revision is %d, and `%s` lists the others",
		number, t.Name(), t.Version(), cmdline.Format("rollout history", t.Name()))
}
