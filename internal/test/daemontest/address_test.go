package daemontest

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/cloudtest"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

const pageTree = `edition: 2
name: page
children:
  - id: web
    run: /usr/bin/python3 -m http.server --bind 127.0.0.1 --directory /usr/share $(PORT)
    each_node: true
    ports: {http: {at: 7480, url: "http://page.test"}}
`

// floatingSite is a site with the default profile, whose page visitors load at the floating address.
type floatingSite struct {
	*site
	mock     cloudtest.Mock
	mockURL  string
	provider string
	moves    int // how many assignments the test has expected so far
}

// newFloatingSite starts a mock that routes the floating address on the bridge, and points the example at it.
func newFloatingSite(t *testing.T, provider string) *floatingSite {
	s := &floatingSite{site: newSiteWith(t, "", siteOptions{profile: "patient"}), provider: provider}
	s.sh("echo '" + pageTree + "' | sw apply --wait -; echo " + cloudtest.Token + " | sw secret set address/token; echo address >> /srv/trees")
	if provider == "digitalocean" { // this stands in for the translation to each Droplet's anchor address
		s.sh("for n in n1 n2 n3; do ip -n $n route add local " + cloudtest.Address + " dev lo; done")
	}
	s.mock.Change(func(a *cloudtest.Account) {
		a.Servers, a.ActionTime = []string{s.Nodes[0].IP, s.Nodes[1].IP, s.Nodes[2].IP}, time.Second
		a.OnAssigned = func(server int) { // after an error, the page does not load
			_ = exec.Command("ip", "route", "replace", cloudtest.Address, "via", a.Servers[server-1]).Run()
		}
	})
	listener, err := net.Listen("tcp", visitor+":0")
	if err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: &s.mock}}
	server.Start()
	t.Cleanup(server.Close)
	s.mockURL = server.URL
	s.useMock(sources)
	return s
}

// useMock points the script in a copy of the checkout at the mock.
func (s *floatingSite) useMock(checkout string) {
	script := checkout + "/examples/address/claim.py"
	cloudtest.CopyScript(s.T, script, script, s.mockURL)
}

func (s *floatingSite) applyExample() {
	s.T.Helper()
	s.sh("sw apply --wait --timeout 1m " + sources + "/examples/address/" + s.provider + ".yaml")
}

func (s *floatingSite) holder() *lab.Node { return s.Nodes[s.mock.Account().Holder-1] }

// standby returns the node of the instance that does not have the address.
func (s *floatingSite) standby() *lab.Node {
	for _, path := range []string{"address/claim/1", "address/claim/2"} {
		if n, _ := s.find(path); n != s.holder() {
			return n
		}
	}
	s.T.Fatal("both instances run on the machine that has the address")
	return nil
}

// instanceOn returns the path of the instance on a node.
func (s *floatingSite) instanceOn(n *lab.Node) string {
	if first, _ := s.find("address/claim/1"); first == n {
		return "address/claim/1"
	}
	return "address/claim/2"
}

func (s *floatingSite) waitForPage() {
	s.T.Helper()
	s.expect("curl -fsS --connect-timeout 0.2 -m 5 -H 'Host: page.test' "+cloudtest.Address, "Directory listing")
}

// waitForMove waits until the address has left a node, and the page loads.
func (s *floatingSite) waitForMove(from *lab.Node) {
	s.T.Helper()
	poll.Until(s.T, "the address to leave "+from.Name, func() bool { return s.holder() != from })
	s.waitForPage()
}

// watchAndWantMoves is wantMoves after the instances have had time to move the address again.
func (s *floatingSite) watchAndWantMoves(after string, least, most int) {
	s.T.Helper()
	requests := s.mock.Account().Requests
	poll.Until(s.T, "more checks", func() bool { return s.mock.Account().Requests >= requests+4 })
	s.wantMoves(after, least, most)
}

// wantMoves waits until the page loads, and counts the assignments since its last call.
func (s *floatingSite) wantMoves(after string, least, most int) {
	s.T.Helper()
	s.waitForPage()
	a := s.mock.Account()
	moves := a.Actions - s.moves
	s.moves = a.Actions
	s.T.Logf("%s: %d assignments; %d requests so far", after, moves, a.Requests)
	if moves < least || moves > most {
		s.T.Fatalf("%s: the address was assigned %d times, want %d to %d", after, moves, least, most)
	}
}

// waitUntilSettled waits until both instances are ready, and so know each other.
func (s *floatingSite) waitUntilSettled() {
	s.T.Helper()
	s.expect("sw nodes | grep -c alive", "3")
	s.expect("for port in 7390 7391; do on n1 curl -fs -m 1 -o /dev/null 127.0.0.1:$port; done; echo ready", "ready")
}

// pause stops a machine's processes and its packets for some seconds.
func (s *floatingSite) pause(n *lab.Node, seconds int) {
	s.T.Helper()
	s.sh(fmt.Sprintf(`n=%s; pids=$(ip netns pids $n); ip link set $n nomaster; kill -STOP $pids || true
		sleep %d; ip link set $n master lan; kill -CONT $pids || true`, n.Name, seconds))
	s.waitUntilSettled()
}

// separate drops the packets between a node and some others, and returns a function that ends this. Visitors and the
// provider are not affected.
func (s *floatingSite) separate(n *lab.Node, others ...*lab.Node) (heal func()) {
	changeRoutes := func(verb string) {
		for _, other := range others {
			if other != n {
				s.sh(fmt.Sprintf("ip -n %s route %s blackhole %s", n.Name, verb, other.IP))
			}
		}
	}
	changeRoutes("add")
	return func() {
		changeRoutes("del")
		s.waitUntilSettled()
	}
}

