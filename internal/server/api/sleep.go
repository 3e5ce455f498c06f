package api

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/tree"
)

// This file says which workers are asleep. The log does not know that, so their nodes are asked.

const (
	// A node's answer is reused for sleepAge, and for longer if it has many sleepers.
	sleepAge         = 100 * time.Millisecond
	sleepAgePerChild = time.Millisecond / 2
	// sleepWait is how long a read waits for the nodes.
	sleepWait = 500 * time.Millisecond
)

// sleepCache has the latest request to each node, by the node's id.
type sleepCache struct {
	mu     sync.Mutex
	byNode map[string]*sleepFetch
}

// sleepFetch is a request for the sleepers of a node. The other fields may be read once done is closed.
type sleepFetch struct {
	done    chan struct{}
	list    []nodereport.Sleep
	err     error
	expires time.Time
}

func (f *sleepFetch) isDone() bool {
	select {
	case <-f.done:
		return true
	default:
		return false
	}
}

// idleOf returns the value of the key idle for a worker.
func (p *stateReader) idleOf(path string) time.Duration {
	if t := p.v.Tree(tree.TreeName(path)); t != nil {
		if program := t.Program(path); program != nil {
			return program.Idle
		}
	}
	return 0
}

// maySleep reports whether a worker runs, but need not have a process.
func (p *stateReader) maySleep(c tree.Status) bool {
	return c.Phase == tree.PhaseRunning && p.idleOf(c.Path) > 0
}

// ownSleep returns the runs of this node that have been asleep, sorted by path.
func (s *localState) ownSleep() []nodereport.Sleep {
	if s.relay == nil {
		return nil
	}
	list := s.relay.ListSleep()
	if len(list) == 0 {
		return nil
	}
	pids := make(map[string]int)
	for _, p := range s.node.Live() {
		pids[p.Name] = p.PID
	}
	for i := range list {
		list[i].PID = pids[list[i].Path]
	}
	return list
}

// listOwnSleepers returns the paths of the workers that are asleep on this node.
func (s *localState) listOwnSleepers() map[string]bool {
	paths := make(map[string]bool)
	for _, run := range s.ownSleep() {
		paths[run.Path] = run.IsAsleep()
	}
	return paths
}

// addSleepToTrees is addSleep for all children of the trees.
func (m *monitoring) addSleepToTrees(ctx context.Context, trees ...apitype.TreeStatus) {
	var children []*apitype.ChildStatus
	for _, t := range trees {
		for i := range t.Children {
			if t.Children[i].Idle > 0 {
				children = append(children, &t.Children[i])
			}
		}
	}
	m.addSleep(ctx, children...)
}

// addSleep says which of the children are asleep, and corrects their pids. A worker that may sleep gets no pid if its node
// does not answer. Do not call addSleep within a View.
func (m *monitoring) addSleep(ctx context.Context, children ...*apitype.ChildStatus) {
	children = slices.DeleteFunc(children, func(c *apitype.ChildStatus) bool { return !c.MaySleep() })
	if len(children) == 0 {
		return
	}
	hosts := make(map[string]bool)
	for _, c := range children {
		hosts[c.Node] = hosts[c.Node] || !c.Unreachable
	}
	lists := m.collectSleep(ctx, slices.DeleteFunc(m.measuredNodes(), func(n fsm.Node) bool { return !hosts[n.Name] }))
	for _, c := range children {
		list, hasAnswered := lists[c.Node]
		switch run := nodereport.FindSleep(list, c.Path, c.Epoch); {
		case run != nil:
			c.PID, c.Asleep, c.AsleepSince, c.Wakes = run.PID, run.IsAsleep(), run.AsleepSince, run.Wakes
		case !hasAnswered:
			c.PID = 0
		}
	}
}

