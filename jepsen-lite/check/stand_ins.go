package check

import (
	"path"
	"slices"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/tree"
)

// standInBound is how long after its node has fallen silent a child must serve from another node, if it may have a stand-in. The
// goal is 3 s. The rest allows for an election, and is still far less than the time until the node is lost.
const standInBound = 8 * time.Second

// checkStandIns checks P38. A stand-in is an extra instance, so it has a path of its own, and the other checkers take it for
// neither a restart nor a second life.
func checkStandIns(in *Input, v *Verdict) {
	byChild := in.livesByChild()
	suspicions, extras, judged := 0, 0, 0
	for _, c := range in.Log.Commands {
		if c.Type != "suspect" {
			continue
		}
		suspicions++
		if in.Run.Profile != "patient" {
			v.addFinding("node %s became suspect at index %d, although the profile has no suspicions", in.nodeName(c.By), c.Index)
		}
	}
	for _, b := range in.Beats {
		if b.Type == history.Born && b.Reason == string(tree.CauseExtra) {
			extras++
			in.checkExtraInstance(v, b, byChild[b.Child])
		}
	}
	for _, e := range in.findLoneSilences() {
		for _, c := range in.Run.Children {
			wasThere := func(l *life) bool { return l.Node == e.Nodes[0] && l.Time < e.From && e.From < l.gone }
			if c.MayHaveStandIn && in.Run.Profile == "patient" && slices.ContainsFunc(byChild[c.Path], wasThere) {
				judged++
				in.checkServesElsewhere(v, c, e, byChild)
			}
		}
	}
	v.addCount("suspicions", suspicions)
	v.addCount("extra instances", extras)
	v.addCount("silences that needed a stand-in", judged)
}

// checkExtraInstance checks that a child may have the extra instance that has started with this beat, and that the instance
// does not stay. lives are all processes with its path.
func (in *Input) checkExtraInstance(v *Verdict, born history.Beat, lives []*life) {
	if !slices.ContainsFunc(in.Run.Children, func(c history.Child) bool { return c.MayHaveStandIn && areSiblings(c.Path, born.Child) }) {
		v.addFinding("%s began on %s at %d as an extra instance, which its child may not have", born.Child, born.Node, born.Time)
	}
	if slices.ContainsFunc(lives, func(l *life) bool { return l.Life == born.Life && l.gone > in.Run.Killed }) {
		v.addFinding("the extra instance %s, which began on %s at %d, still ran at the end", born.Child, born.Node, born.Time)
	}
}

func areSiblings(a, b string) bool { return path.Dir(a) == path.Dir(b) }

// findLoneSilences returns the effects that froze or cut off one node for longer than standInBound, while no other node had a fault.
func (in *Input) findLoneSilences() []history.Effect {
	all := slices.Concat(in.effectsOfKind(history.Frozen), in.effectsOfKind(history.CutOff))
	return slices.DeleteFunc(all, func(e history.Effect) bool {
		silence := span{e.From, e.To}
		return silence.length() <= standInBound || len(e.Nodes) != 1 || slices.ContainsFunc(in.Faults, func(f history.Fault) bool {
			return silence.touches(span{f.Start, f.End}) && !slices.Equal(f.Nodes, e.Nodes)
		})
	})
}

// checkServesElsewhere checks that a child soon runs on another node than the silent one, and that it serves the new connections
// of those nodes. A connection that was open before the silence may wait for its end.
func (in *Input) checkServesElsewhere(v *Verdict, c history.Child, silence history.Effect, byChild map[string][]*life) {
	silent, started := silence.Nodes[0], history.Never
	for instance, lives := range byChild { // order-free: a minimum
		for _, l := range lives {
			if areSiblings(instance, c.Path) && l.Node != silent && l.last > silence.From {
				started = min(started, l.Time.Add(-l.SinceFork))
			}
		}
	}
	deadline := func(s span) history.Time { return in.downtimeDeadline(downtime{span: s, child: c}, standInBound) }
	if due := deadline(span{silence.From, min(started, silence.To)}); started > due && due < silence.To {
		v.addFinding("%s had no stand-in within %v after %s fell silent at %d", c.Path, standInBound, silent, silence.From)
	}
	for _, x := range in.Exchanges {
		if !x.Fresh || x.Node == silent || x.Began < silence.From {
			continue
		}
		if due := deadline(span{x.Began, x.Ended}); due < silence.To && (x.Error != "" || x.Ended > due) {
			v.addFinding("while %s was silent, a connection made on %s at %d had no answer for %v %s", silent, x.Node, x.Began, x.Ended.Sub(x.Began), x.Error)
		}
	}
}
