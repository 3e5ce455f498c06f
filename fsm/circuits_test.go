package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/tree"
)

// onOneNode is a harness with a tree "shop" of children c0, c1, …, all on one node.
func onOneNode(t failer, children int, home string, nodes ...string) *harness {
	t.Helper()
	h := newHarness(t, nodes...)
	ids := make([]string, children)
	for i := range ids {
		ids[i] = fmt.Sprint("c", i)
	}
	spec := treeOf("shop", ids...)
	spec.RestartPolicy.MaxRestarts = 1000
	h.must(applyTree(spec))
	placed, up := Command{Type: TypeAssign}, Command{Type: TypeEvents}
	for _, r := range h.pending() {
		placed.Assign = append(placed.Assign, tree.Assign{Path: r.Path, Epoch: r.Epoch, Node: home})
		up.Events = append(up.Events, tree.ChildEvent{Path: r.Path, Epoch: r.Epoch, Type: tree.EventStarted})
	}
	h.must(placed, up)
	return h
}

// crashes ends the present lives of children, each with exit code 3, in one entry.
func (h *harness) crashes(children ...int) {
	h.Helper()
	h.fail(tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: 3}, children...)
}

func (h *harness) fail(ev tree.ChildEvent, children ...int) {
	h.Helper()
	var c Command
	for _, i := range children {
		r := h.ref(fmt.Sprint("shop/c", i))
		ev.Path, ev.Epoch = r.Path, r.Epoch
		c.Events = append(c.Events, ev)
	}
	c.Type = TypeEvents
	h.must(c)
}

// send moves a child to a node by an operator's word, and lets it come up there.
func (h *harness) send(child int, node string) {
	h.Helper()
	path := fmt.Sprint("shop/c", child)
	h.must(verb("move", path, node))
	h.must(event(h.ref(path), tree.EventExited))
	h.placeAll(node)
}

func (h *harness) wait(d time.Duration) { h.index += uint64(d / time.Second); h.must() }

func (h *harness) circuit(node string) Circuit { return h.circuitAt(node, 0) }

// circuitAt looks ahead in time, or at the present.
func (h *harness) circuitAt(node string, now time.Duration) (c Circuit) {
	h.m.View(func(v View) { c = v.Circuit(node, now) })
	return c
}

func (h *harness) expect(node string, state breaker.State, room int) {
	h.Helper()
	if c := h.circuit(node); c.State != state || c.Room != room {
		h.Fatalf("at %d s the circuit of %s is %+v, want %v with room %d", h.index, node, c, state, room)
	}
	sameState(h, "a copy", h.m, h.restored().m)
}

// circuits are the sentences of the stream that tell of circuits.
func (h *harness) circuits() (told []string) {
	h.m.View(func(v View) {
		records, _ := v.Records(0, -1, MaxRecords)
		for _, r := range records {
			if strings.Contains(r.Sentence, ": circuit ") {
				told = append(told, r.Sentence)
			}
		}
	})
	return told
}

