package daemontest

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

const shopPage = "The shop has done"

// TestPortsProxies: through each proxy the page loads at every node, without one failure, while the proxy
// restarts and what is behind it moves and is killed.
func TestPortsProxies(t *testing.T) {
	for proxy, want := range map[string]string{"caddy": "for 198.19.255.2", "nginx": "for " + visitor, "haproxy": "for " + visitor} {
		t.Run(proxy, func(t *testing.T) {
			s := newSite(t)
			s.apply("shop")
			s.sh("sw urls set --ports 7080,7443")
			s.apply("front/" + proxy)
			defer s.visit(want)()
			s.sh("for child in page/1 store web/api; do sw move shop/$child; done")
			_, pid := s.find("shop/store")
			s.sh(fmt.Sprintf("kill -9 %d; get %s", pid, s.Nodes[0].IP))
			s.apply("shop")
			s.sh("sw restart " + proxy + "/proxy")
			s.apply("front/" + proxy)
		})
	}
}

// visit keeps loading the page from port 80 of all nodes, until stop is called.
func (s *site) visit(want string) (stop func()) {
	var visitors sync.WaitGroup
	var stopped atomic.Bool
	var loads atomic.Int64
	for _, n := range s.Nodes {
		visitors.Go(func() {
			for last := false; !last; loads.Add(1) {
				last = stopped.Load()
				if out, err := s.try("get " + n.IP); err != nil || !strings.Contains(out, want) {
					s.T.Errorf("the page at %s: want %q, got %v\n%s", n.Name, want, err, out)
					return
				}
			}
		})
	}
	return func() {
		stopped.Store(true)
		visitors.Wait()
		s.T.Logf("%d loads", loads.Load())
	}
}

// TestPortsKeepalived: the address leaves a machine that is cut off, and all machines when there is no page.
func TestPortsKeepalived(t *testing.T) {
	const (
		load    = "get 192.0.2.100:7480"
		holders = "for n in n1 n2 n3; do if ip -n $n address | grep -qF 192.0.2.100/; then echo $n; fi; done"
	)
	s := newSite(t)
	s.apply("shop")
	s.apply("front/keepalived")
	s.expect(load, shopPage)
	s.expect(holders+" | wc -l", "1")
	holder := s.sh(holders)
	s.sh("ip link set " + holder + " nomaster")
	s.expect(load, shopPage)
	s.sh("ip link set " + holder + " master lan")
	s.expect(holders+" | wc -l", "1")
	s.expect("sw stop shop/page", "")
	s.expect(holders+" | wc -l", "0")
}
