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

	"github.com/selfware/selfware/api/web"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/node"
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

// rowDashboard is row (p).
func (l *lab) rowDashboard(ctx context.Context) error {
	if err := l.withPair(gossip.LAN, func(_, c *ours) error { return l.idleWithViewer(ctx, c) }); err != nil {
		return err
	}
	return l.withFleet(ctx, size, watchedFleet)
}

func apiURL(ip string) string { return fmt.Sprintf("http://%s:%d", ip, node.APIPort) }

// load gets some paths one after the other on a new connection, compressed, and returns the time in ms.
func load(base string, paths ...string) (float64, error) {
	c, began := &http.Client{Transport: new(http.Transport), Timeout: ready}, now()
	defer c.CloseIdleConnections()
	for _, path := range paths {
		res, err := c.Get(base + path)
		if err != nil {
			return 0, err
		}
		_, err = io.Copy(io.Discard, res.Body)
		if res.Body.Close(); err != nil || res.StatusCode != http.StatusOK {
			return 0, fmt.Errorf("cannot get %s: %w", path, cmp.Or(err, errors.New(res.Status)))
		}
	}
	return ms(now() - began), nil
}

var firstScreen = []string{web.Root, "/ui/app.css", "/ui/app.js"}

// timeFirstScreen leaves so much time between two loads that no list of problems is used again.
func (l *lab) timeFirstScreen(ctx context.Context, base, of string, most float64) error {
	var took, floor []float64
	for range firstScreens {
		a, err1 := load(base, firstScreen...)
		b, err2 := load(base, "/v1/version", "/v1/version", "/v1/version")
		if err := cmp.Or(err1, err2, pause(ctx, pollInterval)); err != nil {
			return err
		}
		took, floor = append(took, a), append(floor, b)
	}
	l.report(Result{
		Row: "p", What: "first screen of " + of + ", its three requests answered", Unit: "ms", Floor: "three requests for the version",
		Bare: summarize(floor), Ours: summarize(took), goal: goal{stat: byMax, most: most},
	})
	return nil
}

func (l *lab) idleWithViewer(ctx context.Context, c *ours) error {
	if err := c.grow(ctx, size); err != nil {
		return err
	}
	viewed, base := c.nodes[1], apiURL(c.nodes[1].ip)
	var with, without []float64
	_, err := withViewers(ctx, base, []string{web.Root}, func() error {
		_, err := load(base, append([]string{"/metrics", "/metrics/cluster"}, firstScreen...)...)
		for err = cmp.Or(err, pause(ctx, settle)); err == nil && len(with) < polls; {
			a, err1 := viewed.memory()
			b, err2 := c.nodes[2].memory()
			with, without, err = append(with, a/1024), append(without, b/1024), cmp.Or(err1, err2, pause(ctx, pollInterval))
		}
		return err
	})
	if err != nil {
		return err
	}
	l.report(Result{
		Row: "p", What: "anonymous memory of an idle node that is scraped and has one viewer, all its processes", Unit: "MiB", Floor: "a node of the same cluster with neither",
		Bare: summarize(without), Ours: summarize(with), goal: goal{stat: byMax, most: 40},
	})
	return l.timeFirstScreen(ctx, apiURL(c.nodes[2].ip), "an idle cluster", 100)
}

// sighting is when a log index was asked for, or seen.
type sighting struct {
	index uint64
	at    time.Duration
}

// withViewers has a stream open for each page during a measurement, and returns what each has seen.
func withViewers(ctx context.Context, base string, pages []string, measure func() error) ([][]sighting, error) {
	var viewers sync.WaitGroup
	defer viewers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	seen := make([][]sighting, len(pages))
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
				s := sighting{at: now()}
				if _, err := fmt.Sscanf(lines.Text(), `data: {"page":"`+page+`","index":%d`, &s.index); err == nil {
					seen[i] = append(seen[i], s)
				}
			}
		})
	}
	return seen, measure()
}

// churn is what a node uses while children are restarted.
type churn struct {
	asked []sighting
	cpu   float64 // percent of a core
	mib   []float64
}

func (c *churn) measure(ctx context.Context, leader, viewed *host, paths []string) error {
	process := way{pids: []int{viewed.pid()}}
	began, used := now(), process.processorTime()
	for i := range viewedChanges {
		at := now()
		done, err1 := leader.client.Verb(ctx, "restart", paths[i*len(paths)/viewedChanges], "")
		kib, err2 := memory(viewed.pid())
		if err := cmp.Or(err1, err2, pause(ctx, began+time.Duration(i+1)*changeEvery-now())); err != nil {
			return err
		}
		c.asked, c.mib = append(c.asked, sighting{done.Index, at}), append(c.mib, kib/1024)
	}
	c.cpu = 100 * float64(process.processorTime()-used) / float64(now()-began)
	return pause(ctx, 2*time.Second) // for the last ones to be seen
}

// warmUp does the restarts of some minutes at once. Until a node has made that much garbage, its heap
// grows with or without viewers, and whichever is measured second would be charged for it.
func warmUp(ctx context.Context, leader *host, paths []string) error {
	for began, i := now(), 0; i < warmUpChanges && now()-began < 3*settle; i++ {
		if _, err := leader.client.Verb(ctx, "restart", paths[i%len(paths)], ""); err != nil {
			return err
		}
	}
	return pause(ctx, time.Second)
}

// watchedFleet has all viewers at one follower: most on the first screen, and five on each other kind of page.
func watchedFleet(ctx context.Context, f *fleet) error {
	voters, err := f.whole(ctx)
	if err != nil {
		return err
	}
	paths, err := f.run(ctx, voters[0], "big", 1, f.scaled(viewedChildren, 300), "")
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
		for _, asked := range watched.asked {
			k := slices.IndexFunc(all, func(s sighting) bool { return s.index >= asked.index })
			if k < 0 {
				return fmt.Errorf("a viewer of %s has never seen entry %d", pages[i], asked.index)
			}
			late = append(late, ms(all[k].at-asked.at))
		}
	}
	what, floor := fmt.Sprintf("%d viewers, %s, 10 restarts a second: ", manyViewers, of), "the same without viewers"
	f.report(Result{Row: "p", What: what + "a command sent → its page has reached a viewer", Unit: "ms", Ours: summarize(late), goal: goal{stat: byP99, most: 500}})
	f.report(Result{
		Row: "p", What: what + "processor time of their node", Unit: "% of a core", Floor: floor,
		Bare: summarize([]float64{alone.cpu}), Ours: summarize([]float64{watched.cpu}), goal: goal{stat: byMedian, beyond: 5},
	})
	f.report(Result{Row: "p", What: what + "memory of their node", Unit: "MiB", Floor: floor, Bare: summarize(alone.mib), Ours: summarize(watched.mib), goal: goal{stat: byMedian, beyond: 10}})
	if err := f.watchWithTop(ctx, voters, paths, alone); err != nil {
		return err
	}
	return f.timeFirstScreen(ctx, apiURL(voters[2].Nodes[0].Bind), of, 150)
}
