package top

import (
	"context"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// availableActions returns the actions for the subject of the screen and for the selected row, with the
// remedies for their problems first.
func (m *model) availableActions() (list []view.Action) {
	s := m.currentScreen()
	add := func(some ...view.Action) {
		for _, a := range some {
			if a.Operation != "" && !slices.Contains(list, a) {
				list = append(list, a)
			}
		}
	}
	for _, of := range []subject{s.subject, m.selectedRow().subject} {
		for _, p := range m.overview.Problems {
			for i := 0; of.hasProblem(p) && i < len(p.Remedies); i++ {
				add(view.Action{Operation: p.Remedies[i].Action, Target: p.Remedies[i].Target})
			}
		}
		if i := slices.IndexFunc(s.page.Rows, func(r apitype.ChildRow) bool { return r.Child.Path == of.path }); i >= 0 {
			add(childActions(&s.page.Rows[i])...)
		} else if s.page.Of != nil {
			add(childActions(s.page.Of)...)
		}
		add(nodeActions(s.findNode(of.node))...)
	}
	return list
}

// childActions returns the actions that would have an effect on a child.
func childActions(r *apitype.ChildRow) (list []view.Action) {
	c, phase, rollout := &r.Child, r.Child.Status, r.Rollout
	offer := func(operation string, useful bool) {
		if useful {
			operation, group := strings.CutSuffix(operation, " --group")
			list = append(list, view.Action{Operation: operation, Target: c.Path, Group: group})
		}
	}
	ended := phase == tree.PhaseStopped || phase == tree.PhaseFinished
	up := !ended && phase != tree.PhaseFailed
	offer("start", !up || c.Supervisor)
	offer("restart", up && phase != tree.PhaseScheduled)
	offer("restart --group", up && c.Job == nil && c.Path != tree.TreeName(c.Path))
	offer("move", up && c.Job == nil)
	offer("scale", r.Pool)
	offer("pause", up && c.Paused == nil)
	offer("reset", c.Supervisor || c.Budget.Used > 0)
	offer("stop", !ended)
	updating, halted := rollout == tree.RolloutUpdating, rollout == tree.RolloutHalted
	offer("rollout-pause", updating)
	offer("rollout-resume", halted)
	offer("rollout-revert", updating || halted)
	if c.Paused != nil && c.Paused.Path != "" {
		list = append(list, view.Action{Operation: "resume", Target: c.Paused.Path})
	}
	return list
}

func nodeActions(n apitype.NodeStatus) (list []view.Action) {
	operations := []string{"drain", "undrain", "pause-node"} // in other states it is unknown whether the node is drained
	if n.Paused != nil {
		operations[2] = "resume-node"
	}
	switch n.Status {
	case "", apitype.NodeLeft:
		return nil
	case apitype.NodeDraining:
		operations = operations[1:]
	case apitype.NodeAlive, apitype.NodePaused:
		operations = slices.Delete(operations, 1, 2)
	}
	for _, operation := range operations {
		list = append(list, view.Action{Operation: operation, Target: n.Name})
	}
	return list
}

// actionResult is the result of a dialog's request.
type actionResult struct {
	preview view.Preview
	changed bool // nothing was done, since more would happen than the dialog showed
	done    *apitype.Done
	err     error
}

// runDialogRequest does the dry run of a dialog's action. If the user has confirmed the action and the
// dry run still matches what the user saw, it also sends the action.
func runDialogRequest(ctx context.Context, cfg Config, d dialog) (o actionResult) {
	if o.preview, o.err = cfg.Client.DryRun(ctx, d.action); o.err != nil || d.stage != sending {
		return o
	}
	o.changed = o.preview.Stops > d.preview.Stops+d.preview.Stops/10 || needsTypedCount(o.preview) && !needsTypedCount(d.preview) ||
		view.FormatConfirmation(o.preview.Risks) != view.FormatConfirmation(d.preview.Risks)
	if o.changed {
		return o
	}
	d.action.Why = strings.TrimSpace(d.why)
	done, err := cfg.Client.As(cfg.By+", top").Once(d.key).Confirm(d.preview.Risks).Perform(ctx, d.action)
	o.err = err
	if err == nil {
		o.done = &done
	}
	return o
}
