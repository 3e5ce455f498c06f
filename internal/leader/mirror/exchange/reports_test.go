package exchange

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/storage/mirror/status"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/tree"
)

var mountedCopy = steps.Report{Disk: steps.UpToDate, IsMounted: true}

// sendReport reports a node's image of shop/data and the fault of its disk, and returns the node's plan.
func (l testLeader) sendReport(node string, r steps.Report, fault string) steps.Plan {
	r.ID, r.Volume, r.VolumeID = l.volume().Mirror.ID, "shop/data", l.volume().ID
	plan, err := l.answerRequest(l.T.Context(), node, steps.Request{Reports: []steps.Report{r}, Fault: fault})
	if err != nil {
		l.T.Fatal(err)
	}
	return plan
}

func (l testLeader) changeNode(kind fsm.Type, node string) {
	l.Apply(fsm.Command{Type: kind, Node: &fsm.NodeRef{ID: node, Boot: l.M.Roster().Node(node).Boot}})
}

func (l testLeader) pauseNode(node string) {
	l.Apply(fsm.Command{Type: fsm.TypePauseNode, Pause: &fsm.PauseNode{Node: node, For: time.Hour}})
}

func (l testLeader) unregister(node string) {
	l.Apply(fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Register, Host: &record.Host{Node: node}}})
}

func (l testLeader) describe() (m status.Mirror) {
	volume := l.volume()
	l.M.View(func(v fsm.View) { m = status.Describe(v, volume) })
	return m
}

func TestFaultOfANodeEndsTheProtection(t *testing.T) {
	for want, c := range map[string]struct {
		fault               func(testLeader)
		isCutOff, takesOver bool
	}{
		"n2 has left":                    {fault: func(l testLeader) { l.changeNode(fsm.TypeNodeLeft, "n2") }, isCutOff: true},
		"n2 cannot keep mirrors":         {fault: func(l testLeader) { l.unregister("n2") }, isCutOff: true},
		"n2 cannot use its store: hangs": {fault: func(l testLeader) { l.sendReport("n2", steps.Report{}, "hangs") }, isCutOff: true},
		"n2 is paused":                   {fault: func(l testLeader) { l.pauseNode("n2") }},
		"n1 is not running":              {fault: func(l testLeader) { l.changeNode(fsm.TypeNodeLost, "n1") }, takesOver: true},
		"n1 cannot keep mirrors":         {fault: func(l testLeader) { l.pauseNode("n1"); l.unregister("n1") }, takesOver: true},
		"n1 cannot use its store: hangs": {fault: func(l testLeader) { l.sendReport("n1", mountedCopy, "hangs") }, takesOver: true},
		"when you resume n1":             {fault: func(l testLeader) { l.pauseNode("n1"); l.changeNode(fsm.TypeNodeLost, "n1") }},
	} {
		l := newTestLeader(t)
		l.propose("n1", record.Add)
		c.fault(l)
		if m := l.describe(); m.State != tree.MirrorUnprotected || !strings.Contains(m.Why, want) || m.TakesOver != c.takesOver {
			t.Errorf("%s: got %+v", want, m)
		}
		l.M.View(func(v fsm.View) {
			if peer := l.planFor(v, "n1", nil).Tasks[0].Peer; (peer.Key == "") != c.isCutOff {
				t.Errorf("%s: the home has the peer %+v", want, peer)
			}
		})
		if hasTakenOver := l.propose("n2", record.Offer); hasTakenOver != c.takesOver {
			t.Errorf("%s: the standby has taken over: %v", want, hasTakenOver)
		}
	}
}

