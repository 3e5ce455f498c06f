package check

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/tree"
)

// checkIntensity checks P3 and P10 by brute force. Since a child's supervisor last started, no period
// (including both its ends) may hold more restarts than the limit. The child may escalate only when the
// limit is reached, counting restarts that are held back. For a restart that a node made without a
// leader, the log has only the time of the report. The restart itself is older, and may no longer count.
// The limit is also checked in real time against the lives, including those that a node started without
// a leader.
func checkIntensity(in *Input, v *Verdict) {
	b := restartCounter{Verdict: v, counted: make(map[string][]countedRestart)}
	for i := range in.Log.Decisions {
		d := &in.Log.Decisions[i]
		if c := in.childByPath(d.Path); c.Period > 0 {
			b.checkDecision(d, c.Restarts, c.Period)
		}
	}
	births := in.checkRestartRateOfLives(v)
	v.requireCoverage(b.restarts > 0 && births > 0, "nothing crashed")
	v.requireCoverage(b.escalations > 0, "no budget was ever spent")
	v.addCount("charged restarts", b.restarts)
	v.addCount("escalations", b.escalations)
	v.addCount("reports of nodes that were alone", b.alone)
	v.addCount("lives that began after a crash", births)
	v.addCount("elections", len(in.Leaders))
}

// restartCounter tracks the counted restarts of each child, according to the decisions.
type restartCounter struct {
	*Verdict
	counted                      map[string][]countedRestart
	restarts, escalations, alone int
}

// checkDecision checks and counts a decision about a child with a limit of restarts in period.
func (b *restartCounter) checkDecision(d *tree.Decision, restarts int, period time.Duration) {
	if d.Verdict == tree.VerdictStart && d.Cause.Kind == tree.CauseRetry || d.Cause.Kind == tree.CauseEscalation || d.Cause.Kind == tree.CauseDependency {
		b.counted[d.Path] = nil // its supervisor restarted
	}
	if d.Verdict == tree.VerdictReset { // an operator reset the window
		b.counted[d.Path] = nil
		return
	}
	within, told := countRestartsSince(b.counted[d.Path], d.Time-period)
	switch {
	case d.Verdict == tree.VerdictEscalate:
		b.escalations++
		early := within+told+d.Before.Held < restarts && d.Cause.Kind != tree.CauseFatal
		if early || within > restarts {
			b.addFinding("%s escalated at index %d after %d restarts of %d in %v", d.Path, d.Index, within+told, restarts, period)
		}
	case d.Cause.Kind == tree.CauseAutonomy:
		b.alone++
		for range d.After.Used - d.Before.Used {
			b.counted[d.Path] = append(b.counted[d.Path], countedRestart{d.Time, true})
		}
	case d.Cause.Kind != tree.CauseGroup && d.Delay > 0 && strings.Contains(d.Sentence, "it waits because"):
		b.checkDelayedRestart(d, restarts, period)
	case d.After.Used > d.Before.Used:
		b.restarts++
		within++
		if within > restarts {
			b.addFinding("%s restarted %d times in %v, at index %d, %d are allowed", d.Path, within, period, d.Index, restarts)
		}
		if d.After.Used < within || d.After.Used > within+told {
			b.addFinding("%s restarted %d times in %v, at index %d, but was told %d", d.Path, within+told, period, d.Index, d.After.Used)
		}
		b.counted[d.Path] = append(b.counted[d.Path], countedRestart{d.Time, false})
	}
}

// checkDelayedRestart checks and counts a restart that waits until the limit allows it. It counts at the end of its wait.
func (b *restartCounter) checkDelayedRestart(d *tree.Decision, restarts int, period time.Duration) {
	at, counted := d.Time+d.Delay, b.counted[d.Path]
	// The tree may forget the restarts that expire during the wait. It backdates an earlier wait that was ended early.
	for i, c := range counted {
		counted[i].mayNotCount = c.mayNotCount || c.at < at-period || c.at > d.Time
	}
	b.restarts++
	if within, _ := countRestartsSince(counted, at-period); within >= restarts {
		b.addFinding("%s restarted %d times in %v, after the wait from index %d, %d are allowed", d.Path, within+1, period, d.Index, restarts)
	}
	b.counted[d.Path] = append(counted, countedRestart{at, false})
}

// startupJitter is how much faster a process may start than its predecessor. Lives may be that much
// closer together than the decisions were.
const startupJitter = 500 * time.Millisecond

// checkRestartRateOfLives checks the restart limits in real time, and returns the number of lives that
// started after a crash.
func (in *Input) checkRestartRateOfLives(v *Verdict) (restarts int) {
	byChild := in.livesByChild()
	for _, c := range in.Run.Children {
		if c.Period == 0 {
			continue
		}
		var began []history.Time
		for i, l := range byChild[c.Path] {
			if i > 0 && (in.wasResetBetweenEpochs(c.Path, byChild[c.Path][i-1].Epoch, l.Epoch) || in.hasRecoveryBetween(byChild[c.Path][i-1].Time, l.Time)) {
				began = nil
			}
			switch tree.CauseKind(l.Reason) {
			case tree.CauseRetry, tree.CauseEscalation, tree.CauseOperator, tree.CauseUpdate, tree.CauseDependency:
				if i > 0 && byChild[c.Path][i-1].Epoch != l.Epoch {
					began = nil
					continue
				}
			}
			if again := i > 0 && byChild[c.Path][i-1].Epoch == l.Epoch; !again && l.Reason != string(tree.CauseCrash) {
				continue
			}
			restarts++
			forked := l.Time.Add(-l.SinceFork) // on a busy machine, a process may run its first line much later
			began = append(began, forked)
			if first := len(began) - 1 - c.Restarts; first >= 0 && forked.Sub(began[first]) < c.Period-startupJitter {
				v.addFinding("%s began %d times after crashes within %v, the last time on %s at %d, %d are allowed in %v",
					c.Path, c.Restarts+1, forked.Sub(began[first]), l.Node, l.Time, c.Restarts, c.Period)
			}
		}
	}
	return restarts
}

