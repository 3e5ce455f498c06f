package simtest

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
)

// This file checks P16 and P38 after a Silence. It compares the processes with the fault that was injected, and does not ask the
// cluster whom it suspected, or which process was a stand-in. The limits are those of the manual, not those of decide.Times.

const (
	longestPause  = 15 * time.Second // that stops no process
	longestOutage = 10 * time.Second // of the network, likewise
	// earliestLoss is the shortest silence after which a node may be lost. It counts from the node's last message.
	earliestLoss = 17 * time.Second
	// reactionLimit is how long the cluster may rely on a silent node.
	reactionLimit = 3 * time.Second
	// handoverLimit is how long a leader may take to hand over. It waits that long if its successor is silent.
	handoverLimit = time.Second
)

// What the episodes of all seeds must have shown.
const (
	silentLeader, silentFollower, silentWorkerNode = "silent leader", "silent follower", "silent worker node"
	standInServed, standInWithheld                 = "stand-in served", "stand-in withheld"
	silenceSurvived, silenceOutlasted              = "silence within the limit", "silence beyond the limit"
	placedElsewhere                                = "placed during a silence"
)

// episode is a Silence that has happened.
type episode struct {
	Silence
	s         *sim
	silent    *machine
	wasLeader bool
	// began is when the cluster was last at rest. The machine was silent between from and until.
	began, from, until time.Time
	restarts           map[string]int // at that rest
}

// countRestarts returns the counted restarts of each child of the site, also of its supervisors.
func (s *sim) countRestarts() map[string]int {
	counted := make(map[string]int)
	s.view(func(v fsm.View) {
		for _, c := range v.Tree(siteTree).Children() {
			counted[c.Path] = c.Restarts
		}
	})
	return counted
}

// check runs when the cluster is at rest again.
func (e *episode) check() {
	switch {
	case e.wasLeader:
		e.s.countEffectiveFault(silentLeader)
	case e.silent.isWorkerNode():
		e.s.countEffectiveFault(silentWorkerNode)
	default:
		e.s.countEffectiveFault(silentFollower)
	}
	if e.isSurvivable() {
		e.s.countEffectiveFault(silenceSurvived)
	} else if e.For > earliestLoss {
		e.s.countEffectiveFault(silenceOutlasted)
	}
	for _, child := range slices.Concat(withStandIns, withoutStandIns) {
		if !e.isChanged(child) {
			e.checkNothingStops(child)
			e.checkNewProcesses(child)
		}
		if e.getsStandIn(child) {
			e.checkDowntime(child)
		}
	}
	e.checkJobRunsOnce()
	e.checkPlacements()
	e.s.checkOnlySuspect(e.silent, e.from)
}

// isSurvivable reports whether the silence is within the limits of the default profile.
func (e *episode) isSurvivable() bool {
	switch e.What {
	case "power":
		return false
	case "alone":
		return e.For <= longestOutage
	}
	return e.For <= longestPause
}

// livesOf returns the processes of a child that ran during the episode.
func (e *episode) livesOf(child string) []simproc.Life {
	return slices.DeleteFunc(e.s.procs.Lives(), func(l simproc.Life) bool {
		return !isAtOrBelow(l.Path, child) || !l.End.IsZero() && !l.End.After(e.began)
	})
}

func (e *episode) hasRunOn(child, node string) bool {
	return slices.ContainsFunc(e.livesOf(child), func(l simproc.Life) bool { return l.Node == node })
}

func (e *episode) hasOperation(what string) bool {
	return slices.ContainsFunc(e.Meanwhile, func(f Fault) bool { return f.What == what })
}

// isChanged reports whether the operator has asked for something that starts or stops a process of a child.
func (e *episode) isChanged(child string) bool {
	if isAtOrBelow(child, siteGroup) {
		child = siteGroup
	}
	return slices.ContainsFunc(e.Meanwhile, func(f Fault) bool {
		switch f.What {
		case "apply":
			return child == siteWeb || child == siteAPI
		case "drain":
			return e.hasRunOn(child, f.Who)
		case "add-names": // the other names are not affected, and isFirstOfNewName excuses the new ones
			return false
		}
		return isAtOrBelow(f.Path, child)
	})
}

// getsStandIn reports whether a child would get a stand-in if all its instances were on the silent machine.
func (e *episode) getsStandIn(child string) bool {
	return slices.Contains(withStandIns, child) && !(child == siteShop && e.hasRunOn(siteDB, e.silent.name))
}

// isBeforeFailover reports whether at is too early for the children of the silent machine to be replaced.
func (e *episode) isBeforeFailover(at time.Time) bool {
	return e.isSurvivable() || at.Before(e.until) && at.Before(e.from.Add(earliestLoss))
}

// promiseAtStake names the promise that a needless restart breaks.
func (e *episode) promiseAtStake() string {
	if e.hasOperation("kill-stand-ins") {
		return "P38"
	}
	return "P16"
}

// checkNothingStops checks that the processes from before the silence are left alone, and that no restart is counted.
func (e *episode) checkNothingStops(child string) {
	for _, l := range e.livesOf(child) {
		hasLostPower := e.What == "power" && l.Node == e.silent.name
		if l.Begun.After(e.began) || hasLostPower {
			continue
		}
		if stop := stoppedAt(&l); !stop.IsZero() && e.isBeforeFailover(stop) {
			e.s.failf("%s: a silence of %v has stopped a process (%s): %v", e.promiseAtStake(), e.For, l.Why, &l)
		}
	}
	for path, now := range e.s.countRestarts() {
		if e.isSurvivable() && (isAtOrBelow(path, child) || isAtOrBelow(child, path)) && now > e.restarts[path] {
			e.s.failf("%s: a silence of %v has counted a restart of %s", e.promiseAtStake(), e.For, path)
		}
	}
}

