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

// rowRequests is row (l2): the processor time of a request to a URL, and leases under that load.
func (l *lab) rowRequests(ctx context.Context) error {
	return l.withSite(ctx, func(c *realCluster) error {
		text, _ := buildTreeFile("leased", l.argv, 2*clusterSize, "")
		leased := c.applyAndWait(ctx, "leased", text+"exclusive: true\n")
		near, err1 := c.nodes[0].relayPID()
		far, err2 := c.nodes[1].relayPID()
		p := &proxies{service: &service{realCluster: c}, err: cmp.Or(leased, err1, err2), routes: []route{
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
		if err := cmp.Or(l.measureRequests(ctx, p.routes, http.MethodGet, 1), l.measureRequests(ctx, p.routes, http.MethodPost, 2.2)); err != nil {
			return err
		}
		return l.reportExpiredLeases("l2", c)
	})
}

// measureRequests lets the routes take turns. maxRatio is the goal, compared with Caddy.
func (l *lab) measureRequests(ctx context.Context, routes []route, method string, maxRatio float64) error {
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
				return fmt.Errorf("cannot use %s: %w", w.name, err)
			}
			if round > 0 { // the first round has the handshakes
				took.add(w, 1000*toMillis(w.processorTime()-before)/float64(siteClients*requests))
			}
		}
	}
	r := Result{Row: "l2", What: "processor time of a " + method + " with TLS and an answer of 1 kB", Unit: "µs", Ours: summarize(took[routeOneRelay])}
	if took[routeCaddy] != nil {
		r.Floor, r.Bare, r.goal = "Caddy", summarize(took[routeCaddy]), goal{stat: byMedian, maxRatio: maxRatio}
	}
	for _, name := range []string{routeNginx, routeTwoRelays} {
		if took[name] != nil {
			r.Others = append(r.Others, Other{name, summarize(took[name])})
		}
	}
	l.addResult(r)
	return nil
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
