package upload

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/rtsignal"
)

// adoptStopSignal gives a program without a stop signal the signal of its image, which may be a name or a number.
func adoptStopSignal(p *tree.Program, ofImage string, warn func(string)) {
	if p.StopSignal != "" || ofImage == "" {
		return
	}
	name := strings.ToUpper(ofImage)
	if number, err := strconv.Atoi(name); err == nil {
		name = cmp.Or(linux.SignalName(number), rtsignal.Name(number))
	}
	// Package spec knows which signals a tree file may name, and how it spells them.
	parsed, err := spec.Parse("", fmt.Appendf(nil, "name: a\nchildren: [{id: a, image: a, stop_signal: %q}]", name))
	if err != nil {
		p.StopSignal = "SIGTERM"
		warn(fmt.Sprintf("the stop signal %.40q of the image is not supported, so SIGTERM is used; set `stop_signal` to choose another", ofImage))
		return
	}
	p.StopSignal = parsed.Children[0].Program.StopSignal
}

// addExposedPorts carries out Container.Expose, and clears it.
func addExposedPorts(u imageUse, views []*imageView, warn func(string)) error {
	p := u.child.Program
	if !p.Container.Expose {
		return nil
	}
	isInside := p.Container.ExposeInside
	p.Container.Expose, p.Container.ExposeInside = false, false
	if !p.HasOwnNetwork() {
		warn("`expose` has no effect with `network: host`; list the ports in `ports`")
		return nil
	}
	ip := layout.LoopbackIP(u.path)
	if len(p.Ports) > 0 && p.Ports[0].IP != "" && p.Ports[0].IP != tree.Localhost {
		ip = p.Ports[0].IP
	}
	undeclared := findUndeclaredPorts(p.Ports, views)
	if len(p.Ports)+len(undeclared) > tree.MaxPorts {
		return fmt.Errorf("it exposes %d further ports, and a child can have %d in all; remove `expose`, and list the ports that you need in `ports`",
			len(undeclared), tree.MaxPorts)
	}
	for _, number := range slices.Sorted(maps.Keys(undeclared)) {
		if isInside {
			p.Ports = append(p.Ports, newInsidePort(u.child, number, undeclared[number]))
			continue
		}
		port := tree.Port{Name: unusedPortName(p.Ports, number), IP: ip, At: number, Inside: number, Optional: true, Protocol: undeclared[number]}
		taken := slices.IndexFunc(p.Ports, func(other tree.Port) bool {
			return other.HostPort() == port.HostPort() && slices.ContainsFunc(port.Protocol.Networks(), carriedBy(other))
		})
		if taken >= 0 {
			warn(fmt.Sprintf("the exposed port %d is left out, because the port %s has the address %s; add it to `ports` with another address",
				number, p.Ports[taken].Name, port.HostPort()))
			continue
		}
		p.Ports = append(p.Ports, port)
	}
	return nil
}

// newInsidePort returns a port for `expose: inside`.
func newInsidePort(c *tree.ChildSpec, number int, protocol tree.Protocol) tree.Port {
	name := layout.PortName(number, string(protocol), func(name string) bool {
		return slices.ContainsFunc(c.Program.Ports, func(p tree.Port) bool { return p.Variable() == (&tree.Port{Name: name}).Variable() })
	})
	hasInstances := c.Replicas > 0 || c.EachNode || c.Pool != nil
	return tree.Port{Name: name, Inside: number, Optional: true, Protocol: protocol, OnceListening: !hasInstances}
}

// carriedBy returns a function that reports whether a port carries "tcp" or "udp".
func carriedBy(port tree.Port) func(network string) bool {
	return func(network string) bool { return slices.Contains(port.Protocol.Networks(), network) }
}

// findUndeclaredPorts returns the TCP and UDP ports that any of the images exposes and to which none of declared leads.
func findUndeclaredPorts(declared []tree.Port, views []*imageView) map[int]tree.Protocol {
	protocols := map[string]tree.Protocol{"tcp": "", "udp": tree.ProtocolUDP}
	found := make(map[int]tree.Protocol)
	for _, v := range views {
		for _, exposed := range v.config.ExposedPorts {
			digits, network, _ := strings.Cut(exposed, "/")
			number, err := strconv.Atoi(digits)
			protocol, isSupported := protocols[network]
			isDeclared := slices.ContainsFunc(declared, func(p tree.Port) bool { return p.Inside == number && carriedBy(p)(network) })
			if err != nil || !isSupported || isDeclared {
				continue
			}
			if earlier, seen := found[number]; seen && earlier != protocol {
				protocol = tree.ProtocolBoth
			}
			found[number] = protocol
		}
	}
	return found
}

// unusedPortName returns a name such as p5432, or p5432-2 if the variable of that name is taken.
func unusedPortName(ports []tree.Port, number int) string {
	candidate := tree.Port{Name: fmt.Sprintf("p%d", number)}
	for i := 2; slices.ContainsFunc(ports, func(p tree.Port) bool { return p.Variable() == candidate.Variable() }); i++ {
		candidate.Name = fmt.Sprintf("p%d-%d", number, i)
	}
	return candidate.Name
}
