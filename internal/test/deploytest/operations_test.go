package deploytest

import (
	"cmp"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/selfware/selfware/internal/test/poll"
)

const stagingHost = "staging.test"

func (tm *team) scaleWeb(s step) { tm.scaleCommit(tm.head(), cmp.Or(s.valueOf("to"), "2")) }

// scaleCommit scales web, unless that is refused for the volume that it has in the applied commit.
func (tm *team) scaleCommit(applied commit, size string) {
	if !applied.startsFirst() {
		tm.visitors.tolerate(mayPause)
	}
	// During an update, a new instance first gets the revision that serves.
	if applied.hasVolumePerReplica() || tm.head().hasVolumePerReplica() {
		tm.giveUpUploads()
	}
	scale := tm.runCommand("scale", "shop/web", size)
	isExcused := !applied.startsFirst() && strings.Contains(scale.output, "volume")
	tm.require(commandWorks, scale.succeeded || isExcused, scale.String())
}

func (tm *team) changeSecret(step) {
	tm.expectChange(tm.head())
	tm.secret = "key" + tm.freshNumber()
	tm.checkout.writeFile("key", tm.secret)
	tm.mustRun("secret", "set", "shop/key=key", "--wait")
	tm.requireServing(tm.head())
}

// openConsole starts a console, which may be refused beside a service whose volume is not shared.
func (tm *team) openConsole(step) {
	tm.closeConsole()
	tm.monitor.setHeld("console", true)
	console := tm.startCommand("exec", "--new", "shop/web", "--", "/opt/shop/shop", "console")
	tm.waitUntil(commandLimit, func() bool { return console.hasExited() || tm.monitor.isActive("console") })
	if console.hasExited() {
		isExcused := !tm.head().startsFirst() && strings.Contains(console.output, "volume")
		tm.require(commandWorks, isExcused, console.String())
		return
	}
	tm.console = console
}

func (tm *team) closeConsole() {
	if tm.console == nil {
		return
	}
	tm.Print("closing the console")
	tm.monitor.setHeld("console", false)
	<-tm.console.done
	tm.monitor.forgetProcesses(func(r report) bool { return r.role == "console" })
	tm.console = nil
}

// toggleStaging deploys or purges a second tree. Production's visitors must notice neither.
func (tm *team) toggleStaging(step) {
	tm.hasStaging = !tm.hasStaging
	if !tm.hasStaging {
		tm.mustRun("delete", "staging", "--purge", "--yes")
		return
	}
	if tm.hasBackup("web") {
		for _, volume := range tm.listVolumes("web") {
			tm.mustRun("volumes", "restore", volume, "--into", "staging", "--yes")
		}
	}
	tm.checkout.writeCommit(tm.head(), poll.Deadline)
	apply := tm.mustRun("apply", "compose.yaml", "-f", "staging.yaml", "-p", "staging", "--wait", "--yes")
	var p page
	body, err := tm.visitors.askHost(http.MethodGet, stagingHost, map[string]string{"port": stagingPort}[tm.project.Site], "", "")
	if err == nil {
		err = json.Unmarshal(body, &p)
	}
	tm.requirePageOf(tm.head(), p, err)
	if !listsRiskToUploads(apply.output) {
		tm.requireUploads(p, tm.backups["web"])
	}
}

func (tm *team) backUp(step) {
	tm.backups["db"] = tm.visitors.orders.listConfirmed()
	tm.runBackup("db")
	if tm.head().Backups == "on" && len(tm.listVolumes("web")) == 1 {
		tm.backups["web"] = tm.visitors.uploads.listConfirmed()
		tm.runBackup("web")
	}
}

// runBackup tries again while another run has not ended. The cluster starts one by itself after a restore or a move.
func (tm *team) runBackup(service string) {
	var backup *command
	tm.waitUntil(poll.Deadline, func() bool {
		backup = tm.runCommand("run-job", "shop/"+service+"/backup")
		return !strings.Contains(backup.output, "cannot start another run now")
	})
	tm.require(commandWorks, backup.succeeded, backup.String())
	tm.volumes[service].recordBackup(tm.fetchBackupRun(service))
}

// fetchBackupRun returns a number that changes with each backup of a service.
func (tm *team) fetchBackupRun(service string) uint64 {
	for _, child := range tm.fetchTree().Children {
		if child.Path == "shop/"+service+"/backup" {
			return child.Epoch
		}
	}
	return 0
}

// expectRestore gives up what a service has stored since its backup.
func (tm *team) expectRestore(service string) {
	entries := &tm.visitors.uploads
	if service == "db" {
		entries = &tm.visitors.orders
	}
	entries.keepOnly(tm.backups[service])
	tm.volumes[service].expectRestore(tm.fetchBackupRun(service))
}

func (tm *team) hasBackup(service string) bool {
	_, has := tm.backups[service]
	return has
}

func (tm *team) restoreBackup(s step) {
	if !tm.hasBackup(s.service()) {
		return
	}
	tm.visitors.tolerate(mayPause)
	tm.expectRestore(s.service())
	for _, volume := range tm.listVolumes(s.service()) {
		tm.mustRun("volumes", "restore", volume, "--yes")
	}
}

func (tm *team) drainNode(s step) {
	node := tm.findNode(s.service())
	if tm.head().Uploads != "none" || !tm.head().startsFirst() || node == tm.findNode("db") {
		tm.visitors.tolerate(mayPause)
	}
	tm.mustRun("drain", node, "--timeout", (2 * poll.Deadline).String())
	tm.mustRun("undrain", node)
}
