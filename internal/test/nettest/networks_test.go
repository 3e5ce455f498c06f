package nettest

import (
	"fmt"
	"net"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/netmap"
)

const separateNetworks = "networks: {front: {}, back: {internal: true}, data: {internal: true}, alone: {isolated: true}}\n"

// TestNetworksKeepContainersApart is the first checker of P42.
func TestNetworksKeepContainersApart(t *testing.T) {
	needSuite(t)
	runOnSite(t, 2, func(s *site) {
		const dbPorts = "ports: {main: {listen: 7000, publish: 7700, protocol: both}, admin: {listen: 7002, protocol: both}}"
		s.serveOn(visitor)
		s.applyWitnesses("blog", "id: web, nodes: [n1], ports: {main: {listen: 7000, publish: 7800, protocol: both}}")
		s.Submit(separateNetworks + s.formatWitnesses("shop",
			"id: proxy, nodes: [n1], networks: [front], hosts: {sql: db}, "+declare,
			"id: app, nodes: [n1], networks: [front, back]",
			"id: plain, nodes: [n2]",
			"id: admin, nodes: [n1], networks: [front], uses: {DB: 'db:admin'}",
			"id: tenant, nodes: [n1], networks: [alone], replicas: 2",
			"id: db, nodes: [n2], networks: [back], run: /witness witness 7000 7001 7002, "+dbPorts))
		s.waitUntilRunning("shop")
		checkNetworks := func(when string) {
			t.Helper()
			proxy, app, plain, db := s.findContainer("shop/proxy"), s.findContainer("shop/app"), s.findContainer("shop/plain"), s.findContainer("shop/db")
			admin, first, second := s.findContainer("shop/admin"), s.findContainer("shop/tenant/1"), s.findContainer("shop/tenant/2")
			s.waitUntilConnected(app, db)
			s.waitUntilConnected(app, proxy)
			s.waitForGreeting(db, joinPort("app", undeclaredPort), app)
			s.waitForGreeting(admin, joinPort(s.findService(app, db), 7002), db)
			for _, client := range []host{proxy, app, plain, first} {
				s.waitForOutside(client, visitor)
			}
			s.wantClient(visitor, joinPort(s.Nodes[0].IP, 7700), visitor.addr)
			forbidden := []route{
				{client: db, address: joinPort(visitor.addr, undeclaredPort)},
				{client: db, address: joinPort(netmap.Machine.String(), 7800)},
				{client: db, address: joinPort(s.Nodes[0].IP, 7800)},
				{client: first, address: joinPort(second.addr, undeclaredPort)},
			}
			for _, client := range []host{proxy, plain, admin, first} {
				forbidden = append(forbidden, listRoutes(client, db, s.findService(app, db))...)
				s.requireUnknown(when, client, "db", "tasks.db", "sql")
			}
			s.requireUnknown(when, db, "proxy", "outside.test")
			s.requireUnreachable("P42: "+when, append(forbidden, listRoutes(db, proxy, s.findService(app, proxy))...)...)
		}
		checkNetworks("at first")

		for _, n := range s.Nodes {
			s.operate("pause-node", n.Name) // a busy machine may take an agent's absence for the loss of its node
			s.KillAgent(n)
			s.Settled()
			s.operate("resume-node", n.Name)
		}
		checkNetworks("after killed agents")

		s.moveChild("shop/db", "n1")
		checkNetworks("after a move")
	})
}

// TestNetworksChangeWhenTheUpdateEnds is the second checker of P42.
func TestNetworksChangeWhenTheUpdateEnds(t *testing.T) {
	needSuite(t)
	runOnSite(t, 2, func(s *site) {
		revision := func(ofApp, ofSlow string) string {
			return separateNetworks + s.formatWitnesses("shop",
				"id: app, nodes: [n1], networks: ["+ofApp+"]",
				"id: old, nodes: [n2], networks: [back], "+declare,
				"id: new, nodes: [n2], networks: [data], "+declare,
				"id: slow, nodes: [n1], "+ofSlow)
		}
		const ready, neverReady = "min_uptime: 0s", "readiness: {tcp: '127.0.0.1:9'}"
		s.Apply(revision("front, back", ready))
		app, old, next := s.findContainer("shop/app"), s.findContainer("shop/old"), s.findContainer("shop/new")
		s.waitUntilConnected(app, old)
		oldService := s.findService(app, old)
		open := []net.Conn{s.openConnection(app, "tcp", joinPort("old", declaredPort)), s.openConnection(app, "tcp", joinPort("old", undeclaredPort))}

		s.Submit("update: {min_ready: 1s, deadline: 1h}\n" + revision("front, data", neverReady))
		s.waitUntilConnected(app, next)
		s.waitUntilConnected(app, old)
		s.requireOpen("P42: during the update", open...)
		nextService := s.findService(app, next)

		s.operate("rollout", "revert", "shop")
		s.waitUntilUnknown(app, "new")
		s.requireUnreachable("P42: after the rollback", listRoutes(app, next, nextService)...)
		s.requireOpen("P42: after the rollback", open...)

		s.Apply(revision("front, data", ready))
		s.waitUntilConnected(app, next)
		s.requireUnknown("after the update", app, "old")
		s.requireUnreachable("P42: after the update", listRoutes(app, old, oldService)...)
		for _, conn := range open {
			if _, err := greetAgain(conn, shortWait); err == nil {
				t.Errorf("P42: after the update, the connection to %s is still open", conn.RemoteAddr())
			}
		}
		if now := s.findContainer("shop/app"); now.namespace != app.namespace {
			t.Error("a change of networks has restarted shop/app")
		}
	})
}