// TestBadNode is the whole story: five children fail on a node, it gets no new lives,
// then three on trial, and when those have stayed up it is as any other.
func TestBadNode(t *testing.T) {
	h := onOneNode(t, 8, "n2", "n1", "n2", "n3")
	for i := range 4 {
		h.crashes(i)
	}
	h.crashes(0) // again the same child
	h.expect("n2", breaker.Closed, 0)
	h.crashes(4)
	h.expect("n2", breaker.Open, 0)
	h.wait(28 * time.Second)
	h.expect("n2", breaker.Open, 0)
	h.wait(0)
	h.expect("n2", breaker.HalfOpen, 3)
	h.must(applyTree(treeOf("more", "x", "y", "z", "w")))
	h.placeAll("n2") // by force: placement would not
	h.expect("n2", breaker.HalfOpen, 0)
	h.wait(9 * time.Second)
	h.expect("n2", breaker.Closed, 0)
	want := []string{
		"node n2: circuit opened: 5 children failed there within 1m0s (shop/c0, shop/c1, shop/c2, shop/c3, shop/c4); no child is placed there for 30s",
		"node n2: circuit half-open: at most 3 children at once try the node",
		"node n2: circuit closed: 3 children on trial stayed up there for 10s",
	}
	if got := h.circuits(); !slices.Equal(got, want) {
		t.Errorf("the stream tells\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if len(h.m.s.circuits)+len(h.m.s.faults)+len(h.m.s.faultsByNode) != 0 {
		t.Errorf("of the past remain %+v %+v", h.m.s.circuits, h.m.s.faults)
	}
	h.crashes(0) // one failure, not one more
	h.expect("n2", breaker.Closed, 0)
}

// TestBadTrial: a trial that fails opens the circuit again; one that is not up in time
// says nothing and gives its place back.
func TestBadTrial(t *testing.T) {
	h := onOneNode(t, 5, "n2", "n1", "n2", "n3")
	h.crashes(0, 1, 2, 3, 4)
	h.wait(30 * time.Second)
	h.must(applyTree(treeOf("more", "x", "y")))
	for _, r := range h.pending() {
		h.must(assign(r.Ref, "n2"))
	}
	h.expect("n2", breaker.HalfOpen, 1)
	h.wait(10 * time.Second)
	h.expect("n2", breaker.HalfOpen, 3)
	h.must(applyTree(treeOf("most", "z")))
	h.placeAll("n2")
	h.expect("n2", breaker.HalfOpen, 2)
	h.crashes(0) // it is no trial
	h.expect("n2", breaker.HalfOpen, 2)
	h.must(event(h.ref("most/z"), tree.EventExited))
	h.expect("n2", breaker.Open, 0)
	if told := h.circuits(); !strings.Contains(told[len(told)-1], "circuit opened again: most/z failed there in its trial; ") {
		t.Errorf("the stream tells %q", told)
	}
	if why := h.circuit("n2").Why; why != "a child on trial failed there" {
		t.Errorf("it is open because %q", why)
	}
	h.wait(30 * time.Second)
	h.expect("n2", breaker.HalfOpen, 3)
}

// TestBadChild: a child that fails on a second node is to blame itself, there and
// on the first, and its trial says nothing of the node.
func TestBadChild(t *testing.T) {
	h := onOneNode(t, 9, "n1", "n1", "n2", "n3", "n4")
	for i := range 4 {
		h.send(i, "n2")
	}
	h.crashes(8)
	h.send(8, "n2")
	h.crashes(0, 1, 2, 3)
	h.crashes(8)
	h.expect("n2", breaker.Closed, 0)
	h.crashes(4, 5, 6, 7)
	h.expect("n1", breaker.Closed, 0)
	for _, n := range []string{"n3", "n4", "n3"} {
		h.send(8, n)
		h.crashes(8)
		h.expect(n, breaker.Closed, 0)
	}
	if got := h.circuits(); got != nil {
		t.Errorf("the stream tells %q", got)
	}
}

// TestHalfOfTheNodes: if all fails everywhere, it is not the nodes.
func TestHalfOfTheNodes(t *testing.T) {
	h := newHarness(t, "n1", "n2", "n3", "n4")
	for i := range 4 {
		h.must(applyTree(treeOf(fmt.Sprint("t", i), "a", "b", "c", "d", "e")))
		h.placeAll(fmt.Sprint("n", i+1))
	}
	for range 3 {
		for i := range 4 {
			for _, id := range []string{"a", "b", "c", "d", "e"} {
				h.must(event(h.ref(fmt.Sprintf("t%d/%s", i, id)), tree.EventExited))
			}
		}
	}
	for i, state := range []breaker.State{breaker.Open, breaker.Open, breaker.Closed, breaker.Closed} {
		if c := h.circuit(fmt.Sprint("n", i+1)); (c.State == breaker.Closed) != (state == breaker.Closed) {
			t.Errorf("n%d: %+v, want %v", i+1, c, state)
		}
	}
	one := onOneNode(t, 6, "n1", "n1")
	one.crashes(0, 1, 2, 3, 4, 5)
	one.expect("n1", breaker.Closed, 0) // there is no other node
}

// TestNoFaults: what is nobody's fault, or long ago, is held against no node.
func TestNoFaults(t *testing.T) {
	h := onOneNode(t, 6, "n2", "n1", "n2", "n3")
	h.crashes(0, 1, 2, 3)
	h.fail(tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitNormal}, 4)
	h.must(verb("stop", "shop/c5", ""))
	h.must(event(h.ref("shop/c5"), tree.EventExited))
	h.expect("n2", breaker.Closed, 0)
	h.wait(60 * time.Second)
	h.crashes(4)
	h.expect("n2", breaker.Closed, 0)
	h.wait(2 * faultWindow)
	if len(h.m.s.faults) != 0 {
		t.Errorf("failures are remembered for ever: %+v", h.m.s.faults)
	}
}

