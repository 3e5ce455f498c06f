package relay

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// This file chooses the port of a run for the requests to a URL. The proxy has the routes of the newest revision, while the run
// may be from another revision, in which the name and the number of that port belong to something else.

// choosePort returns the index of the port that gets the client of q, or -1.
//
// A URL leads to the port that has it in the run's own revision. A URL that the revision lacks leads to the port that q names,
// but not if only other ports have URLs there. New settings of a site apply at once if its URL stays with its port. Otherwise the
// run never gets a client that its own revision would refuse.
func (x *run) choosePort(q question) int {
	named := x.findPort(q)
	if q.Route == nil || len(x.Sites) == 0 {
		return named
	}
	own := x.findSite(func(s tree.Site) bool { return hasURL(s, q.Route.URL) })
	hasSameURL := own != nil
	if !hasSameURL && named >= 0 {
		own = x.findSite(func(s tree.Site) bool { return s.Port == x.Ports[named].Name })
	}
	if own == nil {
		return -1
	}
	i := slices.IndexFunc(x.Ports, func(p tree.Port) bool { return p.Name == own.Port })
	switch {
	case hasSameURL && i == named:
	case admitsMore(q.Route, own.Allow, own.BasicAuth):
		return -1
	case i != named && (own.StripPath != q.Route.StripPath || own.HTTP2 != q.Route.HTTP2): // it would misread the request
		return -1
	}
	return i
}

func (x *run) findSite(matches func(tree.Site) bool) *tree.Site {
	if i := slices.IndexFunc(x.Sites, matches); i >= 0 {
		return &x.Sites[i]
	}
	return nil
}

// hasURL reports whether a site has the host and the path of u, with either scheme.
func hasURL(s tree.Site, u site.URL) bool {
	_, key, _ := strings.Cut(u.String(), "://")
	return slices.ContainsFunc(s.URLs, func(text string) bool {
		_, rest, _ := strings.Cut(text, "://")
		return rest == key
	})
}

// admitsMore reports whether a route may admit a client that these restrictions refuse.
func admitsMore(r *site.Route, allow []string, basicAuth string) bool {
	return site.AllowsMore(r.Allow, allow) || basicAuth != "" && r.BasicAuth != basicAuth
}
