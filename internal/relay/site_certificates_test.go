package relay_test

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
)

const secureHost = "shop.example.com"

// secureTable returns a table with a host that waits for its first certificate.
func secureTable(withheld ...string) *site.Table {
	return &site.Table{
		Routes:   []site.Route{{Secure: true, Host: secureHost, Address: id}},
		Settings: site.Settings{HTTPPort: 8081, HTTPSPort: sitePort}, Thumbprint: "print", Listens: true, Withheld: withheld,
	}
}

func (n *node) askAboutSites(q site.Query) *site.Report {
	usage, err := n.Ask(n.w.Context(), relay.Request{Sites: &q})
	n.w.must(err)
	return usage[""].Sites
}

func TestHealthOfNodeForSites(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		unselected := secureTable()
		unselected.Listens = false
		for _, step := range []struct {
			what      string
			news      link.PortsDown
			isHealthy bool
		}{
			{"does not listen", link.PortsDown{Sites: unselected}, false},
			{"has no child and no certificate yet", link.PortsDown{Sites: secureTable()}, true},
			{"lacks a certificate of the cluster", link.PortsDown{Sites: secureTable(secureHost)}, false},
			{"has it from an earlier leader", link.PortsDown{Certificates: map[string]site.KeyPair{secureHost: {1}}}, true},
			{"is drained", link.PortsDown{Absent: &link.Absent{Draining: []string{entry.ip}}}, false},
		} {
			w.tell(step.news)
			if entry.askAboutSites(site.Query{Health: true}).Unhealthy == step.isHealthy {
				w.Errorf("a node that %s: want healthy to be %v", step.what, step.isHealthy)
			}
		}
	})
}

// requestSecurely returns the status of a request for secureHost, or 0 if the handshake fails.
func (n *node) requestSecurely(serverName, path string) int {
	conn, err := n.dialSite()
	n.w.must(err)
	defer conn.Close()
	client := tls.Client(conn, &tls.Config{ServerName: serverName, InsecureSkipVerify: true})
	fmt.Fprintf(client, "GET %s HTTP/1.1\r\nHost: %s\r\n\r\n", path, secureHost)
	answer, err := http.ReadResponse(bufio.NewReader(client), nil)
	if err != nil {
		return 0
	}
	return answer.StatusCode
}

func TestHandshakesBeforeFirstCertificate(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		w.tell(link.PortsDown{Sites: secureTable()})
		w.route(w.b.start(child, 0).serveHTTP(answerAfter(0, 202)).program)
		w.expectStatus(entry.requestSecurely(secureHost, "/.well-known/acme-challenge/token"), 200)
		w.expectStatus(entry.requestSecurely(secureHost, "/"), 503)
		w.expectStatus(entry.requestSecurely("", "/"), 202)
		w.expectStatus(entry.requestSecurely("other.example.com", "/"), 0)
		pass(time.Second)
		if visits := entry.askAboutSites(site.Query{Visits: true}).Visits; len(visits) != 1 || visits[secureHost] < time.Second {
			w.Errorf("the visits are %v", visits)
		}
	})
}
