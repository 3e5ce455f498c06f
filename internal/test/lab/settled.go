package lab

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/decide"
)

// Settled waits until the cluster is ready for the next fault, and returns its status. Then each
// running node
//
//   - answers on its own API, and knows the same leader as the other nodes;
//   - is alive for the leader, and does not have to catch up with the log;
//   - if it runs an exclusive child, has renewed its lease in a session with that leader.
//
// The leader's status alone is not enough: it calls a node alive for a while after the agent has died,
// and before the next agent listens. The API does not show sessions, so the session of a node
// without exclusive children is not checked. Orders for such a node wait until it has a session.
func (c *Cluster) Settled() apitype.Status {
	c.T.Helper()
	var renewals renewalWatch
	return c.Wait("the cluster to settle", func(s apitype.Status) string {
		for _, n := range c.RunningNodes() {
			if missing := describeUnsettled(s, n); missing != "" {
				renewals = renewalWatch{}
				return missing
			}
		}
		if renewals.leases == nil || renewals.term != s.Cluster.Term {
			renewals = renewalWatch{term: s.Cluster.Term, began: time.Now(), leases: make(map[*Node]leaseEnd)}
		}
		missing := ""
		for _, n := range c.RunningNodes() {
			if runsExclusiveChild(s, n) && !renewals.hasRenewed(n, decide.TimesOf(gossip.Profile(c.profile))) {
				missing = n.Name + " has not renewed its lease"
			}
		}
		return missing
	})
}

// describeUnsettled returns "" if a node is alive, answers for itself and knows the leader of s.
func describeUnsettled(s apitype.Status, n *Node) string {
	var health apitype.Health
	if err := Get(n.API()+"/v1/health", &health); err != nil {
		return err.Error()
	}
	// A worker node knows its leader only by id.
	isKnownLeader := func(listed apitype.NodeStatus) bool {
		return listed.Name == s.Cluster.Leader && (health.Leader == listed.Name || health.Leader == listed.ID)
	}
	if health.Node != n.Name || !slices.ContainsFunc(s.Nodes, isKnownLeader) {
		return fmt.Sprintf("the leader is %q, but %s reports %+v", s.Cluster.Leader, n.Name, health)
	}
	// The status may also list a former node of the same name.
	isReady := func(listed apitype.NodeStatus) bool {
		return listed.Name == n.Name && (listed.Status == "alive" || listed.Status == "paused") && listed.Behind == 0
	}
	if !slices.ContainsFunc(s.Nodes, isReady) {
		return fmt.Sprintf("%s is not alive, or is behind: %+v", n.Name, s.Nodes)
	}
	return ""
}

func runsExclusiveChild(s apitype.Status, n *Node) bool {
	for _, child := range Workers(s) {
		if child.Exclusive && child.Status == "running" && child.Node == n.Name {
			return true
		}
	}
	return false
}

// renewalWatch finds out which nodes have renewed their lease since it began, within one term.
type renewalWatch struct {
	term   uint64
	began  time.Time
	leases map[*Node]leaseEnd // as first seen
}

func (w *renewalWatch) hasRenewed(n *Node, times decide.Times) bool {
	now, ok := readLeaseEnd(n.PID())
	if !ok {
		// Only root can see the lease. For others, leave the agent time to connect and to renew.
		return time.Since(w.began) > times.Ping+times.Renew
	}
	first, seen := w.leases[n]
	if !seen {
		w.leases[n] = now
		return false
	}
	return now.earliest > first.latest
}

// leaseEnd has bounds for the end of a lease, on the clock of linux.BootTime. Both are 0 without a lease.
type leaseEnd struct{ earliest, latest time.Duration }

// readLeaseEnd reads the timer with which a keeper kills exclusive children when the lease ends. Each
// renewal sets that timer again. ok is false if the keeper's descriptors cannot be read.
func readLeaseEnd(keeper int) (end leaseEnd, ok bool) {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fdinfo/*", keeper)) // the pattern is valid
	for _, file := range files {
		before := linux.BootTime()
		text, _ := os.ReadFile(file) // the descriptor may have been closed
		if !strings.Contains(string(text), fmt.Sprintf("clockid: %d\n", unix.CLOCK_BOOTTIME)) {
			continue
		}
		_, value, _ := strings.Cut(string(text), "it_value: ")
		var seconds, nanoseconds time.Duration
		if _, err := fmt.Sscanf(value, "(%d, %d)", &seconds, &nanoseconds); err != nil {
			continue
		}
		left := seconds*time.Second + nanoseconds
		if left == 0 {
			return leaseEnd{}, true
		}
		return leaseEnd{before + left, linux.BootTime() + left}, true
	}
	return leaseEnd{}, false
}
