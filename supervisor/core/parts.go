package core

// This file has the six layers of a Tree. Each layer embeds the one before it, so its methods can use all earlier layers, and the
// compiler keeps them from using a later one. A feature with state of its own is a field of its layer, and points back to the layer.

// basics owns the nodes, and records what a step has changed and decided.
type basics struct {
	stepEnv
	nodes   nodeIndex
	changes changeSet
	journal journal
}

// bookkeeping owns the indexes that find the nodes in a certain condition, and what the tree knows about other trees.
type bookkeeping struct {
	basics
	named        namedPools
	hosts        hostIndex
	queue        orderQueue
	reservations reservations
	retries      retries
	plans        plans
	otherTrees   otherTrees
	startOrder   startOrder
	forms        forms
}

// deploys owns the revisions, the rollout, and the instances that each child must have. It says what a worker waits for in a deploy,
// and whose failure counts. It starts and stops no life.
type deploys struct {
	bookkeeping
	revisions revisions
	extras    extraInstances
	updates   updates
	compose   composeProject
	pools     pools
}

// supervision starts, stops and replaces lives and the runs of jobs, and gives them their orders. It applies the strategies and the
// restart limits, and escalates.
type supervision struct {
	deploys
	// retiredUnsettled is how much the retired workers add to node.unsettled of the root.
	retiredUnsettled int
	// stoppedWhileStranded has the workers that endStoppedJobs must look at. It is empty between steps.
	stoppedWhileStranded []*node
}

// updater rebuilds the nodes for another spec, other secrets or other instances. It drives the rollout that follows, and gives
// updates, planned restarts and moves their turns.
type updater struct {
	supervision
	// preallocated are nodes that were allocated together, which is cheaper. Each of them keeps all
	// others in memory, so this is only for the first children of an in-process supervisor.
	preallocated []node
}

// inputs handles what nodes report about lives, the loss of nodes, and the commands of operators and of the Go library.
type inputs struct {
	updater
	library library
}

// connectFeatures points each feature to the layer that it may use.
func (is *inputs) connectFeatures() {
	b := &is.basics
	is.nodes.stepEnv = &b.stepEnv
	is.changes = changeSet{stepEnv: &b.stepEnv, nodes: &b.nodes}
	is.journal = journal{stepEnv: &b.stepEnv, nodes: &b.nodes, changes: &b.changes}
	is.reservations.basics, is.retries.basics, is.startOrder.basics, is.revisions.basics, is.extras.basics = b, b, b, b, b

	k := &is.bookkeeping
	is.hosts.bookkeeping, is.plans.bookkeeping, is.otherTrees.bookkeeping, is.forms.bookkeeping = k, k, k, k

	d := &is.deploys
	is.updates.deploys, is.compose.deploys, is.pools.deploys = d, d, d

	is.library.updater = &is.updater
}
