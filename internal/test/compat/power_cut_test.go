package compat

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/test/unplug"
)

// onlyInstance is the path of the site's instance in TestMixedClusterSurvivesPowerCut.
const onlyInstance = "site/web/1"

// TestMixedClusterSurvivesPowerCut cuts the power of the node that has a site's only instance. That node runs another version
// than the leader, and visitors come through a node of each version. The previous release cannot read a suspicion, so the site
// must wait for the loss of the node. Once the upgrade is finished, the same fault gives it a stand-in.
func TestMixedClusterSurvivesPowerCut(t *testing.T) {
	for name, isLeaderUpgraded := range map[string]bool{"present-leads": true, "previous-leads": false} {
		t.Run(name, func(t *testing.T) {
			need.Program(t, "nft")
			if !inNamespacesWithRelease(t) {
				return
			}
			old, now := previousAndPresent(t)
			m := startEmpty(t, old, string(gossip.DefaultProfile))
			upgraded, remaining, home := m.Nodes[0], m.Nodes[1:], m.Nodes[2]
			leader := upgraded
			m.takeOver(upgraded, now)
			if !isLeaderUpgraded {
				m.Settled()
				m.takeOver(home, now)
				leader, remaining, home.Bin = remaining[0], remaining[:1], now.bin
			}
			self, err := os.Executable()
			if err != nil {
				t.Fatal(err)
			}
			visitors := startTraffic(t, startSite(m.Cluster, self, "replicas: 1, rebalance: false, nodes: [n3]")[:2])

			m.lead(leader)
			m.failOverWithoutSuspicion(home, visitors)
			for _, p := range remaining {
				m.takeOver(p, now)
				m.Settled()
			}
			m.Bin = now.bin
			m.CLI("upgrade", "--finish", "--yes", "--data", leader.Dir)
			waitForLevel(m.Cluster, fsm.MaxLevel)
			moveChild(m.Cluster, onlyInstance, home)
			m.failOverToStandIn(home, visitors)
		})
	}
}

// failOverWithoutSuspicion cuts the power of the site's node until the site runs elsewhere.
func (m *mixed) failOverWithoutSuspicion(home *lab.Node, visitors *traffic) {
	m.T.Helper()
	restore := m.cutPower(home)
	m.Wait("the failover of the site", func(s apitype.Status) string {
		if child := lab.Workers(s)[onlyInstance]; child.Status != "running" || child.Node == home.Name {
			return fmt.Sprintf("it is %s on %s", child.Status, child.Node)
		}
		return ""
	})
	poll.Wait(m.T, "answers after the failover", expectMoreAnswers(visitors))
	restore()
	m.requireFirstLevel()
	events := m.listEvents()
	if !strings.Contains(events, "silent for") && !strings.Contains(events, "no session for") {
		m.T.Errorf("the node was not lost because of its silence:\n%s", events)
	}
	if strings.Contains(events, "suspect") {
		m.T.Errorf("before the upgrade is finished, a node was suspect:\n%s", events)
	}
	m.checkAfterPowerCut(visitors)
}

// failOverToStandIn cuts the power of the site's node until a stand-in has answered visitors.
func (m *mixed) failOverToStandIn(home *lab.Node, visitors *traffic) {
	m.T.Helper()
	restore := m.cutPower(home)
	missingAnswers := expectMoreAnswers(visitors)
	m.Wait("answers of a stand-in before the loss of "+home.Name, func(s apitype.Status) string {
		if workers := lab.Workers(s); !hasRunningExtra(s) || workers[onlyInstance].Node != home.Name {
			return fmt.Sprintf("the children are %+v", workers)
		}
		return missingAnswers()
	})
	restore()
	if events := m.listEvents(); !strings.Contains(events, "node "+home.Name+" is suspect") {
		m.T.Errorf("the node was not suspect:\n%s", events)
	}
	m.waitForOnlyInstance()
	m.checkAfterPowerCut(visitors)
}

// cutPower kills the node that has the site, so that the other nodes get no packet from it, not even a reset. restore starts
// the node again, and waits until it has rejoined the cluster.
func (m *mixed) cutPower(home *lab.Node) (restore func()) {
	m.T.Helper()
	if node := m.waitForOnlyInstance().Node; node != home.Name {
		m.T.Fatalf("the site is on %s, want %s", node, home.Name)
	}
	plugIn, err := unplug.Address(home.IP)
	if err != nil {
		m.T.Fatal(err)
	}
	m.Kill(home)
	return func() {
		m.T.Helper()
		if err := plugIn(); err != nil {
			m.T.Fatal(err)
		}
		m.Start(home)
		m.agents[home]++
		m.Wait("the return of "+home.Name, func(s apitype.Status) string { return lab.MissingVoters(s, len(m.Nodes)) })
		m.Settled()
	}
}

// waitForOnlyInstance waits until the site has one process, and no extra instance.
func (m *mixed) waitForOnlyInstance() apitype.ChildStatus {
	m.T.Helper()
	return lab.Workers(m.Wait("the site's only instance", func(s apitype.Status) string {
		if workers := lab.Workers(s); len(workers) != 1 {
			return fmt.Sprintf("the children are %+v", workers)
		}
		return m.MissingChildren(s, []string{onlyInstance})
	}))[onlyInstance]
}

func hasRunningExtra(s apitype.Status) bool {
	return slices.ContainsFunc(s.Trees[0].Children, func(c apitype.ChildStatus) bool { return c.Extra && c.Status == "running" })
}

// expectMoreAnswers returns a check that passes once each target has answered a request that was sent after this call.
func expectMoreAnswers(visitors *traffic) func() (missing string) {
	before := visitors.counts()
	return func() string {
		for i, count := range visitors.counts() {
			if count < before[i]+2 { // one request was under way
				return visitors.targets[i].address + " has not answered"
			}
		}
		return ""
	}
}

// listEvents returns the sentences of the cluster's events, one in each line.
func (m *mixed) listEvents() string {
	m.T.Helper()
	var events []apitype.Event
	poll.NoError(m.T, "the events", func() error { return lab.Get(m.Nodes[0].API()+"/v1/events?since=0&limit=1000", &events) })
	var text strings.Builder
	for _, e := range events {
		fmt.Fprintln(&text, e.Sentence)
	}
	return text.String()
}

// checkAfterPowerCut checks the requests of the visitors, the checksums of the replicas, and the logs.
func (m *mixed) checkAfterPowerCut(visitors *traffic) {
	m.T.Helper()
	if err := visitors.err(); err != nil {
		m.T.Errorf("%s: %v", m.versions(), err)
	}
	poll.Wait(m.T, "equal states on all replicas", func() string {
		all := m.hashes()
		differs := func(h hash) bool { return h.Index != all[0].Index || h.Hash.Hash != all[0].Hash.Hash }
		if len(all) != len(m.Nodes) || slices.ContainsFunc(all, differs) {
			return fmt.Sprintf("the checksums are %+v", all)
		}
		return ""
	})
	for _, p := range m.Nodes {
		m.readLog(p)
	}
}
