package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/internal/wire/nodereport"
)

type usageInput struct {
	Asked
	Path string `query:"path" maxLength:"8192" doc:"Only the children at or below this path, and their nodes" example:"shop/web"`
	Node string `query:"node" maxLength:"256" doc:"Only this node, by name or id"`
	All  bool   `query:"all" doc:"List all children. Without all, path or node, only children at 80 % of a limit, or with a limit that is not enforced, are listed"`
	// OnlySleep is for other nodes. It measures nothing.
	OnlySleep bool `query:"only_sleep" hidden:"true"`
}

func (s *Server) getUsage(ctx context.Context, in *usageInput) (*answer[[]apitype.NodeUsage], error) {
	if requestInfoOf(ctx).here && in.OnlySleep {
		return &answer[[]apitype.NodeUsage]{s.replicaIndex(), []apitype.NodeUsage{{Sleep: s.ownSleep()}}}, nil
	}
	if requestInfoOf(ctx).here {
		own := s.monitoring.ownUsage(in.All)
		own.Stores = s.ownStoreProblems()
		return &answer[[]apitype.NodeUsage]{s.replicaIndex(), []apitype.NodeUsage{own}}, nil
	}
	nodes, err := s.answerRead(ctx, in.Asked, in.nodesToQuery)
	if err != nil {
		return nil, err
	}
	list := s.monitoring.collectUsage(ctx, nodes.Body, in.All || in.Path != "" || in.Node != "", usageTimeout)
	for i := range list {
		list[i].Stores, list[i].Disks, list[i].Network, list[i].Notices = nil, diskreport.NodeDisks{}, netmap.Faults{}, nil
		list[i].Traffic = nil
		list[i].Children = filterChildren(list[i].Children, func(c *nodereport.ChildUsage) bool { return in.mayShow(c.Path) && in.includesPath(c.Path) })
		list[i].Sleep = slices.DeleteFunc(slices.Clone(list[i].Sleep), func(run nodereport.Sleep) bool { return !in.mayShow(run.Path) || !in.includesPath(run.Path) })
	}
	return &answer[[]apitype.NodeUsage]{nodes.Index, list}, nil
}

func (in *usageInput) includesPath(path string) bool {
	rest, found := strings.CutPrefix(path, in.Path)
	return in.Path == "" || found && (rest == "" || rest[0] == '/')
}

func (in *usageInput) nodesToQuery(p *stateReader) ([]fsm.Node, error) {
	nodes := aliveNodes(p.v)
	if in.Node != "" {
		n, err := p.v.Node(in.Node)
		if err != nil {
			return nil, notFound("there is no node %q", in.Node)
		}
		nodes = []fsm.Node{*n}
	}
	if in.Path == "" {
		return nodes, nil
	}
	if _, _, err := p.findChild(in.Path); err != nil {
		return nil, err
	}
	hosts := make(map[string]bool)
	for path, id := range p.v.Where() {
		hosts[id] = hosts[id] || in.includesPath(path)
	}
	return slices.DeleteFunc(nodes, func(n fsm.Node) bool { return !hosts[n.ID] }), nil
}

// aliveNodes returns copies of the nodes that are alive, which may be used after the View.
func aliveNodes(v fsm.View) (nodes []fsm.Node) {
	for _, n := range v.Nodes() {
		if n.State == fsm.NodeAlive {
			nodes = append(nodes, *n)
		}
	}
	return nodes
}

func filterChildren(all []nodereport.ChildUsage, keep func(*nodereport.ChildUsage) bool) (kept []nodereport.ChildUsage) {
	for i := range all {
		if keep(&all[i]) {
			kept = append(kept, all[i])
		}
	}
	return kept
}

// ownUsage returns the usage of this node, with all children or only those that are Notable.
func (m *monitoring) ownUsage(all bool) apitype.NodeUsage {
	traffic := m.ownTraffic()
	u := apitype.NodeUsage{Sample: *m.node.Usage(), Traffic: traffic.URLs, Notices: noticesOfLimits(traffic.Limits)}
	u.Disks, u.Network = m.node.Disks(), m.node.Network()
	u.Notices = slices.Concat(m.node.Notices(), u.Notices, m.heartbeatNotices(), m.receiverNotices(), memoryNotices(u.Sample))
	if all {
		u.Sleep = m.ownSleep()
	} else {
		u.Children = filterChildren(u.Children, (*nodereport.ChildUsage).Notable)
	}
	return u
}

// The code below collects the usage of all nodes on demand.

const (
	// An answer is cached for usageAge, plus extra time that grows with the number of nodes and of
	// children.
	usageAge      = 3 * time.Second
	usagePerNode  = 100 * time.Millisecond
	usagePerChild = time.Millisecond
	// usageGrace is how long an expired answer is still shown while a new answer is being fetched.
	usageGrace   = 30 * time.Second
	usageTimeout = 2 * time.Second
	// usagePatience is how long awaitUsage waits. A new connection to a distant node needs several round trips, but a command
	// waits only a second for its list of problems.
	usagePatience = 700 * time.Millisecond
	maxUsageBody  = 16 << 20
)

