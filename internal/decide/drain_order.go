package decide

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file orders the moves of a drain, so that no child stops while a child that it needs is moving.
//
// A child needs the children in its uses, the children that start before it, and all that those need. A needed child
// moves first. Its clients keep running meanwhile, and the relay holds their connections. Children that need each other
// move in the order of their paths, and children whose volumes are in one transfer move together. The order follows from
// the replicated state alone, so a new leader continues it.
//
// In this file, a child is a single worker or a set of instances, named by its path.

const (
	// catchUpTime is how long a child serves on its new node before its clients stop. They must first finish the requests
	// that waited for it.
	catchUpTime = 3 * time.Second
	// maxArrivalWait is how long clients wait for a child that has moved and does not serve.
	maxArrivalWait = 2 * time.Minute
)

// moveStage says how far a drain has moved a child.
type moveStage int

const (
	notMoving moveStage = iota
	aboutToMove
	moving // it is too late to hold the move back
)

// drainOrder says which workers must wait for others. It is valid for one state.
type drainOrder struct {
	*dependencyGraph
	now time.Duration
	// leavers has the workers without volumes that have room on another node.
	leavers map[string]bool
	// companions has, for a child with volumes, the children that move with it, sorted. They include the child itself.
	companions map[string][]string
	stopping   []string // the result of stoppingChildren
	// The remaining fields are caches, by child.
	stages map[string]moveStage
	waits  map[string]bool
}

func newDrainOrder(v fsm.View, now time.Duration, leavers []tree.Request) *drainOrder {
	o := &drainOrder{
		now: now, leavers: make(map[string]bool), companions: make(map[string][]string),
		stages: make(map[string]moveStage), waits: make(map[string]bool), stopping: stoppingChildren(v),
	}
	o.dependencyGraph = newDependencyGraph(v, func(_ *dependencyGraph, child string) []string { return o.companions[child] })
	for _, r := range leavers {
		o.leavers[r.Path] = true
	}
	for _, t := range v.Transfers() {
		var children []string
		for _, user := range v.VolumeUsers(t.Volumes...) {
			children = append(children, o.childOf(user))
		}
		slices.Sort(children)
		children = slices.Compact(children)
		for _, child := range children {
			if len(children) > len(o.companions[child]) {
				o.companions[child] = children
			}
		}
	}
	return o
}

// waitsForDrainOrder reports whether the users of a transfer's volumes must not stop yet. Once one of them has begun to
// stop, the others must follow.
func waitsForDrainOrder(v fsm.View, now time.Duration, t fsm.Transfer) bool {
	if !t.Drain {
		return false
	}
	users := slices.DeleteFunc(slices.Clone(v.VolumeUsers(t.Volumes...)), func(user string) bool {
		worker, found := v.Tree(tree.TreeName(user)).Find(user)
		return !found || worker.Spec().Job != nil || !worker.Wanted() || worker.Phase() == tree.PhaseFailed
	})
	hasBegun := func(user string) bool { return !v.Tree(tree.TreeName(user)).MayEvict(user) }
	if len(users) == 0 || slices.ContainsFunc(users, hasBegun) {
		return false
	}
	leavers, _ := findLeavers(v, now, drainingNodes(v))
	return slices.ContainsFunc(users, newDrainOrder(v, now, leavers).mustWait)
}

// mustWait reports whether a worker must stay on its drained node for now.
func (o *drainOrder) mustWait(worker string) bool {
	if !o.isOnDrainedNode(worker) || !o.v.Tree(tree.TreeName(worker)).Spec().HasServiceRules() {
		return false
	}
	child := o.childOf(worker)
	if _, known := o.waits[child]; !known {
		o.waits[child] = o.needsMovingChild(child) || o.hasStoppingClient(child)
	}
	return o.waits[child]
}

// needsMovingChild reports whether a child needs another child that moves before it.
func (o *drainOrder) needsMovingChild(child string) bool {
	own := o.companionsOf(child)
	for needed := range o.allNeeds(child) { // order-free: any of them is enough
		stage := o.stageOf(needed)
		switch {
		case stage == notMoving, slices.Contains(own, needed):
		case o.restartsWith(child, needed) && (stage == moving || len(o.v.VolumesByPath()[needed]) == 0):
			// Their supervisor orders these stops, and waiting would restart the child twice.
		case stage == moving, !o.allNeeds(needed)[child], o.companionsOf(needed)[0] < own[0]:
			return true
		}
	}
	return false
}

