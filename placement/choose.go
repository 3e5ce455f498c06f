package placement

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/selfware/selfware/tree"
)

// chooseNode picks one of the nodes in fit, which must not be empty, by the rules in the package
// comment. It also says which rule decided.
func (p *planner) chooseNode(req tree.Request, fit []int) (best int, why string) {
	if req.Home != "" && req.Volume != "" {
		return fit[0], "it has the volume " + req.Volume
	}
	if req.Home != "" {
		return fit[0], "its own node"
	}
	if req.Only != "" {
		return fit[0], "the node that was asked for"
	}
	if i, rank := p.firstPreferredNode(req.Placement.Nodes, fit); i >= 0 {
		if req.Pinned {
			return i, "it is pinned to this node"
		}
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
		return p.chooseByMemory(req, fit), fmt.Sprintf("most free memory of %d nodes that fit", len(fit))
	}
	if ready := p.nodesWithFiles(req, fit); len(ready) > 0 && len(ready) < len(fit) {
		best, why = p.chooseByLoad(req, ready)
		return best, "it has the child's files: " + why
	}
	return p.chooseByLoad(req, fit)
}

// keepRelatedHomes narrows fit to the healthy nodes among Input.RelatedHomes, and reports whether there are any.
func (p *planner) keepRelatedHomes(req tree.Request, fit []int) (kept []int, isNarrowed bool) {
	if p.relatedHomes == nil || len(fit) < 2 || len(req.Placement.Nodes) > 0 {
		return fit, false
	}
	homes := p.relatedHomes(req.Path, p.chosen)
	for _, i := range fit {
		if n := &p.nodes[i]; slices.Contains(homes, n.ID) && n.Degraded == "" {
			kept = append(kept, i)
		}
	}
	if len(kept) == 0 {
		return fit, false
	}
	return kept, true
}

// nodesWithFiles returns the nodes in fit that need not fetch the files of a child that has run before. The first
// placement of a child ignores files, or the few nodes that have them first would get all children.
func (p *planner) nodesWithFiles(req tree.Request, fit []int) (ready []int) {
	if p.hasFiles == nil || len(req.Files) == 0 || req.Last == "" {
		return nil
	}
	for _, i := range fit {
		if p.hasFiles(p.nodes[i].ID, tree.TreeName(req.Path), req.Files) {
			ready = append(ready, i)
		}
	}
	return ready
}

// chooseByMemory chooses the node with the most unreserved memory, and then with the fewest children.
func (p *planner) chooseByMemory(req tree.Request, fit []int) int {
	return slices.MinFunc(fit, func(i, j int) int {
		a, b := &p.nodes[i], &p.nodes[j]
		return cmp.Or(cmp.Compare(freeCapacity(b.Memory, b.Used.Memory), freeCapacity(a.Memory, a.Used.Memory)),
			cmp.Compare(a.Used.Children, b.Used.Children), compareByTieHash(req.Path, a, b))
	})
}

// firstPreferredNode returns the first node in wanted (ids or names) that fits, and its index in wanted.
// best is -1 if no wanted node fits.
func (p *planner) firstPreferredNode(wanted []string, fit []int) (best, rank int) {
	for rank, w := range wanted {
		for _, i := range fit {
			if n := &p.nodes[i]; n.ID == w || n.Name == w {
				return i, rank
			}
		}
	}
	return -1, 0
}

// chooseByLoad chooses by the number of children (spread or pack), then by free room, then by the hash.
func (p *planner) chooseByLoad(req tree.Request, fit []int) (best int, why string) {
	var top loadRank
	var hash uint64
	seed, sameChildren, sameRoom := hashPath(req.Path), 0, 0
	for k, i := range fit {
		n := &p.nodes[i]
		r := loadRank{children: n.Used.Children}
		if req.Placement.Mode == tree.Pack {
			r.children = -r.children
		}
		if k > 0 && r.children > top.children {
			continue
		}
		r.fill = -freeShareAfterPlacing(&req.Placement, n)
		if req.Placement.Mode == tree.Pack {
			r.fill = -r.fill
		}
		if k == 0 || r.children < top.children {
			top = r
			sameChildren = 0
			sameRoom = 0
		} else if r.fill < top.fill {
			top, sameRoom = r, 0
		}
		sameChildren++
		if r != top {
			continue
		}
		if h := hashNode(seed, n.ID); sameRoom == 0 || h > hash || h == hash && n.ID < p.nodes[best].ID {
			best, hash = i, h
		}
		sameRoom++
	}
	return best, explainLoadChoice(req, &p.nodes[best], len(fit), sameChildren, sameRoom)
}

// loadRank orders nodes for a request, the smallest first. Spread prefers the fewest children, and then
// the most free room. Pack prefers the most children, and then the least free room.
type loadRank struct {
	children int
	fill     int64
}

// explainLoadChoice says which rules chooseByLoad needed to find best. fitting, sameChildren and sameRoom
// are the numbers of nodes that were left before each rule.
func explainLoadChoice(req tree.Request, best *Node, fitting, sameChildren, sameRoom int) string {
	if fitting == 1 {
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
	why += " of " + strconv.Itoa(fitting) + " nodes that fit"
	if sameRoom > 1 {
		why += ", by hash among " + strconv.Itoa(sameRoom)
	}
	return why
}

// freeShareAfterPlacing returns the share of CPU or memory that would stay free on a node, whichever is
// smaller, in thousandths.
func freeShareAfterPlacing(p *tree.Placement, n *Node) int64 {
	return min(
		freeThousandths(n.CPU, addSaturating(n.Used.CPU, nonNegative(p.CPU))),
		freeThousandths(n.Memory, addSaturating(n.Used.Memory, nonNegative(p.Memory))))
}

func freeThousandths(capacity, used int64) int64 {
	const whole = 1000
	left := freeCapacity(capacity, used)
	switch {
	case capacity <= 0:
		return whole
	case capacity > 1<<50: // left*whole could overflow
		return left / (capacity / whole)
	}
	return left * whole / capacity
}

// compareByTieHash orders nodes for one child by descending hash, and then by id. So two nodes are never
// equal.
func compareByTieHash(path string, a, b *Node) int {
	return cmp.Or(cmp.Compare(tieHash(path, b.ID), tieHash(path, a.ID)), cmp.Compare(a.ID, b.ID))
}

// tieHash is FNV-1a of path, a zero byte and id, then mixed by the finalizer of MurmurHash3,
// since FNV alone gives similar values for ids that differ only in their last byte. It must not
// change: children would move for no reason.
func tieHash(path, id string) uint64 { return hashNode(hashPath(path), id) }

func updateFNV(h uint64, s string) uint64 {
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return h
}

// hashPath computes the part of tieHash that is the same for all nodes. hashNode computes the rest.
func hashPath(path string) uint64 { return updateFNV(updateFNV(14695981039346656037, path), "\x00") }

func hashNode(h uint64, id string) uint64 {
	h = updateFNV(h, id)
	h = (h ^ h>>33) * 0xff51afd7ed558ccd
	h = (h ^ h>>33) * 0xc4ceb9fe1a85ec53
	return h ^ h>>33
}