// TestCircuitOfANodeThatLeft: it is forgotten with the node.
func TestCircuitOfANodeThatLeft(t *testing.T) {
	h := onOneNode(t, 5, "n2", "n1", "n2", "n3")
	h.crashes(0, 1, 2, 3, 4)
	h.must(lost("n2", 1))
	h.expect("n2", breaker.Open, 0) // it may be back, as bad as before
	h.must(left("n2"))
	h.wait(0)
	h.expect("n2", breaker.Closed, 0)
}

// TestLimitOfFaults: the failures of more children than that are held against nobody.
func TestLimitOfFaults(t *testing.T) {
	need.NotShort(t)
	h := onOneNode(t, MaxFaults+5, "n1", "n1")
	var all []int
	for i := range MaxFaults {
		all = append(all, i)
	}
	h.crashes(all...)
	h.must(nodeUp("n2", 1)) // from now on a circuit might open
	h.crashes(MaxFaults, MaxFaults+1, MaxFaults+2, MaxFaults+3, MaxFaults+4)
	h.expect("n1", breaker.Closed, 0)
	if len(h.m.s.faults) != MaxFaults {
		t.Fatalf("%d children are remembered, the limit is %d", len(h.m.s.faults), MaxFaults)
	}
	h.wait(2 * faultWindow)
	h.crashes(MaxFaults, MaxFaults+1, MaxFaults+2, MaxFaults+3, MaxFaults+4)
	h.expect("n1", breaker.Open, 0)
}

// TestManySuspects: one that many children failed on, while it could not open, is told
// in a short sentence.
func TestManySuspects(t *testing.T) {
	h := onOneNode(t, 40, "n1", "n1")
	for i := range 40 {
		h.crashes(i)
	}
	h.must(nodeUp("n2", 1))
	h.crashes(0)
	if told := h.circuits(); len(told) != 1 || !strings.Contains(told[0], ": 40 children failed there within 1m0s (shop/c0, shop/c1, shop/c10, shop/c11, shop/c12 and 35 more); ") {
		t.Errorf("the stream tells %q", told)
	}
}

// failure is one of the past, for the reference.
type failure struct {
	path, node string
	at         time.Duration
	roams      bool
}

// accused reads the whole past for the children that count against a node.
func accused(past []failure, node string, from, now time.Duration) (n int) {
	last := map[string]failure{}
	for _, f := range past {
		before, failed := last[f.path]
		f.roams = failed && f.at-before.at <= faultWindow && (before.roams || before.node != f.node)
		last[f.path] = f
	}
	for _, f := range last {
		if f.node == node && !f.roams && f.at >= from && now-f.at <= faultWindow {
			n++
		}
	}
	return n
}

// told is when the stream last told something of a node's circuit; -1 if never.
func (h *harness) told(node, what string) time.Duration {
	for _, r := range slices.Backward(h.m.s.records) {
		if r.Node == node && strings.Contains(r.Sentence, ": circuit "+what) {
			return r.Time
		}
	}
	return -1
}

// trial is a life that tries a half-open node, for the reference.
type trial struct {
	at   time.Duration
	open time.Duration // since when the node's circuit is half-open
}

