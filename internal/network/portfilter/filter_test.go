//go:build linux

package portfilter

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// The main thread must stay in the real machine's namespace.
func init() { runtime.LockOSThread() }

// fakeKeeper holds copies of files, as a keeper does.
type fakeKeeper struct {
	mu    sync.Mutex
	files map[string]*os.File
}

func copyFile(fd int) *os.File {
	copied, _ := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
	return os.NewFile(uintptr(copied), "copy")
}

func (k *fakeKeeper) Stored(name string) *os.File {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.files[name] == nil {
		return nil
	}
	return copyFile(int(k.files[name].Fd()))
}

func (k *fakeKeeper) Store(name string, fd int) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.files[name].Close()
	k.files = map[string]*os.File{name: copyFile(fd)}
	return nil
}

func (k *fakeKeeper) Drop(name string) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.files[name].Close()
	delete(k.files, name)
	return nil
}

// A lab is a machine and a neighbour, each in a new network namespace.
type lab struct {
	*testing.T
	machine, neighbour *os.File
}

var (
	machineAddresses   = []string{"192.0.2.1", "2001:db8::1"}
	neighbourAddresses = []netip.Addr{netip.MustParseAddr("192.0.2.2"), netip.MustParseAddr("2001:db8::2")}
)

func newLab(t *testing.T) lab {
	need.Root(t)
	need.Program(t, "ip", "nft")
	t.Parallel()
	l := lab{T: t}
	for _, host := range []**os.File{&l.machine, &l.neighbour} {
		namespace, err := netns.CreateNetwork()
		if err != nil {
			t.Skipf("needs a network namespace: %v", err)
		}
		t.Cleanup(func() { namespace.Close() })
		*host = namespace
	}
	l.runShell(l.machine, fmt.Sprintf("ip link add eth0 type veth peer name eth0 netns /proc/%d/fd/%d", os.Getpid(), l.neighbour.Fd()))
	for i, host := range []*os.File{l.machine, l.neighbour} {
		l.runShell(host, fmt.Sprintf(`ip link set lo up; ip link set eth0 addrgenmode none up; ip address add 192.0.2.%d/24 dev eth0
			ip address add fe80::%[1]d/64 dev eth0 nodad; ip address add 2001:db8::%[1]d/64 dev eth0 nodad`, i+1))
	}
	l.serveEcho(l.machine, 3000)
	l.serveEcho(l.machine, 3001)
	l.wantOpen(3000) // the hosts now know each other's hardware addresses
	return l
}

func (l lab) runOn(host *os.File, do func() error) {
	l.Helper()
	if err := netns.Within(host, do); err != nil {
		l.Fatal(err)
	}
}

func (l lab) runShell(host *os.File, script string) (output string) {
	l.Helper()
	l.runOn(host, func() error {
		text, err := exec.Command("sh", "-ec", script).CombinedOutput()
		output = string(text)
		if err != nil {
			return fmt.Errorf("%s: %w\n%s", script, err, text)
		}
		return nil
	})
	return output
}

// serveEcho returns one byte to each client of a port, on all addresses, over TCP and UDP.
func (l lab) serveEcho(host *os.File, port int) {
	l.runOn(host, func() error {
		// Package net decides once whether IPv6 works, so each family is named.
		for _, family := range []string{"4", "6"} {
			listener, err1 := net.Listen("tcp"+family, fmt.Sprint(":", port))
			packets, err2 := net.ListenPacket("udp"+family, fmt.Sprint(":", port))
			if err := errors.Join(err1, err2); err != nil {
				return err
			}
			l.Cleanup(func() { listener.Close(); packets.Close() })
			go func() {
				for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
					conn.Read([]byte{0})
					conn.Write([]byte{1})
					conn.Close()
				}
			}()
			go func() {
				for _, from, err := packets.ReadFrom([]byte{0}); err == nil; _, from, err = packets.ReadFrom([]byte{0}) {
					packets.WriteTo([]byte{1}, from)
				}
			}()
		}
		return nil
	})
}

