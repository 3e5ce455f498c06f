package core

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// expectSignalled checks which workers have an order to stop.
func (p player) expectSignalled(want string) {
	p.t.Helper()
	var got []string
	for _, n := range p.tree.nodes.root.workersInSubtree() {
		if n.life.orderedAction() == tree.Halt {
			got = append(got, strings.TrimPrefix(n.path, "t/"))
		}
	}
	p.expect(want, strings.Join(got, " "))
}

const (
	clientChain = "t\n  db port=1\n  api port=2 uses=t/db:p1\n  web replicas=2 starts_after=api:ready\n  other"
	clientPair  = "t\n  db port=1\n  web uses=t/db"
)

func TestStopWaitsForClients(t *testing.T) {
	// A step is a directive, or "=" with the workers that must have an order to stop.
	for name, c := range map[string]struct{ spec, steps string }{
		"chain":                    {clientChain, "stop t; =web/1 web/2 other; stopped t/web/2; =web/1 other; stopped t/web/1; =api other; stopped t/api; =db other"},
		"delete":                   {clientPair, "delete; =web; stopped t/web; =db"},
		"delete during the wait":   {clientPair, "stop t; at 20s; delete; =web; at 30s; advance; =db web"},
		"below level 7":            {clientChain, "level 6; stop t; =db api web/1 web/2 other"},
		"one limit for all":        {clientChain, "stop t; at 29s; stopped t/other; =web/1 web/2; at 30s; advance; =db api web/1 web/2"},
		"the middle crashes":       {clientChain, "stop t; crash t/api; =web/1 web/2 other"},
		"the middle was stopped":   {clientChain, "stop t/api; stopped t/api; stop t; =web/1 web/2 other"},
		"separate commands":        {clientPair, "stop t/web; stop t/db; =db web"},
		"an earlier command":       {clientPair, "stop t/web; stop t; =db web"},
		"restart":                  {clientPair, "restart t at-once; =db web"},
		"a client that restarts":   {clientPair, "restart t/web; stop t; =web; stopped t/web; =db"},
		"start during the wait":    {clientPair, "stop t; start t; =web; stopped t/web; =db"},
		"a server in its backoff":  {"t backoff=fixed:10s\n  db port=1\n  web uses=t/db", "crash t/db; stop t; =db web"},
		"cycle":                    {"t\n  a port=1 uses=t/b\n  b port=2 uses=t/a\n  c uses=t/a", "stop t; =c; stopped t/c; =a b"},
		"peers":                    {"t\n  a replicas=2 port=1 uses=t/a\n  b", "stop t; =a/1 a/2 b"},
		"against the strategy":     {"t rest_for_one\n  a uses=t/b\n  b port=1", "stop t; =b; stopped t/b; =a"},
		"past an empty supervisor": {"t rest_for_one\n  a uses=t/b\n  p pool=0:2\n  b port=1", "stop t; =b"},
		"another tree":             {"t\n  db port=1\n  web uses=u/db", "stop t; =db web"},
		"one supervisor":           {"t\n  g supervisor\n    db port=1\n    api uses=t/g/db\n  web uses=t/g/db", "stop t/g; =g/api; stopped t/g/api; =g/db"},
		"a server with replicas":   {"t\n  db replicas=2 port=1\n  web uses=t/db", "stop t; =web; stopped t/web; =db/1 db/2"},
		"against a strategy above": {"t rest_for_one\n  a uses=t/g/b\n  g supervisor\n    b port=1", "stop t; =g/b; stopped t/g/b; =a"},
		"a running job":            {"t\n  db port=1\n  job temporary schedule=@hourly uses=t/db", "run-job t/job; settle now; stop t; =job; stopped t/job; =db"},
		"an idle job":              {"t\n  db port=1\n  job temporary schedule=@hourly uses=t/db", "stop t; =db"},
		"a lost client":            {clientPair, "move t/web to=n2; settle nodes=(n1,n2); stop t; lose n2; =db"},
		"a client with a lease": {
			"t\n  db port=1 exclusive\n  web exclusive uses=t/db", "move t/web to=n2; settle nodes=(n1,n2); stop t; lose n2 leased; =web; lose n2; =db",
		},
		"a later sibling of the client": {
			"t\n  db port=1\n  g supervisor rest_for_one\n    web uses=t/db\n    other", "stop t; =g/other; crash t/g/web; =db g/other",
		},
		"a second stop without the client": {
			"t\n  g supervisor\n    db port=1\n    cache\n  web uses=t/g/db", "stop t; start t; stop t/g; =g/cache web",
		},
		"a new leader": {clientPair, "stop t; restore; level 7; at 30s; advance; =db web"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, dependencyLevel, c.spec, "boot nodes=(n1)")
			for step := range strings.SplitSeq(c.steps, "; ") {
				if want, isCheck := strings.CutPrefix(step, "="); isCheck {
					p.expectSignalled(want)
					continue
				}
				p.play(step)
				p.refresh() // a restored tree must go on in the same way
			}
		})
	}
}

