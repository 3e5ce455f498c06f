package cluster

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/link"
)

// addName adds a name, and returns the index that the node must confirm, and a function that reports whether the addition is answered.
func (r namedRig) addName(name string) (index uint64, isAnswered func() bool) {
	sent, answers := r.send(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "t/a", Add: []string{name}}}), 0
	r.leader.holdAddition(func() { answers++ })
	return sent.Named.Index, func() bool {
		r.leader.answerServedAdditions()
		return answers == 1
	}
}

func TestAdditionIsAnsweredWhenNodesHaveItsAddresses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newNamedRig(t, 0)
		node := r.leader.contacts["n"]
		node.level, r.leader.ports.gates = fsm.MaxLevel, map[string]string{"n": "n:7403"}
		confirm := func(index uint64) { r.leader.onPortsReport("n", node, &link.PortsUp{NamedIndex: index}) }
		expect := func(when string, isAnswered func() bool, want bool) {
			t.Helper()
			if got := isAnswered(); got != want {
				t.Errorf("%s: the addition is answered: got %v", when, got)
			}
		}
		first, acme := r.addName("acme")
		_, bolt := r.addName("bolt")
		expect("before the node has confirmed", acme, false)
		confirm(first)
		expect("after the node has confirmed", acme, true)
		expect("after the node has confirmed an earlier name", bolt, false)

		time.Sleep(maxAdditionDelay)
		expect("when the node hangs", bolt, true)
		last, cora := r.addName("cora")
		expect("while the node still hangs", cora, true)
		confirm(last)
		_, dune := r.addName("dune")
		expect("when the node has caught up", dune, false)

		node.level = namedIndexLevel - 1
		expect("with a node of version 0.9", dune, true)
		node.level, r.leader.ports.gates = fsm.MaxLevel, nil
		_, echo := r.addName("echo")
		expect("with a node without a relay", echo, true)

		r.leader.began, r.leader.contacts["late"] = time.Now(), new(contact)
		_, fern := r.addName("fern")
		expect("before all nodes have connected to a new leader", fern, false)
		r.leader.answerAllAdditions()
		expect("at the end of the term", fern, true)
	})
}
