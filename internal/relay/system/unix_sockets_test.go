package system

import (
	"net"
	"path/filepath"
	"testing"
)

func TestLaterRelayGetsTheSocketFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	older, later := newNetwork(), newNetwork()
	listen := func(n *network, link string) net.Listener {
		lis, err := n.ListenUnix(link, "acme")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { lis.Close() })
		return lis
	}
	publish := func(n *network) {
		if err := n.PublishSockets(); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(when, link string, want bool) {
		conn, err := net.Dial("unix", filepath.Join(link, "acme"))
		if (err == nil) != want {
			t.Errorf("%s: got %v", when, err)
		}
		if err == nil {
			conn.Close()
		}
	}
	first := listen(older, "80")
	publish(older)
	second := listen(later, "80")
	expect("before the later relay has all its sockets", "80", true)
	publish(later)
	listen(later, "81")
	publish(later)
	late := listen(older, "81")
	publish(older)
	first.Close()
	late.Close()
	expect("after the older relay has retired", "80", true)
	expect("in a folder that the older relay has created last", "81", true)
	second.Close()
	expect("after the name was removed", "80", false)
}
