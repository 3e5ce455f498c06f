package nettest

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// This file has the clients of the witness.

const (
	// patience limits an exchange that must succeed.
	patience = time.Minute
	// shortWait limits an exchange that must fail, or that the test repeats.
	shortWait = time.Second
)

var protocols = []string{"tcp", "udp"}

// host is the network of a machine or a container.
type host struct {
	name, namespace, addr string
	node                  string        // only for a container
	timeout               time.Duration // the default is patience
}

func (h host) withTimeout(d time.Duration) host {
	h.timeout = d
	return h
}

// enter calls open in the host's network. The sockets that it creates stay there.
func (h host) enter(open func() error) error {
	namespace, err := os.Open(h.namespace)
	if err != nil {
		return err
	}
	defer namespace.Close()
	return netns.Within(namespace, open)
}

// findAddress returns the address of an interface, or "".
func (h host) findAddress(link string) (addr string) {
	_ = h.enter(func() error {
		eth, err := net.InterfaceByName(link)
		if err != nil {
			return err
		}
		addrs, err := eth.Addrs()
		if len(addrs) > 0 {
			addr = addrs[0].(*net.IPNet).IP.String()
		}
		return err
	})
	return addr
}

// lookUp asks the name server of a container, and returns the sorted addresses.
func (h host) lookUp(name string) (addrs []string, err error) {
	if _, err := netip.ParseAddr(name); err == nil {
		return []string{name}, nil
	}
	resolver := net.Resolver{PreferGo: true, Dial: func(_ context.Context, network, _ string) (net.Conn, error) {
		return h.dial(network, netmap.NameServer.String())
	}}
	ips, err := resolver.LookupIP(context.Background(), "ip4", name+".")
	for _, ip := range ips {
		addrs = append(addrs, ip.String())
	}
	slices.Sort(addrs)
	return addrs, err
}

// dial returns a connection that has the host's timeout as its deadline.
func (h host) dial(network, address string) (conn net.Conn, err error) {
	name, port, _ := net.SplitHostPort(address)
	addrs, err := h.lookUp(name)
	if err != nil {
		return nil, err
	}
	deadline := time.Now().Add(cmp.Or(h.timeout, patience))
	err = h.enter(func() (err error) {
		conn, err = (&net.Dialer{Deadline: deadline}).Dial(network, net.JoinHostPort(addrs[0], port))
		return err
	})
	if err != nil {
		return nil, err
	}
	return conn, conn.SetDeadline(deadline)
}

func joinPort(name string, port int) string { return fmt.Sprint(name, ":", port) }

// greet opens a connection to a witness, and returns its greeting.
func (h host) greet(network, address string) (greeting, error) {
	conn, err := h.dial(network, address)
	if err != nil {
		return greeting{}, err
	}
	defer conn.Close()
	return greetAgain(conn, cmp.Or(h.timeout, patience))
}

// greetAgain asks for a greeting on an open connection.
func greetAgain(conn net.Conn, timeout time.Duration) (greeting, error) {
	if _, isUDP := conn.(*net.UDPConn); isUDP {
		return exchangeDatagram(conn, []byte("?"), timeout)
	}
	if err := errors.Join(conn.SetDeadline(time.Now().Add(timeout)), request{kind: askGreeting}.send(conn)); err != nil {
		return greeting{}, err
	}
	return readGreeting(bufio.NewReader(conn))
}

// exchangeDatagram sends a datagram until the witness returns it, because UDP may lose it.
func exchangeDatagram(conn net.Conn, data []byte, timeout time.Duration) (g greeting, err error) {
	answer, n := make([]byte, 1<<16), 0
	for range max(1, timeout/shortWait) {
		conn.SetDeadline(time.Now().Add(shortWait))
		if _, err = conn.Write(data); err == nil {
			n, err = conn.Read(answer)
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			break
		}
	}
	if err != nil {
		return g, err
	}
	rest := bytes.NewBuffer(answer[:n])
	if g, err = readGreeting(rest); err == nil && !bytes.Equal(rest.Bytes(), data) {
		err = fmt.Errorf("%w: the %d bytes that have come back are not the %d that were sent", errWrongData, rest.Len(), len(data))
	}
	return g, err
}

// waitForGreeting waits until a container answers a client at an address, over TCP and UDP, and sees the client's address.
func (s *site) waitForGreeting(client host, address string, server host) {
	s.T.Helper()
	for _, network := range protocols {
		poll.Wait(s.T, fmt.Sprintf("%s to reach %s at %s over %s", client.name, server.name, address, network), func() string {
			g, err := client.withTimeout(shortWait).greet(network, address)
			if err != nil || g.path != server.name || g.node != server.node {
				return fmt.Sprintf("got %+v, %v", g, err)
			}
			if g.client != client.addr {
				s.T.Fatalf("P27: %s sees %s at %s, not at %s (%s, %s)", server.name, client.name, g.client, client.addr, network, address)
			}
			return ""
		})
	}
}

// openConnection returns a connection on which a witness has answered. It is closed when the test ends.
func (s *site) openConnection(client host, network, address string) net.Conn {
	s.T.Helper()
	conn, err := client.dial(network, address)
	check(s.T, err)
	s.T.Cleanup(func() { conn.Close() })
	s.requireOpen("at first", conn)
	return conn
}

// requireOpen fails the test unless a witness answers on each connection.
func (s *site) requireOpen(when string, conns ...net.Conn) {
	s.T.Helper()
	for _, conn := range conns {
		if _, err := greetAgain(conn, patience); err != nil {
			s.skipIfLoadExplains(err)
			s.T.Fatalf("%s, the connection to %s has failed: %v", when, conn.RemoteAddr(), err)
		}
	}
}

// skipIfLoadExplains skips the test if a timeout or a lost connection has happened on a starved machine.
func (s *site) skipIfLoadExplains(err error) {
	s.T.Helper()
	if canComeFromLoad(err) {
		s.SkipIfStarved(err.Error())
	}
}

func canComeFromLoad(err error) bool {
	_, isFromNetwork := errors.AsType[net.Error](err)
	return (isFromNetwork || errors.Is(err, io.EOF)) && !errors.Is(err, errWrongData)
}

// newTransport returns a transport for HTTP that connects from the host's network.
func (h host) newTransport() *http.Transport {
	dial := func(_ context.Context, network, address string) (net.Conn, error) { return h.dial(network, address) }
	return &http.Transport{DialContext: dial, DisableKeepAlives: true}
}
