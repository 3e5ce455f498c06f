package peer

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"net"
	"net/netip"
	"os"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/wire/layout"
)

var errNotLocal = errors.New("the other end is not on this machine")

// UID returns the user id of the process that opened the other end of a connection. It fails for a container, which is
// not an account of this machine.
func UID(conn net.Conn) (int, error) {
	uid, err := socketOwner(conn)
	if err == nil && layout.IsContainerID(uint32(uid)) {
		return 0, errNotLocal
	}
	return uid, err
}

func socketOwner(conn net.Conn) (int, error) {
	raw, err := socketOf(conn)
	if err != nil {
		return 0, err
	}
	if conn.LocalAddr().Network() == "unix" {
		cred, err := peerCredentials(raw)
		if err != nil {
			return 0, err
		}
		return int(cred.Uid), nil
	}
	uid, err := tcpPeerUID(conn)
	if err != nil {
		return 0, err
	}
	// If the other end has closed its socket, another process may have opened a socket with the same
	// port by now.
	return uid, withFD(raw, func(fd int) error {
		info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
		if err == nil && info.State != tcpEstablished {
			err = errNotLocal
		}
		return err
	})
}

// LoginUID returns the login user id of the process at the other end of a unix socket; sudo and su do
// not change it. ok is false for services, and for TCP, where the kernel does not name the process.
func LoginUID(conn net.Conn) (uid int, ok bool) {
	raw, err := socketOf(conn)
	if err != nil || conn.LocalAddr().Network() != "unix" {
		return 0, false
	}
	cred, err := peerCredentials(raw)
	if err != nil {
		return 0, false
	}
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/loginuid", cred.Pid))
	id, err := strconv.ParseUint(string(text), 10, 32)
	return int(id), err == nil && id != math.MaxUint32
}

func socketOf(conn net.Conn) (syscall.RawConn, error) {
	if c, ok := netconn.Innermost(conn).(syscall.Conn); ok {
		return c.SyscallConn()
	}
	return nil, errNotLocal
}

func peerCredentials(raw syscall.RawConn) (cred *unix.Ucred, err error) {
	err = withFD(raw, func(fd int) (err error) {
		cred, err = unix.GetsockoptUcred(fd, unix.SOL_SOCKET, unix.SO_PEERCRED)
		return err
	})
	return cred, err
}

func tcpPeerUID(conn net.Conn) (int, error) {
	local, err := netip.ParseAddrPort(conn.LocalAddr().String())
	if err != nil {
		return 0, err
	}
	remote, err := netip.ParseAddrPort(conn.RemoteAddr().String())
	if err != nil {
		return 0, err
	}
	return querySocketOwner(remote, local)
}

func withFD(raw syscall.RawConn, do func(fd int) error) error {
	var failed error
	if err := raw.Control(func(fd uintptr) { failed = do(int(fd)) }); err != nil {
		return err
	}
	return failed
}

const tcpEstablished = 1 // the kernel's TCP_ESTABLISHED

// Sizes of a sock_diag request and its response; see linux/netlink.h and linux/inet_diag.h.
const (
	diagRequestSize  = unix.SizeofNlMsghdr + 56
	diagResponseSize = unix.SizeofNlMsghdr + 72
	idSize           = 48 // of the ports, addresses, interface and cookie
)

// querySocketOwner returns the owner of the TCP socket in this network namespace that has the address
// local and is connected to remote.
func querySocketOwner(local, remote netip.AddrPort) (uid int, err error) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return 0, err
	}
	defer unix.Close(fd)
	if err := unix.Sendto(fd, buildDiagRequest(local, remote), 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err != nil {
		return 0, err
	}
	answer := make([]byte, 4096)
	n, _, err := unix.Recvfrom(fd, answer, unix.MSG_DONTWAIT) // the kernel has already answered during Sendto
	if err != nil {
		return 0, err
	}
	return parseSocketOwner(answer[:n], local, remote)
}

func buildDiagRequest(local, remote netip.AddrPort) []byte {
	family := byte(unix.AF_INET6)
	if local.Addr().Unmap().Is4() {
		family = unix.AF_INET
	}
	q := binary.NativeEndian.AppendUint32(nil, diagRequestSize)
	q = binary.NativeEndian.AppendUint16(q, unix.SOCK_DIAG_BY_FAMILY)
	q = binary.NativeEndian.AppendUint16(q, unix.NLM_F_REQUEST)
	q = append(q, 0, 0, 0, 0, 0, 0, 0, 0) // sequence number, port
	q = append(q, family, unix.IPPROTO_TCP, 0, 0)
	q = binary.NativeEndian.AppendUint32(q, 1<<tcpEstablished)
	q = binary.BigEndian.AppendUint16(q, local.Port())
	q = binary.BigEndian.AppendUint16(q, remote.Port())
	for _, a := range []netip.Addr{local.Addr().Unmap(), remote.Addr().Unmap()} {
		q = append(append(q, a.AsSlice()...), make([]byte, 16-a.BitLen()/8)...)
	}
	q = binary.NativeEndian.AppendUint32(q, 0)          // any interface
	return binary.NativeEndian.AppendUint64(q, 1<<64-1) // any cookie
}

// parseSocketOwner returns the user id in a sock_diag response. The kernel may also return a listening
// socket, or a closed socket with the user id 0; both are rejected.
func parseSocketOwner(answer []byte, local, remote netip.AddrPort) (int, error) {
	if len(answer) < diagResponseSize || binary.NativeEndian.Uint16(answer[4:]) != unix.SOCK_DIAG_BY_FAMILY {
		return 0, errNotLocal
	}
	a := answer[unix.SizeofNlMsghdr:]
	family, state, id, rest := a[0], a[1], a[4:4+idSize], a[4+idSize:]
	size := 16
	if family == unix.AF_INET {
		size = 4
	}
	is := func(port, addr []byte, want netip.AddrPort) bool {
		found, ok := netip.AddrFromSlice(addr[:size])
		return ok && found.Unmap() == want.Addr().Unmap().WithZone("") && binary.BigEndian.Uint16(port) == want.Port()
	}
	uid, inode := binary.NativeEndian.Uint32(rest[12:]), binary.NativeEndian.Uint32(rest[16:])
	if state != tcpEstablished || inode == 0 || !is(id[0:], id[4:], local) || !is(id[2:], id[20:], remote) {
		return 0, errNotLocal
	}
	return int(uid), nil
}
