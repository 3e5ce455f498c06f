package cluster

import (
	"maps"
	"net/netip"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/wire/netmap"
)

// TestNodesHearOnlyOfTheirOwnTrees also checks that nothing is sent twice, and that a node which has not reported to this
// leader is not mentioned, so that the others keep what they know about it.
func TestNodesHearOnlyOfTheirOwnTrees(t *testing.T) {
	reportOf := func(paths ...string) networkSubscription {
		r := new(netmap.Report)
		for _, path := range paths {
			i := netmap.Instance{Path: path, Addr: netip.MustParseAddr("10.208.0.2")}
			r.Instances, r.Trees = append(r.Instances, i), append(r.Trees, i.Tree())
		}
		return networkSubscription{report: r}
	}
	own := &contact{admitted: true, session: new(session), network: reportOf("shop/web")}
	l := &leader{contacts: map[string]*contact{
		"own": own, "both": {network: reportOf("blog/db", "shop/db")}, "other": {network: reportOf("blog/web")}, "unheard": {},
	}}
	send := func() netmap.News {
		l.sendNeighbors("own", own, &netmap.Mesh{Trees: []string{"shop"}}, slices.Collect(maps.Keys(l.contacts)))
		if ports := own.session.takeOutbox().ports; ports != nil {
			return ports.Network
		}
		return netmap.News{}
	}
	news := send()
	if both := news.Neighbors["both"]; len(news.Neighbors) != 2 || news.Neighbors["other"] != nil || len(both.Instances) != 1 || both.Instances[0].Path != "shop/db" {
		t.Fatalf("the first news are %+v", news)
	}
	l.contacts["both"].network = reportOf("blog/cache", "shop/db")
	if news = send(); news.Mesh != nil || news.Neighbors != nil {
		t.Errorf("a change in another tree is sent: %+v", news)
	}
	l.contacts["both"].network = reportOf("blog/cache")
	if gone, isSent := send().Neighbors["both"]; !isSent || gone != nil {
		t.Errorf("a node that has left the tree is %+v, and is sent: %v", gone, isSent)
	}
}
