package httpstest

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/view"
)

const urlOfNames = `url: "https://$(SELFWARE_INSTANCE).example.com"`

// saas returns a tree with a named pool of the witness. portKeys are further keys of its port.
func (c *cluster) saas(revision, portKeys string) string {
	return fmt.Sprintf("name: saas\nupdate: {min_ready: 2s}\nchildren:\n- {id: t, pool: {named: true, template: {%s, ports: {http: {at: %q, %s}}}}}",
		c.witness(revision), c.Block.IP(100)+":8080", portKeys)
}

func (c *cluster) tryAdd(names ...string) (string, int) {
	c.T.Helper()
	return c.try("", append([]string{"instances", "add", "--wait", "--stable-for", "100ms", "saas/t"}, names...)...)
}

// expectOwnInstance waits until the host of a name answers on every node, and checks which instance has answered.
func (c *cluster) expectOwnInstance(name string) {
	c.T.Helper()
	url := "https://" + name + ".example.com/name"
	for _, n := range c.Nodes {
		c.awaitAnswer(n, url)
		if got, _, err := fetch(c.clientVia(n, true), http.MethodGet, url); got != name {
			c.T.Fatalf("P46: %s is answered by %q: %v", url, got, err)
		}
	}
}

func TestEachNameGetsACertificate(t *testing.T) {
	c := startCluster(t, 2)
	p := c.startPebble(3600)
	output, _ := c.tryApply(c.saas("1", urlOfNames))
	c.expectText(output, "about 7 sign-ups a day", "certificate: saas/tls")
	if output, code := c.tryAdd("acme", "bolt"); code != 0 || len(c.urls().URLs[0].Pending) > 0 {
		t.Fatalf("the addition has not waited for the certificates: %s", output)
	}
	c.expectOwnInstance("acme")
	c.expectOwnInstance("bolt")
	c.do("instances", "remove", "saas/t", "bolt", "--wait")
	c.tryAdd("bolt")
	c.expectOwnInstance("bolt")
	if orders := p.countOrders(); orders != 2 {
		t.Errorf("%d orders for two names, of which one has returned", orders)
	}
	output, code := c.tryApply(c.saas("broken", urlOfNames))
	c.expectText(output, "had a 5xx status")
	if code == 0 || strings.Contains(output, "sign-ups a day") {
		t.Errorf("a broken revision exits with code %d:\n%s", code, output)
	}
	if output, code := c.tryApply(c.saas("2", urlOfNames)); code != 0 {
		t.Errorf("a good revision fails:\n%s", output)
	}
}

// startExhaustedCA makes the cluster use an ACME server that refuses every order with a rate limit.
func (c *cluster) startExhaustedCA() {
	ca := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Replay-Nonce", "nonce")
		w.Header().Set("Content-Type", "application/json")
		switch r.URL.Path {
		case "/dir":
			fmt.Fprintf(w, `{"newNonce": "https://%s/nonce", "newAccount": "https://%[1]s/account", "newOrder": "https://%[1]s/order"}`, r.Host)
		case "/account":
			w.Header().Set("Location", "https://"+r.Host+"/account/1")
			fmt.Fprint(w, `{"status": "valid"}`)
		case "/order":
			w.Header().Set("Content-Type", "application/problem+json")
			w.Header().Set("Retry-After", "12120")
			w.WriteHeader(http.StatusTooManyRequests)
			fmt.Fprint(w, `{"type": "urn:ietf:params:acme:error:rateLimited", "detail": "this domain has had its 50 certificates"}`)
		}
	}))
	c.T.Cleanup(ca.Close)
	root := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Certificate().Raw})
	c.do("urls", "set", "--acme", ca.URL+"/dir", "--acme-root", c.writeFile("ca.pem", string(root)))
}

func TestWildcardIsTheWayOnFromARateLimit(t *testing.T) {
	c := startCluster(t, 1)
	c.startExhaustedCA()
	c.Apply(c.saas("1", urlOfNames))
	output, code := c.tryAdd("acme", "bolt", "cork")
	t.Log(output)
	c.expectText(output, "a rate limit is reached", "The next attempt is in 3 h", "selfware-node secret set saas/tls", "certificate: saas/tls")
	if code != 1 {
		t.Errorf("the exit code is %d", code)
	}
	poll.Until(t, "one problem for the pool", func() bool {
		f := c.findProblem(view.CertificateMissing)
		return f != nil && f.Severity == view.Act && strings.Contains(f.Headline, "2 other names")
	})
	output, _ = c.try("", "status")
	t.Log(output, c.do("urls"))
	if urls := c.urls().URLs; len(urls) != 1 || urls[0].Names != 3 || strings.Count(output, "has no certificate") != 1 {
		t.Errorf("want one URL and one problem, got %+v", urls)
	}

	certificate, key := selfSigned(t, "*.example.com")
	c.roots.AppendCertsFromPEM([]byte(certificate))
	c.try(key+certificate, "secret", "set", "saas/tls")
	c.Apply(c.saas("1", urlOfNames+", certificate: saas/tls"))
	if output, code := c.tryAdd("dove"); code != 0 || c.findProblem(view.CertificateMissing) != nil {
		t.Errorf("with the wildcard: %s", output)
	}
	c.expectOwnInstance("acme")
	c.expectOwnInstance("dove")
	if _, answer, err := fetch(c.clientVia(c.Nodes[0], false), http.MethodGet, "https://nobody.example.com/"); answer == nil || answer.StatusCode != http.StatusNotFound {
		t.Errorf("an unknown name gets %v", err)
	}
	c.Apply(c.saas("1", urlOfNames))
	c.expectOwnInstance("acme") // the wildcard stands in while the CA refuses
}
