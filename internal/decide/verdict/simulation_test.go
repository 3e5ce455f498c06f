package verdict

import (
	"flag"
	"math"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

var (
	seeds     = flag.Uint64("seeds", 30, "simulate each deploy with this many seeds")
	firstSeed = flag.Uint64("first-seed", 0, "the first of these seeds")
)

type deploy struct {
	name string
	// brokenPage is empty for a good deploy. Unless it is "/", a deploy counts only if visitors request it ten times.
	brokenPage string
	replicas   []int
	hasBot     bool
	program    func(call) answer
}

var anyReplicas, withReplicas, withoutReplicas = []int{0, 1, 2, 3, 4, 5}, []int{1, 2, 3, 4, 5}, []int{0}

func answerIf(a answer, applies func(call) bool) func(call) answer {
	return func(c call) answer {
		if applies(c) {
			return a
		}
		return answer{}
	}
}

func failIf(applies func(call) bool) func(call) answer { return answerIf(answer{status: 500}, applies) }

func isNew(c call) bool { return c.to.isNew }

func isNewAt(path string) func(call) bool {
	return func(c call) bool { return c.to.isNew && c.path == path }
}

func isWarmingUp(c call) bool { return c.to.isNew && c.now-c.to.started < 3*time.Second }

// exceedsRateLimit allows the cluster one request in an interval, without any burst.
func exceedsRateLimit(interval time.Duration) func(call) bool {
	return func(c call) bool {
		isLimited := c.isProbe && c.now < c.to.limitedUntil
		if c.isProbe && !isLimited {
			c.to.limitedUntil = c.now + interval
		}
		return isLimited
	}
}

func redirectToBrokenLogin(c call) answer {
	if c.path == "/" {
		return answer{status: 302}
	}
	return failIf(isNewAt("/login"))(c)
}

var unavailable = answer{status: 503}

var commonDeploys = []deploy{
	{"503 for the first 3 s", "", anyReplicas, false, answerIf(unavailable, isWarmingUp)},
	{"the same, and 8 % always fail", "", anyReplicas, false, answerIf(unavailable, func(c call) bool { return isWarmingUp(c) || c.path == "/feed" })},
	{"always 500 at /", "", anyReplicas, false, failIf(func(c call) bool { return c.path == "/" })},
	{"old instances fail", "", anyReplicas, false, failIf(func(c call) bool { return !c.to.isNew && c.sinceApply > 0 })},
	{"a bot finds a broken page", "", withReplicas, true, failIf(func(c call) bool { return c.path == "/bot" })},
	{"rate limit of 1 a second", "", anyReplicas, false, answerIf(unavailable, exceedsRateLimit(time.Second))},
	{"500 at /", "/", anyReplicas, false, failIf(isNewAt("/"))},
	{"500 at one page, no replicas", "/cart", withoutReplicas, false, failIf(isNewAt("/cart"))},
	{"500 at one page, replicas", "/cart", withReplicas, false, failIf(isNewAt("/cart"))},
	{"500 for a quarter of the traffic", "/api", anyReplicas, false, failIf(isNewAt("/api"))},
	{"slow 500", "/", anyReplicas, false, answerIf(answer{500, 2 * time.Second}, isNew)},
	{"no answer", "/", anyReplicas, false, answerIf(answer{took: never}, isNew)},
	{"500 behind a redirect", "/", anyReplicas, false, redirectToBrokenLogin},
	{"404 everywhere", "/", anyReplicas, false, answerIf(answer{status: 404}, isNew)},
}

// harderDeploys are at the limits of what few requests can show.
var harderDeploys = []deploy{
	{"long polling", "", anyReplicas, false, func(c call) answer {
		return answerIf(answer{took: time.Duration(c.random.IntN(30)) * time.Second}, func(c call) bool { return c.path == "/feed" })(c)
	}},
	{"every answer takes 3 s", "", anyReplicas, false, func(call) answer { return answer{took: 3 * time.Second} }},
	{"rate limit of 10 a minute", "", anyReplicas, false, answerIf(unavailable, exceedsRateLimit(6*time.Second))},
	{"a fifth fails, as before", "", anyReplicas, false, failIf(func(c call) bool { return c.random.IntN(5) == 0 })},
	{"the database fails after 17 s", "", withReplicas, false, failIf(func(c call) bool { return c.sinceApply > 17*time.Second })},
	{"no answer at one page", "/api", anyReplicas, false, answerIf(answer{took: never}, isNewAt("/api"))},
	{"slow 500 at one page", "/api", anyReplicas, false, answerIf(answer{500, 3 * time.Second}, isNewAt("/api"))},
	{"404 except at /", "/api", withReplicas, false, answerIf(answer{status: 404}, func(c call) bool { return c.to.isNew && c.path != "/" })},
	{"a quarter fails at random", "/", anyReplicas, false, failIf(func(c call) bool { return c.to.isNew && c.random.IntN(4) == 0 })},
}

// countWrongVerdicts simulates the deploys. In its results, a request is a deploy and an error is a wrong verdict.
func countWrongVerdicts(t *testing.T, deploys []deploy) (good, bad site.Counts) {
	for _, d := range deploys {
		var byVisitors [3]site.Counts
		var sum result
		for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
			r := simulateDeploy(d, seed)
			sum.probes, sum.trials, sum.delay = sum.probes+r.probes, sum.trials+r.trials, sum.delay+r.delay
			if len(d.brokenPage) <= 1 || r.brokenRequests >= 10 {
				byVisitors[seed%3] = byVisitors[seed%3].Plus(site.CountOne(r.isRolledBack == (d.brokenPage == "")))
			}
		}
		all := byVisitors[0].Plus(byVisitors[1]).Plus(byVisitors[2])
		t.Logf("%-33s %3d of %4d wrong (no, few, many visitors: %v); each trial: %.1f requests, %.1f s longer",
			d.name, all.Errors, all.Requests, byVisitors, float64(sum.probes)/float64(sum.trials), sum.delay.Seconds()/float64(sum.trials))
		if d.brokenPage == "" {
			good = good.Plus(all)
		} else {
			bad = bad.Plus(all)
		}
	}
	t.Logf("rolled back: %d of %d good deploys, and %d of %d bad deploys", good.Errors, good.Requests, bad.Requests-bad.Errors, bad.Requests)
	return good, bad
}

func TestCommonDeploysGetTheRightVerdict(t *testing.T) {
	if good, bad := countWrongVerdicts(t, commonDeploys); good.ErrorShare() > 0.01 || bad.ErrorShare() > 0.01 {
		t.Error("more than 1 % of the verdicts are wrong")
	}
}

func TestHarderDeploysMostlyGetTheRightVerdict(t *testing.T) {
	if good, bad := countWrongVerdicts(t, harderDeploys); good.ErrorShare() > 0.02 || bad.ErrorShare() > 0.2 {
		t.Error("too many verdicts are wrong")
	}
}

func TestChanceOfKnownTables(t *testing.T) {
	for errors, want := range map[int64]float64{4: 1.0 / 70, 3: 17.0 / 70} {
		if got := chanceOf(site.Counts{Requests: 4, Errors: errors}, site.Counts{Requests: 4, Errors: 4 - errors}); math.Abs(got-want) > 1e-9 {
			t.Errorf("%d of 4 errors have the chance %v, want %v", errors, got, want)
		}
	}
}
