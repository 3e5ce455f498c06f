package deploytest

import (
	"context"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// This file is about a project whose side service keeps crashing. No command that waits for its tree can succeed, so the
// team leaves out --wait, and watches the status of the other services instead.

const sidePath = "shop/side"

// watch is the team's replacement for --wait.
type watch struct {
	limit    time.Duration
	isApply  bool
	revision int // before the command
}

// replaceWait returns the arguments without --wait, and the watch that replaces it. The watch is nil if --wait can stay.
func (tm *team) replaceWait(args []string) ([]string, *watch) {
	waitsForTree := slices.Contains(args, "--wait") && args[0] != "restart" && !slices.Contains(args, "staging")
	if tm.project.Side != "fails" || !waitsForTree {
		return args, nil
	}
	w := &watch{limit: commandLimit, isApply: args[0] == "apply", revision: tm.fetchTree().Revision}
	args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return arg == "--wait" })
	if i := slices.Index(args, "--timeout"); i >= 0 {
		w.limit, _ = time.ParseDuration(args[i+1]) // the team has formatted it
		args = slices.Delete(args, i, i+2)
	}
	return args, w
}

// watchChange reports whether a change has finished, and all other services have been up for a second. It runs beside
// the steps, so it asks the node that the visitors use.
func (tm *team) watchChange(ctx context.Context, w *watch) (hasSucceeded bool) {
	lastUnsettled := time.Now()
	tm.waitUntil(w.limit, func() bool {
		var tree apitype.TreeStatus
		err := lab.Get(tm.visitors.nodeAPI()+"/v1/trees/shop", &tree)
		if ctx.Err() != nil || w.hasFailed(tree) {
			return true
		}
		if err != nil || !isSettledExceptSide(tree) {
			lastUnsettled = time.Now()
		}
		hasSucceeded = time.Since(lastUnsettled) > time.Second
		return hasSucceeded
	})
	return hasSucceeded
}

// hasFailed reports whether the update is halted, or whether a rollback has replaced the revision of an apply.
func (w *watch) hasFailed(tree apitype.TreeStatus) bool {
	if tree.Rollout == nil {
		return false
	}
	return tree.Rollout.Status == "halted" || isRolledBack(*tree.Rollout) && w.isApply && tree.Revision > w.revision+1
}

// isRolledBack reports whether a rollback has finished, or waits only for the side service, which may never serve.
func isRolledBack(update apitype.Rollout) bool {
	waitsOnlyForSide := update.Done == update.Total-1 && slices.Equal(update.Trying, []string{sidePath})
	return update.Status == "reverted" || update.Status == "reverting" && waitsOnlyForSide
}

func isSettledExceptSide(tree apitype.TreeStatus) bool {
	isBusy := func(child apitype.ChildStatus) bool {
		isUp := slices.Contains([]string{"running", "finished", "stopped"}, string(child.Status)) && child.NotReady == ""
		return !isUp && !child.Supervisor && child.Job == nil && child.Path != sidePath
	}
	return (tree.Rollout == nil || isRolledBack(*tree.Rollout)) && !slices.ContainsFunc(tree.Children, isBusy)
}
