package verdict

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// This file compares what visitors get with the update and without it.

const (
	// minPageErrors is the fewest errors of one page that can fail an update, and minErrors the fewest otherwise.
	minPageErrors = 4
	minErrors     = 10
	// A difference fails the update if its probability by chance is below maxChance. That is low because many pages are
	// compared many times. A page that has never worked with the update and always without needs only maxChanceIfBroken.
	maxChance         = 0.0002
	maxChanceIfBroken = 0.02
	// A difference with a probability below doubtfulChance prolongs the trial.
	doubtfulChance = 0.25
	// maxMissingShare is the share of requests that may ask for pages which only the previous revision has.
	maxMissingShare = 1.0 / 3
	maxComparisons  = 1024
)

// visitsKey names the child that is updated, and the child whose answers are counted.
type visitsKey struct{ updated, answering string }

type visits struct {
	pages map[site.Page]*comparison
	// missing counts as errors the requests that only the previous revision could answer, last at missingAt.
	missing   site.Counts
	missingAt time.Duration
}

// comparison has the answers for one page.
type comparison struct {
	// reference has all answers without the update, and concurrent those since the first error with it.
	updated, reference, concurrent site.Counts
	firstError, lastError          time.Duration
	wasQuick                       bool
	// hasWorked is true if an instance has passed its trial with good answers for the page.
	hasWorked bool
	// wasClear is true once chance could not explain the errors. concurrent begins again then.
	wasClear bool
}

func (u *Update) visitsOf(t *trial, child string) *visits {
	key := visitsKey{t.Child, child}
	if u.visits[key] == nil {
		u.visits[key] = &visits{pages: map[site.Page]*comparison{site.AllPages: {}}}
		for _, p := range u.baseline.Pages {
			if p.Child == child {
				u.visits[key].pages[p.Page] = &comparison{reference: p.Counts, wasQuick: p.IsQuick}
			}
		}
	}
	return u.visits[key]
}

func (v *visits) comparisonOf(page site.Page) *comparison {
	c := v.pages[page]
	if c == nil {
		c = new(comparison)
		if len(v.pages) < maxComparisons {
			v.pages[page] = c
		}
	}
	return c
}

// addVisits adds the answers since the time from to the evidence about each child that has a trial.
func (u *Update) addVisits(all []growth, from time.Duration) {
	for _, grown := range all {
		w := u.workers[grown.run]
		if w == nil || u.failingNames[w.Path] || grown.total.Requests == 0 && len(grown.pages) == 0 {
			continue
		}
		if t := u.trialsByRun[w.Run]; t != nil {
			t.errors += grown.total.Errors
		}
		isWarmingUp := func(t *trial) bool { return from < t.warmAt && (t.isBehind || t.Run == w.Run) }
		isWarm, counted := !slices.ContainsFunc(u.trials, isWarmingUp), make(map[string]bool)
		for _, t := range u.trials {
			isOfOtherTrial := !t.isBehind && w.Turn == tree.TurnTries && w.Run != t.Run
			if !t.isJudgedBy(w.Child) || isOfOtherTrial || u.hasOtherCause(t) {
				continue
			}
			u.noteSlowPages(t, w, grown) // also during the warm-up, because a waiting request keeps later ones away
			if isWarm && !counted[t.Child] {
				counted[t.Child] = true
				u.addGrowth(t, w, grown)
			}
		}
	}
}

func (u *Update) noteSlowPages(t *trial, w *Worker, grown growth) {
	_, hasOldPeers := u.findPeers(t)
	for _, p := range grown.pages {
		isUpdated := t.isBehind || w.Turn != tree.TurnWaits
		if p.Slow == 0 || !isUpdated {
			continue
		}
		isNew := !slices.ContainsFunc(u.baseline.Pages, func(b site.PageBaseline) bool { return b.Page == p.Page })
		if u.visitsOf(t, w.Child).comparisonOf(p.Page).wasQuick || isNew && hasOldPeers {
			instance := ""
			if u.isNamedPool(w.Child) {
				instance = w.Path
			}
			t.addSlowPage(u.counters.samples[p.Page], instance)
		}
	}
}

func (u *Update) addGrowth(t *trial, w *Worker, grown growth) {
	v, total := u.visitsOf(t, w.Child), grown.total
	_, hasOldPeers := u.findPeers(t)
	isOld := !t.isBehind && w.Turn == tree.TurnWaits
	// At the end of an update, only the instances that have passed can show that a page fails for another reason.
	isLastPeer := !t.isBehind && w.Turn == "" && !hasOldPeers
	add := func(c *comparison, counts site.Counts) {
		c.addAnswers(counts, isOld || isLastPeer && c.hasWorked, u.now)
	}
	for _, p := range grown.pages {
		c := v.comparisonOf(p.Page)
		add(c, p.Counts)
		if c.reference.ErrorShare() > 0.5 && p.Errors <= total.Errors { // more requests for such a page are no worse answers
			total = total.Minus(site.Counts{Requests: p.Errors, Errors: p.Errors})
		}
		if !isOld && !t.isBehind && p.Missing > 0 {
			v.missing.Errors += p.Missing
			v.missingAt = u.now
		}
	}
	add(v.pages[site.AllPages], total)
	if !isOld {
		v.missing.Requests += grown.total.Requests
		t.answers += grown.total.Requests - grown.total.Errors
	}
}

