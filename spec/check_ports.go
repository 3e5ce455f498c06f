package spec

import (
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// portChecker checks the ports of a tree, and makes the paths in uses absolute.
type portChecker struct {
	*checker
	addresses       []tree.Address
	addressesByPath map[string][]tree.Address
	numbers         tree.Numbers
	urlOwners       map[string]string // the IDs of addresses, by site.URL.Key
}

func (c *checker) checkPorts(children []*draft) {
	p := portChecker{checker: c, addressesByPath: make(map[string][]tree.Address), numbers: make(tree.Numbers), urlOwners: make(map[string]string)}
	for _, check := range []func(parent string, d *draft){p.checkDeclaredPorts, p.checkPortVariables, p.checkSites} {
		if len(c.errs) == 0 { // a port with an error is left out, which must not cause a second error
			p.forEachChild(c.tree, children, check)
		}
	}
}

func (c *portChecker) forEachChild(parent string, children []*draft, check func(parent string, d *draft)) {
	for _, d := range children {
		c.path = parent + "/" + d.spec.ID
		check(parent, d)
		c.forEachChild(c.path, d.children, check)
	}
}

// checkDeclaredPorts checks the ports of a child and adds their addresses to c.addresses.
func (c *portChecker) checkDeclaredPorts(_ string, d *draft) {
	if len(d.program.Ports) == 0 || len(c.addresses) > tree.MaxAddresses {
		return
	}
	at, child := d.nodeFor("ports"), d.toSpec()
	own := child.Addresses(c.path)
	c.addresses = append(c.addresses, own...)
	for _, a := range own {
		c.addressesByPath[a.Path] = append(c.addressesByPath[a.Path], a)
	}
	if len(c.addresses) > tree.MaxAddresses || len(d.program.Ports) > tree.MaxPorts {
		c.addError(at, "", "too many ports: a child has %d at most, and a cluster %d", tree.MaxPorts, tree.MaxAddresses)
		return
	}
	for i, p := range d.program.Ports {
		switch n := at.pairs[i].value; {
		case p.At == 0 && p.Inside == 0 && d.program.HasOwnNetwork():
			c.addError(n, "write listen: 80 for the port inside the container", "ports.%s needs at or listen", p.Name)
		case p.At == 0 && p.Inside == 0:
			c.addError(n, "add at: 8080; only a container with a network of its own may leave it out", "ports.%s needs at", p.Name)
			return // its listen would cause further errors
		case p.Each && child.EachNode:
			c.addError(n, "leave it out: the address leads to the instance on the client's own node", "ports.%s: each needs instances with numbers, and those of each_node have none", p.Name)
		case p.Proxy && p.Protocol != "":
			c.addError(n, "leave it out", "ports.%s: proxy is for TCP only", p.Name)
		}
	}
	for i := range own {
		if pair, _ := at.get(own[i].Name); !c.claimPortNumbers(pair.value, &own[i]) {
			return
		}
	}
}

// claimPortNumbers reserves the port numbers of an address. If a number is too high or already taken, it
// reports an error and returns false.
func (c *portChecker) claimPortNumbers(n *node, a *tree.Address) bool {
	switch number, owner := c.numbers.Claim(a); {
	case max(a.At, a.Publish) > tree.MaxPort:
		c.addError(n, "begin with a lower port", "ports.%s: %s would have a port above %d", a.Name, a.Path, tree.MaxPort)
	case owner == a:
		c.addError(n, "give listen a different port, or leave it out and have the program listen on $(PORT)", "ports.%s: the program cannot listen on %d, since the node listens there", a.Name, number)
	case owner != nil:
		c.addError(n, "choose another port", "ports.%s: %d belongs to %s", a.Name, number, owner.ID())
	default:
		return true
	}
	return false
}

// checkPortVariables checks the variables that the ports and uses of a child set, and the health checks
// that refer to them. It also makes the paths in uses absolute.
func (c *portChecker) checkPortVariables(parent string, d *draft) {
	at, names := d.nodeFor("uses"), d.program.Variables()
	if len(d.program.Uses) > tree.MaxUses {
		c.addError(at, "", "a child uses %d ports at most", tree.MaxUses)
		return
	}
	for i, name := range names {
		if _, set := d.env[name]; set {
			c.addError(d.nodeFor("env"), "leave it out; if the program needs a fixed port, set listen", "env has %s, which ports or uses set", name)
		} else if slices.Contains(names[:i], name) {
			c.addError(d.nodeFor("ports"), "rename one of them", "ports and uses set the variable %s twice", name)
		}
		if pair, is := at.get(name); is && d.program.Uses[name] != "" {
			d.program.Uses[name] = c.resolveUse(parent, pair)
			c.checkUseIsReachable(d, pair)
		}
	}
	for _, key := range []string{"probe", "readiness", "liveness"} {
		if check := d.nodeFor(key); check != d.node {
			c.checkHealthTargets(key, check, d)
		}
	}
}

// checkUseIsReachable reports a use of a port that only containers reach, by a program that is no such container.
func (c *portChecker) checkUseIsReachable(d *draft, p pair) {
	use := d.program.Uses[p.key.text]
	path, _, _ := strings.Cut(use, ":")
	switch a := tree.FindAddress(c.addressesByPath[path], use); {
	case a == nil || d.program.HasOwnNetwork():
	case a.At == 0:
		c.addError(p.value, "add at to that port", "uses.%s: %s has no at, so only containers reach it", p.key.text, a.ID())
	case a.IsOfPool() && (d.program.Container != nil || a.Protocol == tree.ProtocolUDP):
		c.addError(p.value, "run this child from an image, without network: host",
			"uses.%s: only containers with a network of their own, and programs without an image over TCP, reach the named pool %s", p.key.text, a.Path)
	}
}

// resolveUse returns the value of one entry of uses with an absolute path. It reports an error if the
// entry names no port.
func (c *portChecker) resolveUse(parent string, p pair) string {
	use := p.value.text
	if !tree.ValidUse(use) {
		c.addError(p.value, "such as store, store:redis or data/postgres", "uses.%s: %q names no child", p.key.text, textutil.Shorten(use, maxQuoted))
		return use
	}
	for _, full := range []string{use, parent + "/" + use, c.tree + "/" + use} {
		path, _, _ := strings.Cut(full, ":")
		if tree.FindAddress(c.addressesByPath[path], full) != nil || c.exposesPorts(path) {
			return full
		}
	}
	name, _, _ := strings.Cut(use, ":")
	if path, fault := c.resolvePath(parent, name); fault == "" && tree.TreeName(path) != c.tree {
		return use // in another tree, which may not exist yet
	}
	hint := "no child of this tree has ports"
	var ids []string
	for i := range min(len(c.addresses), 4) { // one more than the hint names
		ids = append(ids, strings.TrimPrefix(c.addresses[i].ID(), c.tree+"/"))
	}
	if ids != nil {
		hint = "this tree has " + joinFirstThree(ids)
	}
	c.addError(p.value, hint, "uses.%s: there is no port %q", p.key.text, textutil.Shorten(use, maxQuoted))
	return use
}

// exposesPorts reports whether the child at path gets ports from its image, which are not known before apply.
func (c *portChecker) exposesPorts(path string) bool {
	d := c.paths[path]
	return d != nil && d.templateOrSelf().container.Expose
}

// checkHealthTargets reports a health check whose address has a variable that nothing sets, or that
// would connect to the node's listener instead of the program.
func (c *portChecker) checkHealthTargets(key string, check *node, d *draft) {
	for _, p := range check.pairs {
		if !slices.Contains([]string{"tcp", "http", "grpc"}, p.key.text) {
			continue
		}
		host, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(p.value.text, "http://"), "https://"), "/")
		if m := endsInVariable.FindStringSubmatch(host); m != nil && !d.expandsEnv() && !slices.Contains(d.program.Variables(), m[2]) {
			if _, err := url.Parse("//" + host); err != nil || p.key.text != "http" {
				c.addError(p.value, "add ports: {http: 8080}, or uses", "%s.%s: nothing sets $(%s)", key, p.key.text, textutil.Shorten(m[2], maxQuoted))
			}
		}
		for _, port := range d.program.Ports {
			if !d.program.HasOwnNetwork() && strings.Replace(host, "localhost", tree.Localhost, 1) == port.HostPort() {
				c.addError(p.value, "write 127.0.0.1:$("+port.Variable()+")", "%s.%s: the node listens on %s, not the program", key, p.key.text, host)
			}
		}
	}
}

var (
	// endsInVariable matches an address whose port is a variable, or that consists of one variable.
	endsInVariable = regexp.MustCompile(`(^|:)\$\((\w+)\)$`)
	portVariable   = regexp.MustCompile(`:\$\(\w+\)(/|$)`)
	hostVariable   = regexp.MustCompile(`^\$\(\w+\)$`)
)

// withPlaceholderPorts replaces the variables in an address or URL with example values, so that its
// syntax can be checked.
func withPlaceholderPorts(s string) string {
	return hostVariable.ReplaceAllString(portVariable.ReplaceAllString(s, ":1$1"), "localhost:1")
}

// addressSchema returns the schema of an address that either matches pattern or contains a variable.
func addressSchema(pattern string) map[string]any {
	return map[string]any{"type": "string", "anyOf": []any{map[string]any{"pattern": pattern}, map[string]any{"pattern": `(^|:)\$\(\w+\)(/|$)`}}}
}