func exchangeByte(host *os.File, d net.Dialer, network, ip string, port int) error {
	return netns.Within(host, func() error {
		conn, err := d.Dial(network, net.JoinHostPort(ip, fmt.Sprint(port)))
		if err != nil {
			return err
		}
		defer conn.Close()
		conn.SetDeadline(time.Now().Add(d.Timeout))
		conn.Write([]byte{1})
		_, err = conn.Read([]byte{0})
		return err
	})
}

func (l lab) wantOpen(port int) {
	l.Helper()
	for _, ip := range machineAddresses {
		for _, network := range []string{"tcp", "udp"} {
			poll.NoError(l.T, fmt.Sprint(network, " to ", ip, " ", port), func() error {
				return exchangeByte(l.neighbour, net.Dialer{Timeout: time.Second}, network, ip, port)
			})
		}
	}
}

// wantClosed needs only a short timeout, because the kernel delivers a packet while it is being sent.
func (l lab) wantClosed(port int) {
	l.Helper()
	index, _, _ := strings.Cut(l.runShell(l.neighbour, "ip -o link show eth0"), ":")
	for _, ip := range append(machineAddresses, "fe80::1%"+index) {
		for _, network := range []string{"tcp", "udp"} {
			if exchangeByte(l.neighbour, net.Dialer{Timeout: 50 * time.Millisecond}, network, ip, port) == nil {
				l.Fatalf("the neighbour reaches %s %d over %s\n%s", ip, port, network, l.listRules())
			}
		}
	}
}

func (l lab) listRules() string { return l.runShell(l.machine, "nft list ruleset") }

// startAgent runs a filter on the machine until stop is called.
func (l lab) startAgent(k *fakeKeeper) (f *Filter, stop func()) {
	f = New(k)
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { netns.Within(l.machine, func() error { f.Run(ctx); return nil }) })
	stop = func() { cancel(); running.Wait(); f.Close() }
	l.Cleanup(func() { stop(); k.Drop(socketFile) })
	return f, stop
}

func bothProtocols(number uint16) []Port {
	return []Port{{Number: number}, {IsUDP: true, Number: number}}
}

func (l lab) closePorts(f *Filter, ports []Port) {
	l.Helper()
	f.Add(ports)
	f.WaitUntilClosed(l.Context())
	if faults := f.Notices(); faults != nil {
		l.Fatal(faults)
	}
}

func TestClosedPortAdmitsOnlyTheCluster(t *testing.T) {
	l := newLab(t)
	f, _ := l.startAgent(new(fakeKeeper))
	l.closePorts(f, bothProtocols(3000))
	l.wantClosed(3000)
	l.wantOpen(3001)
	for _, ip := range append(machineAddresses, "127.0.0.1") {
		if err := exchangeByte(l.machine, net.Dialer{Timeout: poll.Deadline}, "tcp", ip, 3000); err != nil {
			t.Errorf("the machine does not reach its own port: %v", err)
		}
	}
	l.runShell(l.machine, "nft flush ruleset")
	l.wantClosed(3000)

	f.Replace(Plan{Ports: bothProtocols(3000), Members: neighbourAddresses})
	l.wantOpen(3000)
	f.Replace(Plan{Ports: bothProtocols(3000)}) // the neighbour has left the cluster
	l.closePorts(f, bothProtocols(3001))
	l.wantClosed(3000)
}

func TestOutgoingConnectionMayUseClosedPort(t *testing.T) {
	l := newLab(t)
	l.serveEcho(l.neighbour, 53)
	f, _ := l.startAgent(new(fakeKeeper))
	l.closePorts(f, []Port{{Number: 4000}})
	if rules := l.listRules(); strings.Contains(rules, "ct ") {
		t.Errorf("without a UDP port, the table makes the kernel track connections:\n%s", rules)
	}
	l.closePorts(f, bothProtocols(4000))
	for _, to := range neighbourAddresses {
		own := net.ParseIP(to.Prev().String())
		for _, from := range []net.Addr{&net.TCPAddr{IP: own, Port: 4000}, &net.UDPAddr{IP: own, Port: 4000}} {
			if err := exchangeByte(l.machine, net.Dialer{Timeout: poll.Deadline, LocalAddr: from}, from.Network(), to.String(), 53); err != nil {
				t.Error(err)
			}
		}
	}
}

