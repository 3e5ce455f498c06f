package webtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// Trees of the stories.
const (
	Shop = `name: shop
strategy: rest_for_one
restart_policy: {max_restarts: 5, max_seconds: 60}
on_exhausted: {retry_after: 30s}
children:
  - {id: store, run: store, cpu: 1, memory: 2GiB}
  - id: web
    supervisor: {strategy: one_for_one, restart_policy: {max_restarts: 5, max_seconds: 60}}
    children:
      - {id: api, run: api, cpu: 500m, memory: 200MiB, limits: {memory: 256MiB}, nodes: [n3], move_after: 100, exclusive: true}
      - {id: mail, run: mail}
  - {id: jobs, pool: {size: 9, max: 20, template: {run: job, cpu: 250m, memory: 512MiB}}}
`
	Pay = `name: pay
restart_policy: {max_restarts: 2, max_seconds: 30}
update: {parallel: 1, min_ready: 20s, auto_revert: false}
children:
  - {id: ledger, run: ledger}
  - {id: gateway, run: gateway}
  - {id: worker, run: worker-1, nodes: [n2]}
`
	Blog = `edition: 2
name: blog
children:
  - {id: db, run: db, volumes: [data], ports: {sql: 5432}, nodes: [n1], cpu: 2, memory: 4GiB}
  - id: web
    run: web-1 --port $(PORT)
    env: {THEME: plain}
    replicas: 3
    cpu: 500m
    memory: 1GiB
    update: {canary: 1}
    ports: {http: {at: 8080, publish: 80}}
    uses: {DB: blog/db}
  - {id: backup, run: backup, schedule: "*/20 * * * *", uses: {DB: blog/db}}
`
)

// Ways for a run to end.
var (
	Exit3       = tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: 3}
	OutOfMemory = tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitKilled, Signal: "SIGKILL", OOM: tree.OOMLimit, Detail: "out of memory: killed at its limit of 256 MiB"}
)

// Crawl is a tree with so many children, below four supervisors.
func Crawl(children int) string {
	file := "name: crawl\nchildren:\n"
	for i, name := range []string{"eu", "us", "asia", "africa"} {
		file += fmt.Sprintf("  - {id: %s, run: crawl, replicas: %d}\n", name, children*(4-i)/10)
	}
	return file
}

// BadConfig makes pay fail.
func (c *Cluster) BadConfig() {
	for range 3 {
		c.Write("pay/worker", "cannot open /etc/pay.conf: permission denied")
		c.End("pay/worker", Exit3)
	}
}

// Leak has shop/web/api run out of memory.
func (c *Cluster) Leak() {
	c.log("shop/web/api", fmt.Sprintf("run %d started", c.Status("shop/web/api").Restarts+1), true)
	for _, line := range []string{"listening on :8080", "cache: 0.4 M entries", "cache: 1.9 M entries"} {
		c.Write("shop/web/api", line)
		c.Pass(4 * time.Second)
	}
	c.End("shop/web/api", OutOfMemory)
}

// HaltUpdate applies a version of pay that fails.
func (c *Cluster) HaltUpdate() {
	c.Apply(strings.Replace(Pay, "worker-1", "worker-2", 1))
	c.Pass(5 * time.Second)
	c.End("pay/worker", Exit3)
}

// Night is a cluster that has lost a node, in which one tree has failed and another runs out of memory.
func Night(t testing.TB, more ...string) *Cluster {
	c := New(t, []spec.Fault{{At: 38 * time.Minute, Node: "n3"}}, append([]string{Shop, Pay}, more...)...)
	c.Pass(43 * time.Minute)
	c.Leak()
	c.Pass(8 * time.Minute)
	c.BadConfig()
	c.Pass(3 * time.Minute)
	for range 3 {
		c.Leak()
	}
	return c
}

// LostDatabase is a cluster that has lost n1 with the database of blog, so that blog/web is not ready. The tree pay has
// failed for another reason.
func LostDatabase(t testing.TB) *Cluster {
	c := New(t, []spec.Fault{{At: 2 * time.Minute, Node: "n1"}}, Blog, Pay)
	c.Pass(2 * time.Minute)
	for _, path := range []string{"blog/web/1", "blog/web/2", "blog/web/3"} {
		event := tree.ChildEvent{Path: path, Epoch: c.Status(path).Epoch, Type: tree.EventStarted, NotReady: "status 503"}
		c.must(c.Submit(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{event}}))
	}
	c.BadConfig()
	c.Pass(3 * time.Minute)
	return c
}

// Canary is a cluster in which one of three instances of blog/web has been updated to revision 2.
func Canary(t testing.TB) *Cluster {
	c := New(t, nil, Blog)
	c.Pass(30 * time.Minute)
	c.Apply(strings.NewReplacer("web-1", "web-2", "plain", "winter").Replace(Blog))
	c.Pass(5 * time.Minute)
	return c
}

// Markup is text that a page must not interpret.
const Markup = `</samp></title><img src=x onerror="document.title='run'"><script>document.title='run'</script>` + "\x1b[31m\u202e"

// Hostile is a cluster with Markup wherever a program or a person can put text.
func Hostile(t testing.TB) *Cluster {
	c := New(t, nil, Shop, Pay)
	c.Verb("pause", "shop/web", Markup)
	for range 3 {
		c.Write("pay/worker", Markup+strings.Repeat("x", 300))
		c.End("pay/worker", tree.ChildEvent{Type: tree.EventCrashed, Detail: Markup})
	}
	c.must(c.Submit(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n2", On: true}, By: Markup}))
	c.Pass(time.Minute) // nothing may be placed on the next node, which the simulation does not play
	odd := link.Node{ID: "odd", Name: `<img src=x>"'&?#`, Boot: "1", BootSeq: 1, Version: Markup, Labels: map[string]string{"rack": Markup}}
	c.must(c.Submit(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: odd}}))
	return c
}
