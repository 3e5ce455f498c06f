package simtest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// counts shows that a run was not empty.
type counts struct {
	elections, losses, moves, restarts, escalations, failures, pauses int
	alone                                                             int // restarts that a node made alone, as told
	matched                                                           int // stored entries that another disk had
	compared                                                          int // entries that another replica had applied before
	records                                                           int
	fenced                                                            int // nodes fenced
	suspicions                                                        int
	unborn                                                            int // ends of lives that never began
	raised                                                            int // replicas that went over to a higher level
}

func (c *counts) add(d counts) {
	c.elections += d.elections
	c.losses += d.losses
	c.pauses += d.pauses
	c.moves += d.moves
	c.restarts += d.restarts
	c.escalations += d.escalations
	c.failures += d.failures
	c.alone += d.alone
	c.compared += d.compared
	c.records += d.records
	c.matched += d.matched
	c.fenced += d.fenced
	c.suspicions += d.suspicions
	c.unborn += d.unborn
	c.raised += d.raised
}

func (c counts) String() string {
	return fmt.Sprintf("%d elections, %d suspicions, %d nodes lost, %d moves, %d restarts (told by %d nodes that were alone), %d escalations, %d trees failed, %d nodes fenced, %d records, %d entries compared as stored, %d as applied, %d replicas upgraded",
		c.elections, c.suspicions, c.losses, c.moves, c.restarts, c.alone, c.escalations, c.failures, c.fenced, c.records, c.matched, c.compared, c.raised)
}

// oracle watches a cluster from outside.
type oracle struct {
	// crashes counts the decisions that a child has caused itself.
	crashes atomic.Int64

	s *sim

	mu      sync.Mutex
	entries map[uint64]entry
	when    map[uint64]time.Time // an entry was first applied
	floor   uint64               // entries below it are not remembered any more
	logs    map[place]uint64     // hash of what is stored there, on any disk
	counts  counts
	leaders map[uint64]string // by term

	// The event stream as far as it was read, and who led last.
	index   uint64
	n       int
	windows map[string]*window
	epochs  map[string]tree.Epoch // of the newest life, by path
	ends    map[tree.Ref]string   // the sentences that decided on the ends of lives
	groups  groups
	leader  string
	paused  pausedPaths
	resting map[string]uint64 // nodes that are paused, and since which index
	// lost are the sentences of node losses, moved of moves.
	lost, moved []string
	suspicions  []fsm.Record
	placements  []*tree.Decision // in the site
}

func newOracle(s *sim) *oracle {
	return &oracle{
		s: s, entries: make(map[uint64]entry), when: make(map[uint64]time.Time), logs: make(map[place]uint64), leaders: make(map[uint64]string),
		windows: make(map[string]*window), epochs: make(map[string]tree.Epoch), ends: make(map[tree.Ref]string),
		groups: newGroups(), paused: make(pausedPaths), resting: make(map[string]uint64),
	}
}

// checkNewEvents reads the new part of the event stream, checks the restart windows, and notes who leads. It
// is called often.
func (o *oracle) checkNewEvents() {
	for _, m := range o.s.runningMachines() {
		o.oneLeader(m)
	}
	if l := o.s.leader(); l != nil {
		if id := l.name + "." + l.p.boot + fmt.Sprint(l.p.node.Term()); id != o.leader {
			o.leader = id
			o.counts.elections++
			o.s.notef("leader %s in term %d", l.name, l.p.node.Term())
		}
	}
	var best *machine
	for _, m := range o.s.runningMachines() {
		if best == nil || m.index() > best.index() {
			best = m
		}
	}
	if best == nil || best.index() <= o.index {
		return
	}
	for {
		var records []fsm.Record
		best.p.node.Machine().View(func(v fsm.View) {
			all, complete := v.Records(o.index, o.n, 1000)
			if !complete {
				o.s.failf("the event stream has a gap after %d", o.index)
			}
			records = all
		})
		if len(records) == 0 {
			return
		}
		for _, r := range records {
			o.checkRecord(r)
		}
	}
}

