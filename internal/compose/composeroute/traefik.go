package composeroute

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
)

// The labels of Traefik that are converted, or that do not decide who gets through.
const (
	knownTraefikLabels = "traefik.enable traefik.docker.network traefik.swarm.network traefik.*.lbswarm traefik.constraint-label traefik.port traefik.backend " +
		"traefik.http.routers.* traefik.http.services.* traefik.http.middlewares.* traefik.tcp.* traefik.udp.* traefik.tls.stores.*"
	knownRouterOptions  = "rule rulesyntax entrypoints service middlewares priority observability.* tls tls.certresolver tls.domains*"
	knownServiceOptions = "loadbalancer.server.port loadbalancer.healthcheck.* loadbalancer.responseforwarding.*"
	knownServiceValues  = "loadbalancer.server.scheme=http loadbalancer.server.scheme=h2c loadbalancer.passhostheader=true"
)

var traefikVersion1 = lazyregexp.New(`traefik:(v?1([.@-]|$)|maroilles|alpine)`)

type traefik struct {
	*proxy
	static             settings
	provider           settings // the options of the provider that reads labels; nil if the proxy names no provider
	isSwarm            bool
	hasCertificates    bool
	entryPoints        map[string]entryPoint
	defaultEntryPoints []string
	// definitions has what all services and files define, by keys such as "middlewares.auth@docker". The value is nil if
	// two definitions differ, because Traefik then drops both.
	definitions map[string]settings
	owners      map[string]int // how many services have each definition
}

func (f *finder) findTraefikRoutes() {
	t := &traefik{
		proxy: f.findProxy("traefik", "traefik/traefik"), entryPoints: make(map[string]entryPoint),
		definitions: make(map[string]settings), owners: make(map[string]int),
	}
	if traefikVersion1().MatchString(t.self.Image) {
		t.addObstacle("import reads only the routers of Traefik 2 and 3")
	}
	t.static = t.readStaticSettings()
	t.readProvider()
	t.readEntryPoints()
	files := t.readDynamicFiles()
	t.hasCertificates = files.hasSection("tls.certificates") || files.hasSection("tls.stores")
	t.addDefinitions(files, "http.", "@file")
	t.acceptDataMounts(t.static)
	t.acceptDataMounts(files)
	for _, s := range f.services {
		t.acceptDataMounts(s.labels)
		if t.checkEnabled(s).Obstacle == "" {
			t.addDefinitions(s.labels, "traefik.http.", "@docker")
		}
	}
	t.refuseUnreadMounts(knownTraefikMounts)
	for _, s := range f.services {
		t.readLabels(s)
	}
	routers := files.groupByName("http.routers.")
	for _, name := range sortedKeys(routers) {
		t.readRouter(t.self, Route{Obstacle: "import does not convert the router " + name + " in a file of the proxy"}, routers[name], "@file")
	}
}

func (t *traefik) addDefinitions(from settings, prefix, provider string) {
	for _, kind := range []string{"routers.", "middlewares.", "services."} {
		for name, options := range from.groupByName(prefix + kind) {
			key := kind + name + provider
			if earlier, isDefined := t.definitions[key]; isDefined && !maps.Equal(earlier, options) {
				options = nil
			}
			t.definitions[key] = options
			t.owners[key]++
		}
	}
}

// checkEnabled returns a route that has an obstacle unless Traefik certainly reads the labels of a service.
func (t *traefik) checkEnabled(s *service) (r Route) {
	enable, hasLabel := s.labels["traefik.enable"]
	byDefault, hasDefault := t.provider["exposedbydefault"]
	constraint, hasConstraint := t.provider["constraints"]
	inSwarm := 0
	for _, label := range s.Settings.Get("deploy").Get("labels").Items {
		if strings.HasPrefix(strings.ToLower(label.Key), "traefik.") {
			inSwarm++
		}
	}
	switch {
	case hasLabel && !isTrue(enable):
		r.addObstacle("the route is off, because of traefik.enable=%.100s", enable)
		r.isIgnored = isFalse(enable)
	case !hasLabel && hasDefault && !isTrue(byDefault):
		r.addObstacle("the route is off, because the proxy has exposedbydefault=%.100s and %s lacks traefik.enable=true", byDefault, s.Name)
		r.isIgnored = isFalse(byDefault)
	case hasConstraint && !t.meetsConstraint(s):
		r.addObstacle("%s may not meet the proxy's constraint %.100s", s.Name, constraint)
	case t.isSwarm && inSwarm < len(s.listTraefikLabels()):
		r.addObstacle("in a swarm, the proxy reads only deploy.labels")
	case !t.isSwarm && inSwarm > 0:
		r.addObstacle("outside a swarm, the proxy does not read deploy.labels")
	}
	return r
}

