package fsm

import (
	"slices"
	"testing"
)

func blockFor(node string) Command {
	return Command{Type: TypeNetwork, Network: &NetworkChange{Node: node, Range: "10.208.0.0/21", Blocks: 2}}
}

func (h *harness) expectBlocks(whole string, owners ...string) {
	h.Helper()
	h.restored().m.View(func(v View) {
		if got := v.ContainerNetwork(); got.Range != whole || !slices.Equal(got.Owners, owners) {
			h.Fatalf("the network is %+v, want %s with the owners %q", got, whole, owners)
		}
	})
}

func TestNoTwoNodesShareABlock(t *testing.T) {
	h := newHarness(t, "n1", "n2", "n3")
	h.must(raiseTo(networkLevel))
	h.must(blockFor("n2"), blockFor("n1"), blockFor("n2"))
	h.expectBlocks("10.208.0.0/21", "n2", "n1")
	h.must(lost("n2", 1))
	if h.apply(blockFor("n3"))[0].Err == nil {
		t.Error("the block of a lost node, whose containers may still run, was given away")
	}
	h.must(left("n2"))
	h.must(blockFor("n3"))
	h.expectBlocks("10.208.0.0/21", "n3", "n1")
}

func TestOnlyAnOperatorReplacesTheRange(t *testing.T) {
	h := newHarness(t, "n1", "n2")
	h.must(raiseTo(networkLevel))
	replace := Command{Type: TypeNetwork, Network: &NetworkChange{Range: "172.28.0.0/14", Blocks: 256}}
	h.must(blockFor("n1"), replace, blockFor("n2"), replace)
	h.expectBlocks("172.28.0.0/14", "n2")
}

func (h *harness) expectDockerUser(when string, want bool) {
	h.Helper()
	h.restored().m.View(func(v View) {
		if got := v.ContainerNetwork().DockerUser; got != want {
			h.Fatalf("%s, DockerUser is %v", when, got)
		}
	})
}

func TestDockerUserIsOnOnlyInNewClusters(t *testing.T) {
	for _, level := range []int{networkLevel, dockerUserLevel} {
		h := newHarness(t)
		h.must(raiseTo(level))
		h.expectDockerUser("in a new cluster", level == dockerUserLevel)
	}
	turn := func(isOn bool) Command { return Command{Type: TypeNetwork, Network: &NetworkChange{DockerUser: &isOn}} }
	if need := new(turn(false)).Needs(); need.Level != dockerUserLevel {
		t.Errorf("the command needs %+v", need)
	}
	h := newHarness(t, "n1")
	h.must(raiseTo(dockerUserLevel))
	h.expectDockerUser("after an upgrade", false)
	h.must(turn(true), blockFor("n1"))
	h.expectDockerUser("after the range was set", true)
	h.must(turn(false))
	h.expectDockerUser("after it was turned off", false)
	h.expectBlocks("10.208.0.0/21", "n1")
}
