package daemontest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

const (
	redisPassword = "change-me" // as in examples/orders/redis.conf
	redisVolume   = "orders/data"
	clockFormat   = "15:04:05.000"

	ordersSource = sources + "/examples/orders"
)

// orders is a site that runs examples/orders.
type orders struct {
	*site
	balancer *balancer
	logs     string   // the folder for logs
	commands *os.File // the log of the operator's commands
	table    *tabwriter.Writer

	// What should be running.
	release  string
	replicas int
	drained  *lab.Node
}

func newOrders(t *testing.T) *orders {
	logs := filepath.Join(lab.Root(), "bin", "test-app")
	if err := errors.Join(os.RemoveAll(logs), os.MkdirAll(logs, 0o755)); err != nil {
		t.Fatal(err)
	}
	commands, err := os.Create(filepath.Join(logs, "commands.log"))
	if err != nil {
		t.Fatal(err)
	}
	o := &orders{logs: logs, commands: commands, table: tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0), replicas: 3}
	fmt.Fprintln(o.table, "\nSTEP\tDURATION\tREQUESTS\tFAILED\tSLOWEST\tRESULT")
	t.Cleanup(func() {
		if err := errors.Join(o.table.Flush(), commands.Close()); err != nil {
			t.Error(err)
		}
	})
	o.site = newSiteWithLogs(t, logs)
	o.balancer = startBalancer(t, o.Nodes)
	return o
}

// planned runs one row of the table, during which no request may fail.
func (o *orders) planned(name string, do func()) {
	o.T.Helper()
	o.runRow(name, false, do)
}

// outage runs one row of the table, during which requests may fail because Redis is stopped or its machine is lost.
func (o *orders) outage(name string, do func()) {
	o.T.Helper()
	o.runRow(name, true, do)
}

func (o *orders) runRow(name string, mayFail bool, do func()) {
	began, isComplete := time.Now(), false
	fmt.Fprintf(o.commands, "\n%s === %s\n", began.Format(clockFormat), name)
	defer func() { // also after a fatal error, so that the table shows where it happened
		counts, repeated := o.balancer.takeTally(), o.balancer.takeRepeatedOrders()
		result := "ok"
		switch {
		case !isComplete:
			result = "FAIL: not completed"
		case len(repeated) > 0:
			result = "FAIL: data was lost"
			o.T.Errorf("%s: Redis has given out %d order numbers twice, the first is %d", name, len(repeated), repeated[0])
		case mayFail:
			result = "ok, requests may fail"
		case len(counts.failures) > 0:
			result = "FAIL: requests failed"
			o.T.Errorf("%s: %d requests failed, first:\n%s", name, len(counts.failures), strings.Join(counts.failures[:min(10, len(counts.failures))], "\n"))
		}
		fmt.Fprintln(o.commands, strings.Join(counts.failures, "\n"))
		fmt.Fprintf(o.table, "%s\t%.0f s\t%d\t%d\t%.1f s\t%s\n",
			name, time.Since(began).Seconds(), counts.requests, len(counts.failures), counts.slowest.Seconds(), result)
		if strings.HasPrefix(result, "FAIL") {
			o.saveDiagnosis(name)
		}
	}()
	do()
	isComplete = true
}

// saveDiagnosis writes what the cluster knows about the application to a file in the folder for logs.
func (o *orders) saveDiagnosis(row string) {
	out, _ := o.try(`set +e; sw status; sw tree; sw ports; sw volumes; sw events --since 5m
		for child in redis web worker report nginx; do sw why orders/$child; sw logs -n 60 orders/$child; done`) // the output has any errors
	file := filepath.Join(o.logs, strings.ReplaceAll(row, " ", "-")+".log")
	if err := os.WriteFile(file, []byte(out), 0o644); err != nil {
		o.T.Error(err)
	}
}

