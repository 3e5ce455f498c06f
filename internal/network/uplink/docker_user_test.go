//go:build linux

package uplink_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/netmap"
)

func TestDockerUser(t *testing.T) {
	for _, iptables := range []string{"iptables-nft", "iptables-legacy"} {
		t.Run(iptables, func(t *testing.T) {
			need.Program(t, iptables)
			runInLab(t, func(l lab) { l.checkDockerUser(iptables) })
		})
	}
}

func (l lab) checkDockerUser(iptables string) {
	router, u := l.newRouter()
	if uplink.HasDockerUserChain() {
		l.Error("a machine without a firewall has the chain")
	}
	if err := exec.Command(iptables, "-N", "DOCKER-USER").Run(); err != nil {
		l.Skip("needs a kernel with " + iptables)
	}
	if !uplink.HasDockerUserChain() {
		l.Error("the chain is not found")
	}
	wantRulesHoldAfter := func(commands ...string) {
		l.Helper()
		for _, command := range commands {
			l.runShell(iptables + " " + command)
		}
		l.check(u.Restore())
		l.wantReachable(router, l.left)
		l.wantBlocked(router, l.right)
	}
	// The chain appears later. It lets only the first packet of a connection to the left neighbour pass.
	wantRulesHoldAfter("-A DOCKER-USER -o left -m conntrack --ctstate NEW -j RETURN", "-A DOCKER-USER -j DROP")
	wantRulesHoldAfter("-P FORWARD DROP", "-I FORWARD -j DOCKER-USER")           // Docker starts
	wantRulesHoldAfter("-D FORWARD -j DOCKER-USER", "-I FORWARD -j DOCKER-USER") // Docker restarts
	wantRulesHoldAfter("-F FORWARD", "-A FORWARD -j DOCKER-USER")                // the firewall is reloaded
	wantRulesHoldAfter("-I FORWARD -i selfware+ -j ACCEPT")                      // another program puts a rule in front
	u.SetDockerUser(netmap.DockerUserUnknown)                                    // as for a new agent without a leader
	wantRulesHoldAfter()

	ofOtherCluster, other := l.newRouter()
	l.wantBlocked(ofOtherCluster, l.right)
	other.SetDockerUser(netmap.DockerUserOff)
	l.check(other.Restore())
	before := l.runShell(iptables + " -S")
	wantRulesHoldAfter()
	l.wantReachable(ofOtherCluster, l.right)
	if after := l.runShell(iptables + " -S"); after != before {
		l.Errorf("one node has changed the rules of the other:\n%s\nwant:\n%s", after, before)
	}

	l.check(other.Remove())
	u.Close() // as if the keeper was killed
	l.check(uplink.RemoveLeftoversAfterKill())
	if left := l.runShell(iptables + " -S"); strings.Contains(left, "selfware") || strings.Count(left, "DOCKER-USER") != 4 {
		l.Errorf("the rules are:\n%s", left)
	}
}
