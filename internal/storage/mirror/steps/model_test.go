package steps_test

import (
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/test/drbdmodel"
)

// This file is a model of two nodes, their DRBD devices and the log. The nodes run the real Next, and the log runs the real
// record.Mirror.Apply. Package drbdmodel has the devices.

// entry is the comparable part of the replicated state.
type entry struct {
	home                       int
	hasStandby, hasSynced      bool
	epoch, version, pair       uint8
	sync                       record.Sync
	yielded, offered, released bool
	isMoving, isFailoverDue    bool
	// isCutOff is set while the plans have no peer, because a node has left, lacks DRBD or has a faulty disk.
	isCutOff bool
}

var nodeIDs = [2]string{"a", "b"}

func (e entry) toRecord() record.Mirror {
	m := record.Mirror{Phase: record.Active, Epoch: uint64(e.epoch), Version: uint64(e.version), Pair: uint64(e.pair), Sync: e.sync, Yielded: e.yielded, Offered: e.offered}
	m.HasSynced = e.hasSynced
	if e.hasStandby {
		m.Standby = nodeIDs[1-e.home]
	}
	if e.released {
		m.Released = 1
	}
	return m
}

func (e *entry) setRecord(m record.Mirror) {
	e.epoch, e.version, e.pair, e.hasStandby = uint8(m.Epoch), uint8(m.Version), uint8(m.Pair), m.Standby != ""
	e.sync, e.yielded, e.offered, e.released, e.hasSynced = m.Sync, m.Yielded, m.Offered, m.Released != 0, m.HasSynced
}

func (e entry) taskFor(i int) steps.Task {
	t := steps.Task{Mirror: e.toRecord(), IsHome: e.home == i, IsFailoverDue: e.isFailoverDue}
	if e.hasStandby && !e.isCutOff {
		t.Peer.Key = "key"
	}
	if e.isMoving {
		t.Move = 1
	}
	return t
}

// proposal is a change on its way to the log.
type proposal struct {
	op             record.Op
	epoch, version uint8
}

type modelNode struct {
	drbdmodel.Copy
	isDown bool
	// known is the last plan. commands remain of the current step, and wait for proposed if that is set. late is a proposal
	// that the node has stopped waiting for.
	known          entry
	commands       [4]steps.Command
	proposed, late proposal
}

type world struct {
	log   entry
	nodes [2]modelNode
	// isFenced is set while the log says that the home has lost its lease. That may happen at any time.
	isFenced bool
	// faults is how many faults may still happen, and diskErrors how many have happened to disks.
	faults, diskErrors uint8
}

// key is a hash of a world. A map of whole worlds would be much slower.
type key uint64

var keySeed = maphash.MakeSeed()

func (w *world) toKey() key { return key(maphash.Comparable(keySeed, *w)) }

// rules are the parts that a seeded bug replaces.
type rules struct {
	next  func(steps.Task, steps.Local) steps.Step
	apply func(record.Mirror, string, record.Change) (record.Mirror, bool)
}

var realRules = rules{steps.Next, record.Mirror.Apply}

func newWorld(faults int) world {
	w := world{log: entry{hasStandby: true, hasSynced: true, sync: record.InSync}, faults: uint8(faults)}
	for i := range w.nodes {
		w.nodes[i] = modelNode{known: w.log}
		w.nodes[i].Device, w.nodes[i].HasAll = steps.Device{Link: steps.Connected, Disk: steps.UpToDate, PeerDisk: steps.UpToDate}, true
	}
	w.nodes[0].IsPrimary, w.nodes[0].IsMounted = true, true
	return w
}

// normalize keeps the number of states finite: all that matters about a version, an epoch or a pair is whether it is the current one.
func (w *world) normalize() {
	w.log.isFailoverDue = w.log.sync == record.InSync && (w.isFenced || w.log.yielded)
	isCurrent := func(number *uint8, current uint8) {
		if *number == current {
			*number = 1
		} else {
			*number = 0
		}
	}
	for i := range w.nodes {
		n := &w.nodes[i]
		isCurrent(&n.known.version, w.log.version)
		isCurrent(&n.known.epoch, w.log.epoch)
		isCurrent(&n.known.pair, w.log.pair)
		isCurrent(&n.Pair, w.log.pair)
		for _, p := range []*proposal{&n.proposed, &n.late} {
			if p.op != "" {
				isCurrent(&p.version, w.log.version)
				isCurrent(&p.epoch, w.log.epoch)
			}
		}
	}
	w.log.version, w.log.epoch, w.log.pair = 1, 1, 1
}