func TestStalledStandbyIsReplaced(t *testing.T) {
	for name, c := range map[string]struct {
		prepare    func(testLeader, *steps.Stall)
		isReplaced bool
	}{
		"after five minutes":    {func(testLeader, *steps.Stall) {}, true},
		"after four minutes":    {func(_ testLeader, s *steps.Stall) { s.Minutes-- }, false},
		"an earlier standby":    {func(_ testLeader, s *steps.Stall) { s.Pair-- }, false},
		"the standby is paused": {func(l testLeader, _ *steps.Stall) { l.pauseNode("n2") }, false},
		"no other node fits":    {func(l testLeader, _ *steps.Stall) { l.unregister("n3") }, false},
	} {
		l, home := newTestLeader(t), mountedCopy
		l.propose("n1", record.CatchUp)
		home.Stall = steps.Stall{Pair: l.volume().Mirror.Pair, Minutes: 5}
		c.prepare(l, &home.Stall)
		if task := l.sendReport("n1", home, "").Tasks[0]; task.ReplacesStandby != c.isReplaced || task.Standby != "n2" {
			t.Errorf("%s: before its drop, the home has the task %+v", name, task)
		}
		l.propose("n1", record.Drop)
		l.sendReport("n1", home, "")
		volume := l.volume()
		l.M.View(func(v fsm.View) {
			if isReplaced := volume.Mirror.Standby == "" && decide.ChooseStandby(v, v.Clock(), volume).Node == "n3"; isReplaced != c.isReplaced {
				t.Errorf("%s: got %+v", name, volume.Mirror)
			}
		})
	}
}

// TestOfferedPromotionsAreAccepted loses the home while its new standby n3 catches up. n2 has kept its copy.
func TestOfferedPromotionsAreAccepted(t *testing.T) {
	for node, want := range map[string]record.Copy{"n2": record.InPlace, "n3": record.SetAside} {
		l := newTestLeader(t)
		l.changeMirror(record.Assign, "n3")
		l.sendReport("n1", steps.Report{Disk: steps.UpToDate, IsMounted: true, Allocated: 1 << 30, Free: 1 << 20}, "")
		l.sendReport("n2", steps.Report{IsKept: true}, "")
		l.sendReport("n3", steps.Report{Disk: steps.Inconsistent, HasSetAside: node == "n3"}, "")
		reports := status.Reports(func(node string, volume fsm.Volume) (steps.Report, bool) { return l.Report(node, volume.Mirror.ID) })
		volume, change := l.volume(), record.Change{Op: record.Force, Volume: "shop/data", Node: node}
		l.M.View(func(v fsm.View) {
			if offered := reports.Advise(v, volume).Promotions; len(offered) > 0 {
				t.Errorf("%v are offered while the home works", offered)
			}
		})
		l.changeNode(fsm.TypeNodeLost, "n1")
		l.M.View(func(v fsm.View) {
			if offered := reports.Advise(v, volume).Promotions; !slices.Equal(offered, slices.Compact([]string{"n2", node})) {
				t.Errorf("%s: %v are offered", node, offered)
			}
			if full := status.ListNodesWithoutRoom(v, volume); !slices.Equal(full, []string{"n1"}) {
				t.Errorf("%v have no room to keep a copy, want n1", full)
			}
			change.Copy, _ = reports.ChooseCopy(v, volume, v.Roster().Node(node), false)
		})
		l.Apply(fsm.Command{Type: fsm.TypeMirror, Mirror: &change})
		if got := l.volume(); got.Home != node || got.Mirror.ForcedCopy != want || got.Mirror.ForcedPair <= volume.Mirror.Pair {
			t.Errorf("the volume is on %s with %+v, want the copy %q of %s", got.Home, got.Mirror, want, node)
		}
	}
}

func TestKeptCopyIsOfferedLast(t *testing.T) {
	l := newTestLeader(t)
	l.changeMirror(record.Assign, "n3")
	l.propose("n1", record.Add)
	l.propose("n1", record.Drop)
	l.sendReport("n2", steps.Report{IsKept: true}, "")
	l.sendReport("n3", steps.Report{Disk: steps.UpToDate}, "")
	l.changeNode(fsm.TypeNodeLost, "n1")
	reports := status.Reports(func(node string, volume fsm.Volume) (steps.Report, bool) { return l.Report(node, volume.Mirror.ID) })
	volume := l.volume()
	l.M.View(func(v fsm.View) {
		if got := reports.Advise(v, volume); !slices.Equal(got.Promotions, []string{"n3", "n2"}) || !slices.Equal(got.Kept, []string{"n2"}) {
			t.Errorf("got %+v, want the standby n3 before the kept copy on n2", got)
		}
	})
}
