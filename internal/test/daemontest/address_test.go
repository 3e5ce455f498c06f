package daemontest

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/cloudtest"
	"github.com/selfware/selfware/internal/test/need"
)

const pageTree = `edition: 2
name: page
children:
  - id: web
    run: /usr/bin/python3 -m http.server --bind 127.0.0.1 --directory /usr/share $(PORT)
    each_node: true
    ports: {http: {at: 7480, url: "http://page.test"}}
`

// startProvider starts a mock that routes the floating address on the bridge, and points the example at it.
func (s *site) startProvider() *cloudtest.Mock {
	mock := new(cloudtest.Mock)
	mock.Change(func(a *cloudtest.Account) {
		a.Servers, a.ActionTime = []string{s.Nodes[0].IP, s.Nodes[1].IP, s.Nodes[2].IP}, time.Second
		a.OnAssigned = func(server int) { // after an error, the page does not load
			_ = exec.Command("ip", "route", "replace", cloudtest.Address, "via", a.Servers[server-1]).Run()
		}
	})
	listener, err := net.Listen("tcp", visitor+":0")
	if err != nil {
		s.T.Fatal(err)
	}
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: mock}}
	server.Start()
	s.T.Cleanup(server.Close)
	const script = sources + "/examples/address/claim.py"
	cloudtest.CopyScript(s.T, script, script, server.URL)
	return mock
}

// TestPortsFloatingAddress checks that a revoked token is reported, that the address leaves a machine that loses its public
// network or its power, and that it stays when the cluster loses its quorum.
func TestPortsFloatingAddress(t *testing.T) {
	need.TestAll(t)
	const load, page = "curl -fsS -m 1 -H 'Host: page.test' " + cloudtest.Address, "Directory listing"
	for _, provider := range []string{"hetzner", "digitalocean"} {
		t.Run(provider, func(t *testing.T) {
			s := newSiteWithTree(t, pageTree)
			mock := s.startProvider()
			if provider == "digitalocean" { // this stands in for the translation to each Droplet's anchor address
				s.sh("for n in n1 n2 n3; do ip -n $n route add local " + cloudtest.Address + " dev lo; done")
			}
			s.sh("echo address >> /srv/trees; echo " + cloudtest.Token + " | sw secret set address/token")
			s.apply("address/" + provider)
			s.expect(load, page)

			mock.Change(func(a *cloudtest.Account) { a.Revoked = true })
			s.expect("sw status || true", "address/claim runs, but is not ready")
			s.expect("sw logs address", "the token is refused")
			if out := s.sh("sw logs address; sw events; ps -e ww e"); strings.Contains(out, cloudtest.Token) {
				t.Errorf("the token is in a log, an argument or a variable:\n%s", out)
			}
			s.sh("echo ' " + cloudtest.Token + "' | sw secret set address/token") // a child that is not ready gets a new value too
			s.expect("sw logs address | grep -c 'the token is refused'", "2")
			mock.Change(func(a *cloudtest.Account) { a.Revoked = false })

			s.expect("sw status", "All right")
			cutOff, _ := s.find("address/claim")
			s.sh("ip -n " + cutOff.Name + " route add unreachable " + visitor)
			s.expect(load, page)
			s.sh("ip -n " + cutOff.Name + " route del unreachable " + visitor)

			first, _ := s.find("address/claim")
			leader, began := s.status().Cluster.Leader, time.Now()
			s.cutPower(first)
			s.expect(load, page)
			t.Logf("the page loaded again %v after %s lost power; the leader was %s", time.Since(began).Round(100*time.Millisecond), first.Name, leader)

			second, pid := s.find("address/claim")
			for _, n := range s.Nodes {
				if n != first && n != second {
					s.cutPower(n)
				}
			}
			s.expect(fmt.Sprintf("kill -0 %d || echo stopped", pid), "stopped")
			s.expect(load, page)
		})
	}
}

// TestPortsOutsideWarnings gives one machine a private --bind beside its public address, and another only IPv6 to the outside.
func TestPortsOutsideWarnings(t *testing.T) {
	const apply = `echo '{name: db, children: [{id: db, run: sleep 999, ports: {sql: {at: 7490, publish: 8080}}}]}' | sw apply -`
	s := newSite(t)
	if out := s.sh(apply + "; sw doctor || true"); strings.Contains(out, "published ports") || strings.Contains(out, "only IPv6") {
		t.Errorf("a false alarm:\n%s", out)
	}
	n := s.Nodes[2]
	s.sh("for i in 1 2 3; do ip -n n$i address add 10.0.0.$i/24 dev eth0; done")
	rebind := func(flags string) {
		s.Stop(n)
		s.sh(fmt.Sprintf("on n3 %q join %s --data %q --no-run %s", s.Bin, s.Nodes[0].IP, n.Dir, flags))
		s.Start(n)
	}
	rebind("--bind 10.0.0.3 --advertise 10.0.0.3")
	s.expect(apply, "warning: db/db on n3: published ports")
	s.expect("sw doctor | grep ▲", "n3: published ports")
	rebind("--bind 0.0.0.0 --advertise 10.0.0.3")
	s.expect("bash -c ': < /dev/tcp/"+n.IP+"/8080' && echo connected", "connected")

	need.Program(t, "runc", "tini")
	s.sh("ip -n n2 address add 2001:db8::2/64 dev eth0 nodad; ip -n n2 -6 route add default dev eth0")
	s.expect("sw doctor | grep ▲", "n2: containers cannot reach the internet")
	s.sh("ip -n n2 route add default dev eth0")
	if out := s.sh(apply + "; sw doctor || true"); strings.Contains(out, "published ports") || strings.Contains(out, "only IPv6") {
		t.Errorf("a warning outlasts its remedy:\n%s", out)
	}
}
