package system

import (
	"errors"
	"io"
	"maps"
	"net"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// This file passes sockets to the next relay: one in each message, with its name.

const (
	handoverTimeout = 5 * time.Second
	// claimTimeout is how long the next relay keeps inherited sockets that it does not use, counted from
	// its first bind.
	claimTimeout = 5 * time.Second
)

// serveHandovers sends all sockets to each relay that connects, until the listener is closed.
func (n *network) serveHandovers(lis *net.UnixListener) {
	for {
		conn, err := lis.AcceptUnix()
		if err != nil {
			return
		}
		n.mu.Lock()
		all := maps.Clone(n.open)
		n.mu.Unlock()
		_ = conn.SetDeadline(time.Now().Add(handoverTimeout))
		for name, f := range all { // the next relay binds any socket that it does not receive
			_ = withFD(f, func(fd int) error {
				_, _, err := conn.WriteMsgUnix([]byte(name), unix.UnixRights(fd), nil)
				return err
			})
		}
		conn.Close()
	}
}

// inheritSockets fetches the sockets of another relay.
func (n *network) inheritSockets(path string) error {
	conn, err := net.DialUnix("unixpacket", nil, &net.UnixAddr{Name: path})
	if err != nil {
		return err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(handoverTimeout))
	name, rights := make([]byte, 256), make([]byte, unix.CmsgSpace(4))
	for {
		length, size, _, _, err := conn.ReadMsgUnix(name, rights)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		messages, _ := unix.ParseSocketControlMessage(rights[:size])
		for i := range messages {
			fds, _ := unix.ParseUnixRights(&messages[i])
			for _, fd := range fds {
				n.inherited[string(name[:length])] = fd
			}
		}
	}
}

// claimInheritedSocket returns the previous relay's socket with this name, or nil. The caller holds mu.
func (n *network) claimInheritedSocket(name string) *os.File {
	n.claimed.Do(func() { time.AfterFunc(claimTimeout, n.closeUnclaimedSockets) })
	fd, has := n.inherited[name]
	delete(n.inherited, name)
	if !has {
		return nil
	}
	return os.NewFile(uintptr(fd), name)
}

func (n *network) closeUnclaimedSockets() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, fd := range n.inherited {
		unix.Close(fd)
	}
	clear(n.inherited)
}
