package simtest

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

// pausedPaths are the paths that the event stream tells to be paused.
type pausedPaths map[string]bool

// covers reports whether a path is at or below a paused path.
func (p pausedPaths) covers(path string) bool {
	for top := range p {
		if path == top || strings.HasPrefix(path, top+"/") {
			return true
		}
	}
	return false
}

// forget drops what is known of a tree that was edited or is gone: a path may have left
// it, and come back without its pause. That of the tree itself outlives an edit.
func (p pausedPaths) forget(name string, gone bool) {
	for path := range p {
		if tree.TreeName(path) == name && (gone || path != name) {
			delete(p, path)
		}
	}
}

// trackPausedNodes records which nodes are paused, and since which index.
func (o *oracle) trackPausedNodes(r fsm.Record) {
	switch {
	case strings.Contains(r.Sentence, " is paused for ") && o.resting[r.Node] == 0:
		o.resting[r.Node] = r.Index
		o.counts.pauses++
	case strings.Contains(r.Sentence, " is resumed "):
		delete(o.resting, r.Node)
	}
}

// checkPausedNode checks that no life begins on a paused node. A life that was ordered earlier may come up.
func (o *oracle) checkPausedNode(d *tree.Decision) {
	since := o.resting[d.Node]
	begun := d.Verdict == tree.VerdictPlace || d.Verdict == tree.VerdictUp && d.Epoch.Index() > since
	if since > 0 && begun {
		o.s.failf("%s is paused since %d, and at %d: %s", d.Node, since, d.Index, d.Sentence)
	}
}

// checkPausedPath checks that nothing below a paused path begins, moves, is placed or gives up.
func (o *oracle) checkPausedPath(d *tree.Decision) {
	if (d.Verdict == tree.VerdictPause || d.Verdict == tree.VerdictResume) && d.Cause.Path != d.Path {
		return // of its node
	}
	switch d.Verdict {
	case tree.VerdictPause:
		o.paused[d.Path] = true
		o.counts.pauses++
		return
	case tree.VerdictResume:
		delete(o.paused, d.Path)
		return
	case tree.VerdictStart, tree.VerdictRestart, tree.VerdictMove, tree.VerdictPlace, tree.VerdictEscalate:
	default:
		return
	}
	if o.paused.covers(d.Path) && d.Cause.Kind != tree.CauseAutonomy {
		o.s.failf("%s is below a pause (%v), and at %d: %s", d.Path, o.paused, d.Index, d.Sentence)
	}
}

// resumeAll asks for the end of every pause, of paths and of nodes, and names one of them;
// empty if there is none left.
func (s *sim) resumeAll() (path string) {
	var all []string
	s.view(func(v fsm.View) {
		for _, n := range v.Nodes() {
			if n.Paused != nil {
				path = n.Name
				s.client.send(pauseNodeCommand(n.ID, 0))
			}
		}
		for _, name := range v.TreeNames() {
			t := v.Tree(name)
			if root, ok := t.Child(name); ok && root.Paused != nil {
				all = append(all, name)
			}
			for _, c := range t.Children() {
				if c.Paused != nil && c.Paused.Path != "" && !slices.Contains(all, c.Paused.Path) {
					all = append(all, c.Paused.Path)
				}
			}
		}
	})
	for _, path := range all {
		s.client.send(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "resume", Path: path}})
	}
	if len(all) == 0 {
		return path
	}
	return all[0]
}

// pauseNodeCommand pauses a node for so long at most; for 0 it ends the pause.
func pauseNodeCommand(id string, long time.Duration) fsm.Command {
	return fsm.Command{Type: fsm.TypePauseNode, Pause: &fsm.PauseNode{Node: id, For: long}}
}

func (s *sim) pauseNode(id string, long time.Duration) {
	s.t.Helper()
	if _, err := s.client.do(pauseNodeCommand(id, long)); err != nil {
		s.t.Fatal(err)
	}
}

// childrenWaitingFor lists the children that wait for a machine, or run on it.
func (s *sim) childrenWaitingFor(m *machine) (with map[string]tree.Phase) {
	with = make(map[string]tree.Phase)
	for _, path := range workers(flatTree("shop", tree.OneForOne, 6)) {
		if st, ok := s.status(path); ok && st.Paused != nil && st.Paused.Node == m.id {
			with[path] = st.Phase
		}
	}
	return with
}

// TestMaintenance: a machine that is paused goes down as a machine does that is rebooted, or
// is unplugged, and is back. Its children wait for it, the others run on; after the resume
// all run, and nothing was charged.
func TestMaintenance(t *testing.T) {
	for name, down := range map[string]func(*machine){"rebooted": (*machine).stop, "unplugged": (*machine).cutPower} {
		t.Run(name, func(t *testing.T) {
			runScenes(t, 3, func(s *sim) {
				m := s.followers()[0]
				s.pauseNode(m.id, time.Hour)
				had := s.childrenWaitingFor(m)
				down(m)
				time.Sleep(time.Minute)
				if now := s.childrenWaitingFor(m); len(had) == 0 || len(now) != len(had) {
					s.failf("%d children were there, %d wait for it (%s)", len(had), len(now), s.describePlacement())
				}
				s.stillRun(had)
				m.boot()
				time.Sleep(10 * time.Second)
				s.pauseNode(m.id, 0)
				s.waitUntilSettled(30 * time.Second)
				for path := range had {
					if st, _ := s.status(path); st.Restarts > 0 || st.Budget.Used > 0 {
						s.failf("%s was charged: %+v", path, st)
					}
				}
				s.checkPromises()
			})
		})
	}
}

