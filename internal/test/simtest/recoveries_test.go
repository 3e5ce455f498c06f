package simtest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/spec"
)

// ledgerFile has an exclusive child, and a job with the default settings whose runs take longer than its period.
const ledgerFile = `
name: ledger
restart_policy: {max_restarts: 1000, backoff: {fixed: 10ms}}
children:
  - {id: writer, run: [writer], exclusive: true}
  - {id: invoices, run: [invoices], schedule: every 2s}
`

const (
	writerPath, invoicesPath = "ledger/writer", "ledger/invoices"
	invoicesRunTime          = 15 * time.Second
	// ledgerLimit is how long any step of TestRecoveries may wait.
	ledgerLimit = time.Minute
)

// ledgerSteps are the steps of TestRecoveries. Each begins and ends with a whole cluster.
var ledgerSteps = []struct {
	name string
	do   func(*sim, chance)
}{
	{"recovery", (*sim).recoverOnce},
	{"undone recovery", (*sim).recoverAndUndo},
	{"second recovery", (*sim).recoverTwice},
	{"return to snapshots", (*sim).returnToSnapshots},
	{"partition during a run", (*sim).cutOffRun},
}

// TestRecoveries draws sequences of steps that give a cluster several histories. Across all of them, fencing tokens grow (P1),
// an exclusive child runs once (P13), and the runs of a job do not overlap (P13).
func TestRecoveries(t *testing.T) {
	ledger, err := spec.Parse("ledger.yaml", []byte(ledgerFile))
	if err != nil {
		t.Fatal(err)
	}
	taken := make(map[string]int)
	for seed := range uint64(12) {
		r := chanceOf(seed + 1)
		bubble(t, options{seed: seed + 1, nodes: 3, profile: oneOf(r, gossip.LAN, gossip.Fast), drift: true}, func(s *sim) {
			s.procs.Script(invoicesPath, simproc.Script{Latency: time.Millisecond, Exit: true, ExitAfter: invoicesRunTime})
			s.formCluster()
			s.apply(ledger)
			for range 4 {
				step := oneOf(r, ledgerSteps...)
				s.notef("step: %s", step.name)
				s.useLedger(r)
				step.do(s, r)
				s.waitUntil(ledgerLimit, "each machine knows that all machines vote", s.knowsAllVoters)
				taken[step.name]++
			}
			s.useLedger(r)
			s.checkExclusiveLives()
			s.checkTokensGrow()
			if both := s.procs.Overlaps(true); slices.ContainsFunc(both, isAboutInvoices) {
				s.failf("P13: two runs of a job overlap: %s", both[slices.IndexFunc(both, isAboutInvoices)])
			}
		})
	}
	for _, step := range ledgerSteps {
		reach.NewCounter(t, step.name).Add(taken[step.name])
	}
}

// knowsAllVoters reports whether the cluster is whole, and any two machines could continue it.
func (s *sim) knowsAllVoters() bool {
	return s.isWhole() && !slices.ContainsFunc(s.machines, func(m *machine) bool { return len(m.voters()) < len(s.machines) })
}

func isAboutInvoices(overlap string) bool { return strings.HasPrefix(overlap, invoicesPath) }

// checkTokensGrow checks that each exclusive life has a greater fencing token than every earlier one of its child (P1). Other
// lives may start late, on a node that is cut off.
func (s *sim) checkTokensGrow() {
	newest := make(map[string]string)
	for _, l := range s.procs.Lives() {
		i := slices.IndexFunc(l.Env, func(v string) bool { return strings.HasPrefix(v, fence.Env+"=") })
		switch {
		case !l.Exclusive || l.Start.IsZero():
		case i < 0:
			s.failf("P1: %v has no fencing token", &l)
		case l.Env[i] < newest[l.Path], l.Env[i] == newest[l.Path] && !l.IsWake:
			s.failf("P1: %v has %s, after %s", &l, l.Env[i], newest[l.Path])
		default:
			newest[l.Path] = l.Env[i]
		}
	}
}

