package compat

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

const (
	// common is at how many log indexes the hashes of all replicas are compared.
	common = 5
	// profile is the slow one: on a busy machine a lease of the others may run out, and
	// their exclusive children end, whatever the versions are.
	profile = "wan"
)

// mixed is a cluster whose nodes run several versions.
type mixed struct {
	*lab.Cluster
	tree   tree
	client client
	calm   []string             // processes that nobody touches
	runs   map[*lab.Node]string // which version
	agents map[*lab.Node]int    // how many have begun there
	marks  map[*lab.Node]int    // what of its log has been read
	leader string               // as it was last seen
	level  int                  // at the start
}

// startEmpty starts three nodes of a version, without a tree or a client.
func startEmpty(t *testing.T, b build, profile string) *mixed {
	t.Helper()
	logs := folder("logs", t.Name())
	if err := os.RemoveAll(logs); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(logs, 0o755); err != nil {
		t.Fatal(err)
	}
	m := &mixed{runs: make(map[*lab.Node]string), agents: make(map[*lab.Node]int), marks: make(map[*lab.Node]int)}
	m.Cluster = lab.StartCluster(t, lab.Config{Bin: b.bin, Nodes: 3, Profile: profile, Logs: logs})
	for _, p := range m.Nodes {
		m.runs[p], m.agents[p] = b.version, 1
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("at the end: %s", m.versions())
		}
	})
	m.level = m.Status().Cluster.Level
	return m
}

// start starts three nodes of a version, with a tree and a client that writes.
func start(t *testing.T, b build, children int) *mixed {
	t.Helper()
	m := startEmpty(t, b, profile)
	m.tree = tree{calm: children, dir: t.TempDir()}
	m.Submit(m.tree.text(0))
	m.Wait("first start", func(s apitype.Status) string {
		m.calm = m.untouched()
		if missing := m.calmRuns(s); missing != "" || len(m.calm) == children {
			return missing
		}
		return fmt.Sprintf("%d children have %d processes: some still take their locks", children, len(m.calm))
	})
	m.Settled()
	m.client = client{tree: m.tree, mark: m.ExpandMark, nodes: m.Nodes}
	m.client.start(t)
	return m
}

// versions says which version runs where.
func (m *mixed) versions() string {
	var all []string
	for _, p := range m.Nodes {
		leads := ""
		if p.Name == m.leader {
			leads = ", leads"
		}
		all = append(all, fmt.Sprintf("%s (%s%s)", p.Name, m.runs[p], leads))
	}
	return strings.Join(all, " ")
}

// calmRuns says what keeps the children that nobody touches from running.
func (m *mixed) calmRuns(s apitype.Status) string {
	running := 0
	for _, t := range s.Trees {
		for _, child := range t.Children {
			if child.Supervisor || !strings.HasPrefix(child.Path, "shop/calm/") {
				continue
			}
			if child.Status != "running" {
				return fmt.Sprintf("%s is %s (%s)", child.Path, child.Status, child.Reason)
			}
			running++
		}
	}
	if running != m.tree.calm {
		return fmt.Sprintf("%d of %d children", running, m.tree.calm)
	}
	return ""
}

// untouched are the processes of those children.
func (m *mixed) untouched() []string {
	return slices.DeleteFunc(m.DescribeProcesses(), func(p string) bool { return !m.tree.stays(p) })
}

// upgrade takes a node over to another version, and checks that nobody notices.
func (m *mixed) upgrade(p *lab.Node, b build) {
	m.T.Helper()
	others := m.agentsBut(p)
	m.takeOver(p, b)
	if now := m.agentsBut(p); now != others {
		// An agent exits if a write to its disk takes too long.
		message := fmt.Sprintf("%s: other agents than that of %s have changed: %s, then %s", m.versions(), p.Name, others, now)
		m.SkipIfStarved(message)
		m.T.Error(message)
	}
	m.check()
}

