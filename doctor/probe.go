package doctor

import (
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
	// MaxNodes limits how many nodes are asked, and how many other nodes each of them probes.
	MaxNodes = 64
	// Datagram is the size of the largest datagram that gossip sends.
	Datagram = 1400

	probeTimeout   = 1500 * time.Millisecond
	resendInterval = 300 * time.Millisecond
)

// The services of a node, in the order of their ports.
const (
	serviceGossip  = "gossip"
	serviceCluster = "cluster"
	serviceAPI     = "API"
	serviceRelay   = "relay"
)

// Results of a probe. Any other result is an error message of the operating system.
const (
	resultOpen     = "open"
	resultRefused  = "connection refused"
	resultNoAnswer = "no answer"
	resultTooLarge = "small datagrams pass, 1400 bytes in one piece do not"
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
	Cluster netip.AddrPort // the node's other ports are next to this one
	// NoGossip is true if the peer or the probing node is a worker node, which takes no part in gossip.
	NoGossip bool
}

// Prober probes the ports of other nodes.
type Prober struct {
	// From is the source address of the probes. Nil means any address.
	From net.IP
	// Ping returns a datagram of at least size bytes that gossip answers. If Ping is nil, UDP is not
	// probed.
	Ping func(size int) []byte
	// Greeting is sent to the TCP port of gossip. Without it, gossip would log an error for each probe.
	Greeting []byte
}

// Probe probes all ports of the first MaxNodes peers, concurrently.
func (p Prober) Probe(ctx context.Context, peers []Peer) []PortProbe {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	var all []PortProbe
	var hosts []netip.Addr
	for _, peer := range peers[:min(len(peers), MaxNodes)] {
		add := func(service, network string, port uint16) {
			all, hosts = append(all, PortProbe{To: peer.Name, Service: service, Network: network, Port: port}), append(hosts, peer.Cluster.Addr())
		}
		first := peer.Cluster.Port() - 1
		if !peer.NoGossip && p.Ping != nil {
			add(serviceGossip, "udp", first)
		}
		for i, service := range []string{serviceGossip, serviceCluster, serviceAPI, serviceRelay} {
			if service != serviceGossip || !peer.NoGossip {
				add(service, "tcp", first+uint16(i))
			}
		}
	}
	var probing sync.WaitGroup
	for i := range all {
		probing.Go(func() { all[i].Result = p.probePort(ctx, all[i], netip.AddrPortFrom(hosts[i], all[i].Port).String()) })
	}
	probing.Wait()
	return all
}

func (p Prober) probePort(ctx context.Context, probe PortProbe, addr string) string {
	if probe.Network == "udp" {
		var small error
		var both sync.WaitGroup
		both.Go(func() { small = p.pingUDP(ctx, addr, 0) })
		large := p.pingUDP(ctx, addr, Datagram)
		both.Wait()
		if large == nil {
			return resultOpen
		} else if small == nil {
			return resultTooLarge
		}
		return describeProbeError(small)
	}
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: p.From}}
	conn, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return describeProbeError(err)
	}
	defer conn.Close()
	if probe.Service == serviceGossip {
		_, _ = conn.Write(p.Greeting)
	}
	return resultOpen
}

// pingUDP sends a datagram repeatedly until it gets an answer, since a single datagram may be lost.
func (p Prober) pingUDP(ctx context.Context, addr string, size int) error {
	d := net.Dialer{LocalAddr: &net.UDPAddr{IP: p.From}, Control: setDontFragment}
	conn, err := d.DialContext(ctx, "udp", addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	for ctx.Err() == nil {
		if _, err := conn.Write(p.Ping(size)); err != nil {
			return err
		}
		_ = conn.SetReadDeadline(time.Now().Add(resendInterval))
		if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
			return err
		}
	}
	return ctx.Err()
}

func describeProbeError(err error) string {
	if no, ok := errors.AsType[syscall.Errno](err); ok {
		return no.Error()
	}
	return resultNoAnswer
}
