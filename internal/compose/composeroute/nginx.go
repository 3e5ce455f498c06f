package composeroute

import (
	"cmp"
	"crypto/sha1"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/compose"
)

// The settings of nginx-proxy that are converted, or that do not decide who gets through.
const (
	knownNginxVariables = "TZ DEBUG DOCKER_HOST DEFAULT_HOST DEFAULT_EMAIL DHPARAM_* ENABLE_IPV6 PREFER_IPV6_NETWORK ENABLE_HTTP[23] HSTS " +
		"HTTPS_METHOD NON_GET_REDIRECT SSL_POLICY LOG_* DISABLE_ACCESS_LOGS RESOLVERS SHA1_UPSTREAM_NAME TRUST_DOWNSTREAM_PROXY ACME_HTTP_CHALLENGE_*"
	knownNginxMounts     = "/usr/share/nginx/html /usr/share/nginx/html/* /etc/nginx/dhparam /etc/nginx/dhparam/* /etc/acme.sh"
	knownNginxDirectives = "client_max_body_size client_body_buffer_size *_timeout server_tokens gzip gzip_* " +
		"proxy_buffer* proxy_busy_buffers_size proxy_request_buffering"
	knownNginxLabels = "http2.enable http3.enable keepalive loadbalance non-get-redirect"
	// routeVariables are the variables of a service that can change where nginx-proxy serves it, and to whom.
	routeVariables      = "VIRTUAL_HOST* VIRTUAL_P* VIRTUAL_DEST NETWORK_ACCESS EXTERNAL_HTTP*_PORT"
	knownRouteVariables = "VIRTUAL_HOST VIRTUAL_PORT VIRTUAL_PATH"
	knownRouteValues    = "VIRTUAL_PROTO=http VIRTUAL_DEST= VIRTUAL_DEST=/ NETWORK_ACCESS=external EXTERNAL_HTTP_PORT=80 EXTERNAL_HTTPS_PORT=443"
)

const (
	nginxCertificates = "/etc/nginx/certs"
	nginxPasswords    = "/etc/nginx/htpasswd"
)

// nginxFiller matches comments, and the block with which acme-companion answers the CA.
var nginxFiller = lazyregexp.New(`(?m)(^|;)\s*#.*|location \^~ /\.well-known/acme-challenge/ \{[^{}]*\}`)

type nginxProxy struct {
	*proxy
	hasCertificates bool
	// passwordFiles has the files of users, and whether a route uses each.
	passwordFiles map[string]bool
}

func (f *finder) findNginxRoutes() {
	p := &nginxProxy{
		proxy:         f.findProxy("nginx-proxy", "nginxproxy/nginx-proxy nginx-proxy/nginx-proxy jwilder/nginx-proxy"),
		passwordFiles: make(map[string]bool),
	}
	p.refuseSetting("the variable", p.self.env.findUnlisted(knownNginxVariables))
	if len(p.self.Command.Words) > 0 {
		p.refuseSetting("the key", "command")
	}
	for _, m := range p.mounts {
		p.checkMount(m)
	}
	first := len(f.routes)
	for _, s := range f.services {
		if p.self.network.CanReach(s.network) { // the missing variables may declare a route
			p.addObstacle("%s", s.envDoubt)
		}
		p.readVirtualHosts(s)
	}
	for _, name := range sortedKeys(p.passwordFiles) {
		if !p.passwordFiles[name] {
			p.addObstacle("the password file %s of the proxy %s belongs to no route that import knows", name, p.self.Name)
		}
	}
	for _, r := range f.routes[first:] {
		r.Obstacle = cmp.Or(p.obstacle, r.Obstacle)
	}
}

func (p *nginxProxy) checkMount(m *mount) {
	if isListed(harmlessMounts+" "+knownNginxMounts, m.target) {
		return
	}
	isCertificates, isPasswords := paths.IsWithin(m.target, nginxCertificates), paths.IsWithin(m.target, nginxPasswords)
	if !isCertificates && !isPasswords && !paths.IsWithin(m.target, "/etc/nginx/vhost.d") && !paths.IsWithin(m.target, "/etc/nginx/conf.d") {
		p.refuseSetting("the mount", m.target)
		return
	}
	p.hasCertificates = p.hasCertificates || isCertificates
	files, err := p.listMountedFiles(m.target)
	isAbsent := len(files) == 0 && (err == nil || errors.Is(err, fs.ErrNotExist))
	if (err != nil || isAbsent) && !(isAbsent && p.belongsToCompanion(m)) {
		p.addObstacle("import cannot see what the proxy %s has in %s, which may ask for a password or restrict access", p.self.Name, m.target)
	}
	for _, name := range files {
		switch {
		case isPasswords:
			p.passwordFiles[name] = false
		case !isCertificates:
			p.checkConfigFile(name)
		case isListed("ca.crt *.ca.crt", path.Base(name)):
			p.addObstacle("with %s, the proxy %s asks for the certificates of clients", name, p.self.Name)
		}
	}
}

