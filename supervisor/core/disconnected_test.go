package core

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// TestNoWindowIsExceeded: nodes are disconnected, lost and restarted, and report twice. The
// restarts of a child by the log and by all nodes that have a life of it, counted in real time,
// never exceed its budget (P3).
func TestNoWindowIsExceeded(t *testing.T) {
	alone := reach.NewCounter(t, "restarts without a leader")
	escalated := reach.NewCounter(t, "escalations")
	back := reach.NewCounter(t, "returns of lost nodes")
	reach.Check(t, func(rt *rapid.T) {
		s := newSea(rt)
		for range rapid.IntRange(50, 300).Draw(rt, "steps") {
			if s.random(rt); s.tree.nodes.failed {
				escalated.Add(1)
				break
			}
		}
		alone.Add(s.alone)
		back.Add(s.back)
	}, alone, escalated, back)
}

// sea is a tree and the nodes that make it true, each of which may be cut off. Real
// time passes always, cluster time only while there is a leader.
type sea struct {
	*rig
	real       time.Duration
	leaderless bool
	isles      []*isle
	// restarts are the ends that were answered with a restart, by whom ever, and when.
	restarts map[string]map[answer]time.Duration
	// resets are when an operator last had the restarts of a child forgotten.
	resets map[string]time.Duration
	alone  int
	back   int
}

// answer names an end: that of the process after this number of restarts by the disconnected
// node.
type answer struct {
	epoch tree.Epoch
	alone int
}

// isle is one node, as its agent knows it.
type isle struct {
	name   string
	cut    bool
	lost   bool // for the log
	anew   bool // its agent was restarted since it was connected
	orders map[string]held
	lives  map[string]*aloneLife
}

// held is an order and since when it has had this budget.
type held struct {
	tree.Order
	since time.Duration
}

type aloneLife struct {
	epoch   tree.Epoch
	runs    bool
	pending bool // it ended, and the leader has not said that it knows
	at      []time.Duration
	told    int
	doubt   bool // the log was told of its end
	row     int
}

func newSea(rt *rapid.T) *sea {
	spec := tree.Spec{Name: "t", Strategy: tree.OneForOne, RestartPolicy: tree.RestartPolicy{
		MaxRestarts: rapid.IntRange(2, 6).Draw(rt, "max"), MaxSeconds: 10 * time.Second,
	}}
	for _, id := range []string{"a", "b"} {
		spec.Children = append(spec.Children, tree.ChildSpec{
			ID: id, RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"v1"}},
			MoveAfter: rapid.SampledFrom([]int{0, 0, 2, 3}).Draw(rt, "move_after"),
		})
	}
	if rapid.Bool().Draw(rt, "update") {
		spec.Update = &tree.UpdatePolicy{Parallel: 1, MinReady: 3 * time.Second, Deadline: time.Minute, AutoRevert: rapid.Bool().Draw(rt, "auto_revert")}
	}
	r, err := newRig(rt, spec)
	if err != nil {
		rt.Fatalf("%v", err)
	}
	s := &sea{rig: r, restarts: make(map[string]map[answer]time.Duration), resets: make(map[string]time.Duration)}
	for i := range 3 {
		s.isles = append(s.isles, &isle{name: fmt.Sprintf("n%d", i+1), orders: make(map[string]held), lives: make(map[string]*aloneLife)})
	}
	s.must(tree.Start{Path: "t"})
	s.serve()
	return s
}

func (s *sea) apart(n *isle) bool { return n.cut || s.leaderless }

