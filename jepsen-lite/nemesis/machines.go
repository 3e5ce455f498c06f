package nemesis

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

// machineFaults are what operators do to machines. They declare no resources, which keeps Together from
// combining them with other faults.
var machineFaults = []faultKind{
	{name: "clone", line: "a node is ended, copied and started again, perhaps at another address; its copy is started beside it three times, and the leader's agent killed meanwhile", needs: lab.CanMove, target: One, inject: cloneNode, severe: true},
	{name: "swap", line: "two nodes come back with each other's address", needs: lab.CanMove, target: One, inject: swapAddresses, severe: true},
	{name: "move", line: "all nodes come back with new addresses", needs: lab.CanMove, target: All, inject: changeAllAddresses, severe: true},
	{name: "recover", line: "a majority is killed, the cluster recovered without it, and then the majority started, perhaps after leave, forget and rotate", needs: lab.CanMove, target: Majority, inject: recoverWithoutMajority, severe: true},
}

// membershipTimeout is how long the cluster may take to accept a node that may run.
const membershipTimeout = 20 * time.Second

// outsiderTimeout is how long a node may take to find out that it must not run. A node that keeps no log first waits 30 s for
// its own cluster.
const outsiderTimeout = 50 * time.Second

// pollUntil reports whether condition became true within limit.
func pollUntil(limit time.Duration, condition func() bool) bool {
	for late := time.Now().Add(limit); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(late) {
			return false
		}
	}
	return true
}

func cloneNode(ctx context.Context, s *injection) error {
	m, n := s.lab.Machines(), s.nodes[0]
	place := "at its address"
	moves := s.rng.IntN(4) > 0 // otherwise the copy finds the original, and asks no other node
	if moves {
		place = "at another address"
	}
	s.setDescription("%s copied, and started again %s; the copy started beside it", n.Name(), place)
	s.updateTraits(func(t *Traits) { t.Down = true })
	s.restartNodesOnHeal()
	if err := n.Stop(ctx); err != nil {
		return err
	}
	copied, err := m.Copy(n)
	if err != nil {
		return err
	}
	s.onHeal(func(context.Context) error { return copied.Kill() })
	if moves {
		if err := m.Move(n); err != nil {
			return err
		}
	}
	if err := n.Start(ctx); err != nil {
		return err
	}
	starts, pause := 0, s.randomDuration(0, 2*time.Second)
	s.loop.start(func(quit <-chan struct{}) (bool, error) {
		if starts == 0 && !pollUntil(membershipTimeout, func() bool { return m.Passed(n, copied) }) {
			return false, nil // the fault then has no evidence, and does not count
		}
		if err := copied.Start(context.WithoutCancel(ctx)); err != nil {
			return false, err
		}
		starts++
		if starts > 1 {
			s.forceElection(context.WithoutCancel(ctx))
		}
		s.addEvidence("copies started", 1)
		s.recordOutsiderExit(copied, history.Exit{Node: "copy of " + n.Name(), Met: !moves})
		return !sleepOrQuit(quit, pause) && starts < 3, copied.Kill()
	})
	return nil
}

// forceElection kills the leader's agent, so that the other nodes vote. A running copy could then cast
// one vote too many. If there is no leader, an election is due anyway.
func (s *injection) forceElection(ctx context.Context) {
	leader, err := lab.Leader(ctx, s.lab)
	if err != nil {
		return
	}
	if agent, err := leader.Agent(); err == nil && s.killProcess(agent) == nil {
		s.addEvidence("leaders killed beside a copy", 1)
	}
}

// recordOutsiderExit waits for the exit of a node that must not run, and records it.
func (s *injection) recordOutsiderExit(n lab.Node, e history.Exit) {
	var err error
	if e.Code, err = s.lab.Machines().Exit(n, outsiderTimeout); err != nil {
		e.Code = history.Endless
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.record.Exits = append(s.record.Exits, e)
}

func swapAddresses(ctx context.Context, s *injection) error {
	others := slices.DeleteFunc(slices.Clone(s.all), func(n lab.Node) bool { return n == s.nodes[0] })
	if len(s.nodes) != 1 || len(others) == 0 {
		return errors.New("it takes two nodes")
	}
	s.nodes = append(s.nodes, others[s.rng.IntN(len(others))])
	s.setDescription("%s started again with each other's address", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Down = true })
	s.restartNodesOnHeal()
	if err := forEachConcurrently(s.nodes, func(n lab.Node) error { return n.Stop(ctx) }); err != nil {
		return err
	}
	if err := s.lab.Machines().Swap(s.nodes[0], s.nodes[1]); err != nil {
		return err
	}
	s.addEvidence("addresses changed", 2)
	return forEachConcurrently(s.nodes, func(n lab.Node) error { return n.Start(ctx) })
}

