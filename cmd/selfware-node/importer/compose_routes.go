package importer

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/container/layout"
	"github.com/selfware/selfware/internal/https/site"
	"github.com/selfware/selfware/internal/treefile/compose"
	"github.com/selfware/selfware/tree"
)

// This file turns the routes that Traefik, Caddy and nginx-proxy read from Docker into the port key url. compose_labels.go
// reads them.

// proxyImages matches the last part of the names of images that do nothing but follow such routes.
const proxyImages = `^(traefik|caddy-docker-proxy|nginx-proxy|acme-companion|letsencrypt-nginx-proxy-companion)([:@]|$)`

// proxyRoute is a route of a proxy to a service.
type proxyRoute struct {
	urls []site.URL
	routeOptions
	// obstacle says why url cannot do what the route does. It is empty if url can.
	obstacle string
}

// routeOptions is what the routes of one port must have in common.
type routeOptions struct {
	port             int // 0 if the proxy finds it in the image
	stripPath, http2 bool
	allow            string // networks, separated by commas
}

func (r *proxyRoute) addObstacle(format string, args ...any) {
	r.obstacle = cmp.Or(r.obstacle, fmt.Sprintf(format, args...))
}

func (r *proxyRoute) addURL(isSecure bool, hostAndPath string) {
	u, err := site.ParseURL("http://" + hostAndPath)
	u.Secure = isSecure
	switch {
	case err != nil:
		r.addObstacle("%s cannot be a url: %v", truncateText(hostAndPath), err)
		return
	case isSecure && site.IsWildcard(u.Host) && !site.IsPrivate(u.Host):
		r.addObstacle("a wildcard needs the key certificate")
	case len(r.urls) >= site.MaxListed:
		r.addObstacle("it has more than %d URLs", site.MaxListed)
		return
	}
	r.urls = append(r.urls, u)
}

func (s *composeService) isProxy() bool { return matchesRegexp(proxyImages, path.Base(s.Image)) }

// findProxyRoutes reads the routes of all services, and leaves out the proxies that they were for.
func (p *composeProject) findProxyRoutes() {
	middlewares, restriction, hasRoutes := p.listMiddlewares(), p.findRestrictionOfProxy(), false
	owners := make(map[string]*composeService) // by site.URL.Key
	for _, s := range p.services {
		if !s.c.hasImage() || s.isProxy() {
			continue
		}
		s.routes = slices.Concat(s.readTraefikRoutes(middlewares), s.readCaddyRoutes(), s.readVirtualHosts())
		for _, r := range s.routes {
			hasRoutes = true
			if restriction != "" {
				r.addObstacle("%s", restriction)
			}
			for _, u := range r.urls {
				if owner := cmp.Or(owners[u.Key()], s); owner != s {
					r.addObstacle("%s has %s too", owner.Name, u.Key())
				}
				owners[u.Key()] = cmp.Or(owners[u.Key()], s)
			}
		}
	}
	if !hasRoutes {
		return
	}
	p.d.addWarning("the routes of the proxy became the key url; import does not read the proxy's own configuration files, so check them for passwords and address lists")
	for _, s := range p.services {
		if s.isProxy() {
			s.c.isUnneeded, s.c.warnings = true, nil
			s.c.leftOutBecause = "the proxy is no longer needed: the nodes serve each url themselves, and get its certificate"
		} else if slices.ContainsFunc(s.Ports, func(port compose.Port) bool { return port.Published == 80 || port.Published == 443 }) {
			s.c.addWarning("the nodes need the ports 80 and 443 for url, so this child cannot publish them; remove it if it is the proxy, or give it a url")
		}
	}
}

// findRestrictionOfProxy returns an obstacle for all routes if the proxy service itself limits who gets through, or "".
func (p *composeProject) findRestrictionOfProxy() string {
	for _, s := range p.services {
		if !s.isProxy() {
			continue
		}
		settings := slices.Clone(s.Command.Words)
		for _, v := range s.Environment {
			settings = append(settings, v.Name)
		}
		isLocal := func(port compose.Port) bool {
			return port.HostIP.IsValid() && (port.Target == 80 || port.Target == 443)
		}
		switch {
		case slices.ContainsFunc(settings, func(text string) bool { return matchesRegexp(`(?i)entrypoints.*(middlewares|tls.options)`, text) }):
			return "the entry points of " + s.Name + " have middlewares or TLS options"
		case slices.ContainsFunc(s.Mounts, func(m compose.Mount) bool { return strings.Contains(m.Target, "/nginx/htpasswd") }):
			return s.Name + " may ask for a password"
		case slices.ContainsFunc(s.Ports, isLocal):
			return s.Name + " listens on only one address, and the nodes listen on all"
		}
	}
	return ""
}