// stoppedAt returns when a process was asked to stop, or else when it exited. It is zero if the process still runs.
func stoppedAt(l *simproc.Life) time.Time {
	if !l.Asked.IsZero() {
		return l.Asked
	}
	return l.End
}

// checkNewProcesses checks that a child gets no new process, except one stand-in if it has no other instance.
func (e *episode) checkNewProcesses(child string) {
	var added []simproc.Life
	hasOther := false
	for _, l := range e.livesOf(child) {
		switch {
		case !l.Begun.After(e.began):
			hasOther = hasOther || l.Node != e.silent.name
		case e.isBeforeFailover(l.Begun) && !e.isFirstOfNewName(&l):
			added = append(added, l)
		}
	}
	switch {
	case len(added) > 0 && (hasOther || !e.getsStandIn(child)):
		e.s.failf("P38: %s must get no second process from a silence: %v", child, &added[0])
	case len(added) > 1:
		e.s.failf("P38: %s has got a second stand-in in one silence: %v", child, &added[1])
	case len(added) == 1:
		e.s.countEffectiveFault(standInServed)
	case !hasOther && e.For > reactionLimit:
		e.s.countEffectiveFault(standInWithheld)
	}
}

func (e *episode) isFirstOfNewName(l *simproc.Life) bool {
	isNew := slices.ContainsFunc(e.Meanwhile, func(f Fault) bool {
		return f.What == "add-names" && strings.HasPrefix(l.Path, f.Path+"/"+f.To)
	})
	return isNew && e.livesOf(l.Path)[0].Epoch == l.Epoch
}

// checkJobRunsOnce checks that no run of the job begins beside a run on the silent machine.
func (e *episode) checkJobRunsOnce() {
	runs := e.livesOf(siteJob)
	for i := 1; i < len(runs); i++ {
		if last, next := &runs[i-1], &runs[i]; e.isBeforeFailover(next.Begun) && (last.End.IsZero() || last.End.After(next.Begun)) {
			e.s.failf("P38: a job must get no second process from a silence: %v and %v", last, next)
		}
	}
}

// reactionTime returns by when the cluster must have noticed the silence, if it had no reason to before start. A new leader
// counts from its election.
func (e *episode) reactionTime(start time.Time) time.Time {
	by := start.Add(reactionLimit)
	for _, f := range slices.SortedFunc(slices.Values(e.Meanwhile), compareTimes) {
		if at := e.began.Add(f.At); f.What == "leader-flap" && at.Before(by) && at.Add(handoverLimit).After(start) {
			by = at.Add(handoverLimit + reactionLimit)
		}
	}
	return by
}

// checkDowntime checks that a child soon has a process on a reachable machine, and keeps it until the silence ends.
func (e *episode) checkDowntime(child string) {
	end := e.until
	if child == siteFront && e.For > earliestLoss { // the loss of the node restarts its whole group
		end = e.from.Add(earliestLoss)
	}
	lives := slices.DeleteFunc(e.livesOf(child), func(l simproc.Life) bool { return l.Node == e.silent.name })
	if slices.ContainsFunc(lives, func(l simproc.Life) bool { return l.Exit == "SIGKILL" }) {
		return // a stand-in that exits is not replaced
	}
	for at := e.from; at.Before(end); {
		serving := slices.IndexFunc(lives, func(l simproc.Life) bool { return isServingAt(&l, at) })
		if serving >= 0 {
			if at = stoppedAt(&lives[serving]); at.IsZero() {
				return
			}
			continue
		}
		if at.After(e.from) && !e.isChanged(child) {
			e.s.failf("P38: %s has lost its only reachable process after %v of silence", child, at.Sub(e.from))
			return
		}
		by := e.reactionTime(at)
		next := slices.IndexFunc(lives, func(l simproc.Life) bool { return !l.Start.IsZero() && l.Start.Before(by) && l.Up.After(at) })
		if next < 0 {
			if end.After(by.Add(longestSiteStart)) { // otherwise the stand-in may have been removed before it was up
				e.s.failf("P38: %s has no process on a reachable node from %v to %v of silence", child, at.Sub(e.from), by.Sub(e.from))
			}
			return
		}
		at = lives[next].Up
	}
}

func isServingAt(l *simproc.Life, at time.Time) bool {
	stop := stoppedAt(l)
	return !l.Up.IsZero() && !l.Up.After(at) && (stop.IsZero() || stop.After(at))
}

// checkPlacements checks that nothing is sent to the silent machine. No process could show that before the machine is back, so it
// reads the log. Only the children with volumes fit nowhere else.
func (e *episode) checkPlacements() {
	for _, d := range e.s.oracle.placements {
		at := e.s.oracle.appliedAt(d.Index)
		switch {
		case at.Before(e.reactionTime(e.from)) || !at.Before(e.until) || isAtOrBelow(d.Path, siteDB) || isAtOrBelow(d.Path, siteUploads):
		case d.Node == e.silent.id:
			e.s.failf("P38: %s was placed on a silent node, after %v of silence: %s", d.Path, at.Sub(e.from), d.Sentence)
		default:
			e.s.countEffectiveFault(placedElsewhere)
		}
	}
}
