package core

// This file connects the parts of a Tree. The package comment lists them. No part has a pointer to the Tree: it can reach
// only the basics, the parts that its struct names, and the nodes.

// basics is what every part may use.
type basics struct {
	stepEnv
	nodes   nodeIndex
	changes changeSet
	journal journal
}

func (b *basics) connectBasics() {
	b.nodes = nodeIndex{stepEnv: &b.stepEnv}
	b.changes = changeSet{stepEnv: &b.stepEnv, nodes: &b.nodes}
	b.journal = journal{stepEnv: &b.stepEnv, nodes: &b.nodes, changes: &b.changes}
}

// connectState connects the parts that keep state and answer questions. None of them starts or stops a life.
func (t *Tree) connectState() {
	b := &t.basics
	t.hosts = hostIndex{basics: b, named: &t.named}
	t.reservations = reservations{basics: b}
	t.retries = retries{basics: b}
	t.plans = plans{basics: b, hosts: &t.hosts, retries: &t.retries}
	t.revisions = revisions{basics: b}
	t.otherTrees = otherTrees{basics: b, queue: &t.queue}
	t.startOrder = startOrder{basics: b}
	t.extras = extraInstances{basics: b}
	t.forms = forms{basics: b, queue: &t.queue}
	t.updates = updates{basics: b, revisions: &t.revisions, startOrder: &t.startOrder, extras: &t.extras}
	t.compose = composeProject{basics: b, revisions: &t.revisions, startOrder: &t.startOrder, updates: &t.updates}
	t.pools = pools{basics: b, named: &t.named, extras: &t.extras, updates: &t.updates, compose: &t.compose}
	t.waits = deployWaits{
		basics: b, otherTrees: &t.otherTrees, startOrder: &t.startOrder, extras: &t.extras, updates: &t.updates,
		compose: &t.compose,
	}
	t.trials = trials{
		basics: b, named: &t.named, plans: &t.plans, otherTrees: &t.otherTrees, startOrder: &t.startOrder,
		extras: &t.extras, updates: &t.updates, compose: &t.compose, pools: &t.pools, waits: &t.waits,
	}
}

// connectRules connects the parts that decide what happens to lives.
func (t *Tree) connectRules() {
	b := &t.basics
	t.lives = lives{
		basics: b, hosts: &t.hosts, queue: &t.queue, reservations: &t.reservations, retries: &t.retries, plans: &t.plans,
		forms: &t.forms, updates: &t.updates, pools: &t.pools,
	}
	t.jobs = jobs{basics: b, lives: &t.lives}
	t.orders = orders{
		basics: b, hosts: &t.hosts, queue: &t.queue, otherTrees: &t.otherTrees, startOrder: &t.startOrder, forms: &t.forms,
		updates: &t.updates, compose: &t.compose, waits: &t.waits,
	}
	t.supervision = supervision{
		basics: b, queue: &t.queue, reservations: &t.reservations, retries: &t.retries, otherTrees: &t.otherTrees,
		updates: &t.updates, compose: &t.compose, lives: &t.lives, jobs: &t.jobs, orders: &t.orders,
	}
	t.editor = editor{
		basics: b, named: &t.named, queue: &t.queue, reservations: &t.reservations, retries: &t.retries, plans: &t.plans,
		otherTrees: &t.otherTrees, startOrder: &t.startOrder, extras: &t.extras, forms: &t.forms, updates: &t.updates,
		compose: &t.compose, pools: &t.pools, lives: &t.lives, jobs: &t.jobs, supervision: &t.supervision,
	}
	t.updater = updater{
		basics: b, reservations: &t.reservations, plans: &t.plans, revisions: &t.revisions, otherTrees: &t.otherTrees,
		startOrder: &t.startOrder, extras: &t.extras, updates: &t.updates, compose: &t.compose, pools: &t.pools,
		waits: &t.waits, trials: &t.trials, lives: &t.lives, editor: &t.editor, turns: &t.turns,
	}
	t.turns = turns{
		basics: b, named: &t.named, hosts: &t.hosts, plans: &t.plans, otherTrees: &t.otherTrees, startOrder: &t.startOrder,
		extras: &t.extras, updates: &t.updates, compose: &t.compose, pools: &t.pools, waits: &t.waits, trials: &t.trials,
		lives: &t.lives, jobs: &t.jobs, supervision: &t.supervision, editor: &t.editor, updater: &t.updater,
	}
	t.pauses = pauses{
		basics: b, hosts: &t.hosts, reservations: &t.reservations, otherTrees: &t.otherTrees, updates: &t.updates,
		lives: &t.lives, supervision: &t.supervision, turns: &t.turns,
	}
	t.losses = nodeLosses{
		basics: b, hosts: &t.hosts, reservations: &t.reservations, compose: &t.compose, lives: &t.lives,
		supervision: &t.supervision,
	}
	t.events = events{
		basics: b, reservations: &t.reservations, plans: &t.plans, otherTrees: &t.otherTrees, extras: &t.extras,
		updates: &t.updates, compose: &t.compose, trials: &t.trials, lives: &t.lives, jobs: &t.jobs,
		supervision: &t.supervision, updater: &t.updater, turns: &t.turns, pauses: &t.pauses, losses: &t.losses,
	}
	t.operator = operator{
		basics: b, retries: &t.retries, extras: &t.extras, compose: &t.compose, lives: &t.lives, jobs: &t.jobs,
		supervision: &t.supervision, turns: &t.turns,
	}
	t.library = library{basics: b, retries: &t.retries, lives: &t.lives, supervision: &t.supervision, editor: &t.editor}
}
