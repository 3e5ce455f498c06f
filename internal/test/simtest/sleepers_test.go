package simtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file has the plans in which children fall asleep and are woken, and the checkers of P47.

// sleepersFile has a worker that is exclusive, one that is not, and exclusive instances of both kinds. The named instances have
// no clients, so only deploys wake them.
const sleepersFile = `
name: sleepers
restart_policy: {max_restarts: 100, backoff: {fixed: 10ms}}
update: {min_ready: 2s, deadline: 20s, parallel: 12}
children:
  - {id: lock, run: [sim, VERSION], idle: 1s, exclusive: true, ports: {main: 8021}}
  - {id: staging, run: [sim, VERSION], idle: 2s, ports: {main: 8022}}
  - {id: shards, run: [sim, VERSION], idle: 500ms, exclusive: true, replicas: 2, rebalance: false, ports: {main: {at: 8023, each: true}}}
  - {id: tenants, pool: {named: true, max: 100, template: {run: [sim, VERSION], idle: 1s, exclusive: true, ports: {main: 8030}}}}
`

const (
	sleepersTree                                = "sleepers"
	sleepingLock, sleepingStaging               = "sleepers/lock", "sleepers/staging"
	sleepingShards, sleepingNames               = "sleepers/shards", "sleepers/tenants"
	firstSleepingPort                           = 8021 // the other sleepers with clients have the following ports
	sleeperMemory, sleepersPerNode, tenantCount = 100 << 20, 4, 18
)

// visitedSleepers are the sleepers with clients, in the order of their ports.
var visitedSleepers = []string{sleepingLock, sleepingStaging, sleepingShards + "/1", sleepingShards + "/2"}

// What TestSleepers must have seen.
const (
	wokenByClient, wokenAfterFaults = "woken by a client", "woken after the faults"
	waitedForMemory, passedTheQueue = "waited for memory", "served while it waited for memory"
)

func sleepers(version string) tree.Spec {
	parsed, err := spec.Parse("sleepers.yaml", []byte(strings.ReplaceAll(sleepersFile, "VERSION", version)))
	if err != nil {
		panic(err) // the file is a constant
	}
	return parsed
}

func isSleeper(path string) bool { return tree.TreeName(path) == sleepersTree }

// drawSleepers draws a plan with the default profile, whose faults aim at the machines of sleepers while an operator deploys.
func drawSleepers(seed uint64) Plan {
	r := chanceOf(seed ^ 0x51ee9)
	p := Plan{
		Seed: seed, Nodes: oneOf(r, 3, 3, 4), Profile: gossip.Patient, Latency: r.between(300*time.Microsecond, 10*time.Millisecond),
		Sleepers: true, Safety: 90 * time.Second, Scripts: make(map[string]simproc.Script),
	}
	p.drawSettings(r)
	for _, path := range visitedSleepers { // slow starts and stops let faults and clients meet a child that wakes or falls asleep
		p.Scripts[path] = simproc.Script{
			Latency: r.between(0, 300*time.Millisecond), UpAfter: r.between(0, time.Second), StopTime: r.between(0, 1500*time.Millisecond),
		}
	}
	for at := r.between(3*time.Second, 8*time.Second); at < p.Safety; at += r.between(3*time.Second, 15*time.Second) {
		p.add(Fault{
			At: at, What: oneOf(r, "agent-kill", "agent-kill", "alone", "one-way-in", "session-cut", "pause", "freeze", "power", "crash", "stop", "relay-kill"),
			Who: "host of " + oneOf(r, visitedSleepers...), For: oneOf(r, r.between(50*time.Millisecond, 2*time.Second), r.between(2*time.Second, 45*time.Second)),
		})
		if r.odds(30) {
			oneOf(r, agents, cuts, storms, totalOutages)(r, &p, at+r.between(0, 10*time.Second))
		}
		if r.odds(60) {
			p.add(p.drawSleeperOperation(r, at+r.between(0, 10*time.Second)))
		}
	}
	slices.SortStableFunc(p.Faults, compareTimes)
	return p
}

