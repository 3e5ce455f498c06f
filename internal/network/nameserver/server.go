package nameserver

import (
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/miekg/dns"

	"github.com/selfware/selfware/internal/wire/netmap"
)

// timeToLive is short, in seconds, because the address of an instance changes when it moves.
const timeToLive = 5

// Server is a dns.Handler.
type Server struct {
	names       atomic.Pointer[netmap.Names]
	upstreams   *upstreams
	lookUpNamed LookUp
}

// LookUp is like netmap.Names.LookUp, for the instances of named pools.
type LookUp func(client netip.Addr, name string) (addrs []netip.Addr, isOurs bool)

// New returns a server that knows no names yet. resolvConf is the path of the machine's /etc/resolv.conf.
func New(resolvConf string, lookUpNamed LookUp) *Server {
	s := &Server{upstreams: newUpstreams(resolvConf), lookUpNamed: lookUpNamed}
	s.SetDirectory(new(netmap.Directory))
	return s
}

// SetDirectory replaces the names.
func (s *Server) SetDirectory(d *netmap.Directory) { s.names.Store(netmap.NewNames(d)) }

// ServeUDP answers queries until conn is closed.
func (s *Server) ServeUDP(conn net.PacketConn) {
	_ = (&dns.Server{PacketConn: conn, Handler: s, UDPSize: dns.DefaultMsgSize}).ActivateAndServe()
}

// ServeTCP answers queries until lis is closed.
func (s *Server) ServeTCP(lis net.Listener) {
	_ = (&dns.Server{Listener: lis, Handler: s}).ActivateAndServe()
}

// ServeDNS implements dns.Handler. Package dns has checked that the query has one question.
func (s *Server) ServeDNS(w dns.ResponseWriter, query *dns.Msg) {
	if len(query.Question) != 1 {
		return
	}
	client, _ := netip.ParseAddrPort(w.RemoteAddr().String())
	network := w.LocalAddr().Network()
	reply := s.answerOwnName(client.Addr().Unmap(), query)
	switch {
	case reply != nil:
	case s.names.Load().MayForward(client.Addr().Unmap()):
		reply = s.upstreams.forward(network, query)
	default:
		reply = new(dns.Msg).SetRcode(query, dns.RcodeNameError)
		reply.RecursionAvailable = true
	}
	size := dns.MinMsgSize
	if options := query.IsEdns0(); options != nil {
		size = int(options.UDPSize())
	}
	if network != "udp" {
		size = dns.MaxMsgSize
	}
	reply.Truncate(size)
	_ = w.WriteMsg(reply) // the client repeats its query
}

// answerOwnName returns nil unless the question is about a name or an address of the cluster.
func (s *Server) answerOwnName(client netip.Addr, query *dns.Msg) *dns.Msg {
	q, names := query.Question[0], s.names.Load()
	header := dns.RR_Header{Name: q.Name, Rrtype: q.Qtype, Class: dns.ClassINET, Ttl: timeToLive}
	reply := new(dns.Msg).SetReply(query)
	reply.Authoritative, reply.RecursionAvailable = true, true
	if addr, isReverse := parseReverseName(q.Name); isReverse {
		name, isOurs := names.NameOf(client, addr)
		switch {
		case !isOurs:
			return nil
		case name == "":
			reply.Rcode = dns.RcodeNameError
		case q.Qtype == dns.TypePTR:
			reply.Answer = []dns.RR{&dns.PTR{Hdr: header, Ptr: dns.Fqdn(name)}}
		}
		return reply
	}
	name := strings.TrimSuffix(q.Name, ".")
	addrs, isOurs := names.LookUp(client, name)
	if !isOurs {
		addrs, isOurs = s.lookUpNamed(client, name)
	}
	if !isOurs {
		return nil
	}
	if len(addrs) == 0 {
		reply.Rcode = dns.RcodeNameError
	}
	for _, addr := range addrs {
		if addr.Is4() && q.Qtype == dns.TypeA {
			reply.Answer = append(reply.Answer, &dns.A{Hdr: header, A: addr.AsSlice()})
		} else if addr.Is6() && q.Qtype == dns.TypeAAAA {
			reply.Answer = append(reply.Answer, &dns.AAAA{Hdr: header, AAAA: addr.AsSlice()})
		}
	}
	return reply
}

// parseReverseName returns the address for a name such as 2.0.208.10.in-addr.arpa.
func parseReverseName(name string) (netip.Addr, bool) {
	numbers, isReverse := strings.CutSuffix(strings.ToLower(name), ".in-addr.arpa.")
	parts := strings.Split(numbers, ".")
	slices.Reverse(parts)
	addr, err := netip.ParseAddr(strings.Join(parts, "."))
	return addr, isReverse && err == nil
}