func (s *service) listTraefikLabels() []string {
	return slices.DeleteFunc(sortedKeys(s.labels), func(key string) bool { return !strings.HasPrefix(key, "traefik.") })
}

func (t *traefik) meetsConstraint(s *service) bool {
	labels := s.Settings.Get("labels")
	if t.isSwarm {
		labels = s.Settings.Get("deploy").Get("labels")
	}
	mayFail := func(m matcher) bool {
		if m.name != "Label" || len(m.arguments) != 2 || m.arguments[1] == "" {
			return true
		}
		if m.arguments[0] == "com.docker.compose.project" {
			return m.arguments[1] != t.NormalizedName
		}
		return m.arguments[1] != textOrVariable(labels.Get(m.arguments[0]))
	}
	return slices.ContainsFunc(parseRule(t.provider["constraints"]), func(all []matcher) bool { return !slices.ContainsFunc(all, mayFail) })
}

func (t *traefik) readLabels(s *service) {
	common := t.checkEnabled(s)
	common.Obstacle = cmp.Or(t.obstacle, common.Obstacle)
	var unknown Route
	for _, label := range s.listTraefikLabels() {
		if !isListed(knownTraefikLabels, label) && !strings.Contains(t.provider["constraints"], "`"+label+"`") && !common.isIgnored {
			unknown.refuseUnknown("the label", label)
		}
	}
	if unknown.Obstacle != "" {
		t.addRoute(s, unknown)
	}
	t.readTCPRouters(s, common)
	t.checkTarget(&common, s)
	network := cmp.Or(s.labels["traefik.swarm.network"], s.labels["traefik.docker.network"], t.provider["network"])
	if s.network.isOnNetwork(network) && !t.self.network.isOnNetwork(network) && t.self.network.mode != "host" {
		common.addObstacle("the proxy %s is not on the network %.100s, which it uses for %s", t.self.Name, network, s.Name)
	}
	routers, services := s.labels.groupByName("traefik.http.routers."), s.labels.groupByName("traefik.http.services.")
	if len(routers) == 0 && len(services) > 0 && s != t.self {
		t.readRouter(s, common, nil, "@docker")
	}
	for _, name := range sortedKeys(routers) {
		if !t.hasRoom() {
			return
		}
		r := common
		if t.owners["routers."+name+"@docker"] > 1 {
			r.addObstacle("several services define the router %.100s", name)
		}
		t.readLoadBalancer(&r, s, services, routers[name]["service"])
		t.readRouter(s, r, routers[name], "@docker")
	}
}

// readTCPRouters adds the TCP routers at public entry points, which take connections before any HTTP router sees them.
func (t *traefik) readTCPRouters(s *service, common Route) {
	common.addObstacle("url cannot express a TCP router")
	routers := s.labels.groupByName("traefik.tcp.routers.")
	for _, name := range sortedKeys(routers) {
		if t.self.Name != "" && slices.ContainsFunc(t.listEntryPoints(routers[name]), func(e entryPoint) bool { return e.port != 0 || e.options == nil }) {
			for _, r := range common.expandRule(routers[name]["rule"]) {
				t.addRoute(s, r)
			}
		}
	}
}

