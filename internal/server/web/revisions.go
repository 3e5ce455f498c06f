package web

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/internal/server/revision"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file shows the file of a tree, its revisions, and the update from one revision to the next.

// These limit what a page shows of tree files. It names the command that prints the rest.
const (
	maxFileBytes = 256 << 10
	maxDiffLines = 50 // for each revision
)

// updateProgress is an update that is running, paused or halted.
type updateProgress struct {
	Shape         shape
	Headline, Why string
	Output        string // of the instance that has caused a rollback
	Done, Total   int
	Percent       int
	Updating      []link
	Actions       []link
}

// describeUpdate returns the update of a tree, or nil if it has none.
func (p *page) describeUpdate(t *core.Tree) *updateProgress {
	r, ok := t.Rollout()
	if !ok || r.Phase == tree.RolloutReverted {
		return nil
	}
	u := &updateProgress{Shape: shapeStarting, Done: r.Done, Total: r.Total, Percent: percentOf(float64(r.Done), float64(r.Total))}
	why := textutil.JoinClauses(p.sentenceForViewer(r.Why), problems.DescribeAwaitedNodes(p.moment.Reports.NodesAwaitedByUpdate(p.v, t)))
	u.Why = p.capitalizeUnlessName(withFullStop(why))
	target := fmt.Sprint("revision ", t.Version())
	if r.OnlySecrets {
		target = "new secrets"
	}
	switch {
	case r.Phase == tree.RolloutReverting:
		u.Headline = "Rolling back"
	case r.Canary:
		u.Shape, u.Headline = shapePaused, "The update to "+target+" waits after its canary"
	case r.Paused:
		u.Shape, u.Headline = shapePaused, "The update to "+target+" is paused"
	case r.Phase == tree.RolloutHalted:
		u.Shape, u.Headline = shapeAct, "The update to "+target+" has halted"
	default:
		u.Headline = "Updating to " + target
	}
	for _, path := range r.Trying[:min(len(r.Trying), maxInstances)] {
		u.Updating = append(u.Updating, link{Text: path, URL: pathURL(path)})
	}
	return u
}

// addUpdateBlock shows the update of a tree, which must have one, with its buttons.
func (p *page) addUpdateBlock(t *core.Tree) {
	u := p.describeUpdate(t)
	r, _ := t.Rollout()
	var buttons head
	switch r.Phase {
	case tree.RolloutHalted:
		p.offerAction(&buttons, "Resume the update", "rollout-resume", t.Name())
	case tree.RolloutUpdating:
		p.offerAction(&buttons, "Pause the update", "rollout-pause", t.Name())
	}
	if _, err := t.RevertTarget(); err == nil && r.Phase != tree.RolloutReverting && !r.OnlySecrets {
		p.offerAction(&buttons, "Roll back the update", "rollout-revert", t.Name())
	}
	for _, q := range p.list.Problems {
		if q.Kind == view.Updating && q.Path == t.Name() {
			u.Output = p.convertProblem(&q).Output
		}
	}
	u.Actions = buttons.Actions
	p.addBlock("update", u)
}

type revisionRow struct {
	Number      int
	Current     bool
	At          stamp
	By, Message string
	Restores    int // the revision to which it has rolled back
	Warning     string
	RollBack    link
	Diff        revisionDiff
}

// revisionDiff is what a revision has changed. If Command is set, some lines are left out, and it prints them all.
type revisionDiff struct {
	Lines   []diffLine
	Command string
}

type diffLine struct{ Path, Key, Old, New string }

