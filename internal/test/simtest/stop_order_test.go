package simtest

import (
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/tree"
)

// TestNodeStopsInReverseOrder gets its order from an edit that restarts nothing. The leader itself knows no stop order
// for starts_after, and orders all children of the node to stop at once.
func TestNodeStopsInReverseOrder(t *testing.T) {
	for name, withOthers := range map[string]func(*machine){
		"with a leader":      func(*machine) {},
		"without a leader":   (*machine).crash,
		"all nodes together": func(m *machine) { m.p.agent() },
	} {
		bubble(t, options{seed: 1, nodes: 3, profile: gossip.LAN, verbose: verbose()}, func(s *sim) {
			s.procs.Otherwise(simproc.Script{StopTime: 500 * time.Millisecond})
			s.formCluster()
			s.apply(flatTree("shop", tree.OneForOne, 9))
			s.waitUntilSettled(30 * time.Second)
			ordered := flatTree("shop", tree.OneForOne, 9)
			for i, c := range ordered.Children[:8] {
				ordered.Children[i+1].StartsAfter = []tree.StartCondition{{ID: c.ID, Until: tree.UntilReady}}
			}
			s.apply(ordered)
			time.Sleep(time.Second)
			m := s.followers()[0]
			lives := m.procs.Live() // sorted by path
			for _, other := range s.runningMachines() {
				if other != m {
					withOthers(other)
				}
			}
			m.stop()
			for i := range 2 {
				server, _ := s.procs.Life(lives[i].Ref)
				if client, _ := s.procs.Life(lives[i+1].Ref); server.Asked.Before(client.End) {
					s.failf("%s: %v was stopped before the end of %v", name, &server, &client)
				}
			}
		})
	}
}
