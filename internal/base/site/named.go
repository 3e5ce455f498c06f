package site

import (
	"slices"
	"strings"
)

// This file has the rules for the URLs of named pools. Such a URL is one route with a wildcard, however many names the pool has.
// The proxy takes the name from the host of each request.

// NameVariable is the first label of a host that makes a URL Named.
const NameVariable = "$(SELFWARE_INSTANCE)"

// HostOfName returns the host that a name has below a wildcard.
func HostOfName(wildcard, name string) string { return name + strings.TrimPrefix(wildcard, "*") }

// NameInHost returns the first label of a host.
func NameInHost(host string) string {
	name, _, _ := strings.Cut(host, ".")
	return name
}

// AddressFor returns the ID of the address that gets the requests for a name. Only a Named route depends on the name.
func (r *Route) AddressFor(name string) string {
	if !r.Named {
		return r.Address
	}
	pool, port, _ := strings.Cut(r.Address, ":")
	return pool + "/" + name + ":" + port
}

// CertifiedPerName returns the wildcards below which each name needs a certificate of its own. The names below any other
// wildcard share one certificate, which comes from a secret or from the private CA.
func (s *Settings) CertifiedPerName(routes []Route) map[string]bool {
	var wildcards map[string]bool
	for i := range routes {
		if r := &routes[i]; r.Named && r.Secure && !s.issuesWildcard(r.Host) {
			if wildcards == nil {
				wildcards = make(map[string]bool)
			}
			wildcards[r.Host] = true
		}
	}
	for i := range routes {
		if r := &routes[i]; r.Secure && (r.Secret != "" || !r.Named) {
			delete(wildcards, r.Host)
		}
	}
	return wildcards
}

// issuesWildcard reports whether the cluster can get a wildcard certificate that clients accept. An ACME server would need a
// challenge through DNS, and clients refuse a wildcard such as *.localhost, which has only one other label.
func (s *Settings) issuesWildcard(wildcard string) bool {
	return s.IssuerFor(HostOfName(wildcard, "name"), false) == PrivateCA && strings.Count(wildcard, ".") > 1
}

// DropCertificatesOfRemovedNames removes the certificate of each host below a Named route whose instance does not exist.
func (t *Table) DropCertificatesOfRemovedNames(certificates map[string]KeyPair, exists func(instance string) bool) {
	inFiles := CertificateNames(t.Routes)
	named := slices.DeleteFunc(slices.Clone(t.Routes), func(r Route) bool { return !r.Named })
	for host := range certificates { // order-free: each is removed alone
		isAbove := func(r Route) bool { return r.Host == WildcardOf(host) }
		hasName := func(r Route) bool { return isAbove(r) && exists(r.Child()+"/"+NameInHost(host)) }
		if !IsSecret(host) && inFiles[host] == "" && slices.ContainsFunc(named, isAbove) && !slices.ContainsFunc(named, hasName) {
			delete(certificates, host)
		}
	}
}
