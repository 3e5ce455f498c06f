package judge

import (
	"cmp"
	"context"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// world plays the leader, a node and its relay, for a tree with the children db, php and web. Only web has a URL.
type world struct {
	*statetest.State
	mu    sync.Mutex
	began time.Time
	// failures gives the share of errors for the version of the child under test, some time after the update began.
	failures func(version string, since time.Duration) float64
	tested   string
	random   *rand.Rand
	report   site.Report
	// held is a child that does not get a node.
	held        string
	isRelayDown bool
}

func treeFile(update, keys, webVersion, phpVersion string) *tree.Spec {
	s, err := spec.Parse("shop.yaml", []byte("edition: 2\nname: shop\nupdate: {"+update+"}\nchildren:\n- {id: db, run: db, ports: {sql: 5432}}\n"+
		"- {id: php, run: "+phpVersion+", ports: {fpm: 9000}}\n- {id: web, run: "+webVersion+", "+keys+", ports: {http: {at: 8080, url: 'http://shop.test'}}}"))
	if err != nil {
		panic(err)
	}
	return &s
}

func (w *world) Leads() bool            { return true }
func (w *world) Machine() *fsm.Machine  { return w.M }
func (w *world) Watch() <-chan struct{} { closed := make(chan struct{}); close(closed); return closed }

func (w *world) Submit(_ context.Context, cmd fsm.Command) (fsm.Result, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.M.View(func(v fsm.View) {
		if need := cmd.Needs(); need.Level > v.Level() {
			panic(need)
		}
	})
	return fsm.Result{}, w.Try(cmd)
}

func (w *world) Traffic(context.Context, string) map[string]*site.Report {
	w.mu.Lock()
	defer w.mu.Unlock()
	return map[string]*site.Report{"n1": {URLs: []site.Traffic{w.report.URLs[0]}, Runs: append([]site.RunTraffic{}, w.report.Runs...)}}
}

func (w *world) Probe(_ context.Context, p site.Probe) site.Reply {
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, counts := w.answerRequest(p.Instance); counts.Requests > 0 && !w.isRelayDown {
		return site.Reply{Status: 200 + 300*int(counts.Errors)}
	}
	return site.Reply{}
}

// startJudge starts the judge of a new leader.
func (w *world) startJudge(ctx context.Context) (j *Judge, stop func()) {
	j = New(w, w, func() time.Duration {
		w.mu.Lock()
		defer w.mu.Unlock()
		return w.Clock
	})
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { j.Run(ctx) })
	return j, func() { cancel(); running.Wait() }
}

// answerRequest lets an instance of web answer. The caller holds mu.
func (w *world) answerRequest(instance string) (run site.Run, counts site.Counts) {
	w.M.View(func(v fsm.View) {
		t := v.Tree("shop")
		serving := make(map[string][]tree.Status)
		for _, worker := range readTree(t, 0).Workers {
			st, _ := t.Child(worker.Path)
			serving[worker.Child] = append(serving[worker.Child], st)
		}
		if len(serving["shop/web"]) == 0 {
			return
		}
		web, _ := t.Child(instance)
		if instance == "" {
			web = serving["shop/web"][w.random.IntN(len(serving["shop/web"]))]
		}
		if web.Phase != tree.PhaseRunning {
			return
		}
		version := t.Program(web.Path).Argv[0]
		if w.tested == "php" {
			version = t.Program("shop/php").Argv[0]
		}
		run, counts = site.Run{Path: web.Path, Epoch: uint64(web.Epoch)}, site.CountOne(false)
		if len(serving["shop/db"]) == 0 || w.random.Float64() < w.failures(version, time.Since(w.began)) {
			counts = site.CountOne(true)
		}
	})
	return run, counts
}

