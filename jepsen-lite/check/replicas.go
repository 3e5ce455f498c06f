package check

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// checkReplicasEqual checks P9 and its preconditions. The disks agree on every entry up to the common
// index, entries with the same index and term are identical, the states at the common index are
// identical, and each term has one leader.
func checkReplicasEqual(in *Input, v *Verdict) {
	compared := in.compareLogEntries(v)
	states := make(map[string][]string)
	read := 0
	for _, d := range in.Log.Disks {
		if d.Error != "" {
			v.addFinding("the disk of %s cannot be read: %s", d.Node, d.Error)
			continue
		}
		read++
		if d.Last < in.Log.Common {
			v.addFinding("%s is behind: it has %d of %d entries", d.Node, d.Last, in.Log.Common)
			continue
		}
		states[d.State] = append(states[d.State], d.Node)
	}
	if len(states) > 1 {
		v.addFinding("at index %d there are %d different states: %v", in.Log.Common, len(states), slices.Sorted(maps.Keys(states)))
	}
	terms := make(map[uint64]string)
	for _, l := range in.Leaders {
		if other, ok := terms[l.Term]; ok && other != l.Node {
			v.addFinding("term %d had two leaders, %s and %s", l.Term, other, l.Node)
		}
		terms[l.Term] = l.Node
	}
	v.requireCoverage(read >= 2 || len(in.Run.Nodes) == 1, "%d disks could be read", read)
	v.requireCoverage(compared > 0, "there is no entry to compare")
	v.requireCoverage(len(terms) > 0, "no node said that it led")
	v.addCount("disks", read)
	v.addCount("entries", int(in.Log.Common))
	v.addCount("comparisons", compared)
	v.addCount("terms with a leader", len(terms))
}

// compareLogEntries compares the disks' logs, and returns the number of comparisons.
func (in *Input) compareLogEntries(v *Verdict) (compared int) {
	type place struct{ index, term uint64 }
	type owner struct {
		history.Entry
		node string
	}
	byPlace := make(map[place]owner)
	byIndex := make(map[uint64]owner)
	for _, d := range in.Log.Disks {
		for _, e := range d.Entries {
			p := place{e.Index, e.Term}
			if o, ok := byPlace[p]; ok {
				compared++
				if o.Hash != e.Hash {
					v.addFinding("index %d of term %d differs between %s and %s", e.Index, e.Term, o.node, d.Node)
				}
			} else {
				byPlace[p] = owner{e, d.Node}
			}
			if e.Index > in.Log.Common {
				continue // the ends of the logs may differ, since uncommitted entries can be overwritten
			}
			if o, ok := byIndex[e.Index]; ok && o.Term != e.Term {
				v.addFinding("index %d is of term %d on %s and of term %d on %s", e.Index, o.Term, o.node, e.Term, d.Node)
			} else if !ok {
				byIndex[e.Index] = owner{e, d.Node}
			}
		}
	}
	return compared
}

// eventPosition identifies an event by its log entry and its number within that entry.
type eventPosition struct {
	index uint64
	n     int
}

// subscriber is what one subscriber has received so far.
type subscriber struct {
	last  int // the position of its last event in the stream
	at    history.Time
	nodes map[string]bool
}

// checkEventStream checks that each subscriber gets the recorded events in order, once and without gaps,
// whichever nodes it was connected to.
func checkEventStream(in *Input, v *Verdict) {
	at := make(map[eventPosition]int) // position in the stream
	for i, r := range in.Log.Records {
		at[eventPosition{r.Index, r.N}] = i
	}
	said := make(map[eventPosition]string)
	all := make(map[int]*subscriber)
	for _, s := range in.Seen {
		if in.wasUndoneByRecovery(s.Time, s.Index) {
			continue
		}
		if sub := all[s.Subscriber]; sub == nil || in.hasRecoveryBetween(sub.at, s.Time) { // it starts over
			all[s.Subscriber] = &subscriber{nodes: make(map[string]bool)}
		}
		all[s.Subscriber].at = s.Time
		p := eventPosition{s.Index, s.N}
		i, known := at[p]
		if !known && s.Index <= in.Log.Common {
			v.addFinding("subscriber %d got %d.%d from %s, which is not in the log: %s", s.Subscriber, s.Index, s.N, s.Node, s.Sentence)
		}
		all[s.Subscriber].checkNextEvent(s, i, known, v)
		if text, ok := said[p]; ok && text != s.Sentence {
			v.addFinding("%d.%d is %q to one and %q to another", s.Index, s.N, text, s.Sentence)
		}
		said[p] = s.Sentence
	}
	changed := 0
	for id, sub := range all {
		changed += len(sub.nodes) - 1
		if rest := len(in.Log.Records) - 1 - sub.last; rest > 0 && in.Log.Records[sub.last+1].Index < in.settledIndex() {
			v.addFinding("subscriber %d never got the last %d events", id, rest)
		}
	}
	v.requireCoverage(len(all) > 0 && len(in.Seen) >= 10*len(all), "%d subscribers got %d events", len(all), len(in.Seen))
	v.addCount("subscribers", len(all))
	v.addCount("events received", len(in.Seen))
	v.addCount("events in the log", len(in.Log.Records))
	v.addCount("times another node was asked", changed)
}

// checkNextEvent checks the next event, which is at position i of the stream. If known is false, the
// event is later than what the disks have, and has no position.
func (sub *subscriber) checkNextEvent(s history.Seen, i int, known bool, v *Verdict) {
	if known {
		switch {
		case len(sub.nodes) == 0: // it may begin anywhere
		case i <= sub.last:
			v.addFinding("subscriber %d got %d.%d from %s again or late", s.Subscriber, s.Index, s.N, s.Node)
		case i > sub.last+1:
			v.addFinding("subscriber %d got %d.%d from %s without the %d before it", s.Subscriber, s.Index, s.N, s.Node, i-sub.last-1)
		}
		sub.last = i
	}
	sub.nodes[s.Node] = true
}

// settledIndex returns the highest log index in any response before the final reads. All earlier events
// must have reached every subscriber.
func (in *Input) settledIndex() (index uint64) {
	for _, op := range in.Ops {
		if op.Final {
			continue
		}
		index = max(index, op.Index)
	}
	return index
}