func changeAllAddresses(ctx context.Context, s *injection) error {
	m := s.lab.Machines()
	s.setDescription("%s started again with new addresses", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Down = true })
	s.restartNodesOnHeal()
	if err := forEachConcurrently(s.nodes, lab.Node.Kill); err != nil {
		return err
	}
	for _, n := range s.nodes {
		if err := m.Move(n); err != nil {
			return err
		}
		s.addEvidence("addresses changed", 1)
	}
	first, others := s.nodes[0], s.nodes[1:]
	if err := first.Start(ctx); err != nil {
		return err
	}
	for _, n := range others {
		if len(s.nodes) == len(s.all) { // otherwise some nodes still have their old address
			if err := m.Through(ctx, n, first); err != nil {
				return err
			}
		}
		if err := n.Start(ctx); err != nil {
			return err
		}
	}
	return nil
}

func recoverWithoutMajority(ctx context.Context, s *injection) error {
	m, lost := s.lab.Machines(), s.nodes
	left := slices.DeleteFunc(slices.Clone(s.all), func(n lab.Node) bool { return slices.Contains(lost, n) })
	s.nodes = s.all
	s.setDescription("%s killed, the cluster recovered without them, and they started", formatNodeNames(lost))
	s.updateTraits(func(t *Traits) { t.Down = true })
	s.restartNodesOnHeal()
	if err := forEachConcurrently(lost, lab.Node.Kill); err != nil {
		return err
	}
	if err := forEachConcurrently(left, func(n lab.Node) error { return n.Stop(ctx) }); err != nil {
		return err
	}
	down := time.Now()
	survivor, last, err := m.Recover(ctx, left)
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.record.Effects = append(s.record.Effects, Effect{
		Kind: history.Recovered, Nodes: []string{survivor.Name()}, From: down, To: time.Now(), Index: last,
	})
	s.mu.Unlock()
	s.addEvidence("clusters recovered", 1)
	if err := survivor.Start(ctx); err != nil {
		return err
	}
	behind := slices.DeleteFunc(slices.Clone(s.all), func(n lab.Node) bool { return n == survivor })
	alone := s.randomDuration(2*time.Second, 4*time.Second)
	cleanup := s.drawCleanup(behind)
	s.loop.start(func(quit <-chan struct{}) (bool, error) {
		ctx := context.WithoutCancel(ctx)
		if !pollUntil(membershipTimeout, func() bool { return s.isLeader(ctx, survivor) }) {
			return false, fmt.Errorf("%s does not lead after its recovery", survivor.Name())
		}
		sleepOrQuit(quit, alone) // let clients write to the survivor
		for _, route := range cleanup {
			if err := postTo(ctx, survivor, route); err != nil {
				return false, err
			}
			s.addEvidence(path.Base(route)+" after a recovery", 1)
		}
		return false, s.rejoinLeftBehind(ctx, behind, survivor)
	})
	return nil
}

// drawCleanup draws what an operator does about the nodes that a recovery has left behind. It returns routes of the API.
func (s *injection) drawCleanup(behind []lab.Node) (routes []string) {
	steps := [][]string{nil, {"leave"}, {"leave"}, {"leave", "forget"}}[s.rng.IntN(4)]
	for _, n := range behind {
		for _, step := range steps {
			routes = append(routes, "/v1/nodes/"+n.Name()+"/"+step)
		}
	}
	if s.rng.IntN(2) == 0 {
		routes = append(routes, "/v1/rotate")
	}
	return routes
}

// postTo sends a request without a body to a route of a node's API.
func postTo(ctx context.Context, n lab.Node, route string) error {
	ctx, cancel := context.WithTimeout(ctx, membershipTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, lab.URL(n)+route, nil)
	if err != nil {
		return err
	}
	res, err := n.HTTP().Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(res.Body, 512))
		return fmt.Errorf("%s answers %s with %s: %s", n.Name(), route, res.Status, text)
	}
	return nil
}

// isLeader reports whether n is the current leader.
func (s *injection) isLeader(ctx context.Context, n lab.Node) bool {
	leader, err := lab.Leader(ctx, s.lab)
	return err == nil && leader == n
}

// rejoinLeftBehind starts the nodes that a recovery left behind, all at once, and records how they exit.
// Then it lets them join again with empty data dirs.
func (s *injection) rejoinLeftBehind(ctx context.Context, behind []lab.Node, survivor lab.Node) error {
	err := forEachConcurrently(behind, func(n lab.Node) error {
		if err := n.Start(ctx); err != nil {
			return err
		}
		s.recordOutsiderExit(n, history.Exit{Node: n.Name() + ", left behind"})
		return n.Kill()
	})
	if err != nil {
		return err
	}
	for _, n := range behind {
		if err := s.lab.Machines().Renew(ctx, n, survivor); err != nil {
			return err
		}
		if err := n.Start(ctx); err != nil {
			return err
		}
	}
	return nil
}
