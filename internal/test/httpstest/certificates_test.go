package httpstest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/view"
)

// selfSigned returns a certificate for a host name or an address, and its key.
func selfSigned(t *testing.T, name string) (certificate, key string) {
	template := &x509.Certificate{DNSNames: []string{name}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour)}
	if ip := net.ParseIP(name); ip != nil {
		template.DNSNames, template.IPAddresses = nil, []net.IP{ip}
	}
	private, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	if err != nil {
		t.Fatal(err)
	}
	keyDER, _ := x509.MarshalPKCS8PrivateKey(private)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}

// pebble is an ACME server, with a name server whose answers the test controls.
type pebble struct {
	log string
	// target is the address of every host, except for those that begin with "typo".
	target atomic.Value
	// held is locked to make the name server wait. asked counts its questions.
	held  sync.RWMutex
	asked atomic.Int64
}

// startPebble starts a CA whose certificates last for a number of seconds, and makes the cluster use it. Each of
// moreKeys is a member of its JSON configuration, and ends with a comma.
func (c *cluster) startPebble(seconds int, moreKeys ...string) *pebble {
	t, ip := c.T, c.Block.IP(200)
	need.Program(t, "pebble")
	p := &pebble{log: filepath.Join(c.shared, "pebble.log")}
	p.target.Store(c.Nodes[len(c.Nodes)-1].IP)
	for _, network := range []string{"udp", "tcp"} {
		server := &dns.Server{Addr: ip + ":53", Net: network, Handler: dns.HandlerFunc(p.answerQuestion)}
		go server.ListenAndServe()
		t.Cleanup(func() { server.Shutdown() })
	}
	certificate, key := selfSigned(t, ip)
	root := c.writeFile("pebble.pem", certificate)
	config := fmt.Sprintf(`{"pebble": {"listenAddress": "%s:14000", "managementListenAddress": "%[1]s:15000", "certificate": %q, "privateKey": %q,
		%[5]s "httpPort": 80, "tlsPort": 443, "certificateValidityPeriod": %[4]d, "profiles": {"default": {"validityPeriod": %[4]d}}}}`, ip, root, c.writeFile("pebble.key", key), seconds, strings.Join(moreKeys, ""))
	cmd := exec.CommandContext(t.Context(), "pebble", "-config", c.writeFile("pebble.json", config), "-dnsserver", ip+":53")
	cmd.Env = append(os.Environ(), "PEBBLE_VA_NOSLEEP=1", "PEBBLE_AUTHZREUSE=0")
	log, _ := os.Create(p.log)
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Wait(); log.Close() })
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM([]byte(certificate))
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: trusted}}}
	poll.NoError(t, "the root of pebble", func() error {
		text, _, err := fetch(client, http.MethodGet, "https://"+ip+":15000/roots/0")
		c.roots.AppendCertsFromPEM([]byte(text))
		return err
	})
	c.do("urls", "set", "--acme", "https://"+ip+":14000/dir", "--acme-root", root, "--email", "ops@example.com")
	return p
}

func (p *pebble) answerQuestion(w dns.ResponseWriter, question *dns.Msg) {
	p.asked.Add(1)
	p.held.RLock()
	defer p.held.RUnlock()
	answer := new(dns.Msg).SetReply(question)
	if q := question.Question[0]; q.Qtype == dns.TypeA && !strings.HasPrefix(q.Name, "typo") {
		answer.Answer = []dns.RR{&dns.A{Hdr: dns.RR_Header{Name: q.Name, Rrtype: dns.TypeA, Class: dns.ClassINET}, A: net.ParseIP(p.target.Load().(string))}}
	}
	w.WriteMsg(answer)
}

func (p *pebble) countOrders() int {
	text, _ := os.ReadFile(p.log)
	return strings.Count(string(text), "Added order")
}

func (c *cluster) serialVia(n *lab.Node, url string) string {
	c.T.Helper()
	return c.awaitAnswer(n, url).TLS.PeerCertificates[0].SerialNumber.String()
}

