//go:build linux

package uplink_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// The main thread must stay in the machine's namespace, and a keeper runs on it.
func init() { runtime.LockOSThread() }

func TestMain(m *testing.M) {
	keeper.MaybeAnswer()
	uplink.MaybeCleanUp()
	maybeRunNode()
	os.Exit(m.Run())
}

const insideEnv = "UPLINK_TEST_INSIDE"

// A lab is a machine without a default route, between two neighbours that use it as their gateway. The test's process
// is the machine.
type lab struct {
	*testing.T
	left, right *host
}

// A host is a network namespace with a server that answers with the client's address.
type host struct {
	namespace *os.File
	address   string
	port      int
}

// runInLab runs the test again in a new process, with network, mount and pid namespaces and a /run of its own.
func runInLab(t *testing.T, test func(l lab)) {
	need.Root(t)
	need.Program(t, "ip", "nft", "iptables-nft", "mount")
	if os.Getenv(insideEnv) == "" {
		t.Parallel()
		cmd := exec.Command(os.Args[0], "-test.v", "-test.timeout=5m", "-test.run=^"+strings.ReplaceAll(t.Name(), "/", "$/^")+"$")
		cmd.Env = append(os.Environ(), insideEnv+"=1")
		cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNET | unix.CLONE_NEWPID, Unshareflags: unix.CLONE_NEWNS}
		output, err := cmd.CombinedOutput()
		switch {
		case cmd.ProcessState == nil:
			t.Skipf("needs namespaces: %v", err)
		case err != nil:
			t.Fatalf("%v\n%s", err, output)
		case strings.Contains(string(output), "--- SKIP"):
			t.Skipf("needs more than this machine has:\n%s", output)
		}
		return
	}
	l := lab{T: t}
	l.runShell("mount -t proc proc /proc; mount -t tmpfs tmpfs /run; ip link set lo up")
	// A new namespace inherits these settings from the real machine.
	l.runShell("cd /proc/sys/net/ipv4; echo 0 >ip_forward; echo 0 >conf/default/forwarding")
	l.left, l.right = l.addNeighbour("left", "192.0.2.1", "192.0.2.2"), l.addNeighbour("right", "203.0.113.1", "203.0.113.2")
	test(l)
}

// runShell runs a script on the machine, and returns its output.
func (l lab) runShell(script string) string {
	l.Helper()
	output, err := exec.Command("sh", "-ec", script).CombinedOutput()
	if err != nil {
		l.Fatalf("%s: %v\n%s", script, err, output)
	}
	return strings.TrimSpace(string(output))
}

func (l lab) runShellOn(h *host, script string) (output string) {
	l.Helper()
	l.enterHost(h, func() { output = l.runShell(script) })
	return output
}

func (l lab) check(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

// enterHost calls do in the host's namespace.
func (l lab) enterHost(h *host, do func()) {
	runtime.LockOSThread()
	own, err := os.Open("/proc/thread-self/ns/net")
	l.check(err)
	defer own.Close()
	l.check(unix.Setns(int(h.namespace.Fd()), unix.CLONE_NEWNET))
	do()
	l.check(unix.Setns(int(own.Fd()), unix.CLONE_NEWNET))
	runtime.UnlockOSThread()
}

func openNewNamespace() (namespace *os.File, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // the thread exits with the goroutine
		if err = unix.Unshare(unix.CLONE_NEWNET); err == nil {
			namespace, err = os.Open("/proc/thread-self/ns/net")
		}
	}()
	<-done
	return namespace, err
}

func (l lab) newHost(address string) *host {
	namespace, err := openNewNamespace()
	l.check(err)
	l.Cleanup(func() { namespace.Close() })
	h := &host{namespace: namespace, address: address}
	l.enterHost(h, func() { l.startServer(h) })
	return h
}

func (l lab) startServer(h *host) {
	server, err := net.ListenTCP("tcp4", nil)
	l.check(err)
	l.Cleanup(func() { server.Close() })
	h.port = server.Addr().(*net.TCPAddr).Port
	go func() {
		for conn, err := server.Accept(); err == nil; conn, err = server.Accept() {
			fmt.Fprintln(conn, conn.RemoteAddr().(*net.TCPAddr).IP)
			conn.Close()
		}
	}()
}

// addNeighbour connects a new host to a new interface of the machine.
func (l lab) addNeighbour(link, gateway, address string) *host {
	h := l.newHost(address)
	l.runShell(fmt.Sprintf("ip link add %s up type veth peer eth0 netns /proc/1/fd/%d; ip addr add %s/24 dev %[1]s", link, h.namespace.Fd(), gateway))
	l.runShellOn(h, fmt.Sprintf("ip addr add %s/24 dev eth0; ip link set eth0 up; ip route add default via %s", address, gateway))
	return h
}

// newRouter returns a router and its uplink.
func (l lab) newRouter() (*host, *uplink.Uplink) {
	l.Helper()
	router := l.newHost("")
	u, err := uplink.Create(router.namespace, netmap.DockerUserOn)
	l.check(err)
	l.Cleanup(u.Close)
	return router, u
}

// dialHost returns the address that the server sees.
func (l lab) dialHost(from, to *host, timeout time.Duration) (seen string, err error) {
	var conn net.Conn
	l.enterHost(from, func() { conn, err = net.DialTimeout("tcp4", fmt.Sprint(to.address, ":", to.port), timeout) })
	if err != nil {
		return "", err
	}
	defer conn.Close()
	_, err = fmt.Fscanln(conn, &seen)
	return seen, err
}

func (l lab) wantReachable(from, to *host) (seen string) {
	l.Helper()
	seen, err := l.dialHost(from, to, poll.Deadline/4)
	l.check(err)
	return seen
}

// wantBlocked needs only a short timeout, because the kernel delivers a packet while it is being sent.
func (l lab) wantBlocked(from, to *host) {
	l.Helper()
	if _, err := l.dialHost(from, to, 100*time.Millisecond); err == nil {
		l.Fatalf("%q reaches %s\n%s", from.address, to.address, l.describeMachine())
	}
}

// wantGuarded checks that the router reaches both neighbours, and that they do not reach each other.
func (l lab) wantGuarded(router *host) {
	l.Helper()
	l.wantReachable(router, l.left)
	l.wantReachable(router, l.right)
	l.wantBlocked(l.left, l.right)
	l.wantBlocked(l.right, l.left)
}

// describeMachine returns everything that an uplink may change.
func (l lab) describeMachine() string {
	l.Helper()
	// The kernel may take a second to notice that a new link is up. A link may also disappear at any moment, and with it
	// its files in /proc, so ip lists the settings of the links.
	return l.runShell(`ip -4 -o addr; ip -4 route | sed 's/linkdown //'; ip -4 netconf | grep -o '.* forwarding o[nf]*'
		nft --stateless list ruleset 2>/dev/null; cat /proc/net/ip_tables_names 2>/dev/null || true; ls /run`)
}

func (l lab) wantMachine(want string) {
	l.Helper()
	if got := l.describeMachine(); got != want {
		l.Fatalf("the machine has:\n%s\nwant:\n%s", got, want)
	}
}

// copyTable returns another descriptor for the table's socket, like the keeper's.
func (l lab) copyTable(u *uplink.Uplink) *os.File {
	fd, err := unix.FcntlInt(u.Table().Fd(), unix.F_DUPFD_CLOEXEC, 0)
	l.check(err)
	file := os.NewFile(uintptr(fd), "copy")
	l.Cleanup(func() { file.Close() })
	return file
}