// stillRun: all children but these run.
func (s *sim) stillRun(but map[string]tree.Phase) {
	s.t.Helper()
	for _, path := range workers(flatTree("shop", tree.OneForOne, 6)) {
		if st, _ := s.status(path); but[path] == "" && st.Phase != tree.PhaseRunning {
			s.failf("%s is %s", path, st.Phase)
		}
	}
}

// TestMaintenanceEnds: a machine that was paused and is not back in time loses its children
// to others, whoever leads by then.
func TestMaintenanceEnds(t *testing.T) {
	runScenes(t, 3, func(s *sim) {
		m := s.followers()[0]
		s.pauseNode(m.id, time.Minute)
		m.cutPower()
		time.Sleep(30 * time.Second)
		if len(s.childrenWaitingFor(m)) == 0 {
			s.failf("nothing waits for %s (%s)", m.name, s.describePlacement())
		}
		s.awayFrom(m, 31*time.Second+s.silenceBound())
		m.boot()
		s.waitUntilSettled(30 * time.Second)
		s.checkPromises()
	})
}

// parted is a tree of three workers after a supervisor "db" of nine.
func parted() tree.Spec {
	spec, db := flatTree("shop", tree.OneForOne, 3), flatTree("db", tree.OneForOne, 9)
	part := tree.ChildSpec{
		ID: "db", RestartType: tree.Permanent, Children: db.Children,
		Supervisor: &tree.SupervisorSpec{Strategy: db.Strategy, RestartPolicy: db.RestartPolicy},
	}
	spec.Children = append([]tree.ChildSpec{part}, spec.Children...)
	return spec
}

// TestPausedPath: a tree is paused, or part of it. A child crashes there, a machine dies and
// comes back, and then the leader does. What ended below the pause waits, whoever leads; the
// rest of it runs on, and so does the rest of the tree, elsewhere where it must. After the
// resume all of it runs, and nothing was charged.
func TestPausedPath(t *testing.T) {
	for seed := range uint64(4) {
		opt := options{seed: seed + 1, nodes: 3, profile: gossip.LAN, snapshots: 5 * (seed / 2), verbose: verbose()}
		bubble(t, opt, func(s *sim) {
			s.formCluster()
			s.apply(parted())
			s.waitUntilSettled(20 * time.Second)
			path := []string{"shop", "shop/db"}[seed%2]
			if err := s.runVerb("pause", path, ""); err != nil {
				s.t.Fatal(err)
			}
			time.Sleep(time.Second) // the nodes have heard of it
			before, others := s.everyWorker(), s.followers()
			crashed := s.anyOf(before, path, others[0])
			s.killOnce(crashed)
			others[1].crash()
			time.Sleep(10 * time.Second)
			others[1].boot()
			time.Sleep(5 * time.Second)
			old := s.loseLeader()
			time.Sleep(10 * time.Second)
			old.boot()
			time.Sleep(5 * time.Second)
			ended := func(was tree.Status) bool {
				return was.Path == crashed || was.Node == old.id || was.Node == others[1].id
			}
			s.waits(path, before, ended)
			if err := s.runVerb("resume", path, ""); err != nil {
				s.failf("cannot resume: %v", err)
			}
			s.waitUntilSettled(20 * time.Second)
			s.liveOn(before, ended)
			for at, now := range s.everyWorker() {
				if now.Phase != tree.PhaseRunning || now.Budget.Used > 0 || now.Restarts > 0 {
					s.failf("%s was resumed, and %s is %s, budget %v", path, at, now.Phase, now.Budget)
				}
			}
			s.checkPromises()
			s.fillOutcome(&outcome{})
		})
	}
}

// waits judges the workers of a tree while a path is paused: what ended below it waits, the
// others run, and nothing has begun below it.
func (s *sim) waits(path string, before map[string]tree.Status, ended func(tree.Status) bool) {
	s.t.Helper()
	if kept := s.liveOn(before, ended); kept == 0 {
		s.failf("nothing ran on: nothing is shown")
	}
	for at, was := range before {
		want, below := tree.PhaseRunning, strings.HasPrefix(at, path+"/")
		if below && ended(was) {
			want = tree.PhasePaused
		}
		if now, _ := s.status(at); now.Phase != want || below && s.countLives(at) != 1 {
			s.failf("%s is paused, and %s is %s after %d lives: %s", path, at, now.Phase, s.countLives(at), now.Reason)
		}
	}
}

// anyOf gives a worker below a path that is on a machine.
func (s *sim) anyOf(all map[string]tree.Status, path string, m *machine) string {
	s.t.Helper()
	for _, at := range slices.Sorted(maps.Keys(all)) {
		if strings.HasPrefix(at, path+"/") && all[at].Node == m.id {
			return at
		}
	}
	s.t.Fatalf("nothing of %s is on %s", path, m.name)
	return ""
}
