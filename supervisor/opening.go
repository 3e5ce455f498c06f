package supervisor

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// opening is a short form of the first two decisions about a child in one process: it was to
// start, and it was up. Most children have no other history, and two full decisions would take
// ten times the memory. So they are made from this when somebody asks. A tree of the cluster has
// no openings, since its State must have everything.
type opening struct {
	start, up moment
	pid       int
	later     *ring
}

// moment is a stamp in one process, where only these fields are used.
type moment struct {
	index uint64
	time  time.Duration
}

// ring has the decisions after the opening. They are not packed, which keeps a restart cheap.
type ring struct {
	kept   []variant
	oldest int
	first  [4]variant // room for kept
}

// variant is a decision as a template, which children share, and what differs from time to time.
type variant struct {
	template      *tree.Decision
	at            moment
	epoch         tree.Epoch
	before, after int32 // used of the budget
}

// itself stands for the child in the cause of a template.
const itself = "."

// maxTemplates is how many recent ones are looked at before a new one is made.
const maxTemplates = 8

func (t *Tree) variantOf(d tree.Decision) variant {
	v := variant{nil, moment{d.Index, d.Time}, d.Epoch, int32(d.Before.Used), int32(d.After.Used)}
	if d.Cause.Path == d.Path {
		d.Cause.Path = itself
	}
	d.Path, d.Index, d.Time, d.Epoch, d.Before.Used, d.After.Used = "", 0, 0, 0, 0, 0
	for _, v.template = range t.templates {
		if v.template.Verdict == d.Verdict && *v.template == d {
			return v
		}
	}
	v.template = copyOf(&d)
	t.templates = newest(append(t.templates, v.template), maxTemplates)
	return v
}

func (v *variant) decision(path string) tree.Decision {
	d := *v.template
	if d.Cause.Path == itself {
		d.Cause.Path = path
	}
	d.Path, d.Index, d.Time, d.Epoch, d.Before.Used, d.After.Used = path, v.at.index, v.at.time, v.epoch, int(v.before), int(v.after)
	return d
}

func (o *opening) add(v variant) {
	if o.later == nil {
		o.later = new(ring)
		o.later.kept = o.later.first[:0]
	}
	if r := o.later; len(r.kept) < HistoryLimit {
		r.kept = append(r.kept, v)
	} else {
		r.kept[r.oldest] = v
		r.oldest = (r.oldest + 1) % HistoryLimit
	}
}

// opens records that n starts for the first time, or is up, if its opening can hold that.
func (t *Tree) opens(n *node, v tree.Verdict) bool {
	if t.openings == nil || len(n.charged()) > 0 {
		return false
	}
	switch o, now := &t.openings[n.ord], (moment{t.at.Index, t.at.Time}); {
	case o.later != nil:
		return false
	case v == tree.VerdictStart && o.start.index == 0:
		o.start = now
	case v == tree.VerdictUp && o.start.index != 0 && o.up.index == 0:
		o.up, o.pid = now, n.life.PID
	default:
		return false
	}
	if !t.terse {
		t.out = append(t.out, t.lastDecision(n))
	}
	return true
}

// opening returns the history of a child in one process.
func (t *Tree) opening(n *node) (ds []tree.Decision) {
	if t.openings == nil {
		return nil
	}
	o, b := t.openings[n.ord], n.budget()
	b.Used = 0
	d := tree.Decision{Path: n.path, Node: t.host, Before: b, After: b}
	if o.start.index != 0 {
		d.Index, d.Time, d.Verdict, d.Cause.Kind = o.start.index, o.start.time, tree.VerdictStart, tree.CauseInitial
		d.Epoch, d.Sentence = d.Stamp.Epoch(), string(say("starts"))
		ds = append(ds, d)
	}
	if o.up.index != 0 {
		d.Index, d.Time, d.Verdict, d.Cause.Kind = o.up.index, o.up.time, tree.VerdictUp, tree.CauseConfirmed
		d.Sentence = string(say("runs", num(o.pid)))
		ds = append(ds, d)
	}
	if r := o.later; r != nil {
		for i := range r.kept {
			ds = append(ds, r.kept[(r.oldest+i)%len(r.kept)].decision(n.path))
		}
	}
	return newest(ds, HistoryLimit)
}
