package simtest

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
)

// checkNoNeedlessStop checks that no process with a plain volume was asked to stop (P35). It is for scenes in which neither an
// operator nor a strategy demands a stop.
func (s *sim) checkNoNeedlessStop(after string) {
	for _, l := range s.procs.Lives() {
		if len(l.Volumes) > 0 && !l.Exclusive && !l.Asked.IsZero() {
			s.failf("P35: after %s, a process that can run nowhere else was stopped (%s): %v", after, l.Why, &l)
		}
	}
}

func TestRunsWithVolumesOutlastFaults(t *testing.T) {
	type scene struct {
		fault, meanwhile string
		processes        int // that the child has had in the end
	}
	for _, c := range []scene{
		{"pause", "", 1}, {"freeze", "leader-flap", 1}, {"agent-kill", "", 1}, {"disk-stall", "", 1}, {"one-way-in", "", 1},
		{"one-way-out", "", 1}, {"alone", "agent-kill-all", 1}, {"alone", "kill", 2}, {"agent-kill", "kill", 2}, {"power", "", 2},
	} {
		t.Run(strings.TrimSpace(c.fault+" "+c.meanwhile), func(t *testing.T) {
			withStores(t, 3, gossip.LAN, func(s *sim) {
				home := s.followers()[0]
				if err := s.leader().p.shipping.Import(s.t.Context(), simVolume, home.name, false, "user", volumeArchive(s.t)); err != nil {
					s.t.Fatal(err)
				}
				s.deployWithVolume()
				s.awaitVolumeUser(time.Second, home)
				heal := s.injectFault(Fault{What: c.fault, Who: home.name})
				s.mustDo("reset", "") // a disk stalls only when the log grows
				s.waitUntil(time.Minute, "the home is lost", func() bool {
					s.oracle.checkNewEvents()
					return s.oracle.counts.losses > 0
				})
				if c.meanwhile != "" {
					if undo := s.injectFault(Fault{What: c.meanwhile, Who: s.leader().name, Path: "shop/c1", Count: 1}); undo != nil {
						undo()
					}
				}
				time.Sleep(15 * time.Second)
				heal()
				s.awaitVolumeUser(time.Minute, home)
				s.waitUntilSettled(time.Minute)
				s.checkNoNeedlessStop(c.fault)
				count := 0
				for _, l := range s.procs.Lives() {
					if l.Path == "shop/c1" {
						count++
					}
				}
				if count != c.processes {
					s.failf("P35: the child has had %d processes, want %d", count, c.processes)
				}
			})
		})
	}
}