// belongsToCompanion reports whether a folder is there for acme-companion to fill, and no other service writes to it.
func (p *nginxProxy) belongsToCompanion(m *mount) (belongs bool) {
	definition := p.Other.Get("volumes").Get(m.volume)
	isForeign := mayBeSet(definition.Get("external")) || !definition.Get("driver_opts").IsNull
	if isForeign || !isListed(nginxCertificates+" /etc/nginx/vhost.d /etc/nginx/conf.d", m.target) || m.volume == "" && m.target != nginxCertificates {
		return false
	}
	for _, s := range p.services {
		mayWrite := !s.Settings.Get("volumes_from").IsNull || slices.ContainsFunc(s.Mounts, func(other compose.Mount) bool {
			return other.Source == m.file+m.volume && !other.IsReadOnly
		})
		if s == p.self || !mayWrite {
			continue
		}
		if !isListed(companionImages, path.Base(repositoryOf(s.Image))) {
			return false
		}
		belongs = true
	}
	return belongs
}

func (p *nginxProxy) checkConfigFile(name string) {
	text, err := p.readMountedFile(name)
	if err != nil {
		p.addObstacle("%v", err)
	}
	if strings.HasSuffix(name, "_location_override") { // even an empty file removes the route
		p.refuseSetting("the file", name)
	}
	for statement := range strings.SplitSeq(nginxFiller().ReplaceAllString(text, "$1"), ";") {
		if words := strings.Fields(statement); len(words) > 0 && !isListed(knownNginxDirectives, words[0]) {
			p.refuseSetting("the directive", words[0]+" in "+name)
		}
	}
}

func (p *nginxProxy) readVirtualHosts(s *service) {
	if s.env["VIRTUAL_HOST_MULTIPORTS"] != "" {
		p.addRoute(s, Route{Obstacle: describeUnknown("the variable", "VIRTUAL_HOST_MULTIPORTS")})
	}
	if s.env["VIRTUAL_HOST"] == "" {
		return
	}
	common := p.readRouteVariables(s)
	for _, host := range splitList(s.env["VIRTUAL_HOST"]) {
		r := common
		r.setAddress(host, s.env["VIRTUAL_PATH"])
		r.priority = len(r.prefix)
		ofHost := path.Join(nginxPasswords, host)
		for _, name := range []string{fmt.Sprintf("%s_%x", ofHost, sha1.Sum([]byte(r.prefix))), ofHost} {
			if _, exists := p.passwordFiles[name]; exists && p.hasRoom() {
				p.passwordFiles[name] = true
				p.readUsersFile(&r, name)
				break
			}
		}
		p.addRoute(s, r)
	}
}

func (p *nginxProxy) readRouteVariables(s *service) (r Route) {
	for _, name := range sortedKeys(s.env) {
		assignment := name + "=" + s.env[name]
		if isListed(routeVariables, name) && !isListed(knownRouteVariables, name) && !isListed(knownRouteValues, assignment) {
			r.refuseUnknown("the variable", assignment)
		}
	}
	for _, label := range sortedKeys(s.labels) {
		if option, found := strings.CutPrefix(label, "com.github.nginx-proxy.nginx-proxy."); found && !isListed(knownNginxLabels, option) {
			r.refuseUnknown("the label", label)
		}
	}
	r.StripPath = s.env["VIRTUAL_DEST"] == "/"
	ordersCertificate := s.env["LETSENCRYPT_HOST"]+s.env["ACME_HOST"] != ""
	method := cmp.Or(s.env["HTTPS_METHOD"], p.self.env["HTTPS_METHOD"])
	r.URL.Secure = method != "nohttps" && (ordersCertificate || p.hasCertificates || method+s.env["CERT_NAME"] != "")
	if r.URL.Secure && !ordersCertificate {
		r.addWarning(ownCertificate)
	}
	p.checkUsualPort(&r)
	p.checkTarget(&r, s)
	if port := s.env["VIRTUAL_PORT"]; port != "" {
		r.parsePort(port)
	} else {
		p.inferPort(&r, s, "the variable VIRTUAL_PORT")
	}
	return r
}