func (s *floatingSite) makeLeader(n *lab.Node) {
	s.T.Helper()
	if s.status().Cluster.Leader != n.Name {
		s.sh("sw raft transfer " + n.Name)
	}
}

// third returns the node that runs no instance.
func (s *floatingSite) third() *lab.Node {
	holder, standby := s.holder(), s.standby()
	return s.Nodes[slices.IndexFunc(s.Nodes, func(n *lab.Node) bool { return n != holder && n != standby })]
}

// TestPortsFloatingAddress checks that a refused token is reported, that the address leaves a machine that loses its public
// network, is drained or loses its power, and that it stays when the cluster loses its quorum.
func TestPortsFloatingAddress(t *testing.T) {
	need.TestAll(t)
	for provider, holderLeads := range map[string]bool{"hetzner": true, "digitalocean": false} {
		t.Run(provider, func(t *testing.T) {
			s := newFloatingSite(t, provider)
			s.applyExample()
			s.wantMoves("the first apply", 1, 1)

			s.mock.Change(func(a *cloudtest.Account) { a.Revoked = true })
			s.expect("sw status || true", "not ready")
			s.expect("sw logs address", "the token is refused")
			if out := s.sh("sw logs address; sw events; ps -e ww e"); strings.Contains(out, cloudtest.Token) {
				t.Errorf("the token is in a log, an argument or a variable:\n%s", out)
			}
			s.sh("echo ' " + cloudtest.Token + "' | sw secret set address/token") // instances that are not ready get a new value too
			s.expect("sw logs address | grep -c 'the token is refused'", "4")
			s.mock.Change(func(a *cloudtest.Account) { a.Revoked = false })
			s.expect("sw status", "All right")
			s.wantMoves("a new token", 0, 0)

			cutOff := s.holder()
			s.sh("ip -n " + cutOff.Name + " route add unreachable " + visitor)
			s.waitForMove(cutOff)
			s.sh("ip -n " + cutOff.Name + " route del unreachable " + visitor)
			s.waitUntilSettled()
			s.wantMoves("the loss of the public network", 1, 1)

			drained := s.holder()
			s.sh("sw drain " + drained.Name)
			s.waitForMove(drained)
			s.sh("sw undrain " + drained.Name)
			s.waitUntilSettled()
			s.wantMoves("a drain", 1, 1)

			dead, leader := s.holder(), s.third()
			if holderLeads {
				leader = dead
			}
			s.makeLeader(leader)
			s.waitUntilSettled()
			began := time.Now()
			s.cutPower(dead)
			s.waitForMove(dead)
			t.Logf("the page loaded again %v after %s lost power; the leader was %s", time.Since(began).Round(100*time.Millisecond), dead.Name, leader.Name)
			s.expect("sw logs address 2>&1 | tail -n 1", "ok, "+s.holder().Name+" has the address") // from the new instance
			s.watchAndWantMoves("a power cut", 1, 1)

			for _, n := range s.Nodes {
				if n != dead && n != s.holder() {
					s.cutPower(n)
				}
			}
			s.watchAndWantMoves("the loss of the quorum", 0, 0)
		})
	}
}

// TestPortsFloatingAddressDoesNotFlap counts the assignments after faults that end by themselves.
func TestPortsFloatingAddressDoesNotFlap(t *testing.T) {
	need.TestAll(t)
	s := newFloatingSite(t, "hetzner")
	s.applyExample()
	s.wantMoves("the first apply", 1, 1)

	s.sh("sw restart " + s.instanceOn(s.holder()))
	s.waitUntilSettled()
	s.KillAgent(s.holder())
	s.waitUntilSettled()
	s.sh(fmt.Sprintf("on %s %q upgrade --data %q", s.holder().Name, s.Bin, s.holder().Dir))
	s.watchAndWantMoves("restarts of the holder's instance and agent, and an upgrade", 0, 0)

	s.pause(s.holder(), 1)
	s.pause(s.standby(), 3)
	s.pause(s.standby(), 15)
	s.watchAndWantMoves("a pause of 1 s of the holder, and longer ones of the standby", 0, 0)

	s.pause(s.holder(), 3)
	s.wantMoves("a pause of 3 s", 0, 1)

	unsteady := s.holder()
	for _, seconds := range []int{15, 5, 5} {
		s.pause(unsteady, seconds)
	}
	s.watchAndWantMoves("three long pauses of one machine", 1, 1)

	s.makeLeader(s.third())
	heal := s.separate(s.holder(), s.standby())
	s.watchAndWantMoves("a broken link between the instances", 1, 1)
	heal()

	s.makeLeader(s.standby())
	heal = s.separate(s.standby(), s.Nodes...)
	s.watchAndWantMoves("a partition of the standby", 0, 0)
	heal()

	heal = s.separate(s.holder(), s.Nodes...)
	s.watchAndWantMoves("a partition of the holder", 1, 1)
	heal()
	s.watchAndWantMoves("the end of the partition", 0, 0)
}

// TestPortsFloatingAddressOfPreviousRelease applies the example of the previous release, and then today's example. Only one
// node takes children, so both instances share it.
func TestPortsFloatingAddressOfPreviousRelease(t *testing.T) {
	need.TestAll(t)
	s := newFloatingSite(t, "hetzner")
	previous := t.TempDir()
	if err := frozen.Unpack(lab.Root(), previous, "examples/address"); errors.Is(err, frozen.ErrNoHistory) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	s.useMock(previous)
	s.sh("sw drain n2; sw drain n3; sw apply --wait --timeout 1m " + previous + "/examples/address/hetzner.yaml")
	s.waitForPage()
	s.applyExample()
	s.watchAndWantMoves("both examples", 1, 1)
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
