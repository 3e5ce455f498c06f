package machines

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
)

func (m *machine) needsAddress() bool { return m.isNew() || m.changesAddress }

// planAddressChange decides whether the cluster's first node moves into the network that the user has given.
func (o *Operator) planAddressChange(ctx context.Context, p *addPlan, network netip.Prefix) error {
	m := p.seed
	if m == nil || !network.IsValid() || slices.ContainsFunc(p.listNodeAddresses(p.state.Nodes), network.Contains) {
		return nil
	}
	isAlone := len(p.state.Nodes) == 1 && p.state.checkLeader() == nil || m.fact("has-run") == ""
	isListed := slices.Contains(p.machines, m)
	hasTrees := len(p.state.Trees) > 0
	switch {
	case !isAlone || !m.node.Bootstrap || slices.ContainsFunc(p.machines, func(other *machine) bool { return other != m && other.hasNode() }):
		o.printLine("The existing nodes keep their addresses, which are not in " + network.String() + ".")
		return nil
	case !isListed && hasTrees:
		o.printLine(m.node.Name + " keeps its address, for good once another node has joined. To change it, which restarts its children, stop here, and also list " +
			m.host.String() + ".")
		return nil
	}
	if err := o.findSSHAddresses(ctx, m); err != nil {
		return err
	}
	if local, _ := m.findAddressIn(network); !local.IsValid() {
		o.printLine(m.node.Name + " keeps its address, because it has none in " + network.String() + ".")
		return nil
	}
	if !isListed {
		p.machines = slices.Insert(p.machines, 0, m)
	}
	m.changesAddress = true
	p.staysPublic = m.listensEverywhere() || hasTrees && m.listensPublicly()
	return nil
}

// changeAddress restarts the first node with its new address, if the plan says so. The node keeps all its data.
func (o *Operator) changeAddress(ctx context.Context, p *addPlan) error {
	m := p.seed
	if m == nil || !m.changesAddress {
		return nil
	}
	s, err := o.waitForState(ctx, m, clusterState.checkLeader)
	if err != nil {
		return err
	}
	if len(s.Nodes) > 1 {
		return fmt.Errorf("cannot change the address of %s: another node has joined meanwhile", m.node.Name)
	}
	o.printStep(m, "changing its address to "+m.nodeAddress())
	// Without --advertise, init would keep the previous value.
	args := []string{o.timeoutSeconds(), m.binary, "init", "--no-run", "--bind=" + m.node.Bind, "--advertise=" + m.nodeAddress()}
	if _, err := o.runScript(ctx, m.host, "readdress", nil, args...); err != nil {
		return fmt.Errorf("cannot change the address on %w", err)
	}
	p.state, err = o.waitForState(ctx, m, func(s clusterState) error {
		if address, _, _ := net.SplitHostPort(s.findNode(m).Address); address != m.nodeAddress() {
			return fmt.Errorf("node %s still has the address %s", m.node.Name, address)
		}
		return s.checkJoined(m)
	})
	return err
}
