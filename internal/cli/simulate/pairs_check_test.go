package simulate

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file has the checkers of TestPairs. They compare the simulated processes with what the operator has asked for,
// and with the list of problems. They never ask the supervision core whether a child serves or may be stopped.

const (
	noLimit = math.MaxInt32
	// reportTime is how long a failure may take to reach the leader, and the leader's order to reach a node.
	// suspicionTime takes its place if the machine has failed.
	reportTime, suspicionTime = 1500 * time.Millisecond, 3 * time.Second
)

// The stated times of P25: how long something may be wrong without any problem about it, and without a warning.
const (
	portListedWithin, portWarnedWithin = 10 * time.Second, 90 * time.Second
	replicasListedWithin               = 90 * time.Second
	jobListedWithin                    = 100 * time.Second
)

// checkStep runs the checkers after a step of the simulation.
func (s *scene) checkStep() {
	s.machine.View(s.updateRoutes)
	for _, p := range s.collectStopped() {
		s.checkPlannedStop(p)
	}
	s.checkListIsTrue()
	s.checkDueRetries()
}

// collectStopped notes which programs serve, and forgets those that have ended. It returns the programs that served
// until their node stopped them on an order of the leader.
func (s *scene) collectStopped() (stopped []*program) {
	for _, p := range s.programs {
		if !p.host.hasSession {
			p.cutOffAt = s.now
		}
		serves := p.isReady()
		switch ordered := !p.isRunning() && !p.crashed && p.host.hasPower() && s.reachesMajority(p.host); {
		case p.job:
			if ordered && s.now-p.startedAt == jobTime {
				s.jobSucceededAt = s.now
			}
		case p.served && ordered:
			stopped = append(stopped, p)
			delete(s.failures, p.path)
		case p.served && !serves:
			s.failures[p.path] = failure{at: s.now, withMachine: !s.reachesMajority(p.host)}
		}
		if p.child == dbPath && serves != p.served {
			s.dbLostWithNode = !serves && !s.reachesMajority(p.host)
		}
		if serves && !p.served {
			p.servingSince = s.now
		}
		p.served = serves
	}
	s.programs = slices.DeleteFunc(s.programs, func(p *program) bool { return !p.isRunning() })
	return stopped
}

// wanted returns how many instances of a child the operator has asked for.
func (s *scene) wanted(child string) int {
	switch child {
	case webPath:
		return s.size
	case mailerPath:
		return mailers
	case queuePath:
		return s.app.queues
	}
	return 1
}

// resize notes that an operator has scaled web. Extra instances that have tried a change become regular ones, and
// other extra instances may try it in their place.
func (s *scene) resize(size int) {
	s.size = size
	for _, c := range s.changes { // order-free: each by itself
		c.limit += s.extras()
		for number := size + 1; number <= maxWebInstances; number++ {
			delete(c.reached, fmt.Sprint(webPath, "/", number))
		}
	}
}

// maxWebInstances is more than any size of web, with its extra instances.
const maxWebInstances = 10

// failingAfter is how long an instance must have been out of service before a rollback, so that the rollback does not wait for it.
const failingAfter = 10 * time.Second

// failure says when an instance stopped serving without an order.
type failure struct {
	at          time.Duration
	withMachine bool
}

// knownAt returns when the leader must know of a failure. Nobody can know while there is no leader.
func (s *scene) knownAt(f failure) time.Duration {
	since := f.at
	if s.lead != nil {
		since = max(since, s.lead.began)
	}
	if f.withMachine {
		return since + suspicionTime
	}
	return since + reportTime
}

// isCrashing reports whether an instance has crashed twice in the last minute, for another reason than a change.
func (s *scene) isCrashing(path string) bool {
	times := s.crashTimes[path]
	return len(times) >= 2 && s.now-times[len(times)-2] <= restartPeriod
}

// countAvailable returns how many instances of a child serve, or have failed too recently for the leader to know. In an
// operator's rollback, it also counts those that were failing before.
func (s *scene) countAvailable(child string) int {
	available := make(map[string]bool)
	for _, p := range s.programs {
		if p.child == child && p.served {
			available[p.path] = true
		}
	}
	_, isRollingOut := s.activeRollout()
	for path, f := range s.failures { // order-free: a set is filled
		wasFailing := isRollingOut && s.rollbackBeganAt > f.at && (s.rollbackBeganAt-f.at >= failingAfter || s.isCrashing(path))
		if strings.HasPrefix(path, child+"/") && (s.now < s.knownAt(f) || wasFailing) {
			available[path] = true
		}
	}
	return len(available)
}

