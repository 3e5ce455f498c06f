package fsm

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

const publicURLOfNames = "https://" + site.NameVariable + ".example.com"

func namedTreeWithURLs(urls ...string) tree.Spec {
	spec := namedTree(5000)
	spec.Children[0].Program.Ports = []tree.Port{{Name: "http", At: 8080}}
	if len(urls) > 0 {
		spec.Children[0].Sites = []tree.Site{{Port: "http", URLs: urls}}
	}
	return spec
}

func TestURLOfNamesNeedsLevel9(t *testing.T) {
	cmd := applyTree(namedTreeWithURLs(publicURLOfNames))
	if need := cmd.Needs(); need.Level != 9 {
		t.Errorf("it needs %+v", need)
	}
}

func TestHostBelongsToWhoeverHasItFirst(t *testing.T) {
	h := withNames(t, namedTreeWithURLs(publicURLOfNames), "acme")
	h.must(applyTree(treeWithURLs("home", 8081, "https://www.example.com/about")))
	h.refusedWith("a tree file has the host www.example.com", addNames("bolt", "www"))
	h.expectNames("acme")
	h.refusedWith("it would also be the host of saas/jobs/acme", applyTree(treeWithURLs("blog", 8082, "http://acme.example.com/blog")))
	h.refusedWith("it belongs to saas/jobs:http", applyTree(treeWithURLs("blog", 8082, "http://*.example.com")))
	h.must(applyTree(treeWithURLs("blog", 8082, "http://acme.example.org", "http://a.acme.example.com")))
	h.refusedWith("a tree file has the host acme.example.org", applyTree(namedTreeWithURLs("http://"+site.NameVariable+".example.org")))
}

// TestNamesAndFilesNeverShareAHost checks P46 with random sign-ups, deploys and rollbacks.
func TestNamesAndFilesNeverShareAHost(t *testing.T) {
	var accepted [5]int // by the kind of step
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 46))
		pick := func(from ...string) string { return from[random.IntN(len(from))] }
		h := withNames(t, namedTreeWithURLs(), "a")
		for range 100 {
			name, domain := pick("a", "b", "c"), pick(".x.test", ".y.test")
			pool, home := namedTreeWithURLs("http://"+site.NameVariable+domain), treeWithURLs("home", 8081, "http://"+name+domain)
			for _, spec := range []*tree.Spec{&pool, &home} { // so that a rollout begins, which the next steps may revert
				spec.Update, spec.Children[0].Program.Dir = new(tree.UpdatePolicy{Parallel: 1, Deadline: time.Minute}), pick("/1", "/2", "/3")
			}
			steps := [len(accepted)]Command{
				addNames(name), removeNames(name), applyTree(pool), applyTree(home),
				verb(VerbRollout+string(tree.RolloutRevert), pick("saas", "home"), ""),
			}
			if kind := random.IntN(len(steps)); h.apply(steps[kind])[0].Err == nil {
				accepted[kind]++
			}
			h.m.View(func(v View) { expectNoSharedHost(t, v, seed) })
		}
	}
	if slices.Min(accepted[:]) < 50 {
		t.Errorf("too few steps of one kind were accepted: %v", accepted)
	}
}

// expectNoSharedHost also looks at the routes that an automatic rollback would bring back.
func expectNoSharedHost(t *testing.T, v View, seed uint64) {
	saas, home := v.Tree("saas"), v.Tree("home")
	if home == nil {
		return
	}
	names, _ := saas.Names(namedPool)
	for _, pool := range slices.Concat(saas.Routes(), saas.FormerRoutes()) {
		for _, r := range slices.Concat(home.Routes(), home.FormerRoutes()) {
			if site.WildcardOf(r.Host) == pool.Host && slices.Contains(names, site.NameInHost(r.Host)) {
				t.Fatalf("P46: seed %d: %s belongs to a file and to a name", seed, r.Host)
			}
		}
	}
}

func TestOnlyNamesWithTheirOwnCertificateCountAsHosts(t *testing.T) {
	const tooMany = "give that port a wildcard certificate for *.example.com"
	h := withNames(t, namedTreeWithURLs(publicURLOfNames), manyNames(site.MaxHosts-1)...)
	h.refusedWith(tooMany, addNames("one-more"))
	h.refusedWith(tooMany, applyTree(treeWithURLs("home", 8081, "http://home.test")))
	h.must(addNames("shop-00000"), Command{Type: TypeNames, Names: &Names{Path: namedPool, Add: []string{"other"}, Remove: []string{"shop-00000"}}})

	h.must(changeOfSites(SitesChange{Settings: &site.Settings{ACME: site.PrivateCA}}), addNames("one-more"))
	h.refusedWith(tooMany, changeOfSites(SitesChange{Settings: new(site.Settings)}))

	for _, url := range []string{"http://" + site.NameVariable + ".example.com", "https://" + site.NameVariable + ".saas.test"} {
		h := withNames(t, namedTreeWithURLs(url), manyNames(site.MaxHosts+1)...)
		h.refusedWith(tooMany, applyTree(namedTreeWithURLs(publicURLOfNames)))
	}
}