// waitForLife returns the machine on which a process of path runs, as soon as there is one.
func (s *sim) waitForLife(path string) (m *machine) {
	s.waitUntil(ledgerLimit, path+" runs", func() bool {
		running := s.procs.Running()
		i := slices.IndexFunc(running, func(l simproc.Life) bool { return l.Path == path && !l.Start.IsZero() })
		if i >= 0 {
			m = s.machineNamed(running[i].Node)
		}
		return i >= 0
	})
	return m
}

// useLedger crashes the writer a few times, so that the present history hands out tokens.
func (s *sim) useLedger(r chance) {
	for range r.IntN(4) {
		s.waitForLife(writerPath).procs.Kill(writerPath, "KILL")
		time.Sleep(r.between(100*time.Millisecond, 2*time.Second))
	}
	s.waitForLife(writerPath)
	s.waitForLife(invoicesPath)
}

// endHistory turns all machines off, for as long as the fastest operator needs.
func (s *sim) endHistory(r chance) {
	for _, m := range s.machines {
		m.cutPower()
	}
	time.Sleep(r.between(2*time.Second, 5*time.Second))
	s.oracle.forgetHistory()
}

// recoverOn makes survivor the only voter, and lets it work for a while. The other machines may then boot, and stop because of
// the recovery.
func (s *sim) recoverOn(r chance, survivor *machine) {
	s.endHistory(r)
	before := survivor.cluster
	survivor.recover()
	survivor.boot()
	s.useLedger(r)
	for _, m := range s.others(survivor) {
		if r.odds(50) && m.cluster == before { // an earlier survivor would run its children until it learns of the recovery
			m.boot()
			s.waitUntil(ledgerLimit, m.name+" learns of the recovery", m.hasLeft)
			m.crash()
		}
	}
}

func (m *machine) hasLeft() bool {
	select {
	case <-m.p.node.Left():
		return true
	default:
		return false
	}
}

// joinAgain lets machines join the cluster of member with empty disks.
func joinAgain(member *machine, machines ...*machine) {
	for _, m := range machines {
		m.wipe()
		m.cluster = member.cluster
		m.boot()
	}
}

func (s *sim) recoverOnce(r chance) {
	survivor := oneOf(r, s.machines...)
	s.recoverOn(r, survivor)
	joinAgain(survivor, s.others(survivor)...)
}

func (s *sim) recoverAndUndo(r chance) {
	survivor := oneOf(r, s.machines...)
	s.recoverOn(r, survivor)
	s.endHistory(r)
	old := s.others(survivor)
	for _, m := range old {
		m.boot()
	}
	s.useLedger(r)
	joinAgain(old[0], survivor)
}

// recoverTwice recovers a second machine, which knows nothing of what the first has done.
func (s *sim) recoverTwice(r chance) {
	first := oneOf(r, s.machines...)
	s.recoverOn(r, first)
	second := oneOf(r, s.others(first)...)
	s.recoverOn(r, second)
	joinAgain(second, s.others(second)...)
}

// returnToSnapshots copies the disks of all machines, lets the cluster work, and puts all of them back.
func (s *sim) returnToSnapshots(r chance) {
	var images []image
	for _, m := range s.machines {
		images = append(images, m.copyDisk())
	}
	s.useLedger(r)
	s.endHistory(r)
	for i, m := range s.machines {
		m.putBack(images[i])
	}
}

// cutOffRun cuts off the machine of a run, for a time that may be within its lease or beyond it.
func (s *sim) cutOffRun(r chance) {
	heal := s.cut(s.waitForLife(invoicesPath), oneOf(r, "alone", "alone", "one-way-out", "one-way-in"))
	time.Sleep(r.between(500*time.Millisecond, invoicesRunTime))
	heal()
}