// clusterSleep returns the result of ownSleep by node id. It asks only the nodes that have a worker with idle, and leaves out
// those that do not answer in time. Do not call clusterSleep within a View.
func (m *monitoring) clusterSleep(ctx context.Context) map[string][]nodereport.Sleep {
	var nodes []fsm.Node
	m.machineFor(m.stateWithoutLeader(Asked{Stale: true})).View(func(v fsm.View) { nodes = listHostsOfSleepers(v) })
	ctx, cancel := context.WithTimeout(ctx, otherNodeTimeout)
	defer cancel()
	byName, byID := m.collectSleep(ctx, nodes), make(map[string][]nodereport.Sleep)
	for _, n := range nodes {
		if list := byName[n.Name]; len(list) > 0 {
			byID[n.ID] = list
		}
	}
	return byID
}

// listHostsOfSleepers returns copies of the nodes that are alive, and run a worker with idle.
func listHostsOfSleepers(v fsm.View) []fsm.Node {
	hosts := make(map[string]bool)
	for _, name := range v.TreeNames() {
		for c := range v.Tree(name).Inspect() {
			if spec := c.Spec(); c.Phase() == tree.PhaseRunning && spec != nil && spec.Program != nil && spec.Program.Idle > 0 {
				hosts[c.Node()] = true
			}
		}
	}
	return slices.DeleteFunc(aliveNodes(v), func(n fsm.Node) bool { return !hosts[n.ID] })
}

// collectSleep returns the result of ownSleep on each node that answers in time, by the node's name.
func (m *monitoring) collectSleep(ctx context.Context, nodes []fsm.Node) map[string][]nodereport.Sleep {
	ctx, cancel := context.WithTimeout(ctx, sleepWait)
	defer cancel()
	fetches := make(map[string]*sleepFetch)
	for i := range nodes {
		fetches[nodes[i].Name] = m.startSleepFetch(&nodes[i])
	}
	lists := make(map[string][]nodereport.Sleep)
	for name, f := range fetches {
		select {
		case <-f.done:
		case <-ctx.Done():
		}
		if f.isDone() && f.err == nil {
			lists[name] = f.list
		}
	}
	return lists
}

// startSleepFetch returns the current request to a node, or starts one.
func (m *monitoring) startSleepFetch(n *fsm.Node) *sleepFetch {
	c := &m.sleepers
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, f := range c.byNode {
		if f.isDone() && time.Now().After(f.expires) {
			delete(c.byNode, id)
		}
	}
	if f := c.byNode[n.ID]; f != nil {
		return f
	}
	if c.byNode == nil {
		c.byNode = make(map[string]*sleepFetch)
	}
	f := &sleepFetch{done: make(chan struct{})}
	if m.stopping.Err() != nil {
		return f
	}
	c.byNode[n.ID] = f
	m.fetches.Go(func() {
		defer close(f.done)
		f.list, f.err = m.fetchSleep(n)
		f.expires = time.Now().Add(sleepAge + time.Duration(len(f.list))*sleepAgePerChild)
	})
	return f
}

func (m *monitoring) fetchSleep(n *fsm.Node) ([]nodereport.Sleep, error) {
	if n.ID == m.self.ID {
		return m.ownSleep(), nil
	}
	var got [1]apitype.NodeUsage
	err := m.getFromNode(n, "/v1/usage?only_sleep=true", &got) // a cluster with the key idle has no node that would refuse this
	return got[0].Sleep, err
}

// writeSleepMetrics writes the metrics of the runs that have been asleep.
func writeSleepMetrics(w *metrics.Writer, all []nodereport.Sleep) {
	asleep := make(map[string]float64)
	for i := range all {
		name := tree.TreeName(all[i].Path)
		count := asleep[name] // a tree whose sleepers are all awake has the value 0
		if all[i].IsAsleep() {
			count++
		}
		asleep[name] = count
	}
	for _, name := range sortedKeys(asleep) {
		w.Put(metrics.ChildrenAsleep, asleep[name], name)
	}
	all = sortBySiblings(all, func(s *nodereport.Sleep) string { return s.Path })
	all = all[:min(len(all), maxChildSeries)]
	for i := range all {
		w.Flag(metrics.ChildAsleep, all[i].IsAsleep(), tree.TreeName(all[i].Path), all[i].Path)
	}
	for i := range all {
		w.Put(metrics.ChildWakes, float64(all[i].Wakes), tree.TreeName(all[i].Path), all[i].Path)
	}
}
