//go:build linux

package netns

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/layout"
)

// Namespaces holds a user namespace and a network namespace open.
type Namespaces struct{ user, network *os.File }

// Create returns new namespaces. The caller must be root, and must call Close.
func Create() (*Namespaces, error) {
	// A process with threads cannot enter a user namespace. So a short-lived process is created in one.
	ids := []syscall.SysProcIDMap{{HostID: layout.FirstID, Size: layout.IDCount}}
	holder, err := os.StartProcess("/proc/self/exe", []string{os.Args[0], helperArg}, &os.ProcAttr{Env: []string{}, Sys: &syscall.SysProcAttr{
		Cloneflags: unix.CLONE_NEWUSER | unix.CLONE_NEWNET, UidMappings: ids, GidMappings: ids, GidMappingsEnableSetgroups: true,
	}})
	if err != nil {
		return nil, fmt.Errorf("cannot create a user and a network namespace: %w", err)
	}
	defer holder.Wait()
	defer holder.Kill()
	return OfProcess(holder.Pid)
}

// OfProcess opens the namespaces of a process. The caller must call Close.
func OfProcess(pid int) (*Namespaces, error) {
	user, err := os.Open(fmt.Sprintf("/proc/%d/ns/user", pid))
	if err != nil {
		return nil, err
	}
	network, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", pid))
	if err != nil {
		return nil, errors.Join(err, user.Close())
	}
	return &Namespaces{user, network}, nil
}

// Close releases the namespaces. They end when no process uses them any more.
func (n *Namespaces) Close() error { return errors.Join(n.user.Close(), n.network.Close()) }

// Paths returns paths at which other processes of root can open the namespaces, until Close is called.
func (n *Namespaces) Paths() (user, network string) {
	// The dot is needed. runc 1.1.11 and later take any path that begins with /proc/PID for the user namespace of that
	// process. They would compare the container's ids with the ids of this process, and refuse to start.
	pathOf := func(f *os.File) string { return fmt.Sprintf("/proc/./%d/fd/%d", os.Getpid(), f.Fd()) }
	return pathOf(n.user), pathOf(n.network)
}

// Network returns the network namespace. It stays open until Close is called.
func (n *Namespaces) Network() *os.File { return n.network }

// helperArg is the only argument of this binary when it keeps new namespaces alive until they are opened.
const helperArg = "__selfware_network"

// MaybeHelper makes this process the helper of Create if it was started as one, and then does not return.
func MaybeHelper() {
	if len(os.Args) == 2 && os.Args[1] == helperArg {
		time.Sleep(time.Minute)
		os.Exit(1)
	}
}

// CreateNetwork returns a new network namespace that belongs to the machine's root.
func CreateNetwork() (namespace *os.File, err error) {
	own, err := ownNamespace()
	if err != nil {
		return nil, err
	}
	err = Within(own, func() error {
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			return fmt.Errorf("cannot create a network namespace: %w", err)
		}
		namespace, err = os.Open(threadNamespace)
		return err
	})
	return namespace, err
}
