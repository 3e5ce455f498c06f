package cluster

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/statetest"
)

// leave asks whoever leads to let a node go, as the API does.
func (l *lab) leave(nodes []*Node, id string) error {
	l.t.Helper()
	for end := time.Now().Add(20 * time.Second); ; l.later(50 * time.Millisecond) {
		err := l.leads(nodes).Leave(l.t.Context(), id, "leave-"+id)
		if !errors.Is(err, ErrNotLeader) && !errors.Is(err, ErrUncertain) || time.Now().After(end) {
			return err
		}
	}
}

// left waits until a node knows that it has left, and then stops it, as the node itself would.
func (l *lab) left(id string) {
	l.t.Helper()
	l.untilLeft(l.nodes[id])
	l.ends[id]()
}

func (l *lab) untilLeft(n *Node) {
	l.t.Helper()
	l.until(n.cfg.Self.ID+" knows that it is not in the cluster any more", func() bool {
		select {
		case <-n.Left():
			return true
		default:
			return false
		}
	})
}

// servers describes raft's configuration: the voters, and those that only keep a copy.
func (n *Node) servers() string {
	var words []string
	for _, s := range n.Servers() {
		word := string(s.ID)
		if s.Suffrage != raft.Voter {
			word += " copies"
		}
		words = append(words, word)
	}
	slices.Sort(words)
	return strings.Join(words, ", ")
}

func (l *lab) untilServers(nodes []*Node, want string) {
	l.t.Helper()
	l.until("the servers are "+want, func() bool { return l.leads(nodes).servers() == want })
}

// two starts two nodes, of which the first votes and the second keeps a copy.
func (l *lab) two() []*Node {
	l.t.Helper()
	nodes := []*Node{l.leader(), l.node("n2")}
	for _, n := range nodes {
		l.join(n)
	}
	l.untilServers(nodes, "n1, n2 copies")
	return nodes
}

// TestTheOnlyVoterLeaves: the node that kept a copy takes over, with all that was acknowledged.
func TestTheOnlyVoterLeaves(t *testing.T) {
	inLab(t, func(l *lab) {
		nodes := l.two()
		if _, err := apply(nodes[0], statetest.Shop("a"), ""); err != nil {
			t.Fatal(err)
		}
		l.until("n2 has a copy of it", func() bool { return nodes[1].hasChild("shop/a") })
		began := time.Now()
		if err := l.leave(nodes, "n1"); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); took > 2*time.Second {
			t.Errorf("it took %v", took)
		}
		l.left("n1")
		n2 := nodes[1]
		if got := n2.servers(); got != "n2" || !n2.Leads() || !n2.hasChild("shop/a") {
			t.Errorf("afterwards the servers are %s; n2 leads: %v", got, n2.Leads())
		}
		l.write(n2)
		if err := n2.Leave(l.t.Context(), "n2", ""); err == nil || !strings.Contains(err.Error(), "the last node") {
			t.Errorf("the last node leaves: %v", err)
		}
	})
}

// TestDownToOneNodeAndUpAgain, where each time the leader leaves.
func TestDownToOneNodeAndUpAgain(t *testing.T) {
	inLab(t, func(l *lab) {
		nodes := l.three()
		left := func(servers int) {
			t.Helper()
			id := l.leads(nodes).cfg.Self.ID
			if err := l.leave(nodes, id); err != nil {
				t.Fatalf("%s leaves: %v", id, err)
			}
			l.left(id)
			nodes = slices.DeleteFunc(nodes, func(n *Node) bool { return n.cfg.Self.ID == id })
			l.until("the rest agree", func() bool { n := l.leads(nodes); return len(n.Servers()) == servers && len(n.voters()) == 1 })
			l.write(l.leads(nodes))
		}
		left(2)
		left(1)
		for _, id := range []string{"n4", "n5"} {
			l.addMember(id)
			nodes = append(nodes, l.node(id))
			l.join(nodes[len(nodes)-1])
			l.until("it is a server", func() bool { return len(l.leads(nodes).Servers()) == len(nodes) })
		}
		l.vote(nodes)
		l.write(l.leads(nodes))
	})
}

