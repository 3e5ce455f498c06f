package machines

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/operator/cmdline"
	"github.com/selfware/selfware/internal/operator/imagecheck"
	"github.com/selfware/selfware/internal/textutil"
)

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
	open := slices.DeleteFunc(slices.Clone(d.Findings), func(f doctor.Finding) bool { return f.Level == doctor.OK })
	printFindings(open)
	o.printFirewallAdvice(p, open)
	if d.Overview.Sentence != "" {
		o.printLine(d.Overview.Sentence)
	}
	isComplete := func(m *machine) bool { return d.hasPassed(m, imagecheck.Name) && d.hasPassed(m, "mirror") }
	o.printForMachines(p.machines, isComplete, "", " can run images and keep mirrors.")
	for _, n := range p.state.Nodes {
		if n.Status == "lost" {
			o.printLine(n.Name + " is still lost. If it is gone for good, restore any volume that `selfware-node status` lists for it, and run `" +
				cmdline.Format("leave", n.Name) + "`.")
		}
	}
	if p.state.Cluster.Upgrade != nil {
		o.printLine("The features of the new version are still turned off. To turn them on, run `selfware-node machines upgrade`.")
	}
	return nil
}

func (d diagnosis) hasPassed(m *machine, check string) bool {
	return slices.ContainsFunc(d.Findings, func(f doctor.Finding) bool { return f.Node == m.node.Name && f.Check == check && f.Level == doctor.OK })
}

func (o *Operator) printFirewallAdvice(p *addPlan, findings []doctor.Finding) {
	// doctor cannot probe the UDP port of containers before they exist, so one blocked port brings up all rules.
	if slices.ContainsFunc(findings, func(f doctor.Finding) bool { return strings.Contains(f.Remedy, "firewalls between the nodes") }) {
		for _, line := range p.describeNodeRules() {
			o.printLine(line)
		}
	}
	blocksVisitors := func(m *machine) bool { return m.isClosedByUFW("80") || m.isClosedByUFW("443") }
	o.printForMachines(p.machines, blocksVisitors, "To let visitors in, run this on ", ": ufw allow 80,443/tcp")
	ports := fmt.Sprintf("%d to %d", p.seed.node.Port, p.seed.node.Port+3)
	o.printForMachines(p.machines, (*machine).listensPublicly, "Unless a firewall blocks them, the ports "+ports+" of ",
		" are open to the internet. You may close them, TCP and UDP, to all but the nodes. Your commands need only SSH, and visitors need 80 and 443.")
}

// isClosedByUFW reports whether ufw is active, and has no rule that allows the port.
func (m *machine) isClosedByUFW(port string) bool {
	if status := m.fact("ufw"); !strings.Contains(status, "Status: active") || strings.Contains(status, "allow (incoming)") {
		return false
	}
	return !slices.ContainsFunc(m.facts["ufw"], func(rule string) bool { // 80,443/tcp  ALLOW IN  Anywhere
		target, _, allows := strings.Cut(rule, "ALLOW IN")
		return allows && slices.Contains(strings.FieldsFunc(target, func(r rune) bool { return !textutil.IsAlphanumeric(r) && r != '.' }), port)
	})
}

// describeNodeRules returns lines with the firewall rules that let the nodes reach each other.
func (p *addPlan) describeNodeRules() []string {
	first, last := p.seed.node.Port, p.seed.node.Port+3
	lines := []string{fmt.Sprintf("Allow the TCP and UDP ports %d to %d between the nodes, at your provider and on each machine. With ufw:", first, last)}
	for _, address := range p.listNodeAddresses() {
		for _, protocol := range []string{"tcp", "udp"} {
			lines = append(lines, fmt.Sprintf("  ufw allow proto %s from %v to any port %d:%d", protocol, address.WithZone(""), first, last))
		}
	}
	return lines
}
