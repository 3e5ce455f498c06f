package problems

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file checks whether the other nodes have room for the children of a lost node. It only counts CPU
// and memory, because real placement is too slow to run for every overview. A dry run of drain uses real
// placement.

// maxNodesTried is how many of the fullest nodes are tried, once by CPU and once by memory.
const maxNodesTried = 8

type size struct{ cpu, memory int64 }

// reservationCounts counts the children of a node by what they reserve.
type reservationCounts map[size]int64

// recordReservation records what a running worker would reserve on another node.
func (s *survey) recordReservation(c core.Inspected) {
	spec := c.Spec()
	if c.PerNode() || spec.Job != nil {
		return
	}
	p := &spec.Placement
	s.pinned = s.pinned || hasPlacementRules(spec)
	if p.CPU|p.Memory == 0 || staysOnNode(spec) {
		return
	}
	d := s.reserved[c.Node()]
	if d == nil {
		d = reservationCounts{}
		s.reserved[c.Node()] = d
	}
	d[size{p.CPU, p.Memory}]++
}

// staysOnNode reports whether a child waits for its node when the node is lost.
func staysOnNode(spec *tree.ChildSpec) bool { return spec.Stays || hasVolumes(spec) }

// hasPlacementRules reports whether a child has rules that may exclude a node with enough room.
func hasPlacementRules(spec *tree.ChildSpec) bool {
	p := &spec.Placement
	return staysOnNode(spec) || len(p.Needs)+len(p.ApartFrom) > 0 || p.Instances == tree.ApartStrictly
}

func (s *survey) checkFailoverRoom() {
	nodes := slices.DeleteFunc(slices.Clone(s.nodes), func(n *fsm.Node) bool { return !n.Eligible() })
	s.FailoverRoom = len(nodes) > 1
	if !s.FailoverRoom || len(s.reserved) == 0 {
		return
	}
	var worst *fsm.Node
	most := 0
	for _, of := range []func(fsm.Used) int64{func(u fsm.Used) int64 { return u.Memory }, func(u fsm.Used) int64 { return u.CPU }} {
		slices.SortStableFunc(nodes, func(a, b *fsm.Node) int { return cmp.Compare(of(s.v.Used(b.ID)), of(s.v.Used(a.ID))) })
		for _, n := range nodes[:min(len(nodes), maxNodesTried)] {
			if left := s.countWithoutRoom(n, nodes); left > most {
				worst, most = n, left
			}
		}
	}
	s.FailoverRoom = worst == nil
	if s.FailoverRoom || len(s.absent) > 0 { // if a node is already lost, that is the problem to report
		return
	}
	s.addFinding(view.NoFailoverRoom, "", view.Watch, 0, func(f *finding) {
		f.Node, f.Headline = worst.ID, fmt.Sprintf("if %s were lost, the other nodes would have no room for %s", worst.Name, textutil.LargeCount(most, "child", "children"))
		f.Cause = "the other nodes have too little unreserved CPU or memory"
		dryRun := cmdline.FormatWithFlags("drain", []string{worst.Name}, "--dry-run")
		f.addRemedies(view.Remedy{Text: "See which children, then add a node or lower their cpu or memory", Command: dryRun})
	})
}

// countWithoutRoom counts the children of a node for which the other nodes have no room. It places the
// largest first.
func (s *survey) countWithoutRoom(lost *fsm.Node, nodes []*fsm.Node) (left int) {
	free := make([]size, 0, len(nodes))
	for _, n := range nodes {
		if used := s.v.Used(n.ID); n != lost {
			free = append(free, size{cmp.Or(n.CPU, math.MaxInt64) - used.CPU, cmp.Or(n.Memory, math.MaxInt64) - used.Memory}) // 0 is no limit, as for placement
		}
	}
	asked := s.reserved[lost.ID]
	larger := func(a, b size) int { return cmp.Or(cmp.Compare(b.memory, a.memory), cmp.Compare(b.cpu, a.cpu)) }
	for _, one := range slices.SortedFunc(maps.Keys(asked), larger) {
		wanted := asked[one]
		for i := 0; i < len(free) && wanted > 0; i++ {
			n := min(countThatFit(wanted, one.cpu, free[i].cpu), countThatFit(wanted, one.memory, free[i].memory))
			wanted, free[i] = wanted-n, size{free[i].cpu - n*one.cpu, free[i].memory - n*one.memory}
		}
		left += int(wanted)
	}
	return left
}

func countThatFit(wanted, each, free int64) int64 {
	if each == 0 {
		return wanted
	}
	return min(wanted, max(0, free)/each)
}
