package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// In each turn of row (l2), siteClients clients send requestsPerClient requests each.
	siteClients       = 16
	requestsPerClient = 200
	siteRounds        = 9
	// siteOperations is the number of updates, and of moves, in row (n2).
	siteOperations = 20
	requestPause   = 20 * time.Millisecond
)

// rowRequests is row (l2): the processor time of a request to a URL.
func (l *lab) rowRequests(ctx context.Context) error {
	return l.withSite(ctx, func(c *realCluster) error {
		near, err1 := c.nodes[0].relayPID()
		far, err2 := c.nodes[1].relayPID()
		p := &proxies{service: &service{realCluster: c}, err: cmp.Or(err1, err2), routes: []route{
			{routeOneRelay, c.nodes[0].siteAddr(), []int{near}}, {routeTwoRelays, c.nodes[1].siteAddr(), []int{far, near}},
		}}
		l.addWebProxies(p)
		for _, proc := range p.procs {
			defer proc.kill()
		}
		if p.err != nil {
			return p.err
		}
		for _, w := range p.routes {
			if err := waitForSite(ctx, w.addr); err != nil {
				return fmt.Errorf("cannot use %s: %w; %s", w.name, err, lastLogLines(p.logPath()))
			}
		}
		gets, err1 := l.measureRequests(ctx, p.routes, http.MethodGet)
		posts, err2 := l.measureRequests(ctx, p.routes, http.MethodPost)
		if err := cmp.Or(err1, err2); err != nil {
			return err
		}
		const cause = "A third of the time goes to system calls on the sockets, a tenth to Go's collector, and most of the rest to net/http."
		l.reportRequests("a GET", gets, routeOneRelay, goal{stat: byMedian, maxRatio: 0.7, cause: cause})
		l.reportRequests("a GET through another node", gets, routeTwoRelays, goal{stat: byMedian, maxRatio: 0.85, cause: "The request also passes a second relay, and is encrypted on the way."})
		l.reportRequests("a POST", posts, routeOneRelay, goal{stat: byMedian, maxRatio: 2.2})
		return nil
	})
}

// measureRequests lets the routes take turns, and returns the microseconds of processor time for each request.
func (l *lab) measureRequests(ctx context.Context, routes []route, method string) (samplesByRoute, error) {
	client, took, requests := newSiteClient(), samplesByRoute{}, l.scaleSize(requestsPerClient, 10)
	defer client.CloseIdleConnections()
	for round := range 1 + siteRounds {
		for _, w := range routes {
			before, failures := w.processorTime(), make([]error, siteClients)
			var clients sync.WaitGroup
			for i := range failures {
				clients.Go(func() {
					for sent := 0; sent < requests && failures[i] == nil; sent++ {
						failures[i] = client.requestPage(ctx, method, w.addr)
					}
				})
			}
			clients.Wait()
			if err := cmp.Or(failures...); err != nil {
				return nil, fmt.Errorf("cannot use %s: %w", w.name, err)
			}
			if round > 0 { // the first round has the handshakes
				took.add(w, 1000*toMillis(w.processorTime()-before)/float64(siteClients*requests))
			}
		}
	}
	return took, nil
}

// reportRequests reports the samples of our route beside those of Caddy, which is the floor, and of nginx.
func (l *lab) reportRequests(request string, took samplesByRoute, ours string, want goal) {
	r := Result{Row: "l2", What: "processor time of " + request, Unit: "µs", Ours: summarize(took[ours]), goal: want}
	if took[routeCaddy] != nil {
		r.Floor, r.Bare = routeCaddy, summarize(took[routeCaddy])
	}
	if took[routeNginx] != nil && ours == routeOneRelay {
		r.Others = []Other{{routeNginx, summarize(took[routeNginx])}}
	}
	l.addResult(r)
}

// rowPlannedOperations is row (n2): the requests that fail while a site is updated and moved, and its nodes are upgraded.
func (l *lab) rowPlannedOperations(ctx context.Context) error {
	return l.withSite(ctx, func(c *realCluster) error {
		client, count := newSiteClient(), l.scaleSize(siteOperations, 2)
		defer client.CloseIdleConnections()
		load, stop := context.WithCancel(ctx)
		var sent, failed atomic.Int64
		var clients sync.WaitGroup
		for i := range 2 * clusterSize { // each node gets GETs and POSTs
			clients.Go(func() {
				for ; sleepOrCancel(load, requestPause) == nil; sent.Add(1) {
					if err := client.requestPage(ctx, []string{http.MethodGet, http.MethodPost}[i%2], c.nodes[i%clusterSize].siteAddr()); err != nil {
						failed.Add(1)
						l.logProgress("a request has failed: %v", err)
					}
				}
			})
		}
		err := c.runPlannedOperations(ctx, count)
		stop()
		clients.Wait()
		if err == nil {
			l.reportMustBeZero("n2", fmt.Sprintf("%d updates, %[1]d moves and an upgrade of each node, under %d GETs and POSTs: failed", count, sent.Load()), float64(failed.Load()))
		}
		return err
	})
}

// runPlannedOperations updates the site count times with two instances, moves it as often with one, and upgrades the nodes.
func (c *realCluster) runPlannedOperations(ctx context.Context, count int) error {
	run := func(args ...string) error {
		_, err := runCommand(c.newClientCommand(ctx, c.nodes[0].dir, args...), nil)
		return err
	}
	apply := func(replicas, revision int) error {
		if err := c.applyFile(ctx, c.nodes[0].dir, c.siteFile(fmt.Sprintf("replicas: %d, env: {REVISION: '%d'}", replicas, revision)), nil); err != nil {
			return err
		}
		return run("apply", "--wait", "--stable-for", "1ms", filepath.Join(c.dir, "tree.yaml"))
	}
	var err error
	for revision := 0; revision <= count && err == nil; revision++ {
		err = apply(2, revision)
	}
	if err == nil {
		err = apply(1, count)
	}
	for i := 0; i < count && err == nil; i++ {
		err = run("move", siteTree+"/web/1")
	}
	for i := 0; i < len(c.nodes) && err == nil; i++ {
		err = c.upgradeNode(ctx, c.nodes[i])
	}
	return err
}

// upgradeNode upgrades a node to a copy of its binary, and waits until the old relay has exited.
func (c *realCluster) upgradeNode(ctx context.Context, m *realNode) error {
	old, err := m.relayPID()
	next := m.dir + ".next"
	for _, argv := range [][]string{{"cp", c.binary, next}, {c.binary, "upgrade", "--data", m.dir, "--binary", next}} {
		if err == nil {
			_, err = runCommand(newCommand(ctx, argv[0], argv[1:]...), nil)
		}
	}
	if err != nil {
		return err
	}
	return retryUntilReady(ctx, func() error {
		if _, err := anonMemoryKiB(old); err == nil {
			return errors.New("the old relay of " + m.name + " is still running")
		}
		return nil
	})
}
