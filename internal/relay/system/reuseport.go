package system

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/netip"
	"os"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/tree"
)

// This file finds out who else uses a port. SO_REUSEPORT lets the relays of one machine share an
// address, but it would also admit the relays of another cluster, and any program of the same user. So
// each socket of a group has a mark, and no socket listens beside an unmarked socket.

// claimAbstractName binds an abstract unix socket, which serves as a mark. Like ports, such names belong
// to a network namespace and are freed when their process exits.
func claimAbstractName(name string) (release func(), err error) {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	if err := unix.Bind(fd, &unix.SockaddrUnix{Name: "@selfware/" + name}); err != nil {
		unix.Close(fd)
		return nil, err
	}
	return func() { unix.Close(fd) }, nil
}

// markPrefix returns the prefix of the marks of the group's sockets on addr.
func (s *socket) markPrefix(addr netip.AddrPort) string {
	if addr.Addr().IsUnspecified() {
		addr = netip.AddrPortFrom(netip.IPv6Unspecified(), addr.Port())
	}
	return fmt.Sprintf("relay/%.16x/", sha256.Sum256(fmt.Append(nil, s.group, s.network, addr)))
}

// findForeignSocket returns a socket on the same address that does not belong to the group.
func (s *socket) findForeignSocket() (sockets.Socket, bool) {
	if s.network == "tcp" {
		if fd, err := newBoundSocket(s.network, s.addr, unix.SO_REUSEADDR); err == nil { // faster than reading the kernel's table
			unix.Close(fd)
			return sockets.Socket{}, false
		}
	}
	var marks []byte
	for other := range sockets.All(s.network) {
		if !other.Overlaps(s.addr) {
			continue
		}
		if marks == nil {
			marks, _ = os.ReadFile("/proc/thread-self/net/unix")
		}
		if !bytes.Contains(marks, []byte(s.markPrefix(other.Addr))) {
			return other, true
		}
	}
	return sockets.Socket{}, false
}

// joinGroup marks the socket as a member of its group, and fails if a foreign socket has the address.
// Call it before the socket receives traffic, and leaveGroup afterwards.
func (s *socket) joinGroup() (err error) {
	if s.group == "" || s.unmark != nil || s.isInRouter() {
		return nil
	}
	if !s.inService() {
		if _, there := s.findForeignSocket(); there {
			return unix.EADDRINUSE
		}
	}
	s.unmark, err = claimAbstractName(s.markPrefix(s.addr) + rand.Text())
	return err
}

// inService reports whether the socket comes from an earlier relay and takes traffic already. If that relay has
// exited, the socket has no mark, and would look like another program's socket.
func (s *socket) inService() bool {
	if s.network == "tcp" {
		return s.isListening()
	}
	s.n.mu.Lock()
	defer s.n.mu.Unlock()
	_, inherited := s.n.inherited[s.name()]
	return inherited
}

func (s *socket) leaveGroup() {
	if s.unmark != nil {
		s.unmark()
		s.unmark = nil
	}
}

// explainBindError says in plain words why the kernel refuses an address.
func (s *socket) explainBindError(err error) error {
	switch {
	case errors.Is(err, unix.EACCES):
		return errors.New("a port below 1024 needs root, or the capability net_bind_service")
	case !errors.Is(err, unix.EADDRINUSE) || s.isInRouter():
		return err
	}
	other, found := s.findForeignSocket()
	other.Queued = 0
	if !found {
		return errTaken
	}
	s.n.mu.Lock()
	defer s.n.mu.Unlock()
	if len(s.n.owners) > tree.MaxAddresses {
		clear(s.n.owners)
	}
	if s.n.owners[other] == "" {
		s.n.owners[other] = other.Owner()
	}
	return errors.New("it is taken by " + s.n.owners[other])
}

var errTaken = errors.New("it is taken by another program")
