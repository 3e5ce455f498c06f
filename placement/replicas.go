package placement

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/textutil"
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
	in.visitPlacedInTreesOf(slices.Sorted(maps.Keys(c)), func(path, id string) {
		if node, ok := index[id]; ok {
			c.addInstance(path, node)
		}
	})
	return c
}

// addInstance counts the instance at path on a node.
func (c replicaCount) addInstance(path string, node int) {
	if at := strings.LastIndexByte(path, '/'); at >= 0 && c[path[:at]] != nil {
		c[path[:at]][node]++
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
	here := p.otherInstanceCounter(req)
	least := here(fit[0])
	for _, i := range fit {
		least = min(least, here(i))
	}
	left = fit[:0]
	for _, i := range fit {
		if n := here(i); n == least {
			left = append(left, i)
		} else if !p.terse {
			reason := fmt.Sprintf("has %s of %s, and another node that fits has fewer", textutil.Count(n, "instance", "instances"), req.Kin)
			refused = append(refused, Refusal{Node: p.nodes[i].Name, Reason: reason})
		}
	}
	return left, refused
}
