package doctor

import (
	"fmt"
	"slices"
)

// ports has a finding for each port that fails in one way, with all nodes for which it does.
func ports(reports []Report) (all []Finding) {
	byName := make(map[string]Report)
	for _, r := range reports {
		byName[r.Node] = r
	}
	var failed []PortProbe
	var tried []string
	from := make(map[PortProbe][]string)
	for _, r := range reports {
		for _, p := range r.Probes {
			tried = append(tried, p.port())
			// A relay listens only while the cluster has ports. Until then, a refusal shows that packets arrive.
			if p.Result == open || p.Service == relay && p.Result == refused && !byName[p.To].Relay {
				continue
			}
			if !r.reaches(p.To, func(PortProbe) bool { return true }) {
				if p.Service != cluster {
					continue
				}
				p.Service = "" // it stands for all
			}
			if from[p] = append(from[p], r.Node); len(from[p]) == 1 {
				failed = append(failed, p)
			}
		}
	}
	for _, p := range failed {
		all = append(all, blocked(p, from[p], byName[p.To]).On(p.To))
	}
	if slices.Sort(tried); len(tried) == 0 {
		return nil
	}
	return orElse(all, Found(OK, "ports", "%d probes have passed: %s", len(tried), some(slices.Compact(tried))))
}

func (p PortProbe) port() string { return fmt.Sprintf("%d/%s", p.Port, p.Network) }

// reaches tells whether one of some ports of a node is open.
func (r Report) reaches(node string, among func(PortProbe) bool) bool {
	return slices.ContainsFunc(r.Probes, func(p PortProbe) bool { return p.To == node && p.Result == open && among(p) })
}

// blocked describes a failed probe. target is empty if that node has not reported.
func blocked(p PortProbe, from []string, target Report) Finding {
	if p.Service == "" {
		return Found(Act, "ports", "none is open from %s: %s", some(from), p.Result).
			Mend("start its node, or open %d to %d/tcp and %[1]d/udp in the firewalls on the way", p.Port-1, p.Port+2)
	}
	f := Found(Act, "ports", "%s (%s) from %s: %s", p.port(), p.Service, some(from), p.Result).
		Mend("open it in the firewalls on the way, such as with: ufw allow %s", p.port())
	switch {
	case p.Result == tooLarge:
		f.Level, f.Remedy = Watch, "gossip then depends on fragments: give the links between them an MTU of 1450 or more: ip link set DEVICE mtu 1450"
	case p.Service == api, p.Service == relay && !target.Relay: // nodes do not need these now
		f.Level = Watch
	}
	if target.reaches(from[0], func(back PortProbe) bool { return back.Service == p.Service && back.Network == p.Network }) {
		f.Text += "; the other direction works"
	}
	return f
}
