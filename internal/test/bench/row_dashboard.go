package bench

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/server/web"
)

// The size of row (p).
const (
	viewedChildren = 10_000
	manyViewers    = 50
	changeEvery    = 100 * time.Millisecond
	viewedChanges  = 150
	warmUpChanges  = 3000
	firstScreens   = 15
)

// rowDashboard is row (p): the cost and latency of the dashboard and of top.
func (l *lab) rowDashboard(ctx context.Context) error {
	if err := l.withEmptyCluster(gossip.LAN, func(c *realCluster) error { return l.measureIdleNodeWithViewer(ctx, c) }); err != nil {
		return err
	}
	return l.withFleet(ctx, clusterSize, measureViewers)
}

func apiURL(ip string) string { return fmt.Sprintf("http://%s:%d", ip, node.APIPort) }

// timeGetRequests fetches the paths one after the other on a new connection, with compression. It
// returns the total time in milliseconds.
func timeGetRequests(baseURL string, paths ...string) (float64, error) {
	c, began := &http.Client{Transport: new(http.Transport), Timeout: readyTimeout}, monotonicNow()
	defer c.CloseIdleConnections()
	for _, path := range paths {
		res, err := c.Get(baseURL + path)
		if err != nil {
			return 0, err
		}
		_, err = io.Copy(io.Discard, res.Body)
		res.Body.Close()
		if err != nil || res.StatusCode != http.StatusOK {
			return 0, fmt.Errorf("cannot get %s: %w", path, cmp.Or(err, errors.New(res.Status)))
		}
	}
	return toMillis(monotonicNow() - began), nil
}

var firstScreen = []string{web.Root, "/ui/app.css", "/ui/app.js"}

// timeFirstScreen measures how long the dashboard's first page takes to load. It pauses between loads so
// that the cached list of problems expires.
func (l *lab) timeFirstScreen(ctx context.Context, base, clusterLabel string, goalMillis float64) error {
	var took, floor []float64
	for range firstScreens {
		a, err1 := timeGetRequests(base, firstScreen...)
		b, err2 := timeGetRequests(base, "/v1/version", "/v1/version", "/v1/version")
		if err := cmp.Or(err1, err2, sleepOrCancel(ctx, pollInterval)); err != nil {
			return err
		}
		took, floor = append(took, a), append(floor, b)
	}
	l.addResult(Result{
		Row: "p", What: "first screen of " + clusterLabel + ", its three requests answered", Unit: "ms", Floor: "three requests for the version",
		Bare: summarize(floor), Ours: summarize(took), goal: goal{stat: byMax, atMost: goalMillis},
	})
	return nil
}

func (l *lab) measureIdleNodeWithViewer(ctx context.Context, c *realCluster) error {
	if err := c.growTo(ctx, clusterSize); err != nil {
		return err
	}
	viewed, base := c.nodes[1], apiURL(c.nodes[1].ip)
	var with, without []float64
	_, err := withViewers(ctx, base, []string{web.Root}, func() error {
		_, err := timeGetRequests(base, append([]string{"/metrics", "/metrics/cluster"}, firstScreen...)...)
		for err = cmp.Or(err, sleepOrCancel(ctx, settleTime)); err == nil && len(with) < memoryPolls; {
			a, err1 := viewed.memoryKiB()
			b, err2 := c.nodes[2].memoryKiB()
			with, without, err = append(with, a/1024), append(without, b/1024), cmp.Or(err1, err2, sleepOrCancel(ctx, pollInterval))
		}
		return err
	})
	if err != nil {
		return err
	}
	l.addResult(Result{
		Row: "p", What: "anonymous memory of an idle node that is scraped and has one viewer, all its processes", Unit: "MiB", Floor: "a node of the same cluster with neither",
		Bare: summarize(without), Ours: summarize(with), goal: goal{stat: byMax, atMost: 40},
	})
	return l.timeFirstScreen(ctx, apiURL(c.nodes[2].ip), "an idle cluster", 100)
}

// timedIndex is a log index, with the time at which its change was requested or seen by a viewer.
type timedIndex struct {
	index uint64
	at    time.Duration
}

// withViewers keeps a live stream open for each page while measure runs. It returns the updates that
// each stream received.
func withViewers(ctx context.Context, base string, pages []string, measure func() error) ([][]timedIndex, error) {
	var viewers sync.WaitGroup
	defer viewers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	seen := make([][]timedIndex, len(pages))
	for i, page := range pages {
		r, _ := http.NewRequestWithContext(ctx, http.MethodGet, base+web.LivePath+"?page="+url.QueryEscape(page), nil)
		res, err := http.DefaultClient.Do(r)
		if err != nil {
			return nil, err
		}
		if res.StatusCode != http.StatusOK {
			return nil, errors.Join(fmt.Errorf("cannot follow %s: %s", page, res.Status), res.Body.Close())
		}
		viewers.Go(func() {
			defer res.Body.Close()
			lines := bufio.NewScanner(res.Body)
			for lines.Buffer(nil, 16<<20); lines.Scan(); {
				s := timedIndex{at: monotonicNow()}
				if _, err := fmt.Sscanf(lines.Text(), `data: {"page":"`+page+`","index":%d`, &s.index); err == nil {
					seen[i] = append(seen[i], s)
				}
			}
		})
	}
	return seen, measure()
}

