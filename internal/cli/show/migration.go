package show

import (
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/tree"
)

// describeEndOfMigration says how to end the run of the migration at path.
func describeEndOfMigration(t apitype.TreeStatus, path string) string {
	command := func(verb string) string { return "`" + cmdline.Format(verb, path) + "`" }
	var run apitype.ChildStatus
	if i := slices.IndexFunc(t.Children, func(ch apitype.ChildStatus) bool { return ch.Path == path }); i >= 0 {
		run = t.Children[i]
	}
	advice := "end this run with "
	if run.Status == tree.PhasePending { // a kept run, whose process no command reaches
		advice = "power its lost machine off, and only then " + advice
	}
	if run.Revision == 0 { // the file no longer has it
		return advice + command("stop")
	}
	return advice + command("restart")
}

// describeOverdueMigration returns the result of a deploy that has waited too long for a migration, and the next step.
func describeOverdueMigration(t apitype.TreeStatus) (result, next string) {
	result = "the migration " + Clean(t.Rollout.Migration) + " keeps running, and "
	next = "let it finish, or " + describeEndOfMigration(t, t.Rollout.Migration)
	if t.Rollout.Correction {
		return result + "this deploy stays pending until it exits", next + "; the deploy then continues"
	}
	next += "; then apply a fixed file, and if that deploy waits for the migration too, end the run while it waits"
	return result + "the remaining changes wait until it exits", next
}

// isHeldUpByMigration reports whether the migration that the update has last waited for still runs with an earlier revision.
func (t *settlingTree) isHeldUpByMigration() bool {
	run := t.workers[t.lastMigration]
	return (run.Status == tree.PhaseRunning || run.Status == tree.PhaseStopping) && run.Revision != t.tree.Revision
}
