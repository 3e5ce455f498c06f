package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/seed"
)

// TestKills ends nodes with kill -9, one after another, the leader every
// third time: no child is lost, none runs twice, and no orphan stays behind.
func TestKills(t *testing.T) {
	c := startCluster(t, 3, "fast")
	text, paths := shopTree(9)
	c.Apply(text)
	c.Wait("first start", func(s apitype.Status) string { return c.MissingChildren(s, paths) })

	rng := seed.Rand(t)
	kills := need.Size(3, 24)
	var times []time.Duration
	leaders := 0
	for round := range kills {
		leader, victim := c.Leader(), c.Nodes[rng.IntN(3)]
		if round%3 == 0 {
			victim = leader
		}
		if victim == leader {
			leaders++
		}
		began := time.Now()
		c.Kill(victim)
		c.Wait(fmt.Sprintf("round %d: all children after %s died", round, victim.Name), func(s apitype.Status) string {
			for _, n := range s.Nodes {
				if n.Name == victim.Name && n.Status != "lost" {
					return victim.Name + " is still " + string(n.Status)
				}
			}
			return c.MissingChildren(s, paths)
		})
		times = append(times, time.Since(began))
		c.Start(victim)
		c.settledWithAllVoters()
	}
	c.Wait("end", func(s apitype.Status) string { return c.MissingChildren(s, paths) })
	slices.Sort(times)
	t.Logf("%d kills, %d of the leader: recovered in %v (median), %v (max)", kills, leaders, times[kills/2].Round(time.Millisecond), times[kills-1].Round(time.Millisecond))
}

// shopTree is a tree of n sleepers under several supervisors.
func shopTree(n int) (text string, paths []string) {
	var b strings.Builder
	b.WriteString("name: kills\nstrategy: one_for_one\nrestart_policy: {max_restarts: 5, max_seconds: 60, backoff: {fixed: 0s}}\nchildren:\n")
	for i, strategy := range []string{"one_for_one", "one_for_all", "rest_for_one"} {
		fmt.Fprintf(&b, "  - id: s%d\n    supervisor: {strategy: %s, restart_policy: {backoff: {fixed: 0s}}}\n    children:\n", i, strategy)
		for k := range n / 3 {
			fmt.Fprintf(&b, "      - {id: c%d, run: [sleep, \"100000\"], env: MARK}\n", k)
			paths = append(paths, fmt.Sprintf("kills/s%d/c%d", i, k))
		}
	}
	return b.String(), paths
}
