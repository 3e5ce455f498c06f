package machines

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// nodeAnswer lists what the nodes' commands print with --json.
type nodeAnswer interface {
	apitype.Status | []apitype.Volume | diagnosis
}

// clusterState is the state of a cluster, without the nodes that have left.
type clusterState struct {
	apitype.Status
	volumes []apitype.Volume
}

// fetchState asks a machine's node. Without a leader, it returns the last state that the node knows.
func (o *Operator) fetchState(ctx context.Context, m *machine) (s clusterState, err error) {
	s.Status, err = decodeAnswer[apitype.Status](o.runNodeCommand(ctx, m, "status", "--json"))
	s.Nodes = slices.DeleteFunc(s.Nodes, func(n apitype.NodeStatus) bool { return n.Status == apitype.NodeLeft })
	if err == nil && s.checkLeader() == nil {
		s.volumes, err = decodeAnswer[[]apitype.Volume](o.runNodeCommand(ctx, m, "volumes", "--json"))
	}
	return s, err
}

// waitForState waits until a machine's node has a leader and the state passes check, and returns that state.
func (o *Operator) waitForState(ctx context.Context, m *machine, check func(clusterState) error) (s clusterState, err error) {
	err = o.waitUntil(ctx, func(ctx context.Context) (err error) {
		if s, err = o.fetchState(ctx, m); err != nil {
			return err
		}
		return cmp.Or(s.checkLeader(), check(s))
	})
	return s, err
}

// findNode returns the status of a machine's node, which is zero if the cluster does not have it.
func (s clusterState) findNode(m *machine) apitype.NodeStatus {
	for _, n := range s.Nodes {
		if n.ID == m.node.ID {
			return n
		}
	}
	return apitype.NodeStatus{}
}

// listNodesWithout returns the names of the nodes that are on none of the machines.
func (s clusterState) listNodesWithout(machines []*machine) (names []string) {
	for _, n := range s.Nodes {
		if !slices.ContainsFunc(machines, func(m *machine) bool { return m.node.ID == n.ID }) {
			names = append(names, n.Name)
		}
	}
	return names
}

func (s clusterState) withoutLostNodes() clusterState {
	s.Nodes = slices.DeleteFunc(slices.Clone(s.Nodes), func(n apitype.NodeStatus) bool { return !isUp(n) })
	return s
}

func isInMaintenance(n apitype.NodeStatus) bool {
	return n.Status == apitype.NodeDraining || n.Status == apitype.NodePaused
}
func isUp(n apitype.NodeStatus) bool { return n.Status == apitype.NodeAlive || isInMaintenance(n) }

func (s clusterState) checkLeader() error {
	switch {
	case s.Cluster.Leader == "" || !s.Cluster.AsOf.IsZero():
		return errors.New("the cluster has no leader")
	case s.Cluster.Undecided != "":
		return errors.New(s.Cluster.Undecided)
	}
	return nil
}

// checkLevel returns an error if the cluster may still have nodes that this release cannot run beside.
func (s clusterState) checkLevel() error {
	if s.Cluster.Level < release.PreviousLevel {
		return &release.UnfinishedError{Level: s.Cluster.Level}
	}
	return nil
}

// checkVoters returns an error while a cluster that is large enough for three voters has fewer.
func (s clusterState) checkVoters() error {
	candidates, voters := 0, 0
	for _, n := range s.Nodes {
		if isUp(n) && !n.Worker {
			candidates++
		}
		if isUp(n) && n.Voter {
			voters++
		}
	}
	if candidates >= 3 && voters < 3 {
		return fmt.Errorf("the cluster has only %s; a new node votes once it has copied the log, and all images and shipped files", textutil.Count(voters, "voter", "voters"))
	}
	return nil
}

func (s clusterState) checkNodes() error {
	for _, n := range s.Nodes {
		switch {
		case !isUp(n):
			return fmt.Errorf("node %s is %s", n.Name, n.Status)
		case n.Behind > 0:
			return fmt.Errorf("node %s has not caught up with the leader", n.Name)
		}
	}
	return s.checkVoters()
}

// checkRedundancy returns an error unless all nodes are up and all mirrors are protected.
func (s clusterState) checkRedundancy() error {
	if err := s.checkNodes(); err != nil || len(s.Nodes) == 1 { // a single node never has a standby
		return err
	}
	for _, v := range s.volumes {
		if v.Mirror == nil || v.Mirror.State == tree.MirrorProtected {
			continue
		}
		// A mirror does not fail over while one of its nodes is paused, however complete its copies are.
		isPaused := slices.ContainsFunc(s.Nodes, func(n apitype.NodeStatus) bool {
			return n.Paused != nil && (n.Name == v.Node || n.Name == v.Mirror.Standby)
		})
		if !isPaused || !v.Mirror.InSync {
			why := cmp.Or(v.Mirror.Why, v.Mirror.Conversion, fmt.Sprintf("its standby is catching up (%d %%)", v.Mirror.Percent))
			return fmt.Errorf("the mirror of %s is not protected: %s", v.Name, why)
		}
	}
	return nil
}

// checkChildren returns an error if a worker that was ready in the earlier state should run, and is not ready.
func (s clusterState) checkChildren(earlier clusterState) error {
	wasReady := make(map[string]bool)
	for _, t := range earlier.Trees {
		for _, c := range t.Children {
			wasReady[c.Path] = isReady(c) && !c.Supervisor && c.Job == nil
		}
	}
	for _, t := range s.Trees {
		for _, c := range t.Children {
			if wasReady[c.Path] && !isReady(c) && c.Status != tree.PhaseFinished && c.Status != tree.PhaseStopped {
				return fmt.Errorf("%s is not ready again (%s)", c.Path, cmp.Or(c.NotReady, string(c.Status)))
			}
		}
	}
	return nil
}

func isReady(c apitype.ChildStatus) bool { return c.Status == tree.PhaseRunning && c.NotReady == "" }

// stableTime is how long a child must run after a crash. Without it, a crash loop would pass between two crashes.
const stableTime = 10 * time.Second

// listBrokenChildren returns the children that should run, and are not ready or have just crashed.
func (s clusterState) listBrokenChildren() (broken []apitype.ChildStatus) {
	for _, t := range s.Trees {
		for _, c := range t.Children {
			switch {
			case c.Job != nil, c.Supervisor && c.Status != tree.PhaseFailed, slices.Contains([]tree.Phase{tree.PhaseFinished, tree.PhaseStopped, tree.PhasePaused}, c.Status):
			case !isReady(c), c.Budget.Used > 0 && time.Since(c.Since).Abs() < stableTime:
				broken = append(broken, c)
			}
		}
	}
	return broken
}

func describeBrokenChildren(children []apitype.ChildStatus) string {
	var names []string
	for _, c := range children {
		state := string(c.Status)
		if isReady(c) {
			state = "just restarted"
		}
		names = append(names, c.Path+" ("+cmp.Or(c.NotReady, state)+")")
	}
	return textutil.BlankUnprintable(textutil.AndList(names))
}
