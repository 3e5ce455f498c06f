package steps

import (
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/selfware/selfware/internal/mirror/record"
)

// This file is a model of two nodes, their DRBD devices and the log. The nodes run the real Next, and the log runs the real
// record.Mirror.Apply. DRBD is modelled after its source: when it freezes, when a disk counts as up to date, and who updates
// whom after a connection.

// entry is the comparable part of the replicated state.
type entry struct {
	home                       int
	hasStandby, hasSynced      bool
	epoch, version, pair       uint8
	sync                       record.Sync
	yielded, offered, released bool
	isMoving, isFailoverDue    bool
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

func (e entry) taskFor(i int) Task {
	t := Task{Mirror: e.toRecord(), IsHome: e.home == i, IsFailoverDue: e.isFailoverDue}
	if e.hasStandby {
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
	Device
	isMounted, isDown bool
	rejections        uint8
	// known is the last plan. commands remain of the current step, and wait for proposed if that is set. late is a proposal
	// that the node has stopped waiting for.
	known          entry
	commands       [4]Command
	proposed, late proposal

	// These fields are on the disk. hasAll means that it has every confirmed write, isAhead that DRBD knows of writes that
	// the peer lacks, and isPartial that an update from the peer has begun.
	hasAll, isAhead, isPartial bool
	pair                       uint8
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
	next  func(Task, Local) Step
	apply func(record.Mirror, string, record.Change) (record.Mirror, bool)
}

var realRules = rules{Next, record.Mirror.Apply}

func newWorld(faults int) world {
	w := world{log: entry{hasStandby: true, hasSynced: true, sync: record.InSync}, faults: uint8(faults)}
	for i := range w.nodes {
		w.nodes[i] = modelNode{Device: Device{Link: Connected, Disk: UpToDate, PeerDisk: UpToDate}, hasAll: true, known: w.log}
	}
	w.nodes[0].IsPrimary, w.nodes[0].isMounted = true, true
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
		isCurrent(&n.pair, w.log.pair)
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

func (w *world) isLinked() bool { return w.nodes[0].Link >= CatchingUp }

// loseLink freezes a primary device, unless it knows that its peer is being updated.
func (w *world) loseLink() {
	if !w.isLinked() {
		return
	}
	for i := range w.nodes {
		n := &w.nodes[i]
		n.IsFrozen = n.IsPrimary && n.Disk != Diskless && n.PeerDisk != Inconsistent
		n.Link, n.PeerDisk = Connecting, Diskless
	}
}

// shakeHands connects the devices. DRBD may refuse after a split brain, and never updates a primary device.
func (w *world) shakeHands() {
	a, b := &w.nodes[0], &w.nodes[1]
	if a.Link != Connecting || b.Link != Connecting || a.Disk == Diskless || b.Disk == Diskless {
		return
	}
	if a.isPartial && !b.isPartial || a.isPartial == b.isPartial && b.isAhead {
		a, b = b, a // a is the source
	}
	mustUpdate := a.isAhead || b.isPartial
	isSplit := a.isAhead && b.isAhead && !b.isPartial
	if isSplit || a.isPartial || a.pair != b.pair || b.IsPrimary && (a.IsPrimary || mustUpdate) {
		a.Link, b.Link = StandAlone, StandAlone
		a.rejections, b.rejections = maxRejections, maxRejections
		return
	}
	a.Link, b.Link, a.Disk, b.Disk, a.IsFrozen, b.IsFrozen = Connected, Connected, UpToDate, UpToDate, false, false
	if mustUpdate {
		a.Link, b.Link, b.Disk, b.isPartial, b.isAhead, b.hasAll = CatchingUp, CatchingUp, Inconsistent, true, false, false
	}
	a.PeerDisk, b.PeerDisk, a.rejections, b.rejections = b.Disk, a.Disk, 0, 0
}

// catchUp ends an update in two steps: first on its target, and then on its source.
func (w *world) catchUp() {
	for i := range w.nodes {
		source, target := &w.nodes[i], &w.nodes[1-i]
		switch {
		case source.Link != CatchingUp || source.PeerDisk != Inconsistent || source.Disk != UpToDate || source.IsHeld:
		case target.isPartial:
			target.Disk, target.isPartial, target.hasAll = UpToDate, false, source.hasAll
			return
		default:
			source.Link, target.Link, source.PeerDisk, source.isAhead = Connected, Connected, UpToDate, false
			return
		}
	}
}

func (w *world) failDisk(i int) {
	n, peer := &w.nodes[i], &w.nodes[1-i]
	n.Disk, w.diskErrors = Diskless, w.diskErrors+1
	if w.isLinked() {
		n.Link, peer.Link, peer.PeerDisk = Connected, Connected, Diskless
		if peer.Disk == UpToDate && (n.IsPrimary || peer.IsPrimary) { // the peer's bitmap now begins at this disk's state
			n.isAhead, peer.isAhead = false, true
		}
	}
}

func (w *world) removeDevice(i int) {
	w.loseLink()
	w.nodes[i].Device, w.nodes[i].isMounted = Device{}, false
}

// confirmWrite lets the program on a node write, and reports whether the data that the program has seen was current.
func (w *world) confirmWrite(i int) (wasCurrent bool) {
	n, peer := &w.nodes[i], &w.nodes[1-i]
	reachesPeer := w.isLinked() && peer.Disk != Diskless
	switch {
	case !n.isMounted || !n.IsPrimary || n.IsFrozen:
		return true
	case n.Disk == UpToDate:
		peer.hasAll, n.isAhead = peer.hasAll && reachesPeer, n.isAhead || !reachesPeer
		return n.hasAll
	case reachesPeer && peer.Disk == UpToDate:
		n.hasAll, peer.isAhead = false, true
		return peer.hasAll
	}
	return true
}

func (w *world) runCommand(i int, c Command) (ok bool) {
	n, peer := &w.nodes[i], &w.nodes[1-i]
	switch c {
	case Attach:
		n.Disk = Consistent
		if n.isPartial {
			n.Disk = Inconsistent
		}
	case Connect:
		n.Link, n.pair = max(n.Link, Connecting), n.known.pair
	case Hold, Unhold:
		n.IsHeld = c == Hold
	case Disconnect:
		w.loseLink()
		n.Link = StandAlone
	case Resume:
		n.isAhead, n.IsFrozen = n.isAhead || n.IsFrozen, false
	case Promote:
		ok = n.Link == Connected && !peer.IsPrimary && n.Disk == UpToDate
		n.IsPrimary = ok
		return ok
	case PromoteAlone:
		n.Disk, n.IsPrimary, n.isAhead = UpToDate, true, true
	case Demote:
		n.IsPrimary, n.IsFrozen = false, false
	case Unmount:
		n.isMounted = n.IsFrozen
	case GiveUp:
		w.removeDevice(i)
	case Reset:
		w.removeDevice(i)
		n.hasAll, n.isAhead, n.isPartial, n.pair = false, false, true, n.known.pair
	}
	return true
}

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
			n.commands = [4]Command{}
		}
		n.proposed = proposal{}
		if n.commands[0] == "" {
			n.known = w.log
		}
		return "gets the answer to " + string(op)
	case n.commands[0] != "":
		c := n.commands[0]
		n.commands = [4]Command{n.commands[1], n.commands[2], n.commands[3]}
		if !w.runCommand(i, c) {
			n.commands = [4]Command{}
		}
		return "runs " + string(c)
	case !n.known.hasStandby && n.known.home != i:
		return ""
	}
	task := n.known.taskFor(i)
	local := Local{Device: n.Device, HasImage: true, Pair: uint64(n.pair), IsMounted: n.isMounted, IsAnnounced: true, Rejections: int(n.rejections)}
	step := r.next(task, local)
	copy(n.commands[:], step.Commands)
	if step.Op != "" {
		n.proposed = proposal{step.Op, n.known.epoch, n.known.version}
	} else if len(step.Commands) == 0 && MustMount(task, local) {
		n.isMounted = true
		return "mounts"
	}
	if step.Op == record.Renew {
		n.rejections = 0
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
		n.isMounted = n.isMounted || MustMount(n.known.taskFor(i), Local{Device: n.Device})
		return "mounts"
	},
	func(w *world, _ rules, i int) string {
		if !w.confirmWrite(i) {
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
			w.shakeHands()
			return "and b connect"
		}
		w.catchUp()
		w.assignStandby()
		return "and a make progress"
	},
	func(w *world, _ rules, i int) string {
		n, peer := &w.nodes[i], &w.nodes[1-i]
		canConnect := n.Link == Connecting && peer.Link == Connecting && n.pair == peer.pair && peer.Disk != Diskless
		if canConnect && n.IsPrimary && n.isAhead && n.Disk == UpToDate && !peer.IsPrimary {
			peer.isAhead = false
			w.shakeHands()
		}
		return "overwrites its peer after a split brain"
	},
	func(w *world, _ rules, i int) string {
		w.isFenced = w.isFenced != (i == w.log.home)
		return "loses or regains its lease"
	},
}

