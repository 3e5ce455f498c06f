package daemontest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
)

const (
	requestInterval = 40 * time.Millisecond
	// requestTimeout is shorter than the time for which a relay holds a connection, so that a long pause
	// counts as a failure.
	requestTimeout = 10 * time.Second

	healthInterval = time.Second
	healthTimeout  = 2 * time.Second
)

// balancer stands for the clients of an application and for a load balancer in front of the nodes. It
// sends requests at a constant rate, in turn to the nodes whose health route last answered 200. Each
// request has its own connection, and is never retried.
type balancer struct {
	nodes []*lab.Node
	// A test may change these three before startRequests. send returns a number that grows with each request.
	interval     time.Duration
	send         func(ctx context.Context, n *lab.Node, turn int) (order int, release string, err error)
	usesAllNodes bool // also those that fail the health check, as clients do with one DNS record for each node

	mu        sync.Mutex
	isHealthy map[*lab.Node]bool
	turn      int
	current   *tally       // counts the requests that start now
	orders    map[int]bool // the numbers of all confirmed orders
	progress  progress
	repeated  []int // order numbers that were confirmed twice, which means that the database has lost data
}

// progress describes the latest responses.
type progress struct {
	newestOrder int
	release     string // the release that answered last
	inARow      int    // how many requests in a row that release has answered, without a failure between them
}

// tally counts the requests that started during one row of the table.
type tally struct {
	inFlight sync.WaitGroup
	requests int
	failures []failure
	slowest  time.Duration // of the requests that succeeded
}

// failure is a request that has failed.
type failure struct {
	began, ended time.Time
	err          error
}

// formatFailures returns one line for each failure.
func formatFailures(failures []failure) (lines string) {
	for _, f := range failures {
		lines += fmt.Sprintf("%s to %s %v\n", f.began.Format(clockFormat), f.ended.Format(clockFormat), f.err)
	}
	return lines
}

// startBalancer starts the health checks, which run until the test ends.
func startBalancer(t *testing.T, nodes []*lab.Node, healthRoute string) *balancer {
	b := &balancer{
		nodes: nodes, interval: requestInterval, send: placeOrder,
		isHealthy: make(map[*lab.Node]bool), current: new(tally), orders: make(map[int]bool),
	}
	for _, n := range nodes {
		repeatUntilEnd(t, healthInterval, func(ctx context.Context) {
			_, err := fetch(ctx, http.MethodGet, n.API()+healthRoute, healthTimeout)
			b.mu.Lock()
			defer b.mu.Unlock()
			b.isHealthy[n] = err == nil
		})
	}
	return b
}

// startRequests starts the clients, which run until the test ends.
func (b *balancer) startRequests(t *testing.T) {
	repeatUntilEnd(t, b.interval, func(ctx context.Context) {
		nodes := b.healthyNodes()
		if b.usesAllNodes {
			nodes = b.nodes
		}
		b.mu.Lock()
		defer b.mu.Unlock()
		b.turn++
		counts, turn := b.current, b.turn
		counts.inFlight.Go(func() {
			began := time.Now()
			order, release, err := b.sendToNextNode(ctx, nodes, turn)
			b.recordResponse(counts, began, order, release, err)
		})
	})
}

func repeatUntilEnd(t *testing.T, interval time.Duration, do func(context.Context)) {
	var loop sync.WaitGroup
	t.Cleanup(loop.Wait)
	ctx := t.Context()
	loop.Go(func() {
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		for {
			select {
			case <-ticker.C:
				do(ctx)
			case <-ctx.Done():
				return
			}
		}
	})
}

func (b *balancer) sendToNextNode(ctx context.Context, healthy []*lab.Node, turn int) (order int, release string, err error) {
	if len(healthy) == 0 {
		return 0, "", errors.New("no node passes the health check")
	}
	n := healthy[turn%len(healthy)]
	order, release, err = b.send(ctx, n, turn)
	if err != nil {
		return 0, "", fmt.Errorf("through %s: %w", n.Name, err)
	}
	return order, release, nil
}

func placeOrder(ctx context.Context, n *lab.Node, _ int) (order int, release string, err error) {
	body, err := fetch(ctx, http.MethodPost, "http://"+n.IP+"/orders", requestTimeout)
	if err == nil {
		_, err = fmt.Sscanf(body, "order %d taken by %s", &order, &release)
	}
	return order, release, err
}

// fetch returns the body of a response. Any status but 200 is an error.
func fetch(ctx context.Context, method, url string, timeout time.Duration) (string, error) {
	return fetchFromHost(ctx, method, url, "", timeout)
}

// fetchFromHost is like fetch, but sends host in the Host header, unless it is empty.
func fetchFromHost(ctx context.Context, method, url, host string, timeout time.Duration) (string, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		return "", err
	}
	request.Host = host
	client := http.Client{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %.60q", response.Status, body)
	}
	return string(body), err
}

func (b *balancer) recordResponse(counts *tally, began time.Time, order int, release string, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	counts.requests++
	if err != nil {
		counts.failures = append(counts.failures, failure{began, time.Now(), err})
		b.progress.inARow = 0
		return
	}
	counts.slowest = max(counts.slowest, time.Since(began))
	if b.orders[order] {
		b.repeated = append(b.repeated, order)
	}
	b.orders[order] = true
	if release != b.progress.release {
		b.progress.inARow = 0
	}
	b.progress = progress{max(order, b.progress.newestOrder), release, b.progress.inARow + 1}
}

// healthyNodes returns the nodes that get requests now.
func (b *balancer) healthyNodes() []*lab.Node {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(b.nodes), func(n *lab.Node) bool { return !b.isHealthy[n] })
}

func (b *balancer) latest() progress {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.progress
}

// takeRepeatedOrders returns the order numbers that were confirmed twice since the last call.
func (b *balancer) takeRepeatedOrders() (orders []int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	orders, b.repeated = b.repeated, nil
	return orders
}

// takeTally starts a new tally, and returns the previous one when all its requests have finished.
func (b *balancer) takeTally() *tally {
	b.mu.Lock()
	previous := b.current
	b.current = new(tally)
	b.mu.Unlock()
	previous.inFlight.Wait()
	return previous
}