func (s *sea) random(rt *rapid.T) {
	n := s.isles[rapid.IntRange(0, 2).Draw(rt, "node")]
	path := rapid.SampledFrom([]string{"t/a", "t/b"}).Draw(rt, "path")
	switch rapid.IntRange(0, 22).Draw(rt, "do") {
	case 22:
		s.pause(rapid.SampledFrom([]string{"t", path}).Draw(rt, "paused"))
	case 20, 21:
		s.resume(rapid.SampledFrom([]string{"t", path}).Draw(rt, "resumed"))
	case 18:
		s.reset(path)
	case 19:
		s.edit(rt)
	case 0, 1, 2, 3:
		d := rapid.SampledFrom([]time.Duration{time.Millisecond, time.Second, 2 * time.Second, 4 * time.Second, 9 * time.Second}).Draw(rt, "pass")
		if s.real += d; !s.leaderless {
			s.now += d
		}
	case 4:
		s.leaderless = rapid.IntRange(0, 2).Draw(rt, "leaderless") == 0
	case 5, 6:
		n.cut = !n.cut
	case 7, 8:
		s.lose(n)
	case 9:
		n.anew, n.orders, n.lives = true, make(map[string]held), make(map[string]*aloneLife)
	default:
		deaf := rapid.IntRange(0, 3).Draw(rt, "deaf") == 0
		if l := n.lives[path]; deaf && l != nil && l.runs && !s.apart(n) && rapid.IntRange(0, 2).Draw(rt, "asked") == 0 {
			switch paused := s.tree.nodes.byPath[path].effectivePause() != nil; { // the node does not hear of it in time
			case paused:
			case rapid.Bool().Draw(rt, "pause"):
				s.pause(path)
			default:
				s.put(tree.Move{Path: path, By: "ann"})
			}
		}
		s.end(n, path, deaf)
		if s.tree.nodes.byPath[path].pause != nil && rapid.Bool().Draw(rt, "short") {
			s.resume(path)
		}
	}
	s.retry(n, path)
	s.serve()
}

// edit gives the children another version, which a rollout may take back, or another
// place.
func (s *sea) edit(rt *rapid.T) {
	if s.leaderless {
		return
	}
	spec := s.tree.Spec()
	spec.Children = slices.Clone(spec.Children)
	for i := range spec.Children {
		c := &spec.Children[i]
		c.Program = &tree.Program{Argv: []string{fmt.Sprint("v", rapid.IntRange(1, 2).Draw(rt, "version"))}}
		c.Placement.Nodes = rapid.SampledFrom([][]string{nil, {"n1"}}).Draw(rt, "nodes")
	}
	s.put(tree.Edit{Spec: spec, By: "ann"})
}

func (s *sea) lose(n *isle) {
	if n.cut && !n.lost && !s.leaderless {
		n.lost = true
		s.put(tree.NodeLost{Node: n.name, Reason: "silent", Apart: true})
	}
}

// reset forgets what a child was charged; a node that is cut off hears of it late.
func (s *sea) reset(path string) {
	if !s.leaderless {
		s.real++ // so that what was before it is told from what comes after
		s.resets[path] = s.real
		s.put(tree.Reset{Path: path, By: "ann"})
	}
}

// pause and resume are an operator's; a node that is cut off hears of them late.
func (s *sea) pause(path string) {
	if n := s.tree.nodes.byPath[path]; !s.leaderless && n.pause == nil {
		s.put(tree.Pause{Path: path, By: "ann"})
	}
}

func (s *sea) resume(path string) {
	if n := s.tree.nodes.byPath[path]; !s.leaderless && n.pause != nil {
		s.put(tree.Resume{Path: path, By: "ann"})
	}
}

// put gives the log an input and notes what it charged.
func (s *sea) put(in tree.Input) {
	ds, err := s.step(in)
	if err != nil && !errors.Is(err, tree.ErrStale) {
		s.Fatalf("%+v: %v", in, err)
	}
	ev, ok := in.(tree.ChildEvent)
	for _, d := range ds {
		if ok && d.Cause.Kind == tree.CauseCrash && d.After.Used > d.Before.Used {
			s.restarted(d.Path, answer{ev.Epoch, ev.Restarts})
		}
	}
}

// restarted counts one end as answered, and the answers of the last period.
func (s *sea) restarted(path string, a answer) {
	all := s.restarts[path]
	if all == nil {
		all = make(map[answer]time.Duration)
		s.restarts[path] = all
	}
	if _, ok := all[a]; ok {
		return // by the log and by the node, not knowing of each other
	}
	all[a] = s.real
	used := 0
	for _, at := range all {
		if at >= s.real-s.tree.nodes.spec.RestartPolicy.MaxSeconds && at >= s.resets[path] {
			used++
		}
	}
	if used > s.tree.nodes.spec.RestartPolicy.MaxRestarts {
		s.Fatalf("%s was restarted %d times within a period (P3)", path, used)
	}
}

// end is the end of a process. Deaf: the node tells the log, and is cut off before
// it hears of what follows.
func (s *sea) end(n *isle, path string, deaf bool) {
	l := n.lives[path]
	if l == nil || !l.runs {
		return
	}
	l.runs, l.pending = false, true
	if s.apart(n) {
		return
	}
	s.put(tree.ChildEvent{Path: path, Epoch: l.epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1, Restarts: len(l.at)})
	l.pending, l.doubt, n.cut = deaf, deaf, deaf
}

