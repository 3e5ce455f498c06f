package nameserver

import (
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"testing"

	"github.com/miekg/dns"

	"github.com/selfware/selfware/internal/wire/netmap"
)

// serveUDP runs serve on a socket of localhost until the test ends, and returns the socket's address.
func serveUDP(t *testing.T, serve func(net.PacketConn)) string {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() { serve(conn); close(done) }()
	t.Cleanup(func() { conn.Close(); <-done })
	return conn.LocalAddr().String()
}

func TestAnswers(t *testing.T) {
	upstream := serveUDP(t, func(conn net.PacketConn) {
		_ = dns.ActivateAndServe(nil, conn, dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
			reply := new(dns.Msg).SetReply(query)
			reply.Answer = []dns.RR{&dns.A{Hdr: dns.RR_Header{Name: query.Question[0].Name, Rrtype: dns.TypeA, Class: dns.ClassINET}, A: net.IP{192, 0, 2, 1}}}
			_ = w.WriteMsg(reply)
		}))
	})
	resolvConf := filepath.Join(t.TempDir(), "resolv.conf")
	if err := os.WriteFile(resolvConf, []byte("nameserver 127.0.0.2\nnameserver 127.0.0.1\n"), 0o600); err != nil { // the first one refuses
		t.Fatal(err)
	}
	s := New(resolvConf, func(_ netip.Addr, name string) ([]netip.Addr, bool) { return nil, name == "gone.internal" })
	_, s.upstreams.port, _ = net.SplitHostPort(upstream)
	s.SetDirectory(&netmap.Directory{
		Services: map[string]netip.Addr{"shop/db": netip.MustParseAddr("198.18.0.1")},
		Local:    []netmap.Container{{Path: "shop/web", Addr: netip.MustParseAddr("127.0.0.1")}},
	})
	server := serveUDP(t, s.ServeUDP)
	for _, c := range []struct {
		name string
		kind uint16
		want string // the data of the first record, or else the code
	}{
		{"DB.", dns.TypeA, "198.18.0.1"}, {"db.", dns.TypeAAAA, "NOERROR"}, {"tasks.db.", dns.TypeA, "NXDOMAIN"}, {"example.test.", dns.TypeA, "192.0.2.1"},
		{"gone.internal.", dns.TypeA, "NXDOMAIN"}, {"1.0.18.198.in-addr.arpa.", dns.TypePTR, "db."}, {"254.255.19.198.in-addr.arpa.", dns.TypePTR, "NXDOMAIN"},
	} {
		reply, err := dns.Exchange(new(dns.Msg).SetQuestion(c.name, c.kind), server)
		if err != nil {
			t.Fatal(err)
		}
		got := dns.RcodeToString[reply.Rcode]
		if len(reply.Answer) > 0 {
			got = dns.Field(reply.Answer[0], 1)
		}
		if got != c.want {
			t.Errorf("%s %s: got %s, want %s", dns.TypeToString[c.kind], c.name, got, c.want)
		}
	}
}

func TestQueryBeyondTheLimitFails(t *testing.T) {
	u := newUpstreams(filepath.Join(t.TempDir(), "missing"))
	for range maxForwarded {
		u.slots <- struct{}{}
	}
	if reply := u.forward("udp", new(dns.Msg).SetQuestion("example.test.", dns.TypeA)); reply.Rcode != dns.RcodeServerFailure || u.servers != nil {
		t.Errorf("got %v, after asking %v", reply, u.servers)
	}
}
