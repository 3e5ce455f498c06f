package machines

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
)

// survey is a cluster before an upgrade or a reboot.
type survey struct {
	state    clusterState
	machines []*machine
	skipped  []string // nodes without an SSH destination that works
}

// surveyCluster inspects the machines of a login. It refuses a cluster that has lost a node or its leader.
func (o *Operator) surveyCluster(ctx context.Context, c Cluster) (s survey, err error) {
	for _, host := range c.Hosts {
		m, err := o.inspectMachine(ctx, host)
		switch {
		case ctx.Err() != nil:
			return s, context.Cause(ctx)
		case err != nil: // it matters only if its node is still in the cluster
			o.printLine(err.Error())
		case c.hasRunningNode(m) && !slices.ContainsFunc(s.machines, m.isSameMachine):
			s.machines = append(s.machines, m)
		}
	}
	if len(s.machines) == 0 {
		return s, fmt.Errorf("cannot reach a running node of the cluster %s over SSH; name its machines with `selfware-node machines add HOST...`", c.nameOrID())
	}
	for _, m := range s.machines {
		if err := m.checkRelease(); err != nil {
			return s, fmt.Errorf("cannot begin: %w", err)
		}
	}
	if s.state, err = o.fetchState(ctx, s.machines[0]); err != nil {
		return s, fmt.Errorf("cannot read the state of the cluster: %w", err)
	}
	if err := s.state.checkLeader(); err != nil {
		return s, fmt.Errorf("cannot begin: %w; see `selfware-node status`", err)
	}
	s.skipped = s.state.listNodesWithout(s.machines)
	for _, n := range s.state.Nodes {
		if !isUp(n) && slices.Contains(s.skipped, n.Name) {
			return s, fmt.Errorf("cannot begin: node %s is %s; bring it back, or remove it with `selfware-node leave`", n.Name, n.Status)
		}
	}
	s.machines = selectMachines(s.machines, func(m *machine) bool { return s.state.findNode(m).ID != "" })
	if len(s.machines) == 0 {
		return s, s.skippedError()
	}
	s.machines = s.state.putLeaderLast(s.machines)
	if len(s.skipped) > 0 {
		o.printLine("Skipping " + textutil.AndList(s.skipped) + ", for which the login has no SSH destination that works.")
	}
	if broken := s.state.listBrokenChildren(); len(broken) > 0 {
		o.printLine("These children are not ready: " + describeBrokenChildren(broken) + ".")
		o.printLine("If an earlier upgrade or reboot has caused that, fix it before you go on; see `selfware-node status`.")
	}
	return s, nil
}

func (c Cluster) hasRunningNode(m *machine) bool {
	return c.ownsNode(m) && m.isRunning() && !m.isWorkerNode()
}

// putLeaderLast orders machines so that the leader changes only once.
func (s clusterState) putLeaderLast(all []*machine) []*machine {
	return moveToFront(all, func(m *machine) bool { return !s.findNode(m).Leader })
}

func moveToFront(all []*machine, isFirst func(*machine) bool) []*machine {
	return append(selectMachines(all, isFirst), selectMachines(all, func(m *machine) bool { return !isFirst(m) })...)
}

// isRebooting reports whether `machines reboot` has drained, paused or rebooted a machine, and has not finished.
func (s survey) isRebooting(m *machine) bool {
	from := m.fact("rebooting-from")
	return from != "" && (from != m.fact("boot") || s.state.findNode(m).Status != apitype.NodeAlive)
}

func (s survey) skippedError() error {
	if len(s.skipped) == 0 {
		return nil
	}
	return errors.New("skipped " + textutil.AndList(s.skipped) + ", for which the login has no SSH destination that works; " +
		"add the destinations with `selfware-node machines add HOST...`, or do these machines by hand")
}

func stoppedError(m *machine, cause error) error {
	return fmt.Errorf("stopped at %s, and changed no further machine: %w", m.node.Name, cause)
}

func adviseRepeating(cause error) error {
	return fmt.Errorf("%w\nTo continue, run the command again", cause)
}
