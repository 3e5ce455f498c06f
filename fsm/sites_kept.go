package fsm

import (
	"cmp"
	"maps"
	"slices"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file lets a host keep the user's own certificate until the cluster has got one for it. The certificate is copied in the
// log entry that removes it from the routes, so no node is ever without it, and the secret may be changed or removed at once.

// keepOwnCertificates copies the certificate of each host that has lost its secret because the routes of t have changed. before
// has the previous routes of t. A new host takes the certificate of the wildcard that has served it.
func (s *state) keepOwnCertificates(t *core.Tree, before []site.Route) {
	if s.oldRulesLackKeptCertificates() {
		return
	}
	hasSameCertificate := func(a, b site.Route) bool { return a.URL == b.URL && a.Secret == b.Secret }
	if !t.Gone() && slices.EqualFunc(before, t.Routes(), hasSameCertificate) {
		return
	}
	routes := View{s: s}.Routes()
	now := site.CertificateNames(routes)
	routes = append(slices.DeleteFunc(routes, func(r site.Route) bool { return r.Tree() == t.Name() }), before...)
	sortRoutesByTree(routes)
	was := site.CertificateNames(routes)
	hosts := maps.Clone(was) // a later part of a batch may give a removed host to another tree
	maps.Copy(hosts, now)
	for _, host := range slices.Sorted(maps.Keys(hosts)) {
		if i, found := s.findSecret(cmp.Or(was[host], was[site.WildcardOf(host)])); found && !site.IsSecret(now[host]) {
			s.copyCertificate(host, s.secrets[i])
		}
	}
}

// copyCertificate makes a secret the certificate of a host, unless the host still has a valid certificate from its CA.
func (s *state) copyCertificate(host string, secret Sealed) {
	own, next := s.sites.Certificate(secret.Name), s.sites.Certificate(host)
	isCurrent := next.Issuer == s.sites.Settings.IssuerFor(host, false) && next.NotAfter > tree.WallTime(s.wall).Time().Unix()
	if isCurrent || own.Error != "" {
		return
	}
	next.Pair = secret
	next.Issuer = ""
	next.NotBefore = own.NotBefore
	next.NotAfter = own.NotAfter
	next.RenewAt = 0
	_ = s.putCertificate(next) // it fails only if the list is full, and then the host waits for its order
}
