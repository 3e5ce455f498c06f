package importer

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/https/site"
	"github.com/selfware/selfware/tree"
)

// This file reads the routes of Traefik, Caddy and nginx-proxy. Whatever it does not understand is an obstacle, because it may
// restrict access.

// labelGroups has the labels with a common prefix: by the name that follows the prefix, and then by the rest of the key.
type labelGroups map[string]map[string]string

// readLabels returns the labels of a service, with their keys in lower case.
func (s *composeService) readLabels() map[string]string {
	labels := make(map[string]string)
	for _, item := range slices.Concat(s.Settings.Get("labels").Items, s.Settings.Get("deploy").Get("labels").Items) {
		labels[strings.ToLower(item.Key)] = strings.TrimSpace(item.Text)
	}
	return labels
}

func (g labelGroups) addLabels(labels map[string]string, prefix string) labelGroups {
	for key, value := range labels {
		if rest, found := strings.CutPrefix(key, prefix); found {
			name, option, _ := strings.Cut(rest, ".")
			if g[name] == nil {
				g[name] = make(map[string]string)
			}
			g[name][option] = value
		}
	}
	return g
}

func splitList(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }

// parseRoutePort sets the port of a route, unless text is empty.
func (r *proxyRoute) parseRoutePort(text string) {
	if number, _ := parseCount(text); number >= 1 && number <= tree.MaxPort {
		r.port = number
	} else if text != "" {
		r.addObstacle("%q is not a port", truncateText(text))
	}
}

// listMiddlewares returns Traefik's middlewares, which any service can define.
func (p *composeProject) listMiddlewares() labelGroups {
	all := make(labelGroups)
	for _, s := range p.services {
		all.addLabels(s.readLabels(), "traefik.http.middlewares.")
	}
	return all
}

func (s *composeService) readTraefikRoutes(middlewares labelGroups) (routes []*proxyRoute) {
	labels := s.readLabels()
	if strings.EqualFold(labels["traefik.enable"], "false") {
		return nil
	}
	routers, services := make(labelGroups).addLabels(labels, "traefik.http.routers."), make(labelGroups).addLabels(labels, "traefik.http.services.")
	for _, name := range slices.Sorted(maps.Keys(routers)) {
		router, r := routers[name], new(proxyRoute)
		r.readTraefikRule(router["rule"], r.readTraefikOptions(router))
		r.readTraefikService(services, router["service"])
		for _, middleware := range splitList(router["middlewares"]) {
			r.readMiddleware(middleware, middlewares[strings.TrimSuffix(strings.ToLower(middleware), "@docker")])
		}
		routes = append(routes, r)
	}
	if len(routers) == 0 && len(services) > 0 {
		routes = append(routes, &proxyRoute{obstacle: "its host name comes from Traefik's default rule"})
	}
	return routes
}

// readTraefikOptions checks the options of a router, and reports whether it is for HTTPS.
func (r *proxyRoute) readTraefikOptions(router map[string]string) (isSecure bool) {
	entryPoints := splitList(strings.ToLower(router["entrypoints"]))
	isSecure = len(entryPoints) == 0
	for _, name := range entryPoints {
		if matchesRegexp(`^(web-?secured?|https|secure)$`, name) {
			isSecure = true
		} else if !matchesRegexp(`^(web|http)$`, name) {
			r.addObstacle("the entry point %s may not be public", truncateText(name))
		}
	}
	for _, option := range slices.Sorted(maps.Keys(router)) {
		if matchesRegexp(`^tls(\.certresolver|\.domains.*)?$`, option) {
			isSecure = isSecure || router[option] != "false"
		} else if !matchesRegexp(`^(rule|rulesyntax|entrypoints|service|middlewares|priority|observability\..*)$`, option) {
			r.addObstacle("url has nothing like the router's option %s", truncateText(option))
		}
	}
	return isSecure
}

// readTraefikRule reads a rule with alternative hosts, which may be joined by && with alternative path prefixes.
func (r *proxyRoute) readTraefikRule(rule string, isSecure bool) {
	const matcher = "(Host|PathPrefix)\\(([^()]*)\\)"
	arguments := map[string][]string{}
	for _, m := range cachedRegexp(matcher).FindAllStringSubmatch(rule, site.MaxListed) {
		arguments[m[1]] = append(arguments[m[1]], splitList(strings.NewReplacer("`", "", `"`, "").Replace(m[2]))...)
	}
	const hosts, paths = `(Host|\(Host(\|\|Host)*\))`, `(PathPrefix|\(PathPrefix(\|\|PathPrefix)*\))`
	shape := strings.Join(strings.Fields(cachedRegexp(matcher).ReplaceAllString(rule, "$1")), "")
	if !matchesRegexp(`^(Host(\|\|Host)*|`+hosts+`(&&`+paths+`)?|`+paths+`&&`+hosts+`|\(Host&&PathPrefix\))$`, shape) {
		r.addObstacle("url cannot express the rule %q", truncateText(rule))
	}
	if len(arguments["PathPrefix"]) == 0 {
		arguments["PathPrefix"] = []string{""}
	}
	for _, host := range arguments["Host"][:min(len(arguments["Host"]), site.MaxListed+1)] {
		for _, prefix := range arguments["PathPrefix"][:min(len(arguments["PathPrefix"]), site.MaxListed+1)] {
			r.addURL(isSecure, host+prefix)
		}
	}
	if len(r.urls) == 0 {
		r.addObstacle("the rule %q has no host", truncateText(rule))
	}
}