// tick carries out all orders, advances the update, and sends the requests of users.
func (w *world) tick(requests int) {
	const step = 100 * time.Millisecond
	<-time.After(step)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.Clock += step
	cmds := []fsm.Command{{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: fsm.VerbAdvance, Path: "shop"}}}
	w.M.View(func(v fsm.View) {
		for _, r := range v.Tree("shop").Unplaced() {
			cmds = append(cmds, fsm.Command{Type: fsm.TypeAssign, Assign: []tree.Assign{{Path: r.Path, Epoch: r.Epoch, Node: "n1"}}})
		}
		for _, o := range v.Tree("shop").Orders("n1") {
			event := tree.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: tree.EventStarted}
			if o.Action != tree.Run {
				event.Type = tree.EventExited
			} else if o.Path == w.held {
				continue
			}
			cmds = append(cmds, fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{event}})
		}
	})
	for _, cmd := range cmds {
		w.Try(cmd) // most repeat what the state has
	}
	for range requests {
		run, counts := w.answerRequest("")
		w.report.URLs[0].Total.Counts, w.report.URLs[0].Recent.Counts = w.report.URLs[0].Total.Plus(counts), w.report.URLs[0].Recent.Plus(counts)
		i := 0
		for i < len(w.report.Runs) && w.report.Runs[i].Run != run {
			i++
		}
		if i == len(w.report.Runs) {
			w.report.Runs = append(w.report.Runs, site.RunTraffic{Run: run})
		}
		w.report.Runs[i].Counts = w.report.Runs[i].Plus(counts)
	}
}

type updateCase struct {
	tested, update, keys                        string
	failures                                    func(version string, since time.Duration) float64
	restartsDatabase, changesLeader, skipsCheck bool
	relayWasDown, relayGoesDown                 bool
	stopsDatabase, databaseReturns              bool
	seconds                                     int
	want                                        tree.RolloutPhase // empty if the update completes
	why                                         string
}

func (c updateCase) run(t *testing.T, requestsPerTick int) {
	w := &world{State: statetest.New(t), tested: c.tested, failures: c.failures, random: rand.New(rand.NewPCG(1, 2)), began: time.Now().Add(5 * time.Second)}
	w.report.URLs = []site.Traffic{{Key: "shop.test"}}
	w.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	w.Node("n1", nil)
	w.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: treeFile(c.update, c.keys, "old", "old")})
	ctx := t.Context()
	j, stop := w.startJudge(ctx)
	defer func() { stop() }()
	for i := range 50 {
		w.tick(requestsPerTick * min(1, i/10))
	}
	next := treeFile(c.update, c.keys, "new", "old")
	if c.tested == "php" {
		next = treeFile(c.update, c.keys, "old", "new")
	}
	w.isRelayDown = c.relayWasDown
	baselines := j.MeasureBaselines(ctx, map[string]tree.Spec{"shop": *next})
	if c.skipsCheck {
		baselines = []site.Baseline{{Tree: "shop", Skip: true}}
	}
	w.isRelayDown = c.relayWasDown || c.relayGoesDown
	w.Submit(ctx, fsm.Command{Type: fsm.TypeApplyTree, Tree: next, Baselines: baselines})
	if c.restartsDatabase {
		w.held = "shop/db"
		w.Submit(ctx, fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "restart", Path: "shop/db", AtOnce: true}})
	}
	if c.stopsDatabase {
		w.Submit(ctx, fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "stop", Path: "shop/db"}})
	}
	for i := range 10 * cmp.Or(c.seconds, 120) {
		if c.databaseReturns && i == 300 {
			w.held = ""
		}
		if c.changesLeader && i == 80 {
			stop()
			_, stop = w.startJudge(ctx)
		}
		w.tick(requestsPerTick)
	}
	w.M.View(func(v fsm.View) {
		if got, _ := v.Tree("shop").Rollout(); got.Phase != c.want || !strings.Contains(got.Why, c.why) {
			t.Errorf("with %d requests a second, the update is %q: %s", 10*requestsPerTick, got.Phase, got.Why)
		}
	})
}

func failsWhenNew(share, usual float64) func(string, time.Duration) float64 {
	return func(version string, _ time.Duration) float64 {
		if version == "new" {
			return share
		}
		return usual
	}
}

func failsBetween(from, to time.Duration) func(string, time.Duration) float64 {
	return func(_ string, since time.Duration) float64 {
		if since >= from && since < to {
			return 1
		}
		return 0
	}
}

