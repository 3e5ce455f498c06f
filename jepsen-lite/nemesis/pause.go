package nemesis

import (
	"context"
	"fmt"
	"syscall"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

// maxBenignPause is the longest pause that must not move any child (P16).
const maxBenignPause = 2 * time.Second

var pauseFaults = []faultKind{
	{name: "pause-agent", line: "SIGSTOP to the agent of a node; the children go on, and after about 10 s the keeper replaces it", needs: lab.CanPause, target: One, uses: usesProcessState, inject: pauseAgent},
	{name: "pause-leader", line: "SIGSTOP to the agent of the node that leads", needs: lab.CanPause, target: Leader, uses: usesProcessState, inject: pauseAgent},
	{name: "pause-majority", line: "SIGSTOP to the agents of a majority", needs: lab.CanPause, target: Majority, uses: usesProcessState, inject: pauseAgent, severe: true},
	{name: "pause-keeper", line: "SIGSTOP to the keeper of a node; agent and children go on", needs: lab.CanPause, target: One, uses: usesProcessState, inject: pauseKeeper},
	{name: "freeze-node", line: "every process of a node stopped: keeper, agent and children", needs: lab.CanFreeze, target: One, uses: usesProcessState, inject: freezeNodes},
	{name: "freeze-leader", line: "every process of the node that leads stopped", needs: lab.CanFreeze, target: Leader, uses: usesProcessState, inject: freezeNodes},
	{name: "pause-blink", line: "benign: agents stopped for at most 1.5 s, one at a time, with 5 s between", needs: lab.CanPause, target: All, uses: usesProcessState, inject: pauseAgentsBriefly},
	{name: "pause-strobe", line: "whoever leads is stopped for 1.2 s, again and again (raft#695)", needs: lab.CanPause, target: One, uses: usesProcessState, inject: pauseLeaderRepeatedly},
}

// stopProcess sends SIGSTOP to p and waits until it is stopped.
func (s *injection) stopProcess(p lab.Proc) error {
	if err := lab.Signal(p, syscall.SIGSTOP); err != nil {
		return err
	}
	if err := lab.Await(p, "T", 5*time.Second); err != nil {
		return err
	}
	s.addEvidence("processes seen stopped", 1)
	return nil
}

// resumeProcess sends SIGCONT to p, if it still exists.
func resumeProcess(p lab.Proc) {
	_ = lab.Signal(p, syscall.SIGCONT) // an error says that it was killed meanwhile
}

func (s *injection) pauseProcessOnNodes(role string, find func(lab.Node) (lab.Proc, error)) error {
	s.setDescription("%s of %s stopped", role, formatNodeNames(s.nodes))
	s.restartNodesOnHeal()
	for _, n := range s.nodes {
		p, err := find(n)
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
		s.onHeal(func(context.Context) error { resumeProcess(p); return nil })
		if err := s.stopProcess(p); err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
		// This records no Frozen effect: the children keep running, even when the keeper is stopped and
		// the agent cannot terminate them.
	}
	return nil
}

func pauseAgent(_ context.Context, s *injection) error {
	return s.pauseProcessOnNodes("agent", lab.Node.Agent)
}

func pauseKeeper(_ context.Context, s *injection) error {
	return s.pauseProcessOnNodes("keeper", lab.Node.Keeper)
}

func freezeNodes(_ context.Context, s *injection) error {
	s.setDescription("%s frozen", formatNodeNames(s.nodes))
	s.restartNodesOnHeal()
	for _, n := range s.nodes {
		over := func() {}
		s.onHeal(func(context.Context) error { over(); return n.Thaw() })
		if err := n.Freeze(); err != nil {
			return err
		}
		over = s.beginEffect(history.Frozen, []lab.Node{n})
		s.addEvidence("nodes seen frozen", 1)
	}
	return nil
}

// pauseAgentsBriefly stops agents for a short time, one after another. On a busy machine a pause may
// last longer than planned, and the fault is then recorded as not benign.
func pauseAgentsBriefly(_ context.Context, s *injection) error {
	s.setDescription("agents of %s stopped for up to 1.5 s, one at a time", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Benign, t.Quorum = true, false })
	var order []lab.Node
	var lengths []time.Duration
	for range 64 {
		order = append(order, s.nodes[s.rng.IntN(len(s.nodes))])
		lengths = append(lengths, s.randomDuration(300*time.Millisecond, 1500*time.Millisecond))
	}
	i := 0
	s.loop.start(func(quit <-chan struct{}) (bool, error) {
		if err := s.pauseProcessFor(order[i%len(order)].Agent, lengths[i%len(order)], quit); err != nil {
			return false, err
		}
		i++
		return !sleepOrQuit(quit, 5*time.Second), nil
	})
	return nil
}

// pauseProcessFor stops the process that find returns for length, or until quit is closed.
func (s *injection) pauseProcessFor(find func() (lab.Proc, error), length time.Duration, quit <-chan struct{}) error {
	p, err := find()
	if err != nil {
		return nil // another fault has killed it
	}
	at := time.Now()
	defer resumeProcess(p)
	if err := s.stopProcess(p); err != nil {
		return nil // it exited meanwhile
	}
	sleepOrQuit(quit, length)
	resumeProcess(p)
	if time.Since(at) > maxBenignPause {
		s.updateTraits(func(t *Traits) { t.Benign = false })
	}
	return nil
}

func pauseLeaderRepeatedly(ctx context.Context, s *injection) error {
	s.setDescription("whoever leads is stopped for 1.2 s, again and again")
	gaps := make([]time.Duration, 64)
	for i := range gaps {
		gaps[i] = s.randomDuration(200*time.Millisecond, 2*time.Second)
	}
	i := 0
	ctx = context.WithoutCancel(ctx)
	s.loop.start(func(quit <-chan struct{}) (bool, error) {
		if leader, err := lab.Leader(ctx, s.lab); err == nil {
			if err := s.pauseProcessFor(leader.Agent, 1200*time.Millisecond, quit); err != nil {
				return false, err
			}
		}
		i++
		return !sleepOrQuit(quit, gaps[i%len(gaps)]), nil
	})
	return nil
}