// hasStoppingClient reports whether a worker that needs a child is stopping on a drained node. That happens if
// the child could not move at first.
func (o *drainOrder) hasStoppingClient(child string) bool {
	return slices.ContainsFunc(o.stopping, func(client string) bool {
		return o.allNeeds(client)[child] && !slices.Contains(o.companionsOf(child), client)
	})
}

// stoppingChildren returns the children that have a worker which is stopping on a drained node.
func stoppingChildren(v fsm.View) (children []string) {
	for _, node := range drainingNodes(v) {
		for _, name := range v.TreeNames() {
			for _, worker := range v.Tree(name).On(node) {
				if c, found := v.Tree(name).Find(worker); found && c.Phase() == tree.PhaseStopping {
					children = append(children, c.Pool())
				}
			}
		}
	}
	return children
}

// restartsWith reports whether the move of the single worker needed also restarts child, by their supervisor's strategy.
func (o *drainOrder) restartsWith(child, needed string) bool {
	worker, _ := o.find(needed)
	parent, _ := o.find(path.Dir(needed))
	return worker.Worker() && parent.Ordered() && strings.HasPrefix(child, parent.Path()+"/")
}

func (o *drainOrder) companionsOf(child string) []string {
	if all := o.companions[child]; all != nil {
		return all
	}
	return []string{child}
}

func (o *drainOrder) isOnDrainedNode(worker string) bool {
	n := o.v.Roster().Node(o.v.Where()[worker])
	return n != nil && n.IsOnlyDraining()
}

// stageOf returns how far a child has moved. Its clients need not wait while an instance serves and stays where it is,
// unless each instance has its own address. Nobody waits for a named instance.
func (o *drainOrder) stageOf(child string) (stage moveStage) {
	c, found := o.find(child)
	if stage, known := o.stages[child]; known || !found {
		return stage
	}
	for worker := range c.All() {
		if !worker.Worker() || worker.PerNode() || worker.Named() || worker.Spec().Job != nil {
			continue
		}
		own := o.stageOfWorker(worker)
		_, serves := o.v.Tree(tree.TreeName(child)).ServingSince(worker.Path())
		if own == notMoving && serves && !slices.ContainsFunc(worker.Spec().Program.Ports, func(p tree.Port) bool { return p.Each }) {
			stage = notMoving
			break
		}
		stage = max(stage, own)
	}
	o.stages[child] = stage
	return stage
}

func (o *drainOrder) stageOfWorker(c core.Inspected) moveStage {
	worker, t := c.Path(), o.v.Tree(tree.TreeName(c.Path()))
	volumes := o.v.VolumesByPath()[worker]
	status, _ := t.Child(worker)
	switch {
	case !c.Wanted() || c.Paused() != nil:
		return notMoving
	case o.isOnDrainedNode(worker) && t.MayEvict(worker):
		if o.leavers[worker] || len(volumes) > 0 && WhyVolumeStays(o.v, volumes[0]) == "" {
			return aboutToMove
		}
		return notMoving
	case o.isOnDrainedNode(worker) && (status.Planned == tree.CauseDrain || c.Phase() == tree.PhaseStopping):
		return moving
	case c.StartReason() == tree.CauseDrain && o.isArriving(c):
		return moving
	}
	return notMoving
}

// isArriving reports whether a worker that has left its node is still on its way, or has only just begun to serve.
func (o *drainOrder) isArriving(c core.Inspected) bool {
	if since, serves := o.v.Tree(tree.TreeName(c.Path())).ServingSince(c.Path()); serves {
		return o.now < min(since, c.Since()+maxArrivalWait)+catchUpTime
	}
	if c.Phase() != tree.PhasePending {
		return c.Phase() != tree.PhaseFailed && o.now < c.Since()+maxArrivalWait
	}
	isCopied := func(volume string) bool { _, busy := o.v.TransferOf(volume); return busy }
	if slices.ContainsFunc(o.v.VolumesByPath()[c.Path()], isCopied) {
		return true
	}
	result, _ := Explain(o.v, c.Path())
	return result.Node != ""
}