const migratingTree = "t max=0\n  db\n  migrate transient starts_after=db:ready\n  web starts_after=migrate:finished on_exhausted=30s retry_max=5m"

func TestStopWaitsThroughAFinishedMigration(t *testing.T) {
	p := newPlayerAt(t, dependencyLevel, migratingTree, "boot nodes=(n1)", "exit t/migrate", "settle", "at 1m", "stop t")
	p.expectSignalled("web")
	p.expect("t/web its stop waits for up to 30s until t/web has exited, which depends on it", pair(p.tree.AwaitedSibling("t/db")))
	p.expect("1m30s true", pair(p.tree.NextAt()))
	p.refresh()
	p.expect("1m30s true", pair(p.twin.NextAt()))
	p.play("stopped t/web")
	p.expect("0s false", pair(p.tree.NextAt()))
}

func TestEachStopHasItsOwnLimit(t *testing.T) {
	const spec = "t\n  a supervisor\n    db port=1\n    web uses=t/a/db\n  b supervisor\n    db port=2\n    web uses=t/b/db"
	p := newPlayerAt(t, dependencyLevel, spec, "boot nodes=(n1)", "stop t/a", "at 10s", "stop t/b")
	p.expect("30s true", pair(p.tree.NextAt()))
	p.play("at 30s", "advance")
	p.expectSignalled("a/db a/web b/web")
	p.expect("40s true", pair(p.tree.NextAt()))
}

func TestWaitForAClientEndsOnTimeDuringAnUpdate(t *testing.T) {
	const spec = "t update=1:1m\n  g supervisor\n    db port=1\n    web uses=t/g/db\n  other"
	for stopAt, want := range map[string]string{"10s": "40s true", "50s": "1m0s true"} {
		p := newPlayerAt(t, dependencyLevel, spec, "boot nodes=(n1)")
		p.edit(spec + " run=2")
		p.play("settle now", "at "+stopAt, "stop t/g")
		p.expect(want, pair(p.tree.NextAt()))
	}
}

// The update waits only for a migration that it has removed. The delete ends that migration, but completes no update.
func TestUpdateDoesNotGoOnDuringADelete(t *testing.T) {
	const spec = "t update=1:10s\n  db port=1\n  web uses=t/db"
	p := newPlayerAt(t, dependencyLevel, spec+"\n  m transient\n  api starts_after=m:finished", "compose", "start", "settle now")
	p.edit(spec)
	p.play("settle now", "delete")
	p.expect("30s true", pair(p.tree.NextAt()))
	p.play("at 30s", "advance")
	p.expectSignalled("db web")
	r, _ := p.tree.Rollout()
	p.expect("updating", r.Phase)
}

func TestRemovedWorkerWaitsForNoClient(t *testing.T) {
	p := newPlayerAt(t, dependencyLevel, clientPair, "boot nodes=(n1)", "stop t")
	p.edit("t\n  web uses=t/db")
	_, order, _ := p.tree.Order("t/db")
	p.expect(string(tree.Halt), order.Action)
}

func TestStopWaitsForARemovedClient(t *testing.T) {
	p := newPlayerAt(t, dependencyLevel, clientPair, "boot nodes=(n1)", "stop t")
	p.edit("t\n  db port=1")
	p.expectSignalled("")
	p.play("stopped t/web")
	p.expectSignalled("db")
}

func TestWaitForAClientEndsInAnotherCluster(t *testing.T) {
	p := newPlayerAt(t, dependencyLevel, clientPair, "boot nodes=(n1)", "at 1h", "delete")
	restored := restore(t, marshal(t, p.tree.State().Uproot("elsewhere", time.Second)))
	restored.SetLevel(dependencyLevel)
	_, err := restored.Step(tree.NodeLost{Node: "elsewhere"}, tree.Stamp{Index: 100, Time: time.Second})
	p.expect("<nil> true 0s false", err, restored.Gone(), pair(restored.NextAt()))
}

func TestStopWaitsForClientsFromLevel7(t *testing.T) {
	for level, want := range map[int]string{dependencyLevel - 1: "db web", dependencyLevel: "web"} {
		newPlayerAt(t, level, clientPair, "boot", "stop t").expectSignalled(want)
	}
}