var faultActions = []action{
	func(w *world, _ rules, _ int) string { w.loseLink(); return "loses the link" },
	func(w *world, _ rules, i int) string {
		w.removeDevice(i)
		n := &w.nodes[i]
		n.isDown, n.commands, n.proposed, n.rejections = true, [4]Command{}, proposal{}, 0
		return "loses its power"
	},
	func(w *world, _ rules, i int) string {
		n := &w.nodes[i]
		n.late, n.proposed, n.commands = n.proposed, proposal{}, [4]Command{}
		return "gives up its step, as when its agent or the leader is killed"
	},
	func(w *world, _ rules, i int) string {
		w.failDisk(i)
		return "has a disk error"
	},
	func(w *world, _ rules, i int) string {
		w.log.isMoving = i == w.log.home && w.log.sync == record.InSync
		return "is asked to move, or to stay"
	},
	func(w *world, _ rules, i int) string {
		if n := &w.nodes[i]; w.nodes[1-i].isDown && !n.isPartial && (i == w.log.home || new(w.log.toRecord()).MayHaveSecondCopy()) {
			w.log.setRecord(w.log.toRecord().AfterForce())
			w.log.home, w.log.isMoving, w.isFenced, n.hasAll, w.nodes[1-i].hasAll = i, false, false, true, false
		}
		return "is promoted by an operator"
	},
}

