package nettest

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"testing"
)

const printClientAddress = "#!/bin/sh\nprintf 'Content-Type: text/plain\\r\\n\\r\\n%s' $REMOTE_ADDR\n"

func TestOnlyTheProxyHasTheFirstAddressOfTheRange(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		const proxyAddress = "10.208.0.1"
		check(t, os.Mkdir(s.shared+"/cgi-bin", 0o755))
		check(t, os.WriteFile(s.shared+"/cgi-bin/who", []byte(printClientAddress), 0o755))
		s.applyWitnesses("shop", "id: a, nodes: [n1]", "id: b, nodes: [n1], "+declare,
			`id: web, nodes: [n1], run: "httpd -f -p 0.0.0.0:80 -h /shared", ports: {http: {listen: 80, url: "http://shop.test"}}`)
		for _, home := range []string{"n2", "n1"} { // n1 has the first block
			s.moveChild("shop/web", home)
			for _, n := range s.Nodes {
				s.waitForSameText("the client of "+home+" through "+n.Name, proxyAddress, func() string { return fetchClientAddress(n.IP) })
			}
		}

		a, b := s.findContainer("shop/a"), s.findContainer("shop/b")
		service, err := a.lookUp("b")
		check(t, err)
		s.waitForGreeting(a, joinPort(b.addr, undeclaredPort), b)
		s.runShell(b, "nft 'table ip test { chain in { type filter hook input priority 0; ip saddr "+proxyAddress+" counter; }; }'")
		before := s.runShell(b, "nft list table ip test")
		s.runShell(a, fmt.Sprintf("ip address add %s dev eth0; for to in %s %s; do ip route add $to via 198.19.255.254 dev eth0 onlink src %[1]s; done",
			proxyAddress, b.addr, service[0]))
		s.requireUnreachable("with the proxy's address",
			route{client: a, address: joinPort(b.addr, undeclaredPort)}, route{client: a, address: joinPort(service[0], declaredPort)})
		if after := s.runShell(b, "nft list table ip test"); after != before {
			t.Errorf("packets of a container have arrived from the proxy's address:\n%s", after)
		}
	})
}

// fetchClientAddress returns the output of printClientAddress, or the text of an error.
func fetchClientAddress(nodeIP string) string {
	request, _ := http.NewRequest(http.MethodGet, "http://"+nodeIP+"/cgi-bin/who", nil)
	request.Host = "shop.test"
	answer, err := visitor.newTransport().RoundTrip(request)
	if err != nil {
		return err.Error()
	}
	defer answer.Body.Close()
	body, _ := io.ReadAll(answer.Body)
	return string(body)
}
