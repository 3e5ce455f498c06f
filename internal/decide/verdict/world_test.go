package verdict

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// This file simulates a rolling update with the default policy: its instances, one to three relays, and visitors who arrive at
// random. Like the real relays, these choose the instance with the fewest requests, add a penalty for errors, and try a 404
// on the other revision.

const (
	child, host = "shop/web", "shop.test"
	tick        = LookInterval / 4
	minReady    = 10 * time.Second
	never       = time.Hour
)

// call is a request as a program sees it. sinceApply is negative before the update.
type call struct {
	*world
	to         *instance
	path       string
	isProbe    bool
	sinceApply time.Duration
}

type answer struct {
	status int
	took   time.Duration
}

type instance struct {
	Worker
	isNew   bool
	started time.Duration
	// limitedUntil is the state of a rate limit for the cluster's address.
	limitedUntil time.Duration
}

type relay struct {
	load map[*instance]int
	runs []site.RunTraffic
	url  site.Traffic
}

type world struct {
	deploy
	random         *rand.Rand
	now, appliedAt time.Duration
	events         map[time.Duration][]func()
	// perSecond is the rate of visitors, who give up after patience. noise is the share of requests that fail in any revision.
	perSecond, noise float64
	patience         time.Duration
	serving          []*instance
	relays           []*relay
	epoch            uint64
	result
}

type result struct {
	isRolledBack bool
	// brokenRequests counts the visitors' requests for deploy.brokenPage after the apply.
	brokenRequests, probes, trials int
	// delay is how much longer than min_ready the trials took.
	delay time.Duration
}

func (w *world) runAfter(delay time.Duration, event func()) {
	at := w.now + delay.Truncate(tick) + tick
	w.events[at] = append(w.events[at], event)
}

func (w *world) passTime(d time.Duration) {
	for end := w.now + d; w.now < end; {
		w.now += tick
		for _, event := range w.events[w.now] {
			event()
		}
		delete(w.events, w.now)
		for left := w.perSecond*tick.Seconds() - w.random.ExpFloat64(); left > 0; left -= w.random.ExpFloat64() {
			w.visitPage(w.choosePage())
		}
		if w.hasBot && w.now > w.appliedAt && w.random.Float64() < 5*tick.Seconds() {
			w.visitPage("/bot")
		}
	}
}

func (w *world) choosePage() string {
	x := w.random.IntN(100)
	bounds := []int{8, 33, 43, 70, 100}
	return []string{"/feed", "/api", "/cart", "/items/7", "/"}[slices.IndexFunc(bounds, func(b int) bool { return x < b })]
}

func (w *world) callProgram(to *instance, path string, isProbe bool) answer {
	if w.random.Float64() < w.noise {
		return answer{status: 500}
	}
	a := w.program(call{w, to, path, isProbe, w.now - w.appliedAt})
	a.status = cmp.Or(a.status, 200)
	return a
}

func (w *world) visitPage(path string) {
	if len(w.serving) == 0 {
		return
	}
	if path == w.brokenPage && w.now > w.appliedAt {
		w.brokenRequests++
	}
	r := w.relays[w.random.IntN(len(w.relays))]
	w.random.Shuffle(len(w.serving), func(i, j int) { w.serving[i], w.serving[j] = w.serving[j], w.serving[i] })
	to := slices.MinFunc(w.serving, func(a, b *instance) int { return r.load[a] - r.load[b] })
	a := w.callProgram(to, path, false)
	r.load[to]++
	if a.took >= site.SlowTime {
		w.runAfter(site.SlowTime, func() { _, page := r.findCounters(to, path); page.Slow++ })
	}
	w.runAfter(min(a.took, w.patience), func() {
		r.load[to]--
		if a.took < w.patience {
			w.countAnswer(r, to, path, a)
		}
	})
}

func (w *world) countAnswer(r *relay, to *instance, path string, a answer) {
	run, page := r.findCounters(to, path)
	one := site.CountOne(site.Outcome{Status: a.status}.HasFailed())
	run.Counts, page.Counts, r.url.Recent.Counts = run.Plus(one), page.Plus(one), r.url.Recent.Plus(one)
	if page.Requests <= 64 {
		page.Latest = page.Counts
	}
	hasPage := func(other *instance) bool {
		return other.isNew != to.isNew && w.callProgram(other, path, false).status == 200
	}
	switch {
	case one.Errors > 0:
		r.load[to]++
		w.runAfter(time.Second, func() { r.load[to]-- })
	case a.status == 404 && slices.ContainsFunc(w.serving, hasPage):
		page.Missing++
	case a.status < 400 && a.took < site.HangTime/2:
		page.Key, page.Path = host, path
	}
	if a.status == 302 {
		w.visitPage("/login")
	}
}

func (r *relay) findCounters(to *instance, path string) (*site.RunTraffic, *site.PageTraffic) {
	i := slices.IndexFunc(r.runs, func(run site.RunTraffic) bool { return run.Run == to.Run })
	if i < 0 {
		i, r.runs = len(r.runs), append(r.runs, site.RunTraffic{Run: to.Run})
	}
	run, id := &r.runs[i], site.PageOf(host, "GET", path)
	j := slices.IndexFunc(run.Pages, func(p site.PageTraffic) bool { return p.Page == id })
	if j < 0 {
		j, run.Pages = len(run.Pages), append(run.Pages, site.PageTraffic{Page: id})
	}
	return run, &run.Pages[j]
}

