package nemesis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/selfware/selfware/jepsen-lite/lab"
)

var diskFaults = []faultKind{
	{name: "disk-error-fsync", line: "every fsync of a node's agent fails with EIO", needs: lab.CanDiskError, target: One, uses: usesDisk | usesProcessState, inject: syscallFault("fsync,fdatasync:error=EIO", "every fsync fails")},
	{name: "disk-error-write", line: "every pwrite of a node's agent fails with EIO", needs: lab.CanDiskError, target: One, uses: usesDisk | usesProcessState, inject: syscallFault("pwrite64:error=EIO", "every pwrite fails")},
	{name: "disk-error-leader", line: "every fsync of the leader's agent fails with EIO", needs: lab.CanDiskError, target: Leader, uses: usesDisk | usesProcessState, inject: syscallFault("fsync,fdatasync:error=EIO", "every fsync fails")},
	{name: "disk-slow", line: "every fsync of a node's agent takes 200 ms more", needs: lab.CanDiskError, target: One, uses: usesDisk | usesProcessState, inject: syscallFault("fsync,fdatasync:delay_enter=200000", "every fsync takes 200 ms more")},
	{name: "disk-stall", line: "every fsync of the leader's agent hangs for 30 s (raft#503)", needs: lab.CanDiskError, target: Leader, uses: usesDisk | usesProcessState, inject: syscallFault("fsync,fdatasync:delay_enter=30000000", "every fsync hangs for 30 s")},
	{name: "disk-no-space", line: "every write that would grow a file of a node's agent fails with ENOSPC", needs: lab.CanDiskError, target: One, uses: usesDisk | usesProcessState, inject: syscallFault("pwrite64,ftruncate,fallocate:error=ENOSPC", "the disk says that it is full")},
	{name: "disk-full", line: "a node's disk is filled to the last block", needs: lab.CanDiskFull, target: One, uses: usesDisk, inject: fillDisk},
	{name: "power-cut", line: "one node loses power: what was not synced is gone", needs: lab.CanPowerCut, target: One, uses: usesDisk | usesProcessLifetime, inject: cutPower},
	{name: "power-cut-majority", line: "a majority loses power at one instant", needs: lab.CanPowerCut, target: Majority, uses: usesDisk | usesProcessLifetime, inject: cutPower, severe: true},
	{name: "power-cut-all", line: "all nodes lose power at one instant", needs: lab.CanPowerCut, target: All, uses: usesDisk | usesProcessLifetime, inject: cutPower, severe: true},
}

// hungDisk is not in diskFaults, and its name does not begin with "disk": few machines support it, and
// the names "disk" and "mixed" must work on the others. It cannot be combined with other faults, because
// the processes of its node can be neither stopped nor killed while they wait for the disk.
var hungDisk = faultKind{
	name: "hung-disk", line: "a node's page cache is reclaimed, then the disk with its binary and data dir hangs",
	needs: lab.CanDiskHang, target: One, inject: hangDisk,
}

func hangDisk(_ context.Context, s *injection) error {
	s.setDescription("page cache of %s reclaimed, and its disk hangs", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Down = true })
	s.restartNodesOnHeal()
	for _, n := range s.nodes {
		s.onHeal(func(context.Context) error { return lab.ResumeDisk(n) })
		reclaimed, err := lab.HangDisk(n)
		if err != nil {
			return err
		}
		s.addEvidence("bytes reclaimed", reclaimed)
	}
	return nil
}

// syscallFault returns a fault that makes system calls of agents fail or take longer until it is healed.
// It also affects agents that restart meanwhile. straceInject is as for startTracer.
func syscallFault(straceInject, what string) func(context.Context, *injection) error {
	return func(_ context.Context, s *injection) error {
		s.setDescription("%s on %s", what, formatNodeNames(s.nodes))
		s.updateTraits(func(t *Traits) { t.Down = true })
		s.restartNodesOnHeal()
		tracers := make(map[string]*tracer)
		s.onHeal(func(context.Context) error {
			for _, t := range tracers {
				if t.hasExited() {
					s.addEvidence("agents that ended", 1)
				}
				t.stop()
				s.addEvidence("calls failed or delayed", t.injections.Swap(0))
			}
			return nil
		})
		for _, n := range s.nodes {
			agent, err := waitForAgent(n)
			if err != nil {
				return fmt.Errorf("%s: %w", n.Name(), err)
			}
			// If the agent exits while strace attaches, the loop below traces its successor.
			if err := s.ensureAgentTraced(n, tracers, straceInject); err != nil && !isExiting(agent) {
				return err
			}
		}
		s.loop.start(func(quit <-chan struct{}) (bool, error) {
			for _, n := range s.nodes {
				_ = s.ensureAgentTraced(n, tracers, straceInject) // the next round tries again
			}
			return !sleepOrQuit(quit, 20*time.Millisecond), nil
		})
		return nil
	}
}

// isExiting reports whether a process has exited, or exits within a second.
func isExiting(p lab.Proc) bool { return lab.Await(p, "", time.Second) == nil }

// ensureAgentTraced attaches strace to the node's current agent if needed, and counts the injections so
// far as evidence.
func (s *injection) ensureAgentTraced(n lab.Node, tracers map[string]*tracer, inject string) error {
	old := tracers[n.Name()]
	if old != nil {
		s.addEvidence("calls failed or delayed", old.injections.Swap(0))
	}
	agent, err := n.Agent() // if there is none, the next call may find one
	if err != nil {
		return fmt.Errorf("%s: %w", n.Name(), err)
	}
	if old != nil && old.target == agent && !old.hasExited() {
		return nil
	}
	if old != nil {
		s.addEvidence("agents that ended", 1)
		old.stop()
	}
	delete(tracers, n.Name())
	t, err := startTracer(agent, inject)
	if err != nil {
		return err
	}
	tracers[n.Name()] = t
	return nil
}

func fillDisk(_ context.Context, s *injection) error {
	s.setDescription("disk of %s full", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Down = true })
	s.restartNodesOnHeal()
	for _, n := range s.nodes {
		d := n.Disk()
		if d == nil {
			return fmt.Errorf("%s has no disk of its own", n.Name())
		}
		s.onHeal(func(context.Context) error { return d.Free() })
		bytes, err := d.Fill()
		if err != nil {
			return err
		}
		s.addEvidence("bytes filled", uint64(bytes))
	}
	return nil
}

func cutPower(ctx context.Context, s *injection) error {
	s.setDescription("power of %s cut", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Down = true })
	s.restartNodesOnHeal()
	lost, err := s.lab.PowerCut(ctx, s.nodes...)
	if err != nil {
		return err
	}
	s.addEvidence("disks that lost what was not synced", lost.Gone)
	if n := uint64(len(s.nodes)); lost.Kept != n {
		return errors.New("a disk of the lab lost what was synced: this is no power cut")
	}
	return nil
}
