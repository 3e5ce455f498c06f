package machines

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/imagecheck"
	"github.com/selfware/selfware/internal/remote/releasedtext"
)

// savedRules is the file from which iptables-persistent loads its rules at boot.
const savedRules = "/etc/iptables/rules.v4"

// diagnosis is the part of the output of `doctor --json` that this package needs.
type diagnosis struct {
	Findings []doctor.Finding `json:"findings"`
	Overview struct {
		Sentence string `json:"sentence"`
	} `json:"overview"`
}

// PrintReport runs doctor after Add, and prints what the user still has to do.
func (o *Operator) PrintReport(ctx context.Context, added Added, printFindings func([]doctor.Finding)) error {
	p := added.plan
	d, err := decodeAnswer[diagnosis](o.runNodeCommand(ctx, p.seed, "doctor", "--json"))
	if err != nil {
		return fmt.Errorf("the machines were added, but cannot be checked: %w; run `selfware-node doctor`", err)
	}
	open := slices.DeleteFunc(slices.Clone(d.Findings), func(f doctor.Finding) bool { return f.Level == doctor.OK || p.state.isAboutLostNode(f) })
	printFindings(open)
	o.printFirewallAdvice(p, open)
	if d.Overview.Sentence != "" {
		o.printLine(d.Overview.Sentence)
	}
	isComplete := func(m *machine) bool { return d.hasPassed(m, imagecheck.Name) && d.hasPassed(m, "mirror") }
	o.printForMachines(p.machines, isComplete, "", " can run images and keep mirrors.")
	for _, n := range p.state.Nodes {
		if !isUp(n) {
			o.printLine(n.Name + " is still " + string(n.Status) + ". If it is gone for good, run `" + cmdline.Format("leave", n.Name) + "`, and then `selfware-node doctor`.")
		}
	}
	if p.state.Cluster.Upgrade != nil {
		o.printLine("The features of the new version are still turned off. To turn them on, run `selfware-node machines upgrade`.")
	}
	return nil
}

// isAboutLostNode reports whether an unreachable node explains a finding. A broken tunnel is reported by the node at its
// working end, without the name of the other node.
func (s clusterState) isAboutLostNode(f doctor.Finding) bool {
	isAboutTunnel := releasedtext.BlamesFirewall(f) && (f.Check == "network" || f.Check == "mirror" && f.Level == doctor.Act)
	return slices.ContainsFunc(s.Nodes, func(n apitype.NodeStatus) bool { return !isUp(n) && (n.Name == f.Node || isAboutTunnel) })
}

func (d diagnosis) hasPassed(m *machine, check string) bool {
	return slices.ContainsFunc(d.Findings, func(f doctor.Finding) bool { return f.Node == m.node.Name && f.Check == check && f.Level == doctor.OK })
}

func (o *Operator) printFirewallAdvice(p *addPlan, findings []doctor.Finding) {
	// doctor cannot probe the UDP port of containers before they exist, so one blocked port brings up all rules.
	if slices.ContainsFunc(findings, releasedtext.BlamesFirewall) {
		for _, line := range p.describeNodeRules() {
			o.printLine(line)
		}
	}
	blocksVisitors := func(m *machine) bool { return m.isClosedByUFW("80") || m.isClosedByUFW("443") }
	o.printForMachines(p.machines, blocksVisitors, "To let visitors in, run this on ", ": ufw allow 80,443/tcp")
	blocksVisitors = func(m *machine) bool { return m.isClosedByIptables("80") || m.isClosedByIptables("443") }
	o.printForMachines(p.machines, blocksVisitors, "To let visitors in, run this on ",
		", and add the rule to "+savedRules+": iptables -I INPUT -p tcp -m multiport --dports 80,443 -j ACCEPT")
	ports := fmt.Sprintf("%d to %d", p.seed.node.Port, p.seed.node.Port+3)
	o.printForMachines(p.machines, (*machine).listensPublicly, "Unless a firewall blocks them, the ports "+ports+" of ",
		" are open to the internet. You may close them, TCP and UDP, to all but the nodes. Your commands need only SSH, and visitors need 80 and 443.")
}

// isClosedByUFW reports whether ufw is active, and has no rule that allows the port.
func (m *machine) isClosedByUFW(port string) bool {
	if !m.usesUFW() || strings.Contains(m.fact("ufw"), "allow (incoming)") {
		return false
	}
	return !slices.ContainsFunc(m.facts["ufw"], func(rule string) bool { // 80,443/tcp  ALLOW IN  Anywhere
		target, _, allows := strings.Cut(rule, "ALLOW IN")
		return allows && namesPort(target, port)
	})
}

func namesPort(rule, port string) bool {
	return slices.Contains(strings.FieldsFunc(rule, func(r rune) bool { return !textutil.IsAlphanumeric(r) && r != '.' }), port)
}

func (m *machine) usesUFW() bool { return strings.Contains(m.fact("ufw"), "Status: active") }

// usesIptables reports whether the machine rejects packets by default without ufw, as Oracle's images do.
func (m *machine) usesIptables() bool { return m.isClosedByIptables("") }

func (m *machine) isClosedByIptables(port string) bool {
	for _, rule := range m.facts["iptables"] {
		switch {
		case m.usesUFW(), strings.HasSuffix(rule, "-j ACCEPT") && namesPort(rule, port):
			return false
		case strings.HasPrefix(rule, "-A INPUT -j REJECT"), rule == "-A INPUT -j DROP":
			return true
		}
	}
	return slices.Contains(m.facts["iptables"], "-P INPUT DROP")
}

// describeNodeRules returns lines with the firewall rules that let the nodes reach each other.
func (p *addPlan) describeNodeRules() []string {
	first := cmp.Or(p.seed, p.machines[0]).node.Port
	addresses := p.listNodeAddresses(p.state.withoutLostNodes().Nodes)
	lines := []string{fmt.Sprintf("Allow the TCP and UDP ports %d to %d between the nodes, incoming and outgoing, at your provider and on each machine.", first, first+3)}
	addRules := func(heading, format string) {
		lines = append(lines, heading)
		for _, address := range addresses {
			for _, protocol := range []string{"tcp", "udp"} {
				lines = append(lines, fmt.Sprintf(format, protocol, address.WithZone(""), first, first+3))
			}
		}
	}
	needsIptables := slices.ContainsFunc(p.machines, (*machine).usesIptables) && slices.ContainsFunc(addresses, netip.Addr.Is4)
	if needsIptables {
		addRules("With iptables (also add the rules to "+savedRules+"):", "  iptables -I INPUT -p %s -s %v --dport %d:%d -j ACCEPT")
	}
	if !needsIptables || slices.ContainsFunc(p.machines, (*machine).usesUFW) {
		addRules("With ufw:", "  ufw allow proto %s from %v to any port %d:%d")
	}
	return lines
}
