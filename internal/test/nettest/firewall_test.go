package nettest

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// A new agent has not yet been asked about images by the leader, so only its containers show that the chain matters.
func TestDoctorWarnsOfAChainThatDropsRunningContainers(t *testing.T) {
	needSuite(t)
	need.Program(t, "nft")
	runOnSite(t, 1, func(s *site) {
		n := s.Nodes[0]
		s.applyWitnesses("shop", "id: app")
		s.runShell(machineOf(n), "nft 'add table inet own; add chain inet own forward { type filter hook forward priority 0; policy drop; }'")
		s.KillAgent(n)
		s.Settled()
		report, _, _ := lab.Run(t, s.Bin, "doctor", "--data", n.Dir)
		for line := range strings.Lines(report) {
			if strings.Contains(line, "inet own forward") && strings.Contains(line, "▲") {
				return
			}
		}
		t.Errorf("doctor does not warn of the chain:\n%s", report)
	})
}
