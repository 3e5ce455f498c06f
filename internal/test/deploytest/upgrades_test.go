package deploytest

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// upgradeStage says which version's promises hold.
type upgradeStage int

const (
	upgraded      upgradeStage = iota // also in a history without an upgrade
	beforeUpgrade                     // all nodes run the previous version
	levelHeld                         // nodes run the new version, at the previous version's level
)

func (tm *team) enterStage(stage upgradeStage) {
	tm.stage = stage
	tm.updateVerdict(func(v *verdict) { v.IsBeforeUpgrade = stage == beforeUpgrade })
}

// upgradeCluster upgrades the nodes, and turns on the new level unless the step holds it. The project is applied again
// after each of these parts.
func (tm *team) upgradeCluster(s step) {
	tm.program = tm.binary
	if tm.stage == beforeUpgrade {
		tm.requireIdle(func() { tm.upgradeNodes(s) })
	}
	if tm.stage == levelHeld && !s.has("hold") {
		tm.requireIdle(tm.finishUpgrade)
	}
}

// requireIdle judges whether a part of the upgrade restarts nothing, even if the serving commit is then applied again.
func (tm *team) requireIdle(upgrade func()) {
	before := tm.fetchTree()
	upgrade()
	if !tm.isLive() {
		return
	}
	tm.checkout.writeCommit(tm.head(), poll.Deadline) // after a rollback, the checkout has a later commit
	tm.repeatApply(upgradeIsIdle, before)
}

// upgradeNodes upgrades one node after the other, beginning with the node that the word "from" names.
func (tm *team) upgradeNodes(s step) {
	tm.closeConsole() // its connection ends with the agent
	tm.enterStage(levelHeld)
	nodes := tm.cluster.Nodes
	first := max(0, slices.IndexFunc(nodes, func(n *lab.Node) bool { return n.Name == "n"+s.valueOf("from") }))
	for _, node := range slices.Concat(nodes[first:], nodes[:first]) {
		tm.mustRun("upgrade", "--data", node.Dir, "--binary", tm.binary, "--hold")
		tm.cluster.Settled()
		if tm.isLive() && !tm.isSiteStopped() {
			tm.requireServing(tm.head())
		}
	}
	tm.cluster.Bin = tm.binary
}

func (tm *team) finishUpgrade() {
	var version apitype.Version
	err := lab.Get(tm.cluster.Nodes[0].API()+"/v1/version", &version)
	tm.require(commandWorks, err == nil, fmt.Sprint("cannot read the version: ", err))
	tm.mustRun("upgrade", "--finish", "--yes")
	hasRisen := tm.waitUntil(poll.Deadline, func() bool { return tm.cluster.Status().Cluster.Level == version.Level })
	tm.require(commandWorks, hasRisen, fmt.Sprint("the cluster has not reached level ", version.Level))
	tm.enterStage(upgraded)
}