// convertRoutes adds the routes of the service to its ports. If one of them has an obstacle, all become comments, because a
// route without a password could otherwise lead to the pages that another route protects.
func (sp *servicePorts) convertRoutes() {
	var order []routeOptions
	urls, obstacle := make(map[routeOptions][]string), ""
	seen := make(map[string]routeOptions) // by site.URL.Key
	slices.SortStableFunc(sp.routes, func(a, b *proxyRoute) int { return cmp.Compare(schemeRankOf(a), schemeRankOf(b)) })
	for _, r := range sp.routes {
		r.port = cmp.Or(r.port, sp.guessRoutePort())
		for _, u := range r.urls {
			first, isRepeated := seen[u.Key()]
			switch {
			case !isRepeated:
				seen[u.Key()], urls[r.routeOptions] = r.routeOptions, append(urls[r.routeOptions], u.String())
			case r.allow != "" && r.allow != first.allow:
				r.addObstacle("its routes for %s allow different addresses", u.Key())
			}
		}
		if !slices.Contains(order, r.routeOptions) && len(urls[r.routeOptions]) > 0 {
			order = append(order, r.routeOptions)
		}
		obstacle = cmp.Or(obstacle, r.obstacle)
	}
	if sp.count+len(order) > tree.MaxPorts || len(seen) > site.MaxListed {
		order, obstacle = nil, "it has too many ports or URLs"
	}
	for _, options := range order {
		sp.addRoutePort(options, urls[options], obstacle != "")
	}
	if obstacle != "" {
		sp.c.warnOfSkipped("the routes of the proxy", obstacle+"; the url is only a comment, so add it to the port once the program may be public without that")
	}
}

// schemeRankOf puts routes with HTTPS first. A second route without it usually only redirects.
func schemeRankOf(r *proxyRoute) int {
	if len(r.urls) > 0 && r.urls[0].Secure {
		return 0
	}
	return 1
}

// guessRoutePort returns the port for a route that names none: the service's only port, or else 80.
func (sp *servicePorts) guessRoutePort() int {
	if len(sp.Ports) == 1 && sp.Ports[0].Err == nil && sp.Ports[0].Protocol == "tcp" {
		return sp.Ports[0].Target
	}
	sp.c.addRemark("The proxy took the port from the image. If the program does not listen on port 80, change listen.")
	return 80
}

// addRoutePort gives a port the keys of a route. It uses the declared port with that number if it can, and otherwise adds one.
func (sp *servicePorts) addRoutePort(options routeOptions, urls []string, isComment bool) {
	keys := "url: " + yamlList(urls)
	if len(urls) == 1 {
		keys = "url: " + yamlQuote(urls[0])
	}
	if options.stripPath {
		keys += ", strip_path: true"
	}
	if options.http2 {
		keys += ", http2: true"
	}
	if options.allow != "" {
		keys += ", allow: " + yamlList(strings.Split(options.allow, ","))
	}
	sp.addPort(compose.Port{Target: options.port, Protocol: "tcp"})
	ports := sp.c.findOrAddKey("ports")
	port := ports.findKey(sp.declared[portKey(options.port, "tcp")])
	switch {
	case isComment:
		sp.c.addRemark("For the port %s: %s", port.key, keys)
	case strings.Contains(port.value, "url: ") || options.allow != "" && strings.Contains(port.value, "publish: "):
		name := layout.PortName(options.port, "tcp", func(name string) bool { return ports.findKey(name) != nil })
		sp.count++
		sp.p.portCount++
		sp.c.setKey("ports."+name, fmt.Sprintf("{listen: %d, optional: true, %s}", options.port, keys), nil)
	default:
		port.value = strings.TrimSuffix(port.value, "}") + ", " + keys + "}"
	}
}
