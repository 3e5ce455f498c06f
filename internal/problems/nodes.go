package problems

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/eventcode"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const (
	slowDisk  = 50 * time.Millisecond
	nearLimit = 90 // per cent
	// saturatedPressure is the share of the time for which tasks must wait on a saturated machine.
	saturatedPressure = 0.8
)

// checkNode finds the problems of one node.
func (s *survey) checkNode(n *fsm.Node) {
	switch {
	case (n.State == fsm.NodeGone || n.Succeeded) && !n.Unfenced(), n.NeverStarted():
		return
	case !s.r.isReachable(n):
		s.absent[n.ID] = s.reportLostNode(n)
		return
	case s.isUnseenSinceRecovery(n.ID):
		s.absent[n.ID] = s.reportUnseenNode(n)
		return
	}
	if s.r.Nodes[n.ID].IsMissing {
		s.missingReports++
	}
	s.checkMaintenance(n)
	s.checkNodeHealth(n)
	s.checkMemory(n)
	s.checkDisks(n)
	s.checkSaturation(n)
	s.checkRelay(n)
	s.checkPorts(n)
	s.checkContainerNetwork(n)
	s.checkNotices(n)
	s.checkChildFacts(n)
	if how := s.r.Differed[n.ID]; how != "" && s.r.Undecided == "" {
		s.addFinding(view.ReplicasDiffer, n.ID, view.Watch, 0, func(f *finding) {
			f.Node, f.Headline, f.Cause = n.ID, n.Name+" had a different state from the majority", how
			f.addRemedies(view.Remedy{Text: "Check the memory and disk of " + n.Name + ", then reload it", Command: "systemctl reload selfware-node"})
		})
	}
}

// reportLostNode reports an unreachable node, whether or not the leader has declared it lost yet.
func (s *survey) reportLostNode(n *fsm.Node) *finding {
	votes := slices.Contains(s.r.Voters, n.ID)
	if s.r.NoLeader && (votes || n.State == fsm.NodeAlive) {
		return s.byKey[findingKey{kind: view.NoQuorum}]
	}
	return s.addFinding(view.NodeLost, n.ID, view.Watch, n.Since, func(f *finding) {
		f.Node, f.Headline, f.Cause = n.ID, n.Name+" is lost", textutil.PastNodeLoss(n.Reason)
		switch {
		case n.State == fsm.NodeAlive:
			f.since, f.Headline, f.Cause = 0, n.Name+" is unreachable", "its children stay there until the leader declares it lost"
		case n.State == fsm.NodeGone || n.Succeeded:
			f.Severity, f.Headline = view.Note, n.Name+" has left, but its lease has not expired yet"
			f.addRemedies(commandRemedy("See how long that takes", "explain"))
			return
		}
		if votes && s.Margin == 0 {
			f.Kind, f.Headline = view.NoMargin, f.Headline+", and the cluster cannot survive the loss of another voter"
		}
		if slices.Contains(s.r.Stores.WentBack, n.ID) {
			f.Cause = "its data dir was put back to a snapshot or a backup, so it cannot return as the same node"
		}
		if s.isUnseenSinceRecovery(n.ID) {
			f.Cause = "the cluster was recovered without it; do not start it with its old data dir, which can form a second cluster"
		}
		if s.explainBrokenLink(f, n.ID) {
			return
		}
		if isBrieflySuspect(n) && !s.isUnseenSinceRecovery(n.ID) {
			s.explainSuspicion(f, n)
			return
		}
		f.addRemedies(s.returnRemedy(n.ID, n.Name))
		isRunning := n.State == fsm.NodeAlive && s.r.Gossiping[n.ID]
		if !isRunning && !s.isHomeOfMirror(n.ID) { // leave is refused until the mirror has failed over, or has been promoted
			f.addRemedies(commandRemedy("If it is gone for good, remove it", "leave", n.Name))
		}
	})
}

// isUnseenSinceRecovery reports whether a node has not reported its children since a forced recovery. The state still has
// them as they were before the outage.
func (s *survey) isUnseenSinceRecovery(id string) bool {
	n, generation := s.v.Roster().Node(id), s.v.Generation()
	return n != nil && n.Boot == "" && generation == fsm.Recovered(generation-1)
}

// reportUnseenNode reports a node that is unseen since a forced recovery, before the leader finds it unreachable.
func (s *survey) reportUnseenNode(n *fsm.Node) *finding {
	return s.addFinding(view.NodeLost, n.ID, view.Note, 0, func(f *finding) {
		f.Node, f.Headline = n.ID, n.Name+" has not reported since the recovery"
		f.addRemedies(commandRemedy("See which nodes are back", "nodes"))
	})
}

// returnRemedy says how to bring back the machine of a lost node.
func (s *survey) returnRemedy(id, name string) view.Remedy {
	if !slices.Contains(s.r.Stores.WentBack, id) && !s.isUnseenSinceRecovery(id) {
		return startNodeRemedy(name)
	}
	return view.Remedy{
		Text:    "On " + name + ", stop the node, move its data dir away, keep its store, and join again",
		Command: cmdline.FormatWithFlags("join", []string{"ADDR"}, "--token=TOKEN", "--name="+name),
	}
}