// checkRecord checks one record of the event stream.
func (o *oracle) checkRecord(r fsm.Record) {
	o.index, o.n = r.Index, r.N
	o.counts.records++
	o.s.notef("[%d.%d] %s", r.Index, r.N, r.Sentence)
	if r.Kind == fsm.KindNode {
		o.groups.recordNodeEvent(r.Sentence, r.Index)
		o.trackPausedNodes(r)
	}
	switch {
	case r.Kind == fsm.KindNode && strings.Contains(r.Sentence, " is lost "):
		o.counts.losses++
		o.lost = append(o.lost, r.Sentence)
	case r.Kind == fsm.KindNode && strings.Contains(r.Sentence, " is suspect"):
		o.recordSuspicion(r)
	case r.Kind == fsm.KindNode && strings.Contains(r.Sentence, "lease"):
		o.counts.fenced++
	case r.Kind == fsm.KindTree:
		if strings.Contains(r.Sentence, "is new") || strings.Contains(r.Sentence, "was applied") || strings.Contains(r.Sentence, "is deleted") {
			o.forgetTree(r.Sentence)
		}
	case r.Decision != nil:
		o.checkDecision(r.Decision)
	}
}

// checkDecision checks one decision against all that the oracle knows.
func (o *oracle) checkDecision(d *tree.Decision) {
	if slices.Contains([]tree.CauseKind{tree.CauseCrash, tree.CauseExit, tree.CauseWord, tree.CauseFatal, tree.CauseUnhealthy}, d.Cause.Kind) {
		o.crashes.Add(1)
	}
	switch d.Verdict {
	case tree.VerdictMove:
		o.counts.moves++
		o.moved = append(o.moved, d.Sentence)
	case tree.VerdictPlace:
		if tree.TreeName(d.Path) == siteTree {
			o.placements = append(o.placements, d)
		}
	case tree.VerdictRestart:
		o.counts.restarts++
	case tree.VerdictEscalate:
		o.counts.escalations++
	case tree.VerdictFail:
		if !strings.Contains(d.Path, "/") {
			o.counts.failures++
		}
	}
	if d.Cause.Kind == tree.CauseAutonomy {
		o.counts.alone++
	}
	o.checkPausedPath(d)
	o.checkPausedNode(d)
	o.checkLife(d)
	purse := o.windowKey(d.Path)
	w := o.windows[purse]
	if w == nil {
		w = &window{shared: purse != d.Path}
		o.windows[purse] = w
	}
	if err := w.checkDecision(d); err != nil {
		o.s.failf("P3: %s at %d: %v (%s)", d.Path, d.Index, err, d.Sentence)
	}
	if d.Verdict == tree.VerdictEscalate && d.Cause.Kind == tree.CauseCrash && d.Before.Used < d.Before.Max && !o.s.opt.upgrade {
		o.s.failf("P10: %s escalates at %d because of reserved restarts: %v (%s)", d.Path, d.Index, d.Before, d.Sentence)
	}
	if renews(d) {
		o.renewed(d)
	}
}

// renews: the decision may have given d.Path, and what is below it, new windows.
func renews(d *tree.Decision) bool {
	if d.Verdict == tree.VerdictReset {
		return false
	}
	switch d.Cause.Kind {
	case tree.CauseCrash, tree.CauseExit, tree.CausePlacement, tree.CauseConfirmed,
		tree.CauseOrdered, tree.CauseAutonomy, tree.CauseWord:
		return false
	case tree.CauseNodeLost, tree.CauseDrain: // only what a group took along
		return strings.Contains(d.Sentence, "restarts because of")
	case tree.CauseGroup:
		return parent(d.Cause.Path) != parent(d.Path)
	}
	return true
}

func parent(path string) string { return path[:max(0, strings.LastIndex(path, "/"))] }

// renewed notes that windows at and below a path may have been emptied.
func (o *oracle) renewed(d *tree.Decision) {
	for path, w := range o.windows {
		if path == d.Path || strings.HasPrefix(path, d.Path+"/") {
			w.renewed = d.Stamp
			w.mayBeNew = true
		}
	}
}

// forgetTree drops what is known of a tree that was edited.
func (o *oracle) forgetTree(sentence string) {
	name, _, _ := strings.Cut(strings.TrimPrefix(sentence, "tree "), " ")
	o.paused.forget(name, !strings.Contains(sentence, "was applied"))
	for path, w := range o.windows {
		if tree.TreeName(path) == name {
			w.mayBeNew = true
		}
	}
}
