package system

import (
	"encoding/binary"
	"net/netip"
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file has the system calls that each connection needs. None of them blocks, so they are raw calls
// that bypass Go's scheduler. On loopback they take long enough that the scheduler would otherwise hand
// the relay's work to another thread.

// sockaddr is the kernel's form of an IPv4 or IPv6 address.
type sockaddr struct {
	raw  unix.RawSockaddrInet6
	size uint32
}

func sockaddrOf(addr netip.AddrPort) (sa sockaddr) {
	if ip := addr.Addr(); ip.Is4() {
		sa.raw.Family, sa.size, sa.asInet4().Addr = unix.AF_INET, unix.SizeofSockaddrInet4, ip.As4()
	} else {
		sa.raw.Family, sa.size, sa.raw.Addr = unix.AF_INET6, unix.SizeofSockaddrInet6, ip.As16()
	}
	binary.BigEndian.PutUint16(sa.portBytes(), addr.Port())
	return sa
}

func (sa *sockaddr) asInet4() *unix.RawSockaddrInet4 {
	return (*unix.RawSockaddrInet4)(unsafe.Pointer(&sa.raw))
}

func (sa *sockaddr) portBytes() []byte { return (*[2]byte)(unsafe.Pointer(&sa.raw.Port))[:] }

func (sa *sockaddr) addrPort() netip.AddrPort {
	ip := netip.AddrFrom16(sa.raw.Addr).Unmap()
	if sa.raw.Family == unix.AF_INET {
		ip = netip.AddrFrom4(sa.asInet4().Addr)
	}
	return netip.AddrPortFrom(ip, binary.BigEndian.Uint16(sa.portBytes()))
}

func syscallResult(n, _ uintptr, errno unix.Errno) (int, error) {
	if errno != 0 {
		return -1, errno
	}
	return int(n), nil
}

// newSocket returns a non-blocking socket for the address family of addr.
func newSocket(addr netip.AddrPort, kind int) (int, error) {
	return unix.Socket(int(sockaddrOf(addr).raw.Family), kind|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
}

func rawBind(fd int, addr netip.AddrPort) error { return rawSyscallWithAddr(unix.SYS_BIND, fd, addr) }
func rawConnect(fd int, addr netip.AddrPort) error {
	return rawSyscallWithAddr(unix.SYS_CONNECT, fd, addr)
}

func rawSyscallWithAddr(trap uintptr, fd int, addr netip.AddrPort) error {
	sa := sockaddrOf(addr)
	_, err := syscallResult(unix.RawSyscall(trap, uintptr(fd), uintptr(unsafe.Pointer(&sa.raw)), uintptr(sa.size)))
	return err
}

func rawAccept(listener int) (fd int, from netip.AddrPort, err error) {
	sa := sockaddr{size: unix.SizeofSockaddrInet6}
	fd, err = syscallResult(unix.RawSyscall6(unix.SYS_ACCEPT4, uintptr(listener), uintptr(unsafe.Pointer(&sa.raw)), uintptr(unsafe.Pointer(&sa.size)),
		unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0, 0))
	return fd, sa.addrPort(), err
}

func localAddr(fd int) netip.AddrPort {
	sa := sockaddr{size: unix.SizeofSockaddrInet6}
	_, _, _ = unix.RawSyscall(unix.SYS_GETSOCKNAME, uintptr(fd), uintptr(unsafe.Pointer(&sa.raw)), uintptr(unsafe.Pointer(&sa.size)))
	return sa.addrPort()
}

func setSockopt[T int32 | unix.Linger](fd, level, name int, value T) error {
	_, err := syscallResult(unix.RawSyscall6(unix.SYS_SETSOCKOPT, uintptr(fd), uintptr(level), uintptr(name), uintptr(unsafe.Pointer(&value)), unsafe.Sizeof(value), 0))
	return err
}

func enableSockopt(fd, level, name int) error { return setSockopt(fd, level, name, int32(1)) }

// setLinger works like net.TCPConn.SetLinger.
func setLinger(fd, seconds int) error {
	var linger unix.Linger
	if seconds >= 0 {
		linger = unix.Linger{Onoff: 1, Linger: int32(seconds)}
	}
	return setSockopt(fd, unix.SOL_SOCKET, unix.SO_LINGER, linger)
}

func rawShutdown(fd, how int) error {
	_, err := syscallResult(unix.RawSyscall(unix.SYS_SHUTDOWN, uintptr(fd), uintptr(how), 0))
	return err
}

// rawDisconnect returns a TCP socket to the state that it had after bind. See AF_UNSPEC in connect(2).
func rawDisconnect(fd int) {
	unspecified := unix.RawSockaddr{Family: unix.AF_UNSPEC}
	_, _, _ = unix.RawSyscall(unix.SYS_CONNECT, uintptr(fd), uintptr(unsafe.Pointer(&unspecified)), unsafe.Sizeof(unspecified))
}

// rawClose closes a socket that is not registered with Go's poller.
func rawClose(fd int) { _, _, _ = unix.RawSyscall(unix.SYS_CLOSE, uintptr(fd), 0, 0) }
