package supervisor

import "github.com/selfware/selfware/tree"

// opening is a short form of the first two decisions about a child in one process: it was to
// start, and it was up. Most children have no other history, and two full decisions would take
// six times the memory. So they are made from this when somebody asks. A tree of the cluster has
// no openings, since its State must have everything.
type opening struct {
	start, up tree.Stamp
	runs      string // the sentence of the second decision
	// ring has the later decisions. They are not packed, which keeps a restart cheap.
	ring   []tree.Decision
	oldest int
}

func (o *opening) add(d *tree.Decision) {
	switch short := len(o.ring) == 0 && d.Before.Used == 0; {
	case short && d.Verdict == tree.VerdictStart && d.Cause.Kind == tree.CauseInitial && o.start == tree.Stamp{}:
		o.start = d.Stamp
	case short && d.Verdict == tree.VerdictUp && o.start != tree.Stamp{} && o.up == tree.Stamp{}:
		o.up, o.runs = d.Stamp, d.Sentence
	case len(o.ring) < HistoryLimit:
		o.ring = append(o.ring, *d)
	default:
		o.ring[o.oldest] = *d
		o.oldest = (o.oldest + 1) % HistoryLimit
	}
}

// opening returns the history of a child in one process.
func (t *Tree) opening(n *node) (ds []tree.Decision) {
	if t.openings == nil {
		return nil
	}
	o, b := t.openings[n.ord], n.budget()
	b.Used = 0
	d := tree.Decision{Path: n.path, Epoch: o.start.Epoch(), Node: t.host, Before: b, After: b}
	if o.start != (tree.Stamp{}) {
		d.Stamp, d.Verdict, d.Cause = o.start, tree.VerdictStart, tree.Cause{Kind: tree.CauseInitial}
		d.Sentence = string(say("starts"))
		ds = append(ds, d)
	}
	if o.up != (tree.Stamp{}) {
		d.Stamp, d.Verdict, d.Cause, d.Sentence = o.up, tree.VerdictUp, tree.Cause{Kind: tree.CauseConfirmed}, o.runs
		ds = append(ds, d)
	}
	return newest(append(append(ds, o.ring[o.oldest:]...), o.ring[:o.oldest]...), HistoryLimit)
}