// TestNamesKeepContainersApart is the checker of P44.
func TestNamesKeepContainersApart(t *testing.T) {
	needSuite(t)
	runOnSite(t, 2, func(s *site) {
		file := s.formatWitnesses("saas", "id: front, nodes: [n1]")
		for id, keys := range map[string]string{"app": "nodes: [n1], uses: {DB: db}", "db": "nodes: [n2]"} {
			file += fmt.Sprintf("  - {id: %s, pool: {named: true, template: {%s, run: /witness %s %d %d, %s, %s}}}\n",
				id, keys, witnessWord, declaredPort, undeclaredPort, declare, s.witnessKeys)
		}
		s.Submit(file)
		for _, pool := range []string{"saas/app", "saas/db"} {
			s.CLI("instances", "add", "--data", s.Nodes[0].Dir, pool, "acme", "bolt")
		}
		s.waitUntilRunning("saas")
		front, app, ownDB := s.findContainer("saas/front"), s.findContainer("saas/app/acme"), s.findContainer("saas/db/acme")
		others := []host{s.findContainer("saas/app/bolt"), s.findContainer("saas/db/bolt")}
		s.waitForGreeting(app, joinPort(netmap.NamedHost(ownDB.name), declaredPort), ownDB)
		for _, other := range others {
			name := netmap.NamedHost(other.name)
			s.waitForGreeting(front, joinPort(name, declaredPort), other)
			s.waitForGreeting(front, joinPort(other.addr, undeclaredPort), other)
			service, err := front.lookUp(name)
			check(t, err)
			s.requireUnknown("by default", app, name)
			s.requireUnreachable("P44: by default", append(listRoutes(app, other, service[0]), listRoutes(ownDB, other, service[0])...)...)
		}

		s.Submit("networks: {default: {across_names: true}}\n" + file)
		for _, other := range others {
			s.waitForGreeting(app, joinPort(netmap.NamedHost(other.name), declaredPort), other)
			s.waitForGreeting(app, joinPort(other.addr, undeclaredPort), other)
		}
	})
}

// waitUntilConnected waits until a container reaches another by its name, at a declared and at an undeclared port.
func (s *site) waitUntilConnected(client, server host) {
	s.T.Helper()
	s.waitForGreeting(client, joinPort(path.Base(server.name), declaredPort), server)
	s.waitForGreeting(client, joinPort(path.Base(server.name), undeclaredPort), server)
}

// findService returns the address to which the name of server leads.
func (s *site) findService(client, server host) string {
	s.T.Helper()
	addrs, err := client.lookUp(path.Base(server.name))
	check(s.T, err)
	return addrs[0]
}

// listRoutes returns all ways from one container to another that need no name.
func listRoutes(client, server host, service string) (routes []route) {
	for _, ip := range []string{server.addr, service} {
		routes = append(routes, route{client: client, address: joinPort(ip, declaredPort)}, route{client: client, address: joinPort(ip, undeclaredPort)})
	}
	return routes
}

// requireUnknown fails the test if a container resolves one of the names, or has it in its /etc/hosts.
func (s *site) requireUnknown(when string, client host, names ...string) {
	s.T.Helper()
	hosts, err := os.ReadFile(strings.TrimSuffix(client.namespace, "ns/net") + "root/etc/hosts")
	check(s.T, err)
	for _, name := range names {
		if addrs, err := client.lookUp(name); err == nil || strings.Contains(string(hosts), "\t"+name+"\n") {
			s.T.Fatalf("P42: %s, %s resolves %s to %v, and has these hosts:\n%s", when, client.name, name, addrs, hosts)
		}
	}
}

func (s *site) waitUntilUnknown(client host, name string) {
	s.T.Helper()
	poll.Until(s.T, "P42: "+client.name+" to lose the name "+name, func() bool {
		_, err := client.lookUp(name)
		return err != nil
	})
}
