package fsm

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func trustCommand(node string, on bool) Command {
	return Command{Type: TypeTrust, Node: &NodeRef{ID: node, On: on}, By: "ann"}
}

func TestOnlyAnAdministratorMakesANodeTrusted(t *testing.T) {
	h := forWorkers(t)
	taken := map[string]string{tree.TakenLabel + "shop/a:http": "in use"}
	expect := func(id string, want bool) {
		t.Helper()
		up := workerUp(id)
		up.Up.Node.Labels = taken
		h.must(up)
		if n := h.m.s.nodes[id]; n.IsUntrusted() == want || n.MayHoldPrivateData(&tree.Placement{Needs: taken}) != want {
			t.Errorf("want trusted=%v for %+v", want, n)
		}
	}
	h.must(workerToken("plain", WorkerToken{}), enrollWith("plain", "w1", "old"), enrollWith("dmz", "w2", "edge"))
	for _, cmd := range []Command{trustCommand("edge", true), workerToken("sure", WorkerToken{Trusted: true})} {
		if need := cmd.Needs(); need.Level != trustLevel {
			t.Errorf("%+v needs %+v", cmd, need)
		}
	}
	h.must(raiseTo(trustLevel))
	h.must(workerToken("sure", WorkerToken{Trusted: true}), enrollWith("plain", "w3", "new"), enrollWith("sure", "w4", "sure"))
	for id, want := range map[string]bool{"w1": true, "w2": false, "w3": false, "w4": true} {
		expect(id, want)
		h.must(trustCommand(id, !want))
		expect(id, !want)
	}
	h.refused(tree.ErrRefused, trustCommand("n1", false))

	h.must(Command{Type: TypeNodeLost, Node: &NodeRef{ID: "w3", Boot: "b"}})
	h.refused(tree.ErrRefused, enrollWith("plain", "w5", "new")) // children may ask for that name
	h.must(enrollWith("sure", "w5", "new"))
}
