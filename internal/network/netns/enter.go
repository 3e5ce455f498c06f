//go:build linux

package netns

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"runtime"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// A link tells other processes where the network of a running container is. It is a symbolic link whose text has the
// path of the namespace in /proc, the identity of the namespace, and the container's address. The identity is needed
// because the link may outlive its process for a moment, and another process may get the same pid.

// errNotRunning is what Enter returns before a container has started and after it has ended.
var errNotRunning = fmt.Errorf("its container is not running: %w", unix.ECONNREFUSED)

// WriteLink creates or replaces a link to the network namespace of a process. addr is the address of its container.
func WriteLink(link string, pid int, addr netip.Addr) error {
	text, err := describeNamespace(fmt.Sprintf("/proc/%d/ns/net", pid))
	if err != nil {
		return err
	}
	os.Remove(link)
	return os.Symlink(text+" "+addr.String(), link)
}

// LinkText returns the text with which another process of root can open a namespace, while this process has it open.
func LinkText(namespace *os.File) (string, error) {
	return describeNamespace(fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), namespace.Fd()))
}

func describeNamespace(path string) (string, error) {
	var st unix.Stat_t
	err := unix.Stat(path, &st)
	return fmt.Sprint(path, " ", st.Ino), err
}

// OpenLinkText opens the namespace that the text of a link names.
func OpenLinkText(text string) (*os.File, error) {
	words := strings.Fields(text)
	if len(words) < 2 {
		return nil, errNotRunning
	}
	fd, err := unix.Open(words[0], unix.O_RDONLY|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, errNotRunning
	}
	var st unix.Stat_t
	if unix.Fstat(fd, &st) != nil || fmt.Sprint(st.Ino) != words[1] {
		unix.Close(fd)
		return nil, errNotRunning
	}
	return os.NewFile(uintptr(fd), words[0]), nil
}

// AddressOf returns the address in a link, or the zero Addr if it has none.
func AddressOf(link string) netip.Addr {
	text, _ := os.Readlink(link)
	addr, _ := netip.ParseAddr(text[strings.LastIndexByte(text, ' ')+1:])
	return addr
}

// Enter calls do inside the network namespace of a link, as Within does.
func Enter(link string, do func() error) error {
	text, _ := os.Readlink(link)
	namespace, err := OpenLinkText(text)
	if err != nil {
		return err
	}
	defer namespace.Close()
	return Within(namespace, do)
}

const threadNamespace = "/proc/thread-self/ns/net"

// ownNamespace is first called before any thread has left the namespace of this process.
var ownNamespace = sync.OnceValues(func() (*os.File, error) { return os.Open(threadNamespace) })

// Within calls do inside a network namespace. Sockets that do creates stay in that namespace. do must not create them in
// another goroutine, and must not call Within.
func Within(namespace *os.File, do func() error) error {
	own, err := ownNamespace()
	if err != nil {
		return err
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := setThreadNamespace(namespace); err != nil {
		return fmt.Errorf("cannot enter the network of a container: %w", err)
	}
	defer func() {
		if err := setThreadNamespace(own); err != nil {
			// Any later socket of this thread would be in the container's network.
			panic("cannot leave the network of a container: " + err.Error())
		}
	}()
	return do()
}

func setThreadNamespace(namespace *os.File) error {
	raw, err := namespace.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	err = raw.Control(func(fd uintptr) { failed = unix.Setns(int(fd), unix.CLONE_NEWNET) })
	return cmp.Or(err, failed)
}

// Dial connects to an address from inside the network namespace of a link. A host name is resolved outside.
func Dial(ctx context.Context, link, network, address string) (conn net.Conn, err error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	ips, err := net.DefaultResolver.LookupHost(ctx, cmp.Or(host, "127.0.0.1"))
	if err != nil {
		return nil, err
	}
	var first error
	for _, ip := range ips {
		err := Enter(link, func() (err error) {
			conn, err = new(net.Dialer).DialContext(ctx, network, net.JoinHostPort(ip, port))
			return err
		})
		if err == nil {
			return conn, nil
		}
		first = cmp.Or(first, err)
	}
	return nil, cmp.Or(first, errors.New("the host has no address"))
}
