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

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/usage"
)

// NodeUsage is what a node and its children use.
type NodeUsage struct {
	ID    string `json:"id"`
	Node  string `json:"node" doc:"Its name"`
	Error string `json:"error,omitempty" doc:"Why there are no figures"`
	usage.Sample
}

type usageInput struct {
	Asked
	Path string `query:"path" maxLength:"8192" doc:"Only the children at or below this path, and their nodes" example:"shop/web"`
	Node string `query:"node" maxLength:"256" doc:"Only this node, by name or id"`
	All  bool   `query:"all" doc:"All children. Without all, path and node: those at 80 % of a limit or with one that is not enforced"`
}

func (s *Server) usageRoutes() {
	route := get("usage", "/v1/usage", "monitoring", "Processor time and memory that nodes and their children use")
	route.Description = "The figures are not replicated: each node that is alive is asked, and its answer is reused for some seconds."
	add(s, read, access.View, route, s.getUsage)
}

func (s *Server) getUsage(ctx context.Context, in *usageInput) (*answer[[]NodeUsage], error) {
	if visitOf(ctx).here {
		return &answer[[]NodeUsage]{s.index(), []NodeUsage{s.ownUsage(in.All)}}, nil
	}
	nodes, err := look(ctx, s, in.Asked, in.nodes)
	if err != nil {
		return nil, err
	}
	list := s.usageOf(ctx, nodes.Body, in.All || in.Path != "" || in.Node != "", usageTimeout)
	for i := range list {
		list[i].Children = childrenWith(list[i].Children, func(c *usage.ChildUsage) bool { return in.shows(c.Path) && in.covers(c.Path) })
	}
	return &answer[[]NodeUsage]{nodes.Index, list}, nil
}

func (in *usageInput) covers(path string) bool {
	rest, found := strings.CutPrefix(path, in.Path)
	return in.Path == "" || found && (rest == "" || rest[0] == '/')
}

// nodes returns the nodes to ask.
func (in *usageInput) nodes(p *picture) ([]fsm.Node, error) {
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
	if _, _, err := p.find(in.Path); err != nil {
		return nil, err
	}
	hosts := make(map[string]bool)
	for path, id := range p.v.Where() {
		hosts[id] = hosts[id] || in.covers(path)
	}
	return slices.DeleteFunc(nodes, func(n fsm.Node) bool { return !hosts[n.ID] }), nil
}

// aliveNodes returns copies, which may be used after the View.
func aliveNodes(v fsm.View) (nodes []fsm.Node) {
	for _, n := range v.Nodes() {
		if n.State == fsm.NodeAlive {
			nodes = append(nodes, *n)
		}
	}
	return nodes
}

func childrenWith(all []usage.ChildUsage, keep func(*usage.ChildUsage) bool) (kept []usage.ChildUsage) {
	for i := range all {
		if keep(&all[i]) {
			kept = append(kept, all[i])
		}
	}
	return kept
}

// ownUsage returns the figures of this node, with all children or the notable ones.
func (s *Server) ownUsage(all bool) NodeUsage {
	if s.cfg.Usage == nil {
		return NodeUsage{Error: "it measures nothing"}
	}
	u := NodeUsage{Sample: *s.cfg.Usage()}
	if !all {
		u.Children = childrenWith(u.Children, (*usage.ChildUsage).Notable)
	}
	return u
}

// The code below collects the usage of all nodes, when somebody wants it.

const (
	// An answer is reused for usageAge, and longer for each node that is asked and each child in it.
	usageAge      = 3 * time.Second
	usagePerNode  = 100 * time.Millisecond
	usagePerChild = time.Millisecond
	// usageGrace is how long it is still shown after that, while the next is on its way.
	usageGrace   = 30 * time.Second
	usageTimeout = 2 * time.Second
	maxUsageBody = 16 << 20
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
	usage   NodeUsage
	expires time.Time
	asking  chan struct{} // closed when the question under way is answered; nil if there is none
	first   chan struct{} // closed when there is an answer, or an error
}

