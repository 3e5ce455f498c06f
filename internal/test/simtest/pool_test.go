package simtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

// pooled is a tree of a pool of three jobs, six at most, and of a worker of a version.
func pooled(version string) tree.Spec {
	spec := flatTree("shop", tree.OneForOne, 2)
	spec.Children[0].ID = "jobs"
	spec.Children[0].Pool = &tree.Pool{Size: 3, Max: 6, RestartPolicy: spec.RestartPolicy}
	spec.Children[1].Program.Argv = []string{"sim", version}
	return spec
}

// TestPoolScales: an operator scales a pool up and down, and the leader dies, or a machine
// that holds one of the instances. The pool has the size that was asked for, numbered from
// 1; there never are more than its max, and none is there twice. Those that neither the
// fault nor the size concerns live on, and to apply the file again leaves the size.
// Machines that lose their power, and few entries in the log, once left the others without
// a leader for good (TestSnapshotToCandidate of raftnet).
func TestPoolScales(t *testing.T) {
	unanswered := 0
	for seed := range uint64(4) {
		opt := options{seed: seed + 1, nodes: 3, profile: gossip.LAN, snapshots: 5 * (seed % 2), verbose: verbose()}
		bubble(t, opt, func(s *sim) {
			r, end := chanceOf(seed), (*machine).crash
			if seed%2 == 1 {
				end = (*machine).cutPower
			}
			s.formCluster()
			s.apply(pooled("v1"))
			s.waitUntilSettled(20 * time.Second)
			for i, sizes := range [][]int{{6}, {2}, {0, 6}, {1}, {4}} { // {0, 6}: all are wanted again while they stop
				m := s.leader()
				if st, _ := s.status("shop/jobs/1"); i%2 == 1 {
					m = s.machineNamed(st.Node)
				}
				unanswered += s.scaledWhile(sizes, m, func() {
					time.Sleep(r.between(0, 2*time.Millisecond))
					end(m)
				})
			}
			s.apply(pooled("v2"))
			s.waitUntilSettled(20 * time.Second)
			s.checkPromises()
			s.mostAtOnce("shop/jobs/", 6)
			s.fillOutcome(&outcome{})
		})
	}
	if unanswered == 0 {
		t.Error("no machine died before its pool was scaled: nothing is shown")
	}
}

// scaledWhile scales the pool while a machine ends, and judges the instances. It tells how
// many of the requests had no answer by then.
func (s *sim) scaledWhile(sizes []int, m *machine, end func()) (unanswered int) {
	s.t.Helper()
	before := s.everyWorker()
	var answers []<-chan answer
	for _, size := range sizes {
		answers = append(answers, s.client.send(scaleCommand(Fault{Path: "shop/jobs", Count: size})))
	}
	end()
	for _, a := range answers {
		unanswered += 1 - len(a)
	}
	s.waitUntil(10*time.Second, "all requests are answered", s.client.idle)
	for i, a := range answers {
		if a := <-a; a.err != nil {
			s.failf("scale to %d: %v", sizes[i], a.err)
		}
	}
	s.waitUntil(10*time.Second, "all instances run elsewhere", func() bool { s.oracle.checkNewEvents(); return s.whyChildrenUnsettled() == "" })
	m.boot()
	s.waitUntilSettled(30 * time.Second)
	s.checkPromises()
	s.liveOn(before, func(was tree.Status) bool {
		number := 0
		_, _ = fmt.Sscanf(was.Path, "shop/jobs/%d", &number)
		return was.Node == m.id || number > slices.Min(sizes)
	})
	return unanswered
}

// mostAtOnce: of the paths that begin so, none ever had two lives at once, and no more than
// so many had one.
func (s *sim) mostAtOnce(prefix string, limit int) {
	lives := s.procs.Lives()
	for _, l := range lives {
		at := make(map[string]int)
		for _, x := range lives {
			if strings.HasPrefix(x.Path, prefix) && !x.Begun.After(l.Begun) && (x.End.IsZero() || x.End.After(l.Begun)) {
				at[x.Path]++
			}
		}
		if len(at) > limit || at[l.Path] > 1 {
			s.failf("when %v was begun, %v ran, of %d at most", &l, at, limit)
		}
	}
}
