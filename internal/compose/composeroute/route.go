package composeroute

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/syntax/composeenv"
	"github.com/selfware/selfware/internal/syntax/htpasswd"
)

// Route leads the requests for one host and path to a service.
type Route struct {
	// Service is the name of the service that declares the route.
	Service string
	// URL has no host if the host is not known. The route may then match any host.
	URL site.URL
	Options
	// Obstacle says why the route must not become a url. It is empty if the route may.
	Obstacle string
	// Warnings say what the user should check although the route becomes a url.
	Warnings []string
	// Guards names the settings that restrict access to the route, or may do so, whether or not they can be converted.
	Guards []string

	owner      *service
	prefix     string // the path as the proxy has it, which matches by characters and not by segments
	priority   int    // among the routes that match a request, the proxy takes the highest
	isIgnored  bool   // the proxy does not read the route, so it protects nothing
	isRedirect bool   // the route only redirects from HTTP to HTTPS
}

// Options is what the routes of one port of a child must have in common.
type Options struct {
	Port             int // 0 if it is not known
	StripPath, HTTP2 bool
	Restrictions
}

// Restrictions says which clients get through. The zero value admits everybody.
type Restrictions struct {
	Allow string // networks, separated by commas
	Users Users
}

// Users says where the names and password hashes of a route are. At most one field is set.
type Users struct {
	File   string // an absolute path
	Origin string // such as "the middleware auth"
}

// Input is a project, with access to what it refers to.
type Input struct {
	*compose.Project
	// ReadFile returns the text of a file. It must limit the size of all files together.
	ReadFile  func(path string) (string, error)
	LookUpEnv composeenv.LookUp
}

// finder holds the state of one call of Find.
type finder struct {
	Input
	services []*service
	routes   []*Route
	files    map[string]fileContent // by absolute path
	doubt    string                 // an obstacle for all routes
}

// Find returns the routes of a project. Among those without an obstacle, no two have the same host and path.
func Find(in Input) []*Route {
	f := &finder{Input: in, files: make(map[string]fileContent)}
	for _, problem := range in.Problems {
		if !problem.IsHarmless {
			f.addDoubt("a part of the project was not read: %s", problem.What)
		}
	}
	networks := ReadNetworks(in.Project)
	for _, s := range in.Services {
		f.services = append(f.services, f.readService(s, networks[s.Name]))
	}
	f.findTraefikRoutes()
	f.findCaddyRoutes()
	f.findNginxRoutes()
	for _, r := range f.routes {
		r.addObstacle("%s", f.doubt)
	}
	return checkHosts(f.routes)
}

func (f *finder) addDoubt(format string, args ...any) {
	f.doubt = cmp.Or(f.doubt, fmt.Sprintf(format, args...))
}

// hasRoom reports whether another route may be added.
func (f *finder) hasRoom() bool {
	if len(f.routes) >= site.MaxRoutes {
		f.addDoubt("the project has more than %d routes", site.MaxRoutes)
	}
	return len(f.routes) < site.MaxRoutes
}

func (f *finder) addRoute(s *service, r Route) {
	if r.URL.Secure && site.IsWildcard(r.URL.Host) && !site.IsPrivate(r.URL.Host) {
		r.addObstacle("a wildcard needs the key certificate")
	}
	if f.hasRoom() {
		r.Service, r.owner = s.Name, s
		f.routes = append(f.routes, &r)
	}
}

// addObstacle keeps the first obstacle of the route. An empty text is no obstacle.
func (r *Route) addObstacle(format string, args ...any) {
	if r.Obstacle == "" {
		r.Obstacle = fmt.Sprintf(format, args...)
	}
}

func (r *Route) addWarning(format string, args ...any) {
	if warning := fmt.Sprintf(format, args...); !slices.Contains(r.Warnings, warning) {
		r.Warnings = append(slices.Clip(r.Warnings), warning) // copies of a route share the earlier warnings
	}
}

// addGuards adds to Guards, up to a number that a message can still list.
func (r *Route) addGuards(guards ...string) {
	const maxGuards = 20
	for _, guard := range guards {
		if len(r.Guards) < maxGuards && !slices.Contains(r.Guards, guard) {
			r.Guards = append(slices.Clip(r.Guards), guard) // copies of a route share the earlier guards
		}
	}
}

// refuseUnknown adds an obstacle for a setting of the route that is not known to be harmless.
func (r *Route) refuseUnknown(kind, name string) {
	r.addGuards(fmt.Sprintf("%s %.100s", kind, name))
	r.addObstacle("%s", describeUnknown(kind, name))
}

func describeUnknown(kind, name string) string {
	return fmt.Sprintf("import cannot convert %s %.100s, which may restrict access", kind, name)
}

func (r *Route) setAddress(host, prefix string) {
	name, err := site.ParseHost(host)
	if err != nil {
		r.addObstacle("%.100q cannot be a url: %v", host, err)
		return
	}
	r.URL.Host, r.prefix = name, cmp.Or(prefix, "/")
	u, err := site.ParseURL("http://" + name + prefix)
	if err != nil || r.prefix[0] != '/' {
		r.addObstacle("url cannot express the path %.100q", prefix)
		return
	}
	r.URL.Path = u.Path
}

const passwordGuard = "the password (`basic_auth`)"

// setUsers makes the route ask for a password. lines has the users in the format of htpasswd.
func (r *Route) setUsers(users Users, lines string) {
	r.addGuards(passwordGuard)
	if r.Users != (Users{}) && r.Users != users {
		r.addObstacle("it asks for two passwords")
	}
	r.Users = users
	if _, err := htpasswd.Parse([]byte(lines)); err != nil {
		r.addObstacle("basic_auth cannot use the passwords of %s: %v", users.File+users.Origin, err)
	}
}

func (r *Route) setAllowedNetworks(list []string) {
	allow := strings.Join(list, ",")
	r.addGuards(fmt.Sprintf("the address list (`allow: [%.500s]`)", allow))
	switch {
	case len(list) == 0 || len(list) > site.MaxListed:
		r.addObstacle("allow takes 1 to %d networks", site.MaxListed)
		return
	case r.Allow != "" && r.Allow != allow:
		r.addObstacle("it has two address lists")
	}
	for _, text := range list {
		if _, err := site.ParseNetwork(text); err != nil {
			r.addObstacle("allow cannot have %.100q: %v", text, err)
			return
		}
	}
	r.Allow = allow
}

// Warnings that all kinds of proxy can cause.
const (
	droppedHeaders = "the proxy added headers to the answers, and the nodes do not; let the program send them"
	ownCertificate = "the proxy may have used your own certificate, but the cluster will order one; add the key certificate to keep yours"
)
