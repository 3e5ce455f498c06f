package leader

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file lets an operator give up the old revisions of a tree. A deploy never does that to another tree.

// Prune gives up all revisions of a tree that could give way to its own deploy, and returns their numbers. by names
// the caller.
func (c *Coordinator) Prune(ctx context.Context, name, by string) (dropped []int, err error) {
	t, err := c.leadingTerm()
	if err != nil {
		return nil, err
	}
	old, err := c.listPrunable(t.refresh().situation, name)
	if len(old) == 0 {
		return nil, err
	}
	for _, revision := range old {
		dropped = append(dropped, revision.number)
	}
	return dropped, t.dropRevisions(ctx, name, dropped, by)
}

// listPrunable returns the revisions that Prune would give up.
func (c *Coordinator) listPrunable(s *situation, name string) (old []oldRevision, err error) {
	c.cfg.Cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(name); t == nil {
			err = fmt.Errorf("%w %q", fsm.ErrUnknownTree, name)
		} else {
			old = s.listOldRevisions(name, t.Versions(), nil)
		}
	})
	return old, err
}

// advisePruning says how to free the room that old revisions of other trees take on the blocking nodes. It returns ""
// if there are no such revisions. own has the revisions of the deploy's own tree that can give way.
func (r *roomSurvey) advisePruning(ctx context.Context, c *Coordinator, blockers []string, own []oldRevision) string {
	isOnBlocker := func(f plan.Folder) bool {
		return slices.ContainsFunc(blockers, func(id string) bool { return r.store(id).have[f] })
	}
	takesRoom := func(old oldRevision) bool { return slices.ContainsFunc(old.folders, isOnBlocker) }
	offered := own
	var names, commands []string
	for _, name := range slices.Sorted(maps.Keys(r.trees)) {
		old, err := c.listPrunable(r.situation, name)
		if err == nil && name != r.next.tree && slices.ContainsFunc(old, takesRoom) {
			names = append(names, name)
			commands = append(commands, "`"+cmdline.Format("rollout prune", name)+"`")
			offered = slices.Concat(offered, old)
		}
	}
	if len(names) == 0 {
		return ""
	}
	advice := "give up the old revisions of " + textutil.AndList(names) + " with " + textutil.AndList(commands)
	if r.deploy.VisibleTree != "" {
		advice = "ask an administrator to give up the old revisions of other trees with `rollout prune`"
	}
	pruned := *r
	if err := pruned.askStores(ctx, c, offered); err == nil && len(pruned.listBlockers()) > 0 {
		advice += " (which frees only a part of that room)"
	}
	return advice
}