// recovers reports whether the volume becomes mounted and protected once all faults have ended. After errors of
// both disks, each copy may have writes that the other lacks, and an operator must choose.
func (w world) recovers(r rules, known map[key]bool) bool {
	if w.diskErrors > 1 {
		return true
	}
	w.isFenced, w.faults, w.nodes[0].late, w.nodes[1].late = false, 0, proposal{}, proposal{}
	var path []key
	for range 100 {
		w.normalize()
		home := w.nodes[w.log.home]
		isWell := home.isMounted && home.IsSynced() && w.log.sync == record.InSync && !w.nodes[1-w.log.home].isMounted
		if isWell || known[w.toKey()] {
			for _, earlier := range path {
				known[earlier] = true
			}
			return true
		}
		path = append(path, w.toKey())
		for i := range w.nodes {
			w.readPlan(i)
			w.advanceNode(r, i)
			for w.nodes[i].proposed.op != "" || w.nodes[i].commands[0] != "" {
				w.advanceNode(r, i)
			}
		}
		w.shakeHands()
		w.catchUp()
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
	var next world
	for at := 0; at < len(queue); at++ {
		if current := queue[at]; current.what == lostWrite || mustRecover && !current.recovers(r, recovering) {
			for ; at > 0; at = queue[at].parent {
				story = slices.Insert(story, 0, nodeIDs[queue[at].node]+" "+queue[at].what)
			}
			if current.what != lostWrite {
				story = append(story, fmt.Sprintf("the volume never recovers from %+v", *current.world))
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
