package composeroute

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
)

const companionImages = "acme-companion letsencrypt-nginx-proxy-companion"

// IsProxyImage reports whether an image does nothing but serve the routes of other containers, or get their certificates.
func IsProxyImage(image string) bool {
	return isListed("traefik caddy-docker-proxy nginx-proxy "+companionImages, path.Base(repositoryOf(image)))
}

// repositoryOf returns the name of an image without its tag and digest.
func repositoryOf(image string) string {
	image, _, _ = strings.Cut(image, "@")
	folder, last := path.Split(image)
	name, _, _ := strings.Cut(last, ":")
	return folder + name
}

// hasOfficialImage reports whether the service runs one of the repositories unchanged, from any registry that mirrors it.
func (f *finder) hasOfficialImage(s *service, repositories string) bool {
	name := strings.TrimPrefix(repositoryOf(s.Image), "docker.io/")
	if _, rest, _ := strings.Cut(name, "/"); strings.Contains(rest, "/") {
		name = rest
	}
	return isListed(repositories, strings.TrimPrefix(name, "library/")) && !slices.ContainsFunc(f.services, func(builder *service) bool {
		return builder.HasBuild && repositoryOf(builder.Image) == repositoryOf(s.Image)
	})
}

// proxy is the service that serves the routes of one kind. It has no settings if the project has no such service.
type proxy struct {
	*finder
	self   *service
	mounts []*mount
	// obstacle applies to all routes of the proxy.
	obstacle string
}

func (p *proxy) addObstacle(format string, args ...any) {
	p.obstacle = cmp.Or(p.obstacle, fmt.Sprintf(format, args...))
}

// refuseSetting adds an obstacle for a setting of the proxy that is not known to be harmless, unless name is empty.
func (p *proxy) refuseSetting(kind, name string) {
	if name != "" {
		p.addObstacle("%s", describeUnknown(kind, name+" of "+p.self.Name))
	}
}

// findProxy returns the service whose image has a name, and checks what all kinds of proxy have in common.
func (f *finder) findProxy(name, repositories string) *proxy {
	p := &proxy{finder: f}
	for _, s := range f.services {
		switch {
		case path.Base(repositoryOf(s.Image)) != name:
		case p.self == nil:
			p.self = s
		default:
			p.addObstacle("import cannot tell whether the proxy %s or %s serves it", p.self.Name, s.Name)
		}
	}
	if p.self == nil {
		p.self = &service{Service: &compose.Service{Settings: new(compose.Value)}}
		p.addObstacle("no service of the project has the image %s, so import cannot see whether the proxy was public", name)
	}
	switch s := p.self; {
	case !f.hasOfficialImage(s, name+" "+repositories):
		p.addObstacle("the proxy %s does not use the official image, and its own image may restrict access", s.Name)
	case !s.isStarted():
		p.addObstacle("the proxy %s is not started: its profile is not active, or it has no replicas", s.Name)
	case s.network.NotPublished != "":
		p.addObstacle("the proxy %s is not public: %s", s.Name, s.network.NotPublished)
	case s.network.mode != "" && !isListed("host bridge default", s.network.mode):
		p.addObstacle("the proxy %s has network_mode: %.100s, which may not be public", s.Name, s.network.mode)
	case s.Command.Err != nil || s.Settings.Get("command").UnsetVariable != "":
		p.addObstacle("the command of the proxy %s has an error, or a variable without a value", s.Name)
	}
	for _, key := range []string{"entrypoint", "volumes_from", "pre_start", "post_start", "working_dir"} {
		if !p.self.Settings.Get(key).IsNull {
			p.refuseSetting("the key", key)
		}
	}
	p.listMounts()
	return p
}

func (s *service) isStarted() bool {
	return s.IsEnabled && s.Settings.Get("scale").Text != "0" && s.Settings.Get("deploy").Get("replicas").Text != "0"
}

// The ports at which the nodes serve a url. A firewall or another proxy often guards any other port.
const (
	httpPort  = 80
	httpsPort = 443
)

const notPublished = "is not published"

// findPublicPort returns the port of the machine, 80 or 443, at which all its addresses lead to a port of the proxy.
// Otherwise it returns an obstacle.
func (p *proxy) findPublicPort(inside int) (outside int, obstacle string) {
	ports := p.self.Ports
	if p.self.network.mode == "host" {
		ports = []compose.Port{{Target: inside, Published: inside, Count: 1, Protocol: "tcp", From: new(compose.Value)}}
	}
	why := notPublished
	for _, port := range ports {
		offset := inside - port.Target
		if port.Err != nil || port.Protocol != "tcp" || port.Published == 0 || offset < 0 || offset >= port.Count {
			continue
		}
		switch number, unset := port.Published+offset, cmp.Or(port.From.UnsetVariable, port.From.Get("host_ip").UnsetVariable); {
		case unset != "":
			why = "depends on ${" + unset + "}, which has no value"
		case port.HostIP.IsValid():
			why = fmt.Sprintf("is published only on %s, and the nodes listen on all addresses", port.HostIP)
		case number != httpPort && number != httpsPort:
			why = fmt.Sprintf("is published as port %d, which may be less public than 80 and 443", number)
		default:
			outside = max(outside, number)
		}
	}
	if outside == 0 {
		return 0, fmt.Sprintf("port %d of the proxy %s %s", inside, p.self.Name, why)
	}
	return outside, ""
}

// checkUsualPort checks that the proxy is public at the usual port for the scheme of a route.
func (p *proxy) checkUsualPort(r *Route) {
	inside := httpPort
	if r.URL.Secure {
		inside = httpsPort
	}
	_, obstacle := p.findPublicPort(inside)
	r.addObstacle("%s", obstacle)
}
