package api

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
)

// checkHostAndOrigin keeps other web sites out. A browser lets any web page send requests to this API.
// Two rules stop such requests:
//
//   - The Host must be an IP address, localhost, the node's name or one of Config.Hosts. So a
//     name that an attacker points at this address (DNS rebinding) is refused.
//   - A request that comes from another site according to the browser (Origin, or
//     Sec-Fetch-Site for requests that change something) is refused.
//
// The unix socket needs neither rule: no browser can reach it, and its file mode controls who may use
// it. Both rules also apply on the node's own machine, where a browser has rights without a login.
func (s *Server) checkHostAndOrigin(r *http.Request) *apitype.Problem {
	if isOverUnixSocket(r) {
		return nil
	}
	// Load balancers send any host, or none.
	if !s.isKnownHost(r.Host) && !isPortHealth(r.URL.Path) {
		s.examinations.recordRefusedHost(r.Host)
		return newProblem(http.StatusForbidden, apitype.CodeForbidden, fmt.Sprintf(
			"cannot serve the host %q: call this node by its IP address or by its name %q, or add the host to the names of its API (--api-name)",
			r.Host, s.cfg.Self.Name))
	}
	if origin := r.Header.Get("Origin"); origin != "" && !isSameOrigin(origin, r.Host) {
		return newProblem(http.StatusForbidden, apitype.CodeForbidden, fmt.Sprintf(
			"cannot serve a page of %s: only pages of this node may use its API", origin))
	}
	site := r.Header.Get("Sec-Fetch-Site")
	if r.Method != http.MethodGet && (site == "cross-site" || site == "same-site") {
		return newProblem(http.StatusForbidden, apitype.CodeForbidden,
			"cannot serve a page of another site: only pages of this node may use its API")
	}
	return nil
}

func (s *Server) isKnownHost(hostport string) bool {
	host, _, err := net.SplitHostPort(hostport)
	if err != nil {
		host = strings.TrimSuffix(strings.TrimPrefix(hostport, "["), "]")
	}
	if _, err := netip.ParseAddr(host); err == nil {
		return true
	}
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	is := func(name string) bool { return strings.EqualFold(strings.TrimSuffix(name, "."), host) }
	return s.hosts[host] || slices.ContainsFunc(s.node.MoreHosts(), is)
}

func isSameOrigin(origin, host string) bool {
	u, err := url.Parse(origin)
	return err == nil && u.Host != "" && strings.EqualFold(u.Host, host)
}

// internalHeaders lists the headers that are only for nodes.
var internalHeaders = []string{headerForwarded, headerCaller, headerHere, headerRedirectID, headerRedirectAddr, headerRedirectRights, apitype.HeaderCode}

func dropInternalHeaders(h http.Header) {
	for _, name := range internalHeaders {
		h.Del(name)
	}
}
