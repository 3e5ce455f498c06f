package nettest

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

func TestDockerUserIsTurnedOffAndOn(t *testing.T) {
	needSuite(t)
	need.Program(t, "iptables")
	runOnSite(t, 1, func(s *site) {
		n, outside := s.Nodes[0], joinPort(visitor.addr, undeclaredPort)
		requireAdvice := func(want bool) {
			t.Helper()
			if report, _, _ := lab.Run(t, s.Bin, "doctor", "--data", n.Dir); strings.Contains(report, "network --docker-user on") != want {
				t.Fatalf("want advice: %v; doctor says:\n%s", want, report)
			}
		}
		s.serveOn(visitor)
		s.runShell(machineOf(n), "iptables -N DOCKER-USER; iptables -A FORWARD -j DOCKER-USER; iptables -A DOCKER-USER -j DROP")
		s.applyWitnesses("shop", "id: app")
		app := s.findContainer("shop/app")
		s.requireUnreachable("in a new cluster", route{client: app, address: outside})
		requireAdvice(false)

		s.operate("network", "--docker-user", "off")
		s.waitForOutside(app, visitor)
		open := s.openConnection(app, "tcp", outside)
		requireAdvice(true)

		s.operate("network", "--docker-user", "on")
		poll.Until(t, "the node's jump", func() bool { return strings.Contains(s.runShell(machineOf(n), "iptables -S"), "-i selfware0") })
		s.KillAgent(n)
		s.Settled()
		s.requireUnreachable("after the rules were turned on", route{client: app, address: outside})
		s.requireOpen("after the rules were turned on", open)
	})
}