// checkPlannedStop checks the first half of P24 when a replica that served has been stopped: at most parallel
// instances are out of service, and with start_first the clients still find one.
func (s *scene) checkPlannedStop(p *program) {
	isSurplus, wasReplaced := p.number > s.wanted(p.child), p.cutOffAt > 0 && s.now-p.cutOffAt < reportTime
	isNew := s.now-p.servingSince < reportTime // the leader may not know yet that it serves
	if p.number == 0 || isSurplus || wasReplaced || isNew || p.flawOf() != "" || s.mayGiveUp {
		return
	}
	if p.sharesSpool && s.isSpoolMoving() { // its writers must all stop at once
		return
	}
	s.plannedStops++
	s.stoppedWhileServing[p.path] = true
	available, wanted := s.countAvailable(p.child), s.wanted(p.child)
	if available < wanted-s.app.parallel {
		s.failf("P24: %s was stopped, and only %d of %d instances serve; parallel is %d", p.path, available, wanted, s.app.parallel)
	}
	if available == 0 && p.child == webPath && s.app.startsFirst() {
		s.failf("P24: %s was stopped before another instance served its clients", p.path)
	}
}

func (s *scene) isSpoolMoving() (moving bool) {
	s.machine.View(func(v fsm.View) {
		t, _ := v.TransferOf("shop/spool")
		moving = t.Phase == tree.TransferStopping || t.Phase == tree.TransferFinal
	})
	return moving
}

// checkSpread checks the second half of P24 when a process starts: a change that fails, or waits for an operator,
// reaches a limited number of instances. Previous secrets and files are not kept, so any new process gets the current
// ones. That only counts if the process replaces one that served.
// An instance that was failing anyway gets a new version at once.
func (s *scene) checkSpread(p *program) {
	if !s.stoppedWhileServing[p.path] && s.isCrashing(p.path) {
		p.version.wereFailing[p.path] = true
	}
	var changes []*change
	if !p.version.wereFailing[p.path] {
		changes = append(changes, p.version)
	}
	if s.stoppedWhileServing[p.path] {
		changes = append(changes, p.secret)
		if s.now-s.fileWrittenAt > time.Second+reportTime { // before that, the leader cannot know of the change
			changes = append(changes, p.file)
		}
	}
	delete(s.stoppedWhileServing, p.path)
	for _, c := range changes {
		if c == nil || s.mayGiveUp {
			continue
		}
		c.reached[p.path] = true
		if c.limit >= noLimit {
			continue
		}
		s.limitedStarts++
		reached := slices.DeleteFunc(slices.Sorted(maps.Keys(c.reached)), func(path string) bool { return !strings.HasPrefix(path, p.child) })
		if len(reached) > c.limit {
			s.failf("P24: %s has reached %v, but may reach only %d instances", c.name, reached, c.limit)
		}
	}
}

// checkVolumes checks P23 when a process starts: its node has the current generation of its volumes, no other
// process uses them, and the other writers of a shared volume are on the same node.
func (s *scene) checkVolumes(p *program, o tree.Order) {
	for _, wanted := range o.Program.Volumes {
		var current fsm.Volume
		s.machine.View(func(v fsm.View) { current, _ = v.Volume(wanted.FullName("shop", o.Instance)) })
		if current.Home != p.host.id || current.Generation != wanted.Generation {
			s.failf("P23: %s starts on %s with generation %d, but its volume is %+v", p.path, p.host.id, wanted.Generation, current)
		}
		if slices.ContainsFunc(s.programs, func(other *program) bool {
			return other.path == p.path && other.process != p.process && other.isRunning()
		}) {
			s.failf("P23: %s starts on %s while it still runs", p.path, p.host.id)
		}
		p.sharesSpool = wanted.Shared
		for _, other := range s.programs {
			// A node that was cut off has processes that the leader cannot know of. Its store waits for those.
			if p.sharesSpool && other.sharesSpool && other.isRunning() && other.host != p.host && other.cutOffAt == 0 {
				s.failf("P23: %s starts on %s while %s still writes to their volume on %s", p.path, p.host.id, other.path, other.host.id)
			}
		}
		if current.Generation != current.ID {
			s.startsAfterMove++
		}
	}
}

const sharesNode = "has replicas that share a node"

// defect is something that P25 rules out unless it is listed.
type defect struct {
	child, what string
	// listedWithin is how long it may last without a problem of at least this severity.
	listedWithin time.Duration
	needsWarning bool
}

// findDefects returns what the clients and the owner of the application would complain about now.
func (s *scene) findDefects() (all []defect) {
	usable := slices.DeleteFunc(slices.Clone(s.hosts), func(h *host) bool { return s.drained[h] || !s.reachesMajority(h) })
	addresses := []string{cachePath + ":memcache", dbPath + ":sql", webPath + ":http", frontPath + ":http"}
	if s.app.migrates {
		addresses = append(addresses, deskPath+":http")
	}
	for _, address := range addresses {
		if slices.ContainsFunc(usable, func(h *host) bool { return !s.answers(h, address) }) {
			child, _, _ := strings.Cut(address, ":")
			all = append(all, defect{child, "does not answer", portListedWithin, false}, defect{child, "does not answer", portWarnedWithin, true})
		}
	}
	for _, child := range []string{webPath, mailerPath} {
		if s.isCrowded(child, usable) {
			all = append(all, defect{child, sharesNode, replicasListedWithin, false})
		}
	}
	if s.now-s.jobSucceededAt > jobPeriod+jobTime {
		all = append(all, defect{reportPath, "has not succeeded", jobListedWithin, false})
	}
	return all
}

