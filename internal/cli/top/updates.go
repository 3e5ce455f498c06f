package top

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file shows updates and revisions. The progress of an update comes from the list of problems, which every screen
// has, so it costs no further request.

func isUnfinishedUpdate(p view.Problem) bool {
	return p.Kind == view.Updating || p.Kind == view.UpdateHalted
}

// unfinishedUpdates returns the updates that are running, paused or halted. The update of the selected tree comes first.
func (m *model) unfinishedUpdates() (updates []view.Problem) {
	for _, p := range m.overview.Problems {
		if isUnfinishedUpdate(p) {
			updates = append(updates, p)
		}
	}
	if len(updates) < 2 {
		return updates
	}
	selected := tree.TreeName(m.selectedRow().path)
	if i := slices.IndexFunc(updates, func(p view.Problem) bool { return p.Path == selected }); i > 0 {
		updates[0], updates[i] = updates[i], updates[0]
	}
	return updates
}

// drawUpdateLine draws the progress of the first unfinished update, if there is any.
func (m *model) drawUpdateLine() []line {
	updates := m.unfinishedUpdates()
	if len(updates) == 0 {
		return nil
	}
	progress := span{updates[0].Headline, bold}
	switch {
	case updates[0].Severity == view.Act:
		progress.style = red
	case updates[0].Kind == view.UpdateHalted:
		progress.style = yellow
	}
	l := line{margin, progress}
	if len(updates) > 1 {
		l = append(l, span{fmt.Sprintf(" (+%d more)", len(updates)-1), plain})
	}
	if !m.readOnly && updateActions(updates) != nil {
		l = append(l, span{"  u control", dim})
	}
	return []line{l}
}

// updateActions returns the actions that pause, resume or roll back the given updates.
func updateActions(updates []view.Problem) (list []view.Action) {
	for _, p := range updates {
		for _, r := range p.Remedies {
			if r.Action != "" {
				list = append(list, view.Action{Operation: r.Action, Target: r.Target})
			}
			if r.Action == "rollout-pause" { // a running update has no remedy that rolls it back
				list = append(list, view.Action{Operation: "rollout-revert", Target: r.Target})
			}
		}
	}
	return list
}

// updateState names the state of a tree's update. The API reports a paused update as halted too.
func (m *model) updateState(r *apitype.ChildRow) string {
	for _, p := range m.overview.Problems {
		if p.Path == r.Child.Path && p.Kind == view.UpdateHalted && p.Severity != view.Act {
			return "paused"
		}
	}
	return string(r.Rollout)
}

// revisionCell shows the revision of a worker, and marks a worker that an update has yet to replace.
func revisionCell(c *apitype.ChildStatus) span {
	switch outdated := c.Turn == tree.TurnWaits; {
	case outdated && c.Revision == 0: // the file no longer has it
		return span{"old", yellow}
	case outdated:
		return span{fmt.Sprint(c.Revision, " old"), yellow}
	case c.Revision == 0:
		return span{}
	}
	return span{fmt.Sprint(c.Revision), plain}
}
