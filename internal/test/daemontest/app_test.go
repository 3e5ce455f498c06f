package daemontest

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

const (
	// wrongSecretTime is long enough for an instance to reach its restart limit.
	wrongSecretTime = 40 * time.Second
	powerCutTime    = 2 * time.Minute
	drainTimeout    = time.Minute // the default
	// recoveryLimit is how long requests may still fail after the machines are back.
	recoveryLimit = 30 * time.Second

	nextVersion = "99.0.0"
)

// TestApp takes examples/orders through the life of an application, under constant client load.
func TestApp(t *testing.T) {
	nextBinary := filepath.Join(t.TempDir(), "selfware-node")
	if err := lab.Build(lab.Root(), nextBinary, "-trimpath", "-ldflags", "-X main.version="+nextVersion); err != nil {
		t.Fatal(err)
	}
	o := newOrders(t)
	o.deploy()
	o.runSteps([]step{
		{"update", o.update},
		{"broken-update", o.applyBrokenUpdate},
		{"wrong-secret", o.setWrongSecret},
		{"rollback", o.rollBack},
		{"scale", o.scale},
		{"drain", o.drainNodeWithoutRedis},
		{"drain-redis", o.drainNodeOfRedis},
		{"power-cut", o.cutPowerOfRedis},
		{"upgrade", func() { o.upgradeNodes(nextBinary) }},
		{"restore", o.restoreIntoNewCluster},
	})
}

func (o *orders) deploy() {
	o.planned("deploy", func() {
		o.release = "v1"
		o.sh("echo orders >> /srv/trees")       // a failed test prints the logs of these trees
		o.expect("sw access ca", "CERTIFICATE") // a new cluster refuses secrets until it has made its keys
		o.operate("printf "+redisPassword+" | sw secret set orders/redis", 0)
		o.applyRelease(o.release, "", 0)
		o.waitForBalancer()
		o.balancer.startRequests(o.T)
		o.waitUntilAllRight()
	})
}

func (o *orders) update() {
	o.planned("update", func() {
		requireSame := o.watchProcesses("orders/redis", "orders/nginx")
		o.release = "v2"
		o.applyRelease(o.release, "", 0)
		o.waitUntilAllRight()
		requireSame()
	})
}

func (o *orders) applyBrokenUpdate() {
	o.planned("broken update", func() {
		requireSame := o.watchProcesses("orders/redis", "orders/web", "orders/worker", "orders/nginx")
		out := o.applyRelease("v3", "import a_module_that_is_not_installed", 1)
		if !strings.Contains(out, "rolled back") {
			o.T.Fatalf("apply does not say that the update was rolled back:\n%s", out)
		}
		o.waitUntilWorking()
		// The warning about the rollback stays for an hour, unless an operator clears it.
		poll.Wait(o.T, "the rollback to be the only problem", func() string {
			if kinds, out := o.problems(); !slices.Equal(kinds, []string{"update_reverted"}) {
				return out
			}
			return ""
		})
		o.operate("sw reset orders", 0)
		if trouble := o.describeTrouble(); trouble != "" {
			o.T.Fatalf("status is not all right after the reset: %s", trouble)
		}
		requireSame()
	})
}

func (o *orders) setWrongSecret() {
	o.planned("wrong secret", func() {
		requireSame := o.watchProcesses("orders/redis", "orders/web", "orders/worker", "orders/nginx")
		o.operate("printf wrong | sw secret set orders/redis", 0)
		keepChecking(wrongSecretTime, requireSame)
		if kinds, out := o.problems(); !slices.Contains(kinds, "update_halted") || !strings.Contains(out, "secret set orders/redis") {
			o.T.Fatalf("status does not say that the update has halted, and which secret to set:\n%s", out)
		}
	})
	o.planned("right secret", func() {
		o.operate("printf "+redisPassword+" | sw secret set orders/redis", 0)
		o.waitUntilAllRight()
	})
}

func (o *orders) rollBack() {
	if o.release == "v1" { // ONLY has left out the update
		o.update()
	}
	o.planned("rollback", func() {
		requireSame := o.watchProcesses("orders/redis", "orders/nginx")
		o.release = "v1"
		o.deleteSource()
		o.operate("sw rollout history orders; sw rollout revert orders --to 1 --yes --wait --timeout 3m", 0)
		o.waitUntilAllRight()
		requireSame()
	})
}

func (o *orders) scale() {
	requireSame := o.watchProcesses("orders/redis", "orders/web", "orders/worker", "orders/nginx")
	for _, replicas := range []int{5, 3} {
		o.planned(fmt.Sprint("scale to ", replicas), func() {
			o.replicas = replicas
			o.operate(fmt.Sprint("sw scale orders/web ", replicas), 0)
			o.waitUntilAllRight()
			requireSame()
		})
	}
}

func (o *orders) drainNodeWithoutRedis() {
	redisNode, _ := o.find("orders/redis")
	n, _ := o.find("orders/worker") // the node with the most to move
	if n == redisNode {
		n = o.Node(o.other(redisNode))
	}
	requireSame := o.watchProcesses("orders/redis")
	o.planned("drain", func() { o.drain(n) })
	o.planned("undrain", func() {
		o.undrain()
		requireSame()
	})
}

