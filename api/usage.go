package api

import (
	"context"
	"slices"
	"strings"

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