func (r *proxyRoute) readTraefikService(services labelGroups, name string) {
	service := services[strings.TrimSuffix(strings.ToLower(name), "@docker")]
	if name == "" && len(services) == 1 {
		service = slices.Collect(maps.Values(services))[0]
	}
	if service == nil && (name != "" || len(services) > 0) {
		r.addObstacle("the labels do not say which port the router leads to")
	}
	for _, option := range slices.Sorted(maps.Keys(service)) {
		switch value := service[option]; {
		case option == "loadbalancer.server.port":
			r.parseRoutePort(value)
		case option == "loadbalancer.server.scheme" && (value == "http" || value == "h2c"):
			r.http2 = value == "h2c"
		case option == "loadbalancer.passhostheader" && value == "true", strings.HasPrefix(option, "loadbalancer.healthcheck."):
		default:
			r.addObstacle("url has nothing like %s=%s", truncateText(option), truncateText(value))
		}
	}
}

func (r *proxyRoute) readMiddleware(name string, options map[string]string) {
	isKnown := len(options) > 0
	for option, value := range options {
		switch {
		case matchesRegexp(`^(compress|redirectscheme)(\.|$)`, option):
		case option == "stripprefix.prefixes":
			r.stripPath = true
			isKnown = isKnown && !slices.ContainsFunc(r.urls, func(u site.URL) bool { return u.Path != strings.TrimSuffix(value, "/") })
		case matchesRegexp(`^ip(allow|white)list\.sourcerange$`, option) && r.allow == "" && areNetworks(splitList(value)):
			r.allow = strings.Join(splitList(value), ",")
		default:
			isKnown = false
		}
	}
	if !isKnown {
		r.addObstacle("url has nothing like the middleware %s, which may restrict access", truncateText(name))
	}
}

func areNetworks(list []string) bool {
	isBad := func(text string) bool { _, err := site.ParseNetwork(text); return err != nil }
	return len(list) > 0 && len(list) <= site.MaxListed && !slices.ContainsFunc(list, isBad)
}

// readCaddyRoutes reads the labels of caddy-docker-proxy.
func (s *composeService) readCaddyRoutes() (routes []*proxyRoute) {
	blocks := make(labelGroups).addLabels(s.readLabels(), "caddy")
	for _, suffix := range slices.Sorted(maps.Keys(blocks)) {
		if !matchesRegexp(`^(_\d+)?$`, suffix) {
			continue
		}
		block, r := blocks[suffix], new(proxyRoute)
		for _, address := range splitList(block[""]) {
			hostAndPath, isPlain := strings.CutPrefix(strings.TrimPrefix(address, "https://"), "http://")
			r.addURL(!isPlain, hostAndPath)
		}
		upstream := cachedRegexp(`^\{\{\s*upstreams\s*(http|h2c)?\s*(\d*)\s*\}\}$`).FindStringSubmatch(block["reverse_proxy"])
		if upstream == nil || len(r.urls) == 0 {
			r.addObstacle("the labels caddy%s are more than a host and its reverse_proxy", suffix)
		} else {
			r.http2 = upstream[1] == "h2c"
			r.parseRoutePort(cmp.Or(upstream[2], "80"))
		}
		for _, directive := range slices.Sorted(maps.Keys(block)) {
			if !slices.Contains([]string{"", "reverse_proxy", "encode", "log", "tls"}, directive) {
				r.addObstacle("url has nothing like the directive %s, which may restrict access", truncateText(directive))
			}
		}
		routes = append(routes, r)
	}
	return routes
}

// readVirtualHosts reads the variables of nginx-proxy.
func (s *composeService) readVirtualHosts() []*proxyRoute {
	env, r := make(map[string]string), new(proxyRoute)
	for _, v := range s.Environment {
		env[v.Name] = v.Value
	}
	if env["VIRTUAL_HOST"]+env["VIRTUAL_HOST_MULTIPORTS"] == "" {
		return nil
	}
	isSecure := env["LETSENCRYPT_HOST"]+env["ACME_HOST"]+env["CERT_NAME"] != ""
	for _, host := range splitList(env["VIRTUAL_HOST"]) {
		r.addURL(isSecure, host+env["VIRTUAL_PATH"])
	}
	r.parseRoutePort(env["VIRTUAL_PORT"])
	r.stripPath = env["VIRTUAL_DEST"] == "/"
	for _, usual := range [][2]string{{"VIRTUAL_HOST_MULTIPORTS", ""}, {"VIRTUAL_PROTO", "http"}, {"VIRTUAL_DEST", "/"}, {"NETWORK_ACCESS", "external"}} {
		if value := env[usual[0]]; value != "" && value != usual[1] {
			r.addObstacle("url has nothing like %s=%s", usual[0], truncateText(value))
		}
	}
	for _, label := range slices.Sorted(maps.Keys(s.readLabels())) {
		if strings.HasPrefix(label, "com.github.nginx-proxy.nginx-proxy.ssl_verify_client") {
			r.addObstacle("url cannot ask for the certificates of clients")
		}
	}
	return []*proxyRoute{r}
}
