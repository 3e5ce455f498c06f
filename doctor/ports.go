package doctor

import (
	"fmt"
	"slices"
)

// comparePortProbes returns one finding for each combination of port and error. The finding lists all
// nodes whose probe failed in that way.
func comparePortProbes(reports []Report) (all []Finding) {
	byName := make(map[string]Report)
	for _, r := range reports {
		byName[r.Node] = r
	}
	var failed []PortProbe
	var tried []string
	from := make(map[PortProbe][]string)
	for _, r := range reports {
		for _, p := range r.Probes {
			tried = append(tried, p.formatPort())
			// A relay listens only while the cluster has ports. Until then, a refusal shows that packets arrive.
			if p.Result == resultOpen || p.Service == serviceRelay && p.Result == resultRefused && !byName[p.To].Relay {
				continue
			}
			if !r.hasOpenProbe(p.To, func(PortProbe) bool { return true }) {
				if p.Service != serviceCluster {
					continue
				}
				p.Service = "" // no port is open, so one finding covers all of them
			}
			from[p] = append(from[p], r.Node)
			if len(from[p]) == 1 {
				failed = append(failed, p)
			}
		}
	}
	for _, p := range failed {
		all = append(all, blockedPortFinding(p, from[p], byName[p.To]).On(p.To))
	}
	slices.Sort(tried)
	if len(tried) == 0 {
		return nil
	}
	return findingsOrOK(all, Found(OK, "ports", "%d probes have passed: %s", len(tried), joinFirstNames(slices.Compact(tried))))
}

func (p PortProbe) formatPort() string { return fmt.Sprintf("%d/%s", p.Port, p.Network) }

// hasOpenProbe reports whether r has a successful probe of node for which match returns true.
func (r Report) hasOpenProbe(node string, match func(PortProbe) bool) bool {
	return slices.ContainsFunc(r.Probes, func(p PortProbe) bool { return p.To == node && p.Result == resultOpen && match(p) })
}

// blockedPortFinding describes a probe that failed from the nodes in from. target is the report of the
// probed node, and is empty if that node has not reported.
func blockedPortFinding(p PortProbe, from []string, target Report) Finding {
	if p.Service == "" {
		return Found(Act, "ports", "no port is reachable from %s: %s", joinFirstNames(from), p.Result).
			Mend("start its node, or open %d to %d/tcp, %[1]d/udp and %[2]d/udp in the firewalls between the nodes", p.Port-1, p.Port+2).BlameFirewall()
	}
	f := Found(Act, "ports", "%s (%s) from %s: %s", p.formatPort(), p.Service, joinFirstNames(from), p.Result).
		Mend("open the port in the firewalls between the nodes, for example: ufw allow %s", p.formatPort()).BlameFirewall()
	if p.Service == serviceRelay {
		f.Remedy += fmt.Sprintf("; containers also need %d/udp", p.Port)
	}
	switch {
	case p.Result == resultTooLarge:
		f.Level, f.Remedy = Watch, "gossip packets will be fragmented: set an MTU of at least 1450 on the links between the nodes: ip link set DEVICE mtu 1450"
	case p.Service == serviceAPI, p.Service == serviceRelay && !target.Relay: // the nodes do not need these ports now
		f.Level = Watch
	}
	if target.hasOpenProbe(from[0], func(back PortProbe) bool { return back.Service == p.Service && back.Network == p.Network }) {
		f.Text += "; the other direction works"
	}
	return f
}
