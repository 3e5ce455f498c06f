package importer

import (
	"slices"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

// This file handles PORT in an env file. Several services often read one file, whose PORT is meant for only one of them.

// mayBeForeignPort reports whether only an env file suggests that the service listens on a port.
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
	wasDeclared := old != nil && len(old.Ports) > 0 && old.Ports[0].Inside == number && old.Ports[0].HoldForUpdate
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
	return composedata.IsDatabase(s.Image, "") || slices.ContainsFunc(s.Mounts, func(m compose.Mount) bool { return composedata.IsDatabase("", m.Target) })
}