// retry lets a disconnected node answer the end of a life.
func (s *sea) retry(n *isle, path string) {
	l, o := n.lives[path], n.orders[path]
	if !s.apart(n) || l == nil || !l.pending || o.Epoch != l.epoch || o.Local == nil || o.Action != tree.Run {
		return
	}
	_, row, wait := o.Local.Next(s.ages(l), l.row, s.real-o.since)
	if wait > 0 || l.doubt && !o.Local.Sure(len(l.at)) {
		return
	}
	s.alone++
	s.restarted(path, answer{l.epoch, len(l.at)})
	l.at, l.row, l.runs, l.pending = append(l.at, s.real), row, true, false
	l.doubt = false
}

func (s *sea) ages(l *aloneLife) (ages []time.Duration) {
	for _, at := range l.at {
		ages = append(ages, s.real-at)
	}
	return ages
}

// serve is what the leader and the nodes in touch with it do.
func (s *sea) serve() {
	if s.leaderless {
		return
	}
	for _, n := range s.isles {
		if !n.cut {
			s.greet(n)
		}
	}
	for range 4 {
		if at, ok := s.tree.NextAt(); ok && at <= s.now {
			s.put(tree.Advance{})
		}
		s.place()
		for _, n := range s.isles {
			if !n.cut {
				s.obeyed(n)
			}
		}
	}
}

// greet is a node that comes back: NodeUp, its orders, what it has to tell, and
// that it is done. A node that never was away does the same, to no effect.
func (s *sea) greet(n *isle) {
	if n.anew { // as package fsm does it for a NodeUp
		if !n.lost {
			s.put(tree.NodeLost{Node: n.name, Reason: "its agent restarted", Restarted: true, Apart: true})
		}
		s.put(tree.Returned{Node: n.name, Unreported: true})
	}
	n.back(s)
	n.anew, n.lost = false, false
	s.take(n)
	for _, path := range []string{"t/a", "t/b"} {
		s.tell(n, path)
	}
	s.put(tree.Returned{Node: n.name})
}

func (n *isle) back(s *sea) {
	if n.lost {
		s.back++
	}
}

// take replaces the orders of a node.
func (s *sea) take(n *isle) {
	orders := make(map[string]held)
	for _, o := range s.tree.Orders(n.name) {
		h := held{o, s.real}
		if old, ok := n.orders[o.Path]; ok && old.Ref == o.Ref && reflect.DeepEqual(old.Local, o.Local) {
			h.since = old.since
		}
		orders[o.Path] = h
	}
	n.orders = orders
}

// tell reports what a node did while disconnected, sometimes twice.
func (s *sea) tell(n *isle, path string) {
	l := n.lives[path]
	if l == nil {
		return
	}
	if len(l.at) > l.told {
		ev := tree.ChildEvent{Path: path, Epoch: l.epoch, Type: tree.EventRestarted, Restarts: len(l.at)}
		ev.Ages = (&tree.LocalBudget{Period: s.tree.nodes.spec.RestartPolicy.MaxSeconds}).Recent(s.ages(l))
		l.told = len(l.at)
		s.put(ev)
		s.put(ev)
	}
	if l.pending {
		l.pending = false
		s.put(tree.ChildEvent{Path: path, Epoch: l.epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1, Restarts: len(l.at)})
	}
}

func (s *sea) place() {
	for _, req := range s.tree.Unplaced() {
		for _, n := range s.isles {
			if !n.cut && !n.lost && (!slices.Contains(req.Avoid, n.name)) {
				s.put(tree.Assign{Path: req.Path, Epoch: req.Epoch, Node: n.name})
				break
			}
		}
	}
}

// obeyed makes the orders of a node in touch true.
func (s *sea) obeyed(n *isle) {
	s.take(n)
	for path, l := range n.lives {
		if o, ok := n.orders[path]; !ok || o.Epoch != l.epoch || o.Action != tree.Run {
			delete(n.lives, path)
			s.put(tree.ChildEvent{Path: path, Epoch: l.epoch, Type: tree.EventExited, Reason: tree.ExitKilled, Ordered: true, Restarts: len(l.at)})
		}
	}
	for path, o := range n.orders {
		if n.lives[path] == nil && o.Action == tree.Run {
			n.lives[path] = &aloneLife{epoch: o.Epoch, runs: true}
			s.put(tree.ChildEvent{Path: path, Epoch: o.Epoch, Type: tree.EventStarted, PID: 7})
		}
	}
}

