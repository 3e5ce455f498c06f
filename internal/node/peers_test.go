package node

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"

	"github.com/selfware/selfware/gossip"
)

func member(id string, state gossip.State, host string) gossip.Member {
	return gossip.Member{NodeID: id, ClusterAddr: host + ":7401", State: state, Addr: host + ":7400"}
}

// TestPeersAreRemembered over a restart, with their newest address, also while they are down.
func TestPeersAreRemembered(t *testing.T) {
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	p := loadPeerList(dir, log)
	p.addAliveMembers("n1", []gossip.Member{member("n1", gossip.Alive, "a"), member("n2", gossip.Alive, "b"), member("n3", gossip.Alive, "c")})
	p.addAliveMembers("n1", []gossip.Member{member("n2", gossip.Alive, "z"), member("n3", gossip.Dead, "c")})
	p.addAliveMembers("n1", nil)
	got := loadPeerList(dir, log).collectAddresses(func(p peer) string { return p.Cluster })
	if want := []string{"z:7401", "c:7401"}; !slices.Equal(got, want) {
		t.Errorf("after a restart: %v, want %v", got, want)
	}
}

// TestPeersAreLimited: if the list is full, a node that is down gives way to one that is alive.
func TestPeersAreLimited(t *testing.T) {
	p := loadPeerList(t.TempDir(), slog.New(slog.DiscardHandler))
	var all []gossip.Member
	for i := range maxPeers {
		all = append(all, member(fmt.Sprint("n", i), gossip.Alive, "a"))
	}
	p.addAliveMembers("", all)
	all[7].State = gossip.Dead
	p.addAliveMembers("", append(all, member("new", gossip.Alive, "b"), member("newer", gossip.Alive, "b")))
	if _, ok := p.all["new"]; !ok || len(p.all) != maxPeers {
		t.Errorf("%d are remembered, the new one among them: %v", len(p.all), ok)
	}
	if _, ok := p.all["n7"]; ok {
		t.Error("one that is down was kept, though there was no room")
	}
}
