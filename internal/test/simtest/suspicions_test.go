package simtest

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
)

// Silence is a fault that makes one machine of a cluster at rest unreachable, and what else happens around that time.
type Silence struct {
	Fault
	Meanwhile []Fault
}

// drawSuspicions draws a plan with the default profile and the site. In its fault phase, silences overlap each other and other
// faults. After the heal they come one at a time, so that the checkers know which processes may start and stop.
func drawSuspicions(seed uint64) Plan {
	r := chanceOf(seed ^ 0x5115)
	p := Plan{
		Seed: seed, Nodes: oneOf(r, 3, 3, 4, 5), Profile: gossip.Patient, Latency: r.between(300*time.Microsecond, 10*time.Millisecond),
		Site: true, Safety: time.Minute, Scripts: make(map[string]simproc.Script),
	}
	if seed%2 == 0 {
		p.WorkerNodes = 1 + r.IntN(3)
		p.Nodes = 3 + p.WorkerNodes
	}
	if r.odds(30) {
		p.Snapshots = uint64(5 + r.IntN(30))
	}
	p.drawSettings(r)
	p.drawSiteScripts(r)
	for at := r.between(3*time.Second, 8*time.Second); at < p.Safety; at += r.between(3*time.Second, 20*time.Second) {
		p.add(p.drawSilentMachine(r, at))
		if r.odds(40) {
			oneOf(r, machineFault("crash"), agents, stops, cuts, flaps, breaks, storms, winners)(r, &p, at+r.between(0, 10*time.Second))
		}
		for range 3 {
			p.add(p.drawSiteOperation(r, at+r.between(0, 10*time.Second)))
		}
	}
	slices.SortStableFunc(p.Faults, compareTimes)
	for range 6 {
		silence := Silence{Fault: p.drawSilentMachine(r, 2*time.Second)}
		for range r.IntN(4) {
			silence.Meanwhile = append(silence.Meanwhile, p.drawSiteOperation(r, r.between(0, silence.At+silence.For)))
		}
		p.Silences = append(p.Silences, silence)
	}
	return p
}

// drawSilentMachine draws a pause, a power cut or a partition of one machine.
func (p *Plan) drawSilentMachine(r chance, at time.Duration) Fault {
	last := fmt.Sprint("n", p.Nodes) // a worker node, if the plan has any
	return Fault{
		At: at, What: oneOf(r, "freeze", "freeze", "pause", "power", "alone"),
		Who: oneOf(r, "leader", last, "host of "+siteWeb, "host of "+siteFront, "host of "+siteShop),
		For: oneOf(r, r.between(time.Second, 10*time.Second), r.between(5*time.Second, 25*time.Second)),
	}
}

// TestSuspicions runs such plans.
func TestSuspicions(t *testing.T) {
	need.NotShort(t)
	runFeaturePlans(t, "suspicions", 16, drawSuspicions, []string{
		"freeze", "pause", "power", "alone", "apply", "drain", "scale", "add-names", "leader-flap", "kill-stand-ins",
		silentLeader, silentFollower, silentWorkerNode, standInServed, standInWithheld, silenceSurvived, silenceOutlasted, placedElsewhere,
	})
}

// TestSilentNodeGetsNothing adds enough instances during a pause that each node would get some. In drawn plans, the silent node
// is seldom the one that placement would choose.
func TestSilentNodeGetsNothing(t *testing.T) {
	need.NotShort(t)
	silence := Silence{
		Fault: Fault{What: "freeze", Who: "follower", For: 10 * time.Second},
		Meanwhile: []Fault{
			{At: 4 * time.Second, What: "add-names", Path: siteNames, To: "first-"},
			{At: 5 * time.Second, What: "scale", Path: sitePool, Count: 3},
			{At: 6 * time.Second, What: "add-names", Path: siteNames, To: "second-"},
		},
	}
	p := Plan{Seed: 1, Nodes: 3, Profile: gossip.Patient, Latency: time.Millisecond, Site: true, Safety: 5 * time.Second, Silences: []Silence{silence}}
	if placed := runPlan(t, p, verbose()).bites[placedElsewhere]; placed < 6 {
		t.Errorf("only %d instances were placed on other nodes", placed)
	}
}

// startSite applies the site, and gives its named pool a few names.
func (s *sim) startSite() {
	s.procs.Script(siteJob, jobRun)
	s.apply(site("v1"))
	if _, err := s.client.do(addNamesCommand(siteNames, "acme", "bolt", "cog")); err != nil {
		s.t.Fatalf("cannot add names: %v", err)
	}
}

