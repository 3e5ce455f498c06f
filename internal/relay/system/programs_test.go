package system

import (
	"net"
	"os/exec"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// enterNewMachine moves the test into a new network namespace with the address 192.0.2.1. Its thread exits with the test.
func enterNewMachine(t *testing.T) (runShell func(script string)) {
	need.Root(t)
	need.Program(t, "ip")
	runtime.LockOSThread()
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		t.Skipf("needs a network namespace: %v", err)
	}
	runShell = func(script string) {
		if output, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", script, err, output)
		}
	}
	runShell("ip link set lo up; ip link add eth0 up type veth; ip address add 192.0.2.1/24 dev eth0")
	return runShell
}

// wantOutsideClientAt checks the address that programs see, and that their UDP replies arrive.
func wantOutsideClientAt(t *testing.T, n *network, want string) {
	t.Helper()
	for _, address := range []string{"127.0.0.1:3000", "0.0.0.0:3000"} {
		listener, packets := must(net.Listen("tcp4", address)), must(net.ListenPacket("udp4", address))
		stream := must(n.DialProgram(t.Context(), sockets.Port{Network: "tcp", Number: 3000}, relay.FromOutside))
		accepted := must(listener.Accept())
		client := must(n.DialProgram(t.Context(), sockets.Port{Network: "udp", Number: 3000}, relay.FromOutside))
		client.SetDeadline(time.Now().Add(poll.Deadline))
		packets.SetDeadline(time.Now().Add(poll.Deadline))
		must(client.Write([]byte{1}))
		_, from, _ := packets.ReadFrom([]byte{0})
		must(packets.WriteTo([]byte{1}, from))
		if _, err := client.Read([]byte{0}); err != nil {
			t.Errorf("the reply of a program on %s is lost: %v", address, err)
		}
		if tcp, udp := accepted.RemoteAddr().(*net.TCPAddr).IP, from.(*net.UDPAddr).IP; tcp.String() != want || udp.String() != want {
			t.Errorf("a program on %s sees %s over TCP and %s over UDP, want %s", address, tcp, udp, want)
		}
		for _, closeOne := range []func() error{accepted.Close, stream.Close, client.Close, packets.Close, listener.Close} {
			closeOne()
		}
	}
}

func TestOutsideClientKeepsItsAddressWhenRouteIsLost(t *testing.T) {
	runShell, n := enterNewMachine(t), newNetwork()
	const removeRoute = "ip route delete local 198.19.255.2 table local"
	for _, script := range []string{"true", removeRoute, removeRoute + "; echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind"} {
		runShell(script)
		wantOutsideClientAt(t, n, "198.19.255.2")
	}
}

func TestOutsideClientHasMachineAddressWithoutRoot(t *testing.T) {
	enterNewMachine(t)
	if err := unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &new([2]unix.CapUserData)[0]); err != nil {
		t.Fatal(err)
	}
	wantOutsideClientAt(t, newNetwork(), "192.0.2.1")
}
