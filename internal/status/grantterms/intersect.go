package grantterms

import (
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/base/site"
)

// Intersect returns the terms of next, with the limits of old added back. It returns false if no terms have the limits of
// both, for example because they name different trees.
func Intersect(old, next Terms) (Terms, bool) {
	t := next
	oldRole, _ := access.ParseRole(old.Role) // a node has accepted both roles
	nextRole, _ := access.ParseRole(next.Role)
	role := min(oldRole, nextRole)
	t.Role, t.Tree, t.As, t.Hosts = role.String(), cmp.Or(next.Tree, old.Tree), cmp.Or(next.As, old.As), ""
	if role == access.Admin {
		t.Hosts = intersectHosts(old, next)
	}
	if old.For != "" && (next.For == "" || old.lifetime() < next.lifetime()) {
		t.For = old.For
	}
	t.Local = old.Local && next.Local
	if old.From == "" || next.From != "" && !isWithin(next.From, old.From) {
		t.From = old.From
	}
	t.Print = next.Print && (old.Print || old.needsCredential())
	if old.expiresWhenUnused() && t.For == "" {
		t.Print = false // only a login expires when it is not used
	}
	return t, len(ListLostLimits(old, t))+len(ListLostLimits(next, t)) == 0
}

// intersectHosts returns the host names that two admins may both add. An admin of the whole cluster may add any.
func intersectHosts(a, b Terms) string {
	if a.Tree == "" || b.Tree == "" {
		return cmp.Or(a.Hosts, b.Hosts)
	}
	var hosts []string
	for _, host := range slices.Concat(b.listHosts(), a.listHosts()) {
		if site.IsGranted(a.listHosts(), host) && site.IsGranted(b.listHosts(), host) && !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	return strings.Join(hosts, ",")
}
