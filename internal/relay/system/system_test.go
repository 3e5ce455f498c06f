package system

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/relay"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func reserved(t *testing.T) uint16 {
	for port := 30_000; port < 31_000; port++ {
		if release, err := (Machine{}).Reserve(port, false); err == nil {
			t.Cleanup(release)
			return uint16(port)
		}
	}
	t.Fatal("no port is free")
	return 0
}

func listening(t *testing.T, n *network, addr netip.AddrPort, group string) (relay.Socket, net.Listener, error) {
	s, err := n.Bind(addr, group)
	if err != nil {
		return nil, nil, err
	}
	t.Cleanup(func() { s.Close() })
	lis, err := s.Listen()
	if err == nil {
		t.Cleanup(func() { lis.Close() })
	}
	return s, lis, err
}

func TestReservedPortsDiffer(t *testing.T) {
	if first := reserved(t); first == reserved(t) {
		t.Error(first)
	}
}

func TestOnlyOneClusterSharesAnAddress(t *testing.T) {
	addr := netip.AddrPortFrom(localhost, reserved(t))
	for _, group := range []string{"ours", "ours", "theirs", ""} {
		_, _, err := listening(t, newNetwork(), addr, group)
		if (err == nil) != (group == "ours") || err != nil && !strings.Contains(err.Error(), fmt.Sprint("pid ", os.Getpid())) {
			t.Errorf("%q: %v", group, err)
		}
	}
}

func TestRefuseAndHandOver(t *testing.T) {
	t.Chdir(t.TempDir())
	addr, old, next := netip.AddrPortFrom(localhost, reserved(t)), newNetwork(), newNetwork()
	s, lis, _ := listening(t, old, addr, "")
	lis.Close()
	s.Refuse()
	if _, err := net.Dial("tcp", addr.String()); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Fatal(err)
	}
	lis = must(s.Listen())
	queued := must(net.Dial("tcp", addr.String()))
	defer queued.Close()
	heirs := must(listenUnix("unixpacket", "old"))
	defer heirs.Close()
	go old.serveHandovers(heirs)
	if err := errors.Join(next.inheritSockets("old"), lis.Close(), s.Close()); err != nil {
		t.Fatal(err)
	}
	_, lis, _ = listening(t, next, addr, "")
	conn := must(lis.Accept())
	if conn.Close(); conn.RemoteAddr().String() != queued.LocalAddr().String() {
		t.Error(conn.RemoteAddr())
	}
}

func TestAnswerComesFromTheAddressThatWasAsked(t *testing.T) {
	port := reserved(t)
	server := must(newNetwork().ListenPacket(netip.AddrPortFrom(netip.IPv4Unspecified(), port), ""))
	defer server.Close()
	client := must(net.Dial("udp", fmt.Sprint("127.0.0.9:", port)))
	defer client.Close()
	b := []byte{1}
	must(client.Write(b))
	_, from, _ := server.ReadFrom(b)
	must(server.WriteTo(b, from))
	client.SetDeadline(time.Now().Add(10 * time.Second))
	if _, err := client.Read(b); err != nil {
		t.Fatal(err)
	}
}

func TestProgramWithFullQueue(t *testing.T) {
	addr := netip.AddrPortFrom(localhost, reserved(t))
	fd := must(newBoundSocket("tcp", addr))
	defer syscall.Close(fd)
	if _, err := dialLocal(t.Context(), netip.Addr{}, addr); err != syscall.ECONNREFUSED {
		t.Fatal(err)
	}
	defer must(newTCPListener(fd, 0)).Close()
	soon, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	for range 10 {
		conn, err := dialLocal(soon, proxySource, addr)
		if err != nil {
			return
		}
		defer conn.Close()
	}
	t.Error("all have connected")
}

func TestThreadsFollowTheLoad(t *testing.T) {
	got := []int{1}
	for i, load := range []float64{0.5, 0.9, 1.9, 3, 1.5, 0.7, 0.7, 0, 0} {
		got = append(got, nextGOMAXPROCS(got[i], 3, load))
	}
	if fmt.Sprint(got) != "[1 1 2 3 3 3 2 2 1 1]" {
		t.Error(got)
	}
}
