package proxy

import (
	"crypto/tls"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

func TestHostLeadsOnlyToItsName(t *testing.T) {
	s := startServer(t, site.Table{Routes: []site.Route{
		routeTo("shop/t", "http://"+site.NameVariable+".saas.test"), routeTo("blog/home", "http://about.saas.test"), routeTo("blog/files", "http://*.saas.test/files"),
	}})
	for target, want := range map[string]string{
		"acme.saas.test/": "logged shop/t/acme ", "ARCO.Saas.test.:80/": "logged shop/t/arco ", "audit.saas.test/": "logged shop/t/audit ",
		"about.saas.test/": "logged blog/home ", "acme.saas.test/files": "logged blog/files ",
		"bolt.saas.test/": "404 Not Found", "a.acme.saas.test/": "404 Not Found", "saas.test/": "404 Not Found",
	} {
		host, path, _ := strings.Cut(target, "/")
		if got := send(s, "10.0.0.1", "GET /"+path+" HTTP/1.1|Host: "+host); !strings.Contains(got, want) {
			t.Errorf("P46: %s: want %q in:\n%s", target, want, got)
		}
	}
	report := s.Answer(t.Context(), &site.Query{Tree: "shop"})
	if len(report.URLs) != 1 || report.URLs[0].Key != "*.saas.test" || report.URLs[0].Total.Requests != 2 {
		t.Errorf("want one entry for the two names that are meant to run, got %+v", report.URLs)
	}
}

func TestNameHasOnlyItsOwnCertificate(t *testing.T) {
	s := startServer(t, site.Table{})
	table := &site.Table{Routes: []site.Route{routeTo("shop/t", "https://"+site.NameVariable+".example.com")}, Thumbprint: "print"}
	s.SetSites(table, map[string]site.KeyPair{"acme.example.com": []byte("acme"), "bolt.example.com": []byte("removed")})
	sites := s.sites.Load()
	for host, want := range map[string]string{"acme.example.com": "acme", "arco.example.com": "", "bolt.example.com": ""} {
		got := ""
		if c := s.findCertifiedHost(sites, sites.findHost(host), host).certificate; c != nil {
			got = string(c.pair)
		}
		if got != want {
			t.Errorf("%s has the certificate %q, want %q", host, got, want)
		}
	}
	if c, err := s.chooseCertificate(&tls.ClientHelloInfo{ServerName: "bolt.example.com"}); c == nil {
		t.Errorf("an unknown name gets no placeholder, and so no 404: %v", err)
	}
	for host, want := range map[string]string{"arco.example.com": "token.print", "bolt.example.com": "404 Not Found"} {
		if got := send(s, "10.0.0.1", "GET "+challengePrefix+"token HTTP/1.1|Host: "+host); !strings.Contains(got, want) {
			t.Errorf("the challenge for %s: want %q in:\n%s", host, want, got)
		}
	}
	if visits := s.RecentVisits(); len(visits) > 0 {
		t.Errorf("an unknown name counts as visited: %v", visits)
	}
}

func TestCountsOfRunsAreBounded(t *testing.T) {
	var recorder trafficRecorder
	busy, now := site.Run{Path: "shop/web"}, time.Now()
	for i := range 3 * maxRuns {
		now = now.Add(time.Millisecond)
		recorder.getOrAddRun(site.Run{Path: fmt.Sprint("shop/t/n", i)}, now)
		recorder.getOrAddRun(busy, now).Requests++
	}
	if len(recorder.runs) > maxRuns || recorder.runs[busy].Requests != 3*maxRuns {
		t.Errorf("there are %d runs, and the busy run has %d requests", len(recorder.runs), recorder.runs[busy].Requests)
	}
}