func (c *comparison) addAnswers(counts site.Counts, isReference bool, now time.Duration) {
	if isReference {
		c.reference = c.reference.Plus(counts)
		if c.updated.Errors > 0 && now > c.firstError {
			c.concurrent = c.concurrent.Plus(counts)
		}
		return
	}
	if counts.Errors > 0 {
		c.lastError = now
		if c.updated.Errors == 0 {
			c.firstError = now
		}
	}
	c.updated = c.updated.Plus(counts)
}

// markWorkingPages starts the comparisons again that have found nothing, so that their good answers cannot outweigh the
// errors of the next instance.
func (u *Update) markWorkingPages(t *trial) {
	if t.isBehind {
		return
	}
	for _, c := range u.visitsOf(t, t.Child).pages { // order-free: each changes only itself
		if c.updated.Requests >= minPeerAnswers && c.updated.ErrorShare() <= t.errorLimit() {
			*c = comparison{reference: c.reference, wasQuick: c.wasQuick, hasWorked: true}
		}
	}
}

func (u *Update) judgeVisits(t *trial) (all finding) {
	if u.now < t.warmAt || u.hasOtherCause(t) {
		return finding{}
	}
	for _, r := range u.state.Routes {
		if !t.isJudgedBy(r.Child()) {
			continue
		}
		v := u.visitsOf(t, r.Child())
		for _, page := range slices.Sorted(maps.Keys(v.pages)) {
			if page == site.AllPages || !t.toleratesErrors() {
				all.addFinding(u.judgePage(t, &r, v, page))
			}
		}
		if v.missingAt >= t.warmAt && v.missing.ErrorShare() > max(maxMissingShare, t.errorLimit()) {
			all.isInDoubt = true
			if v.missing.Errors >= minErrors {
				all.addFinding(t.failWith(site.Fault4xx, r.Key(), v.missing, site.Counts{}))
			}
		}
	}
	return all
}

func (u *Update) judgePage(t *trial, r *site.Route, v *visits, page site.Page) finding {
	c, limit := v.pages[page], t.errorLimit()
	if c.lastError < t.warmAt || !exceedsBy(limit, c.updated, c.reference) || !exceedsBy(limit, c.updated, c.concurrent) {
		return finding{}
	}
	fault, needed := site.FaultOfPage, int64(minPageErrors)
	if page == site.AllPages {
		fault, needed = "", minErrors
	}
	peers, areOld := u.findPeers(t)
	alwaysFails := c.updated.Errors == c.updated.Requests
	isClear := c.updated.Errors >= needed && c.isBeyondChance(t, c.reference)
	switch {
	case areOld || len(peers) > 0 && c.hasWorked:
		if isClear && !alwaysFails && !c.wasClear { // an outage of all instances may have begun long after a first stray error
			c.wasClear, c.concurrent = true, site.Counts{}
		}
		// The other names of a pool may have no visitors at all, while replicas share theirs.
		isClear = isClear && (c.concurrent.Requests >= minPeerAnswers || r.Named && c.reference.Requests > 0) && (c.concurrent.Errors == 0 || c.isBeyondChance(t, c.concurrent))
	case c.reference.Requests == 0:
		// Nobody has requested the page before. It counts only if it spoils a site that worked.
		total, status := v.pages[site.AllPages], findStatusBefore(u.baseline, r)
		siteWorked := status != 0 && !(site.Reply{Status: status}).HasFailed()
		if len(peers) > 0 || !siteWorked || !exceedsBy(limit, total.updated, total.reference) {
			return finding{}
		}
		isClear = alwaysFails && c.updated.Errors >= minErrors
	}
	// The errors of a single moment may be those of a lost connection.
	if isClear && c.lastError > c.firstError+LookInterval && !t.seesPeersFail() {
		return t.failWith(fault, r.Key(), c.updated, c.reference)
	}
	return finding{isInDoubt: alwaysFails || chanceOf(c.updated, c.reference) < doubtfulChance}
}

func (c *comparison) isBeyondChance(t *trial, reference site.Counts) bool {
	if c.updated.Errors == c.updated.Requests && reference.Errors == 0 {
		return chanceOf(c.updated, reference) < maxChanceIfBroken || reference.Requests > 0 && c.updated.Errors >= minErrors
	}
	return chanceOf(t.withoutTolerated(c.updated), reference) < maxChance
}

// seesPeersFail reports whether the cluster's own requests fail on the other instances too.
func (t *trial) seesPeersFail() bool {
	return slices.ContainsFunc(t.targets, func(g *target) bool { return g.peerHasFailed && g.Path == "" })
}
