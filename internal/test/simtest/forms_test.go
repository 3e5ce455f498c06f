package simtest

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

// TestForms: a running worker becomes instances, a supervisor, and one worker again, whoever leads
// when. Nothing of a form begins before all of the one before has ended.
func TestForms(t *testing.T) {
	for seed := range uint64(6) {
		bubble(t, options{seed: seed + 1, nodes: 3, profile: gossip.LAN, verbose: verbose(), snapshots: 20 * (seed % 2)}, func(s *sim) {
			s.formCluster()
			forms := []func(*tree.ChildSpec){
				func(*tree.ChildSpec) {},
				func(c *tree.ChildSpec) { c.Replicas = 3 },
				func(c *tree.ChildSpec) {
					inner := flatTree("c1", tree.OneForAll, 2)
					c.Program, c.Children = nil, inner.Children
					c.Supervisor = &tree.SupervisorSpec{Strategy: inner.Strategy, RestartPolicy: inner.RestartPolicy}
				},
				func(*tree.ChildSpec) {},
			}
			for i, form := range forms {
				spec := flatTree("t", tree.RestForOne, 2)
				form(&spec.Children[0])
				s.apply(spec)
				switch {
				case seed > 3 && i == 1: // before the old one has ended
					s.flapLeadership("leader-flap", 1)
				case seed > 1:
					time.Sleep(time.Duration(seed) * 200 * time.Millisecond)
					s.flapLeadership("leader-flap", 1)
				}
				s.waitUntilSettled(60 * time.Second)
			}
			s.oneFormAtATime("t/c1")
			s.checkPromises()
		})
	}
}

// oneFormAtATime: of a child and what is below it, nothing with another form runs at a time.
func (s *sim) oneFormAtATime(path string) {
	lives := s.procs.Lives()
	for i, a := range lives {
		for _, b := range lives[:i] {
			if a.Path != path && b.Path != path || a.Path == b.Path || !strings.HasPrefix(a.Path+"/", path+"/") || !strings.HasPrefix(b.Path+"/", path+"/") {
				continue
			}
			if b.End.IsZero() || a.Start.Before(b.End) {
				s.failf("%s@%v runs beside %s@%v, which is another form of it", a.Path, a.Epoch, b.Path, b.Epoch)
			}
		}
	}
}