// drawSleeperOperation draws something that an operator does with the sleepers, or a crash of one.
func (p *Plan) drawSleeperOperation(r chance, at time.Duration) Fault {
	switch r.IntN(6) {
	case 0, 1:
		return Fault{At: at, What: "apply", Tree: new(sleepers(oneOf(r, fmt.Sprint("v", r.Uint32()), simproc.Bad)))}
	case 2:
		return Fault{At: at, What: "verb-restart", Path: oneOf(r, sleepingLock, sleepingShards, sleepingNames)}
	case 3:
		return Fault{At: at, What: "verb-move", Path: oneOf(r, visitedSleepers...)}
	case 4:
		return Fault{At: at, What: "drain", Who: fmt.Sprint("n", 1+r.IntN(p.Nodes)), For: r.between(time.Second, 20*time.Second)}
	}
	return Fault{At: at, What: "kill", Path: oneOf(r, visitedSleepers...), Count: 1}
}

// TestSleepers runs such plans.
func TestSleepers(t *testing.T) {
	runFeaturePlans(t, "sleepers", 8, drawSleepers, []string{"agent-kill", "apply", wokenByClient, wokenAfterFaults, waitedForMemory, passedTheQueue})
}

// startSleepers applies the tree, and starts clients on every machine. Their pauses are about as long as idle.
func (s *sim) startSleepers() *clients {
	s.apply(sleepers("1"))
	var names []string
	for i := range tenantCount {
		names = append(names, fmt.Sprint("t", i))
	}
	if _, err := s.client.do(addNamesCommand(sleepingNames, names...)); err != nil {
		s.t.Fatal(err)
	}
	c := s.traffic.clients("")
	for _, m := range s.machines {
		for i := range visitedSleepers {
			c.keepCalling(m, firstSleepingPort+i, time.Duration(len(s.machines))*1500*time.Millisecond)
		}
	}
	return c
}

// measureMemory is agent.Config.MeasureMemory. The machine has room for sleepersPerNode processes and its headroom.
func (m *machine) measureMemory(pids []int) agent.Memory {
	const total = sleepersPerNode*sleeperMemory + sleeperMemory*3/4
	found := agent.Memory{Total: total, Free: max(0, total-int64(m.countAwakeSleepers())*sleeperMemory), Used: make(map[int]int64)}
	if m.s.isMemoryFull.Load() {
		found.Free = 0
	}
	for _, pid := range pids {
		found.Used[pid] = sleeperMemory
	}
	return found
}

func (m *machine) countAwakeSleepers() (count int) {
	for _, l := range m.s.procs.Running() {
		if l.Node == m.name && isSleeper(l.Path) && !l.Start.IsZero() {
			count++
		}
	}
	return count
}

// machineOfSleeper returns the machine to which a sleeper is assigned, or nil if there is none or it has no agent.
func (s *sim) machineOfSleeper(path string) *machine {
	if status, _ := s.status(path); status.Node != "" {
		if i := slices.IndexFunc(s.machines, func(m *machine) bool { return m.id == status.Node && m.p != nil }); i >= 0 {
			return s.machines[i]
		}
	}
	return nil
}

// checkSleepIsNoCrash checks a decision about the run ref. A failure is decided only for a process that has exited by itself.
func (o *oracle) checkSleepIsNoCrash(d *tree.Decision, ref tree.Ref) {
	hasFailed := func(l simproc.Life) bool {
		return l.Ref == ref && l.Exit != "" && (l.Asked.IsZero() || l.Exit != "SIGTERM")
	}
	if isSleeper(d.Path) && !slices.ContainsFunc(o.s.procs.Lives(), hasFailed) {
		o.s.failf("P47: no process of %v has failed, but: %s", ref, d.Sentence)
	}
}

// checkExclusiveSleepers goes by the tree file, because a wake might launch its process without the lease.
func (s *sim) checkExclusiveSleepers() {
	for _, o := range s.procs.DoublesAmong(func(l *simproc.Life) bool { return isSleeper(l.Path) && l.Path != sleepingStaging }) {
		if !o.Thawed || o.For >= simproc.Thaw {
			s.failf("P47: two processes of an exclusive sleeper %v", o)
		}
	}
	if slices.ContainsFunc(s.procs.Lives(), func(l simproc.Life) bool { return l.IsWake && !l.Up.IsZero() }) {
		s.countEffectiveFault(wokenByClient)
	}
}