// operate runs an operator's command, checks its exit code, and returns its output.
func (o *orders) operate(script string, wantCode int) string {
	o.T.Helper()
	fmt.Fprintf(o.commands, "%s $ %s\n", time.Now().Format(clockFormat), script)
	out, err := o.try(script)
	code := 0
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		code = exit.ExitCode()
	} else if err != nil {
		o.T.Fatal(err)
	}
	fmt.Fprintf(o.commands, "%s\n%s exit code %d\n", out, time.Now().Format(clockFormat), code)
	if code != wantCode {
		o.T.Fatalf("%s: exit code %d, want %d\n%s", script, code, wantCode, out)
	}
	return out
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

// describeTrouble returns what status says, unless that is "All right" or only that the machine is busy.
func (o *orders) describeTrouble() string {
	out, err := o.try("sw status --check && sw status")
	if err == nil && strings.Contains(out, "All right") {
		return ""
	}
	if kinds, _ := o.listProblems(); len(kinds) > 0 && len(withoutBusyMachine(kinds)) == 0 {
		return ""
	}
	return "it says:\n" + out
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

// usableNodes returns the nodes that are not drained.
func (o *orders) usableNodes() []*lab.Node {
	return slices.DeleteFunc(slices.Clone(o.Nodes), func(n *lab.Node) bool { return n == o.drained })
}

// waitForBalancer waits until the load balancer uses exactly the nodes that are not drained.
func (o *orders) waitForBalancer() {
	o.T.Helper()
	poll.Until(o.T, "the health route to answer 200 on exactly the nodes that are not drained", func() bool {
		return slices.Equal(o.balancer.healthyNodes(), o.usableNodes())
	})
}

// waitUntilServing waits until the expected release has answered a further second of requests in a row.
func (o *orders) waitUntilServing() {
	o.T.Helper()
	const want = int(time.Second / requestInterval)
	o.waitForBalancer()
	began := o.balancer.latest()
	poll.Wait(o.T, "responses from "+o.release, func() string {
		if p := o.balancer.latest(); p.release != o.release || p.inARow < want || p.newestOrder < began.newestOrder+want {
			return fmt.Sprintf("%+v", p)
		}
		return ""
	})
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

// problems is listProblems without the problems of a busy machine.
func (o *orders) problems() (kinds []string, out string) {
	o.T.Helper()
	kinds, out = o.listProblems()
	return withoutBusyMachine(kinds), out
}

// withoutBusyMachine removes the kinds of problem that other programs on the test machine can cause.
func withoutBusyMachine(kinds []string) []string {
	return slices.DeleteFunc(kinds, func(kind string) bool { return kind == "node_saturated" || kind == "disk_slow" })
}

// listProblems returns the kinds of the warnings and critical problems that status lists, and its output.
func (o *orders) listProblems() (kinds []string, out string) {
	o.T.Helper()
	out, _ = o.try("sw status --check --json 2>/dev/null") // it exits with code 1 if there is a problem
	var list struct {
		Problems []struct{ Kind, Severity string }
	}
	if err := json.Unmarshal([]byte(out), &list); err != nil {
		o.T.Fatalf("status --check --json: %v\n%s", err, out)
	}
	for _, p := range list.Problems {
		if p.Severity != "note" {
			kinds = append(kinds, p.Kind)
		}
	}
	return kinds, out
}

// watchProcesses returns a function that fails the test if one of these children no longer has the
// process that it has now. A path also stands for its instances.
func (o *orders) watchProcesses(paths ...string) (requireSame func()) {
	o.T.Helper()
	before := lab.Workers(o.status())
	maps.DeleteFunc(before, func(path string, _ api.ChildStatus) bool {
		return !slices.Contains(paths, path) && !slices.Contains(paths, filepath.Dir(path))
	})
	if len(before) < len(paths) {
		o.T.Fatalf("some of %q do not exist: %+v", paths, before)
	}
	return func() {
		o.T.Helper()
		now := lab.Workers(o.status())
		for path, was := range before {
			if is := now[path]; is.Status != "running" || is.PID != was.PID {
				o.T.Fatalf("%s should have kept running as process %d: %+v", path, was.PID, is)
			}
		}
	}
}

// keepChecking calls check every two seconds for a duration.
func keepChecking(duration time.Duration, check func()) {
	ticker := time.NewTicker(2 * time.Second)
	defer ticker.Stop()
	for began := time.Now(); time.Since(began) < duration; <-ticker.C {
		check()
	}
}
