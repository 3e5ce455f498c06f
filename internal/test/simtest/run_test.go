package simtest

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
)

// outcome is what a run was like.
type outcome struct {
	runs      uint64
	simulated time.Duration
	healed    time.Duration // from the heal to rest
	counts    counts
	faults    faultCounts
	bites     map[string]int // of each kind of fault
	keepers   simproc.Counts
	acked     int
	reads     int
	overlap   time.Duration // of lives of an exclusive child, after a freeze
	ordered   int           // pairs of lives whose order was compared
	stopped   int           // pairs of which one was to end before the other ended, or began
	exclusive int           // lives of exclusive children
	requested int           // lives whose exit request forbade a restart in place
	unlisted  int           // children without a process that the list of problems had to name in time
	trace     uint64        // hash of all that was noted
}

// runPlan carries out a plan in a bubble.
func runPlan(t *testing.T, p Plan, verbose bool) (out outcome) {
	opt := options{seed: p.Seed, nodes: p.Nodes, workerNodes: p.WorkerNodes, profile: p.Profile, snapshots: p.Snapshots, upgrade: p.Upgrade, verbose: verbose,
		drift: p.Drift, repeats: p.Repeats, fsync: p.Fsync, stores: p.Mirrors || p.Site, mirrors: p.Mirrors}
	bubble(t, opt, func(s *sim) {
		start := time.Now()
		s.formCluster()
		if p.Ports {
			s.startClients()
		}
		if p.Mirrors {
			s.waitForMirrorHosts()
		}
		for path, script := range p.Scripts {
			s.procs.Script(path, script)
		}
		if p.Site {
			s.startSite()
		}
		var visitors *clients
		if p.Sleepers {
			visitors = s.startSleepers()
		}
		for _, tree := range p.Trees {
			s.client.send(fsm.Command{Type: fsm.TypeApplyTree, Tree: &tree})
		}
		s.net.SetLatency(p.Latency, p.Latency/4)
		s.net.SetLoss(p.Loss)
		s.net.SetPackets(p.Twice, p.Late)
		s.client.readEvery(p.lookEvery() * 10)
		s.runFaultPhase(p)
		s.heal(p)
		out.healed = s.waitUntilSettled(p.settleLimit())
		if p.Ports {
			s.plannedChanges(p.settleLimit())
		}
		if p.Mirrors {
			s.checkFailover(p.settleLimit())
		}
		if p.Site {
			s.runSilences(p)
		}
		if p.Sleepers {
			visitors.end()
			s.checkSleepersAtRest(p.settleLimit())
		}
		if p.Restart != nil {
			s.checkRestartOfAll(*p.Restart, p.settleLimit())
		}
		s.checkPromises()
		s.oracle.checkNewEvents()
		s.fillOutcome(&out)
		if p.Benign && len(s.oracle.lost) > 0 {
			s.failf("P16: %s", strings.Join(s.oracle.lost, "; "))
		}
		out.simulated = time.Since(start)
		s.notef("at rest %v after the heal; %v", out.healed, out.counts)
	})
	return out
}

// lookEvery is how often the oracles look, besides what each replica tells them.
func (p Plan) lookEvery() time.Duration {
	if p.Day {
		return 5 * time.Second
	}
	return 100 * time.Millisecond
}

// fillOutcome runs the final checks, and records the figures of the run in out.
func (s *sim) fillOutcome(out *outcome) {
	out.overlap, out.ordered, out.stopped = s.checkExclusiveLives(), s.inOrder()+s.inTurn(), s.stopsInOrder()
	out.runs, out.unlisted = 1, s.list.awaited
	for _, l := range s.procs.Lives() {
		if forbidsRestart(l.Word) {
			out.requested++
		}
		if l.Exclusive {
			out.exclusive++
		}
	}
	out.counts, out.acked, out.reads = s.oracle.totalCounts(), s.client.countAcknowledged(), s.client.reads
	out.keepers = s.procs.Counts()
	s.mu.Lock()
	defer s.mu.Unlock()
	out.faults, out.bites, out.trace = s.faults, maps.Clone(s.bites), s.hash.Sum64()
}

// step is one entry of the agenda.
type step struct {
	at time.Time
	do func()
}

// agenda holds what is still to be done, in order of time.
type agenda []step

func (a *agenda) add(at time.Time, do func()) {
	i, _ := slices.BinarySearchFunc(*a, at, func(s step, at time.Time) int {
		if s.at.After(at) {
			return 1
		}
		return -1 // after what is due at the same time
	})
	*a = slices.Insert(*a, i, step{at, do})
}

// runFaultPhase lets the faults of the plan happen.
func (s *sim) runFaultPhase(p Plan) {
	start := time.Now()
	for _, f := range p.Faults {
		s.scheduleAfter(f.At, func() {
			s.notef("fault %v", f)
			if undo := s.injectFault(f); undo != nil {
				s.scheduleAfter(f.For, undo)
			}
		})
	}
	for time.Since(start) < p.Safety {
		s.oracle.checkNewEvents()
		s.listsWhatIsDown()
		s.replaceRefusedDisks()
		for len(s.todo) > 0 && !s.todo[0].at.After(time.Now()) {
			do := s.todo[0].do
			s.todo = s.todo[1:]
			do()
		}
		next := p.lookEvery()
		if len(s.todo) > 0 {
			next = min(next, max(0, time.Until(s.todo[0].at)))
		}
		time.Sleep(next)
	}
}

// scheduleAfter runs do after d, if the fault phase lasts that long.
func (s *sim) scheduleAfter(d time.Duration, do func()) { s.todo.add(time.Now().Add(d), do) }

// heal ends all faults.
func (s *sim) heal(p Plan) {
	s.notef("heal")
	for _, stop := range s.flaps {
		stop()
	}
	synctest.Wait() // one may be cutting at this very moment
	s.net.HealAll()
	s.net.SetLoss(0)
	s.net.SetLatency(300*time.Microsecond, 100*time.Microsecond)
	s.net.SetPackets(0, 0)
	for _, m := range s.machines {
		m.thaw()
		m.mendDisk()
		m.mute.Store(false)
		if p.Mirrors {
			s.devices.setHung(m, false)
		}
	}
	s.bootAll()
	if !p.Site { // the scripts of the site have no faults
		s.healPrograms(p)
	}
	for _, m := range s.machines {
		s.client.send(drainCommand(m.id, false))
	}
}

// healPrograms makes the next processes of all workers of a plan healthy.
func (s *sim) healPrograms(p Plan) {
	for _, f := range p.Faults {
		if f.Tree != nil {
			for _, path := range workers(*f.Tree) {
				s.procs.Script(path, healthy)
			}
		}
	}
	for path := range p.Scripts {
		s.procs.Script(path, healthy)
	}
}

// healthy is how a program behaves that has no fault.
var healthy = simproc.Script{Latency: 3 * time.Millisecond, UpAfter: 10 * time.Millisecond, StopTime: 20 * time.Millisecond}

// resolveTarget returns the machine that a fault names, or nil if there is none right now.
func (s *sim) resolveTarget(name string) *machine {
	if child, ok := strings.CutPrefix(name, "host of "); ok {
		if isSleeper(child) {
			return s.machineOfSleeper(child)
		}
		return s.machineRunning(child)
	}
	if strings.Contains(name, " of ") {
		return s.machineWithCopy(name)
	}
	switch name {
	case "leader":
		return s.leader()
	case "store":
		return s.storeMachine()
	case "follower":
		if f := s.followers(); len(f) > 0 {
			return f[0]
		}
		return nil
	}
	if m := s.machineNamed(name); m.p != nil {
		return m
	}
	return nil
}