// TestLeaveWhileAnotherNodeIsDown: of three nodes one is down and one leaves, the leader or the
// other one. The third goes on alone, and the one that was down becomes its copy.
func TestLeaveWhileAnotherNodeIsDown(t *testing.T) {
	for _, leaves := range []string{"n1", "n2"} {
		t.Run(leaves, func(t *testing.T) {
			inLab(t, func(l *lab) {
				nodes := l.three()
				l.ends["n3"]()
				nodes = nodes[:2]
				if err := l.leave(nodes, leaves); err != nil {
					t.Fatal(err)
				}
				l.left(leaves)
				nodes = slices.DeleteFunc(nodes, func(n *Node) bool { return n.cfg.Self.ID == leaves })
				stays := nodes[0].cfg.Self.ID
				l.write(nodes[0])
				l.again("n3")
				l.until("n3 keeps a copy", func() bool {
					return nodes[0].servers() == stays+", n3 copies" && l.nodes["n3"].raft.AppliedIndex() == nodes[0].raft.AppliedIndex()
				})
				if l.nodes["n3"].selfIsVoter() {
					t.Error("n3 believes that it votes")
				}
			})
		})
	}
}

// TestNobodyLeavesWhoseVoteIsNeeded: the request is refused, and nothing changes.
func TestNobodyLeavesWhoseVoteIsNeeded(t *testing.T) {
	inLab(t, func(l *lab) {
		nodes := l.two()
		l.ends["n2"]()
		l.later(time.Second)
		if err := nodes[0].Leave(l.t.Context(), "n1", ""); err == nil || !strings.Contains(err.Error(), "none answers: n2") {
			t.Errorf("the only voter, while the other node is down: %v", err)
		}
		l.write(nodes[0])
		l.again("n2")
		l.until("it can leave now", func() bool { return l.leave([]*Node{nodes[0], l.nodes["n2"]}, "n1") == nil })
	})
}

// TestTheLeavingNodeCrashes when the other one has just got its vote, so that neither can do
// without the other. When it is back, either of them leads, and the request can be repeated.
func TestTheLeavingNodeCrashes(t *testing.T) {
	inLab(t, func(l *lab) {
		nodes := l.two()
		l.write(nodes[0])
		done := make(chan error, 1)
		go func() { done <- nodes[0].Leave(l.t.Context(), "n1", "once") }()
		for len(nodes[1].voters()) < 2 {
			l.later(time.Millisecond)
		}
		l.net.Partition([]string{"10.0.0.1"}, []string{"10.0.0.2"})
		<-done
		l.ends["n1"]()
		l.later(5 * time.Second)
		l.net.HealAll()
		nodes[0] = l.again("n1")[0]
		l.until("one of them votes", func() bool { return len(l.leads(nodes).voters()) == 1 })
		l.write(l.leads(nodes))
		l.until("n2 has a session with the new leader", func() bool {
			_, has := l.leads(nodes).leading.Load().sessionInfos.Load("n2")
			return has
		})
		if err := l.leave(nodes, "n1"); err != nil {
			t.Fatal(err)
		}
		l.left("n1")
		l.write(nodes[1])
	})
}

// addMember makes another node known to gossip.
func (l *lab) addMember(id string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, gossip.Member{NodeID: id, Name: id, ClusterAddr: l.addr(id), State: gossip.Alive})
}

// TestASilentNodeGetsNoVote: the machine of the second node has vanished, and its session has not
// ended yet. With a vote for it the only voter could decide nothing any more.
func TestASilentNodeGetsNoVote(t *testing.T) {
	inLab(t, func(l *lab) {
		nodes := l.two()
		l.later(2 * time.Second)
		l.net.Partition([]string{"10.0.0.1"}, []string{"10.0.0.2"})
		if err := nodes[0].Leave(l.t.Context(), "n1", ""); err == nil || !strings.Contains(err.Error(), "its vote is needed") {
			t.Errorf("the only voter leaves: %v", err)
		}
		l.write(nodes[0])
		if got := nodes[0].servers(); got != "n1, n2 copies" {
			t.Errorf("the servers are %s", got)
		}
		l.net.HealAll()
	})
}