func (w *world) commit(r rules, i int, p proposal) bool {
	c := record.Change{Op: p.op, Node: nodeIDs[i], Epoch: uint64(p.epoch), Version: uint64(p.version), Number: 1}
	m, ok := r.apply(w.log.toRecord(), nodeIDs[w.log.home], c)
	if !ok || p.op == record.Offer && !w.log.isFailoverDue {
		return false
	}
	switch {
	case p.op == record.Offer:
		m, w.log.home, w.log.isMoving, w.isFenced = m.AfterFailover("previous"), i, false, false
	case p.op == record.Release && w.log.isMoving:
		m, w.log.home, w.log.isMoving, w.isFenced = m.AfterSwap("previous"), 1-i, false, false
	}
	w.log.setRecord(m)
	w.log.isMoving = w.log.isMoving && m.Sync == record.InSync
	w.log.isFailoverDue = m.Sync == record.InSync && (w.isFenced || m.Yielded)
	return true
}

func (w *world) copies() (a, b *drbdmodel.Copy) { return &w.nodes[0].Copy, &w.nodes[1].Copy }

// advanceNode takes the next small step of a node, and describes it.
func (w *world) advanceNode(r rules, i int) string {
	n := &w.nodes[i]
	switch {
	case n.isDown:
		n.isDown, n.known = false, w.log
		return "boots"
	case n.proposed.op != "":
		op := n.proposed.op
		if !w.commit(r, i, n.proposed) {
			n.commands = [4]steps.Command{}
		}
		n.proposed = proposal{}
		if n.commands[0] == "" {
			n.known = w.log
		}
		return "gets the answer to " + string(op)
	case n.commands[0] != "":
		c := n.commands[0]
		n.commands = [4]steps.Command{n.commands[1], n.commands[2], n.commands[3]}
		if !n.Run(c, &w.nodes[1-i].Copy, n.known.pair) {
			n.commands = [4]steps.Command{}
		}
		return "runs " + string(c)
	case !n.known.hasStandby && n.known.home != i:
		return ""
	}
	task := n.known.taskFor(i)
	local := n.Local()
	step := r.next(task, local)
	copy(n.commands[:], step.Commands)
	if step.Op != "" {
		n.proposed = proposal{step.Op, n.known.epoch, n.known.version}
	} else if len(step.Commands) == 0 && steps.MustMount(task, local) {
		n.IsMounted = true
		return "mounts"
	}
	if step.Op == record.Renew {
		n.Rejections = 0
	}
	return "decides"
}

func (w *world) readPlan(i int) {
	if n := &w.nodes[i]; n.commands[0] == "" && n.proposed.op == "" { // a step keeps the plan with which it began
		n.known = w.log
	}
}

func (w *world) assignStandby() {
	if m, ok := w.log.toRecord().WithStandby("next"); ok && !w.log.hasStandby {
		w.log.setRecord(m)
	}
}

// action is something that may happen next. It returns a description, or lostWrite.
type action func(w *world, r rules, i int) string

const lostWrite = "serves data that lacks a confirmed write"

var ordinaryActions = []action{
	(*world).advanceNode,
	func(w *world, _ rules, i int) string { w.readPlan(i); return "reads the plan" },
	func(w *world, _ rules, i int) string {
		n := &w.nodes[i]
		n.IsMounted = n.IsMounted || steps.MustMount(n.known.taskFor(i), steps.Local{Device: n.Device})
		return "mounts"
	},
	func(w *world, _ rules, i int) string {
		_, wasCurrent := w.nodes[i].ConfirmWrite(&w.nodes[1-i].Copy)
		if !wasCurrent {
			return lostWrite
		}
		return "confirms a write"
	},
	func(w *world, r rules, i int) string {
		if late := w.nodes[i].late; late.op != "" {
			w.nodes[i].late = proposal{}
			w.commit(r, i, late)
		}
		return "has its late proposal applied"
	},
	func(w *world, _ rules, i int) string {
		if i == 0 {
			drbdmodel.ShakeHands(w.copies())
			return "and b connect"
		}
		drbdmodel.CatchUp(w.copies())
		w.assignStandby()
		return "and a make progress"
	},
	func(w *world, _ rules, i int) string {
		w.nodes[i].OverwriteAfterSplitBrain(&w.nodes[1-i].Copy)
		return "overwrites its peer after a split brain"
	},
	func(w *world, _ rules, i int) string {
		w.isFenced = w.isFenced != (i == w.log.home)
		return "loses or regains its lease"
	},
}

