package composeroute

import (
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/site"
)

// checkHosts checks the routes of each host against each other, and removes redirects and duplicates.
func checkHosts(routes []*Route) []*Route {
	routes = removeRedirects(routes)
	served := slices.DeleteFunc(slices.Clone(routes), func(r *Route) bool { return r.isIgnored })
	for _, inner := range served {
		for _, outer := range served {
			if inner.Obstacle == "" && outer.Obstacle == "" && inner.URL.Host == outer.URL.Host {
				inner.checkOverlap(outer)
			}
		}
	}
	// Without a route, its requests would go to another route of its host, which may lead to the pages that it protected.
	for _, closed := range slices.DeleteFunc(slices.Clone(served), func(r *Route) bool { return r.Obstacle == "" }) {
		for _, r := range served {
			if r.Obstacle == "" && mayShareHost(r, closed) {
				r.addObstacle("a route of %s for %s is not converted, and may protect this one: %s",
					closed.Service, cmp.Or(closed.URL.Key(), "any host"), closed.Obstacle)
			}
		}
	}
	return removeDuplicates(routes)
}

func mayShareHost(a, b *Route) bool {
	covers := func(wide, host string) bool {
		return wide == "" || wide == host || site.IsWildcard(wide) && strings.HasSuffix(host, wide[1:])
	}
	return covers(a.URL.Host, b.URL.Host) || covers(b.URL.Host, a.URL.Host)
}

// removeRedirects removes the redirects to HTTPS, which the nodes send by themselves, and the HTTP routes that they hide.
// If no HTTPS route takes the place of such a route, it stays with an obstacle.
func removeRedirects(routes []*Route) (kept []*Route) {
	hasHTTPS := make(map[string]bool)
	for _, r := range routes {
		hasHTTPS[r.URL.Host] = hasHTTPS[r.URL.Host] || r.URL.Secure
	}
	for _, r := range routes {
		isHidden := r.Obstacle == "" && !r.URL.Secure && slices.ContainsFunc(routes, func(other *Route) bool {
			return other.isRedirect && !other.isIgnored && other.priority >= r.priority && mayShareHost(r, other)
		})
		if r.isRedirect && (r.URL.Host == "" || hasHTTPS[r.URL.Host]) || isHidden && r.hasSecureTwin(routes) {
			continue
		}
		if r.isRedirect || isHidden {
			r.addObstacle("the proxy redirects it to HTTPS, but has no such route for HTTPS")
		}
		kept = append(kept, r)
	}
	return kept
}

func (r *Route) hasSecureTwin(routes []*Route) bool {
	return slices.ContainsFunc(routes, func(other *Route) bool {
		return other.URL.Secure && !other.isIgnored && other.URL.Host == r.URL.Host && other.prefix == r.prefix
	})
}

// checkOverlap adds an obstacle if the nodes would divide the requests between r and a route around it differently than
// the proxy did. The nodes take the longest path, and match whole segments.
func (r *Route) checkOverlap(outer *Route) {
	if !strings.HasPrefix(r.prefix, outer.prefix) || r.Service == outer.Service && r.Options == outer.Options {
		return
	}
	endsWithSlash := strings.HasSuffix(r.prefix, "/")
	switch {
	case r.URL.Path == outer.URL.Path:
		r.addObstacle("%s has a different route for %s", outer.Service, r.URL.Key())
	case r.priority <= outer.priority:
		r.addObstacle("the route for %s has at least its priority, but the nodes take the longest path", outer.URL.Key())
	case !endsWithSlash && !outer.keepsAllOf(r.Restrictions):
		r.addObstacle("the proxy also restricts paths such as %s.php, but a url matches only whole segments", r.prefix)
	case endsWithSlash && !r.keepsAllOf(outer.Restrictions):
		r.addObstacle("the url would also match %s, which the proxy restricts", r.URL.Path)
	case endsWithSlash || r.owner == outer.owner && r.Port == outer.Port:
	case r.owner != outer.owner && r.owner.mayForwardTo(outer.owner):
		r.addObstacle("%s may guard %s at paths such as %s.php, but a url matches only whole segments", r.Service, outer.Service, r.prefix)
	default:
		r.addWarning("a url matches only whole segments, so paths such as %s.php now go to the route with the shorter path", r.prefix)
	}
}

// keepsAllOf reports whether r refuses every client that other refuses.
func (r Restrictions) keepsAllOf(other Restrictions) bool {
	return (other.Allow == "" || other.Allow == r.Allow) && (other.Users == Users{} || other.Users == r.Users)
}

// removeDuplicates joins the routes that differ only in their scheme. HTTPS wins.
func removeDuplicates(routes []*Route) (unique []*Route) {
	type identity struct {
		service, key string
		options      Options
		hasObstacle  bool
	}
	seen := make(map[identity]*Route)
	for _, r := range routes {
		id := identity{r.Service, r.URL.Key(), r.Options, r.Obstacle != ""}
		if first := seen[id]; first == nil {
			seen[id] = r
			unique = append(unique, r)
		} else if r.URL.Secure && !first.URL.Secure {
			r.addGuards(first.Guards...)
			*first = *r
		} else {
			first.addGuards(r.Guards...)
		}
	}
	return unique
}
