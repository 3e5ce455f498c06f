package view

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/cmdline"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// This file asks whether the other nodes have room for the children of one. It counts cpu and memory by
// size of child, since real placement takes too long for every look; a dry run of drain uses that.

// fullest is how many nodes are tried, by cpu and by memory each.
const fullest = 8

type size struct{ cpu, memory int64 }

// demands counts the children of a node by what they reserve.
type demands map[size]int64

// reserve notes what a running worker would ask of another node.
func (s *survey) reserve(c supervisor.Inspected) {
	spec := c.Spec()
	if c.PerNode() || spec.Job != nil {
		return
	}
	p := &spec.Placement
	s.pinned = s.pinned || pinned(spec)
	if p.CPU|p.Memory == 0 || spec.Stays {
		return
	}
	d := s.asked[c.Node()]
	if d == nil {
		d = demands{}
		s.asked[c.Node()] = d
	}
	d[size{p.CPU, p.Memory}]++
}

// pinned reports whether a child has rules that may refuse a node with room.
func pinned(spec *tree.ChildSpec) bool {
	p := &spec.Placement
	return spec.Stays || len(p.Needs)+len(p.ApartFrom) > 0 || p.Instances == tree.ApartStrictly
}

func (s *survey) failoverRoom() {
	nodes := slices.DeleteFunc(slices.Clone(s.nodes), func(n *fsm.Node) bool { return !n.Eligible() })
	if s.FailoverRoom = len(nodes) > 1; !s.FailoverRoom || len(s.asked) == 0 {
		return
	}
	var worst *fsm.Node
	most := 0
	for _, of := range []func(fsm.Used) int64{func(u fsm.Used) int64 { return u.Memory }, func(u fsm.Used) int64 { return u.CPU }} {
		slices.SortStableFunc(nodes, func(a, b *fsm.Node) int { return cmp.Compare(of(s.v.Used(b.ID)), of(s.v.Used(a.ID))) })
		for _, n := range nodes[:min(len(nodes), fullest)] {
			if left := s.stranded(n, nodes); left > most {
				worst, most = n, left
			}
		}
	}
	if s.FailoverRoom = worst == nil; s.FailoverRoom || len(s.absent) > 0 { // then the lost node is the cause
		return
	}
	s.find(NoFailoverRoom, "", Watch, 0, func(f *finding) {
		f.Node, f.Headline = worst.ID, fmt.Sprintf("the loss of %s would leave %s without room", worst.Name, count(most, "child", "children"))
		f.Cause = "the other nodes have too little cpu or memory that is not reserved"
		dryRun := cmdline.FormatWithFlags("drain", []string{worst.Name}, "--dry-run")
		f.advise(Remedy{Text: "See which, then add a node or reserve less", Command: dryRun})
	})
}

// stranded counts the children of a node for which the others have no room, the largest placed first.
func (s *survey) stranded(lost *fsm.Node, nodes []*fsm.Node) (left int) {
	free := make([]size, 0, len(nodes))
	for _, n := range nodes {
		if used := s.v.Used(n.ID); n != lost {
			free = append(free, size{cmp.Or(n.CPU, math.MaxInt64) - used.CPU, cmp.Or(n.Memory, math.MaxInt64) - used.Memory}) // 0 is no limit, as for placement
		}
	}
	asked := s.asked[lost.ID]
	larger := func(a, b size) int { return cmp.Or(cmp.Compare(b.memory, a.memory), cmp.Compare(b.cpu, a.cpu)) }
	for _, one := range slices.SortedFunc(maps.Keys(asked), larger) {
		wanted := asked[one]
		for i := 0; i < len(free) && wanted > 0; i++ {
			n := min(fitting(wanted, one.cpu, free[i].cpu), fitting(wanted, one.memory, free[i].memory))
			wanted, free[i] = wanted-n, size{free[i].cpu - n*one.cpu, free[i].memory - n*one.memory}
		}
		left += int(wanted)
	}
	return left
}

func fitting(wanted, each, free int64) int64 {
	if each == 0 {
		return wanted
	}
	return min(wanted, max(0, free)/each)
}
