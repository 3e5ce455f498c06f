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
	handoverTime = 5 * time.Second
	// claimTime is when the sockets are closed that the next relay has not asked for, counted from its first.
	claimTime = 5 * time.Second
)

// bequeath gives all sockets to whoever connects, until the listener is closed.
func (n *network) bequeath(lis *net.UnixListener) {
	for {
		conn, err := lis.AcceptUnix()
		if err != nil {
			return
		}
		n.mu.Lock()
		all := maps.Clone(n.open)
		n.mu.Unlock()
		_ = conn.SetDeadline(time.Now().Add(handoverTime))
		for name, f := range all { // the heir binds those itself that it does not get
			_ = control(f, func(fd int) error {
				_, _, err := conn.WriteMsgUnix([]byte(name), unix.UnixRights(fd), nil)
				return err
			})
		}
		conn.Close()
	}
}

// inherit fetches the sockets of another relay.
func (n *network) inherit(path string) error {
	conn, err := net.DialUnix("unixpacket", nil, &net.UnixAddr{Name: path})
	if err != nil {
		return err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(handoverTime))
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

// claim returns a socket of the former relay; nil if it had none of this name. Under mu.
func (n *network) claim(name string) *os.File {
	n.claimed.Do(func() { time.AfterFunc(claimTime, n.dropUnclaimed) })
	fd, has := n.inherited[name]
	if delete(n.inherited, name); !has {
		return nil
	}
	return os.NewFile(uintptr(fd), name)
}

func (n *network) dropUnclaimed() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, fd := range n.inherited {
		unix.Close(fd)
	}
	clear(n.inherited)
}