func (o *orders) drainNodeOfRedis() {
	n, _ := o.find("orders/redis")
	o.planned("drain Redis's node", func() {
		if out := o.drain(n); !strings.Contains(out, redisVolume) {
			o.T.Fatalf("drain does not name the volume that moves:\n%s", out)
		}
	})
	o.planned("undrain Redis's node", func() {
		newHome, _ := o.find("orders/redis")
		requireSame := o.watchProcesses("orders/redis")
		o.undrain()
		requireSame()
		o.requireRedisOn(newHome)
	})
}

// drain drains a node, checks that nothing runs there when the command has exited, and returns its output.
func (o *orders) drain(n *lab.Node) string {
	o.drained = n
	out := o.operate(fmt.Sprintf("sw drain %s --timeout %v", n.Name, drainTimeout), 0)
	for path, child := range lab.Workers(o.status()) {
		if child.Node == n.Name && child.Status == "running" {
			o.T.Fatalf("after the drain, %s still runs %s", n.Name, path)
		}
	}
	o.waitUntilWorking()
	return out
}

func (o *orders) undrain() {
	o.operate("sw undrain "+o.drained.Name, 0)
	o.drained = nil
	o.waitUntilAllRight()
}

func (o *orders) cutPowerOfRedis() {
	n, _ := o.find("orders/redis")
	var survivors []string
	for path, child := range lab.Workers(o.status()) {
		if child.Node != n.Name && slices.Contains([]string{"orders/web", "orders/nginx"}, filepath.Dir(path)) {
			survivors = append(survivors, path)
		}
	}
	requireSame := o.watchProcesses(survivors...)
	o.outage("Redis's machine is off", func() {
		o.cutPower(n)
		keepChecking(powerCutTime, requireSame)
		if out := o.operate("sw status", 0); !strings.Contains(out, n.Name+" is lost") {
			o.T.Fatalf("status does not list the lost node:\n%s", out)
		}
		o.requireUnavailableVolume()
	})
	o.outage("the machine boots", func() {
		o.connect(n)
		o.Start(n)
		o.waitForRecovery()
		requireSame()
	})
	o.planned("replicas spread out", func() {
		o.waitUntilAllRight()
		o.requireRedisOn(n)
	})
}

// waitForRecovery waits until requests succeed again after an outage.
func (a *app) waitForRecovery() {
	began := time.Now()
	a.waitUntilServing()
	if took := time.Since(began); took > recoveryLimit {
		a.T.Fatalf("the application served again after %v, want at most %v", took, recoveryLimit)
	}
}

// requireUnavailableVolume checks that Redis waits for its data, and that status says how to go on.
func (o *orders) requireUnavailableVolume() {
	o.operate("sw status; sw volumes", 0)
	poll.Wait(o.T, "status to list the volume and the way to replace it", func() string {
		kinds, out := o.problems()
		if !slices.Contains(kinds, "volume_unavailable") || !strings.Contains(out, "volumes import "+redisVolume) {
			return out
		}
		return ""
	})
	if redis := lab.Workers(o.status())["orders/redis"]; redis.Status == "running" {
		o.T.Fatalf("Redis runs without its data: %+v", redis)
	}
}

func (o *orders) upgradeNodes(binary string) {
	o.planned("upgrade all nodes", func() {
		requireSame := o.watchProcesses("orders/redis", "orders/web", "orders/worker", "orders/nginx")
		for _, n := range o.Nodes {
			o.operate(fmt.Sprintf("on %s %q upgrade --data %q", n.Name, binary, n.Dir), 0)
			o.waitUntilServing()
		}
		o.expect("sw nodes --json | grep -o '\"version\": *\""+nextVersion+"' | wc -l", "3")
		o.waitUntilAllRight()
		requireSame()
	})
}

// restoreIntoNewCluster follows docs/reference/recovery.md. Only the backup, the recovery code and an export of Redis's
// volume are left: the machines lose their data dirs and their stores, and the operator loses the source.
func (o *orders) restoreIntoNewCluster() {
	oldHome, _ := o.find("orders/redis")
	newHome := o.Node(o.other(oldHome))
	o.planned("backup", func() {
		o.deleteSource()
		o.operate("umask 077; sw recovery-code > /srv/code; sw raft snapshot save /srv/backup --with-files", 0)
		o.waitUntilServing()
	})
	o.outage("restore into a new cluster", func() {
		// Redis stays stopped after the export, so the archive must have every confirmed order.
		o.operate("sw stop orders/redis; sw volumes export "+redisVolume+" /srv/redis.tar", 0)
		for _, n := range o.Nodes {
			o.cutPower(n)
		}
		for _, n := range o.Nodes {
			o.sh("rm -r " + n.Dir + " " + filepath.Join(o.stores, n.Name))
			o.connect(n)
		}
		o.formCluster()
		o.operate("sw raft snapshot restore /srv/backup --yes --recovery-code-file /srv/code", 0)
		o.requireUnavailableVolume()
		o.operate("sw volumes import "+redisVolume+" /srv/redis.tar --replace --node "+newHome.Name, 0)
		o.waitForRecovery()
	})
	o.planned("after the restore", func() {
		o.waitUntilAllRight()
		o.requireRedisOn(newHome)
	})
}