func TestVerdicts(t *testing.T) {
	const three, single = "replicas: 3", "grace: 1s"
	for name, c := range map[string]updateCase{
		"good revision":             {keys: three, failures: failsWhenNew(0, 0), seconds: 42},
		"bad revision":              {keys: three, failures: failsWhenNew(1, 0), want: tree.RolloutReverted, why: "compared with 0% without the update"},
		"bad single worker":         {keys: single, failures: failsWhenNew(1, 0), want: tree.RolloutReverted},
		"a third fails":             {keys: three, failures: failsWhenNew(0.35, 0), want: tree.RolloutReverted},
		"errors as before":          {keys: three, failures: failsWhenNew(0.3, 0.3)},
		"single, errors as before":  {keys: single, failures: failsWhenNew(0.3, 0.3)},
		"fix for a broken site":     {keys: single, failures: failsWhenNew(0.2, 1)},
		"database fails at first":   {keys: three, failures: failsBetween(time.Second, time.Hour)},
		"database fails at the end": {keys: three, failures: failsBetween(33*time.Second, time.Hour)},
		"slow to warm up":           {keys: single, failures: failsBetween(time.Millisecond, 3*time.Second)},
		"bad child behind":          {tested: "php", keys: three, failures: failsWhenNew(1, 0), want: tree.RolloutReverted, why: "answers of shop.test had"},
		"database is down":          {tested: "php", keys: three, failures: failsWhenNew(0, 0), restartsDatabase: true, want: tree.RolloutUpdating},
		"stopped child":             {keys: single, failures: failsWhenNew(1, 0), stopsDatabase: true, seconds: 20, want: tree.RolloutHalted, why: "shop/db is down"},
		"stopped child, replicas":   {keys: three, failures: failsWhenNew(1, 0), stopsDatabase: true, seconds: 20, want: tree.RolloutHalted, why: "shop/db is down"},
		"down until the deadline":   {update: "deadline: 30s", keys: single, failures: failsWhenNew(1, 0), restartsDatabase: true, seconds: 35, want: tree.RolloutHalted},
		"good, database returns":    {keys: single, failures: failsWhenNew(0, 0), restartsDatabase: true, databaseReturns: true, seconds: 40},
		"bad, database returns":     {keys: three, failures: failsWhenNew(1, 0), restartsDatabase: true, databaseReturns: true, seconds: 50, want: tree.RolloutReverted},
		"within max_errors":         {update: "max_errors: 60%", keys: three, failures: failsWhenNew(0.5, 0)},
		"without a limit":           {update: "max_errors: none", keys: three, failures: failsWhenNew(1, 0)},
		"without auto_revert":       {update: "auto_revert: false", keys: three, failures: failsWhenNew(1, 0), want: tree.RolloutHalted},
		"good, new leader":          {keys: single, failures: failsWhenNew(0, 0), changesLeader: true, seconds: 14},
		"bad, new leader":           {keys: single, failures: failsBetween(7*time.Second, time.Hour), changesLeader: true, want: tree.RolloutReverted},
		"good, no min_ready":        {update: "min_ready: 0s", keys: single, failures: failsWhenNew(0, 0), seconds: 2},
		"bad, no min_ready":         {update: "min_ready: 0s", keys: three, failures: failsWhenNew(1, 0), want: tree.RolloutReverted},
		"good canary":               {update: "canary: 1", keys: three, failures: failsWhenNew(0, 0), want: tree.RolloutHalted, why: "canar"},
		"skipped check":             {keys: three, failures: failsWhenNew(1, 0), skipsCheck: true, seconds: 42},
		"no answer before":          {keys: three, failures: failsWhenNew(0, 0), relayWasDown: true, seconds: 42},
		"no answer afterwards":      {update: "deadline: 1m", keys: three, failures: failsWhenNew(0, 0), relayGoesDown: true, want: tree.RolloutReverted, why: "too few"},
		"own volume":                {keys: "volumes: data", failures: failsWhenNew(1, 0), want: tree.RolloutHalted, why: "shop/web has a volume"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, requestsPerTick := range []int{0, 3} {
				synctest.Test(t, func(t *testing.T) { c.run(t, requestsPerTick) })
			}
		})
	}
}
