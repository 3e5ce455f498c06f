package fsm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

func treeWithURLs(name string, at int, urls ...string) tree.Spec {
	spec := treeOf(name, "web")
	spec.Children[0].Program.Ports = []tree.Port{{Name: "http", At: at}}
	if len(urls) > 0 {
		spec.Children[0].Sites = []tree.Site{{Port: "http", URLs: urls}}
	}
	return spec
}

func changeOfSites(change SitesChange) Command { return Command{Type: TypeSites, Sites: &change} }

func (h *harness) refusedWith(text string, cmd Command) {
	h.Helper()
	if err := h.refused(tree.ErrRefused, cmd); !strings.Contains(err.Error(), text) {
		h.Fatalf("got %q, want %q", err, text)
	}
}

func (h *harness) sites() (all Sites) {
	h.m.View(func(v View) { all = v.Sites() })
	return all
}

func TestURLsConflictWithURLsAndPorts(t *testing.T) {
	h := newHarness(t, "n1")
	shop, proxy := applyTree(treeWithURLs("shop", 8080, "https://shop.test")), treeWithURLs("proxy", 9000)
	if need := shop.Needs(); need.Level != sitesLevel {
		t.Errorf("a url needs %+v", need)
	}
	proxy.Children[0].Program.Ports[0].Publish = 443
	h.must(raiseTo(sitesLevel), applyTree(proxy))
	h.refusedWith("proxy/web:http cannot use port 443", shop)
	h.must(changeOfSites(SitesChange{Settings: &site.Settings{HTTPSPort: 8443}}), shop)
	h.refusedWith("cannot use port 443", changeOfSites(SitesChange{Settings: new(site.Settings)}))
	h.refusedWith("cannot use port 80", applyTree(treeWithURLs("blog", 80)))
	h.refusedWith("cannot use shop.test: it belongs to shop/web:http", applyTree(treeWithURLs("blog", 8081, "http://shop.test")))
	h.refusedWith("do not fit", applyTree(treeWithURLs("blog", 8081, "https://BLOG.test")))
	h.refusedWith("it belongs to", Command{Type: TypeBatch, Batch: []Command{
		applyTree(treeWithURLs("a", 8082, "http://new.test")), applyTree(treeWithURLs("b", 8083, "http://new.test")),
	}})
	h.must(applyTree(treeWithURLs("blog", 8081, "https://shop.test/blog")))
}

func TestLimitOfHosts(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(sitesLevel))
	for i := range site.MaxHosts / site.MaxListed {
		var urls []string
		for k := range site.MaxListed {
			urls = append(urls, fmt.Sprintf("http://h%d-%d.test", i, k))
		}
		h.must(applyTree(treeWithURLs(fmt.Sprint("t", i), 8000+i, urls...)))
	}
	h.refusedWith("at most", applyTree(treeWithURLs("more", 9000, "http://more.test")))
}

func TestRestoreKeepsCurrentCertificates(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(sitesLevel), changeOfSites(SitesChange{Put: &Certificate{Host: "shop.test", NotAfter: 1}}))
	saved, next := h.snapshot(), h.sites().Certificates[0]
	next.NotAfter = 2
	h.must(changeOfSites(SitesChange{Put: &next}))
	h.refused(tree.ErrStale, changeOfSites(SitesChange{Put: &next}))
	successor, err := h.m.Successor(Resealed{}, "", saved, 0, 0)
	if err == nil {
		err = h.m.Restore(successor)
	}
	if err != nil || h.sites().Certificates[0].NotAfter != 2 {
		t.Errorf("after the restore: %+v, %v", h.sites().Certificates, err)
	}
}

func TestHostKeepsOwnCertificate(t *testing.T) {
	const host, url = "shop.example.com", "https://shop.example.com"
	automatic := applyTree(treeWithURLs("shop", 8080, url))
	issuedBy := func(issuer string) Command {
		return changeOfSites(SitesChange{Put: &Certificate{Host: host, Issuer: issuer, NotAfter: 1 << 40, Pair: Sealed{Data: []byte("issued")}}})
	}
	for name, c := range map[string]struct {
		level     int
		url, want string
		then      []Command
	}{
		"the key is removed":          {4, url, "own", []Command{automatic}},
		"at level 3":                  {3, url, "", []Command{automatic}},
		"a host replaces a wildcard":  {4, "https://*.example.com", "own", []Command{automatic}},
		"a new tree below a wildcard": {4, "https://*.example.com", "own", []Command{applyTree(treeWithURLs("blog", 8081, url))}},
		"another host":                {4, "https://blog.example.com", "", []Command{automatic}},
		"the tree is deleted":         {4, url, "own", []Command{applyTree(treeWithURLs("blog", 8081, url+"/blog")), {Type: TypeDeleteTree, Name: "shop"}}},
		"the CA has issued one":       {4, url, "issued", []Command{issuedBy(site.LetsEncrypt), automatic}},
		"another CA has issued one":   {4, url, "own", []Command{issuedBy(site.PrivateCA), automatic}},
	} {
		h, shop := newHarness(t), treeWithURLs("shop", 8080, c.url)
		shop.Children[0].Sites[0].Certificate = "shop/tls"
		h.must(raiseTo(c.level), Command{Type: TypeSecret, Secret: &SecretChange{Name: "shop/tls", Data: []byte("own")}}, applyTree(shop))
		h.must(c.then...)
		if got := string(new(h.sites()).Certificate(host).Pair.Data); got != c.want {
			t.Errorf("%s: the host has the certificate %q, want %q", name, got, c.want)
		}
	}
}