// takeOver does what an operator does for an upgrade.
func (m *mixed) takeOver(p *lab.Node, b build) {
	m.T.Helper()
	was, began := m.runs[p], time.Now()
	out, errOut, code := lab.Run(m.T, b.bin, "upgrade", "--data", p.Dir, "--binary", b.bin)
	if code != 0 {
		message := fmt.Sprintf("%s: cannot upgrade %s from %s to %s: exit %d\n%s%s", m.versions(), p.Name, was, b.version, code, out, errOut)
		m.SkipIfStarved(message) // the new agent has 10 s to start
		m.T.Fatal(message)
	}
	m.runs[p] = b.version
	m.agents[p]++
	m.T.Logf("%s from %s to %s within %v: %s", p.Name, was, b.version, time.Since(began).Round(time.Millisecond), m.versions())
}

func (m *mixed) agentsBut(p *lab.Node) string {
	var all []string
	for _, other := range m.Nodes {
		if other != p {
			all = append(all, fmt.Sprintf("%s %d", other.Name, m.AgentPID(other)))
		}
	}
	return strings.Join(all, ", ")
}

// check looks at all that must hold after each step.
func (m *mixed) check() {
	m.T.Helper()
	written, _, _ := m.client.says()
	m.Wait(m.versions(), func(s apitype.Status) string {
		m.leader = s.Cluster.Leader
		now, _, _ := m.client.says()
		if now < written+3 {
			return fmt.Sprintf("%d requests succeeded since", now-written)
		}
		return cmp.Or(lab.MissingVoters(s, len(m.Nodes)), m.wrongVersion(s), m.calmRuns(s))
	})
	m.Settled()
	m.RequireSameProcesses(m.versions(), m.calm, m.untouched())
	if err := m.equal(); err != nil {
		m.T.Errorf("%s: %v", m.versions(), err)
	}
	m.checkNoWriteIsLost()
	if _, _, refused := m.client.says(); len(refused) > 0 {
		m.T.Errorf("%s: requests were refused:\n%s", m.versions(), strings.Join(refused, "\n"))
	}
	if twice := m.tree.twice(); twice != "" {
		m.T.Errorf("%s: %s", m.versions(), twice)
	}
	for _, p := range m.Nodes {
		m.readLog(p)
	}
	if m.T.Failed() {
		m.T.FailNow()
	}
}

// checkNoWriteIsLost compares the revision of the client's ledger with the writes that the cluster has confirmed.
func (m *mixed) checkNoWriteIsLost() {
	m.T.Helper()
	confirmed, revision := m.client.confirmedEntries(), 0
	for _, t := range m.Settled().Trees {
		if t.Name == "ledger" {
			revision = int(t.Revision)
		}
	}
	if revision < confirmed {
		m.T.Errorf("%s: %d writes to the ledger were confirmed, but it has revision %d", m.versions(), confirmed, revision)
	}
}

func (m *mixed) wrongVersion(s apitype.Status) string {
	for i, n := range s.Nodes {
		if want := m.runs[m.Nodes[i]]; n.Version != want {
			return fmt.Sprintf("%s says that it runs %s, not %s", n.Name, n.Version, want)
		}
	}
	return ""
}

// equal compares the states of all replicas until it has seen them at several indexes. With a
// large state or a busy machine the replicas are rarely at one index, so after a while it pauses the client.
func (m *mixed) equal() error {
	seen := make(map[uint64]map[string]string) // by index: hash by node
	var differs error
	began, paused := time.Now(), false
	late := poll.Try(func() string {
		if !paused && time.Since(began) > 5*time.Second {
			m.client.turn.Lock()
			paused = true
		}
		for _, h := range m.hashes() {
			if seen[h.Index] == nil {
				seen[h.Index] = make(map[string]string)
			}
			seen[h.Index][h.node] = h.Hash.Hash
		}
		same := 0
		for index, by := range seen {
			for node, hash := range by {
				if first := by[m.Nodes[0].Name]; first != "" && hash != first {
					differs = fmt.Errorf("after log entry %d the state of %s is not that of %s: %v", index, node, m.Nodes[0].Name, by)
					return ""
				}
			}
			if len(by) == len(m.Nodes) {
				same++
			}
		}
		if same < common {
			return fmt.Sprintf("all replicas were seen at only %d same indexes, of %d", same, len(seen))
		}
		return ""
	})
	if paused {
		m.client.turn.Unlock()
	}
	if late != "" {
		return errors.New(late)
	}
	return differs
}

