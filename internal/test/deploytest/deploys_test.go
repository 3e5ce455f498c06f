package deploytest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/poll"
)

const (
	// faultDeadline is the deadline of an update that cannot succeed. Others have poll.Deadline.
	faultDeadline = 15 * time.Second
	// slowMigration is the least time that a slow migration takes.
	slowMigration = 4 * time.Second
)

func (tm *team) commitAndDeploy(s step) {
	base := tm.head()
	if s.has("back") && tm.isLive() {
		base = tm.releases[(len(tm.releases)-1)/2].commit
	}
	next, before := base.withChanges(s, tm.freshNumber()), tm.fetchTree().Revision
	// The side service of a first deploy runs anyway.
	next.RerunsSide = next.RerunsSide && tm.isLive() && !tm.stopped["side"]
	tm.expectChange(next)
	tm.monitor.setHeld("migrate", s.has("migration=slow"))
	apply := tm.startDeploy(next)
	if s.has("migration=slow") {
		next, apply = tm.accompanyMigration(s.valueOf("meanwhile"), next, apply)
	}
	tm.waitForExit(apply)
	switch {
	case !apply.succeeded && tm.fetchTree().Revision == before:
		tm.require(commandWorks, tm.mayBeRefused(next, apply), apply.String())
		tm.unreleased = nil
	case next.Web == "errors", next.isFaulty() && !apply.succeeded: // a deploy cannot notice all errors
		tm.repairDeploy(s, next, apply)
	default:
		tm.require(commandWorks, apply.succeeded, apply.String())
		tm.acceptRelease(next, apply)
	}
}

// mayBeRefused reports whether the manual has an error for a commit. The team then drops the commit.
func (tm *team) mayBeRefused(next commit, apply *command) bool {
	switchesVolume := next.Uploads != tm.head().Uploads && next.Uploads != "none" && tm.isLive()
	cannotStartFirst := next.Uploads == "own" && next.Order == "start_first"
	return (switchesVolume || cannotStartFirst) && strings.Contains(apply.output, "volume")
}

// expectChange prepares the visitors for a change from the serving commit to next.
func (tm *team) expectChange(next commit) {
	old := tm.head()
	tm.visitors.useHosts(old.Host, next.Host)
	overlaps := old.startsFirst() && next.startsFirst()
	if !overlaps || next.restartsDatabase(old) {
		tm.visitors.tolerate(mayPause)
	}
	if next.Web == "errors" || next.hasFaultyWeb() && !overlaps {
		tm.visitors.tolerate(mayBeDown)
	}
	if old.Uploads != next.Uploads || old.Backups != next.Backups {
		delete(tm.backups, "web")
	}
}

// startDeploy commits, and deploys with --safe. If that lists risks, the team accepts them. It returns when the command
// has exited, or the cluster has the new revision.
func (tm *team) startDeploy(next commit) *command {
	deadline, timeout := poll.Deadline, 2*poll.Deadline
	switch {
	case next.isFaulty() && !tm.isLive(): // a first deploy has no deadline
		timeout = faultDeadline
	case next.isFaulty(), tm.monitor.isMigrationStuck():
		deadline, timeout = faultDeadline, 4*faultDeadline
	}
	tm.checkout.writeCommit(next, deadline)
	before := tm.fetchTree().Revision
	args := []string{"apply", "compose.yaml", "--wait", "--timeout", timeout.String()}
	apply := tm.startCommand(append(args, "--safe")...)
	tm.waitForRevision(before, apply)
	isRefused := apply.hasExited() && strings.Contains(apply.output, "--safe refuses")
	if tm.changesOnlyCode(next) && !tm.hasPostponedFiles {
		tm.require(codeIsSafe, !isRefused, fmt.Sprint("--safe refuses the commit ", next))
	}
	tm.unreleased = append(tm.unreleased, next)
	if !isRefused {
		return apply
	}
	if listsRiskToUploads(apply.output) {
		tm.requireRefusal("", args...)
		tm.giveUpUploads()
	}
	apply = tm.startCommand(append(args, "--yes")...)
	tm.waitForRevision(before, apply)
	return apply
}

// requireRefusal deploys as a script does. The command must fail and name the cause.
func (tm *team) requireRefusal(cause string, args ...string) {
	apply := tm.startCommand(args...)
	<-apply.done
	isRefused := !apply.succeeded && strings.Contains(apply.output, "nothing was applied") && strings.Contains(apply.output, cause)
	tm.require(scriptIsRefused, isRefused, apply.String())
}

// changesOnlyCode reports whether next has the same form as each commit that the cluster may have at the moment.
func (tm *team) changesOnlyCode(next commit) bool {
	hasOtherForm := func(applied commit) bool { return !next.hasOnlyOtherCode(applied) }
	return tm.isLive() && !hasOtherForm(tm.head()) && !slices.ContainsFunc(tm.unreleased, hasOtherForm)
}

