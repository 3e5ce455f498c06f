package problems

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds updates that are in progress, wait for an operator, or have failed.

// checkRollout reports the state of the tree's rolling update.
func (w *treeWalk) checkRollout() {
	r, ok := w.t.Rollout()
	if !ok {
		return
	}
	d := w.lastDecision(w.t.Root(), tree.VerdictUpdate)
	list := func(kind view.Kind, severity view.Severity, does string, remedies ...view.Remedy) *finding {
		return w.addFinding(kind, w.name, severity, d.Time, func(f *finding) {
			f.Path, f.Headline, f.Cause, f.Remedies = w.name, "the update of "+w.name+" "+does, r.Why, remedies
		})
	}
	at := fmt.Sprintf(" at %s of %s", textutil.Number(r.Done), textutil.LargeCount(r.Total, "child", "children"))
	resume, waiting := actionRemedy("Resume the update", "rollout-resume", w.name), w.severityByAge(d.Time, forgottenAfter, view.Note, view.Watch)
	switch {
	case r.Migration != "" && r.Phase == tree.RolloutHalted:
		remedies := w.migrationRemedies(r.Migration)
		list(view.UpdateHalted, view.Act, "has waited too long for the migration "+r.Migration, remedies...)
	case r.Migration != "":
		list(view.Updating, view.Note, "waits for the running migration "+r.Migration, w.migrationRemedies(r.Migration)...)
	case r.Phase == tree.RolloutUpdating:
		f := list(view.Updating, view.Note, "is"+at, actionRemedy("Pause the update", "rollout-pause", w.name))
		if nodes := w.r.NodesAwaitedByUpdate(w.v, w.t); nodes != nil {
			f.Headline += ", and waits for " + textutil.ShortList(nodes)
		}
	case r.Phase == tree.RolloutReverting:
		list(view.Updating, view.Note, "is being rolled back,"+at, seeWhyRemedy(w.name))
	case r.Phase == tree.RolloutHalted && r.Canary:
		resume.Text = "If the canaries work, update the other children"
		list(view.UpdateHalted, waiting, "waits after its canaries,"+at, resume).addRemedies(w.undoRemedies(r, d)...)
	case r.Phase == tree.RolloutHalted && (r.Paused || d.Cause.Kind == tree.CauseOperator): // a pause from below level 2 has only its cause
		list(view.UpdateHalted, waiting, "is paused"+at, resume).addRemedies(w.undoRemedies(r, d)...)
	case r.Phase == tree.RolloutHalted:
		f := list(view.UpdateHalted, view.Act, "has halted"+at, w.outdatedMigrationRemedies()...)
		f.addRemedies(append(w.undoRemedies(r, d), resume)...)
		if c, ok := w.t.Find(d.Cause.Path); ok && c.Worker() {
			f.Culprit, f.Node = c.Path(), c.Node()
			w.recordFailedChange(c.Path(), f)
		}
	case w.now-d.Time < recentWindow && w.wasRolledBackAutomatically(d.Time):
		list(view.UpdateReverted, view.Watch, "has failed, and was rolled back", seeWhyRemedy(w.name), resetRemedy(w.name))
	}
}

// checkKeptCode reports the workers that a rollback has left with newer code than the tree's file has.
func (w *treeWalk) checkKeptCode() {
	kept := w.t.KeptWorkers()
	if len(kept) == 0 {
		return
	}
	var rolledBack time.Duration
	if versions := w.t.Versions(); len(versions) > 0 {
		rolledBack = versions[len(versions)-1].Until
	}
	w.addFinding(view.MixedRevisions, w.name, view.Watch, rolledBack, func(f *finding) {
		f.Path, f.Headline = w.name, w.name+" has mixed revisions: a rollback has left "+textutil.LargeCount(len(kept), "child", "children")+" with newer code"
		f.Cause = "that code may have converted the data of " + textutil.ShortList(kept)
		f.addRemedies(commandRemedy("Fix the cause of the rollback, and apply the new version again", "apply", "FILE"),
			actionRemedy("If the old code can use that data, give it to all children", "rollout-revert", w.name))
	})
}

// checkKeptMigrations adds the migrations that wait for a lost node to the finding about that node.
func (w *treeWalk) checkKeptMigrations() {
	for _, c := range w.t.RunningMigrations() {
		f := w.absent[c.Node()]
		if f == nil || f.Kind == view.NoQuorum || !c.IsKept() {
			continue
		}
		f.Cause = textutil.JoinClauses(f.Cause, "the migration "+c.Path()+" may still be running there, so it starts nowhere else")
		f.addRemedies(w.migrationRemedies(c.Path())...)
		w.escalateLostNode(c, f)
	}
}

// migrationRemedies returns the remedies for an update that waits for the running migration at path.
func (w *treeWalk) migrationRemedies(path string) []view.Remedy {
	endRun, logs := "If it is stuck, end this run", []view.Remedy{seeLogsRemedy(path)}
	for _, run := range w.v.KeptRuns() {
		if run.Path == path { // the logs of a lost node cannot be read
			endRun, logs = "Once "+w.names.Of(run.Node)+" is powered off, end this run of the migration", nil
		}
	}
	if status, _ := w.t.Child(path); status.Revision == 0 { // the file no longer has it
		return append(logs, actionRemedy(endRun, "stop", path))
	}
	return append(logs, actionRemedy(endRun, "restart", path))
}

