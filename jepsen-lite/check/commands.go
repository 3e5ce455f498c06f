package check

import (
	"slices"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/tree"
)

// checkDurability checks P2 against the log and against lists of the set: an acknowledged command is
// never lost, and a refused command has no effect.
func checkDurability(in *Input, v *Verdict) {
	calls := in.pairCalls()
	acked, lists := in.checkCallsAgainstLog(calls, v), 0
	written, lost := in.appliedCommandsByOp(), 0
	added := make(map[string]history.Time) // since when an element must be there
	possible := make(map[string]bool)
	for _, c := range calls {
		if c.outcome == history.OK && isMutation(c.Kind) && in.wasLostInRecovery(c, written) {
			lost++
			possible[c.Value] = possible[c.Value] || c.Kind == history.Add
			continue
		}
		if c.Kind != history.Add {
			continue
		}
		possible[c.Value] = c.outcome != history.Fail
		if c.outcome == history.OK {
			added[c.Value] = c.returned
		}
	}
	final := false
	for _, c := range calls {
		if c.Kind != history.List || c.outcome != history.OK {
			continue
		}
		lists++
		final = final || c.Final
		in.checkListResult(c, added, possible, v)
	}
	v.requireCoverage(acked > 0, "no command was acknowledged")
	if len(possible) > 0 {
		v.requireCoverage(final, "the set was not read at the end")
	}
	v.addCount("acknowledged commands", acked)
	v.addCount("elements", len(added))
	v.addCount("lists", lists)
	v.addCount("lost in a recovery", lost)
}

// checkCallsAgainstLog checks that acknowledged commands are in the log, that refused commands are not,
// and that no command is in it twice.
func (in *Input) checkCallsAgainstLog(calls []call, v *Verdict) (acked int) {
	if !in.Log.Complete {
		v.addFinding("vacuous: no disk has the whole log")
		return 0
	}
	written := in.appliedCommandsByOp()
	for _, c := range calls {
		n := countDistinctRequests(written[c.ID])
		switch {
		case !isMutation(c.Kind):
		case n > 1:
			v.addFinding("%s %s %s (%s) was carried out %d times", c.Kind, c.Key, c.Value, c.ID, n)
		case c.outcome == history.OK && n == 0 && in.wasLostInRecovery(c, written):
		case c.outcome == history.OK && n == 0:
			v.addFinding("%s %s %s (%s) was acknowledged by %s and is not in the log", c.Kind, c.Key, c.Value, c.ID, c.Node)
		case c.outcome == history.Fail && n > 0:
			v.addFinding("%s %s %s (%s) was refused by %s (%s) and carried out", c.Kind, c.Key, c.Value, c.ID, c.Node, c.answer.Error)
		case c.outcome == history.OK:
			acked++
		}
	}
	return acked
}

// countDistinctRequests counts each request once, because a repeated request is answered from memory and
// not applied again.
func countDistinctRequests(commands []history.Command) int {
	requests := make(map[string]bool)
	for _, c := range commands {
		requests[c.Request] = true
	}
	return len(requests)
}

func (in *Input) checkListResult(c call, added map[string]history.Time, possible map[string]bool, v *Verdict) {
	has := make(map[string]bool)
	for _, value := range c.answer.Values {
		has[value] = true
		if !possible[value] {
			v.addFinding("a list of %s (%s) has %s, which was refused or never added", c.Node, c.ID, value)
		}
	}
	for value, since := range added {
		if since < c.Time && !has[value] {
			v.addFinding("a list of %s (%s) lacks %s, which was acknowledged before", c.Node, c.ID, value)
		}
	}
}

// toggle is an operator's command in the log that stops, starts, pauses or resumes a child.
type toggle struct {
	index uint64
	stop  bool
}

// toggleHistory holds the toggles of one child, in log order.
type toggleHistory []toggle

// isStoppedAt reports whether an earlier log entry stopped the child, and the entry at index did not
// start it.
func (o toggleHistory) isStoppedAt(index uint64) (stopped bool) {
	for _, order := range o {
		switch {
		case order.index < index:
			stopped = order.stop
		case order.index == index && !order.stop:
			return false
		}
	}
	return stopped
}