func (w *world) sendProbe(p site.Probe) site.Reply {
	i := slices.IndexFunc(w.serving, func(to *instance) bool { return p.Instance == "" || to.Path == p.Instance })
	if i < 0 {
		return site.Reply{}
	}
	w.probes++
	a := w.callProgram(w.serving[i], cmp.Or(p.Path, "/"), true)
	if a.status == 302 {
		a = w.callProgram(w.serving[i], "/login", true)
	}
	if a.took >= p.Patience {
		return site.Reply{TimedOut: true, Took: p.Patience}
	}
	return site.Reply{Status: a.status, Took: a.took}
}

func (w *world) readState() (State, map[string]*site.Report) {
	state, reports := State{Routes: []site.Route{{Host: host, Address: child + ":http"}}}, make(map[string]*site.Report)
	for _, in := range w.serving {
		state.Workers = append(state.Workers, in.Worker)
	}
	for i, r := range w.relays {
		reports["abc"[i:i+1]] = &site.Report{Runs: r.runs, URLs: []site.Traffic{r.url}}
	}
	return state, reports
}

func (w *world) startInstance(number int, turn tree.Turn) *instance {
	w.epoch++
	in := &instance{Worker: Worker{site.Run{Path: fmt.Sprint(child, "/", number), Epoch: w.epoch}, child, turn}, isNew: turn == tree.TurnTries, started: w.now}
	w.serving = append(w.serving, in)
	return in
}

func (w *world) measureBaseline() *site.Baseline {
	state, reports := w.readState()
	b := &site.Baseline{Pages: SummarizePages(state.Workers, state.Routes, reports)}
	reply := w.sendProbe(site.Probe{Patience: BaselinePatience})
	if ShouldAskAgain(reply) {
		w.passTime(ProbeInterval)
		reply = w.sendProbe(site.Probe{Patience: BaselinePatience})
	}
	if reply.Status != 0 {
		b.URLs = []site.AnsweringURL{{Key: host, Status: reply.Status}}
	}
	return b
}

// tryInstance replaces or adds an instance, and reports whether it has passed.
func (w *world) tryInstance(u *Update, number int) bool {
	w.serving = slices.DeleteFunc(w.serving, func(in *instance) bool { return in.Path == fmt.Sprint(child, "/", number) })
	w.passTime(time.Second / 2)
	in, isAwaited := w.startInstance(number, tree.TurnTries), u.baseline.HasAnswers()
	w.trials++
	w.passTime(time.Duration(w.random.Int64N(int64(LookInterval))))
	for age := w.now - in.started; age < minReady || isAwaited; age = w.now - in.started {
		state, reports := w.readState()
		state.Trials = []Trial{{Worker: in.Worker, Policy: tree.UpdatePolicy{MinReady: minReady}, Age: age, TimeLeft: tree.DefaultUpdateTime - age, IsAwaited: isAwaited}}
		do := u.Look(w.now, state, reports)
		if do.Failure != nil || age >= tree.DefaultUpdateTime {
			return false
		}
		for _, request := range do.Requests {
			reply := w.sendProbe(request.Probe)
			w.runAfter(reply.Took, func() { u.AddReply(request, reply) })
		}
		if len(do.Passes) > 0 {
			isAwaited, w.delay = false, w.delay+max(0, age-minReady)
		}
		w.passTime(LookInterval)
	}
	in.Turn = ""
	return true
}

// simulateDeploy runs one update. The seed chooses the replicas (none, or 1 to 5) and the visitors (none, few or many).
func simulateDeploy(d deploy, seed uint64) result {
	random := rand.New(rand.NewPCG(seed, uint64(site.PageOf(d.name, "", ""))))
	w := &world{deploy: d, random: random, appliedAt: never, events: make(map[time.Duration][]func())}
	w.perSecond = []float64{0, 0.2 + 2.8*random.Float64(), 10 + 40*random.Float64()}[seed%3]
	w.noise, w.patience = []float64{0, 0.005}[random.IntN(2)], []time.Duration{5 * time.Second, never}[random.IntN(2)]
	replicas := d.replicas[random.IntN(len(d.replicas))]
	for range 1 + random.IntN(3) {
		w.relays = append(w.relays, &relay{load: make(map[*instance]int), url: site.Traffic{Key: host}})
	}
	var order []int
	if replicas > 0 {
		order = []int{replicas + 1} // the extra instance
	}
	for number := 1; number <= max(1, replicas); number++ {
		w.startInstance(number, tree.TurnWaits)
		order = append(order, number)
	}
	w.passTime(time.Duration(3+random.IntN(58)) * time.Second)
	u := NewUpdate(w.measureBaseline())
	w.appliedAt = w.now
	w.isRolledBack = slices.ContainsFunc(order, func(number int) bool { return !w.tryInstance(u, number) })
	return w.result
}
