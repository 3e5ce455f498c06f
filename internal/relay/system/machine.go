package system

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/tree"
)

// Machine implements control.Machine.
type Machine struct {
	Runner *runner.Runner
	// Key returns the key of a process in Runner.
	Key func(tree.Ref) string
	// Dir is the folder for the unix sockets of relays. The first relay creates it.
	Dir string
}

const relayKey = runner.ServiceMark + Word + " "

// binaryID identifies the executable file of this process.
var binaryID = sync.OnceValue(func() string {
	var st unix.Stat_t
	_ = unix.Stat("/proc/self/exe", &st)
	return fmt.Sprint(st.Dev, st.Ino)
})

// Relays implements control.Machine.
func (m Machine) Relays() map[int]bool {
	all := make(map[int]bool)
	for key, memo := range m.Runner.Services() {
		if number, err := strconv.Atoi(strings.TrimPrefix(key, relayKey)); err == nil {
			all[number] = memo == binaryID()
		}
	}
	return all
}

// StartRelay implements control.Machine.
func (m Machine) StartRelay(number, after int) error {
	dir, err := filepath.Abs(m.Dir)
	if err != nil {
		return err
	}
	return m.Runner.StartService(relayKey+strconv.Itoa(number), binaryID(), Word, dir, strconv.Itoa(number), strconv.Itoa(after))
}

// KillRelay implements control.Machine.
func (m Machine) KillRelay(number int) { m.Runner.Kill(relayKey + strconv.Itoa(number)) }

// DialRelay implements control.Machine.
func (m Machine) DialRelay(ctx context.Context, number int) (net.Conn, error) {
	dir, err := os.Open(m.Dir) // its path may be too long for a socket
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return new(net.Dialer).DialContext(ctx, "unix", fmt.Sprintf("/proc/self/fd/%d/%d.control", dir.Fd(), number))
}

// Serves implements control.Machine.
func (m Machine) Serves(ref tree.Ref) bool { return m.Runner.Serves(m.Key(ref)) }

// NetworkOf returns the value of sockets.Port.Netns for the ports of a container.
func (m Machine) NetworkOf(ref tree.Ref) string { return m.Runner.NetworkOf(m.Key(ref)) }

// Reserve implements control.Machine.
func (Machine) Reserve(port int, running bool) (release func(), err error) {
	if release, err = claimAbstractName("port/" + strconv.Itoa(port)); err != nil || running {
		return release, err
	}
	for _, network := range tree.ProtocolBoth.Networks() {
		if err := tryBind(sockets.Port{Network: network, Number: port}); err != nil {
			release()
			return nil, err
		}
	}
	return release, nil
}

// Listener implements control.Machine.
func (Machine) Listener(port sockets.Port) string {
	if tryBind(port) == nil { // faster than reading the kernel's table
		return ""
	}
	if s, there := sockets.Local(port); there {
		return s.Owner()
	}
	return ""
}

// tryBind returns nil if a program could bind the port with any address and any options.
func tryBind(port sockets.Port) error {
	fd, err := newBoundSocket(port.Network, netip.AddrPortFrom(netip.IPv4Unspecified(), uint16(port.Number)))
	if err != nil {
		return err
	}
	return unix.Close(fd)
}
