package placement

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/selfware/selfware/tree"
)

// choose picks one of the nodes that fit (there is at least one) by the preferences in the
// package comment, and says which rule decided.
func (p *planner) choose(req tree.Request, fit []int) (best int, why string) {
	if req.Home != "" {
		return fit[0], "its own node"
	}
	if req.Only != "" {
		return fit[0], "the node that was asked for"
	}
	if i, rank := p.preferred(req.Placement.Nodes, fit); i >= 0 {
		return i, fmt.Sprintf("preferred node %d of %d", rank+1, len(req.Placement.Nodes))
	}
	if req.Last != "" && !slices.Contains(req.Avoid, req.Last) {
		for _, i := range fit {
			if p.nodes[i].ID == req.Last {
				return i, "it ran here before"
			}
		}
	}
	if req.OutOfMemory && len(fit) > 1 {
		return p.byMemory(req, fit), fmt.Sprintf("most free memory of %d nodes that fit", len(fit))
	}
	return p.byRoom(req, fit)
}

// byMemory chooses the node with the most memory that is not reserved, then with the fewest children.
func (p *planner) byMemory(req tree.Request, fit []int) int {
	return slices.MinFunc(fit, func(i, j int) int {
		a, b := &p.nodes[i], &p.nodes[j]
		return cmp.Or(cmp.Compare(free(b.Memory, b.Used.Memory), free(a.Memory, a.Used.Memory)),
			cmp.Compare(a.Used.Children, b.Used.Children), compareTie(req.Path, a, b))
	})
}

// preferred returns the first of the wanted nodes (ids or names) that fits, and its index among
// the wanted; -1 if none does.
func (p *planner) preferred(wanted []string, fit []int) (best, rank int) {
	for rank, w := range wanted {
		for _, i := range fit {
			if n := &p.nodes[i]; n.ID == w || n.Name == w {
				return i, rank
			}
		}
	}
	return -1, 0
}

// byRoom chooses by spread or pack, then by free room, then by the hash.
func (p *planner) byRoom(req tree.Request, fit []int) (best int, why string) {
	var top rank
	var hash uint64
	seed, sameChildren, sameRoom := hashPath(req.Path), 0, 0
	for k, i := range fit {
		n := &p.nodes[i]
		r := rank{children: n.Used.Children}
		if req.Placement.Mode == tree.Pack {
			r.children = -r.children
		}
		if k > 0 && r.children > top.children {
			continue
		}
		if r.fill = -room(&req.Placement, n); req.Placement.Mode == tree.Pack {
			r.fill = -r.fill
		}
		if k == 0 || r.children < top.children {
			top, sameChildren, sameRoom = r, 0, 0
		} else if r.fill < top.fill {
			top, sameRoom = r, 0
		}
		if sameChildren++; r != top {
			continue
		}
		if h := hashNode(seed, n.ID); sameRoom == 0 || h > hash || h == hash && n.ID < p.nodes[best].ID {
			best, hash = i, h
		}
		sameRoom++
	}
	return best, explainRoom(req, &p.nodes[best], len(fit), sameChildren, sameRoom)
}

// rank orders nodes for a request, the smallest first. Spread prefers the fewest children, then the most
// free room; pack the reverse of both.
type rank struct {
	children int
	fill     int64
}

// explainRoom says which rules byRoom needed to find best, from how many nodes were left before each.
func explainRoom(req tree.Request, best *Node, fit, sameChildren, sameRoom int) string {
	if fit == 1 {
		return "the only node that fits"
	}
	children, room := "fewest", "most"
	if req.Placement.Mode == tree.Pack {
		children, room = "most", "least"
	}
	why := fmt.Sprintf("%s children (%d)", children, best.Used.Children)
	if sameChildren > 1 {
		why += " and " + room + " room"
	}
	why += " of " + strconv.Itoa(fit) + " nodes that fit"
	if sameRoom > 1 {
		why += ", by hash among " + strconv.Itoa(sameRoom)
	}
	return why
}

// room returns the share of cpu or memory that would stay free on a node, whichever is smaller,
// in thousandths.
func room(p *tree.Placement, n *Node) int64 {
	return min(
		share(n.CPU, addSaturating(n.Used.CPU, asked(p.CPU))),
		share(n.Memory, addSaturating(n.Used.Memory, asked(p.Memory))))
}

func share(capacity, used int64) int64 {
	const whole = 1000
	left := free(capacity, used)
	switch {
	case capacity <= 0:
		return whole
	case capacity > 1<<50: // left*whole could overflow
		return left / (capacity / whole)
	}
	return left * whole / capacity
}

// compareTie orders nodes for one child by their hash, greater ones first, then by id. So two
// nodes are never equal.
func compareTie(path string, a, b *Node) int {
	return cmp.Or(cmp.Compare(tieHash(path, b.ID), tieHash(path, a.ID)), cmp.Compare(a.ID, b.ID))
}

// tieHash is FNV-1a of path, a zero byte and id, then mixed by the finalizer of MurmurHash3,
// since FNV alone gives similar values for ids that differ only in their last byte. It must not
// change: children would move for no reason.
func tieHash(path, id string) uint64 { return hashNode(hashPath(path), id) }

func fnv(h uint64, s string) uint64 {
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return h
}

// hashPath is the part of tieHash that all nodes share, and hashNode the rest.
func hashPath(path string) uint64 { return fnv(fnv(14695981039346656037, path), "\x00") }

func hashNode(h uint64, id string) uint64 {
	h = fnv(h, id)
	h = (h ^ h>>33) * 0xff51afd7ed558ccd
	h = (h ^ h>>33) * 0xc4ceb9fe1a85ec53
	return h ^ h>>33
}