// checkSleepersAtRest checks a cluster whose faults and clients have ended.
func (s *sim) checkSleepersAtRest(calm time.Duration) {
	s.checkExclusiveSleepers()
	s.waitUntil(calm, "every machine has a relay", func() bool {
		return !slices.ContainsFunc(s.machines, func(m *machine) bool { return len(m.relays.Relays()) == 0 })
	})
	s.apply(sleepers("healed")) // the last file of the plan may be a bad one
	s.waitUntilSettled(calm)
	s.checkWakes(calm)
	s.checkDeployWithoutMemory(calm)
	s.checkExclusiveSleepers()
}

func (s *sim) waitUntilAllSleep(calm time.Duration) {
	s.waitUntil(calm, "P47: all sleepers are asleep", func() bool { return len(s.procs.Running()) == 0 })
}

// visitSleepers sends one client from a machine to each sleeper that has an address there. Each must be served.
func (s *sim) visitSleepers(m *machine, when string) {
	c := s.traffic.clients("")
	defer c.end()
	for i, path := range visitedSleepers {
		c.wg.Go(func() {
			if err := c.call(m, firstSleepingPort+i); err != nil {
				s.failf("P47: a client on %s is not served by %s %s: %v", m.name, path, when, err)
			}
		})
	}
}

// checkWakes wakes the sleepers from each machine in turn. The log must show none of that.
func (s *sim) checkWakes(calm time.Duration) {
	before := s.everyWorker()
	for _, m := range s.machines {
		s.waitUntilAllSleep(calm)
		s.visitSleepers(m, "after the faults")
		s.countEffectiveFault(wokenAfterFaults)
	}
	s.waitUntilAllSleep(calm)
	for path, now := range s.everyWorker() {
		if was := before[path]; now.Epoch != was.Epoch || now.Restarts != was.Restarts || now.Phase != tree.PhaseRunning {
			s.failf("P47: sleep has changed %s from %+v to %+v", path, was, now)
		}
	}
}

// checkDeployWithoutMemory deploys while no machine has free memory, for longer than the deadline. Clients are served meanwhile.
// Once there is memory, all sleepers are tried, and never more of them at once than fit.
func (s *sim) checkDeployWithoutMemory(calm time.Duration) {
	const version = "last"
	s.isMemoryFull.Store(true)
	s.apply(sleepers(version))
	time.Sleep(30 * time.Second)
	workers := s.everyWorker()
	if slices.ContainsFunc(visitedSleepers, func(path string) bool { return workers[path].WaitsForMemory }) {
		s.countEffectiveFault(passedTheQueue)
	}
	s.visitSleepers(s.machines[0], "while the deploy waits for memory")
	time.Sleep(30 * time.Second)
	for _, w := range s.everyWorker() {
		if w.WaitsForMemory {
			s.countEffectiveFault(waitedForMemory)
		}
	}
	s.isMemoryFull.Store(false)
	s.waitUntil(5*calm, "P47: the deploy ends", func() (hasEnded bool) {
		for _, m := range s.machines {
			if awake := m.countAwakeSleepers(); awake > sleepersPerNode {
				s.t.Fatalf("seed %d: P47: a deploy has woken %d sleepers on %s, which has memory for %d", s.opt.seed, awake, m.name, sleepersPerNode)
			}
		}
		s.view(func(v fsm.View) {
			r, hasRollout := v.Tree(sleepersTree).Rollout()
			hasEnded = !hasRollout
			if hasRollout && r.Phase != tree.RolloutUpdating {
				s.t.Fatalf("seed %d: P47: the deploy of a good revision is %s: %s", s.opt.seed, r.Phase, r.Why)
			}
		})
		return hasEnded
	})
	s.waitUntilAllSleep(calm)
	lives := s.procs.Lives()
	for path := range workers {
		if !slices.ContainsFunc(lives, func(l simproc.Life) bool { return l.Path == path && slices.Contains(l.Argv, version) && !l.Up.IsZero() }) {
			s.failf("P47: the deploy has not tried %s", path)
		}
	}
}