func addNamesCommand(pool string, names ...string) fsm.Command {
	return fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: pool, Add: names}}
}

// runSilences lets the silences of a plan happen, each to a cluster at rest, and checks each.
func (s *sim) runSilences(p Plan) {
	s.waitUntilSiteRests(p)
	for _, silence := range p.Silences {
		e := s.runSilence(silence)
		s.waitUntilSiteRests(p)
		e.check()
	}
}

// runSilence returns a few seconds after the silence has ended.
func (s *sim) runSilence(silence Silence) *episode {
	e := &episode{s: s, Silence: silence, began: time.Now(), restarts: s.countRestarts()}
	s.todo = nil
	s.scheduleAfter(silence.At, func() {
		e.silent = cmp.Or(s.resolveTarget(silence.Who), s.machines[0]) // nobody leads in the middle of a handover
		e.from, e.wasLeader = time.Now(), e.silent == s.leader()
		s.notef("silence of %s: %v", e.silent.name, silence.Fault)
		undo := s.injectMachineFault(e.silent, silence.Fault)
		s.scheduleAfter(silence.For, func() {
			s.notef("the silence ends")
			e.until = time.Now()
			undo()
		})
	})
	s.runFaultPhase(Plan{Faults: silence.Meanwhile, Safety: silence.At + silence.For + 5*time.Second})
	for _, f := range silence.Meanwhile {
		if f.What == "drain" {
			s.client.send(drainCommand(s.machineNamed(f.Who).id, false))
		}
	}
	return e
}

// waitUntilSiteRests also waits for volumes that a drain has set moving, and checks that every stand-in is gone (P38).
func (s *sim) waitUntilSiteRests(p Plan) {
	s.t.Helper()
	s.waitUntilSettled(p.settleLimit())
	s.waitUntil(p.settleLimit(), "no volume moves", func() (isDone bool) {
		s.view(func(v fsm.View) { isDone = len(v.Transfers()) == 0 })
		return isDone
	})
	s.waitUntilSettled(p.settleLimit())
	s.client.mu.Lock()
	regular := workers(s.client.acknowledgedSpec(siteTree))
	s.client.mu.Unlock()
	for _, l := range s.procs.Running() {
		if !slices.Contains(regular, l.Path) && !isAtOrBelow(l.Path, siteNames) {
			s.failf("P38: the cluster is at rest, and an extra instance still runs: %v", &l)
		}
	}
}

// TestBadNetworkRaisesNoSuspicion loses a tenth of all packets, with round trips of 200 ms (P16).
func TestBadNetworkRaisesNoSuspicion(t *testing.T) {
	need.NotShort(t)
	for seed := range uint64(3) {
		scene(t, options{seed: seed + 1, nodes: 5, workerNodes: 2, profile: gossip.Patient, drift: true}, func(s *sim) {
			s.net.SetLatency(100*time.Millisecond, 25*time.Millisecond)
			s.net.SetLoss(0.1)
			s.runFaultPhase(Plan{Safety: 5 * time.Minute})
			s.checkOnlySuspect(nil, s.began)
			s.noLoss()
		})
	}
}

// TestOtherProfilesHaveNoSuspicion pauses a machine until it is lost. The oracle checks each suspicion.
func TestOtherProfilesHaveNoSuspicion(t *testing.T) {
	need.NotShort(t)
	for _, profile := range []gossip.Profile{gossip.Fast, gossip.LAN, gossip.Cloud, gossip.WAN} {
		scene(t, options{seed: 1, nodes: 3, profile: profile}, func(s *sim) {
			m := s.followers()[0]
			m.freeze()
			s.awayFrom(m, time.Minute)
		})
	}
}

// checkOnlySuspect checks that no machine but silent, which may be nil, has become suspect since a time (P16).
func (s *sim) checkOnlySuspect(silent *machine, since time.Time) {
	s.oracle.checkNewEvents()
	for _, r := range s.oracle.suspicions {
		if s.machineNamed(r.Node) != silent && s.oracle.appliedAt(r.Index).After(since) {
			s.failf("P16: there was no reason for a suspicion: %s", r.Sentence)
		}
	}
}

// recordSuspicion checks that only the profile patient has suspicions (P16).
func (o *oracle) recordSuspicion(r fsm.Record) {
	o.suspicions = append(o.suspicions, r)
	o.counts.suspicions++
	if !o.s.hasBeenPatient {
		o.s.failf("P16: the profile %s has a suspicion: %s", o.s.opt.profile, r.Sentence)
	}
}