type hash struct {
	apitype.Hash
	node string
}

// hashes asks all nodes at once. One that does not answer is left out.
func (m *mixed) hashes() []hash {
	all := make([]hash, len(m.Nodes))
	var asked sync.WaitGroup
	for i, p := range m.Nodes {
		asked.Go(func() {
			if lab.Get(p.API()+"/v1/hash", &all[i].Hash) == nil {
				all[i].node = p.Name
			}
		})
	}
	asked.Wait()
	return slices.DeleteFunc(all, func(h hash) bool { return h.node == "" })
}

// bad is what no log may say. That an agent has begun is counted.
var (
	bad   = regexp.MustCompile(`must stop|panic:|its children stay|has exited; its children keep running|not equal to the majority|replicas differ|unknown field|unknown type`)
	begun = regexp.MustCompile(`msg="node runs"`)
)

// skipLog passes over what a node has logged, as is to be expected, of a build that it went
// back from: two more agents have begun, if that one came so far.
func (m *mixed) skipLog(p *lab.Node) {
	m.T.Helper()
	text, err := os.ReadFile(m.LogFile(p))
	if err != nil {
		m.T.Fatal(err)
	}
	m.marks[p], m.agents[p] = len(text), len(begun.FindAll(text, -1))
}

// readLog looks through what a node has logged since it was last read.
func (m *mixed) readLog(p *lab.Node) {
	m.T.Helper()
	text, err := os.ReadFile(m.LogFile(p))
	if err != nil {
		m.T.Fatal(err)
	}
	for line := range strings.Lines(string(text[m.marks[p]:])) {
		if bad.MatchString(line) {
			m.T.Errorf("%s: the log of %s says: %s", m.versions(), p.Name, line)
		}
	}
	m.marks[p] = len(text)
	if n := len(begun.FindAll(text, -1)); n != m.agents[p] {
		m.T.Errorf("%s: %d agents have begun on %s, not %d", m.versions(), n, p.Name, m.agents[p])
	}
}

// lead makes a node the leader, unless an election has done that already.
func (m *mixed) lead(p *lab.Node) {
	m.T.Helper()
	if m.Settled().Cluster.Leader != p.Name {
		m.CLI("raft", "transfer", p.Name, "--data", m.Nodes[0].Dir)
	}
	m.WaitForLeader(p)
	m.Settled()
}

// restore saves the state and puts it back, as a snapshot that the leader's build wrote. It
// waits for the end of a round of requests, which belong together.
func (m *mixed) restore() {
	m.T.Helper()
	m.client.turn.Lock()
	defer m.client.turn.Unlock()
	file := filepath.Join(m.tree.dir, "state")
	m.CLI("raft", "snapshot", "save", file, "--data", m.Nodes[0].Dir)
	m.CLI("raft", "snapshot", "restore", file, "--yes", "--data", m.Nodes[0].Dir)
	m.tree.restored = true
	m.calm = m.untouched()
}

// inOrder gives the nodes with the leader first, or last.
func (m *mixed) inOrder(leaderFirst bool) []*lab.Node {
	m.T.Helper()
	order := slices.Clone(m.Nodes)
	leader := m.Leader()
	slices.SortStableFunc(order, func(a, b *lab.Node) int {
		switch {
		case a == b || a != leader && b != leader:
			return 0
		case (a == leader) == leaderFirst:
			return -1
		}
		return 1
	})
	return order
}