// readLoadBalancer reads what Traefik calls the service of a router. services has those that s defines.
func (t *traefik) readLoadBalancer(r *Route, s *service, services map[string]settings, name string) {
	name = strings.TrimSuffix(qualifyName(name, "@docker"), "@docker")
	if name == "" && len(services) == 1 {
		name = sortedKeys(services)[0]
	}
	options := services[name]
	if options == nil && (name != "" || len(services) > 0) {
		r.addObstacle("its router does not lead to a port in the labels of %s", s.Name)
		return
	}
	if options != nil && t.definitions["services."+name+"@docker"] == nil {
		r.addObstacle("several services define traefik.http.services.%.100s differently", name)
	}
	for _, option := range sortedKeys(options) {
		if !isListed(knownServiceOptions, option) && !isListed(knownServiceValues, option+"="+options[option]) {
			r.addObstacle("url has nothing like this value of %.100s", option)
		}
	}
	r.HTTP2 = options["loadbalancer.server.scheme"] == "h2c"
	if port, isNamed := options["loadbalancer.server.port"]; isNamed {
		r.parsePort(port)
	} else {
		t.inferPort(r, s, "the label traefik.http.services.NAME.loadbalancer.server.port")
	}
}

// listEntryPoints returns the public entry points of a router. If it has none, it returns one that has an obstacle.
func (t *traefik) listEntryPoints(router settings) (public []entryPoint) {
	names := t.defaultEntryPoints
	if list, isSet := router["entrypoints"]; isSet {
		names = slices.Compact(slices.Sorted(slices.Values(splitList(strings.ToLower(list)))))
	}
	private := entryPoint{obstacle: "the proxy has no entry point " + strconv.Quote(router["entrypoints"])}
	for _, name := range names {
		e, exists := t.entryPoints[name]
		// A public entry point without TLS must not stand in for one that had it.
		isOnlyHTTPS := e.options.hasSection("http.tls") && !slices.ContainsFunc(names, func(name string) bool { return t.entryPoints[name].port == httpsPort })
		if e.port != 0 || isOnlyHTTPS {
			public = append(public, e)
		} else if exists && (private.options == nil || strings.HasSuffix(private.obstacle, notPublished)) {
			private = e
		}
	}
	if public == nil {
		return []entryPoint{private}
	}
	return public
}

// readRouter adds a route for each entry point of a router, and each alternative of its rule.
func (t *traefik) readRouter(s *service, common Route, router settings, provider string) {
	if option := router.findUnlisted(knownRouterOptions); option != "" {
		common.refuseUnknown("the router's option", option)
	}
	priority, err := strconv.Atoi(cmp.Or(router["priority"], "0"))
	if err != nil {
		common.addObstacle("its priority is not a number")
	}
	common.priority = cmp.Or(priority, len(router["rule"]))
	if router["rule"] == "" && t.provider["defaultrule"] == "" && router["middlewares"] == "" {
		common.isIgnored = true // its host is the name of the container
	}
	entryPoints := t.listEntryPoints(router)
	hasTLS := router.hasSection("tls")
	hasPort443 := slices.ContainsFunc(entryPoints, func(e entryPoint) bool { return e.port == httpsPort })
	for _, e := range entryPoints {
		if !t.hasRoom() || hasTLS && hasPort443 && e.port == httpPort { // a router with TLS ignores plain requests
			continue
		}
		r := common
		r.addObstacle("%s", e.obstacle)
		r.URL.Secure = hasTLS || e.port != httpPort || e.options.hasSection("http.tls")
		if hasTLS && e.port == httpPort {
			r.addObstacle("it needs TLS, but the proxy %s serves it publicly only at port 80", t.self.Name)
		}
		if e.options.hasSection("http.redirections") {
			r.isRedirect = !r.URL.Secure
			r.addObstacle("its entry point redirects to another one, where it has no public route")
		}
		if r.URL.Secure && t.hasCertificates && router["tls.certresolver"]+e.options["http.tls.certresolver"] == "" {
			r.addWarning(ownCertificate)
		}
		chain := &middlewareChain{traefik: t, route: &r}
		chain.applyAll(e.options["http.middlewares"]+","+router["middlewares"], provider)
		for _, one := range r.expandRule(router["rule"]) {
			if one.StripPath && chain.strippedPrefix != one.URL.Path {
				one.addObstacle("strip_path removes only the path of the url, and not %.100q", chain.strippedPrefix)
			}
			t.addRoute(s, one)
		}
	}
}