// TestCircuitsAgainstReference: children crash, move, stop and come up at random on four
// nodes, one by one or all that a drain, a lost node or a start of the tree decides on
// together. A circuit opens exactly when a reading of the whole past says so, and again
// exactly when a life on trial fails; a half-open one has three trials at most, a look
// ahead in time sees what an entry then makes, and restored copies and twins stay equal.
func TestCircuitsAgainstReference(t *testing.T) {
	need.NotShort(t)
	opened := reach.NewCounter(t, "circuits that opened")
	again := reach.NewCounter(t, "circuits that opened again")
	closed := reach.NewCounter(t, "circuits that closed")
	reach.Check(t, func(rt *rapid.T) {
		h := onOneNode(rt, 14, "n1", "n1", "n2", "n3", "n4")
		twin, third := h.restored().m, h.restored().m
		h.also = []*Machine{twin, third}
		var past []failure
		trials := map[tree.Ref]trial{}
		if rapid.IntRange(0, 3).Draw(rt, "n1 is bad") > 0 {
			for i := range 5 {
				h.crashRandom(&past, trials, fmt.Sprint("shop/c", i))
			}
			h.wait(circuitConfig.ResetTimeout)
		}
		for step := range rapid.IntRange(10, 60).Draw(rt, "steps") {
			h.index += uint64(rapid.SampledFrom([]int{0, 0, 0, 1, 5, 12, 31}).Draw(rt, "pause"))
			h.lookAhead()
			path := fmt.Sprint("shop/c", rapid.IntRange(0, 13).Draw(rt, "child"))
			most := 8
			if step/15%2 == 1 { // a calm time, in which trials may be good
				most = 4
			}
			switch rapid.IntRange(0, most).Draw(rt, "what") {
			case 0, 1, 2:
				h.apply(verb("move", path, anyID.Draw(rt, "to")))
				h.crashRandom(&past, trials, path) // it was there already
			case 3:
				h.apply(event(h.ref(path), tree.EventStarted))
			case 4:
				h.together(rt)
			default:
				h.crashRandom(&past, trials, path)
			}
			h.placeRandom(rt, trials)
			for id, c := range h.m.s.circuits {
				if len(c.State.Trials) > 3 || len(c.OnTrial) != len(c.State.Trials) {
					rt.Fatalf("%s: %+v", id, c)
				}
			}
			checkDerived(rt, h.m)
			sameState(rt, "the twin", h.m, twin)
			sameState(rt, "the restored", h.m, third)
			if rapid.IntRange(0, 3).Draw(rt, "restore") == 0 {
				third = restoredFrom(rt, h.m)
				h.also = []*Machine{twin, third}
			}
		}
		told := strings.Join(h.circuits(), "\n")
		opened.Add(strings.Count(told, "circuit opened:"))
		again.Add(strings.Count(told, "circuit opened again"))
		closed.Add(strings.Count(told, "circuit closed"))
	}, opened, again, closed)
}

// together ends lives in a way that gives those which follow them one epoch.
func (h *harness) together(rt *rapid.T) {
	h.Helper()
	node := anyID.Draw(rt, "node")
	switch rapid.SampledFrom([]string{"drain", "loss", "start"}).Draw(rt, "together") {
	case "drain": // some stop later, when they are told to crash
		h.must(drain(node, true), drain(node, false))
		h.stopped(func(path string) bool {
			return h.m.s.placed.where[path] == node && rapid.Bool().Draw(rt, "stops")
		})
	case "loss":
		h.must(lost(node, 1), nodeUp(node, 1))
	case "start":
		h.must(verb("stop", "shop", ""))
		h.stopped(func(string) bool { return true })
		h.must(verb("start", "shop", ""))
	}
}

// stopped ends lives that were told to stop.
func (h *harness) stopped(which func(path string) bool) {
	h.Helper()
	c := Command{Type: TypeEvents}
	for _, st := range h.m.s.trees["shop"].Children() {
		if st.Phase == tree.PhaseStopping && which(st.Path) {
			c.Events = append(c.Events, tree.ChildEvent{Path: st.Path, Epoch: st.Epoch, Type: tree.EventExited})
		}
	}
	h.must(c)
}