// outdatedMigrationRemedies returns the remedies for a running migration of an earlier revision, if there is one. It would
// hold up a halted update again, whether that is resumed, replaced or rolled back.
func (w *treeWalk) outdatedMigrationRemedies() []view.Remedy {
	for _, c := range w.t.RunningMigrations() {
		if status, _ := w.t.Child(c.Path()); status.Revision != w.t.Version() {
			return w.migrationRemedies(c.Path())
		}
	}
	return nil
}

// undoRemedies returns the commands that undo a halted update. halt is the decision that halted it. The
// cluster does not keep the previous value of a secret, so an operator must set the secret again.
func (w *treeWalk) undoRemedies(r tree.RolloutStatus, halt tree.Decision) (remedies []view.Remedy) {
	if r.Correction { // the previous revision has a fault too
		remedies = append(remedies, seeWhyRemedy(cmp.Or(halt.Cause.Path, w.name)))
	}
	if !r.OnlySecrets {
		return append(remedies, actionRemedy("Roll back the update", "rollout-revert", w.name))
	}
	for _, name := range w.changedSecrets(append([]string{halt.Cause.Path}, r.Trying...)) {
		remedies = append(remedies, commandRemedy("Set the secret to a value that works", "secret set", name))
	}
	if remedies == nil {
		return []view.Remedy{commandRemedy("Find the changed secret, and set it to a value that works", "secret list")}
	}
	return remedies
}

// changedSecrets returns the secrets for which the first worker among paths was last restarted.
func (w *treeWalk) changedSecrets(paths []string) []string {
	for _, path := range paths {
		c, ok := w.t.Find(path)
		if !ok || !c.Worker() {
			continue
		}
		p := c.Spec().Program
		return slices.DeleteFunc(p.UsesSecrets(), func(name string) bool {
			secret, _ := w.v.Secret(name)
			return secret.Version != p.SecretVersion
		})
	}
	return nil
}

// wasRolledBackAutomatically reports whether the rollback that finished at the time done was not
// requested by an operator, and the tree has not been reset since.
func (w *treeWalk) wasRolledBackAutomatically(done time.Duration) bool {
	if w.lastDecision(w.t.Root(), tree.VerdictReset).Time >= done {
		return false
	}
	ds := slices.DeleteFunc(w.decisionHistory(w.t.Root()), func(d tree.Decision) bool { return d.Verdict != tree.VerdictUpdate })
	return len(ds) >= 2 && ds[len(ds)-2].Cause.Kind != tree.CauseOperator
}

// offerRollback adds a rollback to the remedies if a fault, which has lasted for age, began during a deploy or soon after it.
func (s *survey) offerRollback(f *finding, t *core.Tree, age time.Duration) {
	const soonAfter = 15 * time.Minute
	origin := t.Origin()
	rollout, _ := t.Rollout()
	hasNoWayBack := rollout.OnlySecrets || rollout.Correction
	if _, err := t.RevertTarget(); err != nil || origin == nil || origin.Rollback || hasNoWayBack {
		return
	}
	delay := s.wallTime(s.now).Add(-age).Sub(origin.At.Time())
	if delay > -time.Second && (delay < soonAfter || t.RollbackSpec() != nil) {
		f.Cause += "; this began after the deploy of revision " + textutil.Number(t.Version())
		f.addRemedies(actionRemedy("Roll back that deploy", "rollout-revert", t.Name()))
	}
}

// offerRollbackForCrashes is like offerRollback, for a worker that has kept crashing since the cluster time since. The last
// deploy must have changed its program, and the children that it uses must be up.
func (w *treeWalk) offerRollbackForCrashes(c core.Inspected, f *finding, since time.Duration) {
	versions := w.t.Versions()
	if len(versions) == 0 || w.findDownUsedChild(c) != "" {
		return
	}
	previous := versions[len(versions)-1]
	var began time.Duration // of the previous revision; earlier crashes say nothing about it
	if len(versions) > 1 {
		began = versions[len(versions)-2].Until
	}
	if since < began {
		since = previous.Until
	}
	crashedBefore := slices.ContainsFunc(w.decisionHistory(c), func(d tree.Decision) bool {
		return isCrash(d) && d.Time > began && d.FirstTime() < previous.Until && d.Time+d.Delay > previous.Until-waitTolerance
	})
	if !crashedBefore && !reflect.DeepEqual(findProgram(previous.Spec, c.Pool()), findProgram(w.t.Spec(), c.Pool())) {
		w.offerRollback(f, w.t, w.now-since)
	}
}

// findProgram returns the program of the child at path, or nil.
func findProgram(spec tree.Spec, path string) (found *tree.Program) {
	spec.EachProgram(func(at string, p *tree.Program) {
		if at == path {
			found = p
		}
	})
	return found
}
