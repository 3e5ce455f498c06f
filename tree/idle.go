package tree

import "slices"

// IdleConflict is what keeps a worker from having Program.Idle.
type IdleConflict string

// The values of IdleConflict.
const (
	IdleWithJob       IdleConflict = "job"
	IdleWithEachNode  IdleConflict = "each_node"
	IdleWithoutPort   IdleConflict = "port"
	IdleWithInstances IdleConflict = "instances"
)

// FindIdleConflict returns why a worker cannot have its Program.Idle. It returns "" if the worker can, or has none.
func (c *ChildSpec) FindIdleConflict() IdleConflict {
	p := c.Program
	if p == nil || p.Idle == 0 {
		return ""
	}
	hasTCPPort := slices.ContainsFunc(p.Ports, func(port Port) bool { return port.Protocol != ProtocolUDP })
	getsPortsFromImage := p.Container != nil && p.Container.Expose // the tree is checked again when it has those ports
	switch {
	case c.Job != nil:
		return IdleWithJob
	case c.EachNode:
		return IdleWithEachNode
	case !hasTCPPort && !getsPortsFromImage:
		return IdleWithoutPort
	case c.maxInstances(0) > 1 && c.sleepsBehindOneAddress():
		return IdleWithInstances
	}
	return ""
}

// sleepsBehindOneAddress reports whether the worker has Program.Idle, and its instances would share an address.
func (c *ChildSpec) sleepsBehindOneAddress() bool {
	if c.Program == nil || c.Program.Idle == 0 || c.IsNamedPool() {
		return false
	}
	return len(c.Program.Ports) == 0 || slices.ContainsFunc(c.Program.Ports, func(p Port) bool { return !p.Each })
}

// validateIdle checks the setting idle of a worker.
func validateIdle(path string, c *ChildSpec) error {
	if c.Program != nil && c.Program.Idle < 0 {
		return specError("spec.idle.negative", text(path))
	}
	switch c.FindIdleConflict() {
	case IdleWithJob:
		return specError("spec.idle.job", text(path))
	case IdleWithEachNode:
		return specError("spec.idle.each_node", text(path))
	case IdleWithoutPort:
		return specError("spec.idle.port", text(path))
	case IdleWithInstances:
		return specError("spec.idle.instances", text(path))
	}
	return nil
}
