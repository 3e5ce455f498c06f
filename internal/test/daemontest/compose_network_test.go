package daemontest

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	"github.com/miekg/dns"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/wire/netmap"
)

const (
	networkSource = sources + "/network"

	// echoPort is the port of the servers that answer like testdata/network/code/echo.py.
	echoPort = ":7000"
	// loopbackResolver is the name server of the first machine. The other machines use the visitor.
	loopbackResolver = "127.0.0.53"
)

// prepareForContainers gives a machine a name server, and a default route. The route ends at the visitor,
// which forwards nothing.
func prepareForContainers(s *site, n *lab.Node) {
	resolver := visitor
	if n == s.Nodes[0] {
		resolver = loopbackResolver
	}
	s.sh(fmt.Sprintf("ip -n %s route add default via %s; echo nameserver %s > /srv/%[1]s/resolv.conf", n.Name, visitor, resolver))
}

// serveDNS starts a name server that knows only outside.example.com, which is the visitor.
func (s *site) serveDNS(ip string) error {
	conn, err := net.ListenPacket("udp", ip+":53")
	if err != nil {
		return err
	}
	s.T.Cleanup(func() { conn.Close() })
	go dns.ActivateAndServe(nil, conn, dns.HandlerFunc(func(w dns.ResponseWriter, question *dns.Msg) {
		reply := new(dns.Msg).SetReply(question)
		if q := question.Question[0]; q.Qtype == dns.TypeA && q.Name == "outside.example.com." {
			reply.Answer = []dns.RR{&dns.A{Hdr: dns.RR_Header{Name: q.Name, Rrtype: dns.TypeA, Class: dns.ClassINET}, A: net.ParseIP(visitor)}}
		}
		w.WriteMsg(reply)
	}))
	return nil
}

// serveEcho starts a server that answers with its name over TCP and UDP.
func (s *site) serveEcho(ip, name string) error {
	tcp, tcpErr := net.Listen("tcp", ip+echoPort)
	udp, udpErr := net.ListenPacket("udp", ip+echoPort)
	if err := errors.Join(tcpErr, udpErr); err != nil {
		return err
	}
	s.T.Cleanup(func() {
		tcp.Close()
		udp.Close()
	})
	go func() {
		for conn, err := tcp.Accept(); err == nil; conn, err = tcp.Accept() {
			io.CopyN(io.Discard, conn, 1)
			io.WriteString(conn, name)
			conn.Close()
		}
	}()
	go func() {
		question := make([]byte, 1)
		for _, from, err := udp.ReadFrom(question); err == nil; _, from, err = udp.ReadFrom(question) {
			udp.WriteTo([]byte(name), from)
		}
	}()
	return nil
}

// checkNetwork runs testdata/network beside the shop. Its containers are on the first two nodes, and its process on the third.
func (s *shop) checkNetwork() {
	if err := errors.Join(s.serveDNS(visitor), s.serveEcho(visitor, "outside")); err != nil {
		s.T.Fatal(err)
	}
	s.inNetworkOf(s.Nodes[0], func() error { return errors.Join(s.serveDNS(loopbackResolver), s.serveEcho("127.0.0.1", "machine")) })
	s.planned("network", func() {
		s.sh(fmt.Sprintf("cp -r %s/network %s; sed -i s/REGISTRY/%s/ %[2]s/network/network.yaml", testdata, sources, s.registry.Host))
		s.applyWithLogin(networkSource + "/network.yaml")
		s.expectAnswer("first", "outside.example.com"+echoPort, "outside")
		s.expectAnswer("second", "outside.example.com"+echoPort, "outside")
		s.expectAnswer("first", "$PEER", "process")
		s.expectAnswer("process", "$PEER", "first")
		s.expectAnswer("first", "second:80", "second")
		s.checkMachineIsHidden()
		s.checkLaterChildResolves()
		s.operate("sw delete network --wait", 0)
		s.waitUntilAllRight()
	})
}

// expectAnswer sends a question from a child of the tree network over TCP and UDP, and compares the answers.
func (s *shop) expectAnswer(child, address, want string) {
	s.T.Helper()
	got := s.operate(fmt.Sprintf("sw exec network/%s -- sh -c '/usr/bin/python3 echo.py ask %s'", child, address), 0)
	if got != fmt.Sprintf("tcp %s\nudp %[1]s", want) {
		s.T.Errorf("%s asks %s: got %q, want %q twice", child, address, got, want)
	}
}

// checkMachineIsHidden checks that a container reaches no server on its machine's loopback address, and is no local
// account for the API.
func (s *shop) checkMachineIsHidden() {
	s.expect("on n1 /usr/bin/python3 "+networkSource+"/code/echo.py ask 127.0.0.1"+echoPort, "tcp machine\nudp machine")
	s.expectAnswer("first", "127.0.0.1"+echoPort, "failed")
	s.expectAnswer("first", netmap.Gateway.String()+echoPort, "failed")
	n, _ := s.find(shopNginx)
	request := "curl -sS -m 10 -w ' %{http_code}' " + n.API() + "/v1/secrets"
	if out := s.operate("on "+n.Name+" "+request, 0); !strings.HasSuffix(out, " 200") {
		s.T.Errorf("the API refuses root on its own machine: %s", out)
	}
	if out := s.operate("sw exec "+shopNginx+" -- "+request, 0); !strings.HasSuffix(out, " 401") {
		s.T.Errorf("the API does not ask a container for a credential: %s", out)
	}
}

func (s *shop) checkLaterChildResolves() {
	const later = `  - {id: later, image: "%s/shop/web:v1", mounts: {/app: ./code}, run: [python, echo.py, serve, later], ports: {echo: {at: 7004, protocol: both}}}`
	requireSame := s.watchProcesses("network/first")
	s.expectAnswer("first", "later:7004", "failed")
	s.sh(fmt.Sprintf("echo '"+later+"' >> %s/network.yaml", s.registry.Host, networkSource))
	s.applyWithLogin(networkSource + "/network.yaml")
	s.expectAnswer("first", "later:7004", "later")
	requireSame()
}
