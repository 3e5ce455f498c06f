package daemontest

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

const (
	redisPassword = "change-me" // as in examples/orders/redis.conf
	redisVolume   = "orders/data"

	ordersSource = sources + "/examples/orders"
)

// orders is a site that runs examples/orders.
type orders struct {
	*app
	replicas int // how many should be running
}

func newOrders(t *testing.T) *orders {
	return &orders{app: newApp(t, "orders", "orders/nginx", nil), replicas: 3}
}

// applyRelease gives the code the name of a release, appends a line to it, and applies the unchanged tree file.
// It waits for the result.
func (o *orders) applyRelease(release, extraLine string, wantCode int) string {
	o.T.Helper()
	o.sh(fmt.Sprintf(`rm -rf %s; cp -r examples/orders %[1]s; cd %[1]s/app
		sed -i 's/^RELEASE = .*/RELEASE = %q/' web.py; echo %q >> web.py`, ordersSource, release, extraLine))
	return o.operate("sw apply "+ordersSource+"/orders.yaml --wait --timeout 3m", wantCode)
}

// deleteSource leaves the cluster and its backups with the only copies of the releases.
func (o *orders) deleteSource() {
	o.T.Helper()
	o.operate("rm -rf "+ordersSource, 0)
}

// requireRedisOn checks that Redis runs on a node, and that its data is in that node's store.
func (o *orders) requireRedisOn(want *lab.Node) {
	o.T.Helper()
	n, pid := o.find("orders/redis")
	if n != want {
		o.T.Fatalf("Redis runs on %s, but its data is on %s", n.Name, want.Name)
	}
	dir, wantDir := o.sh(fmt.Sprintf("readlink /proc/%d/cwd", pid)), filepath.Join(o.stores, n.Name, "volumes", redisVolume, "data")
	if dir != wantDir {
		o.T.Fatalf("Redis keeps its data in %s, want %s", dir, wantDir)
	}
}

// waitUntilAllRight waits until the application works, and status says so.
func (o *orders) waitUntilAllRight() {
	o.T.Helper()
	o.waitUntilWorking()
	poll.Wait(o.T, `status to say "All right"`, o.describeTrouble)
}

// waitUntilWorking waits until all children are in their places, and clients, the queue worker and the
// job make progress.
func (o *orders) waitUntilWorking() {
	o.T.Helper()
	began := o.balancer.latest()
	poll.Wait(o.T, "the children to be in their places", o.describeMisplaced)
	o.waitUntilServing()
	o.waitForCounter("the job", "reported", began.newestOrder)
	o.waitForCounter("the queue worker", "shipped", o.balancer.latest().newestOrder)
}

// describeMisplaced returns "" if no update is in progress, all children are ready, and the replicas are
// spread over the nodes that are not drained.
func (o *orders) describeMisplaced() string {
	status := o.status()
	replicasOn, replicas := make(map[string]int), 0
	for path, child := range lab.Workers(status) {
		switch {
		case child.Job != nil || o.drained != nil && path == "orders/nginx/"+o.drained.Name:
		case child.Status != "running" || child.NotReady != "" || child.Turn != "" || child.Extra:
			return fmt.Sprintf("%s is not ready, or is being replaced: %+v", path, child)
		case strings.HasPrefix(path, "orders/web/"):
			replicasOn[child.Node]++
			replicas++
		}
	}
	nodes := len(o.usableNodes())
	if replicas != o.replicas || len(replicasOn) != nodes || slices.Max(slices.Collect(maps.Values(replicasOn))) > (replicas+nodes-1)/nodes {
		return fmt.Sprintf("want %d replicas spread over %d nodes, have %v", o.replicas, nodes, replicasOn)
	}
	return ""
}

// waitForCounter waits until a child has written a number greater than order to a key in Redis.
func (o *orders) waitForCounter(child, key string, order int) {
	o.T.Helper()
	poll.Wait(o.T, fmt.Sprint(child, " to get past order ", order), func() string {
		out, _ := o.try("REDISCLI_AUTH=" + redisPassword + " on n1 timeout 10 redis-cli -p 6380 get " + key) // an error is no number
		if n, err := strconv.Atoi(out); err != nil || n <= order {
			return fmt.Sprintf("%s is %q", key, out)
		}
		return ""
	})
}

// keepChecking calls check every two seconds for a duration.
func keepChecking(duration time.Duration, check func()) {
	ticker := time.NewTicker(2 * time.Second)
	defer ticker.Stop()
	for began := time.Now(); time.Since(began) < duration; <-ticker.C {
		check()
	}
}
