//go:build linux

package uplink

import (
	"slices"
	"strings"

	"github.com/google/nftables"

	"github.com/selfware/selfware/internal/wire/netmap"
)

// This file sends the new outgoing connections of containers through DOCKER-USER, the chain in which operators keep their rules
// for Docker's containers. Each uplink has its own jump, because the nodes of a machine may belong to different clusters.

const dockerUserChain = "DOCKER-USER"

// jumpOfUplink returns the rule that sends the new connections of an uplink to DOCKER-USER, as `iptables -S` prints it.
func jumpOfUplink(name string) string {
	return "-i " + name + " -m conntrack ! --ctstate RELATED,ESTABLISHED -j " + dockerUserChain
}

func isJumpOfUplink(r string) bool {
	name, _, _ := strings.Cut(strings.TrimPrefix(r, "-i "), " ")
	return isUplinkName(name) && r == jumpOfUplink(name)
}

// isJumpOfDocker reports whether r leads to DOCKER-USER, and no node has added it.
func isJumpOfDocker(r string) bool {
	return strings.HasSuffix(r, "-j "+dockerUserChain) && !isJumpOfUplink(r)
}

func isDockerUserChain(c *nftables.Chain) bool {
	return isFilterTable(c.Table) && c.Name == dockerUserChain
}

func canListDockerUser(iptablesPath string) bool {
	_, err := runIptables(iptablesPath, "-S "+dockerUserChain)
	return err == nil
}

// HasDockerUserChain reports whether either kind of iptables has the chain DOCKER-USER.
func HasDockerUserChain() bool {
	chains, _ := new(nftables.Conn).ListChains() // a kernel without nftables has none
	return slices.ContainsFunc(chains, isDockerUserChain) || hasLegacyFilterTable() && canListDockerUser(findIptables(iptablesLegacy))
}

// arrangeDockerUser adds or deletes this uplink's jump in the chain FORWARD, and restores this order: the jumps of the uplinks,
// the shared rules, Docker's jump. Docker puts its jump on top whenever it starts, and then DOCKER-USER would see replies too.
func (u *Uplink) arrangeDockerUser(forward *chainEdit, iptablesPath string) {
	switch own := jumpOfUplink(u.name); u.dockerUser {
	case netmap.DockerUserOff:
		forward.deleteRule(own)
	case netmap.DockerUserOn:
		if !slices.Contains(forward.rules, own) && (slices.ContainsFunc(forward.rules, isJumpOfDocker) || canListDockerUser(iptablesPath)) {
			forward.moveToTop(own)
		}
	}
	forward.keepAbove(acceptReplies, isJumpOfDocker)
	// Without a jump of an uplink, acceptOutgoing stays below Docker's jump: to move it would open what DOCKER-USER has blocked.
	for _, r := range slices.Clone(forward.rules) {
		if isJumpOfUplink(r) {
			forward.keepAbove(acceptOutgoing, isJumpOfDocker)
			forward.keepAbove(r, func(other string) bool { return other == acceptOutgoing })
		}
	}
}

// keepAbove moves r to the top if a rule that matches is above it.
func (e *chainEdit) keepAbove(r string, match func(string) bool) {
	if i := slices.Index(e.rules, r); i > 0 && slices.ContainsFunc(e.rules[:i], match) {
		e.moveToTop(r)
	}
}
