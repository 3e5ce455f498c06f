package deploytest

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/view"
)

// reportedWithin is the downtime after which status --check must fail.
const reportedWithin = 90 * time.Second

// fetchProblems returns the problems that make status --check fail, except those that any busy machine has and those of
// the side service.
func (tm *team) fetchProblems() []view.Problem {
	var list struct{ Problems []view.Problem }
	tm.waitUntil(poll.Deadline, func() bool { // during an election, the command may print no list
		output, err := tm.prepareCommand(tm.ctx, tm.cluster.Bin, "status", "--check", "--json").Output()
		return err == nil || json.Unmarshal(output, &list) == nil
	})
	return slices.DeleteFunc(list.Problems, func(p view.Problem) bool {
		isAboutSide := p.Path == sidePath && p.Kind != "update_halted"
		return isAboutSide || p.Severity == "note" || p.Kind == "node_saturated" || p.Kind == "disk_slow" || p.Kind == "node_degraded"
	})
}

// overlookOutage does nothing for as long as the site is down, until status must have noticed.
func (tm *team) overlookOutage() {
	began := time.Now()
	isBack := func() bool { return tm.visitors.wereServedAfter(began) }
	if tm.waitUntil(reportedWithin, isBack) {
		return
	}
	if problems := tm.fetchProblems(); !isBack() {
		tm.require(outageIsReported, len(problems) > 0, "status --check names no problem of the site")
	}
}

// repairDeploy follows the advice of a failed deploy, and deploys a correction. A migration that still hangs may hold
// the correction up, and then the team follows that deploy's advice too.
func (tm *team) repairDeploy(s step, faulty commit, apply *command) {
	isInvisible := faulty.Web == "errors" && faulty.Site == "port" // the nodes do not read what passes a published port
	if s.has("late") && tm.isLive() && !isInvisible {
		tm.overlookOutage()
	}
	if faulty.Migration == "hangs" { // on a busy machine, the deploy may give up before the migration has begun
		tm.waitUntil(faultDeadline, tm.monitor.isMigrationStuck)
	}
	tm.judgeFailedUpdate(s, faulty, apply)
	tm.followAdvice(apply)
	corrected := faulty.withChanges(step{"commit", "code"}, tm.freshNumber())
	apply = tm.waitForExit(tm.startDeploy(corrected))
	if !apply.succeeded && faulty.Migration == "hangs" {
		tm.followAdvice(apply)
		apply = tm.waitForExit(tm.startDeploy(corrected))
	}
	tm.require(repairWorks, apply.succeeded, apply.String())
	tm.acceptRelease(corrected, apply)
}

var (
	adviceLine     = regexp.MustCompile(`(?m)^\s*(?:next|then): +(.*)$`)
	advisedCommand = regexp.MustCompile("`selfware-node ((?:stop|start|restart|rollout revert) [^`]+)`")
)

// parseAdvice returns the commands of the first remedy in the output of a failed deploy. Semicolons and "and" separate
// the parts of a remedy. Further commands within a part are alternatives.
func parseAdvice(output string) (commands [][]string) {
	for _, line := range adviceLine.FindAllStringSubmatch(output, -1) {
		if strings.HasPrefix(line[1], "apply a fixed file") {
			break
		}
		for part := range strings.SplitSeq(strings.ReplaceAll(line[1], " and ", ";"), ";") {
			if match := advisedCommand.FindStringSubmatch(part); match != nil {
				commands = append(commands, strings.Fields(match[1]))
			}
		}
	}
	return commands
}

func (tm *team) followAdvice(failed *command) {
	advice := parseAdvice(failed.output)
	update := tm.fetchUpdate()
	isHeldUp := update.Migration != "" || update.Status == "halted" && tm.monitor.isMigrationStuck()
	hasOnlyManual := !slices.Contains(failed.args, "--wait")
	if isHeldUp && hasOnlyManual {
		advice = [][]string{{"restart", "shop/migrate"}}
	}
	for _, args := range advice {
		var ending []string
		if args[0] == "stop" || args[0] == "restart" {
			ending = tm.monitor.listActive("migrate")
			tm.monitor.allowEndOfMigration()
		}
		advised := tm.runCommand(args...)
		tm.require(repairWorks, advised.succeeded, advised.String())
		hasEnded := func() bool { return len(intersect(ending, tm.monitor.listActive("migrate"))) == 0 }
		tm.waitUntil(poll.Deadline, hasEnded)
		tm.waitUntil(slowMigration, tm.monitor.isMigrationStuck) // the remedy may start the faulty migration again
	}
}

func (tm *team) loseNode(s step) {
	tm.runWithoutNodeOf(s.service(), func() {
		if s.has("late") {
			tm.overlookOutage()
		}
		if s.has("restore") {
			tm.restoreAsAdvised()
		}
	})
	tm.waitForInstances(repairWorks)
}

// loseMigration kills the node of a running migration. The cluster cannot know that the process is gone, so no copy may
// start before the node is back. It returns the command that deploys the commit in the end.
func (tm *team) loseMigration(slow commit, apply *command) *command {
	tm.runWithoutNodeOf("migrate", func() {
		hasCopy := tm.waitUntil(slowMigration, func() bool { return tm.monitor.isActive("migrate") })
		tm.require(oneMigration, !hasCopy, "a copy has started while the node was lost")
	})
	tm.monitor.setHeld("migrate", false)
	if !tm.waitForExit(apply).succeeded { // it may have talked to that node, or the database may have been there
		return tm.startDeploy(slow)
	}
	return apply
}

// runWithoutNodeOf kills the node of a service, calls meanwhile once that node is lost, and starts the node again.
func (tm *team) runWithoutNodeOf(service string, meanwhile func()) {
	tm.closeConsole()
	node := tm.cluster.Node(tm.findNode(service))
	tm.visitors.tolerate(mayBeDown)
	tm.Print("killing ", node.Name)
	tm.cluster.Kill(node)
	tm.visitors.useNode(tm.cluster.RunningNodes()[0].IP)
	isListed := tm.waitUntil(reportedWithin, func() bool {
		return slices.ContainsFunc(tm.cluster.Status().Nodes, func(n apitype.NodeStatus) bool { return n.Status == "lost" })
	})
	tm.require(commandWorks, isListed, fmt.Sprintf("status does not show that %s is lost", node.Name))
	tm.monitor.forgetProcesses(func(r report) bool { return r.node == node.Name })
	meanwhile()
	tm.Print("starting ", node.Name)
	tm.cluster.Start(node)
	tm.cluster.Settled()
}

// restoreAsAdvised brings the site back without a lost node, if all its volumes have backups.
func (tm *team) restoreAsAdvised() {
	if !tm.hasBackup("db") || !tm.hasBackup("web") && tm.head().Uploads != "none" {
		return
	}
	followed := make(map[string]bool)
	isBack := tm.waitUntil(poll.Deadline, func() bool {
		for _, problem := range tm.fetchProblems() {
			for _, remedy := range problem.Remedies {
				volume, isRestore := strings.CutPrefix(remedy.Command, "selfware-node volumes restore shop/")
				if !isRestore || followed[volume] {
					continue
				}
				followed[volume] = true
				if strings.HasPrefix(volume, "db") {
					tm.expectRestore("db")
				} else {
					tm.expectRestore("web")
				}
				restore := tm.runCommand(append(strings.Fields(remedy.Command)[1:], "--yes")...)
				tm.require(repairWorks, restore.succeeded, restore.String())
			}
		}
		return tm.findMissingInstance() == nil
	})
	tm.require(repairWorks, isBack, fmt.Sprint("the site is not back after the advised restores: ", followed))
}
