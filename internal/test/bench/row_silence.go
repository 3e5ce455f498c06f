package bench

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/test/unplug"
)

const (
	// silenceRepetitions is how often each fault hits a follower, and how often it hits the leader.
	silenceRepetitions = 3
	pauseLength        = 15 * time.Second
	// pauseTolerance is how much longer a pause may last by accident. After a still longer pause, the node may rightly be lost.
	pauseTolerance = time.Second
	// silenceWatchTime is how long visitors keep coming after the fault has begun. By then the default profile has lost a node
	// that has not returned, and such a node has begun to stop its exclusive children.
	silenceWatchTime = 22 * time.Second
	// silenceWarmUp lets the relays open their connections to all instances.
	silenceWarmUp = 2 * time.Second
	// visitInterval is the time between two requests with the same method and path.
	visitInterval = 100 * time.Millisecond
	// silenceGoal is the longest time, in milliseconds, that a silent machine may cost a visitor.
	silenceGoal = 3000

	// The paths of the site with one instance, and of the site with three.
	singleSite, tripleSite = "/single", "/triple"
)

// silenceTree is the format of the tree file of row (c2). It takes the keys that run a web server, an address without a port,
// and the node that gets the fault.
const silenceTree = `name: ` + siteTree + `
children:
  - {id: single, %[1]s, ports: {http: {at: '%[2]s:7001', url: 'https://` + siteHost + singleSite + `'}}, replicas: 1, nodes: [%[3]s]}
  - {id: triple, %[1]s, ports: {http: {at: '%[2]s:7002', url: 'https://` + siteHost + tripleSite + `'}}, replicas: 3}
  - {id: worker, run: sleep 3600, nodes: [%[3]s]}
  - {id: exclusive, run: sleep 3600, nodes: [%[3]s], exclusive: true}
`

// silence is a fault of row (c2): a power cut or a pause, of a follower or of the leader.
type silence struct{ isPause, hitsLeader bool }

func (s silence) describe() string {
	if s.isPause {
		return fmt.Sprintf("pause of %.0f s", pauseLength.Seconds())
	}
	return "power cut"
}

// pageRequest records one request of a visitor.
type pageRequest struct {
	method, path string
	began, ended time.Duration
	err          error
}

// silenceOutcome records what followed one fault.
type silenceOutcome struct {
	began    time.Duration // the fault had no effect before this time
	complete time.Duration // the node did nothing after this time
	requests []pageRequest
	stopped  int // how many processes of children from before the fault were gone at the end
}

// downtime returns how long after the fault the site with one instance answered again.
func (o silenceOutcome) downtime() time.Duration {
	first := o.began + readyTimeout
	for _, r := range o.requests {
		if r.path == singleSite && r.began > o.complete && r.err == nil {
			first = min(first, r.ended)
		}
	}
	return first - o.began
}

// slowestGet returns the longest time that a GET to one of the paths took.
func (o silenceOutcome) slowestGet(paths ...string) (longest time.Duration) {
	for _, r := range o.requests {
		if r.method == http.MethodGet && slices.Contains(paths, r.path) {
			longest = max(longest, r.ended-r.began)
		}
	}
	return longest
}

func (o silenceOutcome) countFailures() (failures int) {
	for _, r := range o.requests {
		if r.err != nil {
			failures++
		}
	}
	return failures
}

// rowSilence is row (c2): what a machine that loses power or pauses costs visitors, with the default profile.
func (l *lab) rowSilence(ctx context.Context) error {
	for _, s := range []silence{{}, {isPause: true}} {
		outcomes, starts := make([]silenceOutcome, 2*l.scaleSize(silenceRepetitions, 1)), []float64(nil)
		for i := range outcomes {
			s.hitsLeader = i%2 == 1
			err := l.withEmptyCluster(gossip.DefaultProfile, func(c *realCluster) error {
				start, err := c.timeWebServerStart(ctx)
				if err != nil {
					return err
				}
				starts = append(starts, toMillis(start))
				outcomes[i], err = l.measureSilence(ctx, c, s)
				return err
			})
			if err != nil {
				return fmt.Errorf("%s: %w", s.describe(), err)
			}
		}
		l.reportSilence(s, outcomes, starts)
	}
	return nil
}

