package system

import (
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/vishvananda/netlink"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/test/need"
)

// After an upgrade, the next relay calls Listen on a socket that may have clients in its queue.
func TestSocketInRouterKeepsItsQueue(t *testing.T) {
	need.Root(t)
	router, err := netns.CreateNetwork()
	if err != nil {
		t.Skipf("needs a network namespace: %v", err)
	}
	defer router.Close()
	require := func(step string, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("cannot %s: %v", step, err)
		}
	}
	loopback := &netlink.Device{Index: 1}
	require("enable loopback", netns.Within(router, func() error { return netlink.LinkSetUp(loopback) }))
	n, addr := newNetwork(), netip.AddrPortFrom(localhost, 5432)
	n.router.namespace = router
	s, err := n.Bind(addr, relay.RouterGroup+"1")
	require("bind", err)
	defer s.Close()
	previous, err := s.Listen()
	require("listen", err)
	defer previous.Close()
	var client net.Conn
	require("connect", netns.Within(router, func() (err error) {
		client, err = net.Dial("tcp", addr.String())
		return err
	}))
	defer client.Close()

	next, err := s.Listen()
	require("listen again", err)
	defer next.Close()
	require("set a deadline", next.(listener).SetDeadline(time.Now().Add(10*time.Second)))
	server, err := next.Accept()
	require("accept the client that was in the queue", err)
	server.Close()
}
