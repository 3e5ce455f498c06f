package composedeploy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/https/site"
	"github.com/selfware/selfware/tree"
)

// This file compares the addresses that visitors can reach before and after a deploy.

// addLostSites lists the addresses and the restrictions that go away.
func (l *riskList) addLostSites() {
	before, after := l.Running.Routes(), l.Next.Routes()
	for _, old := range before {
		l.addLostAddress(old, after)
		if now, isServed := findRoute(after, old.URL); isServed {
			l.addLostRestrictions(old.URL, old, now)
			continue
		}
		// The pages may have moved to another URL of the service, or to its published port.
		successor := site.Route{Address: old.Address}
		for _, now := range after {
			if serviceOf(now) == serviceOf(old) && now.RedirectTo == "" && (successor.Host == "" || now.Path == old.Path) {
				successor = now
			}
		}
		l.addLostRestrictions(old.URL, old, successor)
	}
	for _, now := range after { // a longer path takes requests away from a restricted route
		if old, wasServed := findRoute(before, now.URL); wasServed && now.RedirectTo == "" {
			l.addLostRestrictions(now.URL, old, now)
		}
	}
}

// addLostAddress lists the URL of a route if none of the routes in after answers it, not even with a redirect.
func (l *riskList) addLostAddress(old site.Route, after []site.Route) {
	remedy := adviseSetting(serviceOf(old), fmt.Sprintf("url: %q", old.URL))
	if old.RedirectTo != "" {
		remedy = adviseSetting(serviceOf(old), fmt.Sprintf("url: %q, redirect_from: %q", old.RedirectTo, old.Host))
	}
	answers := func(r site.Route) bool { return r.HasPath(old.Path) && (r.Secure || !old.Secure) }
	switch ofHost := listRoutesOfHost(after, old.Host); {
	case len(ofHost) == 0:
		l.add("the host name "+old.Host+" is no longer served", remedy)
	case !slices.ContainsFunc(ofHost, answers):
		l.add(old.URL.String()+" is no longer served", remedy)
	}
}

// addClosedPorts lists the published ports of a worker that no worker publishes any more.
func (l *riskList) addClosedPorts(old *tree.ChildSpec) {
	if old == nil {
		return
	}
	for _, port := range old.Program.Ports {
		isSame := func(p tree.Port) bool {
			return p.Publish == port.Publish && (p.Protocol == port.Protocol || p.Protocol == tree.ProtocolBoth)
		}
		isKept := slices.ContainsFunc(l.Next.Children, func(c tree.ChildSpec) bool { return slices.ContainsFunc(c.Program.Ports, isSame) })
		servesURLs := (port.Publish == 80 || port.Publish == 443) && len(l.Next.Routes()) > 0
		if port.Publish != 0 && !isKept && !servesURLs {
			l.add(fmt.Sprintf("port %d of %s is no longer published", port.Publish, old.ID),
				fmt.Sprintf("keep `%d:%d` in its ports, and give that port no url", port.Publish, max(port.Inside, port.Listen)))
		}
	}
}

func (l *riskList) addLostRestrictions(u site.URL, old, now site.Route) {
	if old.RedirectTo != "" {
		return
	}
	advise := func(setting string) string {
		if service := l.Services[serviceOf(now)]; service != nil {
			_, port, _ := strings.Cut(now.Address, ":")
			if !service.Settings.Get("x-selfware").Get("ports").Get(port).Get("url").IsNull {
				return "put `" + setting + "` beside the url of the port " + port + " of " + serviceOf(now)
			}
		}
		return adviseSetting(serviceOf(now), setting)
	}
	if limitsAddresses(old) && !limitsAddresses(now) {
		l.add(u.Key()+" loses its list of allowed addresses", advise(`allow: ["`+strings.Join(old.Allow, `", "`)+`"]`))
	}
	if old.BasicAuth != "" && now.BasicAuth == "" {
		l.add(u.Key()+" loses its password", advise("basic_auth: "+old.BasicAuth))
	}
}

func limitsAddresses(r site.Route) bool {
	return len(r.Allow) > 0 && !slices.Contains(r.Allow, "0.0.0.0/0")
}

func serviceOf(r site.Route) string {
	path, _, _ := strings.Cut(r.Address, ":")
	return path[strings.LastIndex(path, "/")+1:]
}

// listRoutesOfHost returns the routes that name a host, or else the routes of its wildcard.
func listRoutesOfHost(routes []site.Route, host string) []site.Route {
	if !slices.ContainsFunc(routes, func(r site.Route) bool { return r.Host == host }) {
		host = site.WildcardOf(host)
	}
	return slices.DeleteFunc(slices.Clone(routes), func(r site.Route) bool { return r.Host != host })
}

// findRoute returns the route that passes the requests for a URL to a service.
func findRoute(routes []site.Route, u site.URL) (found site.Route, ok bool) {
	for _, r := range listRoutesOfHost(routes, u.Host) {
		if r.RedirectTo == "" && r.HasPath(u.Path) && len(r.Path) >= len(found.Path) {
			found = r
		}
	}
	return found, found.Host != ""
}

func (l *riskList) addPublishedPorts(old, now *tree.ChildSpec) {
	if now.Program.Container != nil && !now.Program.HasOwnNetwork() && (old == nil || old.Program.HasOwnNetwork()) {
		l.add("all ports of "+now.ID+" become open on its machine", "remove `network_mode: host`")
	}
	for _, port := range now.Program.Ports {
		if port.Publish == 0 || publishesPort(old, port) {
			continue
		}
		keys := fmt.Sprintf("listen: %d, optional: true", max(port.Inside, port.Listen))
		if port.Protocol == tree.ProtocolUDP {
			keys += ", protocol: udp"
		}
		remedy := adviseSetting(now.ID, "ports: {"+port.Name+": {"+keys+"}}")
		if len(now.Sites) > 0 { // that entry could replace the port of the url
			remedy = fmt.Sprintf("publish it only as `127.0.0.1:%d:%d`", port.Publish, max(port.Inside, port.Listen))
		}
		l.add(fmt.Sprintf("port %d of %s becomes published on all nodes", port.Publish, now.ID), remedy)
	}
}

// publishesPort reports whether a worker, which may be nil, publishes the same number and protocol as port.
func publishesPort(c *tree.ChildSpec, port tree.Port) bool {
	return c != nil && slices.ContainsFunc(c.Program.Ports, func(p tree.Port) bool { return p.Publish == port.Publish && p.Protocol == port.Protocol })
}
