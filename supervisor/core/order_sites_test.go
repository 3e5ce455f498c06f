package core

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// editSite applies a tree whose last child has one port, with a URL.
func editSite(p player, text string, port tree.Port) {
	spec := newPlayer(p.t, text).tree.Spec()
	web := &spec.Children[len(spec.Children)-1]
	web.Program.Ports, web.Sites = []tree.Port{port}, []tree.Site{{Port: port.Name, URLs: []string{"http://shop.test"}}}
	p.must(tree.Edit{Spec: spec})
}

// describeSitePorts returns the ports that have a URL in the orders of some workers.
func describeSitePorts(p player, paths ...string) string {
	var ports []string
	for _, path := range paths {
		_, order, _ := p.tree.Order(path)
		for _, s := range order.Sites {
			ports = append(ports, s.Port)
		}
	}
	return strings.Join(ports, " ")
}

func TestOrderHasTheSitesOfItsOwnRevision(t *testing.T) {
	const shop = "shop update=1:10s\n  web replicas=2"
	first, second := "shop/web/1", "shop/web/2"
	p := newPlayerAt(t, 8, "shop\n  a", "boot", "settle")
	editSite(p, shop, tree.Port{Name: "http", At: 8000})
	p.play("settle")
	p.expect("http http", describeSitePorts(p, first, second))
	editSite(p, shop, tree.Port{Name: "app", At: 9000})
	p.expect("app http", describeSitePorts(p, first, second))
	for i := range MaxVersions + 2 { // the revision of the second instance is dropped from the history
		editSite(p, shop, tree.Port{Name: "typo", At: 9001 + i})
		p.expect("http", describeSitePorts(p, second))
	}
	p.play("revert")
	p.expect("http http", describeSitePorts(p, first, second))
}