// waitForRevision waits until a command has replaced a revision, or has exited.
func (tm *team) waitForRevision(old int, c *command) {
	tm.waitUntil(commandLimit, func() bool {
		return tm.waitUntil(time.Second, c.hasExited) || tm.fetchTree().Revision != old
	})
}

var (
	namesUploads = regexp.MustCompile(`/media\b|volumes? (\w+/)?(uploads|files|\w+-media)\b`)
	keepsUploads = regexp.MustCompile(`begin to share|the backups of|worker no longer has`)
)

func listsRiskToUploads(output string) bool {
	for line := range strings.Lines(output) {
		change, _, isRisk := strings.Cut(line, "; to avoid that, ")
		if isRisk && namesUploads.MatchString(change) && !keepsUploads.MatchString(change) {
			return true
		}
	}
	return false
}

func (tm *team) giveUpUploads() {
	tm.Print("the team gives up the uploads")
	tm.visitors.uploads.keepOnly(nil)
	tm.volumes["web"].forgetFiles()
	delete(tm.backups, "web")
}

// accompanyMigration lets the migration of a deploy work for a while, during which a colleague may act. It returns the
// commit that must serve in the end, and the command that waits for it.
func (tm *team) accompanyMigration(meanwhile string, slow commit, apply *command) (commit, *command) {
	defer tm.monitor.setHeld("migrate", false)
	tm.waitUntil(commandLimit, func() bool { return apply.hasExited() || tm.monitor.isActive("migrate") })
	if apply.hasExited() {
		return slow, apply
	}
	runs, next, last := tm.monitor.listActive("migrate"), slow, apply
	switch {
	case meanwhile == "commit":
		next = slow.withChanges(step{"commit", "code"}, tm.freshNumber())
		last = tm.startDeploy(next)
	case meanwhile == "rollback" && tm.isLive():
		revision := tm.fetchTree().Revision
		next, last = tm.head(), tm.startCommand("rollout", "revert", "shop", "--wait", "--yes")
		tm.waitForRevision(revision, last)
	case meanwhile == "scale":
		tm.scaleCommit(slow, "2")
	case meanwhile == "loss":
		return slow, tm.loseMigration(slow, apply)
	}
	tm.waitWhileServing(slowMigration, last)
	if last != apply {
		tm.monitor.setHeld("migrate", false)
		hasSucceeded := tm.waitUntil(poll.Deadline, func() bool { return tm.monitor.hasMigrated(slow.Version) })
		tm.require(migrationGoesOn, hasSucceeded, fmt.Sprint("this migration has not succeeded: ", runs))
	}
	return next, last
}

// acceptRelease judges a deploy or a rollback whose command has succeeded.
func (tm *team) acceptRelease(c commit, succeeded *command) {
	tm.visitors.useHosts(c.Host)
	tm.requireServing(c)
	tree := tm.fetchTree()
	if succeeded.args[0] == "apply" {
		tree = tm.repeatApply(repeatIsIdle, tree)
	}
	tm.releases = append(tm.releases, release{c, tree.Revision})
	tm.unreleased = nil
}

// repeatApply applies the checkout again. The rule is broken if a worker has restarted since the status before.
func (tm *team) repeatApply(r rule, before apitype.TreeStatus) (after apitype.TreeStatus) {
	tm.requireRefusal("the variable PLACE", "apply", "compose.yaml", "--env-file", "empty.env")
	apply := tm.mustRun("apply", "compose.yaml", "--wait", "--safe")
	tm.hasPostponedFiles = strings.Contains(apply.output, "exists already, so it does not get")
	after = tm.fetchTree()
	restarted := slices.DeleteFunc(listRestarted(before, after), func(path string) bool {
		return path == sidePath && tm.project.Side == "fails"
	})
	tm.require(r, len(restarted) == 0, fmt.Sprintf("%v restarted; %s", restarted, apply))
	return after
}

// listRestarted returns the workers that have another run than before. The cluster starts backups by itself.
func listRestarted(before, after apitype.TreeStatus) (paths []string) {
	for _, now := range after.Children {
		isSameRun := func(old apitype.ChildStatus) bool { return old.Path == now.Path && old.Epoch == now.Epoch }
		if !now.Supervisor && now.Job == nil && !slices.ContainsFunc(before.Children, isSameRun) {
			paths = append(paths, now.Path)
		}
	}
	return paths
}

func (tm *team) rollBack(step) {
	current := tm.releases[len(tm.releases)-1]
	for _, target := range slices.Backward(tm.releases) {
		if target.revision == current.revision {
			continue
		}
		tm.expectChange(target.commit)
		if target.Uploads != current.Uploads || target.hasVolumePerReplica() {
			tm.giveUpUploads()
		}
		revert := tm.mustRun("rollout", "revert", "shop", "--wait", "--yes", "--to", fmt.Sprint(target.revision))
		tm.acceptRelease(target.commit, revert)
		return
	}
}