// wasResetBetweenEpochs reports whether an operator reset the child's restart window between the
// decisions with the two epochs.
func (in *Input) wasResetBetweenEpochs(path string, before, after uint64) bool {
	return slices.ContainsFunc(in.Log.Decisions, func(d tree.Decision) bool {
		return d.Verdict == tree.VerdictReset && d.Path == path &&
			d.Index >= tree.Epoch(before).Index() && d.Index <= tree.Epoch(after).Index()
	})
}

// countedRestart is one restart that counts towards the limit. mayNotCount is set if the tree may have
// dropped it already, such as a restart that a node made without a leader and reported later.
type countedRestart struct {
	at          time.Duration
	mayNotCount bool
}

// countRestartsSince counts the restarts at or after since, separately for those that certainly count
// and the others.
func countRestartsSince(restarts []countedRestart, since time.Duration) (certain, possible int) {
	for _, c := range restarts {
		switch {
		case c.at < since:
		case c.mayNotCount:
			possible++
		default:
			certain++
		}
	}
	return certain, possible
}

// checkDecidedOnce checks P1 and P7: the end of a life leads to one decision however often it is
// reported, and the epochs of a child only grow.
func checkDecidedOnce(in *Input, v *Verdict) {
	type lifeOf struct {
		path  string
		epoch tree.Epoch
	}
	decided := make(map[lifeOf]int)
	repeats := 0
	for _, e := range in.Log.Ends {
		key := lifeOf{e.Path, e.Epoch}
		if !e.Decided {
			repeats++
			continue
		}
		decided[key]++
		if decided[key] > 1 {
			v.addFinding("the end of %s, epoch %v, was decided on again at index %d", e.Path, e.Epoch, e.Index)
		}
	}
	newest := make(map[string]tree.Epoch)
	made := 0
	for _, d := range in.Log.Decisions {
		if !startsNewLife(d) {
			continue // it may be about the end of an older life
		}
		made++
		switch newest := newest[d.Path]; {
		case d.Epoch < newest:
			v.addFinding("%s went back from epoch %v to %v at index %d", d.Path, newest, d.Epoch, d.Index)
		case d.Epoch == newest:
			v.addFinding("%s began twice with epoch %v, at index %d", d.Path, d.Epoch, d.Index)
		}
		newest[d.Path] = max(newest[d.Path], d.Epoch)
	}
	in.checkOneNodePerEpoch(v)
	v.requireCoverage(made > 0, "no life was ever decided on")
	v.addCount("lives decided on", made)
	v.addCount("ends decided on", len(decided))
	v.addCount("ends that led to nothing", repeats)
}

// checkOneNodePerEpoch checks that all lives of a child with the same epoch ran on the same node.
func (in *Input) checkOneNodePerEpoch(v *Verdict) {
	type token struct {
		child             string
		generation, epoch uint64
	}
	owner := make(map[token]history.Beat)
	for _, b := range in.Beats {
		if b.Type != history.Born {
			continue
		}
		t := token{b.Child, b.Generation, b.Epoch}
		if o, ok := owner[t]; ok && o.Node != b.Node {
			v.addFinding("%s, epoch %d, began on %s and on %s", b.Child, b.Epoch, o.Node, b.Node)
		}
		owner[t] = b
	}
}

// checkNoFalseDeath checks P16: under benign faults no node is lost and no child moves. It applies to
// runs that have only such faults.
func checkNoFalseDeath(in *Input, v *Verdict) {
	harmless := 0
	for _, f := range in.Faults {
		if f.Benign {
			harmless++
		} else {
			v.addFinding("vacuous: %s is no benign fault", f.Nemesis)
		}
	}
	lost := 0
	for _, c := range in.Log.Commands {
		if c.Type == "lost" {
			lost++
			v.addFinding("node %s was lost at index %d: %s", in.nodeName(c.By), c.Index, c.Request)
		}
	}
	moves := 0
	for _, d := range in.Log.Decisions {
		if d.Cause.Kind == tree.CauseNodeLost || d.Verdict == tree.VerdictMove {
			moves++
			v.addFinding("%s, at index %d", d.Sentence, d.Index)
		}
	}
	v.requireCoverage(harmless > 0, "there was no fault")
	v.requireCoverage(len(in.Log.Decisions) > 0, "nothing was decided")
	v.addCount("benign faults", harmless)
	v.addCount("nodes lost", lost)
	v.addCount("moves", moves)
}

func (in *Input) nodeName(id string) string {
	if name, ok := in.Log.Names[id]; ok {
		return name
	}
	return id
}