// isCrowded reports whether replicas of a child share a node while a usable node has none.
func (s *scene) isCrowded(child string, usable []*host) bool {
	counts, most := make(map[*host]int), 0
	for _, p := range s.programs {
		if p.child == child && p.served && p.number <= s.wanted(child) {
			counts[p.host]++
			most = max(most, counts[p.host])
		}
	}
	return most > 1 && slices.ContainsFunc(usable, func(h *host) bool { return counts[h] == 0 })
}

// checkListIsTrue checks P25. It asks for more than the promise, which any problem would satisfy: the list must have a
// problem about the child that has the defect.
func (s *scene) checkListIsTrue() {
	defects, before := s.findDefects(), s.unlistedSince
	s.unlistedSince = make(map[defect]time.Duration, len(defects))
	var problems []view.Problem
	for _, d := range defects {
		since, known := before[d]
		if !known {
			since = s.now
		}
		s.unlistedSince[d] = since
		if s.now-since < d.listedWithin/2 { // computing the list at every step would take most of the time
			continue
		}
		if problems == nil {
			problems = s.listProblems()
		}
		if slices.ContainsFunc(problems, d.isExplainedBy) {
			s.unlistedSince[d] = s.now
			s.listed[d.what]++
		} else if s.now-since > d.listedWithin {
			s.failf("P25: %s %s, and has been missing from the list for %v (as a warning: %v): %s", d.child, d.what, s.now-since, d.needsWarning, describeProblems(problems))
		}
	}
}

// isExplainedBy reports whether a problem is about the child of the defect, and about the present.
func (d defect) isExplainedBy(p view.Problem) bool {
	isAbout := func(path string) bool { return strings.HasPrefix(path, d.child) }
	switch {
	case d.needsWarning && p.Severity == view.Note, p.Kind == view.Restarted && p.Down == 0, p.Kind == view.UpdateReverted:
		return false
	case p.Kind == view.NoQuorum, p.Kind == view.TreeFailed:
		return true
	case p.Kind == view.UpdateHalted && d.what == sharesNode: // instances are not spread until the update has ended
		return true
	}
	return isAbout(p.Path) || slices.ContainsFunc(p.Affects, isAbout)
}

// listProblems returns the list as the leader would compute it, with what the nodes report about closed ports.
func (s *scene) listProblems() (listed []view.Problem) {
	machine, now, reports := (&Live{w: s.world}).State()
	reports.Nodes = make(map[string]problems.NodeReport)
	for _, p := range s.programs {
		if p.portClosed && !reports.Silent[p.host.id] {
			closed := nodereport.ChildUsage{Path: p.path, ClosedPort: "http", ClosedSince: time.Unix(0, int64(s.portClosedAt))}
			reports.Nodes[p.host.id] = problems.NodeReport{Children: []nodereport.ChildUsage{closed}, At: time.Unix(0, int64(s.now))}
		}
	}
	machine.View(func(v fsm.View) { listed = problems.List(v, reports, now) })
	return listed
}

func describeProblems(problems []view.Problem) string {
	var lines strings.Builder
	for _, p := range problems {
		fmt.Fprintf(&lines, "\n  %s %s: %s (%s)", p.Severity, p.ID, p.Headline, p.Cause)
	}
	return lines.String()
}

// findUnfinished says what is still to do before the application is as the operator wants it, or returns "".
func (s *scene) findUnfinished() string {
	versions, counts := make(map[string]*change), make(map[string]int)
	for _, p := range s.programs {
		other := versions[p.child]
		switch {
		case p.job:
			continue
		case !p.served || p.flawOf() != "":
			return p.path + " does not work"
		case p.secret != nil && p.secret != s.secret, p.file != nil && p.file != s.file:
			return p.path + " has an old secret or file"
		case other != nil && other != p.version:
			return p.child + " runs two versions"
		}
		versions[p.child] = p.version
		counts[p.child]++
	}
	want := map[string]int{cachePath: len(s.hosts), dbPath: 1, webPath: s.size, mailerPath: mailers, frontPath: 1}
	if s.app.queues > 0 {
		want[queuePath] = s.app.queues
	}
	if s.app.migrates {
		want[poolPath], want[deskPath] = 1, 1
	}
	if !maps.Equal(counts, want) {
		return fmt.Sprintf("the processes are %v instead of %v", counts, want)
	}
	if _, active := s.activeRollout(); active || len(s.commands) > 0 {
		return "an update is not finished"
	}
	return ""
}
