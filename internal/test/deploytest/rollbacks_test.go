package deploytest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/view"
)

// haltPatience is how long an update may stay halted without a reason. The failure of a side service halts it, and the
// crash of the site rolls it back a moment later.
const haltPatience = 30 * time.Second

// judgeFailedUpdate judges what has become of an update that broke the site or a side service. If the update is halted,
// the team rolls it back as advised, unless the step has the word "fix".
func (tm *team) judgeFailedUpdate(s step, faulty commit, apply *command) {
	isJudged := faulty.hasFaultyWeb() || faulty.RerunsSide
	if !isJudged || !tm.isLive() || apply.succeeded {
		return
	}
	update := tm.waitForVerdictOn(faulty)
	if update.Status != "halted" {
		tm.waitForRollback(updateIsUndone)
		return
	}
	reason := tm.explainHalt(faulty, update)
	tm.require(updateIsUndone, reason != "", fmt.Sprintf("the update is not rolled back: %+v\n%s", update, apply))
	tm.Print("the update is halted, because ", reason)
	if update.Migration != "" || update.OnlySecrets {
		return
	}
	tm.require(revertWorks, tm.offersRevert(apply), "the advice lacks `rollout revert`: "+apply.String())
	if !s.has("fix") || faulty.RerunsSide { // a correction would run the side service once more
		revert := tm.runCommand("rollout", "revert", "shop", "--yes")
		tm.require(revertWorks, revert.succeeded || tm.fetchUpdate().Status != "halted", revert.String())
		tm.waitForRollback(revertWorks)
	}
}

// fetchUpdate returns the update of production. Its status is empty if there is none.
func (tm *team) fetchUpdate() apitype.Rollout {
	if update := tm.fetchTree().Rollout; update != nil {
		return *update
	}
	return apitype.Rollout{}
}

// waitForVerdictOn waits until the update to a faulty commit has failed, and gives a halt time to become a rollback.
func (tm *team) waitForVerdictOn(faulty commit) (update apitype.Rollout) {
	tm.waitUntil(poll.Deadline, func() bool { return tm.fetchUpdate().Status != "updating" })
	tm.waitUntil(haltPatience, func() bool {
		update = tm.fetchUpdate()
		return update.Status != "halted" || tm.explainHalt(faulty, update) != ""
	})
	return update
}

// explainHalt returns the manual's reason why the update to a faulty commit is not rolled back, or "". It has no case
// for late crashes, because a version that crashes never listens, and so never passes its trial.
func (tm *team) explainHalt(faulty commit, update apitype.Rollout) string {
	updatesVolume := faulty.Uploads != "none" || tm.head().Uploads != "none"
	hasWebCrashed := faulty.Web == "crashes" && tm.monitor.hasWebStarted(faulty.Version)
	switch {
	case update.Paused, update.OnlySecrets:
		return "it is paused, or only secrets have changed"
	case update.Migration != "":
		return "it waits for a migration"
	case faulty.Revert == "off":
		return "auto_revert is false"
	case faulty.Web == "errors" && faulty.Site == "url" && updatesVolume:
		return "the site has errors, and its service has a volume"
	case !update.Correction:
		return ""
	case faulty.RerunsSide && !hasWebCrashed, !tm.monitor.hasMigrated(faulty.Version):
		return "the first deploy has not finished, and no service that served has failed"
	}
	return ""
}

// offersRevert reports whether a halted update comes with the advice to roll it back. The cluster must list it
// among the remedies, and the command must print it if it has waited for the update.
func (tm *team) offersRevert(apply *command) bool {
	const revert = "selfware-node rollout revert shop"
	isRevert := func(r view.Remedy) bool { return r.Command == revert }
	isListed := slices.ContainsFunc(tm.fetchProblems(), func(p view.Problem) bool {
		return p.Kind == "update_halted" && slices.ContainsFunc(p.Remedies, isRevert)
	})
	printsAdvice := slices.Contains(apply.args, "--wait")
	isPrinted := !printsAdvice || strings.Contains(apply.output, "`"+revert+"`")
	return isListed && isPrinted || tm.fetchUpdate().Status != "halted"
}

// waitForRollback waits until the rollback has finished and the last release serves. If it does not, the rule is broken.
func (tm *team) waitForRollback(r rule) {
	var update apitype.Rollout
	isOver := tm.waitUntil(poll.Deadline, func() bool {
		update = tm.fetchUpdate()
		return update.Status == "reverted"
	})
	tm.require(r, isOver, fmt.Sprintf("the rollback has not finished: %+v", update))
	if slices.ContainsFunc(tm.fetchTree().Children, func(c apitype.ChildStatus) bool { return c.KeptRevision != 0 }) {
		tm.mustRun("rollout", "revert", "shop", "--wait", "--yes") // the team knows that its code converts no volume
	}
	tm.waitForInstances(r)
	tm.requireServing(tm.head())
}
