//go:build linux

package netns

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// A link tells other processes where the network of a running container is. It is a symbolic link whose text has the
// path of the namespace in /proc and the identity of the namespace. The identity is needed because the link may outlive
// its process for a moment, and another process may get the same pid.

// errNotRunning is what Enter returns before a container has started and after it has ended.
var errNotRunning = fmt.Errorf("its container is not running: %w", unix.ECONNREFUSED)

// WriteLink creates or replaces a link to the network namespace of a process.
func WriteLink(link string, pid int) error {
	path := fmt.Sprintf("/proc/%d/ns/net", pid)
	var st unix.Stat_t
	if err := unix.Stat(path, &st); err != nil {
		return err
	}
	os.Remove(link)
	return os.Symlink(fmt.Sprint(path, " ", st.Ino), link)
}

// Enter calls do inside the network namespace of a link. Sockets that do creates stay in that namespace. do must not
// create them in another goroutine.
func Enter(link string, do func() error) error {
	text, err := os.Readlink(link)
	if err != nil {
		return errNotRunning
	}
	path, identity, _ := strings.Cut(text, " ")
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return errNotRunning
	}
	namespace := os.NewFile(uintptr(fd), path)
	defer namespace.Close()
	var st unix.Stat_t
	if unix.Fstat(fd, &st) != nil || fmt.Sprint(st.Ino) != identity {
		return errNotRunning
	}
	return enterNamespace(namespace, do)
}

// ownNamespace is first called before any thread has left the namespace of this process.
var ownNamespace = sync.OnceValues(func() (*os.File, error) { return os.Open("/proc/thread-self/ns/net") })

func enterNamespace(namespace *os.File, do func() error) error {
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
