package composeroute

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/compose"
)

// imagesWithPort80 expose only port 80, except with a tag for PHP-FPM.
const imagesWithPort80 = "nginx httpd wordpress nextcloud drupal joomla matomo mediawiki phpmyadmin traefik/whoami containous/whoami"

var exposeInstruction = lazyregexp.New(`(?im)^[ \t]*EXPOSE[ \t]+(.*)`)

// checkTarget checks that the proxy can pass requests to a service, and that the nodes can too.
func (p *proxy) checkTarget(r *Route, s *service) {
	switch {
	case IsProxyImage(s.Image):
		r.addObstacle("it belongs to the proxy itself")
	case !s.isStarted():
		r.addObstacle("%s is not started: its profile is not active, or it has no replicas", s.Name)
	case s.Image == "" && !s.HasBuild:
		r.addObstacle("%s has no image", s.Name)
	case s.network.mode == "host":
		r.addObstacle("with network: host, it needs a port with at, listen and url")
	case !p.self.network.CanReach(s.network):
		r.addObstacle("%s shares no network with the proxy %s", s.Name, p.self.Name)
	}
}

// mayForwardTo reports whether a service depends on another service, or has its address, as a login service would.
func (s *service) mayForwardTo(other *service) bool {
	texts := slices.AppendSeq(slices.Clone(s.Command.Words), maps.Values(s.env))
	for _, name := range other.HostNames {
		if slices.ContainsFunc(texts, func(text string) bool {
			return strings.Contains(text+"/", "//"+name+"/") || strings.Contains(text, name+":")
		}) {
			return true
		}
	}
	return slices.ContainsFunc(s.Dependencies, func(on compose.Dependency) bool { return on.Service == other.Name })
}

func (r *Route) parsePort(text string) {
	number, err := strconv.ParseUint(text, 10, 16)
	if err != nil || number == 0 {
		r.addObstacle("%.100q is not a port", text)
		return
	}
	r.Port = int(number)
}

// inferPort sets the port of a route that names none. The proxy chooses among all ports that the container exposes, so
// the project must mention exactly one. setting is the label or variable that would name the port.
func (f *finder) inferPort(r *Route, s *service, setting string) {
	if s.exposed == nil {
		s.exposed = f.listExposedPorts(s)
	}
	isLocal := slices.ContainsFunc(s.Ports, func(port compose.Port) bool { return port.HostIP.IsValid() })
	if len(s.exposed) != 1 || isLocal {
		r.addObstacle("its port is not certain; name it with %s, and import again", setting)
		return
	}
	r.parsePort(s.exposed[0])
	r.addWarning("the route names no port, so the url leads to port %d, the only one that import knows of; check that the image exposes no other", r.Port)
}

// listExposedPorts returns the ports in ports, expose and the Dockerfile, and the port of a well-known image.
func (f *finder) listExposedPorts(s *service) []string {
	ports := []string{}
	for _, port := range s.Ports {
		ports = append(ports, strconv.Itoa(port.Target)+"/"+port.Protocol, strconv.Itoa(port.Target+port.Count-1))
	}
	if f.hasOfficialImage(s, imagesWithPort80) && !strings.Contains(s.Image, "fpm") {
		ports = append(ports, "80")
	}
	for _, m := range exposeInstruction().FindAllStringSubmatch(s.dockerfile, -1) {
		ports = append(ports, strings.Fields(m[1])...)
	}
	for i := range ports {
		ports[i] = strings.TrimSuffix(ports[i], "/tcp")
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}