// checkStopped checks P11: after an operator's stop, no process of the child starts until an operator's
// start. It checks both the decisions in the log and the lives that witnesses reported.
func checkStopped(in *Input, v *Verdict) {
	in.checkNoStartsBetween(v, history.Stop, history.Start, "stopped")
}

// checkPaused checks P11 for a pause: a running process continues, but is not replaced until the resume.
// The workload's paused children crash by script, so that there are exits to test this with.
func checkPaused(in *Input, v *Verdict) {
	in.checkNoStartsBetween(v, history.Pause, history.Resume, "paused")
}

// checkNoStartsBetween checks that no child starts between an operation of kind from and the next of
// kind to. word names that state in findings.
func (in *Input) checkNoStartsBetween(v *Verdict, from, to history.Kind, word string) {
	byPath := in.togglesByChild(from, to)
	lives := in.livesByChild()
	stops, seen := 0, 0
	for path, all := range byPath {
		for _, o := range all {
			if o.stop {
				stops++
			}
		}
		for _, d := range in.Log.Decisions {
			if d.Path == path && startsNewLife(d) && all.isStoppedAt(d.Index) {
				v.addFinding("%s was %s, and decided to begin at index %d: %s", path, word, d.Index, d.Sentence)
			}
		}
		for _, l := range lives[path] {
			seen++
			if index := tree.Epoch(l.Epoch).Index(); all.isStoppedAt(index) && !in.wasUndoneByRecovery(l.Time, index) {
				v.addFinding("%s was %s, and began on %s by a decision after that (epoch %d)", path, word, l.Node, l.Epoch)
			}
		}
	}
	v.requireCoverage(stops > 0, "nothing was %s", word)
	v.addCount(string(from)+"s", stops)
	v.addCount("lives of what was "+word, seen)
}

// togglesByChild returns the applied commands of the two kinds, by child and in log order.
func (in *Input) togglesByChild(stop, start history.Kind) map[string]toggleHistory {
	asked := make(map[string]call)
	for _, c := range in.pairCalls() {
		if c.Kind == stop || c.Kind == start {
			asked[c.ID] = c
		}
	}
	byPath := make(map[string]toggleHistory)
	for _, cmd := range in.Log.Commands {
		if c, ok := asked[cmd.By]; ok && cmd.Error == "" {
			byPath[c.Key] = append(byPath[c.Key], toggle{cmd.Index, c.Kind == stop})
		}
	}
	return byPath
}

// startsNewLife reports whether a decision starts a new process.
func startsNewLife(d tree.Decision) bool {
	switch d.Verdict {
	case tree.VerdictStart, tree.VerdictRestart, tree.VerdictMove:
		return d.Epoch == d.Stamp.Epoch()
	}
	return false
}

// checkMinority checks P12: a node that certainly reaches no majority acknowledges nothing. Requests
// from before the cut and responses after it do not count.
func checkMinority(in *Input, v *Verdict) {
	tried, cuts := 0, in.effectsOfKind(history.CutOff)
	for _, c := range in.pairCalls() {
		for _, e := range cuts {
			if !slices.Contains(e.Nodes, c.Node) || c.Time < e.From+inFlightTime || c.Time > e.To {
				continue
			}
			tried++
			if c.outcome == history.OK && c.returned < e.To {
				v.addFinding("%s, cut off with %v, acknowledged %s %s %s (%s)", c.Node, e.Nodes, c.Kind, c.Key, c.Value, c.ID)
			}
		}
	}
	v.requireCoverage(len(cuts) > 0, "no node was cut off from the majority")
	v.requireCoverage(len(cuts) == 0 || tried > 0, "no node that was cut off was asked anything")
	v.addCount("cuts", len(cuts))
	v.addCount("operations asked of the cut off", tried)
}

// inFlightTime is the time after a cut by which all packets in flight have arrived.
const inFlightTime = history.Time(500e6)
