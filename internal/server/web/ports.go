package web

import (
	"net"
	"slices"
	"strconv"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// maxPortLinks is the number of nodes to which a published port is linked.
const maxPortLinks = 3

type portRow struct {
	Shape          shape
	Path, Name     string
	Address, State string
	Published      [maxPortLinks]link
}

// addPortsBlock lists ports. A published port is linked to the first of the given nodes that take connections.
func (p *page) addPortsBlock(addresses []tree.Address, nodes []*fsm.Node) {
	var hosts []string
	for _, n := range nodes {
		host, _, err := net.SplitHostPort(n.Address)
		if err == nil && n.State == fsm.NodeAlive && len(hosts) < maxPortLinks && !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	addTable(p, "ports", addresses, func(a tree.Address) portRow {
		row := portRow{Path: a.Path, Name: a.Name, Address: netmap.ClientAddress(&a)}
		row.Shape, row.State = p.portState(&a)
		if a.Protocol == "udp" {
			row.Address += " (UDP)"
		}
		for i := 0; a.Publish != 0 && i < len(hosts); i++ {
			row.Published[i] = publishedLink(a.Port, hosts[i])
		}
		if a.Publish == 0 {
			copy(row.Published[:], p.linkURLs(&a))
		}
		return row
	})
}

// linkURLs returns the URLs of a port. A URL with a wildcard is only text.
func (p *page) linkURLs(a *tree.Address) (links []link) {
	settings := p.v.Sites().Settings
	for _, r := range p.v.Tree(tree.TreeName(a.Path)).Routes() {
		if r.Address != a.ID() || r.RedirectTo != "" {
			continue
		}
		l := link{Text: settings.Link(r.URL)}
		if !site.IsWildcard(r.Host) {
			l.URL = l.Text
		}
		links = append(links, l)
	}
	return links
}

// publishedLink returns the address of a published port on a host. A tree file does not say whether a port speaks
// HTTP, so every TCP port gets a link.
func publishedLink(port tree.Port, host string) link {
	address := net.JoinHostPort(host, strconv.Itoa(port.Publish))
	switch {
	case port.Protocol == "udp":
		return link{Text: address}
	case port.Name == "https" || port.Publish == 443 || port.Publish == 8443:
		return link{Text: address, URL: "https://" + address + "/"}
	}
	return link{Text: address, URL: "http://" + address + "/"}
}

func (p *page) publishedPorts() (addresses []tree.Address) {
	for _, name := range p.treeNames() {
		t := p.v.Tree(name)
		for _, a := range t.Addresses() {
			if _, exists := t.Find(a.Path); exists && a.Publish != 0 {
				addresses = append(addresses, a)
			}
		}
	}
	return addresses
}

// portState says what happens to a new connection, in the words of the command ports.
func (p *page) portState(a *tree.Address) (shape, string) {
	t := p.v.Tree(tree.TreeName(a.Path))
	if top, exists := t.Find(a.Path); exists {
		for c := range top.All() {
			if notReady, _ := c.NotReady(); c.Phase() == tree.PhaseRunning && notReady == "" && !p.isSuspect(c.Node()) {
				return shapeUp.worseOf(p.worst[a.Path]), "serving"
			}
		}
	}
	if _, wanted := t.Backends(a.Path); wanted {
		return shapeWaiting.worseOf(p.worst[a.Path]), "holding"
	}
	return shapeStopped.worseOf(p.worst[a.Path]), "refusing"
}