func TestForwardedTrafficMayUseClosedPort(t *testing.T) {
	l := newLab(t)
	behind, err := netns.CreateNetwork()
	if err != nil {
		t.Fatal(err)
	}
	defer behind.Close()
	l.runShell(l.machine, fmt.Sprintf(`ip link add eth1 up type veth peer name eth0 netns /proc/%d/fd/%d; ip address add 203.0.113.1/24 dev eth1
		echo 1 >/proc/sys/net/ipv4/ip_forward`, os.Getpid(), behind.Fd()))
	l.runShell(behind, "ip link set eth0 up; ip address add 203.0.113.2/24 dev eth0; ip route add default via 203.0.113.1")
	l.runShell(l.neighbour, "ip route add default via 192.0.2.1")
	l.serveEcho(behind, 3000)
	f, _ := l.startAgent(new(fakeKeeper))
	l.closePorts(f, bothProtocols(3000))
	poll.NoError(t, "the host behind the machine", func() error {
		return exchangeByte(l.neighbour, net.Dialer{Timeout: time.Second}, "tcp", "203.0.113.2", 3000)
	})
	// This is what `docker run -p 3000:3000` adds.
	l.runShell(l.machine, "nft 'table ip nat { chain in { type nat hook prerouting priority dstnat; tcp dport 3000 dnat to 203.0.113.2; }; }'")
	l.wantClosed(3000)
}

func TestTableOutlivesAgentsAndEndsWithKeeper(t *testing.T) {
	l, keeper := newLab(t), new(fakeKeeper)
	first, stop := l.startAgent(keeper)
	l.closePorts(first, bothProtocols(3000))
	stop()
	l.wantClosed(3000)

	next, stop := l.startAgent(keeper)
	l.closePorts(next, bothProtocols(3001))
	l.wantClosed(3000)
	l.wantClosed(3001)
	next.Replace(Plan{Ports: bothProtocols(3001)})
	l.wantOpen(3000)
	stop()
	keeper.Drop(socketFile)
	poll.Until(t, "the end of the table", func() bool { return l.listRules() == "" })
}

func TestNodesOfOneMachineKeepTheirOwnPorts(t *testing.T) {
	l := newLab(t)
	a, _ := l.startAgent(new(fakeKeeper))
	b, _ := l.startAgent(new(fakeKeeper))
	l.closePorts(a, bothProtocols(3000))
	l.closePorts(b, bothProtocols(3001))
	a.Replace(Plan{Members: neighbourAddresses})
	l.wantOpen(3000)
	l.wantClosed(3001)
	poll.Until(t, "the removal of the empty table", func() bool { return strings.Count(l.listRules(), "table ") == 1 })
	l.wantClosed(3001)
}

func TestNodeWithoutRightsReportsOpenPorts(t *testing.T) {
	l := newLab(t)
	f := New(new(fakeKeeper))
	f.Add(bothProtocols(3000))
	var isSettled bool
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // the thread exits with the goroutine
		err := unix.Setns(int(l.machine.Fd()), unix.CLONE_NEWNET)
		if err == nil {
			err = unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &new([2]unix.CapUserData)[0])
		}
		if err == nil {
			isSettled = f.applyWanted(false)
		}
		done <- err
	}()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	f.Add(bothProtocols(3001))
	if got := f.Notices(); isSettled || f.IsClosing() || len(got) != 1 || !strings.Contains(got[0].Detail, "not permitted") {
		t.Fatalf("settled: %v, starts wait: %v, notices: %v", isSettled, f.IsClosing(), got)
	}
	l.runOn(l.machine, func() error { f.applyWanted(true); return nil })
	defer f.Close()
	if got := f.Notices(); got != nil {
		t.Errorf("after a change that has succeeded: %v", got)
	}
	l.wantClosed(3000)
}

func TestStartWaitsForKernelOnlyOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := New(new(fakeKeeper))
		f.Add(bothProtocols(3000))
		f.busySince = time.Now() // as if Run hung in a system call
		f.WaitUntilClosed(t.Context())
		if waited := time.Since(f.busySince); waited != patience || f.IsClosing() || len(f.Notices()) != 1 {
			t.Errorf("waited %v, the next start waits: %v, notices: %v", waited, f.IsClosing(), f.Notices())
		}
	})
}
