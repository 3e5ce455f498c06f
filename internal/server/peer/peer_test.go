package peer

import (
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

func listen(t *testing.T, network, address string) net.Listener {
	t.Helper()
	lis, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { lis.Close() })
	return lis
}

// dialled connects a client to the listener, and returns both ends.
func dialled(t *testing.T, lis net.Listener, d net.Dialer) (client, server net.Conn) {
	t.Helper()
	client, err := d.Dial(lis.Addr().Network(), lis.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client, accepted(t, lis)
}

func accepted(t *testing.T, lis net.Listener) net.Conn {
	t.Helper()
	server, err := lis.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	return server
}

// TestOwnAccount: over each kind of socket the other end is this very process.
func TestOwnAccount(t *testing.T) {
	for _, c := range [][2]string{{"tcp", "127.0.0.1:0"}, {"tcp", "[::1]:0"}, {"unix", filepath.Join(t.TempDir(), "s")}} {
		_, server := dialled(t, listen(t, c[0], c[1]), net.Dialer{})
		if uid, err := UID(server); err != nil || uid != os.Getuid() {
			t.Errorf("%s %s: %d, %v", c[0], c[1], uid, err)
		}
	}
}

// TestIPv4OverIPv6: a program that has only sockets of IPv6 reaches an address of IPv4 as ::ffff:127.0.0.1.
func TestIPv4OverIPv6(t *testing.T) {
	lis := listen(t, "tcp4", "127.0.0.1:0")
	fd, err := unix.Socket(unix.AF_INET6, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Skip(err)
	}
	defer unix.Close(fd)
	to := unix.SockaddrInet6{Port: lis.Addr().(*net.TCPAddr).Port, Addr: netip.MustParseAddr("::ffff:127.0.0.1").As16()}
	if err := unix.Connect(fd, &to); err != nil {
		t.Fatal(err)
	}
	if uid, err := UID(accepted(t, lis)); err != nil || uid != os.Getuid() {
		t.Errorf("%d, %v", uid, err)
	}
}

// TestAnotherAccount needs root, to become somebody else.
func TestAnotherAccount(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can become somebody else")
	}
	lis := listen(t, "tcp", "127.0.0.1:0")
	runtime.LockOSThread() // the thread that makes a socket says whose it is
	syscall.Setfsuid(4711)
	_, server := dialled(t, lis, net.Dialer{})
	syscall.Setfsuid(0)
	runtime.UnlockOSThread()
	if uid, err := UID(server); err != nil || uid != 4711 {
		t.Errorf("%d, %v", uid, err)
	}
}

// TestTheOtherEndIsGone: who takes over its port is not taken for it.
func TestTheOtherEndIsGone(t *testing.T) {
	lis := listen(t, "tcp", "127.0.0.1:0")
	// A port that connect chooses may be shared with other connections, and could not be bound afterwards.
	client, server := dialled(t, lis, net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 201)}})
	client.(*net.TCPConn).SetLinger(0) // no TIME_WAIT, so the port is free at once
	client.Close()
	if uid, err := UID(server); err == nil {
		t.Errorf("a closed socket belongs to %d", uid)
	}
	_, next := dialled(t, lis, net.Dialer{LocalAddr: client.LocalAddr()})
	if uid, err := UID(server); err == nil {
		t.Errorf("the next socket with that port belongs to %d, but it is another connection", uid)
	}
	if _, err := UID(next); err != nil {
		t.Error(err)
	}
}

// TestListenersAreNobody: the kernel finds a socket that only listens at the address of the other end.
func TestListenersAreNobody(t *testing.T) {
	at := netip.MustParseAddrPort(listen(t, "tcp", "127.0.0.1:0").Addr().String())
	if uid, err := querySocketOwner(at, netip.MustParseAddrPort("127.0.0.1:9")); err == nil {
		t.Errorf("it belongs to %d", uid)
	}
}

// TestAnotherNetwork: the socket of another network namespace is not found, whatever its address is.
func TestAnotherNetwork(t *testing.T) {
	_, server := dialled(t, listen(t, "tcp", "127.0.0.1:0"), net.Dialer{})
	found := make(chan error)
	go func() {
		runtime.LockOSThread() // and never unlocked: the thread ends with this function
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			found <- nil
			return
		}
		_, err := UID(server)
		found <- err
	}()
	if err := <-found; err == nil && os.Getuid() == 0 {
		t.Error("it is found from another network namespace")
	}
}

func BenchmarkUID(b *testing.B) {
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	defer lis.Close()
	client, err := net.Dial("tcp", lis.Addr().String())
	if err != nil {
		b.Fatal(err)
	}
	defer client.Close()
	server, err := lis.Accept()
	if err != nil {
		b.Fatal(err)
	}
	defer server.Close()
	for b.Loop() {
		if _, err := UID(server); err != nil {
			b.Fatal(err)
		}
	}
}

// TestLoginUID is that of the process at the other end, here one that logs in as pam_loginuid does.
func TestLoginUID(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s")
	lis, err := net.Listen("unix", path)
	if err != nil {
		t.Fatal(err)
	}
	defer lis.Close()
	client := exec.CommandContext(t.Context(), "sh", "-c", `printf 4711 >/proc/self/loginuid && exec curl -s --unix-socket "$0" http://localhost/`, path)
	go func() { client.Run(); lis.Close() }()
	conn, err := lis.Accept()
	if err != nil {
		t.Skip("nobody can log in here")
	}
	defer conn.Close()
	if uid, ok := LoginUID(conn); !ok || uid != 4711 {
		t.Errorf("%d, %v", uid, ok)
	}
}
