package simtest

import (
	"fmt"
	"hash/fnv"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// hashEvery: the whole state is hashed at indexes that are multiples of it; what an
// entry was and what it brought about is compared at every index.
// With many nodes the state is large, and a hash takes as long as a hundred entries.
func (s *sim) hashEvery() uint64 { return uint64(max(8, s.opt.nodes)) }

// remembered bounds the entries that are kept to be compared with a replica that is
// behind.
const remembered = 4096

// entry is what one index did on the first replica that applied it.
type entry struct {
	term   uint64
	data   uint64 // hash of the entry
	effect uint64 // hash of the records it made
	state  string // hash of the whole state; empty: not taken
}

// onEntryApplied is called by each replica, in its own goroutine, after each entry.
func (o *oracle) onEntryApplied(p *process, index, term uint64, data []byte) {
	if p.dead.Load() {
		return // it may have been given what it cannot store
	}
	if p.m.damaged.Load() {
		return // it is to differ
	}
	h := fnv.New64a()
	h.Write(data)
	e := entry{term: term, data: h.Sum64()}
	p.node.Machine().View(func(v fsm.View) {
		h := fnv.New64a()
		fmt.Fprint(h, v.Clock(), v.Generation())
		records, _ := v.Records(index-1, 1<<30, 1<<30)
		for _, r := range records {
			fmt.Fprint(h, r.N, r.Kind, r.Sentence)
		}
		e.effect = h.Sum64()
	})
	if index%o.s.hashEvery() == 0 {
		_, hash, err := p.node.Machine().Hash()
		if err != nil {
			o.s.failf("cannot hash the state of %s: %v", p.m.name, err)
		}
		e.state = hash
	}
	o.checkLevelIsKnown(p.m, data)
	o.s.addToTraceHash(p.m.name, index, term, e.effect) // the data has times that real clocks show
	o.compare(p.m, index, e)
}

// appliedAt is when the first replica applied an entry.
func (o *oracle) appliedAt(index uint64) time.Time {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.when[index]
}

// compare checks what an entry was and did against what it was and did elsewhere
// (P9; raft#695 shows as two entries at one index).
func (o *oracle) compare(m *machine, index uint64, e entry) {
	o.mu.Lock()
	if _, ok := o.when[index]; !ok {
		o.when[index] = time.Now()
	}
	other, seen := o.entries[index]
	switch {
	case seen:
		o.counts.compared++
	case index >= o.floor:
		o.entries[index] = e
		if index >= remembered && len(o.entries) > 2*remembered {
			o.forgetBelow(index - remembered)
		}
	}
	o.mu.Unlock()
	switch {
	case !seen:
	case other.term != e.term || other.data != e.data:
		o.s.failf("P9: at index %d, %s applied another entry (term %d) than another replica did (term %d)", index, m.name, e.term, other.term)
	case other.effect != e.effect:
		o.s.failf("P9: the entry at index %d did something else on %s than on another replica", index, m.name)
	case other.state != e.state:
		o.s.failf("P9: at index %d the state of %s differs from another replica's", index, m.name)
	}
}

// place is where an entry is in a log.
type place struct{ index, term uint64 }

// checkLogMatching is called with all that is written into any log. Raft's promise is that two logs which
// have an entry of one index and term have the same one there, to the moment at which its leader appended it.
// With raft#695 a node writes an entry under a term that another led; whether it then counts as committed is
// only a matter of time.
func (o *oracle) checkLogMatching(m *machine, logs []*raft.Log) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, l := range logs {
		h := fnv.New64a()
		fmt.Fprint(h, l.Type, l.AppendedAt.UnixNano())
		h.Write(l.Data)
		h.Write(l.Extensions)
		at := place{l.Index, l.Term}
		other, seen := o.logs[at]
		switch {
		case !seen && l.Index >= o.floor:
			o.logs[at] = h.Sum64()
		case seen && other == h.Sum64():
			o.counts.matched++
		case seen:
			o.s.failf("log matching (raft#695): %s has another entry at index %d, term %d, than another node", m.name, l.Index, l.Term)
		}
	}
}

// forgetBelow runs with mu held.
func (o *oracle) forgetBelow(index uint64) {
	o.floor = index
	for at := range o.logs {
		if at.index < index {
			delete(o.logs, at)
		}
	}
	for i := range o.entries {
		if i < index {
			delete(o.entries, i)
		}
	}
}

// forgetHistory forgets all entries, because a forced recovery begins a new history.
func (o *oracle) forgetHistory() {
	o.mu.Lock()
	defer o.mu.Unlock()
	clear(o.entries)
	clear(o.logs)
}

// totalCounts returns the counts so far.
func (o *oracle) totalCounts() counts {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.counts
}

// oneLeader: in each term, one node at most leads.
func (o *oracle) oneLeader(m *machine) {
	term, ok := m.p.node.Serves()
	if !ok {
		return
	}
	if other, seen := o.leaders[term]; seen && other != m.id {
		o.s.failf("two leaders in term %d: %s and %s", term, other, m.id)
	}
	o.leaders[term] = m.id
}

// checkLife checks a decision against what really happened to the lives of its child.
func (o *oracle) checkLife(d *tree.Decision) {
	was := o.epochs[d.Path]
	if d.Cause.Kind == tree.CauseAutonomy {
		return // tells of an older life, and begins none
	}
	ref := tree.Ref{Path: d.Path, Epoch: was}
	o.checkExitNotLost(d, ref)
	o.groups.recordDecision(d, ref)
	switch d.Verdict {
	case tree.VerdictStart, tree.VerdictRestart, tree.VerdictMove:
		if d.Epoch < was {
			o.s.failf("P1: %s went from epoch %v back to %v (%s)", d.Path, was, d.Epoch, d.Sentence)
		}
		o.epochs[d.Path] = max(was, d.Epoch)
	case tree.VerdictEscalate, tree.VerdictFinish, tree.VerdictFail, tree.VerdictShutdown:
	default:
		return
	}
	if d.Cause.Kind != tree.CauseCrash && d.Cause.Kind != tree.CauseExit || d.Cause.Path != d.Path || was == 0 {
		return
	}
	o.checkSleepIsNoCrash(d, ref)
	// P7: of one death there is one decision. A second one would be about the life
	// that the first began.
	if first, again := o.ends[ref]; again {
		o.s.failf("P7: two decisions on one end: %s; %s", first, d.Sentence)
	}
	o.ends[ref] = d.Sentence
	if l, begun := o.s.procs.Life(ref); begun && l.End.IsZero() && l.Alone == 0 {
		o.s.failf("P7: a decision on the end of a life that runs: %s: %v", d.Sentence, &l)
	} else if !begun && !strings.Contains(d.Cause.Detail+d.Sentence, "not run") {
		o.counts.unborn++
	}
}

// checkExitNotLost checks that the next agent reports an exit that the keeper recorded while there was no
// agent. The leader must not treat it as an unknown life, whose end does not count as a restart.
func (o *oracle) checkExitNotLost(d *tree.Decision, ref tree.Ref) {
	displaced := strings.Contains(d.Sentence, "cannot keep running") || strings.Contains(d.Sentence, "loses its place") // at level 0
	if d.Cause.Kind != tree.CauseNodeLost || !displaced || !strings.Contains(d.Cause.Detail, "its agent restarted") {
		return
	}
	l, begun := o.s.procs.Life(ref)
	if begun && !l.Start.IsZero() && !l.Forgotten && o.s.machineNamed(l.Node).id == d.Cause.Path {
		o.s.failf("an end, or a life, was lost with an agent: %s: %v", d.Sentence, &l)
	}
}
