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

const unwatchedFloor = "the same node without viewers and top"

// rowDashboard is row (p): the cost and latency of the dashboard and of top.
func (l *lab) rowDashboard(ctx context.Context) error {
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

// timeFirstScreens returns the milliseconds in which the dashboard's first page loads from a host. It pauses between loads so
// that the cached list of problems expires.
func timeFirstScreens(ctx context.Context, h *host) (samples []float64, err error) {
	for range firstScreens {
		took, err := timeGetRequests(apiURL(h.Nodes[0].Bind), firstScreen...)
		if err := cmp.Or(err, sleepOrCancel(ctx, pollInterval)); err != nil {
			return nil, err
		}
		samples = append(samples, took)
	}
	return samples, nil
}

// measureFirstScreen starts a tenth of the children and then all of them, and times the first screen at both sizes. It returns
// the paths of the children that stay.
func (f *fleet) measureFirstScreen(ctx context.Context, voters []*host) (paths []string, err error) {
	children := f.scaleSize(viewedChildren, 300)
	if _, err := f.startTrees(ctx, voters[0], "small", 1, children/10, ""); err != nil {
		return nil, err
	}
	small, err := timeFirstScreens(ctx, voters[2])
	if err != nil {
		return nil, err
	}
	if _, err := voters[0].client.Delete(ctx, "small0"); err != nil {
		return nil, err
	}
	if paths, err = f.startTrees(ctx, voters[0], "big", 1, children, ""); err != nil {
		return nil, err
	}
	big, err := timeFirstScreens(ctx, voters[2])
	if err != nil {
		return nil, err
	}
	f.addResult(Result{
		Row: "p", What: fmt.Sprintf("first screen of the dashboard with %d children", children), Unit: "ms",
		Floor: "first screen: a tenth of the children", Bare: summarize(small), Ours: summarize(big), goal: goal{stat: byMedian, maxRatio: linearGrowth},
	})
	return paths, nil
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
	paths, err := f.measureFirstScreen(ctx, voters)
	if err != nil {
		return err
	}
	if err := warmUp(ctx, voters[0], paths); err != nil {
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
	base := apiURL(voters[1].Nodes[0].Bind)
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
	what := fmt.Sprintf("%d viewers: ", manyViewers)
	f.addResult(Result{Row: "p", What: what + "a command → its page reaches a viewer", Unit: "ms", Ours: summarize(late), goal: goal{stat: byP99, atMost: 500}})
	f.addResult(Result{
		Row: "p", What: what + "memory of their node", Unit: "MiB", Floor: unwatchedFloor,
		Bare: summarize(alone.mib), Ours: summarize(watched.mib), goal: goal{stat: byMedian, maxExcess: 10},
	})
	return f.watchWithTop(ctx, voters, paths, alone)
}
