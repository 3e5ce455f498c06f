package nemesis

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/selfware/selfware/jepsen-lite/lab"
)

// exitTimeout is how long a killed process may take to exit.
const exitTimeout = 10 * time.Second

// maxAgentBackoff is the longest that a keeper waits before it starts the next agent.
const maxAgentBackoff = 6 * time.Second

var killFaults = []faultKind{
	{name: "kill-agent", line: "SIGKILL to the agent of a node; its keeper and children go on", needs: lab.CanKill, target: One, uses: usesProcessLifetime, inject: killAgent},
	{name: "kill-leader-agent", line: "SIGKILL to the agent of the node that leads", needs: lab.CanKill, target: Leader, uses: usesProcessLifetime, inject: killAgent},
	{name: "kill-keeper", line: "SIGKILL to a node's keeper alone; agent and children must die with it", needs: lab.CanKill, target: One, uses: usesProcessLifetime, inject: killKeeper},
	{name: "kill-node", line: "SIGKILL to all processes of a node at once", needs: lab.CanKill, target: One, uses: usesProcessLifetime, inject: killNodes},
	{name: "kill-leader", line: "SIGKILL to all processes of the node that leads", needs: lab.CanKill, target: Leader, uses: usesProcessLifetime, inject: killNodes},
	{name: "kill-majority", line: "SIGKILL to all processes of a majority of nodes", needs: lab.CanKill, target: Majority, uses: usesProcessLifetime, inject: killNodes, severe: true},
	{name: "kill-all", line: "SIGKILL to all processes of all nodes", needs: lab.CanKill, target: All, uses: usesProcessLifetime, inject: killNodes, severe: true},
	{name: "kill-rolling", line: "SIGKILL to one node after another, each started again 1 to 3 s later", needs: lab.CanKill, target: All, uses: usesProcessLifetime, inject: killRolling},
}

func killAgent(_ context.Context, s *injection) error {
	s.setDescription("agent of %s killed", formatNodeNames(s.nodes))
	s.restartNodesOnHeal()
	for _, n := range s.nodes {
		agent, err := waitForAgent(n)
		if err == nil {
			err = s.killProcess(agent)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
	}
	s.addEvidence("agents killed", uint64(len(s.nodes)))
	return nil
}

// waitForAgent returns the agent of a node. It waits if the keeper is about to restart the agent.
func waitForAgent(n lab.Node) (lab.Proc, error) {
	for deadline := time.Now().Add(maxAgentBackoff); ; time.Sleep(20 * time.Millisecond) {
		agent, err := n.Agent()
		if _, down := n.Keeper(); err == nil || down != nil || time.Now().After(deadline) {
			return agent, err
		}
	}
}

// killProcess sends SIGKILL to p and waits for it to exit.
func (s *injection) killProcess(p lab.Proc) error {
	if err := lab.Signal(p, syscall.SIGKILL); err != nil {
		return err
	}
	return lab.Await(p, "", exitTimeout)
}

func killKeeper(_ context.Context, s *injection) error {
	s.setDescription("keeper of %s killed", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Down = true })
	s.restartNodesOnHeal()
	for _, n := range s.nodes {
		keeper, err := n.Keeper()
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
		with, err := n.Children()
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
		if agent, err := n.Agent(); err == nil {
			with = append(with, agent)
		}
		if err := s.killProcess(keeper); err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
		s.addEvidence("keepers killed", 1)
		for _, p := range with {
			// A surviving process is no error here: the checkers detect it by its behaviour.
			if lab.Await(p, "", 2*time.Second) == nil {
				s.addEvidence("processes that went with their keeper", 1)
			} else {
				s.addEvidence("processes that outlived their keeper", 1)
			}
		}
	}
	return nil
}

func killNodes(_ context.Context, s *injection) error {
	s.setDescription("%s killed", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Down = true })
	s.restartNodesOnHeal()
	s.addEvidence("nodes killed", uint64(len(s.nodes)))
	return forEachConcurrently(s.nodes, lab.Node.Kill)
}

// forEachConcurrently calls do for all nodes concurrently, and joins the errors.
func forEachConcurrently(nodes []lab.Node, do func(lab.Node) error) error {
	ends := make(chan error, len(nodes))
	for _, n := range nodes {
		go func() { ends <- do(n) }()
	}
	var errs []error
	for range nodes {
		errs = append(errs, <-ends)
	}
	return errors.Join(errs...)
}

func killRolling(ctx context.Context, s *injection) error {
	s.setDescription("%s killed one after another", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Down, t.Quorum = true, false })
	s.restartNodesOnHeal()
	waits := make([]time.Duration, 2*len(s.nodes))
	for i := range waits {
		waits[i] = s.randomDuration(time.Second, 3*time.Second)
	}
	i := 0
	s.loop.start(func(quit <-chan struct{}) (bool, error) {
		n := s.nodes[i]
		if err := n.Kill(); err != nil {
			return false, err
		}
		s.addEvidence("nodes killed", 1)
		if sleepOrQuit(quit, waits[2*i]) {
			return false, nil
		}
		if err := n.Start(context.WithoutCancel(ctx)); err != nil {
			return false, err
		}
		over := sleepOrQuit(quit, waits[2*i+1])
		i++
		return !over && i < len(s.nodes), nil
	})
	return nil
}
