package importer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/treeinfo/wellknown"
	"github.com/selfware/selfware/tree"
)

// This file handles the variable PORT.

const (
	portSourceKey = "port_from"
	portFromEnv   = "env"
)

// choosePortSource makes PORT an ordinary variable if it can, and reports whether it is one. Otherwise the node sets PORT to the
// first port. portCount is the number of ports that the service has without x-selfware.
func (s *composeService) choosePortSource(portCount int) (isFromEnv bool) {
	if s.hasOwnKey(portSourceKey) {
		return s.extension().Get(portSourceKey).Text == portFromEnv
	}
	if s.hasOwnKey("image") && s.extension().Get("image").IsNull { // it is no container
		return false
	}
	isFromEnv = !s.usesPortOfNode(portCount) && s.mayBehaveAsUnderDocker(func(running *tree.Program) bool {
		getsFirstPort := len(running.Ports) == 0 && portCount > 0 // it has no PORT from its node, and restarts anyway
		return running.HasPortFromEnv() || getsFirstPort
	})
	// A tree file is only written once, so it needs no key that would matter after a later change of the project.
	if isFromEnv && (s.p.isFlat() || portCount > 0 || s.c.valueOf("expose") != "") {
		s.c.setKey(portSourceKey, portFromEnv, nil)
	}
	return isFromEnv
}

// usesPortOfNode reports whether x-selfware relies on the PORT that the node sets. It does if it mentions that variable, has a
// port without listen, or has all ports of a service that does not run with its own PORT.
func (s *composeService) usesPortOfNode(portCount int) bool {
	for v := range s.extension().All() {
		if matchesRegexp(`\$[({]?PORT\b`, v.Text) {
			return true
		}
	}
	running := s.findRunningProgram()
	mayRelyOnFirstPort := portCount == 0 && (running == nil || !running.HasPortFromEnv())
	return slices.ContainsFunc(s.extension().Get("ports").Items, func(port *compose.Value) bool {
		return !port.IsNull && (port.Get("listen").IsNull || mayRelyOnFirstPort)
	})
}

// readPortVariable returns the entry of PORT in env, or nil. number is 0 unless its value is a port that the child can have.
func (sp *servicePorts) readPortVariable() (variable *yamlEntry, number int) {
	variable = sp.c.findOrAddKey("env").findKey(tree.EnvPort)
	if variable == nil {
		return nil, 0
	}
	number, _ = parseCount(strings.Trim(variable.value, `"`))
	if number < 1 || number > tree.MaxPort || sp.count == tree.MaxPorts && !sp.hasPort(number, "tcp") {
		return variable, 0
	}
	return variable, number
}

// declarePortOfVariable declares the port that PORT names, and returns the name of that port, or "".
func (sp *servicePorts) declarePortOfVariable() (name string) {
	_, number := sp.readPortVariable()
	if number == 0 || sp.mayBeForeignPort(number) && !sp.keepsForeignPort(number) {
		return ""
	}
	if !sp.hasPort(number, "udp") {
		sp.addPort(compose.Port{Target: number, Protocol: "tcp"})
	}
	return cmp.Or(sp.declared[portKey(number, "tcp")], sp.declared[portKey(number, "udp")])
}

// replacePortVariable removes PORT from env, because the node sets it to the first port. So the port with that number is put first.
func (sp *servicePorts) replacePortVariable() {
	variable, number := sp.readPortVariable()
	if variable == nil {
		return
	}
	name := sp.declarePortOfVariable()
	variable.value = ""
	if number == 0 {
		sp.c.warnOfSkipped("environment", "the variable PORT", "the node sets it to the first port of the child")
	}
	if name != "" {
		ports := sp.c.findKey("ports")
		i := slices.IndexFunc(ports.below, func(e *yamlEntry) bool { return e.key == name })
		ports.below = slices.Concat(ports.below[i:i+1], ports.below[:i], ports.below[i+1:])
		sp.c.addRemark("PORT is %d as before: the node sets it to the first port.", number)
	}
}

// mayBeForeignPort reports whether only an env file suggests that the service listens on a port. Several services often read one
// file, whose PORT is meant for only one of them.
func (sp *servicePorts) mayBeForeignPort(number int) bool {
	isOwn := sp.hasOwnURL() || sp.hasPort(number, "tcp") || sp.hasPort(number, "udp") ||
		slices.ContainsFunc(sp.Environment, func(v compose.Variable) bool { return v.Name == tree.EnvPort }) ||
		slices.ContainsFunc(sp.listWrittenTexts(), cachedRegexp(`\$\{?PORT\b`).MatchString)
	return sp.p.isFlat() && !isOwn
}

// keepsForeignPort reports whether the port is declared all the same, and sets hasDoubtfulPort. Any program but a database may
// obey PORT. A running service keeps the port and the check that it has, because their removal would restart it.
func (sp *servicePorts) keepsForeignPort(number int) bool {
	old := composedeploy.ProgramsByService(sp.p.flat.Running)[sp.c.id]
	wasDeclared := old != nil && slices.ContainsFunc(old.Ports, func(p tree.Port) bool { return p.Inside == number && p.HoldForUpdate })
	wasChecked := wasDeclared && old.Readiness != nil && old.Readiness.TCP != ""
	isDatabase := isDatabaseService(sp.Service)
	if isDatabase && wasChecked && sp.count == 0 && sp.c.findKey("readiness") == nil && sp.extension().Get("readiness").IsNull {
		sp.c.addWarning("env_file: its health check still uses PORT from that file, because a change would restart it; if it is not ready, give it a `healthcheck`")
	}
	sp.hasDoubtfulPort = !isDatabase && !wasChecked && slices.ContainsFunc(sp.p.services, func(other *composeService) bool {
		usesPort := other.outside.variables[tree.EnvPort] == sp.outside.variables[tree.EnvPort] ||
			slices.ContainsFunc(other.Ports, func(p compose.Port) bool { return p.Target == number })
		return other != sp.composeService && usesPort && !isDatabaseService(other.Service)
	})
	return wasDeclared || !isDatabase
}

func isDatabaseService(s *compose.Service) bool {
	return wellknown.IsDatabase(s.Image, "") || slices.ContainsFunc(s.Mounts, func(m compose.Mount) bool { return wellknown.IsDatabase("", m.Target) })
}