// Usage returns the figures of the nodes that are alive, by name: with all their children, or only with
// those that are Notable. It answers from a cache, which it renews in the background; for nodes that are
// not in it, it waits at most wait. Callers must not change the children, nor be within a View.
func (s *Server) Usage(ctx context.Context, all bool, wait time.Duration) []NodeUsage {
	return s.usageOf(ctx, s.measuredNodes(), all, wait)
}

func (s *Server) measuredNodes() (nodes []fsm.Node) {
	if s.cfg.Usage != nil {
		s.machine(s.known(Asked{Stale: true})).View(func(v fsm.View) { nodes = aliveNodes(v) })
	}
	return nodes
}

// awaitUsage waits a moment until the figures that have expired are renewed. Who asks just once would
// else get those of the last one who asked.
func (s *Server) awaitUsage(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, nodeWait)
	defer cancel()
	for _, e := range s.renewUsage(s.measuredNodes(), false) {
		s.usages.mu.Lock()
		answered := e.asking
		if s.usages.mu.Unlock(); answered == nil {
			continue
		}
		select {
		case <-answered:
		case <-ctx.Done():
		}
	}
}

func (s *Server) usageOf(ctx context.Context, nodes []fsm.Node, all bool, wait time.Duration) []NodeUsage {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	list := make([]NodeUsage, len(nodes))
	for i, e := range s.renewUsage(nodes, all) {
		select {
		case <-e.first:
		case <-ctx.Done():
		}
		s.usages.mu.Lock()
		list[i] = e.usage
		s.usages.mu.Unlock()
		list[i].ID, list[i].Node = nodes[i].ID, nodes[i].Name
	}
	return list
}

// renewUsage returns the entries of nodes, and asks for those that have expired.
func (s *Server) renewUsage(nodes []fsm.Node, all bool) (entries []*usageEntry) {
	c, now := &s.usages, time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries == nil {
		c.entries = make(map[usageKey]*usageEntry)
	}
	maps.DeleteFunc(c.entries, func(_ usageKey, e *usageEntry) bool { return e.asking == nil && now.Sub(e.expires) > usageGrace })
	for i := range nodes {
		key := usageKey{nodes[i].ID, all}
		if c.entries[key] == nil {
			c.entries[key] = &usageEntry{usage: NodeUsage{Error: "it has not answered yet"}, first: make(chan struct{})}
		}
		e := c.entries[key]
		if entries = append(entries, e); e.asking == nil && now.After(e.expires) && s.ending.Err() == nil {
			e.asking = make(chan struct{})
			s.wg.Go(func() { c.store(e, s.fetchUsage(&nodes[i], all), len(nodes)) })
		}
	}
	return entries
}

func (c *usageCache) store(e *usageEntry, u NodeUsage, nodes int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e.expires.IsZero() {
		close(e.first)
	}
	close(e.asking)
	e.usage, e.asking = u, nil
	e.expires = time.Now().Add(usageAge + time.Duration(nodes)*(usagePerNode+time.Duration(len(u.Children))*usagePerChild))
}

func (s *Server) fetchUsage(n *fsm.Node, all bool) NodeUsage {
	if n.ID == s.cfg.Self.ID {
		return s.ownUsage(all)
	}
	var got [1]NodeUsage
	if err := s.getFromNode(n, fmt.Sprint("/v1/usage?all=", all), &got); err != nil {
		return NodeUsage{Error: "cannot ask it: " + err.Error()}
	}
	u := got[0]
	s.machine(s.known(Asked{Stale: true})).View(func(v fsm.View) { // a node speaks for its own children only
		u.Children = childrenWith(u.Children, func(c *usage.ChildUsage) bool { return v.Where()[c.Path] == n.ID })
	})
	return u
}

// getFromNode asks another node for what it has itself.
func (s *Server) getFromNode(n *fsm.Node, uri string, into any) error {
	ctx, cancel := context.WithTimeout(s.ending, usageTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.ID+uri, nil)
	if err != nil {
		return err
	}
	r.Header.Set(headerHere, "true")
	s.otherNodes.addrs.Store(n.ID, n.Address)
	res, err := s.otherNodes.transport.RoundTrip(r)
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
