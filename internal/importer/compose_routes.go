package importer

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composeroute"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/tree"
)

// This file turns the routes of Traefik, Caddy and nginx-proxy into the port key url. Package composeroute reads them, and
// decides which were public.

// routesKey stands for the routes of a proxy where a key of the Compose file is needed. They may be in labels or in variables.
const routesKey = "routes"

// routeGroup has the routes of a service that become one port, or one comment.
type routeGroup struct {
	composeroute.Options
	obstacle string
	urls     []string
	warnings []string
	guards   []string
	port     *yamlEntry // gets the url; nil if there is no such port
}

// findProxyRoutes reads the routes of all services, and leaves out the proxies that they were for.
func (p *composeProject) findProxyRoutes() {
	files := &source{dir: p.src.dir} // with a size limit of its own, so that a large file of the proxy does not fail the import
	routes := composeroute.Find(composeroute.Input{Project: p.Project, ReadFile: files.readFile, LookUpEnv: os.LookupEnv})
	if !slices.ContainsFunc(routes, func(r *composeroute.Route) bool { return !composeroute.IsProxyImage(p.byName[r.Service].Image) }) {
		return
	}
	for _, r := range routes {
		p.byName[r.Service].addRoute(r)
	}
	for _, s := range p.services {
		if composeroute.IsProxyImage(s.Image) {
			s.c.isUnneeded, s.c.warnings = true, nil
			s.c.leftOutBecause = "the proxy is no longer needed: the nodes serve each url themselves, and get its certificate"
		}
	}
}

func (s *composeService) addRoute(r *composeroute.Route) {
	i := slices.IndexFunc(s.routes, func(g *routeGroup) bool {
		return g.Options == r.Options && g.obstacle == r.Obstacle && len(g.urls) < site.MaxListed
	})
	if i < 0 {
		i = len(s.routes)
		s.routes = append(s.routes, &routeGroup{Options: r.Options, obstacle: r.Obstacle})
	}
	g := s.routes[i]
	g.warnings = append(g.warnings, r.Warnings...)
	g.guards = append(g.guards, r.Guards...)
	if r.URL.Host != "" {
		g.urls = append(g.urls, r.URL.String())
	}
}

// declareRoutePorts finds a port for each group of routes. It uses the declared port with that number if it can, and
// otherwise adds one.
func (sp *servicePorts) declareRoutePorts() {
	for _, g := range sp.routes {
		if g.Port == 0 || sp.count >= tree.MaxPorts {
			continue
		}
		sp.addPort(compose.Port{Target: g.Port, Protocol: "tcp"})
		ports := sp.c.findOrAddKey("ports")
		port := ports.findKey(sp.declared[portKey(g.Port, "tcp")])
		isTaken := slices.ContainsFunc(sp.routes, func(other *routeGroup) bool { return other.port == port })
		if isTaken || g.Restrictions != (composeroute.Restrictions{}) && strings.Contains(port.value, "publish: ") {
			if g.obstacle != "" {
				continue
			}
			name := layout.PortName(g.Port, "tcp", func(name string) bool { return ports.findKey(name) != nil })
			sp.count++
			sp.p.portCount++
			sp.c.setKey("ports."+name, fmt.Sprintf("{listen: %d, optional: true}", g.Port), nil)
			port = ports.findKey(name)
		}
		g.port = port
	}
}

// findLostRoute returns an obstacle for all routes if the port or the child of a public route is not in the tree. The
// requests for that route would go to another one.
func (p *composeProject) findLostRoute() string {
	for _, s := range p.services {
		for _, g := range s.routes {
			if g.obstacle == "" && (s.c.leftOutBecause != "" || !slices.Contains(s.c.findOrAddKey("ports").below, g.port) || g.port.isEmpty()) {
				return fmt.Sprintf("the tree cannot have port %d of %s, whose route may protect others", g.Port, s.Name)
			}
		}
	}
	return ""
}

