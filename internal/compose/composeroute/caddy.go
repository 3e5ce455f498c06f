package composeroute

import (
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
)

// The settings of caddy-docker-proxy that are converted, or that do not decide who gets through.
const (
	knownCaddyVariables = "CADDY_INGRESS_NETWORKS CADDY_ADMIN CADDY_DOCKER_LOG_* CADDY_DOCKER_*_INTERVAL CADDY_DOCKER_NO_SCOPE " +
		"CADDY_DOCKER_PROXY_SERVICE_TASKS CADDY_DOCKER_PROCESS_CADDYFILE CADDY_DOCKER_SCAN_STOPPED_CONTAINERS"
	knownCaddyMounts     = "/data /data/* /config /config/caddy /certs /certs/* /etc/caddy/certs"
	knownCaddyOptions    = "email acme_ca acme_dns admin debug log log.* grace_period"
	knownCaddyDirectives = "reverse_proxy reverse_proxy.flush_interval reverse_proxy.health_* encode encode.* log log.* " +
		"tls tls.dns tls.ca tls.protocols tls.resolvers"
)

var (
	caddyBlockSuffix = lazyregexp.New(`^(_\d+)?$`)
	caddyUpstreams   = lazyregexp.New(`^\{\{\s*upstreams\s*(http|h2c)?\s*(\d*)\s*\}\}$`)
)

func (f *finder) findCaddyRoutes() {
	p := f.findProxy("caddy-docker-proxy", "lucaslorentz/caddy-docker-proxy")
	p.checkCaddy()
	first := len(f.routes)
	for _, s := range f.services {
		blocks := s.labels.groupByName("caddy")
		for _, suffix := range sortedKeys(blocks) {
			if caddyBlockSuffix().MatchString(suffix) {
				p.readCaddyBlock(s, "caddy"+suffix, blocks[suffix])
			}
		}
	}
	for _, r := range f.routes[first:] { // any service can have global options
		r.Obstacle = cmp.Or(p.obstacle, r.Obstacle)
	}
}

func (p *proxy) checkCaddy() {
	p.addObstacle("%s", p.self.envDoubt)
	for _, word := range p.self.Command.Words {
		if name, _, _ := strings.Cut(word, "="); name != "docker-proxy" {
			p.refuseSetting("the argument", cmp.Or(name, `""`))
		}
	}
	for _, name := range sortedKeys(p.self.env) {
		if strings.HasPrefix(name, "CADDY_") && !isListed(knownCaddyVariables, name) {
			p.refuseSetting("the variable", name)
		}
	}
	for _, config := range p.Other.Get("configs").Items { // in a swarm, a config with the label caddy is a Caddyfile
		if !config.Get("labels").IsNull {
			p.addObstacle("%s", describeUnknown("the config", config.Key))
		}
	}
	p.refuseUnreadMounts(knownCaddyMounts)
}

// readCaddyBlock reads the labels that begin with name. They are a site, a snippet or global options.
func (p *proxy) readCaddyBlock(s *service, name string, block settings) {
	addresses := splitList(block[""])
	delete(block, "")
	if len(addresses) == 0 {
		if option := block.findUnlisted(knownCaddyOptions); option != "" {
			p.addObstacle("%s", describeUnknown("the label", name+"."+option+" of "+s.Name))
		}
		return
	}
	if len(addresses) == 1 && isListed("(*)", addresses[0]) { // a snippet works only through import, which is an obstacle
		return
	}
	common := readCaddyDirectives(s, name, block)
	p.checkTarget(&common, s)
	ingress := splitList(cmp.Or(s.labels["caddy_ingress_network"], p.self.env["CADDY_INGRESS_NETWORKS"]))
	isShared := func(name string) bool { return s.network.isOnNetwork(name) && p.self.network.isOnNetwork(name) }
	if len(ingress) > 0 && !slices.ContainsFunc(ingress, isShared) {
		common.addObstacle("%s shares no ingress network with the proxy %s", s.Name, p.self.Name)
	}
	for _, address := range addresses {
		r := common
		rest, isPlain := strings.CutPrefix(strings.TrimPrefix(address, "https://"), "http://")
		rest, _, hasPath := strings.Cut(rest, "/")
		host, port, hasPort := strings.Cut(rest, ":")
		r.URL.Secure = !isPlain && port != "80"
		if hasPath || hasPort && port != "80" && (isPlain || port != "443") {
			r.addObstacle("url cannot express the address %.100s", address)
		}
		r.setAddress(host, "")
		p.checkUsualPort(&r)
		p.addRoute(s, r)
	}
}

func readCaddyDirectives(s *service, name string, block settings) (r Route) {
	var users []string
	var usersLabel string
	hasHeaders := false
	for _, key := range sortedKeys(block) {
		directive, user, _ := strings.Cut(key, ".")
		switch isPassword := isListed("basicauth basic_auth", directive); {
		case isPassword && cmp.Or(usersLabel, directive) == directive && (user != "" || slices.Contains([]string{"", "*", "/*"}, block[key])):
			usersLabel = directive
			if user != "" {
				users = append(users, user+":"+block[key])
			}
		case directive == "header":
			hasHeaders = true
		case !isListed(knownCaddyDirectives, key):
			r.refuseUnknown("the directive", key)
		}
	}
	if usersLabel != "" {
		r.setUsers(Users{Origin: "the labels " + name + "." + usersLabel + " of " + s.Name}, strings.Join(users, "\n"))
	}
	if hasHeaders {
		r.addWarning(droppedHeaders)
	}
	if block["tls"] != "" && !strings.Contains(block["tls"], "@") {
		r.addWarning(ownCertificate)
	}
	upstream := caddyUpstreams().FindStringSubmatch(block["reverse_proxy"])
	if upstream == nil {
		r.addObstacle("the label %s.reverse_proxy is not {{upstreams PORT}}", name)
		return r
	}
	r.HTTP2 = upstream[1] == "h2c"
	r.parsePort(cmp.Or(upstream[2], "80"))
	return r
}