// TestNothingDelegatedForExclusive: a node that is cut off must not begin another process
// of an exclusive child: its lease runs out, and others may have begun one (P13).
func TestNothingDelegatedForExclusive(t *testing.T) {
	r := started(t, "shop one_for_one max=6 in=60s\n  plain\n  sole exclusive")
	for _, o := range r.tree.Orders("n1") {
		if lent := o.Local != nil; lent != (o.Path == "shop/plain") {
			t.Errorf("%s is lent restarts: %v", o.Path, lent)
		}
	}
}

func TestLocalBudget(t *testing.T) {
	ages := func(seconds ...int) (all []time.Duration) {
		for _, s := range seconds {
			all = append(all, time.Duration(s)*time.Second)
		}
		return all
	}
	backoff := tree.Backoff{Kind: tree.Exponential, Base: time.Second, Max: time.Minute}
	fresh := tree.LocalBudget{Left: 2, Share: 2, Period: time.Minute, Backoff: backoff}
	used := tree.LocalBudget{Left: 1, Share: 2, Period: time.Minute, Backoff: backoff, Used: 3}
	moves := tree.LocalBudget{Left: 2, Share: 2, Period: time.Minute, MoveAfter: 3}
	near := tree.LocalBudget{Left: 2, Share: 2, Period: time.Minute, MoveAfter: 3, Used: 1, Crashes: 1}
	old := tree.LocalBudget{Left: 2, Share: 2, Period: time.Minute, MoveAfter: 3, Crashes: 2}
	for _, tt := range []struct {
		name string
		b    tree.LocalBudget
		ages []time.Duration
		row  int
		held time.Duration

		backoff time.Duration
		newRow  int
		wait    time.Duration
	}{
		{"the first", fresh, nil, 0, time.Hour, time.Second, 1, 0},
		{"the second", fresh, ages(30), 1, time.Hour, 2 * time.Second, 2, 0},
		{"none left", fresh, ages(30, 10), 2, time.Hour, 0, 2, 30*time.Second + 1},
		{"none left for a moment", fresh, ages(60, 10), 2, time.Hour, 0, 2, 1},
		{"one has left the window", fresh, ages(61, 10), 2, time.Hour, 2 * time.Second, 3, 0},
		{"after others", used, nil, 0, time.Second, 8 * time.Second, 1, 0},
		{"no more after others", used, ages(1), 1, 2 * time.Second, 0, 1, 58*time.Second + 1},
		{"others as old as can be", used, ages(1), 1, time.Minute, 0, 1, 1},
		{"others gone", used, ages(1), 1, time.Minute + 1, 2 * time.Second, 2, 0},
		{"two of three in a row", moves, ages(1), 1, time.Hour, 0, 2, 0},
		{"the third in a row moves", moves, ages(70, 20), 2, time.Hour, 0, 2, 40*time.Second + 1},
		{"not in a row", moves, ages(70), 2, time.Hour, 0, 1, 0},
		{"one came before", near, nil, 0, time.Second, 0, 2, 0},
		{"one came before, the third moves", near, ages(1), 2, 2 * time.Second, 0, 2, 58*time.Second + 1},
		{"crashes that have left the window", old, nil, 0, time.Second, 0, 1, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b, row, wait := tt.b.Next(tt.ages, tt.row, tt.held)
			if b != tt.backoff || row != tt.newRow || wait != tt.wait {
				t.Errorf("back-off %v, row %d, wait %v; want %v, %d, %v", b, row, wait, tt.backoff, tt.newRow, tt.wait)
			}
		})
	}
}

// TestLocalRestartEndsBackoff checks that a life which began after a back-off is shown as starting when
// its node has restarted it.
func TestLocalRestartEndsBackoff(t *testing.T) {
	p := newPlayer(t, "shop backoff=fixed:1s\n  a", "start", "settle", "crash shop/a", "settle", "alone shop/a 1 ages=(0s)")
	status, _ := p.tree.Child("shop/a")
	p.expect("starting", status.Phase)
}

func TestReservationsDoNotExpireBelowLevel5(t *testing.T) {
	p := newPlayerAt(t, 4, "shop update=1:100s:10m\n  a", "boot", "lose n1 restarted apart keep=(shop/a)")
	p.edit("shop update=1:100s:10m\n  a\n  b")
	p.play("settle now", "at 100s", "advance")
	p.expect("1", len(p.tree.reservations.reserving))
}