// checkMaintenance reports a node that is drained, stopping or paused. It returns nil for other nodes.
func (s *survey) checkMaintenance(n *fsm.Node) (found *finding) {
	if n.Draining || n.Stopping {
		found = s.addFinding(view.Drained, n.ID, view.Note, s.now, func(f *finding) {
			f.Node = n.ID
			if !n.Draining {
				f.since, f.Headline = 0, n.Name+" is stopping"
				f.addRemedies(commandRemedy("Follow its children", "events --follow"))
				return
			}
			f.since = eventcode.LastChange(s.v, n.ID, eventcode.Draining)
			f.Severity, f.Headline = s.severityByAge(f.since, forgottenAfter, view.Note, view.Watch), n.Name+" is drained, so no children are placed there"
			s.addStayingChildren(n, f)
			f.addRemedies(actionRemedy("Undrain "+n.Name, "undrain", n.Name))
		})
	}
	if p := n.Paused; p != nil {
		found = s.addFinding(view.Paused, n.ID, s.severityByAge(p.Since, forgottenAfter, view.Note, view.Watch), p.Since, func(f *finding) {
			f.ID, f.Node, f.Headline = "paused_node:"+n.Name, n.ID, n.Name+" is paused, so nothing restarts there"
			f.Cause = textutil.JoinClauses(describePause(p.By, p.Why), "the pause expires after "+view.Span(p.Until-p.Since))
			f.addRemedies(actionRemedy("Resume "+n.Name, "resume-node", n.Name))
		})
	}
	return found
}

func describePause(by, why string) string {
	return strings.TrimSuffix("paused by "+cmp.Or(by, "an operator")+": "+why, ": ")
}

func (s *survey) checkNodeHealth(n *fsm.Node) {
	list := func(kind view.Kind, since time.Duration, headline, cause string) {
		if kind == view.NodeDegraded && isReasonOfMemoryCheck(cause) {
			return // see checkMemory
		}
		s.addFinding(kind, n.ID, view.Watch, since, func(f *finding) {
			f.Node, f.Headline, f.Cause = n.ID, n.Name+headline, cause
			f.isShortOfRoom = isReasonOfDiskCheck(cause)
			f.addRemedies(checkMachineRemedy(n.Name))
			if kind != view.DiskSlow && !n.Draining && s.Nodes > 1 {
				f.addRemedies(actionRemedy("Drain "+n.Name, "drain", n.Name))
			}
		})
	}
	switch c := s.v.Circuit(n.ID, s.now); {
	case n.Health.Level == link.HealthUnhealthy:
		list(view.NodeDegraded, c.Since, " is degraded, and gets no new children", n.Health.Reason)
	case c.State == breaker.Open:
		list(view.CircuitOpen, c.Since, " gets no new children, because its circuit breaker is open", c.Why)
	case n.Health.Level == link.HealthDegraded:
		since := eventcode.LastChange(s.v, n.ID, eventcode.Degraded)
		list(view.NodeDegraded, since, " is degraded, so other nodes are preferred for new children", n.Health.Reason)
	}
	if p99 := s.r.Nodes[n.ID].DiskP99; p99 > slowDisk {
		list(view.DiskSlow, 0, " has a slow disk, which can delay every decision",
			fmt.Sprintf("1 in 100 writes of the raft log takes %d ms or longer; up to %d ms is fine", p99.Milliseconds(), slowDisk.Milliseconds()))
	}
}

// checkSaturation reports a machine whose programs have been waiting for a resource most of the time.
func (s *survey) checkSaturation(n *fsm.Node) {
	r := s.r.Nodes[n.ID]
	if r.Pressure < saturatedPressure {
		return
	}
	resource := map[string]string{"cpu": "a processor", "memory": "memory", "io": "a disk"}[r.PressureOn]
	s.addFinding(view.NodeSaturated, n.ID, view.Watch, 0, func(f *finding) {
		f.Node, f.Headline = n.ID, n.Name+" is saturated, so its children are slow"
		f.Cause = fmt.Sprintf("in the last minutes, programs were waiting for %s %.0f %% of the time", cmp.Or(resource, "a resource"), 100*r.Pressure)
		f.addRemedies(commandRemedy("See which children use the most, then move or limit them, or add a node", "top"))
	})
}

// checkRelay reports a node that serves no ports because its relay does not work.
func (s *survey) checkRelay(n *fsm.Node) {
	why := s.r.Nodes[n.ID].RelayFault
	if why == "" {
		return
	}
	s.addFinding(view.RelayDown, n.ID, view.Act, 0, func(f *finding) {
		f.Node, f.Headline, f.Cause = n.ID, "no port can be reached on or through "+n.Name, why
		f.addRemedies(view.Remedy{Text: "Read the node's log: run this on " + n.Name, Command: "journalctl -u selfware-node"})
	})
}

// checkPorts reports the addresses that a node cannot listen on. All nodes share one finding for each
// address.
func (s *survey) checkPorts(n *fsm.Node) {
	if len(n.Labels) == 0 {
		return
	}
	for _, label := range slices.Sorted(maps.Keys(n.Labels)) {
		id, is := tree.LabelAddress(label)
		if !is || !naming.IsVisible(s.r.Tree, id) {
			continue
		}
		f := s.addFinding(view.PortTaken, label, view.Watch, 0, func(f *finding) {
			f.Path, f.Node, f.Cause = tree.TreeName(id), n.ID, n.Labels[label]
			advice := "Stop the program that uses the port, or choose another port"
			if strings.Contains(f.Cause, tree.OnlyIPv6) {
				advice = "Make the program listen on 127.0.0.1 instead of localhost or ::1"
			}
			f.addRemedies(commandRemedy(advice, "ports"))
		})
		f.addSubject(n.Name).Headline = id + " cannot be reached through " + f.first
		if f.subjects > 1 {
			f.Headline += " and " + textutil.LargeCount(f.subjects-1, "other node", "other nodes")
		}
	}
}

func checkMachineRemedy(node string) view.Remedy {
	return commandRemedy("Check the machine: run this on "+node, "doctor")
}

func editTreeRemedy(what, name string) view.Remedy {
	return commandRemedy(what+" in the tree file and apply the file", "tree --file", name)
}
