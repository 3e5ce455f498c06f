package placement

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// replicaCount is the number of instances by the path of their child and the index of their node. It
// covers only the children in the requests, and is built once per call.
type replicaCount map[string]map[int]int

func newReplicaCount(reqs []tree.Request, in Input, index map[string]int) replicaCount {
	c := make(replicaCount)
	for _, req := range reqs {
		if req.Kin != "" && c[req.Kin] == nil {
			c[req.Kin] = make(map[int]int)
		}
	}
	unknown := make(replicaCount)
	for child, byNode := range c { // order-free: each is filled alone
		if !in.copyInstanceCounts(child, index, byNode) {
			unknown[child] = byNode
		}
	}
	in.visitPlacedInTreesOf(slices.Sorted(maps.Keys(unknown)), func(path, id string) {
		if node, ok := index[id]; ok {
			unknown.addInstance(path, node)
		}
	})
	return c
}

// copyInstanceCounts fills byNode from CountInstances, and reports whether that knows the child.
func (in *Input) copyInstanceCounts(child string, index map[string]int, byNode map[int]int) bool {
	if in.CountInstances == nil {
		return false
	}
	counts, isKnown := in.CountInstances(child)
	for id, count := range counts { // order-free: a map is filled
		if node, ok := index[id]; ok {
			byNode[node] = count
		}
	}
	return isKnown
}

// addInstance counts the instance at path on a node.
func (c replicaCount) addInstance(path string, node int) {
	if parent, _, found := strings.CutLast(path, "/"); found && c[parent] != nil {
		c[parent][node]++
	}
}

// otherInstanceCounter returns a function that counts the instances of the requested child on a node. It
// leaves out the request itself, whose earlier life may be in Where.
func (p *planner) otherInstanceCounter(req tree.Request) func(node int) int {
	own, counts := -1, p.replicas[req.Kin]
	if i, ok := p.index[p.where[req.Path]]; ok {
		own = i
	}
	return func(node int) int {
		n := counts[node]
		if node == own {
			n--
		}
		return n
	}
}

// dropNodesWithMoreInstances leaves out the nodes that have more instances of the child than another node that
// fits. It does nothing if an operator named a node.
func (p *planner) dropNodesWithMoreInstances(req tree.Request, fit []int) (left []int, refused []Refusal) {
	if req.Kin == "" || req.Only != "" || len(fit) < 2 {
		return fit, nil
	}
	return p.keepNodesWithFewest(fit, p.otherInstanceCounter(req), func(n int) string {
		return textutil.Count(n, "instance", "instances") + " of " + req.Kin
	})
}

// dropNodesWithMoreTwins leaves out the nodes that have more of Input.TwinHomes than another node that fits. It does
// nothing if the request has preferred nodes, or if it or a companion asks for pack.
func (p *planner) dropNodesWithMoreTwins(req tree.Request, fit []int) (left []int, refused []Refusal) {
	asksForPack := func(r tree.Request) bool { return r.Placement.Mode == tree.Pack }
	hasPreference := len(req.Placement.Nodes) > 0 || asksForPack(req) || slices.ContainsFunc(req.With, asksForPack)
	if p.twinHomes == nil || len(fit) < 2 || hasPreference {
		return fit, nil
	}
	homes := p.twinHomes(req.Path, p.chosen)
	if len(homes) == 0 {
		return fit, nil
	}
	twinsOn := make(map[string]int)
	for _, id := range homes {
		twinsOn[id]++
	}
	return p.keepNodesWithFewest(fit, func(node int) int { return twinsOn[p.nodes[node].ID] }, func(n int) string {
		return textutil.Count(n, "service", "services") + " with the same image"
	})
}

// keepNodesWithFewest keeps the nodes for which here returns the smallest count. describe puts a count into words.
func (p *planner) keepNodesWithFewest(fit []int, here func(node int) int, describe func(n int) string) (left []int, refused []Refusal) {
	least := here(fit[0])
	for _, i := range fit {
		least = min(least, here(i))
	}
	left = fit[:0]
	for _, i := range fit {
		if n := here(i); n == least {
			left = append(left, i)
		} else if !p.terse {
			reason := fmt.Sprintf("has %s, and another node that fits has fewer", describe(n))
			refused = append(refused, Refusal{Node: p.nodes[i].Name, Reason: reason})
		}
	}
	return left, refused
}