// writeRoutes writes each group of routes as keys of its port, or as a comment.
func (p *composeProject) writeRoutes() {
	lost, hasURL := p.findLostRoute(), false
	for _, s := range p.services {
		for _, g := range s.routes {
			if obstacle := cmp.Or(g.obstacle, lost); obstacle != "" {
				s.writeRouteComment(g, obstacle)
				continue
			}
			hasURL = true
			g.port.value = strings.TrimSuffix(g.port.value, "}") + ", " + p.formatRouteKeys(g) + "}"
			p.addPasswordStep(g.Users)
			for _, warning := range g.warnings {
				if !slices.Contains(s.c.warnings, warning) {
					s.c.addWarning("%s", warning)
				}
			}
		}
	}
	if !hasURL {
		return
	}
	p.d.addWarning("the public routes of the proxy became the key url; import cannot see whether a firewall, another project or a file in a Docker volume restricted them")
	for _, s := range p.services {
		if slices.ContainsFunc(s.Ports, func(port compose.Port) bool { return port.Published == 80 || port.Published == 443 }) {
			s.c.addWarning("the nodes need the ports 80 and 443 for url, so this child cannot publish them; remove it if it is the proxy, or give it a url")
		}
	}
}

func (s *composeService) writeRouteComment(g *routeGroup, obstacle string) {
	what := "a route"
	if len(g.urls) > 0 {
		what = "the route for " + textutil.Shorten(strings.Join(g.urls, ", "), maxQuoted)
	}
	if s.c.leftOutBecause != "" {
		s.p.d.warnOfSkipped(routesKey, s.c.id+": "+what, obstacle)
		return
	}
	if s.p.isFlat() && len(g.guards) > 0 {
		obstacle += "; ignoring the route loses these restrictions, unless you replace them: " + textutil.AndList(slices.Compact(slices.Sorted(slices.Values(g.guards))))
	}
	if len(g.urls) == 0 {
		s.c.warnOfSkipped(routesKey, what, obstacle+"; give its port a url if the program may be public")
		return
	}
	if s.p.isFlat() {
		s.c.warnOfSkipped(routesKey, what, obstacle)
		return
	}
	port := "the port that the program listens on"
	if g.port != nil {
		port = "the port " + g.port.key
	} else if g.Port != 0 {
		port = fmt.Sprint("a new port that listens on ", g.Port)
	}
	s.c.addRemark("For %s: %s", port, s.p.formatRouteKeys(g))
	s.c.warnOfSkipped(routesKey, what, obstacle+"; the url is only a comment, so add it to the port once you have checked who may reach it")
}

func (p *composeProject) formatRouteKeys(g *routeGroup) string {
	keys := "url: " + yamlList(g.urls)
	if len(g.urls) == 1 {
		keys = "url: " + yamlQuote(g.urls[0])
	}
	if g.StripPath {
		keys += ", strip_path: true"
	}
	if g.HTTP2 {
		keys += ", http2: true"
	}
	if g.Allow != "" {
		keys += ", allow: " + yamlList(strings.Split(g.Allow, ","))
	}
	if g.Users != (composeroute.Users{}) {
		keys += ", basic_auth: " + yamlQuote(p.nameUsersSecret(g.Users))
	}
	return keys
}

// nameUsersSecret returns the secret for a list of users. No other list and no secret of the project has that name.
func (p *composeProject) nameUsersSecret(users composeroute.Users) string {
	if !slices.Contains(p.userLists, users) {
		p.userLists = append(p.userLists, users)
	}
	name := "htpasswd"
	if i := slices.Index(p.userLists, users); i > 0 {
		name = fmt.Sprint(name, "-", i+1)
	}
	base := name
	for n := 2; slices.ContainsFunc(p.Other.Get("secrets").Items, func(v *compose.Value) bool { return toIdentifier(v.Key) == name }); n++ {
		name = fmt.Sprint(base, ".", n)
	}
	return p.treeName() + "/" + name
}

func (p *composeProject) addPasswordStep(users composeroute.Users) {
	switch {
	case users.File != "":
		p.addUrgentStep("Set the users for basic_auth: selfware-node secret set %s < %s", p.nameUsersSecret(users), cmdline.Quote(p.pathFromTreeFile(users.File)))
	case users.Origin != "":
		p.addUrgentStep("Set the users for basic_auth to those of %s, with one NAME:HASH on each line and $ in place of $$: selfware-node secret set %s",
			textutil.Shorten(users.Origin, maxQuoted), p.nameUsersSecret(users))
	}
}
