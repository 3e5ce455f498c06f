package simtest

import (
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file has the tree of TestSuspicions, and what its operator does.

const siteTree = "site"

// siteFile has a child of each kind that gets a stand-in, and of each kind that must not. The first exit of front or of its
// sidecar would escalate. Nothing is rebalanced, so no process stops unless a plan gives a reason.
const siteFile = `
name: site
restart_policy: {max_restarts: 100, backoff: {fixed: 10ms}}
update: {min_ready: 2s, deadline: 20s}
children:
  - {id: web, run: [sim, VERSION], replicas: 1, ports: {main: 8001}}
  - {id: api, run: [sim, VERSION], replicas: 2, rebalance: false, ports: {main: 8002}}
  - {id: pool, pool: {size: 1, max: 3, template: {run: [sim], rebalance: false, ports: {main: 8003}}}}
  - id: group
    supervisor: {strategy: one_for_all}
    children:
      - {id: front, run: [sim], replicas: 1, ports: {main: 8004}, max_restarts: 0, on_exhausted: escalate}
      - {id: sidecar, run: [sim]}
  - {id: shop, run: [sim], replicas: 1, ports: {main: 8005}, uses: {DB: db}}
  - {id: db, run: [sim], ports: {main: 8006}, volumes: data}
  - {id: uploads, run: [sim], replicas: 1, ports: {main: 8007}, volumes: files}
  - {id: cache, run: [sim], ports: {main: 8008}}
  - {id: lock, run: [sim], replicas: 1, ports: {main: 8009}, exclusive: true}
  - {id: queue, run: [sim], replicas: 1, update: {order: start_first}}
  - {id: tenants, pool: {named: true, max: 100, template: {run: [sim], ports: {main: 8010}}}}
  - {id: report, run: [sim], schedule: every 3s}
`

// The children of the site.
const (
	siteWeb, siteAPI, sitePool, siteShop    = "site/web", "site/api", "site/pool", "site/shop"
	siteGroup, siteFront, siteSidecar       = "site/group", "site/group/front", "site/group/sidecar"
	siteDB, siteUploads, siteCache          = "site/db", "site/uploads", "site/cache"
	siteLock, siteQueue, siteNames, siteJob = "site/lock", "site/queue", "site/tenants", "site/report"
)

var (
	// withStandIns are the children that get a stand-in. The shop gets none while its database is silent.
	withStandIns = []string{siteWeb, siteAPI, sitePool, siteFront, siteShop}
	// withoutStandIns are the other children, except the job.
	withoutStandIns = []string{siteSidecar, siteDB, siteUploads, siteCache, siteLock, siteQueue, siteNames}
)

// site returns the tree with a version of web and api.
func site(version string) tree.Spec {
	parsed, err := spec.Parse("site.yaml", []byte(strings.ReplaceAll(siteFile, "VERSION", version)))
	if err != nil {
		panic(err) // the file is a constant
	}
	return parsed
}

// isAtOrBelow reports whether a path is that of a child, or of something below it.
func isAtOrBelow(path, child string) bool { return strings.HasPrefix(path+"/", child+"/") }

// longestSiteStart is the longest time that a program of the site takes to come up.
const longestSiteStart = 1500 * time.Millisecond

// drawSiteScripts draws how long the programs of the site take.
func (p *Plan) drawSiteScripts(r chance) {
	for _, child := range withStandIns {
		script := healthy
		script.UpAfter = oneOf(r, script.UpAfter, r.between(0, longestSiteStart))
		for number := range 4 {
			p.Scripts[fmt.Sprint(child, "/", number+1)] = script
		}
	}
}

// jobRun is how the job of the site behaves.
var jobRun = simproc.Script{Latency: time.Millisecond, Exit: true, ExitAfter: time.Second}

// drawSiteOperation draws something that an operator does with the site, or that happens to it.
func (p *Plan) drawSiteOperation(r chance, at time.Duration) Fault {
	node := fmt.Sprint("n", 1+r.IntN(p.Nodes))
	switch r.IntN(10) {
	case 0:
		return Fault{At: at, What: "apply", Tree: new(site(fmt.Sprint("v", r.Uint32())))}
	case 1:
		return Fault{At: at, What: "apply", Tree: new(site(simproc.Bad))}
	case 2:
		return Fault{At: at, What: oneOf(r, "verb-restart", "verb-move"), Path: oneOf(r, siteWeb+"/1", siteAPI+"/1", siteQueue+"/1")}
	case 3:
		return Fault{At: at, What: "drain", Who: node, For: r.between(time.Second, 20*time.Second)}
	case 4:
		return Fault{At: at, What: "scale", Path: sitePool, Count: 1 + r.IntN(3)}
	case 5, 6:
		return Fault{At: at, What: "add-names", Path: siteNames, To: fmt.Sprintf("t%08x-", r.Uint32())}
	case 7:
		return Fault{At: at, What: "leader-flap", Who: "leader", Count: 1}
	}
	return Fault{At: at, What: "kill-stand-ins"}
}

// killStandIns kills the second instance of the children that have one regular instance.
func (s *sim) killStandIns() {
	for _, child := range []string{siteWeb, siteFront, siteShop} {
		if s.killOnce(child + "/2") {
			s.countEffectiveFault("kill-stand-ins")
		}
	}
}

// machineRunning returns the machine with the oldest process of a child, or nil if there is none or it has no agent.
func (s *sim) machineRunning(child string) *machine {
	for _, l := range s.procs.Running() {
		if isAtOrBelow(l.Path, child) {
			return s.resolveTarget(l.Node)
		}
	}
	return nil
}