func TestCertificateIsIssuedSharedAndRenewed(t *testing.T) {
	const url = "https://shop.example.com/"
	c := startCluster(t, 3)
	p := c.startPebble(45)
	output, _ := c.tryApply(c.shop("1", 1, "url: "+url))
	c.expectText(output, "shop/web is at https://shop.example.com")
	first := c.serialVia(c.Nodes[0], url)
	p.target.Store(c.Nodes[1].IP) // any node answers a challenge
	for _, n := range c.Nodes {
		poll.Until(t, "the renewed certificate on "+n.Name, func() bool {
			client := c.clientVia(n, false)
			defer client.CloseIdleConnections()
			_, answer, err := fetch(client, http.MethodGet, url)
			if err != nil && strings.Contains(err.Error(), "expired") {
				t.Fatalf("P32: %v", err)
			}
			return err == nil && answer.TLS.PeerCertificates[0].SerialNumber.String() != first
		})
	}
	if orders := p.countOrders(); orders != 2 {
		t.Errorf("P32: %d orders for a certificate and its renewal", orders)
	}
	for _, n := range c.Nodes {
		if out, _ := exec.Command("grep", "-rl", "--devices=skip", "BEGIN PRIVATE KEY", filepath.Join(n.Dir, "raft")).Output(); len(out) > 0 {
			t.Errorf("a key is readable in %s", out)
		}
	}
}

func TestLeaderIsKilledDuringOrder(t *testing.T) {
	c := startCluster(t, 3)
	p := c.startPebble(3600)
	leader, follower := c.Leader(), c.Follower()
	p.target.Store(follower.IP)
	p.held.Lock()
	c.Submit(c.shop("1", 2, "url: https://shop.example.com"))
	poll.Until(t, "the validation", func() bool { return p.asked.Load() > 0 })
	c.Kill(leader)
	p.held.Unlock()
	c.WaitForLeader(follower)
	due := c.urls().URLs[0].Certificate.NextAttempt
	c.awaitAnswer(follower, "https://shop.example.com/")
	if orders := p.countOrders(); orders != 2 || due.IsZero() || time.Now().Before(due) {
		t.Errorf("P32: %d orders by %v; the second was due at %v", orders, time.Now(), due)
	}
}

func TestFailedOrderIsExplained(t *testing.T) {
	c := startCluster(t, 1)
	p := c.startPebble(3600)
	output, code := c.tryApply(c.shop("1", 1, "url: https://typo.example.com"))
	t.Log(output)
	c.expectText(output, "warning: typo.example.com has no certificate: the CA says: ", "selfware-node urls renew typo.example.com")
	if orders := p.countOrders(); code != 0 || orders != 1 {
		t.Errorf("exit code %d after %d orders", code, orders)
	}
	poll.Until(t, "the critical problem", func() bool { f := c.findProblem(view.CertificateMissing); return f != nil && f.Severity == view.Act })
	c.do("urls", "renew", "typo.example.com")
	poll.Until(t, "another order", func() bool { return p.countOrders() == 2 })
}

func TestOwnCertificate(t *testing.T) {
	c := startCluster(t, 1)
	const keys, url = `url: "https://*.example.com", certificate: shop/tls`, "https://a.example.com/"
	setCertificate := func(name string) (string, int) {
		certificate, key := selfSigned(t, name)
		c.roots.AppendCertsFromPEM([]byte(certificate))
		return c.try(key+certificate, "secret", "set", "shop/tls")
	}
	setCertificate("other.example.com")
	output, _ := c.tryApply(c.shop("1", 1, keys))
	c.expectText(output, "cannot use the secret shop/tls as a certificate", "and not for *.example.com")
	setCertificate("*.example.com")
	c.Apply(c.shop("1", 1, keys))
	first, pid := c.serialVia(c.Nodes[0], url), lab.Workers(c.Settled())["shop/web/1"].PID
	output, _ = setCertificate("other.example.com")
	c.expectText(output, "and not for *.example.com")
	output, _ = c.try("", "secret", "remove", "shop/tls")
	c.expectText(output, "shop/web")
	setCertificate("*.example.com")
	poll.Until(t, "the new certificate", func() bool { return c.serialVia(c.Nodes[0], url) != first })
	if now := lab.Workers(c.Settled())["shop/web/1"].PID; now != pid {
		t.Errorf("the program was restarted: pid %d, then %d", pid, now)
	}
	c.expectText(c.do("urls"), "secret shop/tls, expires in")
}

// TestRotateReplacesPrivateCA covers `leave --stolen` too, which rotates the keys.
func TestRotateReplacesPrivateCA(t *testing.T) {
	c := startCluster(t, 1)
	c.applyPrivateShop(c.shop("1", 1, privateURL))
	before := c.do("urls", "ca")
	c.do("rotate")
	poll.Until(t, "a new CA", func() bool { return c.do("urls", "ca") != before })
	c.roots = x509.NewCertPool()
	c.roots.AppendCertsFromPEM([]byte(c.do("urls", "ca")))
	c.awaitAnswer(c.Nodes[0], "https://shop.test/")
}
