package core

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// compactHistory is the history of a child in an in-process supervisor. It has a short form of the first
// two decisions: the child starts, and the child is up. Most children have no other history, and two
// full decisions would take ten times the memory. So the full decisions are built on request. A tree in
// a cluster does not use this type, since its State must have everything. Repeated decisions are not merged here.
type compactHistory struct {
	start, up shortStamp
	pid       int
	later     *decisionRing
}

// shortStamp has the only fields of a tree.Stamp that an in-process supervisor uses.
type shortStamp struct {
	index uint64
	time  time.Duration
}

// decisionRing holds the decisions after the first two. They are not packed, which keeps a restart
// cheap.
type decisionRing struct {
	kept   []compactDecision
	oldest int
	first  [4]compactDecision // the initial backing array of kept
}

// compactDecision is a decision, split into a template that children share and the fields that differ
// each time.
type compactDecision struct {
	template      *tree.Decision
	at            shortStamp
	epoch         tree.Epoch
	before, after int32 // Before.Used and After.Used
}

// ownPath stands for the child's own path in the cause of a template.
const ownPath = "."

// maxTemplates is the number of recent templates that are searched for a match before a new template is
// made.
const maxTemplates = 8

func (jn *journal) toCompactDecision(d tree.Decision) compactDecision {
	v := compactDecision{nil, shortStamp{d.Index, d.Time}, d.Epoch, int32(d.Before.Used), int32(d.After.Used)}
	if d.Cause.Path == d.Path {
		d.Cause.Path = ownPath
	}
	d.Path, d.Index, d.Time, d.Epoch, d.Before.Used, d.After.Used = "", 0, 0, 0, 0, 0
	for _, v.template = range jn.templates {
		if v.template.Verdict == d.Verdict && *v.template == d {
			return v
		}
	}
	v.template = shallowCopy(&d)
	jn.templates = lastN(append(jn.templates, v.template), maxTemplates)
	return v
}

func (v *compactDecision) toDecision(path string) tree.Decision {
	d := *v.template
	if d.Cause.Path == ownPath {
		d.Cause.Path = path
	}
	d.Path, d.Index, d.Time, d.Epoch, d.Before.Used, d.After.Used = path, v.at.index, v.at.time, v.epoch, int(v.before), int(v.after)
	return d
}

func (jn *journal) addToCompactHistory(n *node, v compactDecision) {
	o := &jn.compactHistories[n.ord]
	if o.later == nil {
		o.later, jn.spareRing = jn.spareRing, nil
		if o.later == nil {
			o.later = new(decisionRing)
		}
		o.later.kept, o.later.oldest = o.later.first[:0], 0
	}
	if r := o.later; len(r.kept) < HistoryLimit {
		r.kept = append(r.kept, v)
	} else {
		r.kept[r.oldest] = v
		r.oldest = (r.oldest + 1) % HistoryLimit
	}
}

// addCompactHistory makes room for the history of a node with a new ord.
func (jn *journal) addCompactHistory() {
	if jn.compactHistories != nil {
		jn.compactHistories = append(jn.compactHistories, compactHistory{})
	}
}

// dropCompactHistory empties the history of a dropped node, and keeps its memory for the next history.
func (jn *journal) dropCompactHistory(n *node) {
	if jn.compactHistories != nil {
		jn.spareRing = jn.compactHistories[n.ord].later
		jn.compactHistories[n.ord] = compactHistory{}
	}
}

// recordFirstStartCompactly records the first start of n, or its confirmation, in n's compactHistory. It
// returns false if that is not possible, and the caller must then record a full decision.
func (jn *journal) recordFirstStartCompactly(n *node, v tree.Verdict) bool {
	if jn.compactHistories == nil || len(n.restartWindow()) > 0 {
		return false
	}
	switch o, now := &jn.compactHistories[n.ord], (shortStamp{jn.at.Index, jn.at.Time}); {
	case o.later != nil:
		return false
	case v == tree.VerdictStart && o.start.index == 0:
		o.start = now
	case v == tree.VerdictUp && o.start.index != 0 && o.up.index == 0:
		o.up, o.pid = now, n.life.PID
	default:
		return false
	}
	if !jn.rootDecisionsOnly {
		jn.out = append(jn.out, jn.lastDecision(n))
	}
	return true
}

// expandCompactHistory returns the decisions about a child of an in-process supervisor. It returns nil
// for a tree in a cluster.
func (jn *journal) expandCompactHistory(n *node) (ds []tree.Decision) {
	if jn.compactHistories == nil {
		return nil
	}
	o, b := jn.compactHistories[n.ord], n.restartBudget()
	b.Used = 0
	d := tree.Decision{Path: n.path, Node: jn.host, Before: b, After: b}
	if o.start.index != 0 {
		d.Index, d.Time, d.Verdict, d.Cause.Kind = o.start.index, o.start.time, tree.VerdictStart, tree.CauseInitial
		d.Epoch, d.Sentence = d.Stamp.Epoch(), string(newMessage("starts"))
		ds = append(ds, d)
	}
	if o.up.index != 0 {
		d.Index, d.Time, d.Verdict, d.Cause.Kind = o.up.index, o.up.time, tree.VerdictUp, tree.CauseConfirmed
		d.Sentence = string(newMessage("runs", numberText(o.pid)))
		ds = append(ds, d)
	}
	if r := o.later; r != nil {
		for i := range r.kept {
			ds = append(ds, r.kept[(r.oldest+i)%len(r.kept)].toDecision(n.path))
		}
	}
	return lastN(ds, HistoryLimit)
}
