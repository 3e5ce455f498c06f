package fsm

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

func workerToken(word string, t WorkerToken) Command {
	t.Hash = access.Hash(word)
	return change(AccessChange{WorkerToken: &t})
}

func enrollWith(word, id, name string) Command {
	return change(AccessChange{Enroll: &Enrollment{Token: access.Hash(word), ID: id, Name: name, Key: []byte(id)}})
}

// workerUp is the hello of a worker node that wants to pass as something better.
func workerUp(id string) Command {
	return Command{Type: TypeNodeUp, Up: &NodeUp{Worker: true, Node: link.Node{ID: id, Name: "vault", Boot: "b", BootSeq: 1, Labels: map[string]string{"zone": "core"}}}}
}

// forWorkers is a closed cluster with the node n1 and the token "dmz".
func forWorkers(t *testing.T) *harness {
	h := newHarness(t, "n1")
	h.must(raiseTo(1))
	dmz := workerToken("dmz", WorkerToken{Labels: map[string]string{"zone": "dmz"}})
	h.refused(tree.ErrRefused, dmz) // while the API is open
	h.must(change(AccessChange{Close: true}), dmz)
	return h
}

func TestWorkerTokens(t *testing.T) {
	h := forWorkers(t)
	h.must(workerToken("once", WorkerToken{Once: true}), workerToken("late", WorkerToken{Until: 1}), enrollWith("once", "w1", "one"))
	for _, word := range []string{"once", "late", "unknown"} {
		h.refused(tree.ErrRefused, enrollWith(word, "w2", "two"))
	}
	var more []Command
	for i := 1; i < MaxWorkerTokens; i++ {
		more = append(more, workerToken(fmt.Sprint(i), WorkerToken{}))
	}
	h.must(more...)
	h.refused(tree.ErrRefused, workerToken("more", WorkerToken{}))
	h.must(Command{Type: TypeKeys, Keys: &KeysChange{Next: &Keys{Version: 1, State: 1}}})
	h.refused(tree.ErrRefused, enrollWith("dmz", "w2", "two"))
}

// TestWorkerIsWhatItsTokenSays, and takes the place of no other kind of node.
func TestWorkerIsWhatItsTokenSays(t *testing.T) {
	h := forWorkers(t)
	h.refused(ErrLeft, workerUp("w1"))
	h.must(enrollWith("dmz", "w1", "edge"), workerUp("w1"), workerToken("lab", WorkerToken{}))
	if n := h.m.s.nodes["w1"]; n.Name != "edge" || n.Labels["zone"] != "dmz" || !n.Worker || !n.Eligible() {
		t.Errorf("%+v", n)
	}
	h.refused(tree.ErrRefused, enrollWith("dmz", "w2", "edge")) // it is alive
	for _, id := range []string{"n1", "w1"} {
		n := h.m.s.nodes[id]
		h.must(Command{Type: TypeNodeLost, Node: &NodeRef{ID: id, Boot: n.Boot}})
		h.refused(tree.ErrRefused, enrollWith("lab", "w2", n.Name))
	}
	h.must(enrollWith("dmz", "w2", "edge"))
	h.refused(ErrLeft, workerUp("w1"))
}

func TestWorkerSpeaksForItsOwnChildren(t *testing.T) {
	for node, counts := range map[string]bool{"w1": true, "n1": false} {
		for _, what := range []tree.EventType{tree.EventCrashed, tree.EventRestarted} {
			h := forWorkers(t)
			h.must(enrollWith("dmz", "w1", "edge"), workerUp("w1"), applyTree(treeOf("shop", "a")))
			h.placeAll(node)
			cmd := event(h.ref("shop/a"), what)
			cmd.Worker, cmd.Events[0].Restarts = "w1", 1
			if got := h.must(cmd)[0].Decisions; len(got) > 0 != counts {
				t.Errorf("%s of a child on %s: %v", what, node, got)
			}
		}
	}
}

// TestRestoreKeepsWhatNodesAre: since the state was saved, one node was replaced, one has joined, and one
// has come and left.
func TestRestoreKeepsWhatNodesAre(t *testing.T) {
	h := forWorkers(t)
	h.must(enrollWith("dmz", "replaced", "edge"))
	saved := h.snapshot()
	h.must(enrollWith("dmz", "new", "edge"), workerUp("new"), enrollWith("dmz", "left", "other"), Command{Type: TypeNodeLeft, Node: &NodeRef{ID: "left"}})
	next, err := h.m.Successor(Resealed{}, "", saved, 0, 0)
	if err == nil {
		err = h.m.Restore(next)
	}
	if err != nil {
		t.Fatal(err)
	}
	if n := h.m.s.nodes; n["replaced"].Key != nil || n["left"] == nil || n["left"].State != NodeGone {
		t.Errorf("%+v, %+v", n["replaced"], n["left"])
	}
	h.refused(ErrLeft, workerUp("replaced"))
	h.must(workerUp("new"))
	if n := h.m.s.nodeByName("edge"); n.ID != "new" || n.Labels["zone"] != "dmz" {
		t.Errorf("%+v", n)
	}
}
