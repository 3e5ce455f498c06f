package node

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// openListeners listens on the cluster port and the API port. The keeper gets a copy of the cluster
// port, so that a connection that arrives while no agent runs waits for the next agent.
func (n *Node) openListeners() (err error) {
	addr := n.settings.addrAtPortOffset(n.settings.Bind, 1)
	if n.keeper != nil {
		n.clusterPort = inheritedListener(n.keeper, addr)
	}
	if n.clusterPort == nil {
		if n.clusterPort, err = listenTCP(addr, "cluster"); err != nil {
			return err
		}
	}
	n.closers = append(n.closers, n.clusterPort.Close)
	if n.keeper != nil {
		if err := storeListenerInKeeper(n.keeper, n.clusterPort); err != nil {
			return err
		}
	}
	tcp, err := listenTCP(n.settings.addrAtPortOffset(n.settings.Bind, 2), "API")
	if err != nil {
		return err
	}
	n.closers = append(n.closers, tcp.Close)
	n.apiListeners = []net.Listener{tcp}
	return nil
}

// SharedGroup is the group whose members may use the API at Config.Shared.
const SharedGroup = "selfware"

// listenOnSharedSocket adds a unix socket for the API that members of SharedGroup may use. If that group
// does not exist, only root can use the socket. A failure is logged and does not stop the node.
func (n *Node) listenOnSharedSocket(path string) {
	if path == "" {
		return
	}
	err := n.listenOnUnixSocket(path, 0o660)
	var missing user.UnknownGroupError
	if g, gerr := user.LookupGroup(SharedGroup); err == nil && !errors.As(gerr, &missing) {
		if err = gerr; err == nil {
			gid, _ := strconv.Atoi(g.Gid)
			err = os.Chown(path, -1, gid)
		}
	}
	if err != nil {
		n.log.Warn("the API is not there for the group "+SharedGroup, "why", err)
	}
}

// listenForTunnels adds the socket for clients that come through SSH, next to the shared socket. Every account may
// connect, because the connection itself gives no rights. A failure is logged and does not stop the node.
func (n *Node) listenForTunnels(sharedSocket string) {
	if sharedSocket == "" {
		return
	}
	lis, err := n.openUnixSocket(ssh.TunnelSocket(filepath.Dir(sharedSocket)), 0o666)
	if err != nil {
		n.log.Warn("the API cannot be reached through SSH", "why", err)
		return
	}
	n.apiListeners = append(n.apiListeners, ssh.AnonymousListener{Listener: lis})
}

// listenOnUnixSocket adds a unix socket to the listeners of the API.
func (n *Node) listenOnUnixSocket(path string, mode os.FileMode) error {
	lis, err := n.openUnixSocket(path, mode)
	if err == nil {
		n.apiListeners = append(n.apiListeners, lis)
	}
	return err
}

func (n *Node) openUnixSocket(path string, mode os.FileMode) (net.Listener, error) {
	os.Remove(path) // the keeper holds the lock of the data dir, so no other node uses this socket
	unix, err := net.Listen("unix", path)
	if err != nil {
		return nil, fmt.Errorf("cannot listen on %s: %w", path, err)
	}
	n.closers = append(n.closers, unix.Close)
	return unix, os.Chmod(path, mode)
}

// clusterPortName is the name under which the keeper stores the cluster port.
const clusterPortName = "cluster port"

// inheritedListener returns the cluster port that the previous agent stored in the keeper. It returns
// nil if there is none or its address is not addr.
func inheritedListener(k *runner.Keeper, addr string) net.Listener {
	f := k.Stored(clusterPortName)
	if f == nil {
		return nil
	}
	defer f.Close()
	lis, err := net.FileListener(f)
	if err != nil {
		return nil
	}
	if !isListeningAt(lis, addr) { // the settings have changed
		lis.Close()
		return nil
	}
	return lis
}

// isListeningAt reports whether lis has the address addr. It treats 0.0.0.0 and [::] as equal, because a
// listener on all IPv4 addresses also listens on IPv6 and reports its address as [::].
func isListeningAt(lis net.Listener, addr string) bool {
	has, err := netip.ParseAddrPort(lis.Addr().String())
	if err != nil {
		return false
	}
	want, err := netip.ParseAddrPort(addr)
	if err != nil || has.Port() != want.Port() {
		return false
	}
	return has.Addr().Unmap() == want.Addr().Unmap() || has.Addr().IsUnspecified() && want.Addr().IsUnspecified()
}

// storeListenerInKeeper gives the keeper a copy of the cluster port.
func storeListenerInKeeper(k *runner.Keeper, lis net.Listener) error {
	raw, err := lis.(*net.TCPListener).SyscallConn()
	if err != nil {
		return err
	}
	var sent error
	if err := raw.Control(func(fd uintptr) { sent = k.Store(clusterPortName, int(fd)) }); err != nil {
		return err
	}
	return sent
}

// portError says in plain words why the system refuses an address.
type portError struct {
	text  string
	cause error
}

func (e *portError) Error() string { return e.text }
func (e *portError) Unwrap() error { return e.cause }

func listenTCP(addr, what string) (net.Listener, error) {
	lis, err := net.Listen("tcp", addr)
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, &portError{fmt.Sprintf("cannot listen on %s (%s): address already in use; is another node running there? Stop it, or give another --bind", addr, what), err}
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return nil, &portError{fmt.Sprintf("cannot listen on %s (%s): this machine has no such address; give another --bind%s", addr, what, exampleAddressHint()), err}
	case err != nil:
		return nil, fmt.Errorf("cannot listen on %s (%s): %w", addr, what, err)
	}
	return lis, nil
}
