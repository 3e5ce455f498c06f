package composeroute

import (
	"fmt"
	"path"
	"strings"
)

// The options of middlewares that do not decide who gets through.
const (
	harmlessMiddlewares = "compress compress.* retry.* redirectscheme.permanent redirectscheme.port stripprefix.forceslash " +
		"headers.customrequestheaders.x-forwarded-proto headers.sslproxyheaders.* headers.hostsproxyheaders"
	responseHeaders = "headers.customresponseheaders.* headers.sts* headers.forcestsheader headers.framedeny headers.customframeoptionsvalue " +
		"headers.contenttypenosniff headers.browserxssfilter headers.*policy headers.accesscontrol* headers.addvaryheader"
	knownPasswordOptions = "basicauth.users basicauth.usersfile basicauth.realm basicauth.removeheader basicauth.headerfield"
)

// maxMiddlewares limits the middlewares of a route, which ends a chain that contains itself, and the options of each.
const maxMiddlewares = 50

// middlewareChain applies Traefik's middlewares to a route.
type middlewareChain struct {
	*traefik
	route          *Route
	count          int
	strippedPrefix string
}

// qualifyName adds a provider to a name that has none. All labels count as the provider docker.
func qualifyName(name, provider string) string {
	if !strings.Contains(name, "@") {
		name += provider
	}
	return strings.Replace(strings.ToLower(name), "@swarm", "@docker", 1)
}

func (c *middlewareChain) applyAll(list, provider string) {
	for _, name := range splitList(list) {
		qualified := qualifyName(name, provider)
		options := c.definitions["middlewares."+qualified]
		c.count++
		switch {
		case c.count > maxMiddlewares || len(options) > maxMiddlewares:
			c.route.addObstacle("it has more than %d middlewares, or options of a middleware", maxMiddlewares)
			return
		case len(options.groupByName("")) != 1:
			c.route.addGuards(fmt.Sprintf("the middleware %.100s", name))
			c.route.addObstacle("the middleware %.100s may restrict access, and the project has no single definition of it that the proxy reads", name)
		case len(options.groupByName("basicauth.")) > 0:
			c.applyPassword(strings.TrimSuffix(qualified, "@docker"), options)
		default:
			for _, option := range sortedKeys(options) {
				c.applyOption(qualified, option, options[option])
			}
		}
	}
}

func (c *middlewareChain) applyOption(qualifiedName, option, value string) {
	name, provider, _ := strings.Cut(qualifiedName, "@")
	switch r := c.route; {
	case isListed(harmlessMiddlewares, option):
	case isListed(responseHeaders, option):
		r.addWarning(droppedHeaders)
	case isListed("redirectscheme.scheme=https headers.sslredirect=true", option+"="+value):
		r.isRedirect = !r.URL.Secure
	case option == "chain.middlewares":
		c.applyAll(value, "@"+provider)
	case option == "stripprefix.prefixes" && !r.StripPath:
		r.StripPath = true
		c.strippedPrefix = strings.TrimSuffix(value, "/")
	case isListed("ipallowlist.sourcerange ipwhitelist.sourcerange", option):
		r.setAllowedNetworks(splitList(value))
	default:
		r.refuseUnknown("the middleware", name+" with "+option)
	}
}

func (c *middlewareChain) applyPassword(name string, options settings) {
	r := c.route
	r.addGuards(passwordGuard)
	users, file := options["basicauth.users"], options["basicauth.usersfile"]
	if option := options.findUnlisted(knownPasswordOptions); option != "" {
		r.refuseUnknown("the middleware", name+" with "+option)
	}
	if header := options["basicauth.headerfield"]; header != "" && !strings.EqualFold(header, "X-Forwarded-User") {
		r.addObstacle("basic_auth names the user in X-Forwarded-User, so a client could forge the header %.100s", header)
	}
	switch {
	case isListed("${*}", users): // the name may be a part of a hash, so it is not shown
		r.Users = Users{Origin: "the middleware " + name}
		r.addObstacle("the users of the middleware %.100s have a variable without a value; set it, or write each $ of a hash as $$", name)
	case file == "":
		r.setUsers(Users{Origin: "the middleware " + name}, strings.ReplaceAll(users, ",", "\n"))
	case users == "":
		c.readUsersFile(r, path.Join("/", file))
	default:
		r.addObstacle("the middleware %.100s has both users and usersfile; put all users into one secret for basic_auth", name)
	}
}