// reportSilence reports one kind of fault. starts are the times in which the web server starts without selfware.
func (l *lab) reportSilence(s silence, outcomes []silenceOutcome, starts []float64) {
	var downtimes, triple, both, stopped, failed []float64
	for _, o := range outcomes {
		downtimes, triple = append(downtimes, toMillis(o.downtime())), append(triple, toMillis(o.slowestGet(tripleSite)))
		both = append(both, toMillis(o.slowestGet(singleSite, tripleSite)))
		stopped, failed = append(stopped, float64(o.stopped)), append(failed, float64(o.countFailures()))
	}
	limit := goal{stat: byMax, atMost: silenceGoal}
	if s.isPause {
		l.addResult(Result{Row: "c2", What: s.describe() + ": the slowest GET", Unit: "ms", Ours: summarize(both), goal: limit})
		l.reportMustBeZero("c2", "the same: processes stopped", stopped...)
	} else {
		l.addResult(Result{
			Row: "c2", What: s.describe() + " → a site's only instance answers again", Unit: "ms",
			Floor: "fork and exec of the same server → it answers", Bare: summarize(starts), Ours: summarize(downtimes),
			goal: goal{stat: byMax, maxExcess: silenceGoal},
		})
		l.addResult(Result{Row: "c2", What: "the same with three replicas: the slowest GET", Unit: "ms", Ours: summarize(triple), goal: limit})
	}
	l.reportMustBeZero("c2", "the same: failed requests", failed...)
}

// timeWebServerStart returns how long the web server needs from its fork to its first answer.
func (c *realCluster) timeWebServerStart(ctx context.Context) (time.Duration, error) {
	addr, client := fmt.Sprint(c.spareIP(), ":", sitePort), &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: readyTimeout}
	config, _ := json.Marshal(addr)
	began := monotonicNow()
	server, err := startProcess("", c.self, PartCommand, roleWebServer, string(config))
	if err != nil {
		return 0, err
	}
	defer server.kill()
	err = retryUntilReady(ctx, func() error {
		answer, err := client.Get("http://" + addr)
		if err != nil {
			return err
		}
		return answer.Body.Close()
	})
	return monotonicNow() - began, err
}

// measureSilence starts the nodes of an empty cluster, and injects the fault while visitors come through another node.
func (l *lab) measureSilence(ctx context.Context, c *realCluster, s silence) (o silenceOutcome, err error) {
	silent, entrance, err := c.startSilenceSites(ctx, s.hitsLeader)
	if err != nil {
		return o, err
	}
	children, err := listChildProcesses(ctx, entrance)
	if err != nil {
		return o, err
	}
	// A POST that a dead machine has accepted must fail, because nobody may repeat it.
	methods := []string{http.MethodGet}
	if s.isPause {
		methods = append(methods, http.MethodPost)
	}
	stopVisitors := l.startVisitors(ctx, entrance, methods)
	if err = sleepOrCancel(ctx, silenceWarmUp); err == nil {
		o, err = s.injectAndWatch(ctx, silent)
	}
	o.requests = stopVisitors()
	for pid, start := range children {
		if !leftover.Runs(pid, start) {
			o.stopped++
		}
	}
	return o, err
}