// placeRandom gives all that waits a node, in one entry, and notes what is on trial there.
func (h *harness) placeRandom(rt *rapid.T, trials map[tree.Ref]trial) {
	h.Helper()
	now, room := time.Duration(h.index+1)*time.Second, map[string]int{}
	placed, up := Command{Type: TypeAssign}, Command{Type: TypeEvents}
	for _, req := range h.pending() {
		id := anyID.Draw(rt, "node")
		placed.Assign = append(placed.Assign, tree.Assign{Path: req.Path, Epoch: req.Epoch, Node: id})
		if rapid.IntRange(0, 3).Draw(rt, "comes up") > 0 {
			up.Events = append(up.Events, tree.ChildEvent{Path: req.Path, Epoch: req.Epoch, Type: tree.EventStarted})
		}
		if c := h.circuitAt(id, now); room[id] < c.Room {
			room[id]++
			trials[req.Ref] = trial{at: now, open: c.Since}
		}
	}
	h.must(placed, up)
}

// lookAhead: what a View says of the next moment is what an entry makes of it.
func (h *harness) lookAhead() {
	h.Helper()
	ahead := map[string]Circuit{}
	for _, id := range nodeIDs {
		ahead[id] = h.circuitAt(id, time.Duration(h.index+1)*time.Second)
	}
	h.must()
	for _, id := range nodeIDs {
		if got := h.circuit(id); got != ahead[id] {
			h.Fatalf("%s: %+v, and a look ahead saw %+v", id, got, ahead[id])
		}
	}
}

// crashRandom lets a child fail where it is, if it is anywhere, and compares what
// becomes of the node's circuit with a reading of the past.
func (h *harness) crashRandom(past *[]failure, trials map[tree.Ref]trial, path string) {
	h.Helper()
	host, now, life := h.m.s.placed.where[path], time.Duration(h.index+1)*time.Second, h.ref(path)
	was := h.circuitAt(host, now)
	if ds := h.apply(event(life, tree.EventExited))[0].Decisions; !hasCrashDecision(ds, path) {
		return
	}
	*past = append(*past, failure{path: path, node: host, at: now})
	bad := map[string]bool{host: true}
	for id := range h.m.s.circuits {
		bad[id] = true
	}
	should := was.State == breaker.Closed && 2*len(bad) <= len(nodeIDs) && accused(*past, host, h.told(host, "closed"), now) >= 5
	if opened := h.told(host, "opened:") == now; opened != should {
		h.Fatalf("%s failed on %s at %v: its circuit opened: %v, and should: %v", path, host, now, opened, should)
	}
	try, tried := trials[life]
	should = tried && was.State == breaker.HalfOpen && try.open == was.Since && now-try.at < trialTime && !h.m.s.faults[path].Roams
	if again := h.told(host, "opened again:") == now; again != should {
		h.Fatalf("%s failed on %s at %v: its circuit opened again: %v, and should: %v", path, host, now, again, should)
	}
}

// TestInstancesAreOneSuspect: instances of one child run the same program, so that they
// fail together says nothing of their node.
func TestInstancesAreOneSuspect(t *testing.T) {
	h := newHarness(t, "n1", "n2", "n3")
	spec := treeOf("shop", "c0", "c1", "c2", "c3", "c4")
	spec.Children[0].Replicas, spec.RestartPolicy.MaxRestarts = 6, 1000
	h.must(applyTree(spec))
	h.placeAll("n2")
	for i := range 6 {
		h.must(event(h.ref(fmt.Sprint("shop/c0/", i+1)), tree.EventStarted))
		h.must(event(h.ref(fmt.Sprint("shop/c0/", i+1)), tree.EventCrashed))
	}
	h.expect("n2", breaker.Closed, 0)
	h.crashes(1, 2, 3)
	h.expect("n2", breaker.Closed, 0)
	h.crashes(4) // with them it is the fifth child
	h.expect("n2", breaker.Open, 0)
}
