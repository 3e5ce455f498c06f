package show

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// childFailure is one failure of a worker.
type childFailure struct {
	path  string
	node  string     // empty if it is not known
	cause string     // such as "exit code 1"
	epoch tree.Epoch // of the run that failed; 0 stands for the last run that has exited
}

// updateError reports an update that has halted or was rolled back.
func (t *settlingTree) updateError() error {
	name, r := t.tree.Name, t.tree.Rollout
	result, next := "the update was rolled back", "fix the cause and apply the file again"
	if t.countInstances().isAllWell() {
		result += ", and the previous revision runs again"
	}
	result = textutil.JoinClauses(result, Clean(cmdline.DescribeSkipped(r.Skipped)))
	if isHalted(r) {
		result = fmt.Sprintf("the update is halted, with %d of %s updated", r.Done, textutil.Count(r.Total, "child", "children"))
		next = fmt.Sprintf("apply a fixed file, roll back with `%s`, or continue with `%s`", cmdline.Format("rollout revert", name), cmdline.Format("rollout resume", name))
	}
	if r.Correction {
		result = "the update is halted and not rolled back, because the first deploy has not finished"
	}
	if isHalted(r) && t.isHeldUpByMigration() {
		result += "; the migration " + Clean(t.lastMigration) + " keeps running"
		next = fmt.Sprintf("let it finish, or %s; then continue with `%s`", describeEndOfMigration(t.tree, t.lastMigration),
			cmdline.Format("rollout resume", name))
	}
	if r.Paused {
		result = fmt.Sprintf("the update is paused, with %d of %s updated", r.Done, textutil.Count(r.Total, "child", "children"))
		next = fmt.Sprintf("continue with `%s`, or roll back with `%s`", cmdline.Format("rollout resume", name), cmdline.Format("rollout revert", name))
	}
	if isHalted(r) && r.OnlySecrets {
		next = fmt.Sprintf("set a working value with `selfware-node secret set NAME`, or continue with `%s`", cmdline.Format("rollout resume", name))
	}
	if r.Migration != "" {
		result, next = describeOverdueMigration(t.tree)
	}
	if t.failedUpdate.path == "" {
		return joinLines("the update of "+name+" did not finish", "cause:  "+Clean(r.Why), t.formatResult(result), "next:   "+next)
	}
	if isHalted(r) && !r.Paused && r.Migration == "" {
		result += "; the instance that failed still has the change" + t.describeOthersOnTrial()
	}
	return t.failureReport(t.failedUpdate, result, next)
}

// describeOthersOnTrial names the other workers that a halted correction has left with its revision, or returns "".
func (t *settlingTree) describeOthersOnTrial() string {
	others := slices.DeleteFunc(slices.Clone(t.tree.Rollout.Trying), func(path string) bool { return path == t.failedUpdate.path })
	if !t.tree.Rollout.Correction || len(others) == 0 {
		return ""
	}
	return "; the new revision also stays, without further checks, in " + Clean(textutil.AndList(others[:min(len(others), maxListedChildren)]))
}

// gaveUpError reports a tree in which a child or a supervisor has given up.
func (t *settlingTree) gaveUpError() error {
	name, failure := t.tree.Name, cmp.Or(t.gaveUp, t.lastCrash)
	result, next := "it will be started again, but it does not stay up", "fix the cause and apply the file again"
	if failed := t.firstFailedPath(); failed != "" {
		result = Clean(failed) + " has given up and stays down"
		if failed == name {
			result = "the tree has given up, and all its children are stopped"
		}
		next = fmt.Sprintf("apply a fixed file, or fix the cause and run `%s`", cmdline.Format("start", failed))
	}
	if t.tree.Status != tree.TreeFailed { // the other children serve with the change
		result += "; the change stays applied"
	}
	if failure.path == "" {
		return joinLines("the deploy of "+name+" failed:"+listUnsettled(t.tree), t.formatResult(result), "next:   "+next)
	}
	return t.failureReport(failure, result, next)
}

// firstFailedPath returns the tree's name if the whole tree has failed, or else the first supervisor or
// worker that has failed, or "".
func (t *settlingTree) firstFailedPath() string {
	if t.tree.Status == tree.TreeFailed {
		return t.tree.Name
	}
	for _, ch := range t.tree.Children {
		if ch.Job == nil && !ch.Named && ch.Status == tree.PhaseFailed && !waitsBehindCanary(t.tree, ch) {
			return ch.Path
		}
	}
	return ""
}

// timeoutError reports a tree that has not settled when the time is up.
func (t *settlingTree) timeoutError(headline string) error {
	result := "the change stays applied, and the cluster keeps trying"
	if r := t.tree.Rollout; r != nil && r.Status == tree.RolloutReverting {
		result = "the rollback has not finished, and the cluster keeps trying to run the previous revision"
		if r.Why != "" {
			result += "; the cause of the rollback: " + Clean(r.Why)
		}
	}
	if t.lastCrash.path != "" {
		report := t.failureReport(t.lastCrash, result, "fix the cause and apply the file again")
		return fmt.Errorf("%s\n%w", headline, report)
	}
	lines := []string{headline + ":" + Unsettled(t.tree)}
	if i := slices.IndexFunc(t.tree.Children, isStartingWorker); i >= 0 {
		ch := t.tree.Children[i]
		lines = append(lines, QuoteLastOutput(ch.Path, t.LastLines(ch.Path, ch.Node))...)
	}
	return joinLines(append(lines, t.formatResult(result))...)
}

func isStartingWorker(ch apitype.ChildStatus) bool {
	return !ch.Supervisor && (ch.Status == tree.PhaseStarting || ch.Status == tree.PhaseBackoff || isUnready(ch))
}

// failureReport says which worker failed, where and why, what it wrote, what followed, and what to do.
func (t *settlingTree) failureReport(f childFailure, result, next string) error {
	headline, logs := "the deploy did not succeed: "+Clean(f.path)+" failed", cmdline.Format("logs", f.path)
	if f.node != "" {
		headline += " on " + Clean(f.node)
		logs = cmdline.FormatWithFlags("logs", []string{f.path}, "--node="+f.node)
	}
	lines := []string{headline}
	if f.cause != "" {
		lines = append(lines, "cause:  "+Clean(f.cause))
	}
	output := QuoteLastOutput(f.path, t.outputOf(f))
	lines = slices.Concat(lines, output, []string{t.formatResult(result)})
	if len(output) == 0 {
		return joinLines(append(lines, "next:   `"+cmdline.Format("why", f.path)+"` shows what happened", "then:   "+next)...)
	}
	return joinLines(append(lines, "next:   `"+logs+"` shows the full output", "then:   "+next)...)
}

// outputOf returns the end of the output of the run that failed.
func (t *settlingTree) outputOf(f childFailure) []string {
	if f.epoch != 0 && t.LastLinesOfRun != nil {
		return t.LastLinesOfRun(f.path, f.node, uint64(f.epoch))
	}
	return t.LastLines(f.path, f.node)
}

func joinLines(lines ...string) error { return errors.New(strings.Join(lines, "\n")) }