// churn records the CPU and memory use of a node while children are restarted.
type churn struct {
	requested []timedIndex
	cpu       float64 // percent of a core
	mib       []float64
}

func (c *churn) measure(ctx context.Context, leader, viewed *host, paths []string) error {
	process := route{pids: []int{viewed.pid()}}
	began, used := monotonicNow(), process.processorTime()
	for i := range viewedChanges {
		at := monotonicNow()
		done, err1 := leader.client.Verb(ctx, "restart", paths[i*len(paths)/viewedChanges], "")
		kib, err2 := anonMemoryKiB(viewed.pid())
		if err := cmp.Or(err1, err2, sleepOrCancel(ctx, began+time.Duration(i+1)*changeEvery-monotonicNow())); err != nil {
			return err
		}
		c.requested, c.mib = append(c.requested, timedIndex{done.Index, at}), append(c.mib, kib/1024)
	}
	c.cpu = 100 * float64(process.processorTime()-used) / float64(monotonicNow()-began)
	return sleepOrCancel(ctx, 2*time.Second) // let the last changes reach the viewers
}

// warmUp performs several minutes' worth of restarts at once. Until a node has produced that much
// garbage, its heap grows with or without viewers, and the growth would distort whichever case is
// measured second.
func warmUp(ctx context.Context, leader *host, paths []string) error {
	for began, i := monotonicNow(), 0; i < warmUpChanges && monotonicNow()-began < 3*settleTime; i++ {
		if _, err := leader.client.Verb(ctx, "restart", paths[i%len(paths)], ""); err != nil {
			return err
		}
	}
	return sleepOrCancel(ctx, time.Second)
}

// measureViewers connects all viewers to one follower and measures it. Most viewers show the first
// screen, and five show each other kind of page.
func measureViewers(ctx context.Context, f *fleet) error {
	voters, err := f.waitUntilHealthy(ctx)
	if err != nil {
		return err
	}
	paths, err := f.startTrees(ctx, voters[0], "big", 1, f.scaleSize(viewedChildren, 300), "")
	if err = cmp.Or(err, warmUp(ctx, voters[0], paths)); err != nil {
		return err
	}
	var pages []string
	for _, path := range paths[:5] {
		pages = append(pages, "/ui/t/big0", "/ui/n/n1", "/ui/time", "/ui/c/"+path)
	}
	pages = append(pages, slices.Repeat([]string{web.Root}, manyViewers-len(pages))...)
	var alone, watched churn
	if err := alone.measure(ctx, voters[0], voters[1], paths); err != nil {
		return err
	}
	base, of := apiURL(voters[1].Nodes[0].Bind), fmt.Sprint(len(paths), " children")
	seen, err := withViewers(ctx, base, pages, func() error { return watched.measure(ctx, voters[0], voters[1], paths) })
	if err != nil {
		return err
	}
	var late []float64
	for i, all := range seen {
		for _, asked := range watched.requested {
			k := slices.IndexFunc(all, func(s timedIndex) bool { return s.index >= asked.index })
			if k < 0 {
				return fmt.Errorf("a viewer of %s has never seen entry %d", pages[i], asked.index)
			}
			late = append(late, toMillis(all[k].at-asked.at))
		}
	}
	what, floor := fmt.Sprintf("%d viewers, %s, 10 restarts a second: ", manyViewers, of), "the same without viewers"
	f.addResult(Result{Row: "p", What: what + "a command sent → its page has reached a viewer", Unit: "ms", Ours: summarize(late), goal: goal{stat: byP99, atMost: 500}})
	f.addResult(Result{
		Row: "p", What: what + "processor time of their node", Unit: "% of a core", Floor: floor,
		Bare: summarize([]float64{alone.cpu}), Ours: summarize([]float64{watched.cpu}),
	})
	f.addResult(Result{Row: "p", What: what + "memory of their node", Unit: "MiB", Floor: floor, Bare: summarize(alone.mib), Ours: summarize(watched.mib), goal: goal{stat: byMedian, maxExcess: 10}})
	if err := f.watchWithTop(ctx, voters, paths, alone); err != nil {
		return err
	}
	return f.timeFirstScreen(ctx, apiURL(voters[2].Nodes[0].Bind), of, 150)
}
