package verdict

import (
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// This file decides when the cluster sends a request of its own, and what the replies mean.

const (
	// ProbeInterval is the least time between two requests to an instance. It stays within a rate limit of one a second.
	ProbeInterval = 1100 * time.Millisecond
	// rateLimitPause replaces it after an answer that may come from a stricter limit.
	rateLimitPause = 10 * time.Second
	// probesPerTrial is how many requests for a URL a worker gets while none fails.
	probesPerTrial = 5
	// A target is broken after brokenAfter failures in a row, or twice as many if it has worked. A timeout counts twice.
	brokenAfter = 5
	// recoveredAfter good answers in a row end the doubt about a target.
	recoveredAfter = 12
	// minPeerAnswers is how many answers of other instances show whether those fail too.
	minPeerAnswers = 2
	// maxProbeChance is the probability below which occasional failures are not put down to chance.
	maxProbeChance = 0.003
	// The first updated instance behind a site gets only its share of the requests. So the site is requested
	// probesPerBackend times for each instance, and backendErrors failures are enough.
	probesPerBackend = 3
	backendErrors    = 4
	// maxSlowPages limits the pages that are requested in a trial because they keep visitors waiting.
	maxSlowPages = 3

	statusNotFound, statusTooMany, statusUnavailable = 404, 429, 503
)

// Request is a probe to send. Pass it to Update.AddReply afterwards, even if it could not be sent.
type Request struct {
	site.Probe
	trial    *trial
	target   *target
	isToPeer bool
}

// target is a page that the cluster requests during one trial.
type target struct {
	site.Probe
	statusBefore          int
	pending               int
	hasHurried, isLimited bool
	// sentAt is the time of the last request, and waitingSince the last time at which none was pending.
	sentAt, waitingSince time.Duration
	// own has the worker's replies, of which answers had a status. peers has those of other instances since its first failure.
	own, peers               site.Counts
	answers                  int
	failedInRow, goodInRow   int
	peerHasFailed, hasWorked bool
	fault                    site.Fault
	// namedRoute is set if the page is the URL of a named pool.
	namedRoute *site.Route
}

type probesKey struct{ child, url, path string }

// pairedProbes has the replies of all trials of a child, from the times when the previous revision was asked too.
type pairedProbes struct{ updated, previous site.Counts }

func (t *trial) addTarget(key, path string, statusBefore int) {
	probe := site.Probe{Key: key, Path: path, Patience: site.HangTime}
	if !t.isBehind {
		probe.Instance = t.Path
	}
	t.targets = append(t.targets, &target{Probe: probe, statusBefore: statusBefore})
}

// addSlowPage makes the trial request a page that used to be quick. instance is set if a named instance was slow.
func (t *trial) addSlowPage(page sample, instance string) {
	pages := slices.DeleteFunc(slices.Clone(t.targets), func(g *target) bool { return g.Path == "" })
	isKnown := slices.ContainsFunc(pages, func(g *target) bool { return g.Key == page.key && g.Path == page.path })
	if len(t.targets) > 0 && len(pages) < maxSlowPages && !isKnown && page.path != "" && page.path != "/" {
		t.addTarget(page.key, page.path, statusNotFound)
		if instance != "" && t.isBehind {
			t.targets[len(t.targets)-1].Instance = instance
		}
	}
}

// AddReply records the result of a Request.
func (u *Update) AddReply(r Request, reply site.Reply) {
	t, g := r.trial, r.target
	if !r.isToPeer {
		g.pending--
		// nginx answers 503 at a rate limit. Such an answer counts only if it comes again after a pause.
		if reply.Status == statusTooMany || reply.Status == statusUnavailable && g.hasWorked && !g.isLimited {
			g.isLimited = true
			u.nextProbe[g.Probe] = u.now + rateLimitPause
			return
		}
	}
	// A visitor's page is requested without its query and cookies, so a quick error proves nothing.
	hasFailed := reply.IsWorseThan(u.statusBeforeFor(&r)) && (g.Path == "" || reply.Took >= site.SlowTime)
	if !reply.IsEvidence() || hasFailed && u.hasOtherCause(t) && !g.needsGoodAnswer() || u.trialsByRun[t.Run] != t {
		return
	}
	one, paired := site.CountOne(hasFailed), u.pairedProbesOf(t, g)
	peers, areOld := u.findPeers(t)
	if r.isToPeer {
		g.peers, g.peerHasFailed = g.peers.Plus(one), hasFailed
		if areOld {
			paired.previous = paired.previous.Plus(one)
		}
		return
	}
	g.addOwnReply(reply, hasFailed)
	if !reply.HasFailed() {
		t.answers++
	}
	if g.own.Errors == 0 || len(peers) == 0 {
		return
	}
	if areOld {
		paired.updated = paired.updated.Plus(one)
	}
	// The peer is asked second, so that a database that fails in between cannot speak against the update.
	r.Instance, r.isToPeer = peers[int(g.own.Requests)%len(peers)].Path, true
	u.queued = append(u.queued, r)
}

func (g *target) addOwnReply(reply site.Reply, hasFailed bool) {
	g.own = g.own.Plus(site.CountOne(hasFailed))
	if !reply.TimedOut {
		g.answers++
	}
	if !hasFailed {
		g.failedInRow, g.goodInRow, g.hasWorked = 0, g.goodInRow+1, true
		return
	}
	g.goodInRow, g.fault = 0, ""
	switch {
	case reply.TimedOut:
		g.failedInRow, g.fault = g.failedInRow+2, site.FaultHang
	case !reply.HasFailed():
		g.failedInRow, g.fault = g.failedInRow+1, site.Fault4xx
	default:
		g.failedInRow++
	}
}

func (u *Update) pairedProbesOf(t *trial, g *target) *pairedProbes {
	key := probesKey{t.Child, g.Key, g.Path}
	if u.probes[key] == nil {
		u.probes[key] = new(pairedProbes)
	}
	return u.probes[key]
}

// judgeProbes judges the replies so far, and queues the requests that are due.
func (u *Update) judgeProbes(t *trial) (all finding) {
	for _, g := range t.targets {
		found := u.judgeTarget(t, g)
		if u.isProbeDue(t, g, found) {
			u.queueProbes(t, g)
		}
		found.isInDoubt = found.isInDoubt || g.pending > 0
		all.addFinding(found)
	}
	return all
}

func (u *Update) judgeTarget(t *trial, g *target) finding {
	peers, areOld := u.findPeers(t)
	paired, needed := u.pairedProbesOf(t, g), brokenAfter
	if g.hasWorked || t.toleratesErrors() && t.IsAwaited {
		needed *= 2
	}
	knowsPeers := g.peers.Requests >= minPeerAnswers
	peersWork := knowsPeers && !g.peerHasFailed && g.peers.ErrorShare() < 0.25
	isWorse := exceedsBy(t.errorLimit(), g.own, g.peers)
	oldBackends, hasPassed := u.countOldBackends(t)
	switch {
	case u.state.Missing != "" && g.needsGoodAnswer() && !peersWork:
		return u.judgeWithMissingChild(t, g)
	case oldBackends > 0 && t.withoutTolerated(g.own).Errors >= backendErrors && g.Path == "":
		return t.failWith(g.fault, g.Key, g.own, g.peers)
	case g.failedInRow >= needed && isWorse && (len(peers) == 0 || peersWork):
		return t.failWith(g.fault, g.Key, g.own, g.peers)
	case isWorse && g.failedInRow > 0 && chanceOf(t.withoutTolerated(paired.updated), paired.previous) < maxProbeChance:
		return t.failWith(g.fault, g.Key, paired.updated, paired.previous)
	case knowsPeers && !isWorse: // a page that keeps requests waiting on all instances is a long poll
		return finding{lacksAnswers: g.answers == 0 && g.Path == ""}
	}
	mayBeUnasked := oldBackends > 0 && !hasPassed && g.Path == "" && g.answers < probesPerBackend*(oldBackends+1)
	mayFailSometimes := (areOld || oldBackends > 0) && isWorse && g.goodInRow < recoveredAfter
	return finding{lacksAnswers: g.answers == 0 || !g.hasWorked, isInDoubt: g.failedInRow > 0 || mayFailSometimes || mayBeUnasked}
}

// needsGoodAnswer reports whether the target is a URL itself, and has not worked in this trial.
func (g *target) needsGoodAnswer() bool { return g.Path == "" && !g.hasWorked }

// judgeWithMissingChild judges a URL that gives only errors, for which the update or the missing child may be to blame. The
// update waits for that child as long as this can help, and then halts.
func (u *Update) judgeWithMissingChild(t *trial, g *target) finding {
	if g.failedInRow < brokenAfter || !u.state.StaysDown && u.now < t.lastCall {
		return finding{lacksAnswers: true}
	}
	found := t.failWith(g.fault, g.Key, g.own, g.peers)
	found.failure.Down = u.state.Missing
	return found
}

// forgetFailedProbes gives the URLs that have not worked another chance, because the missing child is back.
func (u *Update) forgetFailedProbes() {
	for _, t := range u.trials {
		for _, g := range t.targets {
			if g.needsGoodAnswer() {
				*g = target{Probe: g.Probe, statusBefore: g.statusBefore, pending: g.pending, waitingSince: g.waitingSince}
			}
		}
	}
}

// countOldBackends counts the instances that still run the previous revision beside a worker behind a site. hasPassed is true
// if another instance has passed its trial.
func (u *Update) countOldBackends(t *trial) (old int, hasPassed bool) {
	if !t.isBehind {
		return 0, false
	}
	isOther := func(w Worker) bool { return w.Run != t.Run }
	return len(u.peers[peersKey{t.Child, tree.TurnWaits}]), slices.ContainsFunc(u.peers[peersKey{t.Child, ""}], isOther)
}

// withoutTolerated returns the counts without the errors that max_errors allows.
func (t *trial) withoutTolerated(c site.Counts) site.Counts {
	c.Errors = max(0, c.Errors-int64(t.errorLimit()*float64(c.Requests)))
	return c
}

func (u *Update) isProbeDue(t *trial, g *target, found finding) bool {
	isOverdue := g.pending > 0 && u.now-g.waitingSince > BaselinePatience
	switch {
	case u.now < t.warmAt, g.pending >= brokenAfter:
		return false
	case t.mustHurry(g):
		return true
	case u.now < u.nextProbe[g.Probe]:
		return false
	case g.pending > 0 && !isOverdue && g.failedInRow == 0:
		return false
	case found.lacksAnswers, found.isInDoubt, isOverdue && !g.peerHasFailed && g.own.Requests < probesPerTrial:
		return true
	}
	return g.Path == "" && u.now+LookInterval < t.passAt && u.now >= g.sentAt+(t.passAt-t.warmAt)/probesPerTrial
}

// mustHurry reports whether the first request has failed in an update that does not wait. All further requests that a verdict
// needs are then sent at once.
func (t *trial) mustHurry(g *target) bool {
	return !t.IsAwaited && !g.hasHurried && g.own == site.CountOne(true)
}

func (u *Update) queueProbes(t *trial, g *target) {
	count := 1
	if g.pending == 0 {
		g.waitingSince = u.now
	}
	if t.mustHurry(g) {
		count, g.hasHurried = brokenAfter-1, true
	}
	for range count {
		u.queued = append(u.queued, Request{Probe: g.Probe, trial: t, target: g})
	}
	g.pending += count
	g.sentAt = u.now
	u.nextProbe[g.Probe] = u.now + ProbeInterval
	if g.isLimited {
		u.nextProbe[g.Probe] = u.now + rateLimitPause
	}
}
