package httpstest

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

func (c *cluster) awaitNodeHealth(n *lab.Node, want int) {
	c.T.Helper()
	poll.Until(c.T, fmt.Sprint("the health ", want, " of ", n.Name), func() bool {
		_, answer, _ := fetch(http.DefaultClient, http.MethodGet, n.API()+"/v1/urls/health")
		return answer != nil && answer.StatusCode == want
	})
}

// TestLiveSiteMovesIn brings a certificate along, removes it before the name points at the nodes, and loses the leader.
func TestLiveSiteMovesIn(t *testing.T) {
	const url = "https://shop.example.com/"
	c := startCluster(t, 3)
	p := c.startPebble(3600)
	p.target.Store(c.Block.IP(201))
	certificate, key := selfSigned(t, "shop.example.com")
	c.roots.AppendCertsFromPEM([]byte(certificate))
	c.do("secret", "set", "shop/tls="+c.writeFile("pair.pem", key+certificate))
	c.Apply(c.shop("1", 3, "certificate: shop/tls, url: "+url))
	own := c.serialVia(c.Nodes[0], url)
	c.Apply(c.shop("2", 3, "url: "+url))
	c.do("secret", "remove", "shop/tls")
	survivor := c.Follower()
	c.Kill(c.Leader())
	c.WaitForLeader(survivor)
	for range 3 { // after the fourth failure, the next order is an hour away
		c.do("urls", "renew", "shop.example.com")
		poll.Until(t, "a failed order", func() bool { return c.urls().URLs[0].Certificate.Error != "" })
	}
	c.expectText(c.do("urls"), "kept from a secret, expires in")
	entry := c.Follower()
	p.target.Store(entry.IP)
	if c.serialVia(entry, url) != own {
		t.Error("the host has not kept its certificate")
	}
	poll.Until(t, "the certificate of the CA", func() bool { return c.serialVia(entry, url) != own })
}

func TestNodeHealthNeedsNoChildCertificateOrLeader(t *testing.T) {
	c := startCluster(t, 3)
	c.startPebble(3600)
	c.Apply(c.shop("1", 1, "url: https://typo.example.com"))
	c.do("stop", "shop/web")
	c.awaitNodeHealth(c.Nodes[1], http.StatusOK)
	c.do("drain", c.Nodes[1].Name)
	c.awaitNodeHealth(c.Nodes[1], http.StatusServiceUnavailable)
	c.Kill(c.Nodes[0])
	c.Kill(c.Nodes[1])
	poll.Until(t, "the loss of the leader", func() bool {
		_, _, err := fetch(http.DefaultClient, http.MethodGet, c.Nodes[2].API()+"/v1/health")
		return err != nil
	})
	c.awaitNodeHealth(c.Nodes[2], http.StatusOK)
}

// TestFirstCertificateBehindCDN sends the CA through a CDN that speaks only HTTPS to the node.
func TestFirstCertificateBehindCDN(t *testing.T) {
	c := startCluster(t, 1)
	p, origin := c.startPebble(3600), c.clientVia(c.Nodes[0], false)
	origin.Transport.(*http.Transport).TLSClientConfig.InsecureSkipVerify = true
	cdn := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, _, _ := fetch(origin, http.MethodGet, "https://shop.example.com"+r.URL.Path) // the CA reports a wrong answer
		fmt.Fprint(w, text)
	}))
	listener, err := net.Listen("tcp", c.Block.IP(201)+":80")
	if err != nil {
		t.Fatal(err)
	}
	cdn.Listener.Close()
	cdn.Listener = listener
	cdn.Start()
	defer cdn.Close()
	p.target.Store(c.Block.IP(201))
	c.Apply(c.shop("1", 1, "url: https://shop.example.com"))
	c.awaitAnswer(c.Nodes[0], "https://shop.example.com/")
}

func TestOwnCAWithExternalAccountBinding(t *testing.T) {
	const url, key = "https://shop.test/", "YS1rZXktdGhhdC1vbmx5LXRoaXMtdGVzdC11c2VzLTAxMjM0NTY3ODk"
	c := startCluster(t, 1)
	c.startPebble(3600, `"externalAccountBindingRequired": true,`, `"externalAccountMACKeys": {"ops": "`+key+`"},`)
	c.applyPrivateShop(c.shop("1", 1, privateURL))
	n := c.Nodes[0]
	serial := c.serialVia(n, url)
	c.expectText(c.do("urls", "set", "--acme-internal"), "1 certificate will be replaced")
	poll.Until(t, "the advice", func() bool { return strings.Contains(c.do("urls"), "--eab-key-id and") })
	if c.serialVia(n, url) != serial {
		t.Error("the host has not kept its certificate")
	}
	output, _ := c.try("", "urls", "set", "--eab-key-id", "ops")
	c.expectText(output, "needs its key")
	output, _ = c.try("", "urls", "set", "--eab-key-id", "ops", "--eab-key-file", key)
	c.expectText(output, "never the key itself")
	c.do("urls", "set", "--eab-key-id", "ops", "--eab-key-file", c.writeFile("hmac", key+"=\r\n"))
	poll.Until(t, "the certificate of the CA", func() bool { return c.serialVia(n, url) != serial })
	serial = c.serialVia(n, url)
	c.do("urls", "set", "--email", "other@example.com")
	c.do("rotate")
	c.do("urls", "renew", "shop.test")
	poll.Until(t, "a certificate for the new account", func() bool { return c.serialVia(n, url) != serial })
	files, _ := exec.Command("grep", "-rlE", "--devices=skip", key+"|a-key-that-only", n.Dir).Output()
	if len(files) > 0 || strings.Contains(output+c.do("urls")+c.do("urls", "--json"), key) {
		t.Errorf("the key is shown, or readable in these files: %s", files)
	}
}
