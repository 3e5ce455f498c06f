package view

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/tree"
)

const (
	slowDisk  = 50 * time.Millisecond
	nearLimit = 90 // per cent
)

// node finds what is wrong with one node.
func (s *survey) node(n *fsm.Node) {
	switch {
	case (n.State == fsm.NodeGone || n.Succeeded) && !n.Unfenced(), n.NeverStarted():
		return
	case n.State != fsm.NodeAlive || s.r.Silent[n.ID]:
		s.absent[n.ID] = s.lost(n)
		return
	}
	s.maintenance(n)
	s.health(n)
	s.ports(n)
	for _, c := range s.r.Nodes[n.ID].Children {
		if !within(s.r.Tree, c.Path) || s.v.Where()[c.Path] != n.ID {
			continue
		}
		s.addChildReport(n, c)
	}
	if how := s.r.Differed[n.ID]; how != "" && s.r.Undecided == "" {
		s.find(ReplicasDiffer, n.ID, Watch, 0, func(f *finding) {
			f.Node, f.Headline, f.Cause = n.ID, n.Name+" had another state than the majority", how
			f.advise(Remedy{Text: "Check memory and disk of " + n.Name + ", then reload it", Command: "systemctl reload selfware-node"})
		})
	}
}

// lost describes a node that does not answer, whether the leader has given it up yet or not.
func (s *survey) lost(n *fsm.Node) *finding {
	votes := slices.Contains(s.r.Voters, n.ID)
	if s.r.NoLeader && (votes || n.State == fsm.NodeAlive) {
		return s.byKey[findingKey{kind: NoQuorum}]
	}
	return s.find(NodeLost, n.ID, Watch, n.Since, func(f *finding) {
		f.Node, f.Headline, f.Cause = n.ID, n.Name+" is lost", n.Reason
		if strings.HasSuffix(n.Reason, " ago") { // that may be days old
			f.Cause = strings.TrimSuffix(n.Reason, " ago") + " before it was declared lost"
		}
		switch {
		case n.State == fsm.NodeAlive:
			f.since, f.Headline, f.Cause = 0, n.Name+" does not answer", "its children stay there until the leader declares it lost"
		case n.State == fsm.NodeGone || n.Succeeded:
			f.Severity, f.Headline = Note, n.Name+" has left, and its lease has yet to run out"
			f.advise(advise("See how long that takes", "explain"))
			return
		}
		if votes && s.Margin == 0 {
			f.Kind, f.Headline = NoMargin, f.Headline+", and one more lost voter stops all decisions"
		}
		f.advise(startNode(n.Name), advise("If it is gone for good, remove it", "leave", n.Name))
	})
}

// maintenance lists a node that takes no children by somebody's will; nil if it is not such a node.
func (s *survey) maintenance(n *fsm.Node) (found *finding) {
	if n.Draining || n.Stopping {
		found = s.find(Drained, n.ID, Note, s.now, func(f *finding) {
			if f.Node = n.ID; !n.Draining {
				f.since, f.Headline = 0, n.Name+" stops"
				f.advise(advise("Follow its children", "events --follow"))
				return
			}
			f.since, _ = s.v.LastOfNode(n.ID, " is draining")
			f.Severity, f.Headline = s.after(f.since, forgotten, Note, Watch), n.Name+" is drained, and takes no children"
			f.advise(offer("Undrain "+n.Name, "undrain", n.Name))
		})
	}
	if p := n.Paused; p != nil {
		found = s.find(Paused, n.ID, s.after(p.Since, forgotten, Note, Watch), p.Since, func(f *finding) {
			f.ID, f.Node, f.Headline = "paused_node:"+n.Name, n.ID, n.Name+" is paused, so nothing restarts there"
			f.Cause = joined(pausedBy(p.By, p.Why), "it ends by itself after "+Span(p.Until-p.Since))
			f.advise(offer("Resume "+n.Name, "resume-node", n.Name))
		})
	}
	return found
}

func pausedBy(by, why string) string {
	return strings.TrimSuffix("paused by "+cmp.Or(by, "an operator")+": "+why, ": ")
}

func (s *survey) health(n *fsm.Node) {
	list := func(kind Kind, since time.Duration, headline, cause string) {
		s.find(kind, n.ID, Watch, since, func(f *finding) {
			f.Node, f.Headline, f.Cause = n.ID, n.Name+headline, cause
			f.advise(advise("Check the machine, on "+n.Name, "doctor"))
			if kind != DiskSlow && !n.Draining && s.Nodes > 1 {
				f.advise(offer("Drain "+n.Name, "drain", n.Name))
			}
		})
	}
	switch c := s.v.Circuit(n.ID, s.now); {
	case n.Health.Level == link.HealthUnhealthy:
		list(NodeDegraded, c.Since, " is degraded, and gets no new children", n.Health.Reason)
	case c.State == breaker.Open:
		list(CircuitOpen, c.Since, " gets no new children, since its circuit is open", c.Why)
	case n.Health.Level == link.HealthDegraded:
		since, _ := s.v.LastOfNode(n.ID, n.Health.Level.String())
		list(NodeDegraded, since, " is degraded, and gets new children last", n.Health.Reason)
	}
	if p99 := s.r.Nodes[n.ID].DiskP99; p99 > slowDisk {
		list(DiskSlow, 0, " has a slow disk, which can delay every decision",
			fmt.Sprintf("1 in 100 writes of the raft log takes %d ms or longer; up to %d ms is fine", p99.Milliseconds(), slowDisk.Milliseconds()))
	}
}

// ports lists the addresses that a node cannot listen on, one line for all nodes.
func (s *survey) ports(n *fsm.Node) {
	if len(n.Labels) == 0 {
		return
	}
	for _, label := range slices.Sorted(maps.Keys(n.Labels)) {
		id, is := tree.LabelAddress(label)
		if !is || !within(s.r.Tree, id) {
			continue
		}
		f := s.find(PortTaken, label, Watch, 0, func(f *finding) {
			f.Path, f.Node, f.Cause = tree.TreeName(id), n.ID, n.Labels[label]
			f.advise(advise("End the program that has the port, or choose another", "ports"))
		})
		if f.has(n.Name).Headline = id + " cannot be reached through " + f.first; f.subjects > 1 {
			f.Headline += " and " + count(f.subjects-1, "other node", "other nodes")
		}
	}
}

func editTree(what, name string) Remedy {
	return advise(what+" in the tree file, and apply it", "tree --file", name)
}