var faultActions = []action{
	rescueByGuard,
	func(w *world, _ rules, _ int) string {
		w.nodes[0].LoseLink(&w.nodes[1].Copy)
		return "loses the link"
	},
	func(w *world, _ rules, i int) string {
		w.nodes[i].RemoveDevice(&w.nodes[1-i].Copy)
		n := &w.nodes[i]
		n.isDown, n.commands, n.proposed, n.Rejections = true, [4]steps.Command{}, proposal{}, 0
		return "loses its power"
	},
	func(w *world, _ rules, i int) string {
		n := &w.nodes[i]
		n.late, n.proposed, n.commands = n.proposed, proposal{}, [4]steps.Command{}
		return "gives up its step, as when its agent or the leader is killed"
	},
	func(w *world, _ rules, i int) string {
		w.nodes[i].FailDisk(&w.nodes[1-i].Copy)
		w.diskErrors++
		return "has a disk error"
	},
	func(w *world, _ rules, i int) string {
		w.log.isMoving = i == w.log.home && w.log.sync == record.InSync
		return "is asked to move, or to stay"
	},
	func(w *world, _ rules, i int) string {
		if w.nodes[1-i].isDown && w.isPromotionOffered(i) {
			w.promote(i)
		}
		return "is promoted by an operator"
	},
	func(w *world, _ rules, _ int) string {
		w.log.isCutOff = true
		return "must no longer connect to its peer"
	},
}

// recovers reports whether the volume becomes mounted and protected once all faults have ended. After errors of
// both disks, each copy may have writes that the other lacks, and an operator must choose.
func (w world) recovers(r rules, known map[key]bool) bool {
	if w.diskErrors > 1 {
		return true
	}
	w.isFenced, w.faults, w.nodes[0].late, w.nodes[1].late = false, 0, proposal{}, proposal{}
	w.log.isCutOff = false
	var path []key
	for range 100 {
		w.normalize()
		home := w.nodes[w.log.home]
		isWell := home.IsMounted && home.IsSynced() && w.log.sync == record.InSync && !w.nodes[1-w.log.home].IsMounted
		if isWell || known[w.toKey()] {
			for _, earlier := range path {
				known[earlier] = true
			}
			return true
		}
		path = append(path, w.toKey())
		for i := range w.nodes {
			w.takeWholeStep(r, i)
		}
		drbdmodel.ShakeHands(w.copies())
		drbdmodel.CatchUp(w.copies())
		w.assignStandby()
	}
	return false
}

// explore visits every state that this many faults can lead to. It returns the shortest story that breaks a promise, if any.
func explore(r rules, faults int, mustRecover bool) (story []string, states int) {
	type visit struct {
		*world
		parent, node int
		what         string
	}
	start := newWorld(faults)
	start.normalize()
	queue, seen, recovering := []visit{{world: &start}}, map[key]bool{start.toKey(): true}, map[key]bool{}
	all := slices.Concat(ordinaryActions, faultActions)
	serving := map[key]bool{}
	var next world
	for at := 0; at < len(queue); at++ {
		current, failure := queue[at], ""
		switch {
		case !mustRecover:
		case !current.recovers(r, recovering):
			failure = "the volume never recovers"
		case !current.servesAlone(r, 0, serving) || !current.servesAlone(r, 1, serving):
			failure = "if one node is lost for good, an operator cannot get the other node's data"
		}
		if current.what == lostWrite || failure != "" {
			for ; at > 0; at = queue[at].parent {
				story = slices.Insert(story, 0, nodeIDs[queue[at].node]+" "+queue[at].what)
			}
			if current.what != lostWrite {
				story = append(story, fmt.Sprintf("%s from %+v", failure, *current.world))
			}
			return story, len(queue)
		}
		for k := range 2 * len(all) {
			next = *queue[at].world
			if k/2 >= len(ordinaryActions) {
				if next.faults == 0 {
					break
				}
				next.faults--
			}
			what := all[k/2](&next, r, k%2)
			next.normalize()
			if next == *queue[at].world && what != lostWrite {
				continue
			}
			if id := next.toKey(); !seen[id] || what == lostWrite {
				seen[id], queue = true, append(queue, visit{new(next), at, k % 2, what})
			}
		}
		queue[at].world = nil // only its place in the story is still needed
	}
	return nil, len(queue)
}
