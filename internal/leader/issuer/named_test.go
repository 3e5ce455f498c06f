package issuer

import (
	"errors"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/spec"
)

func inWorldWithPool(t *testing.T, domain string, test func(w *world)) {
	inWorld(t, []string{"http://shop.test"}, func(w *world) {
		file, err := spec.Parse("", []byte(`{name: saas, children: [{id: t, pool: {named: true, template: {run: x, ports: {http: {at: 9000, url: "https://$(SELFWARE_INSTANCE).`+domain+`"}}}}}]}`))
		if err != nil {
			t.Fatal(err)
		}
		w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: &file})
		test(w)
	})
}

func (w *world) changeNames(change fsm.Names) {
	change.Path = "saas/t"
	w.must(fsm.Command{Type: fsm.TypeNames, Names: &change})
	pass(time.Minute / 2)
}

func (w *world) hasPair(host string) bool { return len(w.certificate(host).Pair.Data) > 0 }

func TestRemovedNameKeepsItsCertificateWithoutRenewal(t *testing.T) {
	inWorldWithPool(t, "example.com", func(w *world) {
		w.changeNames(fsm.Names{Add: []string{"acme", "bolt"}})
		w.changeNames(fsm.Names{Remove: []string{"acme", "bolt"}})
		w.changeNames(fsm.Names{Add: []string{"acme"}})
		w.expectOrders(2)
		pass(lifetime + day)
		w.expectOrders(3)
		if !w.hasPair("acme.example.com") || len(w.sites().Certificates) != 1 {
			t.Errorf("the cluster has %+v", w.sites().Certificates)
		}
	})
}

func TestNamesShareAWildcardOfThePrivateCA(t *testing.T) {
	for domain, want := range map[string]string{"saas.test": "*.saas.test", "localhost": "acme.localhost"} {
		inWorldWithPool(t, domain, func(w *world) {
			w.changeNames(fsm.Names{Add: []string{"acme"}})
			if !w.hasPair(want) || len(w.sites().Certificates) != 1 {
				t.Errorf("want only %s, got %+v", want, w.sites().Certificates)
			}
		})
	}
}

func TestWildcardStandsInUntilAllNamesHaveTheirOwn(t *testing.T) {
	inWorldWithPool(t, "example.com", func(w *world) {
		useCA := func(acme string) {
			w.must(fsm.Command{Type: fsm.TypeSites, Sites: &fsm.SitesChange{Settings: &site.Settings{ACME: acme}}})
		}
		useCA(site.PrivateCA)
		w.changeNames(fsm.Names{Add: []string{"acme"}})
		w.change(func() { w.failure = errors.New("down") })
		useCA("")
		pass(time.Hour)
		if !w.hasPair("*.example.com") {
			t.Error("P32: the wildcard is gone before the name has a certificate")
		}
		w.change(func() { w.failure = nil })
		pass(2 * time.Hour)
		if w.hasPair("*.example.com") || !w.hasPair("acme.example.com") {
			t.Errorf("the cluster has %+v", w.sites().Certificates)
		}
	})
}
