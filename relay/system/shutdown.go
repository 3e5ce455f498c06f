package system

import (
	"encoding/binary"
	"syscall"

	"golang.org/x/sys/unix"
)

// This file repairs sockets that were shut down while they did not listen. Linux fails such a shutdown(2), but
// remembers it. Every connection that the socket accepts later inherits it, and reads the end of its stream as soon
// as the client pauses. Relays of version 0.2 did this to the port of a stopped child, and pass such sockets on.

func isListening(fd int) bool {
	on, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ACCEPTCONN)
	return err == nil && on != 0
}

// clearShutdown makes the kernel forget a shutdown. A socket that listens is left alone unless it is affected,
// since it stops listening and resets the connections in its queue. mayBeShutDown cannot see the sockets in the
// router's network, but version 0.2 had no router.
func (s *socket) clearShutdown(fd int) {
	if isListening(fd) && (s.isInRouter() || !mayBeShutDown(fd)) {
		return
	}
	rawDisconnect(fd)
}

// listenersRequest is inet_diag_req_v2 of sock_diag(7) with its header.
type listenersRequest struct {
	unix.NlMsghdr
	Family, Protocol, _, _ uint8
	States                 uint32
	Port                   [2]byte
	_                      [46]byte
}

// An answer is an inet_diag_msg, which ends with the inode of the socket. Attributes follow.
const (
	diagInodeAt      = 68
	diagAttributesAt = 72
	diagShutdown     = 8 // INET_DIAG_SHUTDOWN
)

// mayBeShutDown returns false if the kernel says that a listening socket is not shut down. Only
// sock_diag(7) provides that information.
func mayBeShutDown(fd int) bool {
	var st unix.Stat_t
	family, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_DOMAIN)
	if err != nil || unix.Fstat(fd, &st) != nil {
		return true
	}
	diag, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return true
	}
	defer unix.Close(diag)
	req := listenersRequest{Family: uint8(family), Protocol: unix.IPPROTO_TCP, States: 1 << unix.BPF_TCP_LISTEN}
	req.Len, req.Type, req.Flags = uint32(binary.Size(req)), unix.SOCK_DIAG_BY_FAMILY, unix.NLM_F_REQUEST|unix.NLM_F_DUMP
	binary.BigEndian.PutUint16(req.Port[:], localAddr(fd).Port())
	text, _ := binary.Append(nil, binary.NativeEndian, req)
	if _, err := unix.Write(diag, text); err != nil {
		return true
	}
	return shutdownFlags(readSocketAttributes(diag, uint32(st.Ino))) != 0
}

// readSocketAttributes reads a sock_diag response, and returns the attributes of the socket with this
// inode, or nil.
func readSocketAttributes(diag int, inode uint32) []byte {
	for buf := make([]byte, 8<<10); ; {
		n, err := unix.Read(diag, buf)
		if err != nil {
			return nil
		}
		messages, err := syscall.ParseNetlinkMessage(buf[:n])
		if err != nil {
			return nil
		}
		for _, m := range messages {
			if m.Header.Type != unix.SOCK_DIAG_BY_FAMILY || len(m.Data) < diagAttributesAt {
				return nil // the end of the answer, or an error
			}
			if binary.NativeEndian.Uint32(m.Data[diagInodeAt:]) == inode {
				return m.Data[diagAttributesAt:]
			}
		}
	}
}

// shutdownFlags returns the value of INET_DIAG_SHUTDOWN, or -1 if it is not among the attributes.
func shutdownFlags(attributes []byte) int {
	for len(attributes) > unix.SizeofNlAttr {
		if binary.NativeEndian.Uint16(attributes[2:]) == diagShutdown {
			return int(attributes[unix.SizeofNlAttr])
		}
		size := (int(binary.NativeEndian.Uint16(attributes)) + unix.NLA_ALIGNTO - 1) &^ (unix.NLA_ALIGNTO - 1)
		attributes = attributes[min(max(size, unix.SizeofNlAttr), len(attributes)):]
	}
	return -1
}
