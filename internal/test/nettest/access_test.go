package nettest

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/netmap"
)

func TestOtherTreesNeedUsesOrHosts(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		const bothPorts = "id: db, nodes: [n2], ports: {main: {listen: 7000, protocol: both}, admin: {listen: 7001, at: 17001, protocol: both}}"
		s.applyWitnesses("shop", bothPorts)
		s.applyWitnesses("blog", `id: user, nodes: [n1], uses: {DB: "shop/db:main"}`, "id: named, nodes: [n1], hosts: {db: shop/db}", "id: other, nodes: [n2]")
		service, err := s.findContainer("blog/named").lookUp("db")
		check(t, err)
		main, admin := joinPort(service[0], 7000), joinPort(service[0], 7001)
		checkAccess := func(when, withUses, without string) {
			t.Helper()
			db, named, user, other := s.findContainer("shop/db"), s.findContainer("blog/named"), s.findContainer(withUses), s.findContainer(without)
			s.waitForGreeting(user, main, db)
			s.waitForGreeting(named, main, db)
			s.waitForGreeting(named, admin, db)
			forbidden := []route{{client: user, address: admin}}
			for _, address := range []string{main, admin, joinPort(db.addr, 7000), joinPort(netmap.Gateway.String(), 7000), joinPort(s.Node(other.node).IP, 17001)} {
				forbidden = append(forbidden, route{client: other, address: address})
			}
			s.requireUnreachable("P27: "+when, forbidden...)
		}
		checkAccess("at first", "blog/user", "blog/other")

		open := s.openConnection(s.findContainer("blog/user"), "tcp", main)
		s.KillAgent(s.Nodes[0])
		s.Settled()
		s.requireOpen("after a killed agent", open)
		checkAccess("after a killed agent", "blog/user", "blog/other")

		s.Apply(s.formatWitnesses("shop", strings.Replace(bothPorts, "main:", "sql:", 1)))
		checkAccess("after the port was renamed", "blog/user", "blog/other")

		s.Apply(s.formatWitnesses("blog", "id: user, nodes: [n1]", "id: named, nodes: [n1], hosts: {db: shop/db}", "id: other, nodes: [n2], uses: {DB: shop/db}"))
		checkAccess("after an update", "blog/other", "blog/user")
	})
}
