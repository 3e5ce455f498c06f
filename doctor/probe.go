package doctor

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"time"
)

const (
	// MaxNodes is how many nodes are asked, and how many others each of them probes.
	MaxNodes = 64
	// Datagram is the size of the largest datagrams of gossip.
	Datagram = 1400

	probeTime = 1500 * time.Millisecond
	resend    = 300 * time.Millisecond
)

// The services of a node, in the order of their ports.
const (
	gossip  = "gossip"
	cluster = "cluster"
	api     = "API"
	relay   = "relay"
)

// Results of a probe; any other is an error in the system's words.
const (
	open     = "open"
	refused  = "connection refused"
	silent   = "no answer"
	tooLarge = "small datagrams pass, 1400 bytes in one piece do not"
)

// PortProbe is one attempt to reach a port of another node.
type PortProbe struct {
	To      string `json:"to"`
	Service string `json:"service" enum:"gossip,cluster,API,relay"`
	Network string `json:"network" enum:"tcp,udp"`
	Port    uint16 `json:"port"`
	Result  string `json:"result" doc:"open, or why not"`
}

// Peer is a node to probe.
type Peer struct {
	Name    string
	Cluster netip.AddrPort // the other ports are beside it
	// NoGossip: one of the two is a worker node.
	NoGossip bool
}

// Prober probes the ports of other nodes.
type Prober struct {
	// From is the address to send from; nil is any.
	From net.IP
	// Ping returns a datagram of at least a size that gossip answers. Nil: UDP is not probed.
	Ping func(size int) []byte
	// Greeting is sent to the TCP port of gossip, which logs an error without it.
	Greeting []byte
}

// Probe probes all ports of all peers at once.
func (p Prober) Probe(ctx context.Context, peers []Peer) []PortProbe {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	var all []PortProbe
	var hosts []netip.Addr
	for _, peer := range peers[:min(len(peers), MaxNodes)] {
		add := func(service, network string, port uint16) {
			all, hosts = append(all, PortProbe{To: peer.Name, Service: service, Network: network, Port: port}), append(hosts, peer.Cluster.Addr())
		}
		first := peer.Cluster.Port() - 1
		if !peer.NoGossip && p.Ping != nil {
			add(gossip, "udp", first)
		}
		for i, service := range []string{gossip, cluster, api, relay} {
			if service != gossip || !peer.NoGossip {
				add(service, "tcp", first+uint16(i))
			}
		}
	}
	var probing sync.WaitGroup
	for i := range all {
		probing.Go(func() { all[i].Result = p.one(ctx, all[i], netip.AddrPortFrom(hosts[i], all[i].Port).String()) })
	}
	probing.Wait()
	return all
}

func (p Prober) one(ctx context.Context, probe PortProbe, addr string) string {
	if probe.Network == "udp" {
		var small error
		var both sync.WaitGroup
		both.Go(func() { small = p.ping(ctx, addr, 0) })
		large := p.ping(ctx, addr, Datagram)
		if both.Wait(); large == nil {
			return open
		} else if small == nil {
			return tooLarge
		}
		return resultOf(small)
	}
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: p.From}}
	conn, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return resultOf(err)
	}
	defer conn.Close()
	if probe.Service == gossip {
		_, _ = conn.Write(p.Greeting)
	}
	return open
}

// ping sends a datagram until something comes back, since single ones get lost.
func (p Prober) ping(ctx context.Context, addr string, size int) error {
	d := net.Dialer{LocalAddr: &net.UDPAddr{IP: p.From}, Control: dontFragment}
	conn, err := d.DialContext(ctx, "udp", addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	for ctx.Err() == nil {
		if _, err := conn.Write(p.Ping(size)); err != nil {
			return err
		}
		_ = conn.SetReadDeadline(time.Now().Add(resend))
		if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
			return err
		}
	}
	return ctx.Err()
}

func dontFragment(network, _ string, c syscall.RawConn) error {
	level, option := syscall.IPPROTO_IP, syscall.IP_MTU_DISCOVER
	if network == "udp6" {
		level, option = syscall.IPPROTO_IPV6, syscall.IPV6_MTU_DISCOVER
	}
	var failed error
	err := c.Control(func(fd uintptr) { failed = syscall.SetsockoptInt(int(fd), level, option, syscall.IP_PMTUDISC_DO) })
	return cmp.Or(err, failed)
}

func resultOf(err error) string {
	var no syscall.Errno
	if errors.As(err, &no) {
		return no.Error()
	}
	return silent
}