// addRevisionsBlock lists the revisions that are kept, the newest first.
func (p *page) addRevisionsBlock(t *core.Tree) {
	rows, specs := []revisionRow{p.describeRevision(t.Version(), t.Origin())}, []tree.Spec{t.Spec()}
	rows[0].Current = true
	for _, v := range slices.Backward(t.Versions()) {
		row := p.describeRevision(v.Number, v.Origin)
		row.Warning = p.warnAboutRevision(t, v.Number)
		if p.whyNoActions == "" {
			number := strconv.Itoa(v.Number)
			row.RollBack = link{Text: "Roll back to revision " + number, URL: withQuery(actionPath+"rollout-revert", "target", t.Name(), "version", number)}
		}
		rows, specs = append(rows, row), append(specs, v.Spec)
	}
	p.addBlock("revisions", rows)
	p.afterView = append(p.afterView, func(_ context.Context, f *frame) { // specs never change, so they need no lock
		diffs := f.revisions.get(specs, func() (diffs []revisionDiff) {
			for i := range len(specs) - 1 {
				diffs = append(diffs, p.compareRevisions(&specs[i+1], &specs[i], rows[i].Number))
			}
			return diffs
		})
		for i := range diffs {
			rows[i].Diff = diffs[i]
		}
	})
}

// describeRevision says how a revision was applied. origin may be nil.
func (p *page) describeRevision(number int, origin *core.Origin) revisionRow {
	if origin == nil {
		return revisionRow{Number: number}
	}
	return revisionRow{Number: number, At: p.formatTime(origin.At.Time()), By: origin.By, Message: origin.Message, Restores: origin.Restores}
}

// warnAboutRevision says why a previous revision may not work, or returns "". A failure is stored with the rollback that
// it has caused, which is the next revision.
func (p *page) warnAboutRevision(t *core.Tree, number int) string {
	next := t.Origin()
	for _, v := range slices.Backward(t.Versions()) {
		switch {
		case v.Number != number:
			next = v.Origin
		case next != nil && next.Failure != "":
			return withFullStop(fmt.Sprintf("Revision %d failed, and was rolled back: %s", number, p.sentenceForViewer(next.Reason())))
		case v.Unfinished:
			return fmt.Sprintf("Revision %d was replaced before its update was complete.", number)
		}
	}
	return ""
}

// compareRevisions lists the changes that lead to the revision with a number. A viewer who may not read tree files
// only gets the paths.
func (p *page) compareRevisions(from, to *tree.Spec, number int) (d revisionDiff) {
	for _, c := range revision.Diff(from, to) {
		switch {
		case p.rights.Role < access.Operate:
			d.Lines = append(d.Lines, diffLine{Path: c.Path, Key: "changed"})
		case c.Kind == spec.Add:
			d.Lines = append(d.Lines, diffLine{Path: c.Path, Key: "added"})
		case c.Kind == spec.Remove:
			d.Lines = append(d.Lines, diffLine{Path: c.Path, Key: "removed"})
		default:
			for _, f := range c.Fields {
				d.Lines = append(d.Lines, diffLine{c.Path, f.Name, shortenLine(f.Old), shortenLine(f.New)})
			}
		}
		if len(d.Lines) > maxDiffLines {
			return revisionDiff{d.Lines[:maxDiffLines], cmdline.Format("rollout diff", to.Name, strconv.Itoa(number-1), strconv.Itoa(number))}
		}
	}
	return d
}

type treeFile struct{ Text, Note, Command string }

func (p *page) addTreeFileBlock(t *core.Tree) {
	file, current := &treeFile{Note: "You need the role operate to read tree files."}, t.Spec()
	p.addBlock("file", file)
	if p.rights.Role >= access.Operate {
		p.afterView = append(p.afterView, func(_ context.Context, f *frame) {
			*file = f.treeFile.get([]tree.Spec{current}, func() treeFile { return formatTreeFile(current) })
		})
	}
}

func formatTreeFile(s tree.Spec) treeFile {
	file := treeFile{Text: string(spec.Format(spec.HideRepositoryPasswords(s))), Note: "This is the current revision as the cluster stores it, without comments.", Command: cmdline.Format("tree --file", s.Name)}
	if len(file.Text) > maxFileBytes {
		file.Text = strings.Clone(truncateUTF8(file.Text, maxFileBytes))
		file.Note = "The file is too long, so only its beginning is shown. This command prints all of it:"
	}
	return file
}
