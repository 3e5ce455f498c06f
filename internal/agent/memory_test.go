package agent_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

const mib = 1 << 20

// smallMachine has 1,000 MiB. Each child uses perChild, and other programs use others.
type smallMachine struct{ perChild, others atomic.Int64 }

func (m *smallMachine) configure(n *node) func(*agent.Config) {
	return func(c *agent.Config) {
		c.MeasureMemory = func(pids []int) agent.Memory {
			found := agent.Memory{Total: 1000 * mib, Used: make(map[int]int64)}
			found.Free = found.Total - m.others.Load() - int64(len(pids))*m.perChild.Load()
			for _, pid := range pids {
				found.Used[pid] = m.perChild.Load()
			}
			return found
		}
	}
}

// trial returns the order that tries a version on instance number i of a pool with idle.
func trial(i int, epoch uint64, version string) link.Order {
	o := run(fmt.Sprint("saas/tenants/t", i), epoch)
	o.Instance, o.StartReason, o.Program = fmt.Sprint("t", i), "update", &tree.Program{Argv: []string{version}, Idle: time.Minute}
	return o
}

// deployTest plays the leader of a node with a smallMachine.
type deployTest struct {
	*node
	smallMachine
	peer  *peer
	index uint64
}

func runDeployTest(t *testing.T, f func(*deployTest)) {
	bubble(t, func(_ *testing.T, n *node) {
		d := &deployTest{node: n, index: 1}
		d.perChild.Store(200 * mib)
		d.peer = n.run(d.configure(n)).connect(1, 1)
		f(d)
	})
}

// order replaces all orders, and lets a few seconds pass.
func (d *deployTest) order(orders ...link.Order) {
	d.index++
	d.peer.send(link.Down{Term: 1, Index: d.index, Full: true, Orders: orders})
	d.pass(3 * time.Second)
}

func (d *deployTest) pass(pause time.Duration) {
	for over := time.After(pause); ; {
		select {
		case up := <-d.peer.ups:
			d.peer.check(up)
		case <-over:
			return
		}
	}
}

// expect checks how many processes run, and how many starts the leader knows to wait. The last wait must have the given reason.
func (d *deployTest) expect(running, waiting int, reason string) {
	d.t.Helper()
	waits, why := make(map[tree.Ref]bool), ""
	for _, e := range d.peer.got {
		ref := tree.Ref{Path: e.Path, Epoch: e.Epoch}
		if delete(waits, ref); e.Type == tree.EventWaits {
			waits[ref], why = true, e.Detail
		}
	}
	if got := len(d.world.Running()); got != running || len(waits) != waiting || !strings.Contains(why, reason) {
		d.t.Fatalf("%d run and %d wait (%s), want %d and %d (%s)", got, len(waits), why, running, waiting, reason)
	}
}

func passed(o link.Order) link.Order {
	o.Idle = o.Program.Idle
	return o
}

func TestWaveWakesAsManyAsFit(t *testing.T) {
	runDeployTest(t, func(d *deployTest) {
		var wave []link.Order
		for i := range 8 {
			wave = append(wave, trial(i, 1, "v2"))
		}
		d.order(wave...)
		d.expect(1, 7, "tries one worker alone")
		d.order(passed(wave[0]))
		d.order(trial(1, 2, "v2"), trial(2, 2, "v2"), trial(3, 2, "v2"), trial(4, 2, "v2"), trial(5, 2, "v2"))
		d.expect(3, 2, "it needs about 250 MiB") // 100 MiB stay free
	})
}

func TestInstancesWithVolumesShareTheirMeasurement(t *testing.T) {
	trialWithVolume := func(i int) link.Order {
		o, number := trial(i, 1, "v2"), uint64(i+1)
		o.Program.Volumes = []tree.Volume{{Name: "data", Generation: number, Opened: number, Mark: number}}
		return o
	}
	runDeployTest(t, func(d *deployTest) {
		d.order(trialWithVolume(0))
		d.order(passed(trialWithVolume(0)))
		d.order(trialWithVolume(1), trialWithVolume(2), trialWithVolume(3))
		d.expect(3, 0, "")
	})
}

func TestLimitLetsUnmeasuredStartsRunTogether(t *testing.T) {
	runDeployTest(t, func(d *deployTest) {
		var wave []link.Order
		for i := range 4 {
			wave = append(wave, trial(i, 1, "v2"))
			wave[i].Program.Resources = &tree.Resources{Memory: 400 * mib}
		}
		d.order(wave...)
		d.expect(2, 2, "it needs about 400 MiB")
	})
}

func TestOneStartNeedsOnlyWhatThePoolHasUsed(t *testing.T) {
	runDeployTest(t, func(d *deployTest) {
		d.order(passed(trial(0, 1, "v1")))
		d.others.Store(810 * mib)
		large := trial(1, 2, "v2")
		large.Program.Resources, large.ReservedMemory = &tree.Resources{Memory: 4000 * mib}, 900*mib
		d.order(large)
		d.pass(time.Hour)
		d.expect(0, 1, "it needs about 200 MiB, and the node has 190 MiB free")
		d.others.Store(800 * mib)
		d.pass(time.Second)
		d.expect(1, 0, "")
	})
}

func TestReservationCountsUntilThePoolIsMeasured(t *testing.T) {
	runDeployTest(t, func(d *deployTest) {
		d.others.Store(800 * mib)
		o := trial(0, 1, "v2")
		o.ReservedMemory = 300 * mib
		d.order(o)
		d.expect(0, 1, "it needs about 300 MiB")
		d.order() // a start that waits can be stopped
		d.expect(0, 0, "")
	})
}

func TestLeakHoldsUpNoRollback(t *testing.T) {
	runDeployTest(t, func(d *deployTest) {
		d.order(passed(trial(0, 1, "v1")))
		d.perChild.Store(990 * mib)
		d.order(trial(0, 2, "leak"))
		d.perChild.Store(200 * mib)
		d.others.Store(500 * mib)
		d.order(trial(0, 3, "v1"))
		d.running(ref("saas/tenants/t0", 3))
	})
}

func TestNewNameWaitsForNoMemory(t *testing.T) {
	runDeployTest(t, func(d *deployTest) {
		signUp := passed(trial(2, 1, "v2"))
		signUp.StartReason = "operator"
		d.order(trial(0, 1, "v2"), trial(1, 1, "v2"), signUp)
		d.expect(2, 1, "tries one worker alone")
	})
}