// startSilenceSites starts the nodes and silenceTree. It returns the node that gets the fault, and a follower for the visitors.
func (c *realCluster) startSilenceSites(ctx context.Context, hitsLeader bool) (silent, entrance *realNode, err error) {
	if err := c.startURLCluster(ctx); err != nil {
		return nil, nil, err
	}
	status, err := c.waitUntilHealthy(ctx)
	if err != nil {
		return nil, nil, err
	}
	leader, entrance := c.leaderAndFollower(status)
	silent = leader
	if !hitsLeader {
		silent = c.nodes[slices.IndexFunc(c.nodes, func(m *realNode) bool { return m != leader && m != entrance })]
	}
	if err := c.applyFile(ctx, leader.dir, fmt.Sprintf(silenceTree, c.webServerKey(), c.spareIP(), silent.name), nil); err != nil {
		return nil, nil, err
	}
	where, err := c.waitUntilRunning(ctx, siteTree)
	if err != nil {
		return nil, nil, err
	}
	if len(where) != clusterSize || len(where[silent.name]) != 4 {
		return nil, nil, fmt.Errorf("cannot go on: node %s should have one instance of each child: %v", silent.name, where)
	}
	return silent, entrance, cmp.Or(waitForSite(ctx, entrance.siteAddr()+singleSite), waitForSite(ctx, entrance.siteAddr()+tripleSite))
}

// listChildProcesses asks a node for the processes of all children, and returns their start times by pid.
func listChildProcesses(ctx context.Context, m *realNode) (map[int]uint64, error) {
	status, err := m.client.Status(ctx)
	if err != nil {
		return nil, err
	}
	starts := make(map[int]uint64)
	for _, child := range status.Trees[0].Children {
		if child.Supervisor {
			continue
		}
		stat, err := leftover.ReadStat(child.PID)
		if err != nil {
			return nil, fmt.Errorf("cannot find the process of %s: %w", child.Path, err)
		}
		starts[child.PID] = stat.Start
	}
	return starts, nil
}

// startVisitors sends requests to both sites through a node at a steady rate, whether or not earlier requests have an answer.
// stop waits for the last answer.
func (l *lab) startVisitors(ctx context.Context, m *realNode, methods []string) (stop func() []pageRequest) {
	client := newSiteClient()
	client.DisableKeepAlives = true // each visitor has its own connection
	var kinds []pageRequest
	for _, method := range methods {
		kinds = append(kinds, pageRequest{method: method, path: singleSite}, pageRequest{method: method, path: tripleSite})
	}
	var sent atomic.Int64
	return collectEvery(visitInterval/time.Duration(len(kinds)), func() pageRequest {
		r := kinds[int(sent.Add(1))%len(kinds)]
		r.began = monotonicNow()
		r.err = client.requestPage(ctx, r.method, m.siteAddr()+r.path)
		r.ended = monotonicNow()
		if r.err != nil && ctx.Err() == nil {
			l.logProgress("a %s of %s has failed: %v", r.method, r.path, r.err)
		}
		return r
	})
}

// injectAndWatch makes a node silent, and returns silenceWatchTime later. The result has only the times of the fault.
func (s silence) injectAndWatch(ctx context.Context, m *realNode) (o silenceOutcome, err error) {
	processes := victim{proc: m.proc, pids: listFamily(m.proc.pid(), childrenByParent())}
	o.began = monotonicNow()
	plugIn, err := unplug.Address(m.ip)
	if err != nil {
		return o, err
	}
	waitUntil := func(d time.Duration) error { return sleepOrCancel(ctx, o.began+d-monotonicNow()) }
	err = processes.signal(syscall.SIGSTOP)
	o.complete = monotonicNow()
	if !s.isPause {
		return o, cmp.Or(err, processes.signal(syscall.SIGKILL), waitUntil(silenceWatchTime), plugIn())
	}
	if err := cmp.Or(err, waitUntil(pauseLength), plugIn(), processes.signal(syscall.SIGCONT)); err != nil {
		return o, err
	}
	if took := monotonicNow() - o.began; took > pauseLength+pauseTolerance {
		return o, fmt.Errorf("the pause has lasted %v, because this machine is too busy", took.Round(time.Millisecond))
	}
	return o, waitUntil(silenceWatchTime)
}
