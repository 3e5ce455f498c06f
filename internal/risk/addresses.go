package risk

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// This file compares the addresses that visitors can reach before and after a deploy.

// addLostSites lists the addresses and the restrictions that go away.
func (l *comparer) addLostSites() {
	before, after := l.Running.Routes(), l.Next.Routes()
	for _, old := range before {
		l.addLostAddress(old, after)
		if now, isServed := site.FindRoute(after, old.URL); isServed {
			l.addLostRestrictions(old.URL, old, now)
			continue
		}
		// The pages may have moved to another URL of the worker, or to its published port.
		successor := site.Route{Address: old.Address}
		for _, now := range after {
			if l.workerOf(now) == l.workerOf(old) && now.RedirectTo == "" && (successor.Host == "" || now.Path == old.Path) {
				successor = now
			}
		}
		if successor.Host != "" || opensPorts(l.before[l.workerOf(old)], l.after[l.workerOf(old)]) {
			l.addLostRestrictions(old.URL, old, successor)
		}
	}
	for _, now := range after { // a longer path takes requests away from a restricted route
		if old, wasServed := site.FindRoute(before, now.URL); wasServed && now.RedirectTo == "" {
			l.addLostRestrictions(now.URL, old, now)
		}
	}
}

// addBypasses lists the new published ports of a worker that lead to the same program port as a restricted URL.
func (l *comparer) addBypasses(name string) {
	ports := l.after[name].Program.Ports
	for _, published := range ports {
		if published.Publish == 0 || publishesPort(l.runningWorker(name), published) {
			continue
		}
		for _, r := range l.Next.Routes() {
			isSamePort := func(p tree.Port) bool {
				number := max(p.Listen, p.Inside)
				return strings.HasSuffix(r.Address, ":"+p.Name) && number != 0 && number == max(published.Listen, published.Inside)
			}
			if r.IsRestricted() && l.workerOf(r) == name && published.Protocol != tree.ProtocolUDP && slices.ContainsFunc(ports, isSamePort) {
				l.risks.AddHarmful(URLOpened, fmt.Sprintf("port %d of %s shows the pages of %s without its restrictions", published.Publish, name, r.Key()),
					l.advice.AdviseClosing(l.after[name], published))
			}
		}
	}
}

// opensPorts reports whether a worker begins to publish a port, or leaves its own network. now is nil if it is removed.
func opensPorts(old, now *tree.ChildSpec) bool {
	isNew := func(port tree.Port) bool { return port.Publish != 0 && !publishesPort(old, port) }
	return now != nil && (slices.ContainsFunc(now.Program.Ports, isNew) || old.Program.HasOwnNetwork() && !now.Program.HasOwnNetwork())
}

// publishesPort reports whether a worker, which may be nil, publishes the same number and protocol as port.
func publishesPort(c *tree.ChildSpec, port tree.Port) bool {
	return c != nil && slices.ContainsFunc(c.Program.Ports, func(p tree.Port) bool { return p.Publish == port.Publish && p.Protocol == port.Protocol })
}

// addLostAddress lists the URL of a route if none of the routes in after answers it, not even with a redirect.
func (l *comparer) addLostAddress(old site.Route, after []site.Route) {
	remedy := l.advice.AdviseSetting(l.workerOf(old), fmt.Sprintf("url: %q", old.URL))
	if old.RedirectTo != "" {
		remedy = l.advice.AdviseSetting(l.workerOf(old), fmt.Sprintf("url: %q, redirect_from: %q", old.RedirectTo, old.Host))
	}
	answers := func(r site.Route) bool { return r.HasPath(old.Path) && (r.Secure || !old.Secure) }
	switch ofHost := site.ListRoutesOfHost(after, old.Host); {
	case len(ofHost) == 0:
		l.risks.AddMild(AddressLost, "the host name "+old.Host+" is no longer served", remedy)
	case !slices.ContainsFunc(ofHost, answers):
		l.risks.AddMild(AddressLost, old.URL.String()+" is no longer served", remedy)
	}
}

// addClosedPorts lists the published ports of running workers that no worker publishes any more.
func (l *comparer) addClosedPorts(names []string) {
	var published []tree.Port
	l.Next.EachProgram(func(_ string, p *tree.Program) {
		published = append(published, slices.DeleteFunc(slices.Clone(p.Ports), func(port tree.Port) bool { return port.Publish == 0 })...)
	})
	hasURL := len(l.Next.Routes()) > 0
	for _, name := range names {
		for _, port := range l.before[name].Program.Ports {
			isSame := func(p tree.Port) bool {
				return p.Publish == port.Publish && (p.Protocol == port.Protocol || p.Protocol == tree.ProtocolBoth)
			}
			servesURLs := (port.Publish == 80 || port.Publish == 443) && hasURL
			if port.Publish != 0 && !slices.ContainsFunc(published, isSame) && !servesURLs {
				l.risks.AddMild(AddressLost, fmt.Sprintf("port %d of %s is no longer published", port.Publish, name), l.advice.AdvisePublishing(port))
			}
		}
	}
}

func (l *comparer) addLostRestrictions(u site.URL, old, now site.Route) {
	if old.RedirectTo != "" {
		return
	}
	if limitsAddresses(old) && !limitsAddresses(now) {
		l.risks.AddHarmful(URLOpened, u.Key()+" loses its list of allowed addresses",
			l.adviseRouteSetting(now, `allow: ["`+strings.Join(old.Allow, `", "`)+`"]`))
	}
	if old.BasicAuth != "" && now.BasicAuth == "" {
		l.risks.AddHarmful(URLOpened, u.Key()+" loses its password", l.adviseRouteSetting(now, "basic_auth: "+old.BasicAuth))
	}
	if old.BasicAuth != "" && now.BasicAuth != "" && old.Secure && !now.Secure {
		l.risks.AddHarmful(URLOpened, "the passwords for "+u.Key()+" begin to travel unencrypted", "keep https:// in its url")
	}
}

func (l *comparer) adviseRouteSetting(r site.Route, setting string) string {
	_, port, _ := strings.Cut(r.Address, ":")
	return l.advice.AdvisePortSetting(l.workerOf(r), port, setting)
}

func (l *comparer) workerOf(r site.Route) string {
	path, _, _ := strings.Cut(r.Address, ":")
	return l.nameWorker(path)
}

func limitsAddresses(r site.Route) bool {
	return len(r.Allow) > 0 && !slices.Contains(r.Allow, "0.0.0.0/0")
}