type usageCache struct {
	mu      sync.Mutex
	entries map[usageKey]*usageEntry
}

type usageKey struct {
	node string
	all  bool
}

type usageEntry struct {
	usage    apitype.NodeUsage
	expires  time.Time
	fetching chan struct{} // closed when the current fetch ends; nil if there is none
	first    chan struct{} // closed when there is an answer, or an error
}

// clusterUsage returns the usage of the nodes that are alive, sorted by name. It includes all their children,
// or only those that are Notable. It answers from a cache, which it refreshes in the background, and
// waits at most wait for nodes that are not cached yet. Callers must not modify the children, and must
// not call it within a View.
func (m *monitoring) clusterUsage(ctx context.Context, all bool, wait time.Duration) []apitype.NodeUsage {
	return m.collectUsage(ctx, m.measuredNodes(), all, wait)
}

func (m *monitoring) measuredNodes() (nodes []fsm.Node) {
	m.machineFor(m.stateWithoutLeader(Asked{Stale: true})).View(func(v fsm.View) { nodes = aliveNodes(v) })
	return nodes
}

// awaitUsage waits briefly until expired cache entries are refreshed. Otherwise a client that asks only
// once would get the values that were fetched for the previous client.
func (m *monitoring) awaitUsage(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, usagePatience)
	defer cancel()
	for _, e := range m.refreshUsage(m.measuredNodes(), false) {
		m.usages.mu.Lock()
		answered := e.fetching
		m.usages.mu.Unlock()
		if answered == nil {
			continue
		}
		select {
		case <-answered:
		case <-ctx.Done():
		}
	}
}

func (m *monitoring) collectUsage(ctx context.Context, nodes []fsm.Node, all bool, wait time.Duration) []apitype.NodeUsage {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	list := make([]apitype.NodeUsage, len(nodes))
	for i, e := range m.refreshUsage(nodes, all) {
		select {
		case <-e.first:
		case <-ctx.Done():
		}
		m.usages.mu.Lock()
		list[i] = e.usage
		m.usages.mu.Unlock()
		list[i].ID, list[i].Node = nodes[i].ID, nodes[i].Name
	}
	return list
}

// refreshUsage returns the cache entries of the nodes, and starts fetching those that have expired.
func (m *monitoring) refreshUsage(nodes []fsm.Node, all bool) (entries []*usageEntry) {
	c, now := &m.usages, time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries == nil {
		c.entries = make(map[usageKey]*usageEntry)
	}
	maps.DeleteFunc(c.entries, func(_ usageKey, e *usageEntry) bool { return e.fetching == nil && now.Sub(e.expires) > usageGrace })
	for i := range nodes {
		key := usageKey{nodes[i].ID, all}
		if c.entries[key] == nil {
			c.entries[key] = &usageEntry{usage: apitype.NodeUsage{Error: "it has not answered yet"}, first: make(chan struct{})}
		}
		e := c.entries[key]
		entries = append(entries, e)
		if e.fetching == nil && now.After(e.expires) && m.stopping.Err() == nil {
			e.fetching = make(chan struct{})
			m.fetches.Go(func() { c.store(e, m.fetchUsage(&nodes[i], all), len(nodes)) })
		}
	}
	return entries
}

func (c *usageCache) store(e *usageEntry, u apitype.NodeUsage, nodes int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e.expires.IsZero() {
		close(e.first)
	}
	close(e.fetching)
	e.usage, e.fetching = u, nil
	e.expires = time.Now().Add(usageAge + time.Duration(nodes)*(usagePerNode+time.Duration(len(u.Children))*usagePerChild))
}

func (m *monitoring) fetchUsage(n *fsm.Node, all bool) apitype.NodeUsage {
	if n.ID == m.self.ID {
		return m.ownUsage(all)
	}
	var got [1]apitype.NodeUsage
	if err := m.getFromNode(n, fmt.Sprint("/v1/usage?all=", all), &got); err != nil {
		return apitype.NodeUsage{Error: "cannot ask it: " + err.Error()}
	}
	u := got[0]
	m.machineFor(m.stateWithoutLeader(Asked{Stale: true})).View(func(v fsm.View) { // a node may report only on its own children
		u.Children = filterChildren(u.Children, func(c *nodereport.ChildUsage) bool { return v.Where()[c.Path] == n.ID })
		u.Sleep = slices.DeleteFunc(u.Sleep, func(run nodereport.Sleep) bool { return v.Where()[run.Path] != n.ID })
	})
	return u
}

// getFromNode sends a GET request that another node answers from its own data, and decodes the JSON
// answer.
func (m *monitoring) getFromNode(n *fsm.Node, uri string, into any) error {
	ctx, cancel := context.WithTimeout(m.stopping, usageTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.ID+uri, nil)
	if err != nil {
		return err
	}
	r.Header.Set(headerHere, "true")
	m.otherNodes.addrs.Store(n.ID, n.Address)
	res, err := m.otherNodes.transport.RoundTrip(r)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return errors.New(http.StatusText(res.StatusCode))
	}
	body, err := io.ReadAll(io.LimitReader(res.Body, maxUsageBody))
	if err != nil {
		return err
	}
	return json.Unmarshal(body, into)
}
